//! The ledger of schema ids: which ids are known, what became of each, and whether a registry is safe to write to.
//!
//! A Kafka message carries only the id of its schema. If a registry is wiped and issues id 7 again, consumers decode
//! old messages with the wrong schema. These terms are used to prevent that:
//!
//! - An id is *known* if a Schema's status or a backup records it.
//! - The *counter* of a context is the highest id that it has issued. An id is *covered* if the counter has reached it,
//!   so that it will not be issued again.
//! - A *loss* is a known id that stands for another schema, or that is missing and not covered. It stops all writes.
//! - An id is *given up* if a user or a deletion policy has declared it deleted on purpose.
//! - A *purge* is a permanent delete. Applications purge their *transient* subjects by themselves.
//! - An *epoch* starts when a user accepts a loss with the accept-identity annotation. Earlier records stop counting.
//! - A *placeholder* is a schema that a restore imports under a high id, to move the counter past the lost ids.
//!
//! No IO. The operator, `backup`, `verify` and both restores decide with these functions.

pub mod account;
pub mod danger;
pub mod known;
pub mod loss;
pub mod meaning;
pub mod respelled;
pub mod set;
pub mod snapshot;
#[cfg(test)]
pub mod test_data;
pub mod timeline;
#[cfg(test)]
mod timeline_tests;
