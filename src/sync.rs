//! Locking that survives a panic in another reconcile.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// The content of a lock, also after a panic elsewhere: each change to what is behind it is whole.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
