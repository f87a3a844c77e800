//! Names the right that a denied request needs. Registries rarely do. Pure.

use super::calls::Route;
use super::text::one_line;

/// `subject` is empty if the path has none.
pub(super) fn missing_right(Route(method, template): Route, subject: &str) -> String {
    let subject = if subject.is_empty() { String::new() } else { format!("subject {:?}", one_line(subject)) };
    let action = if method == "GET" { "read" } else { "change" };
    let route = template.split('/').nth(1).unwrap_or_default();
    let right = match (route, method, subject.is_empty()) {
        ("config" | "mode", _, true) => format!("{action} the global settings"),
        ("config" | "mode", _, false) => format!("{action} the settings of {subject}"),
        (_, "DELETE", false) => format!("delete {subject}"),
        ("subjects", "POST", false) if template.ends_with("/versions") => format!("write {subject}"),
        ("compatibility", _, false) => format!("check {subject}, which most registries count as writing"),
        (_, _, false) => format!("read {subject}"),
        (_, "GET", true) if template.contains("/ids/") => "read the subjects of that id".to_owned(),
        (_, "GET", true) => "read the whole registry".to_owned(),
        (_, _, true) => "administer the registry".to_owned(),
    };
    format!("{method} {template} needs the right to {right}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case("POST", "/subjects/{subject}/versions", "a", r#"write subject "a""#)]
    #[case("POST", "/subjects/{subject}", "a", r#"read subject "a""#)]
    #[case("DELETE", "/subjects/{subject}", "a", r#"delete subject "a""#)]
    #[case("DELETE", "/config/{subject}", "a", r#"change the settings of subject "a""#)]
    #[case("PUT", "/config", "", "change the global settings")]
    #[case("GET", "/subjects", "", "read the whole registry")]
    fn request_names_its_right(
        #[case] method: &'static str,
        #[case] template: &'static str,
        #[case] subject: &str,
        #[case] right: &str,
    ) {
        let expected = format!("{method} {template} needs the right to {right}");
        assert_eq!(missing_right(Route(method, template), subject), expected);
    }
}
