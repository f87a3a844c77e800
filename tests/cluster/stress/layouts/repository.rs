//! A repository with several clusters, and the edits of its one schema.

use fastrand::Rng;
use test_support::harness::workspace::{Workspace, record};

use super::mechanisms::{Cluster, Mechanism, Names, UNDERSTOOD};

const FIELDS: &str = "id:string note:string";

/// Some of these suggest a role that they do not get.
const WORDS: [&str; 20] = [
    "base", "prod", "dev", "common", "test", "live", "apps", "shared", "blue", "north", "core", "edge", "default",
    "infra", "canary", "team", "staging", "stack", "misc", "hub",
];

#[derive(Clone, Copy, Debug)]
pub enum Edit {
    AddOptional,
    AddRequired,
    RemoveField,
    ChangeType,
}

pub struct Repository {
    pub workspace: Workspace,
    /// The first one is to reject the break.
    pub clusters: Vec<Cluster>,
    names: Names,
}

/// The schema on one line.
fn text(fields: &str) -> String {
    record("Parcel", fields).replace(['\n', ' '], "")
}

impl Cluster {
    /// An edit that this cluster rejects, if possible one that the default level accepts.
    pub fn rejected_edit(&self, rng: &mut Rng) -> Edit {
        match self.level {
            _ if self.mechanism == Mechanism::SiblingConsumer => Edit::RemoveField,
            Some("FULL" | "FORWARD") => Edit::RemoveField,
            _ => [Edit::AddRequired, Edit::ChangeType][rng.usize(..2)],
        }
    }
}

impl Repository {
    pub fn generate(strictest: Mechanism, rng: &mut Rng) -> Repository {
        let mut words = WORDS.to_vec();
        rng.shuffle(&mut words);
        let mut word = || words.pop().expect("enough words");
        let names = Names {
            base: word(),
            chart: word(),
            clusters: word(),
            application: word(),
            platform: word(),
            extra: word(),
        };
        let level = [Some("FULL"), Some("FULL"), Some("FORWARD"), None][rng.usize(..4)];
        let mut clusters = vec![Cluster { name: word(), mechanism: strictest, level }];
        for _ in 0..rng.usize(1..3) {
            let mechanism = if rng.bool() { strictest } else { UNDERSTOOD[rng.usize(..UNDERSTOOD.len())] };
            clusters.push(Cluster {
                name: word(),
                mechanism,
                level: [Some("NONE"), Some("NONE"), None][rng.usize(..3)],
            });
        }
        let workspace = Workspace::new();
        workspace.write("README.md", "# Deployments\n");
        workspace.write("unrelated/kustomization.yaml", "resources: [service.yaml]\n");
        workspace.write("unrelated/service.yaml", "apiVersion: v1\nkind: Service\nmetadata: {name: unrelated}\n");
        clusters.iter().for_each(|cluster| cluster.write_files(&workspace, &names, &text(FIELDS)));
        Repository { workspace, clusters, names }
    }

    pub fn is_understood(&self) -> bool {
        self.clusters.iter().all(|cluster| UNDERSTOOD.contains(&cluster.mechanism))
    }

    /// Edits the file from which each of these clusters gets its text.
    pub fn edit_texts(&self, edit: Edit, clusters: &[Cluster]) {
        let edited = text(match edit {
            Edit::AddOptional => "id:string note:string count:int=0",
            Edit::AddRequired => "id:string note:string count:int",
            Edit::RemoveField => "id:string",
            Edit::ChangeType => "id:int note:string",
        });
        for file in clusters.iter().map(|cluster| cluster.file_with_text(&self.names)) {
            self.workspace.write(&file, self.workspace.read(&file).replace(&text(FIELDS), &edited));
        }
    }

    pub fn edit_unrelated_files(&self) {
        for file in ["README.md", "unrelated/kustomization.yaml", "unrelated/service.yaml"] {
            self.workspace.write(file, self.workspace.read(file) + "# edited\n");
        }
    }
}
