//! The flags of `apply`.

use crate::cli::commands::check::flags::CheckArguments;

#[derive(clap::Args, Debug)]
#[command(
    // A variable that was set for `plan` may name production.
    mut_arg("registry", |flag| flag.env(None).required(true).help("The base URL of the registry to write to. No variable sets it")),
    mut_arg("against", |flag| flag.help("A directory or file with the manifests that were last applied. It stands in for git history")),
    mut_arg("against_git", |flag| flag.help("The git revision that was last applied. Subjects that were added since count as new")),
    mut_arg("allow_empty_base", |flag| flag.help("Accepts an --against that is empty")),
    mut_arg("level", |flag| flag.hide(true)),
    mut_arg("profile", |flag| flag.hide(true)),
)]
pub struct ApplyArguments {
    /// Confirms that no message carries an id that this registry has lost. Needed if it is empty, or lacks an old subject.
    #[arg(long)]
    pub new_registry: bool,
    /// Adds a version to a subject whose latest version is not in git history. Use it only on the newest commit.
    #[arg(long)]
    pub adopt: bool,
    /// Also writes a registry resource's spec.global, or registrar.yaml's globalCompatibility.
    #[arg(long)]
    pub global: bool,
    /// How long to wait for a registry that is starting.
    #[arg(long, value_name = "SECONDS", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=86_400))]
    pub wait: u32,
    #[command(flatten)]
    pub input: CheckArguments,
}
