//! `apply` carries out a plan without a cluster.

mod applied_ref;
mod bad_days;
mod bindings;
mod declared_levels;
mod deleted_texts;
pub mod drafts;
mod findings;
mod generated_texts;
mod history;
mod inlined_types;
mod input;
mod level_entries;
mod levels;
mod listings;
mod losses;
mod merged_settings;
mod new_registry;
mod other_versions;
mod output;
mod policies;
mod predicted;
mod printed_lines;
mod release_states;
mod release_workflow;
mod releases;
mod requests;
mod reverts;
mod rights;
mod same_plan;
mod skipped_runs;
mod unread;
mod upgrade;
mod values;
mod writes;

use serde_json::Value;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::backup::support::flags;
use crate::fixture::judge::engine;

const ORDERS: &str = "schemas/orders-value.avsc";
/// The fields of three versions, each of which can read the others.
const REFERENCES: &str = "include: [schemas]\navroTypes: References\n";
const A: &str = "id:string";
const B: &str = "id:string b:int=0";
const C: &str = "id:string b:int=0 c:int=0";
const EARLIER_RUN_FLAGS: [&str; 5] = ["--applied-ref", "--catch-up", "--against", "--new-registry", "--disposable"];

/// A repository and a registry.
struct Setting {
    workspace: Workspace,
    fake: Fake,
}

impl Setting {
    async fn new() -> Setting {
        Setting::on(Flavour::Confluent).await
    }

    async fn on(flavour: Flavour) -> Setting {
        let workspace = Workspace::new();
        workspace.git("symbolic-ref HEAD refs/heads/master");
        Setting { workspace, fake: registry(flavour).await }
    }

    /// Commits and applies each of these versions of `orders-value`.
    async fn with_history(versions: &[&str]) -> Setting {
        let setting = Setting::new().await;
        for (position, fields) in versions.iter().enumerate() {
            setting.commit_orders(fields);
            setting.apply(if position == 0 { "--new-registry" } else { "" }, 0, "registered").await;
        }
        setting
    }

    fn commit_orders(&self, fields: &str) {
        self.workspace.write(ORDERS, record("Order", fields));
        self.workspace.commit();
    }

    /// Makes the checkout look like a clone that has only HEAD and its ancestors.
    fn forget_later_commits(&self) {
        self.workspace.git("branch --quiet --delete --force master");
    }

    /// Unless `more` says what was applied before, it is the line of a job that cannot push.
    fn line(&self, more: &str) -> String {
        let is_told = EARLIER_RUN_FLAGS.iter().any(|flag| more.contains(flag));
        self.exact_line(&format!("{}{more}", if is_told { "" } else { "--catch-up " }))
    }

    fn exact_line(&self, more: &str) -> String {
        format!("apply {} {more}", flags(&self.fake.url())).trim_end().to_owned()
    }

    async fn apply(&self, more: &str, code: i32, part: &str) -> String {
        self.workspace.expect(&self.line(more), code, part).await
    }

    async fn plan(&self, more: &str, code: i32, part: &str) -> String {
        self.workspace.expect(&self.exact_line(more).replacen("apply", "plan", 1), code, part).await
    }

    /// The dry run of [`apply`](Self::apply).
    async fn dry_run(&self, more: &str, code: i32, part: &str) -> String {
        let line = as_dry_run(&self.workspace, &self.line(more));
        let output = self.workspace.expect(&line, code, part).await;
        end_dry_run(&self.workspace);
        output
    }

    /// Like [`apply`](Self::apply), and asserts that the registry gets no write.
    async fn apply_without_writes(&self, more: &str, code: i32, part: &str) -> String {
        self.fake.clear_log();
        let output = self.apply(more, code, part).await;
        assert_eq!(writes(&self.fake), [""; 0], "{output}");
        output
    }

    /// The number of fields in each version of a subject.
    fn sizes(&self, subject: &str) -> Vec<usize> {
        let size = |text: &str| text.parse::<Value>().expect("JSON")["fields"].as_array().map_or(0, Vec::len);
        self.fake.backup().live(subject).map(|entry| size(&entry.text)).collect()
    }

    /// A subject's own level, or the global one for an empty name.
    fn level(&self, subject: &str) -> Option<String> {
        Some(self.fake.backup().configs.get(subject)?.get("compatibility")?.as_str()?.to_owned())
    }

    /// Registers a record as another client.
    fn register(&self, subject: &str, name: &str, fields: &str) {
        let body = serde_json::json!({"schema": record(name, fields)});
        assert_eq!(self.fake.behind("POST", &format!("/subjects/{subject}/versions"), body).status, 200);
    }
}

/// Turns a command line of `apply` into that of its dry run. The ref does not exist, so the other flags name the last
/// applied commit. The repository is its own origin until [`end_dry_run`].
pub fn as_dry_run(workspace: &Workspace, line: &str) -> String {
    workspace.git("remote add origin .");
    line.replacen("apply", "plan --applied-ref refs/applied/none", 1)
}

pub fn end_dry_run(workspace: &Workspace) {
    workspace.git("remote remove origin");
}

/// A fake that gives real verdicts.
pub async fn registry(flavour: Flavour) -> Fake {
    let fake = Fake::start(flavour).await;
    fake.judge(engine(flavour));
    fake
}

/// The routes of the writes that a fake has received.
pub fn writes(fake: &Fake) -> Vec<String> {
    fake.log().into_iter().filter(|logged| logged.request.is_write()).map(|logged| logged.route).collect()
}

/// One of our resources in YAML. `spec` is the inside of a flow mapping.
fn resource(kind: &str, name: &str, spec: &str) -> String {
    format!("apiVersion: schemaregistrar.dev/v1alpha1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n")
}
