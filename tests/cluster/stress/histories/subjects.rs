//! The subjects, scopes and resources of a history: in two contexts, each format has a shared type and three users.

use std::fmt;

/// Confluent's outermost scope, from which every context inherits.
pub const ROOT: &str = ":.__GLOBAL:";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Context {
    Default,
    Staging,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Format {
    Avro,
    Json,
    Protobuf,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// The type that the others reference. Its deletion policy is Retain.
    Shared,
    /// Has a `schemaRef` with `follow: Always`. Its deletion policy is Retain.
    Follower,
    /// Has a `schemaRef`. Its deletion policy is SoftDelete.
    Soft,
    /// References the shared subject's latest version. Its deletion policy is HardDelete.
    Hard,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Subject {
    pub context: Context,
    pub format: Format,
    pub role: Role,
}

/// A place in the registry that can have settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    Root,
    Context(Context),
    Subject(Subject),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Resource {
    Registry(Context),
    Config(Subject),
    Schema(Subject),
    /// One of a subject's two consumers.
    Consumer(Subject, u8),
}

impl Context {
    pub const ALL: [Context; 2] = [Context::Default, Context::Staging];

    /// The name of its SchemaRegistry, and of the context unless it is the default one.
    pub fn name(self) -> &'static str {
        if self == Context::Default { "default" } else { "staging" }
    }

    fn prefix(self) -> &'static str {
        if self == Context::Default { "" } else { ":.staging:" }
    }
}

impl Subject {
    /// Each shared type comes before its users.
    pub fn all() -> impl Iterator<Item = Subject> {
        let formats = |context| [Format::Avro, Format::Json, Format::Protobuf].map(|format| (context, format));
        Context::ALL.into_iter().flat_map(formats).flat_map(|(context, format)| {
            [Role::Shared, Role::Follower, Role::Soft, Role::Hard].map(|role| Subject { context, format, role })
        })
    }

    /// The name within its context. Both contexts have the same names, so that a lost prefix shows.
    pub fn local_name(self) -> String {
        format!("{:?}-{:?}", self.format, self.role).to_lowercase()
    }

    pub fn referent(self) -> Option<Subject> {
        (self.role != Role::Shared).then_some(Subject { role: Role::Shared, ..self })
    }

    pub fn consumers(self) -> [Resource; 2] {
        [0, 1].map(|index| Resource::Consumer(self, index))
    }

    pub fn deletion_policy(self) -> &'static str {
        match self.role {
            Role::Shared | Role::Follower => "Retain",
            Role::Soft => "SoftDelete",
            Role::Hard => "HardDelete",
        }
    }
}

impl Scope {
    /// Each parent comes before its children.
    pub fn all() -> impl Iterator<Item = Scope> {
        [Scope::Root].into_iter().chain(Context::ALL.map(Scope::Context)).chain(Subject::all().map(Scope::Subject))
    }

    pub fn parent(self) -> Option<Scope> {
        match self {
            Scope::Root => None,
            Scope::Context(_) => Some(Scope::Root),
            Scope::Subject(subject) => Some(Scope::Context(subject.context)),
        }
    }

    /// The registry's name for it; empty for the default context.
    pub fn name(self) -> String {
        match self {
            Scope::Root => ROOT.to_owned(),
            Scope::Context(context) => context.prefix().to_owned(),
            Scope::Subject(subject) => subject.to_string(),
        }
    }

    /// Its path below `config`, `mode` or `subjects`.
    pub fn path(self, route: &str) -> String {
        format!("/{route}/{}", self.name()).trim_end_matches('/').to_owned()
    }
}

impl Resource {
    pub fn all() -> impl Iterator<Item = Resource> {
        let of_subjects = Subject::all().flat_map(|it| [Resource::Config(it), Resource::Schema(it)]);
        Context::ALL
            .map(Resource::Registry)
            .into_iter()
            .chain(of_subjects)
            .chain(Subject::all().flat_map(Subject::consumers))
    }

    pub fn kind(self) -> &'static str {
        match self {
            Resource::Registry(_) => "SchemaRegistry",
            Resource::Config(_) => "SubjectConfig",
            Resource::Schema(_) => "Schema",
            Resource::Consumer(..) => "SchemaConsumer",
        }
    }

    pub fn name(self) -> String {
        match self {
            Resource::Registry(context) => context.name().to_owned(),
            Resource::Config(it) | Resource::Schema(it) => format!("{}-{}", it.context.name(), it.local_name()),
            Resource::Consumer(it, index) => format!("{}-{index}", Resource::Schema(it).name()),
        }
    }

    pub fn is_consumer(self) -> bool {
        matches!(self, Resource::Consumer(..))
    }

    pub fn scope(self) -> Scope {
        match self {
            Resource::Registry(context) => Scope::Context(context),
            Resource::Config(subject) | Resource::Schema(subject) | Resource::Consumer(subject, _) => {
                Scope::Subject(subject)
            }
        }
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.context.prefix(), self.local_name())
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "scope {:?}", self.name())
    }
}

impl fmt::Display for Resource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind(), self.name())
    }
}
