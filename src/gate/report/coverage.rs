//! How many changed schema texts were compared.

use std::fmt;

use serde::Serialize;

#[derive(Clone, Copy, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Coverage {
    pub compared: usize,
    pub new: usize,
    pub not_checked: usize,
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = [(self.compared, "compared"), (self.new, "new"), (self.not_checked, "not checked")];
        let parts: Vec<_> =
            counts.iter().filter(|(count, _)| *count > 0).map(|(count, word)| format!("{count} {word}")).collect();
        match self.compared + self.new + self.not_checked {
            0 => write!(f, "No new schema text."),
            1 => write!(f, "1 changed schema text: {}.", parts.join(", ")),
            total => write!(f, "{total} changed schema texts: {}.", parts.join(", ")),
        }
    }
}
