//! Decides which version each reference of a `Schema` points to. Pure.
//!
//! A reference without a version number is updated when the referring schema changes or, with `follow: Always`, as soon
//! as its target has a new version.

use std::collections::{HashMap, VecDeque};

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::api::{Follow, ReferenceStatus, SchemaReference, SchemaSpec};
use crate::reconcile::InputError;
use crate::schema::Subject;

/// A reference from the spec, with what is known about its target.
#[derive(Clone, Debug)]
pub struct DeclaredReference {
    pub name: String,
    pub subject: String,
    pub follow: Follow,
    pub available: AvailableVersion,
    /// An older version with the same text as the current one, if a Kafka producer's lookup by text returns that one.
    pub lookup_version: Option<i64>,
    /// Whether the target has returned to an earlier version, and the referring Schema may return with it.
    pub follows_revert: bool,
}

/// The version that a reference would use if the referring schema were registered now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AvailableVersion {
    /// The number in the spec.
    Pinned(i64),
    /// The version of a Ready Schema, or the latest version of a subject.
    Current(i64),
    /// `latest`, as long as no version has been read from the registry.
    Unknown,
    /// The Schema is being reconciled and may get a new version soon.
    Pending { schema: String },
    /// The Schema is not Ready and is not making progress.
    Stuck { schema: String, reason: String },
}

impl DeclaredReference {
    /// The version for a changed or new referring schema.
    pub fn current(&self) -> Result<i64, InputError> {
        let reference = self.name.clone();
        match self.available.clone() {
            AvailableVersion::Pinned(version) | AvailableVersion::Current(version) => Ok(version),
            AvailableVersion::Unknown => {
                Err(InputError::VersionNotFound { reference, subject: self.subject.clone(), version: None })
            }
            AvailableVersion::Pending { schema } => Err(InputError::NotReady { reference, schema, reason: None }),
            AvailableVersion::Stuck { schema, reason } => {
                Err(InputError::NotReady { reference, schema, reason: Some(reason) })
            }
        }
    }

    /// The current version, if a reference to the version `used` is behind it.
    pub(crate) fn newer_than(&self, used: i64) -> Option<i64> {
        self.current().ok().filter(|current| *current > used && self.lookup_version != Some(used))
    }

    /// The version that `follow: Always` moves a reference to, if that is not `used`.
    pub(crate) fn followed_from(&self, used: i64) -> Option<i64> {
        match self.available {
            AvailableVersion::Current(version) if self.follows_revert && version < used => Some(version),
            _ => self.newer_than(used),
        }
    }

    /// Whether `registered`, a reference of a version of `subject`, is the one that is declared here.
    fn matches(&self, registered: &ReferenceStatus, subject: &Subject) -> bool {
        self.name == registered.name
            && subject.qualify(&self.subject) == subject.qualify(&registered.subject)
            && (!self.is_pinned() || self.available == AvailableVersion::Pinned(registered.version))
    }

    pub fn is_pinned(&self) -> bool {
        matches!(self.available, AvailableVersion::Pinned(_))
    }

    /// Whether `follow: Always` is waiting for the target.
    pub fn is_awaited(&self) -> bool {
        self.follow == Follow::Always && matches!(self.available, AvailableVersion::Pending { .. })
    }
}

/// The version number in a reference, if it has one.
pub fn pinned_version(reference: &SchemaReference) -> Option<i64> {
    match reference.version {
        Some(IntOrString::Int(number)) => Some(number.into()),
        _ => None,
    }
}

/// Whether a reference can move without any Kubernetes event.
pub fn tracks_latest(spec: &SchemaSpec) -> bool {
    spec.references.iter().any(|reference| reference.subject.is_some() && pinned_version(reference).is_none())
}

/// Whether the references of a registered version of `subject` are what the spec declares.
pub fn satisfies(subject: &Subject, declared: &[DeclaredReference], registered: &[ReferenceStatus]) -> bool {
    let is_registered =
        |declared: &DeclaredReference| registered.iter().any(|reference| declared.matches(reference, subject));
    declared.len() == registered.len() && declared.iter().all(is_registered)
}

/// The version for each reference. `unchanged` holds the registered references, if the schema itself has not changed.
pub fn choose(declared: &[DeclaredReference], unchanged: Option<&[ReferenceStatus]>) -> Result<Vec<i64>, InputError> {
    // Followed references are updated together. Otherwise a diamond dependency would mix old and new versions.
    let may_follow = !declared.iter().any(DeclaredReference::is_awaited);
    let registered = unchanged.unwrap_or_default();

    let mut chosen = Vec::new();
    let mut has_changed = false;
    for reference in declared {
        let used = registered.iter().find(|used| used.name == reference.name).map(|used| used.version);
        let version = match used {
            None => reference.current()?,
            Some(used) if reference.follow == Follow::Always && may_follow => {
                reference.followed_from(used).unwrap_or(used)
            }
            Some(used) => used,
        };
        has_changed |= used != Some(version);
        chosen.push(version);
    }
    if !has_changed {
        return Ok(chosen);
    }

    // A new version is needed anyway. Let it reference the versions that a producer's lookup returns for the imports,
    // because the producer sends those numbers when it looks up the referring schema.
    for (reference, version) in declared.iter().zip(&mut chosen) {
        if let Some(older) = reference.lookup_version
            && reference.available == AvailableVersion::Current(*version)
        {
            *version = older;
        }
    }
    Ok(chosen)
}

/// Fails if one name stands for two versions of a subject: registries silently use whichever they reach first.
/// `used` holds every direct and indirect reference, with the subject that declares it.
pub fn reject_mixed_versions(used: &[(&str, ReferenceStatus)]) -> Result<(), InputError> {
    let mut first_uses = HashMap::new();
    for (user, reference) in used {
        let this = (reference.version, *user);
        let other = *first_uses.entry((&reference.name, &reference.subject)).or_insert(this);
        let (older, user) = this.min(other);
        let (newer, _) = this.max(other);
        if older != newer {
            return Err(InputError::MixedVersions {
                subject: reference.subject.clone(),
                newer,
                older,
                user: user.into(),
            });
        }
    }
    Ok(())
}

/// The shortest path from `start` to a node that satisfies `is_goal`, with both ends. It has at least one edge.
pub fn find_path(
    start: &str,
    edges: impl Fn(&str) -> Vec<String>,
    is_goal: impl Fn(&str) -> bool,
) -> Option<Vec<String>> {
    let mut parents = HashMap::from([(start.to_owned(), None::<String>)]);
    let mut queue = VecDeque::from([start.to_owned()]);
    while let Some(node) = queue.pop_front() {
        for next in edges(&node) {
            if is_goal(&next) {
                let mut path = vec![next];
                path.extend(std::iter::successors(Some(node), |node| parents.get(node)?.clone()));
                path.reverse();
                return Some(path);
            }
            if !parents.contains_key(&next) {
                parents.insert(next.clone(), Some(node.clone()));
                queue.push_back(next);
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use AvailableVersion::{Current, Pinned, Unknown};
    use Follow::{Always, OnOwnChange};
    use rstest::rstest;

    use super::*;
    use crate::api::Reason;

    fn declared(all: &[(Follow, AvailableVersion)]) -> Vec<DeclaredReference> {
        let named = all.iter().cloned().zip(["a", "b"]);
        named
            .map(|((follow, available), name)| DeclaredReference {
                name: name.into(),
                subject: name.into(),
                follow,
                available,
                lookup_version: None,
                follows_revert: false,
            })
            .collect()
    }

    fn registered(name: &str, subject: &str) -> ReferenceStatus {
        ReferenceStatus { name: name.into(), subject: subject.into(), version: 2, id: 7 }
    }

    fn pending() -> AvailableVersion {
        AvailableVersion::Pending { schema: "money".into() }
    }

    fn stuck() -> AvailableVersion {
        AvailableVersion::Stuck { schema: "money".into(), reason: "Incompatible".into() }
    }

    /// The registered schema uses version 2 of each reference.
    #[rstest]
    #[case::own_change(true, &[(OnOwnChange, Current(3)), (Always, Pinned(1))], Ok(vec![3, 1]))]
    #[case::own_change_waits(true, &[(OnOwnChange, pending())], Err(Reason::DependencyNotReady))]
    #[case::missing_subject(true, &[(OnOwnChange, Unknown)], Err(Reason::ReferenceNotFound))]
    #[case::only_always_moves(false, &[(OnOwnChange, Current(3)), (Always, Current(3))], Ok(vec![2, 3]))]
    #[case::diamond(false, &[(Always, pending()), (Always, Current(3))], Ok(vec![2, 2]))]
    #[case::rejection_does_not_cascade(false, &[(Always, stuck()), (Always, Current(3))], Ok(vec![2, 3]))]
    #[case::never_backwards(false, &[(Always, Current(1))], Ok(vec![2]))]
    fn reference_versions_follow_the_policy_and_the_target_state(
        #[case] changed: bool,
        #[case] all: &[(Follow, AvailableVersion)],
        #[case] expected: Result<Vec<i64>, Reason>,
    ) {
        let before = [registered("a", "a"), registered("b", "b")];
        assert_eq!(choose(&declared(all), (!changed).then_some(&before)).map_err(|error| error.reason()), expected);
    }

    #[test]
    fn only_a_following_reference_returns_with_a_reverted_target() {
        let mut all = declared(&[(OnOwnChange, Current(1)), (Always, Current(1))]);
        all.iter_mut().for_each(|reference| reference.follows_revert = true);
        assert_eq!(choose(&all, Some(&[registered("a", "a"), registered("b", "b")])), Ok(vec![2, 1]));
    }

    /// Version 3 has the text of version 1, which a lookup returns.
    #[rstest]
    #[case::own_change(Current(3), None, 1)]
    #[case::follows(Current(3), Some(2), 1)]
    #[case::counts_as_the_latest(Current(3), Some(1), 1)]
    #[case::registers_nothing_by_itself(Current(3), Some(3), 3)]
    #[case::pinned(Pinned(3), None, 3)]
    fn a_new_version_references_what_a_lookup_returns(
        #[case] available: AvailableVersion,
        #[case] used: Option<i64>,
        #[case] expected: i64,
    ) {
        let mut all = declared(&[(Always, available)]);
        all[0].lookup_version = Some(1);
        let unchanged = used.map(|version| vec![ReferenceStatus { version, ..registered("a", "a") }]);
        assert_eq!(choose(&all, unchanged.as_deref()).ok(), Some(vec![expected]));
    }

    #[rstest]
    #[case::newer_available(Current(3), "a", "a", true)]
    #[case::qualified(Pinned(2), "a", ":.shop:a", true)]
    #[case::default_context(Pinned(2), "a", ":.:a", false)]
    #[case::other_number(Pinned(3), "a", "a", false)]
    #[case::other_name(Current(2), "b", "a", false)]
    fn registered_references_are_matched_by_name_subject_and_pinned_version(
        #[case] available: AvailableVersion,
        #[case] name: &str,
        #[case] to: &str,
        #[case] expected: bool,
    ) {
        let subject = Subject::parse(":.shop:orders").unwrap();
        assert_eq!(satisfies(&subject, &declared(&[(OnOwnChange, available)]), &[registered(name, to)]), expected);
    }

    #[rstest]
    #[case::itself("aa", Some("aa"))]
    #[case::three("ab bc ca", Some("abca"))]
    #[case::diamond("ab ac bd cd", None)]
    #[case::not_a_member("ab bc cb", None)]
    fn find_path_detects_cycles_through_the_start_node(#[case] graph: &str, #[case] expected: Option<&str>) {
        let edges = |from: &str| graph.split(' ').filter_map(|edge| Some(edge.strip_prefix(from)?.into())).collect();
        assert_eq!(find_path("a", edges, |node| node == "a").map(|path| path.concat()).as_deref(), expected);
    }
}
