//! Asks the registry for the latest version as a serializer with `auto.register.schemas=false` would. Reads only.

use crate::api::{AdviceStatus, SchemaType};
use crate::reconcile::history::references::Named;
use crate::reconcile::one_line;
use crate::reconcile::schema::report::advice::{NOT_FINDABLE, plain};
use crate::reconcile::schema::{Observed, Target, references_of};
use crate::registry::{Candidate, Implementation, Lookup, Submission};
use crate::schema::{Subject, Version, needs_normalize};

/// The advice if no serializer setting finds the version. A failed request gives none.
pub async fn advice(observed: &Observed, target: &Target, was_just_registered: bool) -> Option<AdviceStatus> {
    let latest = observed.latest().filter(|latest| latest.is_spec() && !observed.settings.is_replica)?;
    let is_confluent = target.session.server.implementation == Implementation::Confluent;
    let (cause, remedy) = match target.candidate.schema_type {
        // In these two cases, `normalize` has looked up the text itself.
        SchemaType::Protobuf if is_confluent => unnormalized_part(target).await?,
        SchemaType::Json if is_confluent && target.candidate.normalize == Some(true) => return None,
        _ if was_just_registered || !latest.is_respelled => return None,
        _ if !(is_absent(target, false).await && is_absent(target, true).await) => return None,
        SchemaType::Json if is_confluent => (
            "it has this schema in another order or spelling".to_owned(),
            "set spec.normalize: true and normalize.schemas=true in producers, or ",
        ),
        _ => ("it has this schema in another order or spelling".to_owned(), ""),
    };
    let message = format!(
        "serializers with auto.register.schemas=false may not find version {} (40403), because {cause}; {remedy}set \
         use.latest.version=true in producers",
        latest.version
    );
    Some(plain(NOT_FINDABLE, one_line(&message, 700)))
}

async fn is_absent(target: &Target, normalize: bool) -> bool {
    target.may_send
        && target.session.connection.lookup(&target.subject, target.submission(), normalize).await == Ok(Lookup::Absent)
}

/// A serializer looks up a file and all its imports with one setting. So if one needs normalization, all need it.
async fn unnormalized_part(target: &Target) -> Option<(String, &'static str)> {
    if target.references.is_empty() {
        return None;
    }
    let imports = target.referenced().await.ok()?.ok()?;
    let own = target.candidate.text.clone();
    let others: Vec<_> = imports.iter().map(|import| import.stored.text.clone()).collect();
    let classify = move || (needs_normalize(&own), others.iter().any(|text| needs_normalize(text)));
    let (needs_own, needs_other) = target.session.blocking(classify).await?;
    if !needs_own && !needs_other && !is_absent(target, false).await {
        return None;
    }
    for import in &imports {
        let (name, subject, version) = (&import.name, &import.stored.subject, import.stored.version);
        let cause =
            format!("it needs normalization, and import {name:?} (version {version} of {subject:?}) lacks that");
        match normalized_version(import, target).await? {
            Some(found) if found == version => {}
            Some(_) => return Some((cause, "set follow: Always on the references that lead to it, or ")),
            None => {
                let remedy = "set spec.normalize: true on the import's Schema (or edit it, if that is set) and follow: \
                              Always on the references that lead to it, or ";
                return Some((cause, remedy));
            }
        }
    }
    let remedy = "set spec.normalize: true and normalize.schemas=true in producers, or ";
    let is_reported = target.candidate.normalize == Some(true) || needs_own;
    (needs_other && !is_reported && is_absent(target, true).await)
        .then(|| ("an import needs normalization, and it lacks that".to_owned(), remedy))
}

/// The version that a normalizing serializer finds for an import. The outer None is a failed request.
async fn normalized_version(Named { stored, .. }: &Named, target: &Target) -> Option<Option<Version>> {
    let subject = Subject::parse(&target.subject.qualify(&stored.subject)).ok()?;
    let candidate = Candidate { schema_type: stored.schema_type, text: stored.text.clone(), normalize: None };
    let submission = Submission { candidate: &candidate, references: &references_of(stored), contract: None };
    match target.session.connection.lookup(&subject, submission, true).await.ok()? {
        Lookup::Found(version) => Some(Some(version)),
        Lookup::Absent => Some(None),
        Lookup::Invalid(_) => None,
    }
}
