//! Changes for which the tests count the requests of `apply`, and the benchmarks measure its time.

use std::process::Command;

use serde_json::json;

use crate::fake::Fake;
use crate::harness::workspace::{Workspace, record};

/// A repository whose last commit is yet to be applied to a registry.
pub struct Workload {
    pub workspace: Workspace,
    pub registry: Fake,
    /// A part of the output of `apply`.
    pub summary: String,
}

impl Workload {
    /// Protobuf files in layers. Each imports up to three of the layer below, and none is registered.
    pub fn new_imports(registry: Fake, layers: usize, width: usize) -> Workload {
        let workload = Workload::protobuf(registry);
        // The importers come first in the order of the names.
        let name = |layer: usize, index: usize| format!("l{}n{}", 99 - layer, index % width);
        for layer in 0..layers {
            for index in 0..width {
                let imported = if layer == 0 { 0..0 } else { index..index + width.min(3) };
                workload.write_proto(&name(layer, index), &Vec::from_iter(imported.map(|at| name(layer - 1, at))), "");
            }
        }
        workload.committed(format!("{} new", layers * width))
    }

    /// The files of [`new_imports`](Self::new_imports), all registered.
    pub async fn unchanged_imports(registry: Fake, layers: usize, width: usize) -> Workload {
        let workload = Workload::new_imports(registry, layers, width);
        workload.register_all().await;
        workload.committed(format!("{} unchanged", layers * width))
    }

    /// A Protobuf file gets a field, and so each of its importers a version.
    pub async fn edited_import(registry: Fake, importers: usize) -> Workload {
        let workload = Workload::protobuf(registry);
        workload.write_proto("shared", &[], "");
        (0..importers).for_each(|number| workload.write_proto(&format!("event{number}"), &["shared".to_owned()], ""));
        workload.register_all().await;
        workload.write_proto("shared", &[], "  string note = 9;\n");
        workload.committed(format!("{} changed", importers + 1))
    }

    /// Registered Avro files, of which the first `edits` get a field. `prefix` starts each subject.
    pub fn few_edits(registry: Fake, prefix: &str, files: usize, edits: usize, level: Option<&str>) -> Workload {
        let of_level = level.map(|level| format!("compatibility: {level}")).unwrap_or_default();
        let workload = Workload::new(registry, &format!("subject: '{prefix}{{stem}}'\n{of_level}"));
        for number in 0..files {
            let (subject, text) = (format!("{prefix}s{number}-value"), workload.write_numbered(number, "id:string"));
            let registry = &workload.registry;
            assert_eq!(
                registry.behind("POST", &format!("/subjects/{subject}/versions"), json!({"schema": text})).status,
                200
            );
            if let Some(level) = level {
                registry.behind("PUT", &format!("/config/{subject}"), json!({"compatibility": level}));
            }
        }
        workload.workspace.commit();
        for number in 0..edits {
            workload.write_numbered(number, "id:string b:int=0");
        }
        workload.committed(format!("{edits} changed"))
    }

    /// Avro files with a level, none of which is registered.
    pub fn new_files(registry: Fake, files: usize, level: &str) -> Workload {
        let workload = Workload::new(registry, &format!("compatibility: {level}"));
        for number in 0..files {
            workload.write_numbered(number, "id:string");
        }
        workload.committed(format!("{files} new"))
    }

    /// An Avro file gets one more field, as in each of its versions. Long field names make a large history.
    pub fn edited_subject(registry: Fake, versions: usize, name_length: usize) -> Workload {
        let workload = Workload::with_versions(registry, versions, name_length);
        workload.write_order(versions + 1, name_length);
        workload.committed("1 changed".to_owned())
    }

    /// Only the level of a subject changes.
    pub fn stricter_level(registry: Fake, versions: usize) -> Workload {
        let workload = Workload::with_versions(registry, versions, 1);
        workload.configure("compatibility: FULL");
        workload.committed("1 changed".to_owned())
    }

    pub fn command(&self) -> Command {
        self.workspace.command(&self.line())
    }

    /// Applies the commit, and returns the routes of the requests.
    pub async fn apply(&self) -> Vec<String> {
        self.registry.clear_log();
        self.workspace.expect(&self.line(), 0, &self.summary).await;
        self.registry.routes()
    }

    fn new(registry: Fake, keys: &str) -> Workload {
        let workload = Workload { workspace: Workspace::new(), registry, summary: String::new() };
        workload.configure(keys);
        workload
    }

    fn protobuf(registry: Fake) -> Workload {
        Workload::new(registry, "rules:\n- {files: '*.proto', subject: '{stem}.proto'}")
    }

    fn with_versions(registry: Fake, versions: usize, name_length: usize) -> Workload {
        let workload = Workload::new(registry, "");
        for fields in 1..=versions {
            let body = json!({"schema": workload.write_order(fields, name_length)});
            workload.workspace.commit();
            assert_eq!(workload.registry.behind("POST", "/subjects/orders-value/versions", body).status, 200);
        }
        workload
    }

    fn configure(&self, keys: &str) {
        self.workspace.write("registrar.yaml", format!("include: [schemas]\n{keys}\n"));
    }

    /// Returns the text.
    fn write_numbered(&self, number: usize, fields: &str) -> String {
        let text = record(&format!("S{number}"), fields);
        self.workspace.write(&format!("schemas/s{number}-value.avsc"), &text);
        text
    }

    /// Returns the text.
    fn write_order(&self, fields: usize, name_length: usize) -> String {
        let fields: Vec<_> = (0..fields).map(|number| format!("f{number:0name_length$}:int=0")).collect();
        let text = record("Order", &fields.join(" "));
        self.workspace.write("schemas/orders-value.avsc", &text);
        text
    }

    /// Writes a file whose message has a field for each import, and `more` fields.
    fn write_proto(&self, name: &str, imports: &[String], more: &str) {
        let lines: String = imports.iter().map(|import| format!("import \"{import}.proto\";\n")).collect();
        let field = |(index, import): (usize, &String)| format!("  M{import} field{index} = {};\n", index + 2);
        let fields: String = imports.iter().enumerate().map(field).collect();
        let text = format!("syntax = \"proto3\";\n{lines}message M{name} {{\n  string id = 1;\n{fields}{more}}}\n");
        self.workspace.write(&format!("schemas/{name}.proto"), text);
    }

    /// The arguments of `apply`.
    pub fn line(&self) -> String {
        let is_empty = self.registry.backup().everything().next().is_none();
        format!(
            "apply --registry {} --timeout 120{}",
            self.registry.url(),
            if is_empty { " --new-registry" } else { " --catch-up" }
        )
    }

    async fn register_all(&self) {
        self.workspace.commit();
        self.workspace.expect(&self.line(), 0, "registered").await;
    }

    fn committed(self, summary: String) -> Workload {
        self.workspace.commit();
        Workload { summary, ..self }
    }
}
