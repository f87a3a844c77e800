//! Decides whether a pipeline writes at all. Pure.

use super::new_registry::DataLoss;

/// Each text is one line for the user.
pub struct Findings {
    /// The resources that the run needs and does not write, and the subjects that nothing names.
    pub incomplete_input: Vec<String>,
    /// Whether a change is rejected or has no verdict, or `--fail-on` selects a warning.
    pub has_failure: bool,
    /// The parts of an environment that could not be rendered.
    pub unchecked_parts: Vec<String>,
    pub data_loss: DataLoss,
    /// Why the releases cannot be read.
    pub unknown_releases: Option<String>,
    pub is_disposable: bool,
    /// What the writes would undo.
    pub warnings: Vec<String>,
}

#[derive(Debug, PartialEq)]
pub enum Decision {
    /// The input or the registry is unfit, for these reasons.
    Refuse(Vec<String>),
    /// The report has the cause.
    Reject,
    Write {
        warnings: Vec<String>,
    },
}

pub fn decide(findings: Findings) -> Decision {
    let Findings { mut incomplete_input, has_failure, unchecked_parts: mut reasons, data_loss, mut warnings, .. } =
        findings;
    if let Some(why) = findings.unknown_releases {
        let lines = if findings.is_disposable { &mut warnings } else { &mut incomplete_input };
        lines.push(format!("releases may be skipped, because {why}"));
    }
    // A dependency or a release that is left out may be the cause of a rejection.
    if !incomplete_input.is_empty() {
        return Decision::Refuse(incomplete_input);
    }
    if has_failure {
        return Decision::Reject;
    }
    match data_loss {
        DataLoss::NoSign => {}
        DataLoss::Possible(reason) => reasons.push(reason),
        DataLoss::AssumedBehind(warning) => warnings.push(warning),
    }
    if reasons.is_empty() { Decision::Write { warnings } } else { Decision::Refuse(reasons) }
}

#[cfg(test)]
mod tests {
    use DataLoss::{AssumedBehind, NoSign, Possible};

    use super::*;

    fn lines(words: &str) -> Vec<String> {
        words.split_whitespace().map(str::to_owned).collect()
    }

    #[rstest::rstest]
    #[case::all_is_well("", false, "", NoSign, Decision::Write { warnings: lines("hotfix") })]
    #[case::missing_input_explains_a_failure("input", true, "part", NoSign, Decision::Refuse(lines("input")))]
    #[case::failure("", true, "part", NoSign, Decision::Reject)]
    #[case::every_refusal("", false, "part", Possible("empty".into()), Decision::Refuse(lines("part empty")))]
    #[case::catches_up("", false, "", AssumedBehind("late".into()), Decision::Write { warnings: lines("hotfix late") })]
    fn first_obstacle_decides(
        #[case] input: &str,
        #[case] has_failure: bool,
        #[case] unchecked: &str,
        #[case] data_loss: DataLoss,
        #[case] expected: Decision,
    ) {
        let (incomplete_input, unchecked_parts, warnings) = (lines(input), lines(unchecked), lines("hotfix"));
        let findings = Findings {
            incomplete_input,
            has_failure,
            unchecked_parts,
            data_loss,
            unknown_releases: None,
            is_disposable: false,
            warnings,
        };
        assert_eq!(decide(findings), expected);
    }
}
