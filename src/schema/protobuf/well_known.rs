//! The built-in types of `google/protobuf`, `google/type` and `confluent`, which need no import.

use std::sync::LazyLock;

use super::Schema;
use super::elements::TypeId;
use super::resolve::Names;

/// The bundled sources, each with its import path, or the folder if it combines several files.
const TEXTS: [(&str, &str); 5] = [
    ("google/protobuf/", include_str!("well_known/google_protobuf.proto")),
    ("google/protobuf/descriptor.proto", include_str!("well_known/descriptor.proto")),
    ("google/type/", include_str!("well_known/google_type.proto")),
    ("confluent/meta.proto", include_str!("well_known/confluent.proto")),
    ("confluent/type/decimal.proto", include_str!("well_known/confluent_type.proto")),
];

/// The files that Confluent has built in, by their folder.
const BUILT_IN_FILES: [(&str, &str); 4] = [
    ("confluent", "meta"),
    ("confluent/type", "decimal variant"),
    ("google/protobuf", "any api descriptor duration empty field_mask source_context struct timestamp type wrappers"),
    (
        "google/type",
        "calendar_period color date datetime dayofweek decimal expr fraction interval latlng money month phone_number \
         postal_address quaternion timeofday",
    ),
];

/// Whether serializers skip an import instead of looking it up.
pub(crate) fn is_built_in_file(path: &str) -> bool {
    let Some((folder, stem)) = path.strip_suffix(".proto").and_then(|rest| rest.rsplit_once('/')) else { return false };
    BUILT_IN_FILES.iter().any(|(known, stems)| *known == folder && stems.split(' ').any(|known| known == stem))
}

struct WellKnown {
    schema: Schema,
    names: Names,
}

static WELL_KNOWN: LazyLock<WellKnown> = LazyLock::new(|| {
    let mut schema = Schema::default();
    for (name, text) in TEXTS {
        // A unit test ensures that every bundled file parses, so the error can be ignored.
        let _ = schema.append(name, text);
    }
    let names = Names::of(&schema, true);
    let _ = names.resolve(&mut schema, &[]);
    WellKnown { schema, names }
});

/// Returns the schema that declares the well-known types.
pub(super) fn schema() -> &'static Schema {
    &WELL_KNOWN.schema
}

/// The type with this full name.
pub(super) fn find(full_name: &str) -> Option<TypeId> {
    let may_be_known = full_name.starts_with("google.") || full_name.starts_with("confluent.");
    if may_be_known { WELL_KNOWN.names.declared(full_name) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::protobuf::elements::{Body, FieldType};

    #[test]
    fn every_bundled_proto_file_parses() {
        for (name, text) in TEXTS {
            Schema::default().append(name, text).unwrap();
        }
    }

    #[test]
    fn every_field_type_in_the_bundled_files_resolves() {
        for definition in &schema().types {
            let Body::Message(message) = &definition.body else { continue };
            for field in message.fields.iter().chain(message.oneofs.iter().flat_map(|oneof| &oneof.fields)) {
                if let FieldType::Named(named) = &field.field_type {
                    assert!(named.target.is_some(), "{} of {}", named.written, definition.local_name);
                }
            }
        }
    }

    #[test]
    fn types_are_found_by_full_name() {
        assert!(find("google.protobuf.Timestamp").is_some());
        assert!(find("google.type.PhoneNumber.ShortCode").is_some());
        assert!(find("confluent.type.Decimal").is_some());
        assert!(find("google.protobuf.Timestamps").is_none());
    }
}
