//! Everything in which a release of a product differs from others. Plain data.

use crate::api::Level;
use crate::compat::model::profile::{DEFAULT_PROFILE, Policy};
use crate::registry::profile::ChosenProfile;

/// The description of one release of a product.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Dialect {
    /// The product's name in status, in messages and in backups.
    pub name: &'static str,
    pub profile: ChosenProfile,
    pub capabilities: Capabilities,
    pub quirks: Quirks,
    pub listing: ListingRules,
    pub import: Import,
}

impl Dialect {
    /// What is assumed unless a product's file says otherwise.
    pub(super) fn assumed(name: &'static str) -> Dialect {
        Dialect {
            name,
            profile: ChosenProfile { profile: DEFAULT_PROFILE, is_known: false },
            capabilities: Capabilities {
                check_all_versions: true,
                make_latest: false,
                enforces_mode: true,
                knows_types: true,
                contexts: Contexts::Absent,
                contracts: Contracts::None,
            },
            quirks: Quirks::default(),
            listing: ListingRules::default(),
            import: Import::default(),
        }
    }

    /// Whether Apicurio's native API is beside the Confluent API.
    pub fn has_native_api(&self) -> bool {
        self.listing.method == ListMethod::Native
    }
}

/// What a registry can do. A release only suggests it: probes and answers correct it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capabilities {
    /// Whether `POST /compatibility/…/versions` exists, which checks against all versions that the level requires.
    pub check_all_versions: bool,
    /// Registering with `version: -1` makes an older schema the latest.
    pub make_latest: bool,
    /// A mode other than READWRITE is enforced.
    pub enforces_mode: bool,
    /// It accepts `schemaType`. Confluent before 5.5 does not.
    pub knows_types: bool,
    pub contexts: Contexts,
    pub contracts: Contracts,
}

/// The meaning of the prefix `:.name:` in a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Contexts {
    /// It selects a context, which has its own ids, level and mode.
    Present,
    /// It is just the start of the name.
    Absent,
    /// The account may not find out. References are written for contexts, and no context's settings are used.
    Unknown,
}

/// The parts of a data contract that a registry accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Contracts {
    /// Metadata and rule sets. Some editions silently drop the rules.
    All,
    /// Only `metadata.properties`. Any other part fails the request.
    Properties,
    None,
}

/// How a release checks, stores and deletes schemas.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Quirks {
    /// How to find out whether it has contexts and contracts, if the release does not settle that.
    pub feature_probe: Option<FeatureProbe>,
    /// What to say if `spec.global` needs contexts, and a setting of the server would enable them.
    pub advice_without_contexts: Option<&'static str>,
    /// It may be Confluent Cloud, which hides its release.
    pub may_be_cloud: bool,
    /// It answers while it replays its storage, and reports that only on its health route.
    pub serves_while_loading: bool,
    /// It checks the account, then the version number, and only then whether the subject exists. So version 0 is "not
    /// found" only if the subject is hidden.
    pub invalid_version_shows_access: bool,
    /// It returns "subject not found" for a missing permission.
    pub not_found_may_be_forbidden: bool,

    /// A config holds more than a level.
    pub has_settings: bool,
    pub merging: Merging,
    /// It ignores null in a config. Only a setting that is text can be removed, with an empty text.
    pub ignores_null_settings: bool,
    /// `GET /config/{subject}` answers NONE for a subject without a level of its own.
    pub unset_level_reads_none: bool,
    /// An unknown level gets a plain HTTP 500.
    pub unknown_level_is_500: bool,
    /// `GET /config/{subject}` ignores `defaultToGlobal`, and NONE cannot override the global level.
    pub ignores_default_to_global: bool,
    /// It returns no level for a soft-deleted subject, although it accepts one.
    pub hides_level_of_deleted_subject: bool,
    /// It rejects a first version in a read-only mode with a clear error, so the mode need not be read before.
    pub reports_read_only_mode: bool,

    /// It has no policy LOGICAL, or one that compares JSON Schemas as STRICT does. Elsewhere that includes LENIENT.
    pub has_strict_logical: bool,
    /// A register request with `force=true` may skip the compatibility check. A release that ignores it answers 409.
    pub may_force: bool,
    /// Its compatibility endpoint returns a verdict without reasons.
    pub check_gives_no_reasons: bool,
    /// A lookup or register request with an unparsable schema gets a plain HTTP 500.
    pub invalid_schema_is_500: bool,
    /// A subject keeps the format of its first version at every level. Another format is rejected, or is served as
    /// the first.
    pub one_type_a_subject: bool,
    /// Its route for all versions checks all of them, whatever the level.
    pub check_of_all_ignores_level: bool,
    /// At a transitive level it checks all versions, whichever one the request names.
    pub check_of_one_follows_level: bool,
    /// Its parse errors have no fixed wording. They are one message, while violations are followed by the level.
    pub single_message_is_parse_error: bool,
    /// Its compatibility endpoint fails on a schema with references.
    pub check_fails_on_references: bool,
    /// It accepts any change inside a referenced schema.
    pub ignores_referenced_changes: bool,
    /// A part of the error with which it fails to compare JSON Schemas that have a `$ref` to another subject.
    pub unfollowed_reference_error: Option<&'static str>,
    /// A `$ref` to a URL needs a reference like any other.
    pub rejects_dangling_urls: bool,
    /// It stores a JSON Schema of draft 2019-09 or later, but fails when it compares one.
    pub fails_on_newer_drafts: bool,
    /// It detects a schema's format itself, and ignores `schemaType`.
    pub guesses_schema_type: bool,
    /// It keeps one format for each text, in all subjects.
    pub one_type_per_text: bool,
    /// Some Protobuf texts block the whole server.
    pub may_freeze_on_protobuf: bool,
    /// It answers 500 to a Protobuf text with a character outside ASCII, even in a comment.
    pub needs_ascii_in_protobuf: bool,
    /// It normalizes and looks up schemas exactly as Confluent's serializers expect.
    pub normalizes_like_confluent: bool,
    /// A Java class looks its Avro schema up with the shared types inlined, and it matches no version with references.
    pub misses_avro_with_references: bool,
    /// It resolves the unqualified name of a referenced subject in the referrer's context.
    pub resolves_references_in_context: bool,
    /// It also looks a schema up in other contexts, and calls it invalid if its references are not there.
    pub lookup_miss_may_be_invalid: bool,
    /// It is known to store rule sets.
    pub stores_rules: bool,

    /// It deletes a subject that a live version references.
    pub deletes_referenced_subjects: bool,
    /// A soft-deleted referrer prevents deleting a subject, but not its versions.
    pub deleted_referrer_blocks_subject: bool,
    /// `referencedby` still lists the id of a permanently deleted referrer.
    pub lists_purged_referrers: bool,
}

impl Quirks {
    /// How JSON Schemas are compared under LOGICAL and LOGICAL_V3.
    pub(crate) fn policy_of_logical(&self) -> Policy {
        if self.has_strict_logical { Policy::Strict } else { Policy::Lenient }
    }
}

/// Whether a scope with a config still inherits the level and each other setting that this config lacks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Merging {
    #[default]
    Never,
    /// The release is hidden. Reads allow for merging, and writes do not rely on it.
    Unknown,
    Always,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FeatureProbe {
    /// It has contexts if it lists them.
    ContextsRoute,
    /// It has metadata if it lists contexts, and has contexts if the scope above them exists.
    MetadataAndContexts,
}

/// How all versions and settings of a registry are read.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ListingRules {
    pub method: ListMethod,
    /// A listing is known to be cheaper than reading many ids one by one.
    pub is_cheap: bool,
    /// `GET /schemas` can list only the latest versions.
    pub lists_latest_versions: bool,
    /// `GET /schemas` takes `deleted=true` for false.
    pub inverts_deleted: bool,
    /// `GET /subjects` also has the subjects that have settings and no version.
    pub lists_subjects_without_versions: bool,
    /// The version of its native API, if it has one.
    pub native_api: &'static str,
    pub id_without_version: IdWithoutVersion,
    /// One id can have several schemas.
    pub ids_may_be_ambiguous: bool,
    /// With ACLs, it answers HTTP 403 for an unknown id.
    pub unknown_id_may_be_forbidden: bool,
    pub has_guids: bool,
    /// `GET /mode` may report a mode that is enforced.
    pub has_modes: bool,
    /// It reports the global mode for a subject that has none.
    pub subjects_report_global_mode: bool,
    /// Its lists leave out what the account may not read, without an error.
    pub may_be_filtered: bool,
    /// Data that the API never lists, which backups therefore omit.
    pub never_listed: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ListMethod {
    /// `GET /schemas`, page by page.
    #[default]
    Pages,
    /// `GET /schemas`, which returns everything at once.
    Whole,
    /// One request for each version.
    BySubject,
    /// Apicurio's native API.
    Native,
}

/// What becomes of an id once its last version is deleted permanently.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum IdWithoutVersion {
    Forgotten,
    #[default]
    Served,
    /// Only the native API serves it, and an import cannot give it a version again.
    Orphaned,
}

/// How versions get into a registry with their ids, and what it cannot hold.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Import {
    /// The error says why it cannot keep ids, and what to do.
    pub method: Result<ImportMethod, &'static str>,
    /// Set if detection cannot rule out a release that an import would damage. Declaring the product overrides it.
    pub unsafe_reason: Option<&'static str>,
    pub advice_if_mode_is_refused: Option<&'static str>,
    /// It checks the compatibility of imports too.
    pub checks_imports: bool,
    /// Its storage is a Kafka topic with Karapace's records.
    pub accepts_topic_records: bool,
    /// The modes that a restore can give a scope. None if it has all.
    pub modes: Option<&'static [&'static str]>,
    /// A restore can write other config keys besides the level.
    pub keeps_settings: bool,
    /// The config keys that this release does not support.
    pub unknown_settings: &'static [&'static str],
    /// It has the scope above all contexts, and the global scope can give up its mode to inherit from there.
    pub has_scope_above_contexts: bool,
    /// The global level of a new registry.
    pub default_level: Level,
    /// A subject without a live version cannot have a level.
    pub level_needs_live_version: bool,
    /// It stores a text as it was sent.
    pub keeps_texts: bool,
    pub has_json_references: bool,
    pub blocking_referrers: BlockingReferrers,
    /// A version can reference a soft-deleted one.
    pub allows_deleted_references: bool,
    /// An import permanently deletes the soft-deleted versions of its subject that have the same id.
    pub purges_deleted_twins: bool,
    /// After a restore imports and soft-deletes a version, a lookup misses the live version with the same schema.
    pub forgets_live_twins: bool,
    /// Of several ids with one schema, a lookup finds only the versions of the one that was written last.
    pub finds_one_id_per_schema: bool,
    /// Unlike a newer release, a lookup may need a version's metadata, and may miss a text that is not normalized.
    pub has_stricter_lookups: bool,
}

impl Default for Import {
    fn default() -> Import {
        Import {
            method: Err(
                "this registry's product is unknown, so it might ignore the ids; if a gateway hides the product, name it with --implementation",
            ),
            unsafe_reason: None,
            advice_if_mode_is_refused: None,
            checks_imports: false,
            accepts_topic_records: false,
            modes: None,
            keeps_settings: false,
            unknown_settings: &[],
            has_scope_above_contexts: true,
            default_level: Level::Backward,
            level_needs_live_version: false,
            keeps_texts: false,
            has_json_references: true,
            blocking_referrers: BlockingReferrers::Live,
            allows_deleted_references: false,
            purges_deleted_twins: false,
            forgets_live_twins: false,
            finds_one_id_per_schema: false,
            has_stricter_lookups: false,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ImportMethod {
    ImportMode,
    /// Apicurio's native import.
    Native,
}

/// The referrers that prevent the soft delete of a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BlockingReferrers {
    None,
    Live,
    All,
}
