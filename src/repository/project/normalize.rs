//! The key `normalize`, which applies to all formats or lists some.

use serde::Deserialize;

use crate::api::SchemaType;

#[derive(Clone, Deserialize, PartialEq)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(
    untagged,
    expecting = "normalize must be true, false, or a list of AVRO, JSON and PROTOBUF, such as [PROTOBUF]"
)]
pub enum Normalize {
    All(bool),
    Formats(Vec<SchemaType>),
}

impl Normalize {
    /// `spec.normalize` of a Schema in this format.
    pub fn of(&self, format: SchemaType) -> Option<bool> {
        match self {
            Normalize::All(is_on) => Some(*is_on),
            Normalize::Formats(formats) => formats.contains(&format).then_some(true),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case("true", Some(true), Some(true))]
    #[case("false", Some(false), Some(false))]
    #[case("[PROTOBUF]", None, Some(true))]
    #[case("[]", None, None)]
    fn a_list_leaves_other_formats_unset(
        #[case] text: &str,
        #[case] avro: Option<bool>,
        #[case] protobuf: Option<bool>,
    ) {
        let setting: Normalize = serde_saphyr::from_str(text).unwrap();
        assert_eq!((setting.of(SchemaType::Avro), setting.of(SchemaType::Protobuf)), (avro, protobuf));
    }

    #[test]
    fn the_error_for_a_misspelt_format_lists_the_right_ones() {
        let error = serde_saphyr::from_str::<Normalize>("[proto]").err().unwrap();
        assert!(error.to_string().contains("AVRO, JSON and PROTOBUF"), "{error}");
    }
}
