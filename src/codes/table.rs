//! One row for each advice code and warning.
//!
//! The doc comment is the meaning. `explain` prints every text. docs/reference/advice.md has the first sentence and
//! the links, which are relative to it. CONTRIBUTING.md says how to regenerate that page and the CRDs.

use super::row::{Audience, Reporter, Row, Weight};

/// Defines [`Code`] and its rows. The `example` is the exact message for the code's case in `messages_tests.rs`. Without
/// a `weight`, a code warns.
macro_rules! codes {
    ($($(#[doc = $meaning:literal])+ $code:ident {
        reporter: $reporter:ident $({ in_policies: $in_policies:literal })?, audience: $audience:ident,
        $(weight: $weight:ident,)? $(example: $example:literal,)? remedy: $remedy:literal,
    })+) => {
        /// The kind of an advice or a warning.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
        pub enum Code { $($(#[doc = $meaning])+ $code,)+ }

        /// In the order of [`Code`].
        pub(super) const ROWS: &[Row<Code>] = &[$(Row {
            code: Code::$code,
            name: stringify!($code),
            reporter: Reporter::$reporter $({ in_policies: $in_policies })?,
            audience: Audience::$audience,
            weight: [$(Weight::$weight,)? Weight::Warns][0],
            meaning: concat!($($meaning),+).trim_ascii(),
            example: [$(Some($example),)? None][0],
            remedy: $remedy,
        }),+];
    };
}

codes! {
    // The engine's advice about a schema or a change.
    /// A field or property appears to be renamed or moved, and readers silently lose its values. An Avro alias helps
    /// only new readers.
    RenameWithoutAlias {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "curr" was added and field "currency" was removed; if this is a rename, values of "currency" written with version 3 are lost"#,
        remedy: r#"if it was renamed, add alias "currency" to field "curr"; otherwise acknowledge this advice"#,
    }
    /// A field or property is removed beside an added one that could hold its values. Only `check` asks this, and
    /// fails until [it is answered](../concepts/losses.md#the-question-in-check).
    FieldReplaced {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"field "note" was removed and field "comment" was added; if that replaces it, readers of this schema do not find the values that version 3 wrote as "note""#,
        remedy: r#"if field "comment" is the same value, add alias "note" to it; otherwise keep field "note" as well"#,
    }
    /// A limit has ended the search for losses, which counts as a loss.
    LossesUnknown {
        reporter: Engine { in_policies: false }, audience: Author,
        example: "a limit on size or work has ended the search for lost values, so this change may lose some",
        remedy: "review the change for renamed, moved and retyped fields",
    }
    /// Avro: a field or type matches only by alias, which some clients ignore.
    NeedsAlias {
        reporter: Engine { in_policies: true }, audience: Informational,
        example: r#"field "curr" matches "currency" in version 3 only by alias; C++, Rust and some Go libraries ignore aliases"#,
        remedy: r#"keep the name "currency", or test every reader's library first"#,
    }
    /// Avro: a field was renamed with an alias, which old readers lack. A declared consumer is checked instead.
    OldReadersLoseField {
        reporter: Engine { in_policies: false }, audience: Author, weight: Tentative,
        example: r#"field "currency" was renamed to field "curr"; readers using version 3 do not know the new name and use the default "EUR""#,
        remedy: "upgrade the consumers before the producers, or declare them as SchemaConsumers",
    }
    /// Avro: a type's full name changed, which affects generated classes and record-named subjects.
    FullNameChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"record "shop.Order" of version 3 was renamed to "store.Order"; generated classes and record-named subjects depend on the full name"#,
        remedy: r#"keep the name "shop.Order", or migrate those classes and subjects with this schema"#,
    }
    /// Avro and proto2: an enum gained symbols that old readers cannot read or replace with a default.
    EnumGrew {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"enum "Status" gained "PAID", which readers using version 3 cannot read because their enum has no default"#,
        remedy: r#"upgrade all readers before "PAID" is written; a default on enum "Status" only covers later additions"#,
    }
    /// Avro and proto2: an enum lost symbols, which new readers silently replace with a default.
    EnumDefaultHides {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"enum "Status" no longer has "PAID"; such values written with version 3 are silently read as the default "NEW""#,
        remedy: r#"keep "PAID" in enum "Status" while such data exists"#,
    }
    /// Avro and Protobuf: data without the field is read with a different default.
    DefaultChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"the default of field "total" changed from 0 to 1 since version 3; data without the field is now read differently"#,
        remedy: r#"keep the default 0, unless data without field "total" should change"#,
    }
    /// Avro: a default was removed, so data that predates the field cannot be read.
    DefaultRemoved {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"the default 0 of field "total" was removed since version 3; data that predates the field cannot be read, which BACKWARD does not check"#,
        remedy: r#"add a default to field "total""#,
    }
    /// A logical type, scale or unit changed the meaning of the same bytes.
    LogicalTypeChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "placed" changed from long timestamp-millis to long timestamp-micros; the registry ignores logical types, but values written with version 3 change meaning"#,
        remedy: r#"keep type long timestamp-millis for field "placed" and add an optional field for long timestamp-micros"#,
    }
    /// Avro: several union branches match one branch of the other schema.
    AmbiguousUnion {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"record "Place" of version 3 matches several branches of field "placed"; decoders may select the wrong one"#,
        remedy: r#"keep only one branch that matches record "Place""#,
    }
    /// The registry's check misses a change that makes data unreadable.
    AcceptedThoughUnreadable {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"the registry accepts this schema because its check misses this case, but field "Order.b" changed from string to int32; the wire formats differ, so data written with version 3 cannot be read"#,
        remedy: r#"keep field "Order.b" as it is in version 3"#,
    }
    /// Avro: large integers lose precision when read as floating point.
    PrecisionLost {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "placed" changed from long to double; large integers written with version 3 lose precision"#,
        remedy: r#"keep type long if field "placed" contains large integers"#,
    }
    /// Protobuf: a removed field's number is not reserved.
    NumberNotReserved {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.note" was removed since version 3 without reserving number 2; reusing the number would misread old data"#,
        remedy: r#"add reserved 2; and reserved "note"; to message "Order""#,
    }
    /// Protobuf: a number has a new name, and possibly a new meaning.
    NumberReused {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"number 1 of message "Order" changed from int32 "id" to int64 "total" since version 3, and each side reads the other's values"#,
        remedy: r#"unless this is only a rename, give "total" an unused number and reserve 1 and "id""#,
    }
    /// Protobuf: a field has a new number, so its existing values are lost.
    NumberChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.a" changed from number 1 to 3; its values written with version 3 are read as "b""#,
        remedy: r#"keep number 1 for "a", and give "b" an unused number"#,
    }
    /// Protobuf: a reserved number or name is in use again.
    ReservedReused {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.note" uses number 2, which version 3 reserved; older data may be misread"#,
        remedy: r#"reserve number 2 again and give "note" an unused number"#,
    }
    /// Protobuf: a number or name is no longer reserved.
    ReservationDropped {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"version 3 reserves number 2, 5 to 7 and "old" in message "Order", but this schema does not; reuse would misread older data"#,
        remedy: "keep the reservations from version 3",
    }
    /// Protobuf: a field changed between singular and repeated, unnoticed by the registry.
    CardinalityChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.id" changed from singular to repeated; readers using version 3 see none of its values, because they are packed"#,
        remedy: "upgrade all readers before writing any value",
    }
    /// Protobuf: a field became or stopped being required, unnoticed by the registry.
    RequiredChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.id" became required; new readers reject data written with version 3 that omits it"#,
        remedy: "do not make it required; that cannot be undone safely",
    }
    /// Protobuf: a field no longer distinguishes unset from zero.
    PresenceDropped {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.id" no longer distinguishes unset from 0, false or empty, as it did in version 3"#,
        remedy: "mark it optional if its absence is meaningful",
    }
    /// Avro and Protobuf: values of the old type may overflow or change meaning in the new one.
    ValuesMayNotFit {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.id" changed from int64 to int32; when reading data written with version 3, values wider than 32 bits are truncated"#,
        remedy: "keep type int64 and add a new field for int32",
    }
    /// Protobuf: a type changed to a wire-compatible one. Generated code and JSON differ.
    WireTypeChanged {
        reporter: Engine { in_policies: true }, audience: Informational,
        example: r#"field "Order.id" changed from int32 to int64 since version 3; the wire format is the same, but generated code and possibly JSON differ"#,
        remedy: "update the code with this schema",
    }
    /// Protobuf: a field, enum value or oneof was renamed, which affects JSON, field masks and generated code.
    Renamed {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "Order.username" was renamed from "user_name" since version 3; the wire format is unchanged, but JSON, field masks and generated code depend on the name"#,
        remedy: r#"keep the name "user_name", or set json_name = "userName" and update the code with this schema"#,
    }
    /// Protobuf: a group or extension changed, which the registry does not compare.
    NotCompared {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"field "price" of group "Order.Line" changed from int32 to string, which the registry does not check; data written with version 3 is misread"#,
        remedy: "keep type int32 and add a field with an unused number for the new type",
    }
    /// Protobuf: the level rejects all new messages and oneof fields.
    LevelRefusesAdditions {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"FULL rejects all new messages and oneof fields, here message "Order.Line", because readers using version 3 do not know them"#,
        remedy: "set BACKWARD_TRANSITIVE for Protobuf",
    }
    /// JSON Schema: a typed property was added to an open content model.
    OpenModel {
        reporter: Engine { in_policies: false }, audience: RepeatsError,
        example: r#"BACKWARD rejects every new typed property, such as property "note", because version 3 allows undeclared properties (an open content model)"#,
        remedy: "set compatibilityPolicy: LENIENT in a SubjectConfig, or declare such properties under patternProperties with an unused prefix; in a new subject, set additionalProperties: false from the start",
    }
    /// A JSON Schema keyword that the registry ignores may now reject data, or Avro readers ignore a logical type.
    IgnoredKeyword {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"property "mail" has format email, but had none in version 3; the registry ignores format, but readers of this schema may reject data written with version 3"#,
        remedy: r#"remove format from property "mail", unless all data written with version 3 is still valid"#,
    }
    /// JSON Schema: the registry accepts a required property because of its default, which validators do not fill in.
    RequiredWithDefault {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"the registry accepts required property "total" because it has a default, but validators do not fill defaults in: readers of this schema reject data written with version 3 that lacks it"#,
        remedy: "keep it optional, and let readers apply the default",
    }
    /// JSON Schema: data may match two branches of a oneOf, which makes it invalid.
    BranchesOverlap {
        reporter: Engine { in_policies: true }, audience: Author,
        example: "data written with version 3 that matches branch 1 of the oneOf in the schema may now also match branch 2, which makes it invalid",
        remedy: "use anyOf; in a new subject, distinguish the branches by a required property with a const",
    }
    /// The level is unsafe for Kafka Streams and ksqlDB, whose state contains old records.
    StreamsState {
        reporter: Engine { in_policies: false }, audience: Informational,
        example: "level FORWARD does not guarantee that new code reads old records, which Kafka Streams and ksqlDB keep in state stores and changelogs",
        remedy: "set BACKWARD or FULL, or their transitive forms, if such an application reads the topic",
    }
    /// The upgrade order that the level implies.
    UpgradeOrder {
        reporter: Engine { in_policies: false }, audience: Informational,
        example: "under level FORWARD readers of the old version read data of a new one, not the other way round",
        remedy: "upgrade producers first, and consumers once the old data is read or has expired",
    }
    /// Each version passed the level, but the latest is incompatible with an older one.
    NotTransitive {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"each version passed BACKWARD against its predecessor, but version 3 violates it against version 1: field "total" was added without a default, so data written with version 1 cannot be read"#,
        remedy: "fix that and set BACKWARD_TRANSITIVE if old data is still read (long retention, compacted topics, replays)",
    }
    /// Two consecutive versions violate the level.
    UncheckedHistory {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"version 2 breaks BACKWARD, so it was accepted under another level or none: field "id" changed from int to string, so data written with version 1 cannot be read"#,
        remedy: "delete versions that are no longer used before you set a transitive level",
    }
    /// Only a referenced schema changed.
    ReferenceBump {
        reporter: Engine { in_policies: false }, audience: Author,
        example: "the text is unchanged, but its reference common.proto changed, which creates a new version with a new id",
        remedy: "check that a new version is intended",
    }
    /// Avro: a referenced type changed, so the new version has the same text as the previous one. Readers that cache a
    /// schema by its text then decode one version with the other; see [shared types](../guides/clients.md#shared-types).
    SharedTypeChanged {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"shared type "shop.Money" changed, but this schema keeps the text of version 3, so running readers with Confluent's Node client, or its Go client before 2.16.1, fail or return wrong values"#,
        remedy: "before this is registered, write the shared types into the text, as avroTypes: Inline in registrar.yaml does; afterwards, give such readers one deserializer for each schema id; if there are none, acknowledge this advice",
    }
    /// Another registry would give a different verdict. Reported on request.
    RegistriesDiffer {
        reporter: Engine { in_policies: false }, audience: Author,
        example: "confluent-8.3 accepts this change under BACKWARD, and confluent-8.4 would reject it (FIELD_MOVED_TO_EXISTING_ONEOF)",
        remedy: "make only changes that both accept if this schema is registered in confluent-8.4 too",
    }
    /// The registry returns an internal error for this change.
    RegistryFails {
        reporter: Engine { in_policies: false }, audience: Author,
        example: "the registry fails (HTTP 500) when it compares this schema with version 3: its checker fails if exclusiveMaximum changes and there is no maximum",
        remedy: "undo that change, express it differently, or upgrade the registry if a newer release handles it",
    }
    /// The registry's check of this change is very slow.
    RegistrySlow {
        reporter: Engine { in_policies: false }, audience: Author,
        example: "the registry may need seconds, or never finish, to compare this schema's mutually recursive subschemas with version 3",
        remedy: "reference them from fewer branches, or raise the registry's request timeout",
    }
    /// The registry accepts the schema, but other clients reject it.
    InvalidElsewhere {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"the default 0 of field "total" does not match the first union branch; clients before Avro 1.12 reject the schema or misread old data"#,
        remedy: "put the branch that matches 0 first",
    }
    /// A key schema changed. Its id is part of the key's bytes, which affects partitioning and compaction.
    KeySchemaChanged {
        reporter: Engine { in_policies: true }, audience: Author,
        example: "the schema id is part of each key's bytes, so a key written with this schema differs from the same key written with version 3; it may go to another partition, and compaction does not replace the old record",
        remedy: "keep the key schema, or move to a new topic",
    }
    /// Clients with `use.latest.version` switch immediately, although the change is compatible in only one direction.
    LatestClients {
        reporter: Engine { in_policies: false }, audience: LatestVersionClients,
        example: "producers with use.latest.version switch to this schema as soon as it is registered, and readers with version 3 cannot read all of their data",
        remedy: "upgrade all consumers first if producers use the latest version",
    }
    /// No new version can pass the level.
    SubjectFrozen {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"no schema can pass FULL_TRANSITIVE, because it would have to be compatible with both version 1 and version 2: field "id" is int in version 1 and string in version 2"#,
        remedy: "set FULL, delete a version that is no longer used, or move to a new subject",
    }
    /// A reference uses a version number, which may mean another schema in another registry or context.
    PinnedReferenceNotPortable {
        reporter: Engine { in_policies: false }, audience: Author,
        example: r#"reference "common.proto" is pinned to version 2 of subject "common-value", which may be a different schema in another registry or context"#,
        remedy: "use schemaRef or version: latest before you apply this elsewhere",
    }
    /// An Avro field has another position, and Java producers with `use.latest.version` write their classes by position.
    FieldsShift {
        reporter: Engine { in_policies: true }, audience: LatestVersionClients,
        example: r#"field "total" has the position that "id" had in version 3; older Java producers with use.latest.version write "id" into it, or fail"#,
        remedy: "keep the positions, or first replace that setting with use.schema.id and the id of their own version",
    }
    /// A Protobuf message has another position in its file, by which Python, Go and Node producers with
    /// `use.latest.version` name it.
    MessagesShift {
        reporter: Engine { in_policies: true }, audience: LatestVersionClients,
        example: r#"message "Order" has another position in the file than in version 3; its records from older Python, Go and Node producers with use.latest.version are read as "Line""#,
        remedy: "keep the order of the messages, and add new ones at the end of the file",
    }
    /// A change that stops an Iceberg or Delta sink, or makes it store wrong values. It is computed only where a policy
    /// or `--fail-on` names it; see [Protect a table](../guides/tables.md).
    BreaksTable {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"column "total" is int in version 3, and now double; the Iceberg sink keeps the old type, and stores 19.99 as 19"#,
        remedy: r#"keep it as int, and add an optional field with another name for the new values"#,
    }
    /// A column gets more digits, which Iceberg accepts and Delta does not. It is computed only where a policy or
    /// `--fail-on` names it.
    ColumnWidened {
        reporter: Engine { in_policies: true }, audience: Author,
        example: r#"column "total" is int in version 3, and now widened to long; the Iceberg sink accepts that, but a Delta sink stops"#,
        remedy: r#"keep it as int, and add an optional field with another name for the new values"#,
    }

    // The findings of the operator and of the command line.
    /// The registry treats this schema as identical to the latest version although the text differs, for example in
    /// doc, aliases or an enum default; or it dropped the metadata.
    RegistryIgnoredChange {
        reporter: Operator, audience: Author,
        remedy: "combine the edit with another change, such as a new field",
    }
    /// The registry and the operator disagree, and the registry's verdict was used.
    VerdictsDiffer {
        reporter: Operator, audience: Author,
        remedy: "review the operator's findings; `verdict` on the SchemaRegistry selects which check must pass",
    }
    /// The account may not set the Schema's level. Changes of this Schema must pass it, but other clients are not bound.
    LevelNotSet {
        reporter: Operator, audience: Author,
        remedy: "give the account [the right](schemaregistry.md#rights-of-the-registry-account) to read and change the subject's settings, or have the registry's owner set that level",
    }
    /// The change violates a [policy](policies.md). With `enforcement: Block`, it is not registered.
    PolicyViolation {
        reporter: Operator, audience: Author,
        remedy: "follow the message, or ask the policy's contact for an exception; `schema-registrar explain RULE` describes the rule",
    }
    /// Outside `apply`, a first version has an Avro enum without a default, and the level checks old readers. It will
    /// reject every new symbol, and a later default does not help those readers.
    EnumWithoutDefault {
        reporter: Operator, audience: Author,
        remedy: "before the subject is used, add a symbol such as UNKNOWN, and make it the enum's `default`",
    }
    /// A first version has a JSON object without `additionalProperties`. The level will reject every
    /// new typed property, and also the closing of the object.
    ModelLeftOpen {
        reporter: Operator, audience: Author,
        remedy: r#"on Confluent, set `compatibilityPolicy: LENIENT`. Or before the first version is registered, add `"additionalProperties": false` under BACKWARD, or `true` if the object is meant to stay open"#,
    }
    /// A referenced subject has a newer version. A producer that is built with the newer text does not find this
    /// schema.
    ReferenceBehind {
        reporter: Operator, audience: Author,
        remedy: "set `follow: Always` on a Schema whose producers share that type; a consumer should not. If Go or Node clients read an Avro subject, [write the type into its text](../guides/clients.md#shared-types) instead",
    }
    /// Confluent stores the version without normalization, so producers may not find it.
    NotNormalized {
        reporter: Operator, audience: Author,
        remedy: "set `normalize: [PROTOBUF]` or `spec.normalize: true`, and `normalize.schemas=true` in producers with classes from protoc; see [clients](../guides/clients.md#protobuf)",
    }
    /// A producer would not find its version. For example, a Protobuf import has another subject than its path, the
    /// registry has another spelling, or new metadata or a setting hides an earlier version.
    NotFindable {
        reporter: Operator, audience: Author,
        remedy: "follow the message; see [clients](../guides/clients.md)",
    }
    /// The registry's config overrides `normalize: false`.
    NormalizeIgnored {
        reporter: Operator, audience: Author,
        remedy: "remove one of the two",
    }
    /// No resource declares the subject's own level, and it is NONE, or weaker than the one in `spec.global`.
    UndeclaredLevelNone {
        reporter: Operator, audience: Author,
        remedy: "set `spec.compatibility`",
    }
    /// A level or `compatibilityPolicy: LENIENT` is no longer declared, but the registry keeps it.
    LevelRetained {
        reporter: Both, audience: Author,
        remedy: "declare the level that the subject should have; see [what a removal undoes](../guides/levels.md#undo-it-with-git-revert)",
    }
    /// The latest version fails a newly declared transitive level, so its next edit will too. For `spec.global`, only the
    /// commands report it.
    HistoryFailsLevel {
        reporter: Both, audience: Author,
        remedy: "declare the level that the message names for that subject, or soft-delete the versions that no record needs",
    }
    /// A read-only mode is no longer declared, but the registry keeps it.
    ModeRetained {
        reporter: Both, audience: Author,
        remedy: "declare `mode: READWRITE`",
    }
    /// The subject's only version is incompatible with the soft-deleted one before it, as when a `SoftDelete` Schema is
    /// renamed and edited at once. The registry does not check that.
    BreaksDeletedVersion {
        reporter: Operator, audience: Author,
        remedy: "if the topic still has the old records, do not deploy this schema: return to the old text, with an override if that is rejected. Otherwise acknowledge it",
    }
    /// A registered JSON Schema has a `$ref` to a URL that no reference provides, and Confluent fetches it. A new text with
    /// one is invalid.
    RemoteReference {
        reporter: Both, audience: Author,
        remedy: "add the schema to `spec.references`, or add its file with that URL as its `$id`",
    }
    /// Apicurio cannot compare JSON Schema 2019-09 or 2020-12.
    UnsupportedDraft {
        reporter: Operator, audience: Author,
        remedy: "use draft 7",
    }
    /// The subject's own config hides global settings.
    InheritedSettingsLost {
        reporter: Operator, audience: Author,
        remedy: "see [levels](../guides/levels.md#inherited-settings-on-confluent)",
    }
    /// A SubjectConfig's subject has `*` or `?`, which are taken literally.
    WildcardInSubject {
        reporter: Operator, audience: Author,
        remedy: "use [`spec.levels`](../guides/levels.md#set-it-for-many-subjects) of the registry resource",
    }
    /// A SubjectConfig declares no level, and its subject has one that differs from the inherited level and does not
    /// follow it.
    LevelPinned {
        reporter: Operator, audience: Author,
        remedy: "set `spec.compatibility`, or see [levels](../guides/levels.md#inherited-settings-on-confluent)",
    }
    /// A replica has another level than `spec.compatibility`.
    LevelNotReplicated {
        reporter: Operator, audience: Author,
        remedy: "set the level on the primary, and replicate its config",
    }
    /// The operator has only Roles, and loses them when the namespace is deleted.
    FinalizerNeedsRole {
        reporter: Operator, audience: Author,
        remedy: "delete this resource before its namespace; see [Run without cluster rights](../guides/production.md#run-without-cluster-rights)",
    }
    /// The change breaks a [consumer](../guides/consumers.md) that does not hold it.
    BreaksConsumer {
        reporter: Operator, audience: Author,
        remedy: "keep the field, or tell the named team",
    }
    /// The operator cannot tell whether the change breaks a consumer.
    MayBreakConsumer {
        reporter: Operator, audience: Author,
        remedy: "ask the named team, which can set `whenUnsure: Hold`",
    }
    /// A consumer cannot be evaluated, and does not hold the change, because it only warns or the change takes nothing
    /// away.
    ConsumerNotChecked {
        reporter: Operator, audience: Author,
        remedy: "ask the named team to correct it",
    }
    /// On a consumer: it declares a field that the latest version does not write, so it receives a default or no value.
    FieldNotWritten {
        reporter: Operator, audience: Author,
        remedy: "nothing, if the producer is about to add it; otherwise read its new name, or stop using it",
    }
    /// On a consumer: a reference has `follow: Always`, so no change of that type is held or reported.
    ReferenceNotProtected {
        reporter: Operator, audience: Author,
        remedy: "remove `follow`",
    }
    /// On a consumer: `version`, `oldestVersion` or a reference has a number, which may be a different schema in
    /// another registry or context.
    PinnedVersionNotPortable {
        reporter: Operator, audience: Author,
        remedy: "declare the text, use `schemaRef`, or set the number for each environment",
    }
    /// On a consumer: the operator cannot tell whether it reads a version.
    MayBeUnreadable {
        reporter: Operator, audience: Author,
        remedy: "test the application with that version",
    }
    /// On a consumer: it only warns, because the subject's Schema is in another namespace.
    BlockNotAllowed {
        reporter: Operator, audience: Author,
        remedy: "ask for an [access rule](../guides/consumers.md#block-from-another-namespace)",
    }
    /// On a consumer: `spec.pods.selector` omits pods whose application label ends in `-primary`, so no change waits
    /// for them.
    PodsNotSelected {
        reporter: Operator, audience: Author,
        remedy: "with Flagger, [select both values](../guides/consumers.md#with-flagger)",
    }
    /// On a blocking consumer: its subject has no version, and `transientSubjects` gives up its ids.
    SubjectTransient {
        reporter: Operator, audience: Author,
        remedy: "if the consumer needs old messages, narrow [that pattern](../guides/backup.md#list-the-subjects-that-are-purged)",
    }
    /// On a consumer: this cluster only observes the registry, so `enforcement: Block` can hold nothing.
    RegistryNotWritten {
        reporter: Operator, audience: Author,
        remedy: "declare the consumer in the [cluster that writes](../guides/production.md#run-in-several-clusters)",
    }
    /// On a consumer: no Schema manages the subject, so `enforcement: Block` can hold nothing.
    SubjectNotManaged {
        reporter: Operator, audience: Author,
        remedy: "adopt the subject with a Schema",
    }
    /// `spec.acknowledge` names an unknown code.
    UnknownCode {
        reporter: Operator, audience: Author,
        remedy: "correct or remove it",
    }
    /// There is more advice than status lists.
    MoreAdvice {
        reporter: Operator, audience: Author,
        remedy: "see `schema-registrar compare`",
    }
    /// An entry of `spec.levels` matches no subject of the registry, or cannot set its level on some.
    LevelsNotApplied {
        reporter: CommandLine, audience: Author,
        remedy: "correct the patterns or the level, as the message says",
    }
    /// The new level accepts changes that the old one rejects. With `--registry`, the old one is the level in force.
    LevelLoosened {
        reporter: CommandLine, audience: Author,
        remedy: "restore the level, and use an override for one intended break",
    }
    /// `apply` has reset a level that is no longer declared. It has no record of the level before that one, which may have been stricter.
    LevelReset {
        reporter: CommandLine, audience: Author,
        remedy: "declare the earlier level, if somebody had set one in the registry",
    }
    /// A changed text has `$$` or an unknown `${...}`, and Flux substitutes variables in it.
    TextSubstituted {
        reporter: CommandLine, audience: Author,
        remedy: "annotate the Schema, or its ConfigMap, with `kustomize.toolkit.fluxcd.io/substitute: disabled`",
    }
    /// A change is rejected at a level that [may belong to another
    /// cluster](check.md#levels-and-consumers-in-other-environments).
    LevelAssumed {
        reporter: CommandLine, audience: Author,
        remedy: "declare a level for the rejected environment too",
    }
    /// A new Schema, or a generated one that changes, is in a file that no kustomization lists and no deployer applies.
    /// Or a change takes a generated Schema out of all environments. Or a Schema is too large for plain `kubectl apply`.
    NotDeployed {
        reporter: CommandLine, audience: Author, weight: Fails,
        remedy: "add the file to `resources`, or move it. Apply a large Schema with `--server-side`",
    }
    /// A moved file, or a changed rule or name, gives the Schema another subject. Or no file uses an inlined type
    /// any more, so it gets a subject of its own.
    SubjectChanged {
        reporter: CommandLine, audience: Author, weight: Fails,
        remedy: "set the old subject in a rule or in `spec.subject`, or acknowledge this code in `registrar.yaml` if the new one is intended. Delete or exclude a type that nothing uses",
    }
    /// An edit of `registryRef` looks like a correction, but only the cluster knows whether it is still allowed.
    RegistryRefChanged {
        reporter: CommandLine, audience: Author, weight: Tentative,
        remedy: "nothing if the resource reports `RegistryNotFound` and has never used a registry; otherwise give it another name",
    }
    /// A Schema with a deletion policy is renamed or no longer deployed, so its subject may be deleted.
    SubjectDeleted {
        reporter: CommandLine, audience: Author,
        remedy: "set `deletionPolicy: Retain` in an earlier commit, unless that is intended",
    }
    /// A resource has a deletion policy, and the input enables Flux's `force` or Argo CD's `Force=true`. An update [can
    /// then delete the resource](../guides/delete.md#forced-updates).
    ForcedDeletion {
        reporter: CommandLine, audience: Author,
        remedy: "disable force for it, or first set `deletionPolicy: Retain`. Acknowledge the warning if `force` applies only to other resources",
    }
    /// With `--registry`: the registry lacks the subject, and the change breaks the version in the base. `check` also
    /// rejects the change. On Karapace, which may only hide the subject from this account, any change gets the warning.
    SubjectNotRegistered {
        reporter: CommandLine, audience: Author,
        remedy: "correct the subject. If the base was never registered, add the override",
    }
    /// A new Schema is incompatible with another file that declares the same subject.
    SubjectShared {
        reporter: CommandLine, audience: Author,
        remedy: "choose another subject, unless the two go to different registries",
    }
    /// A schema text, a level, a template or a patch is affected by the change, but was not checked.
    FileSkipped {
        reporter: CommandLine, audience: Author,
        remedy: "follow the message, or list the file under `exclude`",
    }
    /// A file is invalid, but it is invalid in the base too, and the change does not touch it.
    AlreadyInvalid {
        reporter: CommandLine, audience: UntouchedFile,
        remedy: "correct it, or list it under `exclude`",
    }
    /// The change passes, but [`apply`](apply.md) would not write it, for example because the input declares its
    /// subject read-only.
    ApplyWouldRefuse {
        reporter: CommandLine, audience: Author,
        remedy: "follow the message. If you do not use `apply`, acknowledge the warning",
    }
    /// The text of a [release](apply.md#releases) is not registered, so its producers do not find their schema.
    ReleaseSkipped {
        reporter: CommandLine, audience: Author, weight: Tentative,
        remedy: "follow the message. To stop such a run before it writes, add `--fail-on ReleaseSkipped`",
    }
    /// The text is an [earlier version](schema.md#earlier-versions) that does not become
    /// the latest. Without a registry, git history must show that it passed its level.
    EarlierVersion {
        reporter: Both, audience: Author,
        remedy: "keep the next edit compatible with the latest version, and give this text's id to producers with `use.latest.version`",
    }
    /// The change passes the base, but breaks a text that was reverted. Its data may
    /// exist, and it may still be the registry's latest version.
    BreaksRevertedVersion {
        reporter: CommandLine, audience: Author, weight: Fails,
        remedy: "make the change compatible with that text too, or add the printed line",
    }
    /// An earlier text in git was probably never registered. Either the change keeps the break of the file's last edit, or it
    /// breaks an older text that the base breaks too.
    DraftInHistory {
        reporter: CommandLine, audience: Author,
        remedy: "check with `--registry`. [Correct a rejected commit](check.md#after-a-rejected-commit), or else acknowledge the warning",
    }
    /// A new file is incompatible with [the one that has the next lower number](check.md#one-file-for-each-version) in its path.
    BreaksLowerVersion {
        reporter: CommandLine, audience: Author,
        remedy: "follow the hint if both files are for one topic. If each number is a topic of its own, acknowledge the warning",
    }
    /// A generated resource is missing, or differs from its source, in the result of the merge.
    StaleOutput {
        reporter: CommandLine, audience: Author, weight: Fails,
        remedy: "bring the branch up to date, and run `schema-registrar generate`",
    }
    /// An entry of `registrar.yaml` matches no file, subject, tag or advice code, or an earlier rule keeps it from being
    /// applied.
    UnusedRule {
        reporter: CommandLine, audience: Author,
        remedy: "correct or remove it",
    }
    /// A [consumer](../guides/consumers.md) that this change does not edit, or that a reported change breaks, would
    /// not be Ready.
    ConsumerNotReady {
        reporter: CommandLine, audience: UntouchedFile,
        remedy: "correct the consumer, or tell its team",
    }
    /// An error: a change got no verdict.
    NotChecked {
        reporter: CommandLine, audience: Author,
        remedy: "follow the message; `--registry` helps with pinned references",
    }
}
