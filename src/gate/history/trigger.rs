//! Reads from the variables of GitHub Actions and GitLab CI what has started a run. No IO.

#[derive(Debug, PartialEq, Eq)]
pub enum Trigger {
    /// A pull request, a merge request or a merge queue.
    PullRequest,
    Branch {
        name: String,
        is_protected: bool,
    },
    /// A tag, another service, or a person at a terminal.
    Other,
}

impl Trigger {
    pub fn from_variables(variable: impl Fn(&str) -> Option<String>) -> Trigger {
        let value = |name| variable(name).unwrap_or_default();
        let event = value("GITHUB_EVENT_NAME");
        if event.starts_with("pull_request") || event == "merge_group" || !value("CI_MERGE_REQUEST_IID").is_empty() {
            return Trigger::PullRequest;
        }

        let branch = value("GITHUB_REF").strip_prefix("refs/heads/").map_or(value("CI_COMMIT_BRANCH"), str::to_owned);
        let is_protected = value("GITHUB_REF_PROTECTED") == "true" || value("CI_COMMIT_REF_PROTECTED") == "true";
        if branch.is_empty() { Trigger::Other } else { Trigger::Branch { name: branch, is_protected } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn branch(name: &str, is_protected: bool) -> Trigger {
        Trigger::Branch { name: name.to_owned(), is_protected }
    }

    #[rstest::rstest]
    #[case::terminal("", Trigger::Other)]
    #[case::github_branch("GITHUB_REF=refs/heads/a/b GITHUB_REF_PROTECTED=false", branch("a/b", false))]
    #[case::github_protected("GITHUB_REF=refs/heads/a GITHUB_REF_PROTECTED=true", branch("a", true))]
    #[case::github_tag("GITHUB_REF=refs/tags/v1", Trigger::Other)]
    #[case::github_target("GITHUB_EVENT_NAME=pull_request_target GITHUB_REF_PROTECTED=true", Trigger::PullRequest)]
    #[case::github_queue("GITHUB_EVENT_NAME=merge_group", Trigger::PullRequest)]
    #[case::gitlab_branch("CI_COMMIT_BRANCH=a", branch("a", false))]
    #[case::gitlab_protected("CI_COMMIT_BRANCH=a CI_COMMIT_REF_PROTECTED=true", branch("a", true))]
    #[case::gitlab_merge_request("CI_MERGE_REQUEST_IID=7", Trigger::PullRequest)]
    fn trigger_follows_from_the_variables(#[case] variables: &str, #[case] expected: Trigger) {
        let variable = |name: &str| {
            variables.split(' ').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('=')).map(str::to_owned)
        };
        assert_eq!(Trigger::from_variables(variable), expected);
    }
}
