//! Reads from the variables of a CI service what has started a run. No IO.

#[derive(Debug, PartialEq, Eq)]
pub enum Trigger {
    /// A pull request, a merge request or a merge queue.
    PullRequest,
    /// A branch with an open pull request. CircleCI and Buildkite build the two as one, even for a branch that is deployed.
    PullRequestFrom(String),
    Tag(String),
    Branch {
        name: String,
        protection: Protection,
    },
    /// Another service, or a person at a terminal.
    Other,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protection {
    None,
    /// GitHub calls a branch protected under any ruleset, even one that covers all branches.
    Doubtful,
    Protected,
}

/// GitLab, Bitbucket, CircleCI, the pull request plugin of Jenkins and Travis have a number here only for a pull request.
const PULL_REQUEST_NUMBERS: [&str; 6] = [
    "CI_MERGE_REQUEST_IID",
    "CI_EXTERNAL_PULL_REQUEST_IID",
    "BITBUCKET_PR_ID",
    "CIRCLE_PR_NUMBER",
    "ghprbPullId",
    "TRAVIS_PULL_REQUEST",
];

/// The ref or branch that GitHub, Azure and Jenkins build.
const BUILT_REFS: [&str; 3] = ["GITHUB_REF", "BUILD_SOURCEBRANCH", "BRANCH_NAME"];

fn is_pull_request(value: impl Fn(&str) -> String) -> bool {
    let is_set = |name: &str| !matches!(&*value(name), "" | "false");
    let event = value("GITHUB_EVENT_NAME");
    // GitHub's merge queue also pushes a branch.
    let is_unmerged = |name: String| {
        name.starts_with("refs/pull/") || name.trim_start_matches("refs/heads/").starts_with("gh-readonly-queue/")
    };
    event.starts_with("pull_request")
        || event == "merge_group"
        || value("BUILD_REASON") == "PullRequest"
        || PULL_REQUEST_NUMBERS.into_iter().any(is_set)
        || BUILT_REFS.into_iter().map(&value).any(is_unmerged)
        // Jenkins. A job's own parameter of this name may hold a ticket.
        || (is_set("CHANGE_ID") && is_set("CHANGE_TARGET"))
        || (is_set("JENKINS_URL") && value("CHANGE_ID").parse::<u32>().is_ok())
}

/// The branch into which a pull request is merged, on GitHub, GitLab, Bitbucket, Azure, Jenkins and Buildkite.
const TARGET_BRANCHES: [&str; 8] = [
    "GITHUB_BASE_REF",
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME",
    "BITBUCKET_PR_DESTINATION_BRANCH",
    "SYSTEM_PULLREQUEST_TARGETBRANCH",
    "CHANGE_TARGET",
    "ghprbTargetBranch",
    "BUILDKITE_PULL_REQUEST_BASE_BRANCH",
];

/// The target branch of a pull request, or else the default branch, if a variable names it.
pub fn target_branch(variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    let value = |name: &str| variable(name).filter(|value| !value.is_empty());
    let of_queue = || {
        let built = value("GITHUB_REF")?;
        Some(built.strip_prefix("refs/heads/gh-readonly-queue/")?.rsplit_once('/')?.0.to_owned())
    };
    let branch =
        TARGET_BRANCHES.into_iter().find_map(value).or_else(of_queue).or_else(|| value("CI_DEFAULT_BRANCH"))?;
    Some(branch.trim_start_matches("refs/heads/").to_owned())
}

impl Trigger {
    pub fn is_pull_request(&self) -> bool {
        matches!(self, Trigger::PullRequest | Trigger::PullRequestFrom(_))
    }

    pub fn from_variables(variable: impl Fn(&str) -> Option<String>) -> Trigger {
        let value = |name: &str| variable(name).unwrap_or_default();
        if is_pull_request(value) {
            return Trigger::PullRequest;
        }
        if !value("CIRCLE_PULL_REQUEST").is_empty() && value("CIRCLE_TAG").is_empty() {
            return Trigger::PullRequestFrom(value("CIRCLE_BRANCH"));
        }
        if value("BUILDKITE_PULL_REQUEST").parse::<u32>().is_ok() {
            return Trigger::PullRequestFrom(value("BUILDKITE_BRANCH"));
        }
        let tag = value("GITHUB_REF").strip_prefix("refs/tags/").map_or(value("CI_COMMIT_TAG"), str::to_owned);
        if !tag.is_empty() {
            return Trigger::Tag(tag);
        }

        let branch = value("GITHUB_REF").strip_prefix("refs/heads/").map_or(value("CI_COMMIT_BRANCH"), str::to_owned);
        let protection = if value("CI_COMMIT_REF_PROTECTED") == "true" {
            Protection::Protected
        } else if value("GITHUB_REF_PROTECTED") == "true" {
            Protection::Doubtful
        } else {
            Protection::None
        };
        if branch.is_empty() { Trigger::Other } else { Trigger::Branch { name: branch, protection } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn branch(name: &str, protection: Protection) -> Trigger {
        Trigger::Branch { name: name.to_owned(), protection }
    }

    #[rstest::rstest]
    #[case::terminal("", Trigger::Other)]
    #[case::github_branch("GITHUB_REF=refs/heads/a/b GITHUB_REF_PROTECTED=false", branch("a/b", Protection::None))]
    #[case::github_protected("GITHUB_REF=refs/heads/a GITHUB_REF_PROTECTED=true", branch("a", Protection::Doubtful))]
    #[case::github_tag("GITHUB_REF=refs/tags/v1", Trigger::Tag("v1".into()))]
    #[case::gitlab_tag("CI_COMMIT_TAG=v1", Trigger::Tag("v1".into()))]
    #[case::circle_fork("CIRCLE_PR_NUMBER=7", Trigger::PullRequest)]
    #[case::circle("CIRCLE_PULL_REQUEST=url CIRCLE_BRANCH=a", Trigger::PullRequestFrom("a".into()))]
    #[case::github_target("GITHUB_EVENT_NAME=pull_request_target GITHUB_REF_PROTECTED=true", Trigger::PullRequest)]
    #[case::github_queue("GITHUB_EVENT_NAME=merge_group", Trigger::PullRequest)]
    #[case::gitlab_branch("CI_COMMIT_BRANCH=a", branch("a", Protection::None))]
    #[case::gitlab_protected("CI_COMMIT_BRANCH=a CI_COMMIT_REF_PROTECTED=true", branch("a", Protection::Protected))]
    #[case::gitlab_merge_request("CI_MERGE_REQUEST_IID=7", Trigger::PullRequest)]
    #[case::github_queue_push("GITHUB_REF=refs/heads/gh-readonly-queue/main/pr-7-abc", Trigger::PullRequest)]
    #[case::azure("BUILD_REASON=PullRequest", Trigger::PullRequest)]
    #[case::azure_by_hand("BUILD_REASON=Manual BUILD_SOURCEBRANCH=refs/pull/7/merge", Trigger::PullRequest)]
    #[case::azure_branch("BUILD_REASON=IndividualCI BUILD_SOURCEBRANCH=refs/heads/a", Trigger::Other)]
    #[case::bitbucket("BITBUCKET_PR_ID=7", Trigger::PullRequest)]
    #[case::jenkins("CHANGE_ID=7 CHANGE_TARGET=main", Trigger::PullRequest)]
    #[case::buildkite("BUILDKITE_PULL_REQUEST=7 BUILDKITE_BRANCH=a", Trigger::PullRequestFrom("a".into()))]
    #[case::travis("TRAVIS_PULL_REQUEST=7", Trigger::PullRequest)]
    #[case::no_pull_request("BUILDKITE_PULL_REQUEST=false TRAVIS_PULL_REQUEST=false", Trigger::Other)]
    #[case::ticket("JENKINS_URL=a CHANGE_ID=CHG7", Trigger::Other)]
    fn trigger_follows_from_the_variables(#[case] variables: &str, #[case] expected: Trigger) {
        assert_eq!(Trigger::from_variables(|name| value_in(variables, name)), expected);
    }

    #[rstest::rstest]
    #[case::none("GITHUB_BASE_REF=", None)]
    #[case::azure("SYSTEM_PULLREQUEST_TARGETBRANCH=refs/heads/release/1", Some("release/1"))]
    #[case::queue("GITHUB_REF=refs/heads/gh-readonly-queue/release/1/pr-7-abc", Some("release/1"))]
    #[case::target_comes_first("CI_DEFAULT_BRANCH=main CI_MERGE_REQUEST_TARGET_BRANCH_NAME=a", Some("a"))]
    fn target_follows_from_the_variables(#[case] variables: &str, #[case] expected: Option<&str>) {
        assert_eq!(target_branch(|name| value_in(variables, name)).as_deref(), expected);
    }

    fn value_in(variables: &str, name: &str) -> Option<String> {
        variables.split(' ').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('=')).map(str::to_owned)
    }
}
