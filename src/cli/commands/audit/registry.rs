//! Audits the latest version of each subject in a registry. Reads only.

use std::collections::HashMap;

use futures::{StreamExt, stream};

use super::input::Input;
use super::report::Audit;
use crate::api::{Reason, Requirement, SchemaType};
use crate::compat::advice::names_a_key;
use crate::gate::progress::progress_bar;
use crate::policy::{self, PolicyScope, Rule, Violation};
use crate::reconcile::history::Texts;
use crate::reconcile::history::for_policies::PastReader;
use crate::reconcile::{Connection, Result as RegistryResult, Session};
use crate::registry::archive::model::matches_any;
use crate::repository::error::CommandError;
use crate::schema::Subject;

const CONCURRENT_SUBJECTS: usize = 16;

const COMMENTS_NOT_STORED: &str =
    "Documentation is not checked in Protobuf, because registries may drop comments; audit the repository for that";

pub async fn audit(input: &Input<'_>, patterns: &[String], session: &Session) -> Result<Audit, CommandError> {
    let mut names = session.connection.subjects().await?.ok_or_else(CommandError::truncated_subject_list)?;
    names.retain(|name| matches_any(patterns, name));
    let (scopes, other_sets) = (input.scopes()?, input.sets_of_other_subjects()?);
    let declared = input.revision.schemas.iter().zip(&scopes).filter(|(_, scope)| scope.has_policies());
    let declared: HashMap<_, _> = declared.map(|(placed, scope)| (&placed.subject, scope)).collect();
    let bar = progress_bar("reading", names.len());
    let audit_one = async |name: &String| {
        let scope = declared.get(name).copied().cloned().unwrap_or_else(|| PolicyScope {
            sets: other_sets.clone(),
            subjects: vec![name.clone()],
            is_key: names_a_key(name),
            ..PolicyScope::default()
        });
        let result = match Subject::parse(name) {
            Ok(subject) => audit_subject(&session.connection, &subject, &scope).await,
            Err(error) => Ok(SubjectAudit::Unread(error.to_string())),
        };
        bar.inc(1);
        (name.clone(), scope, result)
    };
    let (mut audit, mut results) =
        (Audit::default(), stream::iter(&names).map(&audit_one).buffered(CONCURRENT_SUBJECTS));
    while let Some((name, scope, result)) = results.next().await {
        match result {
            Ok(SubjectAudit::Judged { violations, skips_comments }) => {
                audit.add_subject(&name, &scope, violations, |_| None);
                audit.notes.extend(skips_comments.then(|| COMMENTS_NOT_STORED.to_owned()));
            }
            Ok(SubjectAudit::Unread(why)) => audit.add_gap(&name, &why),
            Err(failure) if failure.is_of_subject || failure.reason == Reason::RegistryUnauthorized => {
                audit.add_gap(&name, &CommandError::from(failure).to_string())
            }
            Err(failure) => return Err(failure.into()),
        }
    }
    Ok(audit)
}

enum SubjectAudit {
    Judged { violations: Vec<Violation>, skips_comments: bool },
    Unread(String),
}

async fn audit_subject(
    connection: &Connection,
    subject: &Subject,
    scope: &PolicyScope,
) -> RegistryResult<SubjectAudit> {
    if scope.policies().next().is_none() {
        return Ok(SubjectAudit::Judged { violations: Vec::new(), skips_comments: false });
    }
    let Some(stored) = connection.latest(subject).await? else {
        return Ok(SubjectAudit::Unread("the registry lists it, but returns no version".to_owned()));
    };
    let mut reader = PastReader { connection, subject, scope, texts: &mut Texts::default() };
    let (version, past) = (reader.live(&stored, true).await?, reader.before(stored.version).await?);
    let mut violations = policy::audit(scope, &version, &past);
    let found = violations.len();
    if stored.schema_type == SchemaType::Protobuf {
        violations.retain(|violation| {
            violation.rule != Rule::Require(Requirement::Documentation) || violation.problem.is_unchecked
        });
    }
    Ok(SubjectAudit::Judged { skips_comments: violations.len() < found, violations })
}
