//! Learns cheaply that a subject is new, during a large apply on Confluent.
//!
//! Confluent scans all its versions before it answers 404 for a subject, but lists the subjects with a prefix from a
//! sorted index. Each Schema sends its own listing, so the answer is as fresh as the 404 would be.

use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::registry::Client;
use crate::schema::Subject;
use crate::sync::lock;

/// An apply counts as large after this many new subjects in a row.
const LARGE_APPLY: u32 = 32;
/// A longer pause ends an apply.
const LONGEST_PAUSE: Duration = Duration::from_secs(10);

/// What the reads of a connection's current apply have shown.
#[derive(Debug, Default)]
pub struct NewSubjects(Mutex<Apply>);

#[derive(Debug, Default)]
struct Apply {
    in_a_row: u32,
    last_at: Option<Instant>,
    /// A subject that exists, to test the listing with.
    existing: Option<Subject>,
    /// Whether the listing has shown that subject. A gateway or an access rule could leave it empty.
    is_listing_proven: bool,
}

impl Apply {
    fn has_ended(&self) -> bool {
        self.last_at.is_none_or(|time| time.elapsed() > LONGEST_PAUSE)
    }

    fn is_large_apply(&self) -> bool {
        self.in_a_row >= LARGE_APPLY && !self.has_ended()
    }

    fn count_new(&mut self) {
        if self.has_ended() {
            *self = Apply::default();
        }
        self.in_a_row = self.in_a_row.saturating_add(1);
        self.last_at = Some(Instant::now());
    }
}

impl NewSubjects {
    /// Records that a Schema found its subject to have no version.
    pub fn saw_new(&self) {
        lock(&self.0).count_new();
    }

    pub fn saw_existing(&self, subject: &Subject) {
        lock(&self.0).existing.get_or_insert_with(|| subject.clone());
    }

    /// Whether a listing shows that the subject has no version. False also if the caller has to read the subject to know.
    pub async fn is_listed_as_new(&self, client: &Client, subject: &Subject) -> bool {
        let (existing, is_listing_proven) = {
            let apply = lock(&self.0);
            let Some(existing) = apply.existing.clone().filter(|_| apply.is_large_apply()) else { return false };
            (existing, apply.is_listing_proven)
        };
        if !is_listing_proven {
            let listed = client.subjects_with_prefix(&existing).await;
            if !listed.is_ok_and(|names| names.iter().any(|name| name == existing.as_str())) {
                *lock(&self.0) = Apply::default();
                return false;
            }
            lock(&self.0).is_listing_proven = true;
        }
        let listed = client.subjects_with_prefix(subject).await;
        if listed.is_err() {
            *lock(&self.0) = Apply::default();
        }
        listed.is_ok_and(|names| names.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_apply_is_large_from_its_32nd_new_subject_until_it_pauses() {
        let mut apply = Apply::default();
        (1..LARGE_APPLY).for_each(|_| apply.count_new());
        assert!(!apply.is_large_apply());
        apply.count_new();
        apply.is_listing_proven = true;
        assert!(apply.is_large_apply());

        tokio::time::advance(LONGEST_PAUSE * 2).await;
        assert!(!apply.is_large_apply());
        apply.count_new();
        assert!(!apply.is_large_apply() && !apply.is_listing_proven);
    }
}
