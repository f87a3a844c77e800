//! Values, spans and syntax errors.

use rstest::rstest;

use super::*;
use crate::schema::text::MAX_DEPTH;

fn texts(text: &str) -> Vec<String> {
    let json = Json::read(text).unwrap();
    json.as_list().unwrap().iter().map(|item| item.as_text().unwrap().to_owned()).collect()
}

#[rstest]
#[case::none(r#"["a","b"]"#)]
#[case::line("// first\n[\"a\", // one\r \"b\"]")]
#[case::block("/* x */ [ /* a */ \"a\" /**/ , \"b\"\n/* // */]")]
#[case::escapes(r#"["\u0061","b"]"#)]
fn comments_are_treated_as_whitespace(#[case] text: &str) {
    assert_eq!(texts(text), ["a", "b"]);
}

#[rstest]
#[case::surrogate_pair(r#"["\ud83d\ude00"]"#, "😀")]
#[case::lone_surrogate(r#"["\ud83dx"]"#, "\u{fffd}x")]
#[case::lone_surrogate_before_an_escape(r#"["\ud83d\u0041"]"#, "\u{fffd}A")]
#[case::slash(r#"["a\/b\t\"\\"]"#, "a/b\t\"\\")]
fn string_escapes_are_decoded(#[case] text: &str, #[case] value: &str) {
    assert_eq!(texts(text), [value]);
}

#[rstest]
#[case::few(3)]
#[case::many(100)]
fn last_duplicate_key_wins_in_small_and_large_objects(#[case] keys: usize) {
    let members: Vec<String> = (0..2 * keys).map(|at| format!("\"k{}\":{at}", at % keys)).collect();
    let text = format!("{{{}}}", members.join(","));
    let json = Json::read(&text).unwrap();
    for key in 0..keys {
        assert_eq!(json.get(&format!("k{key}")).and_then(Json::as_whole_number), Some((key + keys) as i128));
    }
    assert!(["", "k", "k00", "z"].iter().all(|key| json.get(key).is_none()));
}

#[rstest]
#[case::only_a_comment("  // only a comment")]
#[case::trailing_comment("\"int\" // a comment")]
#[case::two_values("\"int\" \"int\"")]
#[case::trailing_comma("[\"int\",]")]
#[case::bare_word("int")]
#[case::keyword_with_a_suffix("nullx")]
#[case::single_quotes("'int'")]
#[case::leading_zero("[01]")]
#[case::plus("[+1]")]
#[case::bare_point("[1.]")]
#[case::not_a_number("[NaN]")]
#[case::line_break_in_string("\"a\nb\"")]
#[case::unknown_escape(r#""\x""#)]
#[case::short_escape(r#""\u12""#)]
#[case::open_comment("/* \"int\"")]
#[case::open_string("\"int")]
#[case::open_list("[")]
#[case::no_colon("{\"a\" 1}")]
#[case::byte_order_mark("\u{feff}\"int\"")]
#[case::slash("\"int\" /")]
#[case::control_character_in_a_comment("// a\u{b}\n1")]
#[case::long_key(&format!("{{\"{}\":1}}", "é".repeat(50_001)))]
fn rejects_json_that_the_java_avro_library_rejects(#[case] text: &str) {
    assert!(Json::read(text).is_err());
}

#[rstest]
#[case::comment("/* a */ [1]")]
#[case::comment_after_the_value("[1] // a")]
#[case::form_feed_after_the_value("[1]\u{c}")]
#[case::lone_surrogate(r#"["\ud83d"]"#)]
#[case::too_deep("[[[1]]]")]
fn strict_mode_rejects_json_that_only_java_accepts(#[case] text: &str) {
    assert!(Json::read_strictly(text, 2).is_err());
}

#[rstest]
#[case::white_space(" [1]\n\t\r ")]
#[case::surrogate_pair(r#"["\ud83d\ude00"]"#)]
#[case::two_levels("[[1]]")]
fn strict_mode_accepts_standard_json(#[case] text: &str) {
    Json::read_strictly(text, 2).unwrap();
}

#[rstest]
#[case::integer("", 1000, "")]
#[case::signs_and_point("-1.", 997, "e+10")]
#[case::fraction_alone("0.", 1000, "")]
#[case::exponent_alone("0e", 1000, "")]
#[case::fraction_and_exponent("0.", 998, "e1")]
fn numbers_beyond_the_digit_limit_are_rejected(#[case] before: &str, #[case] most: usize, #[case] after: &str) {
    let number = |digits: usize| format!("{before}{}{after}", "9".repeat(digits));
    Json::read(&number(most)).unwrap();
    assert!(Json::read(&number(most + 1)).is_err());
}

#[test]
fn last_duplicate_key_wins() {
    assert_eq!(Json::read(r#"{"a":"x","a":"y"}"#).unwrap().get_text("a"), Some("y"));
}

#[rstest]
#[case("12", Some(12))]
#[case("-0", Some(0))]
#[case("1.0", None)]
#[case("1e3", None)]
fn only_numbers_written_as_integers_are_whole_numbers(#[case] text: &str, #[case] number: Option<i128>) {
    assert_eq!(Json::read(text).unwrap().as_whole_number(), number);
}

#[test]
fn values_record_their_source_spans() {
    let text = r#" {"a": /* x */ [1, 2] , "b": 3}"#;
    let json = Json::read(text).unwrap();
    assert_eq!(&text[json.get("a").unwrap().span()], "[1, 2]");
    assert_eq!(&text[json.member("b").unwrap().span()], r#""b": 3"#);
    assert_eq!(&text[json.span()], text.trim());
}

#[test]
fn compact_puts_the_same_value_on_one_line() {
    let text = "{ \"a b\" : [ 1.50 ,\n\t-2 ], // one\r\n \"ü\\n\\\" // \":/* two */null,\n\"c\": {\n} }";
    let compacted = r#"{"a b":[1.50,-2],"ü\n\" // ":null,"c":{}}"#;
    assert_eq!(compact(text), compacted);
    assert!(same_value(text, compacted));
    assert_eq!(compact(compacted), compacted);
}

#[test]
fn nesting_is_bounded() {
    let nested = |levels: usize| format!("{}{}", "[".repeat(levels), "]".repeat(levels));
    assert!(Json::read(&nested(MAX_DEPTH)).is_ok());
    assert_eq!(
        Json::read(&nested(MAX_DEPTH + 1)).unwrap_err(),
        JsonError::TooDeep { at: MAX_DEPTH, levels: MAX_DEPTH }
    );
}

#[rstest]
#[case::order_of_keys(r#"{"a":1,"b":2}"#, r#"{"b":2,"a":1}"#, true)]
#[case::one_number(r#"[1.0]"#, r#"[1e0]"#, true)]
#[case::integer_and_fraction("1", "1.0", false)]
#[case::sign_of_zero("0.0", "-0.0", false)]
#[case::order_of_items("[1,2]", "[2,1]", false)]
#[case::escapes(r#""\u0061""#, r#""a""#, true)]
fn json_equality_compares_values_rather_than_text(#[case] one: &str, #[case] other: &str, #[case] equal: bool) {
    assert_eq!(same_value(one, other), equal);
}
