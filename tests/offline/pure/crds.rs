//! The definitions in `crds/` and in the chart are the ones that the types generate. `UPDATE_CRDS=1 cargo test --test offline pure::` writes them.

#![allow(clippy::panic, reason = "a file that cannot be read fails the test")]

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use schema_registrar::api::{crds, to_yaml};
use serde_json::Value;

const NOTICE: &str = "# Generated from src/api by: UPDATE_CRDS=1 cargo test --test offline pure::\n";

#[test]
fn crd_files_match_the_rust_types() {
    let files = definitions().into_iter().map(|(name, yaml)| (name, format!("{NOTICE}{yaml}")));
    the_folder_holds_exactly("crds", files.collect());
}

#[test]
fn chart_crd_templates_match_the_rust_types() {
    let files = definitions().into_iter().map(|(name, yaml)| (name, as_template(&yaml)));
    the_folder_holds_exactly("charts/schema-registrar/templates/crds", files.collect());
}

#[test]
fn schemas_that_the_command_line_validates_with_match_the_rust_types() {
    let files = definitions().into_values().map(|yaml| {
        let mut crd: Value = serde_saphyr::from_str(&yaml).expect("YAML");
        let mut spec = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"].take();
        remove_descriptions(&mut spec);
        (format!("{}.json", crd["spec"]["names"]["kind"].as_str().expect("a kind")), format!("{spec:#}\n"))
    });
    the_folder_holds_exactly("src/api/spec_schemas", files.collect());
}

fn remove_descriptions(schema: &mut Value) {
    let Some(keywords) = schema.as_object_mut() else { return };
    keywords.remove("description");
    for (keyword, value) in keywords {
        match (keyword.as_str(), value) {
            ("properties", Value::Object(fields)) => fields.values_mut().for_each(remove_descriptions),
            ("items" | "additionalProperties", inner) => remove_descriptions(inner),
            _ => {}
        }
    }
}

/// Text of each definition, by file name.
fn definitions() -> BTreeMap<String, String> {
    let all = crds().into_iter().map(|crd| {
        let yaml = to_yaml(&crd).expect("definitions can be written as YAML");
        (format!("{}.yaml", crd.metadata.name.expect("definitions have names")), yaml)
    });
    all.collect()
}

/// Wraps a CRD in a template that can be disabled and that survives uninstall.
fn as_template(yaml: &str) -> String {
    assert!(!yaml.contains("{{"), "Helm would take a part of this for an action: {yaml}");
    let (head, tail) = yaml.split_once("\nmetadata:\n  annotations:\n").expect("definitions have metadata");
    let annotated = format!("{head}\nmetadata:\n  annotations:\n    helm.sh/resource-policy: keep\n{tail}");
    format!("{NOTICE}{{{{- if .Values.crds.enabled }}}}\n{annotated}{{{{- end }}}}\n")
}

/// Asserts that a folder has these files and no others, after writing them if `UPDATE_CRDS` is set.
pub fn the_folder_holds_exactly(folder: &str, wanted: BTreeMap<String, String>) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    if std::env::var_os("UPDATE_CRDS").is_some() {
        write(&folder, &wanted);
    }
    let found = read(&folder);
    let names = |files: &BTreeMap<String, String>| files.keys().cloned().collect::<Vec<_>>();
    assert_eq!(names(&found), names(&wanted), "the files of {}", folder.display());
    for (name, wanted) in &wanted {
        let found = &found[name];
        let same = found.lines().zip(wanted.lines()).take_while(|(found, wanted)| found == wanted).count();
        let line = |text: &str| text.lines().nth(same).unwrap_or("(the end)").to_owned();
        assert!(
            found == wanted,
            "{name}, line {} is\n{}\nand the types generate\n{}\nregenerate it: UPDATE_CRDS=1 cargo test --test offline pure::",
            same + 1,
            line(found),
            line(wanted)
        );
    }
}

fn read(folder: &Path) -> BTreeMap<String, String> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("cannot read {}: {error}", folder.display()));
    let files = entries.map(|entry| {
        let path = entry.expect("the folder is readable").path();
        let name = path.file_name().expect("an entry has a name").to_string_lossy().into_owned();
        (name, fs::read_to_string(&path).unwrap_or_else(|error| panic!("cannot read {}: {error}", path.display())))
    });
    files.collect()
}

fn write(folder: &Path, files: &BTreeMap<String, String>) {
    fs::create_dir_all(folder).expect("the source is writable");
    for stale in read(folder).keys().filter(|name| !files.contains_key(*name)) {
        fs::remove_file(folder.join(stale)).expect("the source is writable");
    }
    for (name, text) in files {
        fs::write(folder.join(name), text).expect("the source is writable");
    }
}
