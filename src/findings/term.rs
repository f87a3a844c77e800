//! Who reads a sentence, and the things whose names depend on that.

/// Where the reader declares a schema, and what registers it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Reader {
    /// A manifest that the operator reconciles. Status is for this reader.
    #[default]
    Resource,
    /// A manifest that `apply` registers, so that there is no operator.
    Pipeline,
    /// A schema file, which has neither a spec nor an operator.
    PlainFile {
        /// Whether its subject's settings belong in a SubjectConfig, and not in registrar.yaml.
        uses_subject_config: bool,
    },
}

/// Something that readers know by different names.
#[derive(Clone, Debug)]
pub enum Term {
    /// A field of a Schema's spec.
    Field(Field),
    /// The registry of the resource with this name.
    Registry(String),
    /// This program, as the one that compares schemas.
    Checker,
    /// Its comparison, as opposed to the registry's.
    OwnCheck,
    /// What a Schema does once it is registered.
    BecomeReady,
    /// The clause that points to the Ready condition.
    SeeReady,
    /// The clause that says that a request is repeated.
    Retrying,
}

/// The fields of a Schema's spec for which a plain file has something else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// `spec.override`
    Override,
    /// `spec.compatibility`
    Compatibility,
    /// `spec.acknowledge`
    Acknowledge,
    /// `spec.references`
    References,
    /// `spec.normalize`
    Normalize,
    /// `spec.schemaType`
    SchemaType,
    /// `spec.schema`
    Schema,
}

impl Field {
    pub(super) const ALL: [Field; 7] = [
        Field::Override,
        Field::Compatibility,
        Field::Acknowledge,
        Field::References,
        Field::Normalize,
        Field::SchemaType,
        Field::Schema,
    ];

    /// The field that has this key in a spec.
    pub fn with_key(key: &str) -> Option<Field> {
        Field::ALL.into_iter().find(|field| field.key() == key)
    }

    pub(super) fn key(self) -> &'static str {
        match self {
            Field::Override => "override",
            Field::Compatibility => "compatibility",
            Field::Acknowledge => "acknowledge",
            Field::References => "references",
            Field::Normalize => "normalize",
            Field::SchemaType => "schemaType",
            Field::Schema => "schema",
        }
    }
}

impl Term {
    /// The registry of the resource with this name.
    pub fn registry(name: &str) -> Term {
        Term::Registry(name.to_owned())
    }
}
