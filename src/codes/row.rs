//! What the table says about one code.

/// One row of the table. Its texts are Markdown.
pub struct Finding {
    pub code: &'static str,
    pub reporter: Reporter,
    pub audience: Audience,
    pub meaning: &'static str,
    /// A real message, as plain text.
    pub example: Option<&'static str>,
    pub remedy: &'static str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reporter {
    /// A policy's `failOn` accepts the code if it depends on two versions only, and not on the level.
    Engine {
        in_policies: bool,
    },
    /// The reconcilers, which also run for `plan` and `apply`.
    Operator,
    CommandLine,
    /// The reconcilers and the command line, each by itself.
    Both,
}

/// Who should read a warning. The default output prints only those for the author, and counts the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Audience {
    /// The author of the change should act on it.
    Author,
    /// Its cause is in a file that the change does not touch.
    UntouchedFile,
    /// It matters only for clients with `use.latest.version`, so it is not even counted.
    LatestVersionClients,
    /// It matters only where Protobuf messages are converted to JSON.
    JsonReaders,
    /// It only gives the background of an error, so it is not even counted.
    RepeatsError,
    /// It would appear on nearly every resource, so only `compare` shows it.
    Informational,
}
