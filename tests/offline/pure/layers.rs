//! Imports follow the layers of docs/architecture.md, and cycles stay small and inside one folder.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use syn::visit::{self, Visit};

/// A module may import only those before it.
const LAYERS: &str = "sync backoff api schema compat::model compat::check compat::source compat::explain compat::formats \
    compat::verdicts compat::hint compat::diff compat::advice compat::consumer compat::assess compat \
    registry reconcile telemetry controller cli released";

struct Module {
    file: PathBuf,
    /// The paths that it names outside tests, as written.
    paths: Vec<String>,
    children: Vec<String>,
    /// The paths that it re-exports.
    exports: Vec<String>,
}

impl Visit<'_> for Module {
    fn visit_item_mod(&mut self, item: &syn::ItemMod) {
        if !item.attrs.iter().any(|it| it.path().is_ident("cfg")) {
            self.children.extend(item.semi.map(|_| item.ident.to_string()));
            visit::visit_item_mod(self, item);
        }
    }

    /// A re-export is no dependency; an import through it is one on the defining module.
    fn visit_item_use(&mut self, item: &syn::ItemUse) {
        match item.vis {
            syn::Visibility::Inherited => visit::visit_item_use(self, item),
            _ => self.exports.extend(flatten(&item.tree)),
        }
    }

    fn visit_use_tree(&mut self, tree: &syn::UseTree) {
        self.paths.extend(flatten(tree));
    }

    fn visit_path(&mut self, path: &syn::Path) {
        let segments: Vec<_> = path.segments.iter().map(|it| it.ident.to_string()).collect();
        self.paths.extend((segments.len() > 1).then(|| segments.join("::")));
        visit::visit_path(self, path);
    }

    fn visit_visibility(&mut self, _: &syn::Visibility) {}
}

fn flatten(tree: &syn::UseTree) -> Vec<String> {
    match tree {
        syn::UseTree::Path(it) => flatten(&it.tree).iter().map(|rest| format!("{}::{rest}", it.ident)).collect(),
        syn::UseTree::Group(it) => it.items.iter().flat_map(flatten).collect(),
        syn::UseTree::Name(syn::UseName { ident }) | syn::UseTree::Rename(syn::UseRename { ident, .. }) => {
            vec![ident.to_string()]
        }
        syn::UseTree::Glob(_) => vec!["*".to_owned()],
    }
}

fn modules() -> BTreeMap<String, Module> {
    let (mut all, mut queue) = (BTreeMap::new(), vec!["lib".to_owned()]);
    while let Some(name) = queue.pop() {
        let stem = Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(name.replace("::", "/"));
        let file = Some(stem.with_extension("rs")).filter(|it| it.exists()).unwrap_or(stem.join("mod.rs"));
        let syntax = syn::parse_file(&std::fs::read_to_string(&file).expect(&name)).expect(&name);
        let mut module = Module { file, paths: Vec::new(), children: Vec::new(), exports: Vec::new() };
        module.visit_file(&syntax);
        if name == "lib" {
            queue = module.children;
        } else {
            queue.extend(module.children.iter().map(|child| format!("{name}::{child}")));
            all.insert(name, module);
        }
    }
    all
}

/// The module of this crate that a path leads into.
fn resolve<'a>(all: &'a BTreeMap<String, Module>, from: &str, path: &str) -> Option<&'a str> {
    let mut full: Vec<&str> = from.split("::").collect();
    for segment in path.split("::") {
        match segment {
            "crate" => full.clear(),
            "super" => _ = full.pop(),
            "self" => {}
            name => full.push(name),
        }
    }
    let found = (1..=full.len()).rev().find_map(|length| all.get_key_value(&full[..length].join("::")));
    let (name, module) = found?;
    let item = full.get(name.split("::").count());
    let export = module.exports.iter().find(|path| path.rsplit("::").next().as_ref() == item);
    let defining = export.and_then(|path| resolve(all, name, path)).filter(|_| name.starts_with("reconcile"));
    Some(defining.unwrap_or(name)).filter(|name| *name != from)
}

fn imports(all: &BTreeMap<String, Module>) -> BTreeMap<&str, BTreeSet<&str>> {
    all.iter()
        .map(|(name, module)| {
            (name.as_str(), module.paths.iter().filter_map(|path| resolve(all, name, path)).collect())
        })
        .collect()
}

#[test]
fn imports_point_down_the_layers() {
    let layer =
        |name: &str| LAYERS.split(' ').position(|it| format!("{name}::").starts_with(&format!("{it}::"))).expect(name);
    let all = modules();
    let edges: Vec<_> =
        imports(&all).into_iter().flat_map(|(from, all)| all.into_iter().map(move |to| (from, to))).collect();
    assert!(edges.len() > 1_000, "only {} imports were found", edges.len());
    // Everything in the root of `compat` is a re-export for released paths, which the crate itself must not use.
    let wrong: Vec<_> = edges.iter().filter(|(from, to)| layer(from) < layer(to) || *to == "compat").collect();
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn no_cycle_crosses_a_folder_or_has_more_than_nine_files() {
    let all = modules();
    let direct = imports(&all);
    let reachable = |start| {
        let (mut found, mut queue) = (BTreeSet::new(), vec![start]);
        while let Some(name) = queue.pop() {
            queue.extend(direct[name].iter().copied().filter(|next| found.insert(*next)));
        }
        found
    };
    let closure: BTreeMap<_, _> = direct.keys().map(|name| (*name, reachable(*name))).collect();
    for (name, reached) in &closure {
        let cycle: Vec<_> = reached.iter().filter(|other| closure[*other].contains(name)).collect();
        let folders: BTreeSet<_> = cycle.iter().map(|it| all[**it].file.parent()).collect();
        assert!(cycle.len() <= 9 && folders.len() <= 1, "{cycle:?}");
    }
}

#[test]
fn only_the_controller_and_the_cli_use_a_kubernetes_client() {
    for (name, module) in
        modules().iter().filter(|(name, _)| !name.starts_with("controller") && !name.starts_with("cli"))
    {
        let is_client = |path: &&String| {
            ["kube::Client", "kube::client", "kube::Api", "kube::runtime"].iter().any(|it| path.starts_with(it))
        };
        assert_eq!(module.paths.iter().find(is_client), None, "{name}");
    }
}

#[test]
fn only_apply_steps_write_and_only_one_function_changes_the_observation() {
    let files_with = |needles: &[&str]| -> Vec<String> {
        let has = |module: &Module| {
            let text = std::fs::read_to_string(&module.file).expect("a source file");
            needles.iter().any(|needle| text.split("#[cfg(test)]").next().is_some_and(|code| code.contains(needle)))
        };
        let is_live = |name: &str| ["reconcile", "controller", "cli"].iter().any(|layer| name.starts_with(layer));
        modules().into_iter().filter(|(name, module)| is_live(name) && has(module)).map(|(name, _)| name).collect()
    };
    let client_writes = [
        ".register_submission(",
        ".put_settings(",
        ".delete_settings(",
        ".delete_subject(",
        "client.set_level(",
        ".set_config(",
    ];
    assert_eq!(files_with(&client_writes), ["reconcile::connection::writer"]);
    let steps = [
        "reconcile::schema::apply",
        "reconcile::schema::apply::register",
        "reconcile::schema::deletion",
        "reconcile::settings::task",
    ];
    assert_eq!(files_with(&["writer.register(", "writer.settings(", "writer.delete("]), steps);
    assert_eq!(files_with(&["&mut Observed"]), [""; 0]);
}
