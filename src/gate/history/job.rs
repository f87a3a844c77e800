//! Reads from the variables of a CI service what kind of job a command runs in.
//!
//! That chooses the base of `check`, and lets `apply` check instead of failing. It never lets `apply` write.

use std::collections::BTreeMap;

use serde_json::Value;

#[derive(Debug, PartialEq, Eq)]
pub enum Job {
    /// A person at a terminal, or a service that sets none of the known variables.
    Terminal,
    /// A job for a branch, a tag or a schedule.
    Push {
        default_branch: Option<String>,
        /// The commit that the branch had before the push.
        previous: Option<String>,
    },
    /// A pull request, a merge request or a merge queue.
    PullRequest(PullRequest),
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct PullRequest {
    /// The branch that it goes into. None stands for the default branch.
    pub target: Option<String>,
    /// Its newest commit, or the one that has merged it.
    pub own_commit: Option<String>,
    /// The commit of another branch that the service checks out unless the job asks for the pull request's.
    pub foreign_commit: Option<String>,
}

/// Most services set the first. The others are those of Jenkins, Azure, TeamCity, CodeBuild, Bamboo and GoCD, and of the
/// services whose container jobs may drop it.
const JOB_MARKS: [&str; 12] = [
    "CI",
    "JENKINS_URL",
    "TF_BUILD",
    "TEAMCITY_VERSION",
    "CODEBUILD_BUILD_ID",
    "bamboo_buildKey",
    "GO_PIPELINE_NAME",
    "GITHUB_EVENT_NAME",
    "CI_PIPELINE_SOURCE",
    "BITBUCKET_BUILD_NUMBER",
    "BUILDKITE_BRANCH",
    "CIRCLE_BRANCH",
];

/// GitLab, Bitbucket, CircleCI, the pull request plugin of Jenkins, Travis and Buildkite set these only for a pull request.
const PULL_REQUEST_MARKS: [&str; 8] = [
    "CI_MERGE_REQUEST_IID",
    "CI_EXTERNAL_PULL_REQUEST_IID",
    "BITBUCKET_PR_ID",
    "CIRCLE_PR_NUMBER",
    "ghprbPullId",
    "TRAVIS_PULL_REQUEST",
    "BUILDKITE_PULL_REQUEST",
    "BUILDKITE_MERGE_QUEUE_BASE_BRANCH",
];

/// The ref or branch that GitHub, Azure and Jenkins build.
const BUILT_REFS: [&str; 3] = ["GITHUB_REF", "BUILD_SOURCEBRANCH", "BRANCH_NAME"];

/// The branch into which a pull request is merged.
const TARGET_BRANCHES: [&str; 10] = [
    "GITHUB_BASE_REF",
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME",
    "BITBUCKET_PR_DESTINATION_BRANCH",
    "SYSTEM_PULLREQUEST_TARGETBRANCH",
    "CHANGE_TARGET",
    "ghprbTargetBranch",
    "BUILDKITE_PULL_REQUEST_BASE_BRANCH",
    "BUILDKITE_MERGE_QUEUE_BASE_BRANCH",
    "TRAVIS_BRANCH",
];

/// The newest commit of a pull request. GitHub has it in the file of its event.
const OWN_COMMITS: [&str; 7] = [
    "CI_COMMIT_SHA",
    "BITBUCKET_COMMIT",
    "SYSTEM_PULLREQUEST_SOURCECOMMITID",
    "ghprbActualCommit",
    "BUILDKITE_COMMIT",
    "CIRCLE_SHA1",
    "TRAVIS_PULL_REQUEST_SHA",
];

struct Variables(BTreeMap<String, String>);

impl Variables {
    fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str).filter(|value| !matches!(*value, "" | "false" | "0"))
    }

    fn first_of(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| self.get(name))
    }

    /// GitHub's merge queue pushes a branch, which any service may build. Its name has the target.
    fn target_of_queue(&self) -> Option<&str> {
        self.0.values().find_map(|value| {
            let branch = value.trim_start_matches("refs/heads/").trim_start_matches("origin/");
            Some(branch.strip_prefix("gh-readonly-queue/")?.rsplit_once('/')?.0)
        })
    }

    fn is_pull_request(&self) -> bool {
        let event = self.get("GITHUB_EVENT_NAME").unwrap_or_default();
        let has = |name: &str| self.get(name).is_some();
        event.starts_with("pull_request")
            || event == "merge_group"
            || self.target_of_queue().is_some()
            || self.get("BUILD_REASON") == Some("PullRequest")
            || self.first_of(&PULL_REQUEST_MARKS).is_some()
            || BUILT_REFS.iter().filter_map(|name| self.get(name)).any(|built| built.starts_with("refs/pull/"))
            || (has("CIRCLE_PULL_REQUEST") && !has("CIRCLE_TAG"))
            // Jenkins. A job's own parameter of this name may hold a ticket.
            || (has("CHANGE_ID") && has("CHANGE_TARGET"))
            || (has("JENKINS_URL") && self.get("CHANGE_ID").is_some_and(|id| id.parse::<u32>().is_ok()))
    }
}

impl Job {
    pub fn current() -> Job {
        let as_text = |text: std::ffi::OsString| text.to_string_lossy().into_owned();
        let variables = Variables(std::env::vars_os().map(|(name, value)| (as_text(name), as_text(value))).collect());
        let event = variables.get("GITHUB_EVENT_PATH").and_then(|file| std::fs::read(file).ok());
        Job::new(&variables, &event.and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default())
    }

    /// `event` is GitHub's description of what has started the job.
    fn new(variables: &Variables, event: &Value) -> Job {
        let default_branch = variables.get("CI_DEFAULT_BRANCH").or(event["repository"]["default_branch"].as_str());
        if !variables.is_pull_request() {
            return match variables.first_of(&JOB_MARKS) {
                Some(_) => Job::Push {
                    default_branch: default_branch.map(str::to_owned),
                    previous: variables.get("CI_COMMIT_BEFORE_SHA").or(event["before"].as_str()).map(str::to_owned),
                },
                None => Job::Terminal,
            };
        }

        let request = &event["pull_request"];
        let target = (variables.target_of_queue())
            .or(variables.first_of(&TARGET_BRANCHES))
            .or(request["base"]["ref"].as_str())
            .or(default_branch);
        let is_merged = request["merged"] == true;
        let of_event = if is_merged { &request["merge_commit_sha"] } else { &request["head"]["sha"] };
        let is_of_base = variables.get("GITHUB_EVENT_NAME") == Some("pull_request_target");
        let (built, foreign) = match variables.get("GITHUB_SHA") {
            commit if is_of_base => (None, commit),
            commit => (commit, None),
        };
        Job::PullRequest(PullRequest {
            target: target.map(|name| name.trim_start_matches("refs/heads/").to_owned()),
            own_commit: of_event.as_str().or(variables.first_of(&OWN_COMMITS)).or(built).map(str::to_owned),
            foreign_commit: foreign.map(str::to_owned),
        })
    }

    pub fn is_pull_request(&self) -> bool {
        matches!(self, Job::PullRequest(_))
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use super::*;

    const PUSH: Job = Job::Push { default_branch: None, previous: None };

    fn job(variables: &str, event: &Value) -> Job {
        let pairs = variables.split(' ').filter_map(|pair| pair.split_once('='));
        Job::new(&Variables(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()), event)
    }

    fn into(target: &str) -> Job {
        let target = Some(target.to_owned()).filter(|name| !name.is_empty());
        Job::PullRequest(PullRequest { target, ..PullRequest::default() })
    }

    #[rstest]
    #[case::terminal("", Job::Terminal)]
    #[case::switched_off("CI=false", Job::Terminal)]
    #[case::unknown_service("CI=woodpecker", PUSH)]
    #[case::github_push("GITHUB_EVENT_NAME=push GITHUB_REF=refs/heads/a GITHUB_BASE_REF=", PUSH)]
    #[case::github("GITHUB_EVENT_NAME=pull_request GITHUB_BASE_REF=release/1", into("release/1"))]
    #[case::github_queue("GITHUB_REF=refs/heads/gh-readonly-queue/release/1/pr-7-abc", into("release/1"))]
    #[case::queue_on_buildkite("BUILDKITE_PULL_REQUEST=false BUILDKITE_BRANCH=gh-readonly-queue/a/pr-7", into("a"))]
    #[case::queue_on_any_service("OWN_BRANCH=gh-readonly-queue/a/pr-7-abc", into("a"))]
    #[case::gitlab("CI_MERGE_REQUEST_IID=7 CI_DEFAULT_BRANCH=main CI_MERGE_REQUEST_TARGET_BRANCH_NAME=a", into("a"))]
    #[case::circle("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=a", into(""))]
    #[case::azure("BUILD_REASON=PullRequest SYSTEM_PULLREQUEST_TARGETBRANCH=refs/heads/a/b", into("a/b"))]
    #[case::azure_by_hand("BUILD_REASON=Manual BUILD_SOURCEBRANCH=refs/pull/7/merge", into(""))]
    #[case::azure_branch("TF_BUILD=True BUILD_REASON=IndividualCI BUILD_SOURCEBRANCH=refs/heads/a", PUSH)]
    #[case::bitbucket("BITBUCKET_PR_ID=7", into(""))]
    #[case::jenkins("CHANGE_ID=7 CHANGE_TARGET=main", into("main"))]
    #[case::ticket("JENKINS_URL=a CHANGE_ID=CHG7", PUSH)]
    #[case::buildkite("BUILDKITE_PULL_REQUEST=7 BUILDKITE_PULL_REQUEST_BASE_BRANCH=a", into("a"))]
    #[case::travis("TRAVIS_PULL_REQUEST=7 TRAVIS_BRANCH=release", into("release"))]
    #[case::travis_push("CI=true TRAVIS_PULL_REQUEST=false TRAVIS_BRANCH=a", PUSH)]
    fn job_follows_from_the_variables(#[case] variables: &str, #[case] expected: Job) {
        assert_eq!(job(variables, &Value::Null), expected);
    }

    #[rstest]
    #[case::open("pull_request_target", json!({"head": {"sha": "head"}}), Some("head"))]
    #[case::merged("pull_request", json!({"merged": true, "merge_commit_sha": "merge"}), Some("merge"))]
    #[case::without_an_event("pull_request", json!(null), Some("built"))]
    #[case::commit_of_the_base("pull_request_target", json!(null), None)]
    fn own_commit_on_github(#[case] name: &str, #[case] request: Value, #[case] expected: Option<&str>) {
        let found = job(&format!("GITHUB_EVENT_NAME={name} GITHUB_SHA=built"), &json!({"pull_request": request}));
        assert!(matches!(&found, Job::PullRequest(request) if request.own_commit.as_deref() == expected), "{found:?}");
    }
}
