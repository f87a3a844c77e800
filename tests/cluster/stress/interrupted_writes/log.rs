//! The requests that the operator sent through a proxy.

use std::fmt;
use std::time::Instant;

pub struct Log {
    started: Instant,
    entries: Vec<Entry>,
}

struct Entry {
    seconds: f64,
    event: Event,
}

pub enum Event {
    Read,
    /// A write that the registry has answered, such as `PUT /config/{subject} {"compatibility":"NONE"}`.
    Write {
        request: String,
        status: u16,
    },
    /// A fault, or an action of the test.
    Note(String),
}

impl Log {
    pub fn new() -> Log {
        Log { started: Instant::now(), entries: Vec::new() }
    }

    pub fn add(&mut self, event: Event) {
        self.entries.push(Entry { seconds: self.started.elapsed().as_secs_f64(), event });
    }

    /// The writes in order. Consecutive retries count once, because their number depends on timing.
    pub fn writes(&self) -> Vec<String> {
        let mut writes: Vec<_> = self.answered().map(|(request, _)| request.to_owned()).collect();
        writes.dedup();
        writes
    }

    /// The number of writes that the registry accepted.
    pub fn stored(&self) -> usize {
        self.answered().filter(|(_, status)| *status < 300).count()
    }

    fn answered(&self) -> impl Iterator<Item = (&str, u16)> {
        self.entries.iter().filter_map(|entry| match &entry.event {
            Event::Write { request, status } => Some((request.as_str(), *status)),
            _ => None,
        })
    }
}

/// One line for each write and note, and one for each run of reads.
impl fmt::Display for Log {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for run in self.entries.chunk_by(|a, b| matches!((&a.event, &b.event), (Event::Read, Event::Read))) {
            write!(f, "\n  {:6.1} s  ", run[0].seconds)?;
            match &run[0].event {
                Event::Read => write!(f, "reads: {}", run.len())?,
                Event::Write { request, status } => write!(f, "{request} -> {status}")?,
                Event::Note(note) => write!(f, "[{note}]")?,
            }
        }
        Ok(())
    }
}
