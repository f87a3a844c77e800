//! What the table says about one code.

/// One row of the table, which also defines the type of `code`. Its texts are Markdown.
pub struct Row<Code> {
    pub code: Code,
    pub name: &'static str,
    pub reporter: Reporter,
    pub audience: Audience,
    pub weight: Weight,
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Audience {
    /// The author of the change should act on it.
    Author,
    /// Its cause is in a file that the change does not touch.
    UntouchedFile,
    /// It matters only for clients with `use.latest.version`.
    LatestVersionClients,
    /// It matters only where Protobuf messages are converted to JSON.
    JsonReaders,
    /// It only gives the background of an error, so it is not even counted.
    RepeatsError,
    /// It says what has been so all along, so only `--verbose` shows it.
    Verbose,
    /// It would appear on nearly every resource, so only `compare` shows it.
    Informational,
}

/// When a warning fails a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weight {
    /// It fails `check` without being named, because the release would not be the one that was reviewed.
    Fails,
    /// `--fail-on advice` selects it.
    Warns,
    /// It may not apply to this user, so `--fail-on` selects it only by its code.
    Tentative,
    /// No change is at fault for it, so nothing selects it.
    NeverFails,
}
