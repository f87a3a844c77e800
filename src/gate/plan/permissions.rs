//! What the user permits one run of `apply` to do.

#[derive(Clone, Copy, Default)]
pub struct Permissions {
    /// To write into a registry that is empty, or lacks an old subject.
    pub new_registry: bool,
    /// To assume that a registry which lacks the newest subjects is only behind.
    pub catch_up: bool,
    /// To add a version after one that is not in git history.
    pub adopt: bool,
    /// To count a file as in sync if its text is any live version, and to let a loss of data pass.
    pub is_disposable: bool,
    /// To write the global settings.
    pub global: bool,
}
