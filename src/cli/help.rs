//! The list of commands, grouped by task. Clap has no headings for commands.

use clap::Subcommand;

/// The end of a command's `-h`.
pub const MORE: &str = "--help has every flag, and examples.";

const GROUPS: [(&str, &[&str]); 5] = [
    ("Check a change", &["check", "plan", "compare", "explain"]),
    ("Register schemas", &["init", "apply", "generate", "export"]),
    ("Inspect what exists", &["lookup", "history", "usage", "audit"]),
    ("Back up a registry", &["backup", "verify", "restore"]),
    ("Install", &["run", "crd", "completions"]),
];

/// The template of the program's own help.
pub fn overview() -> String {
    let program = super::Command::augment_subcommands(clap::Command::new("schema-registrar"));
    let heading = program.get_styles().get_header();
    let mut template = "{about}\n\n{usage-heading} {usage}\n".to_owned();
    for (title, names) in GROUPS {
        template += &format!("\n{heading}{title}:{heading:#}\n");
        for command in names.iter().filter_map(|name| program.find_subcommand(name)) {
            template += &format!("  {:<12} {}\n", command.get_name(), command.get_about().unwrap_or_default());
        }
    }
    template + &format!("\n{heading}Options:{heading:#}\n{{options}}")
}
