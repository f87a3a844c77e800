//! A difference between two versions that no third schema can be compatible with.

pub(super) struct Conflict {
    /// The description of the schema element that differs.
    pub subject: String,
    /// Its definition in the older version; empty if absent.
    pub old: String,
    /// Its definition in the newer version; empty if absent.
    pub new: String,
}

impl Conflict {
    pub(super) fn describe(&self, old: &str, new: &str) -> String {
        let subject = &self.subject;
        match (&*self.old, &*self.new) {
            ("", _) => format!("only {new} has {subject}"),
            (_, "") => format!("only {old} has {subject}"),
            (before, after) => format!("{subject} is {before} in {old} and {after} in {new}"),
        }
    }
}
