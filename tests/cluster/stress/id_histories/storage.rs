//! Changes the registry's storage, as no REST request can.
//!
//! `HISTORY_STORAGE` names a program of your own that controls a disposable Confluent. Each call must return only when
//! the registry serves the result, always at the same URL.
//!
//! | Arguments | The program |
//! |---|---|
//! | `url` | Prints the registry's URL |
//! | `wipe` | Starts the registry on an empty topic. This is the first change of each episode |
//! | `snapshot NAME` | Saves the topic's records, replacing an earlier snapshot of that name |
//! | `rollback NAME` | Restarts the registry on those records |
//! | `compact` | Restarts it on the last record of each key, without tombstones |
//! | `lose ID...` | Does the same, and also leaves out every version of those ids |

use std::collections::BTreeMap;

use test_support::fake::{Fake, Flavour, Store};

use super::contents::Id;

const EMPTY: &str = "empty";

pub enum Operation {
    Wipe,
    Snapshot(String),
    RollBack(String),
    /// Removes every version of these ids, and compacts.
    Lose(Vec<Id>),
    /// Forgets the permanently deleted ids, so that the highest of them are issued again.
    Compact,
}

pub enum Storage {
    Fake {
        fake: Fake,
        snapshots: BTreeMap<String, Store>,
    },
    /// A command that controls a real registry. The top of this file describes its arguments.
    Hook {
        program: String,
        url: String,
    },
}

impl Storage {
    pub async fn start(hook: Option<String>) -> Storage {
        if let Some(program) = hook {
            return Storage::Hook { url: call(&program, &["url".to_owned()]).await, program };
        }
        let fake = Fake::start(Flavour::Confluent).await;
        Storage::Fake { snapshots: [(EMPTY.to_owned(), fake.backup())].into(), fake }
    }

    pub fn url(&self) -> String {
        match self {
            Storage::Fake { fake, .. } => fake.url(),
            Storage::Hook { url, .. } => url.clone(),
        }
    }

    /// A copy of what the fake stores.
    pub fn copy(&self) -> Option<Store> {
        match self {
            Storage::Fake { fake, .. } => Some(fake.backup()),
            Storage::Hook { .. } => None,
        }
    }

    /// Returns once the registry serves the result.
    pub async fn apply(&mut self, operation: Operation) {
        match self {
            Storage::Hook { program, .. } => drop(call(program, &operation.arguments()).await),
            Storage::Fake { fake, snapshots } => {
                match operation {
                    Operation::Wipe => fake.restore(snapshots[EMPTY].clone()),
                    Operation::Snapshot(name) => drop(snapshots.insert(name, fake.backup())),
                    Operation::RollBack(name) => fake.restore(snapshots[&name].clone()),
                    Operation::Lose(ids) => fake.restore(compacted(without(fake.backup(), &ids))),
                    Operation::Compact => fake.restore(compacted(fake.backup())),
                }
                fake.clear_log();
            }
        }
    }
}

impl Operation {
    pub fn arguments(&self) -> Vec<String> {
        let (verb, operands) = match self {
            Operation::Wipe => ("wipe", Vec::new()),
            Operation::Snapshot(name) => ("snapshot", vec![name.clone()]),
            Operation::RollBack(name) => ("rollback", vec![name.clone()]),
            Operation::Lose(ids) => ("lose", ids.iter().map(Id::to_string).collect()),
            Operation::Compact => ("compact", Vec::new()),
        };
        [vec![verb.to_owned()], operands].concat()
    }
}

fn without(mut store: Store, ids: &[Id]) -> Store {
    for versions in store.subjects.values_mut() {
        versions.retain(|_, entry| !ids.contains(&entry.id));
    }
    store.subjects.retain(|_, versions| !versions.is_empty());
    store
}

fn compacted(store: Store) -> Store {
    let highest_id = store.everything().map(|(_, entry)| entry.id).max().unwrap_or(0);
    Store { kept: Vec::new(), next_id: highest_id + 1, ..store }
}

async fn call(program: &str, arguments: &[String]) -> String {
    let output = tokio::process::Command::new(program).args(arguments).output().await;
    let output = output.unwrap_or_else(|error| panic!("cannot run {program:?}: {error}"));
    assert!(output.status.success(), "{program} {arguments:?} failed: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}
