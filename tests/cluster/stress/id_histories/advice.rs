//! Reads the product's messages as a user would.

use super::contents::Id;
use crate::fixture::snapshot::Snapshot;

pub const LOSS: &str = "RegistryIdentityChanged";

/// The message in which a registry resource reports lost or missing ids.
#[derive(Clone, Debug, PartialEq)]
pub struct Advice(pub String);

impl Advice {
    pub fn of(registry: &Snapshot) -> Option<Advice> {
        let reported = |name| registry.condition(name).filter(|it| it["status"] == "False")?["message"].as_str();
        let loss = reported("Ready").filter(|_| registry.reason() == LOSS);
        let messages: Vec<_> = loss.into_iter().chain(reported("IdsIntact")).collect();
        (!messages.is_empty()).then(|| Advice(messages.join("; ")))
    }

    /// The arguments of each restore command, in order.
    pub fn restores(&self) -> impl Iterator<Item = &str> {
        self.arguments_of("schema-registrar").filter(|arguments| arguments.starts_with("restore "))
    }

    /// The kubectl arguments that give ids up, and those ids.
    pub fn deletion(&self) -> Option<(&str, Vec<Id>)> {
        self.arguments_of("kubectl").find_map(|it| Some((it, parse_ids(it.split_once("/deleted-ids=")?.1))))
    }

    /// The kubectl arguments that accept the loss, if the message refers to the page that explains it.
    pub fn acceptance(&self) -> Option<String> {
        let (annotate, _) = self.deletion()?.0.split_once("/deleted-ids=")?;
        let now = k8s_openapi::jiff::Timestamp::now().as_second();
        self.0.contains(&format!("explain {LOSS}")).then(|| format!("{annotate}/accept-identity={now}"))
    }

    fn arguments_of(&self, program: &str) -> impl Iterator<Item = &str> {
        let start = format!(": {program} ");
        self.0.split(';').filter_map(move |clause| Some(clause.split_once(&start)?.1.trim()))
    }
}

/// The flag that a failed restore offers, unless its command line has it already.
pub fn offered_flag(line: &str, output: &str) -> Option<&'static str> {
    ["--missing restore", "--skip-conflicts"].into_iter().find(|flag| output.contains(flag) && !line.contains(flag))
}

pub fn announces_import_mode(output: &str) -> bool {
    output.contains("the registry stays in IMPORT mode")
}

pub fn asks_for_one_backup(output: &str) -> bool {
    output.contains("name the backup that your messages need")
}

/// The ids for which `restore --cluster` needs an earlier text back in a Schema's spec, with that Schema's name.
pub fn changed_specs(output: &str) -> Vec<(Id, String)> {
    let parse = |line: &str| {
        let (id, rest) = line.split_once("(id ")?.1.split_once(") of Schema ")?;
        let (name, _) = rest.split_once('/')?.1.split_once(": its spec has changed")?;
        Some((id.parse().ok()?, name.to_owned()))
    };
    output.lines().filter_map(parse).collect()
}

/// Parses a list such as `3,7-9`.
fn parse_ids(list: &str) -> Vec<Id> {
    let id = |text: &str| text.parse::<Id>().unwrap_or_else(|_| panic!("{list:?} is not a list of ids"));
    let ranges = list.split(',').map(|range| range.split_once('-').unwrap_or((range, range)));
    ranges.flat_map(|(first, last)| id(first)..=id(last)).collect()
}
