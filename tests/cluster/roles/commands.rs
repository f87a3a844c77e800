//! A team's repository, from its first schema to a rejected change and a backup.

use test_support::fake::Role::{self, Owner, Reader, Writer};
use test_support::harness::workspace::{Workspace, record};

use super::accounts::SecuredRegistry;
use crate::backup::support::flags;

const ORDERS: &str = "schemas/team-orders-value.avsc";
const FOREIGN: &str = "other-salaries-value";

struct Team<'a> {
    registry: &'a SecuredRegistry,
    workspace: Workspace,
    /// Collected, so that one run shows every command that lacks a right.
    failures: Vec<String>,
}

impl Team<'_> {
    async fn run(&mut self, role: Role, command: &str, code: i32, part: &str) {
        let (user, password) = self.registry.login(role);
        self.workspace.write(".git/password", password);
        let mut line =
            format!("{command} {} --username {user} --password-file .git/password", flags(&self.registry.url));
        if let Some(ca) = self.registry.ca {
            self.workspace.write(".git/ca.pem", ca);
            line += " --ca-file .git/ca.pem";
        }
        let ran = self.workspace.pipe(&line, "").await;
        let output = format!("{role:?}: {command}: exit code {}\n{}{}", ran.code, ran.stdout, ran.stderr);
        println!("{output}");
        if ran.code != code || !output.contains(part) {
            self.failures.push(format!("{role:?}: {command}: expected {code} and {part:?}"));
        }
    }

    fn commit(&self, file: &str, text: impl AsRef<[u8]>) {
        self.workspace.write(file, text);
        self.workspace.commit();
    }
}

pub async fn play(registry: &SecuredRegistry) {
    registry.administrator.register(FOREIGN, "AVRO", &record("Salary", "cents:long")).await.ok();
    let mut team = Team { registry, workspace: Workspace::new(), failures: Vec::new() };

    team.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: FULL");
    team.commit(ORDERS, record("Order", "id:string note:string"));
    team.run(Reader, "check", 0, "1 new").await;
    team.run(Reader, "plan", 3, "team-orders-value").await;
    team.run(Reader, "apply --new-registry", 2, "needs the right to").await;
    let level = if registry.writers_are_owners() { "level FULL" } else { "warning[LevelNotSet]" };
    team.run(Writer, "apply --new-registry", 0, level).await;

    team.commit(ORDERS, record("Order", "id:string note:string total:int=0"));
    team.run(Reader, "check --against-git HEAD~1", 0, "1 changed").await;
    team.run(Reader, "lookup schemas", 1, "team-orders-value").await;
    team.run(Reader, "apply --catch-up", 2, r#"needs the right to write subject "team-orders-value""#).await;
    team.run(Writer, "apply --catch-up", 0, "registered: version 2").await;
    team.run(Owner, "apply --catch-up", 0, "0 warnings").await;
    assert_eq!(registry.administrator.level("team-orders-value").await.as_deref(), Some("FULL"));

    team.run(Reader, "lookup schemas", 0, "team-orders-value  2").await;
    team.run(Reader, "history team-orders-value", 0, "2 of 2 versions").await;
    // These also read the subject's settings.
    let archivist = if registry.writers_are_owners() { Reader } else { Owner };
    let export = "export --dir .git/exported --subject team-*";
    let backup = "backup --to .git/team.jsonl.gz --subject team-*";
    if archivist != Reader {
        team.run(Reader, export, 1, r#"subject "team-orders-value": the registry: "#).await;
        team.run(Reader, backup, 2, "needs the right to read the settings").await;
    }
    team.run(archivist, export, 0, "exported: 1").await;
    team.run(archivist, backup, 0, "Backed up 2 versions").await;

    // BACKWARD would accept this.
    team.commit(ORDERS, record("Order", "id:string total:int=0"));
    team.run(Reader, "check --against-git HEAD~1", 1, r#"field "note""#).await;
    team.run(Writer, "apply --catch-up", 1, r#"field "note""#).await;

    if registry.limits_accounts_to_subjects() {
        let right = format!("needs the right to read subject {FOREIGN:?}");
        team.workspace.remove(ORDERS);
        team.commit(&format!("schemas/{FOREIGN}.avsc"), record("Salary", "cents:string"));
        for command in ["check", "plan", "apply --catch-up"] {
            team.run(Owner, command, 2, &right).await;
        }
        team.run(Owner, "lookup schemas", 2, "give the account the right to read it").await;
        team.run(Owner, "backup --to .git/all.jsonl.gz", 2, "--subject").await;
    }
    assert!(team.failures.is_empty(), "{:#?}", team.failures);
    assert_eq!(registry.administrator.versions("team-orders-value").await, [1, 2]);
}
