//! The permissions that a Schema or a SubjectConfig needs from access rules.

use crate::api::{
    AnyDeletionPolicy, ConfigDeletionPolicy, DeletionPolicy, Level, ManagedKind, Mode, RegistryRef, Schema,
    SubjectConfig,
};
use crate::registry::Comparison;
use crate::schema::Subject;

/// The permissions that a resource needs. The default asks only whether a namespace is admitted.
#[derive(Clone, Debug, Default)]
pub struct Request {
    pub kind: ManagedKind,
    /// Its subject and the target of an alias, without the default context.
    pub subjects: Vec<String>,
    pub level: Option<Level>,
    /// Whether it declares `compatibilityGroup`, which lets changes bypass the level.
    pub has_group: bool,
    /// Its `compatibilityPolicy`, if that is LENIENT or may include it.
    pub lenient_policy: Option<&'static str>,
    /// Whether it loosens the subject to below a level that others rely on. No declaration alone shows that.
    pub undercuts: bool,
    pub mode: Option<Mode>,
    pub deletion: AnyDeletionPolicy,
    /// Whether it has `spec.override`, which registers an incompatible version.
    pub overrides: bool,
}

/// A resource that manages a subject.
pub trait Managed: kube::Resource<DynamicType = ()> {
    const KIND: ManagedKind;

    fn registry_ref(&self) -> &RegistryRef;

    /// The permissions that the resource needs to manage `subject`.
    fn request(&self, subject: &Subject) -> Request;
}

impl Managed for Schema {
    const KIND: ManagedKind = ManagedKind::Schema;

    fn registry_ref(&self) -> &RegistryRef {
        &self.spec.registry_ref
    }

    fn request(&self, subject: &Subject) -> Request {
        Request {
            subjects: vec![subject.without_default_context().to_owned()],
            level: self.spec.compatibility,
            overrides: self.spec.breaking_change.is_some(),
            deletion: match self.spec.deletion_policy.unwrap_or_default() {
                DeletionPolicy::Retain => AnyDeletionPolicy::Retain,
                DeletionPolicy::SoftDelete => AnyDeletionPolicy::SoftDelete,
                DeletionPolicy::HardDelete => AnyDeletionPolicy::HardDelete,
            },
            ..Request::default()
        }
    }
}

impl Managed for SubjectConfig {
    const KIND: ManagedKind = ManagedKind::SubjectConfig;

    fn registry_ref(&self) -> &RegistryRef {
        &self.spec.registry_ref
    }

    fn request(&self, subject: &Subject) -> Request {
        let spec = &self.spec;
        let mut subjects = vec![subject.without_default_context().to_owned()];
        if let Some(alias) = &spec.alias
            && !alias.is_empty()
        {
            subjects.push(subject.qualify(alias));
        }
        Request {
            kind: ManagedKind::SubjectConfig,
            subjects,
            level: spec.compatibility,
            has_group: spec.compatibility_group.as_ref().is_some_and(|group| !group.is_empty()),
            lenient_policy: Comparison::of_policy(spec.compatibility_policy.as_deref().unwrap_or_default())
                .lenient_policy(),
            undercuts: false,
            mode: spec.mode,
            overrides: false,
            deletion: match spec.deletion_policy.unwrap_or_default() {
                ConfigDeletionPolicy::Retain => AnyDeletionPolicy::Retain,
                ConfigDeletionPolicy::Reset => AnyDeletionPolicy::Reset,
            },
        }
    }
}
