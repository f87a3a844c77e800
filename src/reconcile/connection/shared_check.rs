//! One data-loss check for writes that are in progress at the same time.
//!
//! Before a write, the operator checks that the registry has not lost schema ids. Sharing that check saves requests.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::sync::OnceCell;
use tokio::time::Instant;

use crate::reconcile::Result;

/// The number of writes that may share one check. It equals the default concurrency, so sharing adds no risk: that many
/// writes could also pass separate checks just before a data loss.
const MAX_USERS: usize = 16;
/// Much shorter than a registry restart, so that a shared result is still valid.
const MAX_AGE: Duration = Duration::from_millis(500);

/// A data-loss check and its result. It is dropped with its last user, so only overlapping writes share it.
#[derive(Debug)]
pub struct SharedCheck {
    started: Instant,
    users: AtomicUsize,
    pub result: OnceCell<Result<()>>,
}

impl SharedCheck {
    /// Joins the current check, or replaces it with a new one.
    pub fn join(current: &mut Weak<SharedCheck>) -> Arc<SharedCheck> {
        if let Some(check) = current.upgrade()
            && check.started.elapsed() < MAX_AGE
        {
            let earlier_users = check.users.fetch_add(1, Ordering::Relaxed);
            if earlier_users < MAX_USERS {
                return check;
            }
        }

        let check = Arc::new(SharedCheck { started: Instant::now(), users: 1.into(), result: OnceCell::new() });
        *current = Arc::downgrade(&check);
        check
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn data_loss_check_is_shared_by_at_most_sixteen_concurrent_writes_for_half_a_second() {
        let mut current = Weak::new();
        let all: Vec<_> = (0..17).map(|_| SharedCheck::join(&mut current)).collect();
        assert_eq!(all.iter().filter(|check| Arc::ptr_eq(check, &all[0])).count(), 16);
        tokio::time::advance(MAX_AGE).await;
        let later = SharedCheck::join(&mut current);
        assert!(!Arc::ptr_eq(&later, &all[16]));
        later.result.set(Ok(())).unwrap();
        drop(later);
        assert_eq!(SharedCheck::join(&mut current).result.get(), None, "its last user has finished");
    }
}
