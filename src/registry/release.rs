//! The release number of a registry.

/// The suffixes of final releases: none, those of Confluent's two editions, and Apicurio's.
const FINAL_SUFFIXES: [&str; 4] = ["", "-ccs", "-ce", ".Final"];

/// `major.minor.patch`, ignoring suffixes such as `-ccs` or `.Final`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Release(pub u32, pub u32, pub u32);

impl Release {
    pub fn parse(text: &str) -> Option<Release> {
        let mut numbers = text.trim_start_matches('v').splitn(3, '.').map(|part| {
            let digits = part.split(|character: char| !character.is_ascii_digit()).next().unwrap_or_default();
            digits.parse::<u32>().ok()
        });
        Some(Release(numbers.next()??, numbers.next().flatten().unwrap_or(0), numbers.next().flatten().unwrap_or(0)))
    }

    /// The release, if the text names exactly one final release. A snapshot or a build such as `8.4.2-0` does not.
    pub fn parse_final(text: &str) -> Option<Release> {
        let release @ Release(major, minor, patch) = Release::parse(text)?;
        let suffix = text.trim_start_matches('v').strip_prefix(&format!("{major}.{minor}.{patch}"))?;
        FINAL_SUFFIXES.contains(&suffix).then_some(release)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::plain("8.3.1", Some(Release(8, 3, 1)))]
    #[case::suffix("7.9.0-ccs", Some(Release(7, 9, 0)))]
    #[case::final_release("3.0.9.Final", Some(Release(3, 0, 9)))]
    #[case::snapshot("8.5.0-0", Some(Release(8, 5, 0)))]
    #[case::short("v7.6", Some(Release(7, 6, 0)))]
    #[case::no_number("head", None)]
    #[case::empty("", None)]
    #[case::too_large("99999999999.1.1", None)]
    fn release_numbers_are_parsed_leniently(#[case] text: &str, #[case] release: Option<Release>) {
        assert_eq!(Release::parse(text), release);
    }
}
