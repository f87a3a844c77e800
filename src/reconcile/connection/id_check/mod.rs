//! Checks that a registry still has the known schema ids, and suspends its connection after a loss.
//!
//! [`crate::ids`] explains the terms and makes the decisions. This module makes the requests:
//!
//! - [`evidence`] collects the known ids from statuses and backups.
//! - [`read`] reads one id from the registry.
//! - [`respelled`] examines a record that lacks the registry's spelling.
//! - [`guard`] is the cheap check before a write. It reads only the highest ids.
//! - [`compare`] is the full comparison of all known ids.
//! - [`transient`] finds the ids that applications may purge.

pub mod compare;
pub mod evidence;
pub mod guard;
pub mod read;
pub mod respelled;
pub mod transient;
