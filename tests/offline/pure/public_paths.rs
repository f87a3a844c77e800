//! Every released public path still resolves. This file passes by compiling.

#![allow(unused_imports)]

use schema_registrar::Timings;

mod api {
    use schema_registrar::api::{
        AccessRule, Acknowledgement, Adoption, AdviceStatus, Allow, AnyDeletionPolicy, AppliedSettings, Auth,
        BackupSpec, BackupStatus, BasicAuth, BearerAuth, BrokenConsumer, BrokenDependent, CaRef, ClientAuthentication,
        CompatibilityStatus, ConfigDeletionPolicy, ConsumerPods, ConsumersStatus, ContractRule, DataKind,
        DeclaredSchema, DeletionPolicy, DriftPolicy, EarlierPods, EarlierSchema, EarlierVersion, Enforcement, Follow,
        GROUP, GlobalConfig, Header, HistoryStatus, HistoryViolation, ImplementationChoice, ImplementationStatus,
        ImportedSchema, KeyRef, LabelOperator, LabelRequirement, LastApplied, LeftAlone, Level, LevelEntry,
        LevelEntryStatus, LevelStatus, LevelVerdict, LevelVerdicts, Limits, LocalRef, LoosenedSubject, LossStatus,
        ManagedKind, Management, Metadata, MissingVersion, Mode, NameStyle, NamespaceSelector, NamingStrategy, OAuth2,
        Override, OverrideStatus, PAUSED_ANNOTATION, PodDeclaration, PodSelector, PolicyException,
        RECONCILE_ANNOTATION, ReadProblemStatus, ReadyWhen, Reason, RecordRole, ReferenceStatus, RegistryKind,
        RegistryRef, RequiredTag, Requirement, Role, RolloutStatus, RuleSet, Schema, SchemaConsumer,
        SchemaConsumerSpec, SchemaConsumerStatus, SchemaPolicy, SchemaReference, SchemaRegistry, SchemaRegistrySpec,
        SchemaRegistryStatus, SchemaSource, SchemaSpec, SchemaStatus, SchemaType, SubjectConfig, SubjectConfigSpec,
        SubjectConfigStatus, SubjectNaming, Tls, UnansweredWrite, UnknownWord, VerdictChoice, ViolatedRule,
        ViolationStatus, WaitingChange, WhenUnsure, crds, find_condition, to_yaml,
    };
}

mod api_condition {
    use schema_registrar::api::condition::{COMPATIBLE, DRIFTED, READY, RECONCILING, STALLED};
}

mod cli {
    use schema_registrar::cli::{Arguments, RunArguments, main};
}

mod compat {
    use schema_registrar::compat::{
        APICURIO_3, AmbiguousField, Answer, AvroRules, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_NEXT, ConsumerError,
        Diff, Difference, Direction, Engine, Facts, Failure, Finding, Harm, JsonRules, KARAPACE_6, Located, Oneof,
        PROFILES, Parsed, Policy, Profile, ProtobufRules, REDPANDA_25, Report, Rule, SchemaText, Side, Taken,
        Unreadable, UpgradeOrder, Verdict, Violation, check_consumer, locate_findings,
    };
}

mod compat_advice {
    use schema_registrar::compat::advice::{
        Advice, Advised, Change, Code, Reply, UnknownCode, divergence, frozen, names_a_key, of_change, of_history,
        of_level, of_schema, pinned_reference, reference_bump, standing,
    };
}

mod compat_avro {
    use schema_registrar::compat::avro::{differences, lacks_field, mended, restored, sentence};
}

mod compat_consumer {
    use schema_registrar::compat::consumer::{
        Effect, Field, Fields, Parsed, Problem, Unreadable, breaks, fields, fields_read, parse, problems,
    };
}

mod compat_content {
    use schema_registrar::compat::content::{Changes, Content, listed};
}

mod compat_effort {
    use schema_registrar::compat::effort::Effort;
}

mod compat_engine {
    use schema_registrar::compat::engine::{
        Parsed, Unreadable, differences, differences_within, read, read_stored, sentence, sentence_about,
    };
}

mod compat_hint {
    use schema_registrar::compat::hint::{Candidate, Older, Terms, hints};
}

mod compat_history {
    use schema_registrar::compat::history::{
        Answer, Judgement, Past, judge_candidate, judge_history, judge_one_by_one,
    };
}

mod compat_json {
    use schema_registrar::compat::json::{Compared, compare, mended, other_way, restored, sentence, without_shortcuts};
}

mod compat_levels {
    use schema_registrar::compat::levels::{
        Direction, UpgradeOrder, Verdict, Violation, compared, directions, judge, upgrade_order,
    };
}

mod compat_locate {
    use schema_registrar::compat::locate::{Located, Side, locate_all};
}

mod compat_protobuf {
    use schema_registrar::compat::protobuf::{differences, mended, restored};
}

mod compat_protobuf_words {
    use schema_registrar::compat::protobuf::words::sentence;
}

mod controller {
    use schema_registrar::controller::{Readiness, Scope, Settings, run};
}

mod controller_ownership {
    use schema_registrar::controller::ownership::{Claim, Claimant, ObjectKey, Ownership};
}

mod controller_schema {
    use schema_registrar::controller::schema::{SchemaMemory, is_converged, reconcile};
}

mod controller_schema_decision {
    use schema_registrar::controller::schema::decision::{
        Blocked, Change, InSync, Plan, Refused, RevertHindrance, Step, Wait,
    };
}

mod controller_schema_observed {
    use schema_registrar::controller::schema::observed::{
        Answer, Applied, ConfigSeen, ContractState, EngineAnswer, Explained, Inputs, Judged, Latest, Observed,
        Provenance, Reading, RegistrySeen, Sameness, SettingsState, Spec, Unread,
    };
}

mod controller_schema_plan {
    use schema_registrar::controller::schema::plan::{
        MISSING_PATIENCE, MISSING_UNTOLD, READBACK_PATIENCE, REVERTS_AN_HOUR, plan, until_more_is_said,
    };
}

mod controller_schema_status {
    use schema_registrar::controller::schema::status::{applied_from, is_ready, is_unsettled, status, verdict};
}

mod controller_subject_config {
    use schema_registrar::controller::subject_config::{
        ConfigMemory, demanded_level, is_converged, is_unsettled, reconcile, sets_its_level, tells_what_to_do,
        waits_for_history, waits_for_schema,
    };
}

mod controller_subject_config_plan {
    use schema_registrar::controller::subject_config::plan::{
        Answer, Blocked, Observed, PUT_BACKS_AN_HOUR, Plan, RegistrySeen, Wait, plan,
    };
}

mod controller_trouble {
    use schema_registrar::controller::trouble::Trouble;
}

mod one_shot {
    use schema_registrar::one_shot::{Duplicate, Manifests, Planned, plan};
}

mod registry {
    use schema_registrar::registry::{
        BaseUrl, BaseUrlError, Breaker, Bucket, CallCount, CallCounts, Candidate, Capabilities, Cause, Check, Client,
        ClientConfig, Comparison, DEFAULT_MAX_REPLY_BYTES, Facts, GlobalSettings, Implementation, LevelInForce,
        LevelSource, Lookup, Outcome, Permit, Permits, Placement, Priority, Problem, Refusal, Register, RegistryError,
        Rejection, Route, ServerInfo, SetLevel, Stored, StoredReference, Unknown, Violation,
    };
}

mod schema {
    use schema_registrar::schema::{
        CanonicalForm, Fingerprint, Form, MAX_DEPTH, MAX_SUBJECT_BYTES, Reading, Reference, SchemaId, Subject,
        SubjectError, TextError, Version, is_plainly_another_type,
    };
}

mod schema_avro {
    use schema_registrar::schema::avro::{
        Aliases, Checks, Clash, DefaultFit, Enum, Field, Fixed, Kind, Letters, Library, Name, ParseError, ParsingRules,
        Primitive, Property, Record, Schema, TypeId, is_plain, looks_like, parse,
    };
}

mod schema_json {
    use schema_registrar::schema::json::{Dangling, ParseError, Schema, dangling, parse};
}

mod schema_protobuf {
    use schema_registrar::schema::protobuf::{
        Body, Constant, Definition, Enum, Extension, Field, FieldOptions, FieldType, File, Group, Import, Label,
        Message, Named, Oneof, ParseError, Reserved, Scalar, Schema, Target, TypeId, outline, parse,
    };
}

mod schema_shown {
    use schema_registrar::schema::shown::{Limit, name, one_line};
}

mod telemetry {
    use schema_registrar::telemetry::{
        DEFAULT_FILTER, LogFormat, Metrics, RefusedBy, RegistryFigures, serve, start_logs,
    };
}
