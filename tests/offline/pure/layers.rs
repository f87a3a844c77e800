//! Imports follow the layers of docs/architecture.md, and form no cycle that is not listed here.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use syn::visit::{self, Visit};

/// A module may import only those before it.
const LAYERS: &str = "sync signals backoff codes api schema findings matching compat::model compat::check compat::source compat::explain compat::formats \
    compat::verdicts compat::hint compat::diff compat::decoding compat::consumer compat::advice compat::assess \
    compat::facade compat policy registry ids reconcile backup telemetry controller repository gate cli fuzzing";

/// The same within `repository`.
const REPOSITORY_LAYERS: &str = "paths formats tree renderers avro_forms project references resources scope inventory deployers \
    environments cluster past coverage";

/// The same within `gate`.
const GATE_LAYERS: &str = "release_table compare facts decide progress remote counterexample input matching history \
    gather plan report check apply lookup default_base";

/// Modules of one folder that import each other, directly or indirectly.
struct Cycle {
    folder: &'static str,
    /// Separated by spaces. `mod` is the folder's own module.
    members: &'static str,
    reason: &'static str,
}

/// Break a new cycle if you can. Otherwise add it here, and say why it is needed.
const ACCEPTED_CYCLES: &[Cycle] = &[
    Cycle {
        folder: "findings",
        members: "remedy sentence",
        reason: "a sentence has remedies, and an edit has a sentence",
    },
    Cycle {
        folder: "compat::advice::protobuf",
        members: "mod enum_fields enums fields history lint moved_types numbers",
        reason: "the rules extend the root's `Adviser` or use its `Slot`, and the root runs them",
    },
    Cycle {
        folder: "compat::check::json",
        members: "branch_dedup checker fixpoint",
        reason: "these are parts of one recursive `Checker`",
    },
    Cycle {
        folder: "compat::check::protobuf",
        members: "checker oneofs_by_name oneofs_by_origin",
        reason: "the checker picks a oneof algorithm, which calls back into it",
    },
    Cycle {
        folder: "compat::check::protobuf",
        members: "impact operands",
        reason: "operands depend on the impact, which needs their type names",
    },
    Cycle {
        folder: "compat::consumer::json",
        members: "builder objects",
        reason: "values contain objects, and objects contain values",
    },
    Cycle {
        folder: "compat::decoding::json::prover",
        members: "mod assumptions",
        reason: "the prover consumes assumptions, and also derives them",
    },
    Cycle {
        folder: "compat::diff",
        members: "mod avro json protobuf",
        reason: "the root dispatches by format, and each format fills its `Content`",
    },
    Cycle {
        folder: "compat::model::rule::json",
        members: "mod bound content_model",
        reason: "the root's rules contain these, which return its `Verdict`",
    },
    Cycle {
        folder: "reconcile::schema",
        members: "evaluate rejection state target timeouts",
        reason: "the state caches the results of steps that take the state or the target",
    },
    Cycle {
        folder: "reconcile::settings",
        members: "global task",
        reason: "`spec.global` is applied by a task, which checks its owner",
    },
    Cycle {
        folder: "schema::avro",
        members: "copies defaults parse types",
        reason: "the passes of one `Parser` share its state",
    },
    Cycle {
        folder: "schema::canonical::protobuf",
        members: "mod dotted_options names normalize options statements",
        reason: "the root runs the passes, which use its tokenizer",
    },
    Cycle {
        folder: "schema::json",
        members: "everit keywords lookup",
        reason: "the loader's parts depend on its `Draft`",
    },
    Cycle {
        folder: "schema::json::pattern",
        members: "mod compiled matcher parser",
        reason: "the root's `Pattern` is built, cached and run by these",
    },
    Cycle {
        folder: "schema::json_text",
        members: "mod members",
        reason: "a JSON value contains members, which contain values",
    },
    Cycle {
        folder: "schema::protobuf",
        members: "mod elements imports parser resolve root well_known",
        reason: "the root's `Schema` consists of these parts, which look names up in it",
    },
];

impl Cycle {
    fn modules(&self) -> BTreeSet<String> {
        let module =
            |member| if member == "mod" { self.folder.to_owned() } else { format!("{}::{member}", self.folder) };
        self.members.split(' ').map(module).collect()
    }
}

struct Module {
    file: PathBuf,
    /// The paths that it names or re-exports outside tests, as written.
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

    /// A re-export is a dependency like any import.
    fn visit_item_use(&mut self, item: &syn::ItemUse) {
        let paths = flatten(&item.tree);
        if !matches!(item.vis, syn::Visibility::Inherited) {
            self.exports.extend(paths.iter().cloned());
        }
        self.paths.extend(paths);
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

fn modules() -> &'static BTreeMap<String, Module> {
    static MODULES: LazyLock<BTreeMap<String, Module>> = LazyLock::new(parse_modules);
    &MODULES
}

/// Every path that the library names, as written.
pub(super) fn paths_outside_tests() -> impl Iterator<Item = &'static String> {
    modules().values().flat_map(|module| &module.paths)
}

fn parse_modules() -> BTreeMap<String, Module> {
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

/// The module of this crate that a path leads into, and the item that it names there.
fn named<'a>(all: &'a BTreeMap<String, Module>, from: &str, path: &str) -> Option<(&'a str, Option<String>)> {
    let mut full: Vec<&str> = from.split("::").collect();
    for segment in path.split("::") {
        match segment {
            "crate" => full.clear(),
            "super" => _ = full.pop(),
            "self" => {}
            name => full.push(name),
        }
    }
    let (name, _) = (1..=full.len()).rev().find_map(|length| all.get_key_value(&full[..length].join("::")))?;
    let item = full.get(name.split("::").count()).map(|item| item.to_string());
    (name != from).then_some((name, item))
}

/// The module that defines a path's item, after following re-exports.
fn defining<'a>(all: &'a BTreeMap<String, Module>, from: &str, path: &str) -> Option<&'a str> {
    let (name, item) = named(all, from, path)?;
    let export = all[name].exports.iter().find(|export| export.rsplit("::").next() == item.as_deref());
    Some(export.and_then(|export| defining(all, name, export)).unwrap_or(name)).filter(|name| *name != from)
}

fn imports(all: &BTreeMap<String, Module>) -> BTreeMap<&str, BTreeSet<&str>> {
    all.iter()
        .map(|(name, module)| {
            (name.as_str(), module.paths.iter().filter_map(|path| defining(all, name, path)).collect())
        })
        .collect()
}

#[test]
fn imports_point_down_the_layers() {
    let layer =
        |name: &str| LAYERS.split(' ').position(|it| format!("{name}::").starts_with(&format!("{it}::"))).expect(name);
    let all = modules();
    let edges: Vec<_> =
        imports(all).into_iter().flat_map(|(from, all)| all.into_iter().map(move |to| (from, to))).collect();
    assert!(edges.len() > 1_000, "only {} imports were found", edges.len());
    let wrong: Vec<_> = edges.iter().filter(|(from, to)| layer(from) < layer(to)).collect();
    assert!(wrong.is_empty(), "{wrong:?}");
    // The root of `compat` has only re-exports for the library's users.
    for (name, module) in all {
        let is_of_root = |path: &&String| named(all, name, path).is_some_and(|(target, _)| target == "compat");
        assert_eq!(module.paths.iter().find(is_of_root), None, "{name} imports from the root of compat");
    }
}

#[test]
fn imports_point_down_the_layers_of_the_repository() {
    let layer = |name: &str| {
        let folder = name.strip_prefix("repository::")?.split("::").next()?;
        // The error wraps those of the formats, and some formats return it.
        let folder = if folder == "error" { "formats" } else { folder };
        Some(REPOSITORY_LAYERS.split(' ').position(|layer| layer == folder).expect(name))
    };
    let edges = imports(modules()).into_iter().flat_map(|(from, all)| all.into_iter().map(move |to| (from, to)));
    let inner: Vec<_> = edges.filter(|(from, to)| layer(from).is_some() && layer(to).is_some()).collect();
    assert!(inner.len() > 100, "only {} imports were found", inner.len());
    let upward: Vec<_> = inner.iter().filter(|(from, to)| layer(from) < layer(to)).collect();
    assert!(upward.is_empty(), "{upward:?}");
}

#[test]
fn imports_point_down_the_layers_of_the_gate() {
    let layer = |name: &'static str| name.strip_prefix("gate::")?.split("::").next();
    let position = |layer: &str| GATE_LAYERS.split(' ').position(|known| known == layer).expect(layer);
    let edges = imports(modules()).into_iter().flat_map(|(from, all)| all.into_iter().map(move |to| (from, to)));
    let inner: Vec<_> = edges.filter_map(|(from, to)| Some((from, layer(from)?, layer(to)?))).collect();
    assert!(inner.len() > 100, "only {} imports were found", inner.len());
    let upward: Vec<_> = inner.iter().filter(|(_, from, to)| position(from) < position(to)).collect();
    assert!(upward.is_empty(), "{upward:?}");
}

#[test]
fn the_gate_uses_reconcile_only_through_its_interface() {
    let all = modules();
    for (name, module) in all.iter().filter(|(name, _)| name.starts_with("gate")) {
        let is_inner = |target: &str| target.starts_with("reconcile::") && target != "reconcile::interface";
        let inner = module.paths.iter().find(|path| named(all, name, path).is_some_and(|(target, _)| is_inner(target)));
        assert_eq!(inner, None, "{name}");
    }
}

/// The modules below `folder` whose code has this text, apart from their tests and comments.
fn modules_with(folder: &str, text: &str) -> Vec<&'static str> {
    let has_text = |module: &Module| {
        let source = std::fs::read_to_string(&module.file).expect("a source file");
        let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        code.lines().any(|line| !line.trim_start().starts_with("//") && line.contains(text))
    };
    let found = modules().iter().filter(|(name, module)| name.starts_with(folder) && has_text(module));
    found.map(|(name, _)| name.as_str()).collect()
}

/// A function pointer would let a lower layer call a higher one without importing it.
#[test]
fn the_only_function_pointers_of_the_gate_are_its_tables_of_rules() {
    let tables = ["gate::compare::rules", "gate::decide::exceptions", "gate::decide::rule"];
    assert_eq!(modules_with("gate", "fn("), tables);
}

#[test]
fn deciding_needs_no_git_file_or_client() {
    let is_pure = |name: &str| ["gate::compare", "gate::facts", "gate::decide"].iter().any(|it| name.starts_with(it));
    let readers = "repository::tree repository::renderers repository::cluster repository::past::base \
        repository::past::history repository::past::ancestry repository::past::loader reconcile::connection \
        reconcile::env reconcile::dry_run::one_shot registry::client";
    for (name, targets) in imports(modules()).into_iter().filter(|(name, _)| is_pure(name)) {
        let is_reader = |target: &&str| readers.split(' ').any(|reader| target.starts_with(reader));
        assert_eq!(targets.into_iter().find(is_reader), None, "{name}");
        let is_io =
            |path: &&String| ["std::fs", "std::process", "std::env", "tokio"].iter().any(|it| path.starts_with(it));
        assert_eq!(modules()[name].paths.iter().find(is_io), None, "{name}");
    }
    assert_eq!(modules_with("gate::decide", ".await"), [""; 0]);
}

/// Private fields keep other modules from building a verdict or a finding.
#[test]
fn nothing_changes_a_verdict() {
    for text in ["&mut Verdict", "&mut Assessment", "&mut Diagnostic", ".action = ", ".severity = ", "findings.retain"]
    {
        let allowed: &[&str] = if text == "findings.retain" { &["gate::report::combine"] } else { &[] };
        assert_eq!(modules_with("gate", text), allowed, "{text}");
    }
}

#[test]
fn one_function_walks_the_commits_of_a_subject() {
    assert_eq!(modules_with("", "Log::open("), ["repository::past::history"]);
    let source = std::fs::read_to_string(&modules()["repository::past::history"].file).expect("a source file");
    assert_eq!(source.matches("Log::open(").count(), 1);
}

#[test]
fn one_file_warns_of_what_apply_would_refuse() {
    assert_eq!(modules_with("", "Code::ApplyWouldRefuse"), ["gate::decide::refusal_warnings"]);
}

/// `plan` takes a verdict from the operator's view or from the pipeline's, and never compares their findings.
#[test]
fn plan_merges_no_reports_by_their_codes() {
    for module in ["gate::decide::refusal_warnings", "gate::check"] {
        assert!(modules_with(module, ".code").is_empty(), "{module}");
    }
}

/// A field that only the output for people needs belongs to `Verdict`.
#[test]
fn report_entry_has_only_the_keys_of_the_json() {
    let [module] = modules_with("gate", "struct ReportEntry")[..] else { panic!("one module defines it") };
    assert_eq!(modules_with(module, "serde(skip)"), [""; 0]);
}

#[test]
fn only_the_subject_spells_the_prefix_of_a_context() {
    assert_eq!(modules_with("", "\":."), ["schema::subject"]);
}

#[test]
fn import_cycles_are_exactly_the_accepted_ones() {
    let all = modules();
    let direct = imports(all);
    let reachable = |start| {
        let mut found = BTreeSet::new();
        let mut queue = vec![start];
        while let Some(name) = queue.pop() {
            queue.extend(direct[name].iter().copied().filter(|next| found.insert(*next)));
        }
        found
    };
    let closure: BTreeMap<_, _> = direct.keys().map(|name| (*name, reachable(*name))).collect();
    let cycle_of = |name: &&str| -> BTreeSet<String> {
        closure[name].iter().filter(|other| closure[*other].contains(name)).map(|other| other.to_string()).collect()
    };
    let cycles: BTreeSet<_> = closure.keys().map(cycle_of).filter(|cycle| !cycle.is_empty()).collect();

    let accepted: BTreeSet<_> = ACCEPTED_CYCLES.iter().map(Cycle::modules).collect();
    let unlisted = cycles.difference(&accepted).map(|cycle| format!("not in ACCEPTED_CYCLES: {cycle:?}"));
    let outdated = ACCEPTED_CYCLES.iter().filter(|cycle| !cycles.contains(&cycle.modules()));
    let outdated =
        outdated.map(|cycle| format!("changed or gone: {} in {} ({})", cycle.members, cycle.folder, cycle.reason));
    let wrong: Vec<String> = unlisted.chain(outdated).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn only_the_controller_and_the_commands_use_a_kubernetes_client() {
    for (name, module) in modules()
        .iter()
        .filter(|(name, _)| !["controller", "repository::cluster", "cli"].iter().any(|user| name.starts_with(user)))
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
        let is_live = |name: &str| {
            ["reconcile", "controller", "repository", "gate", "cli"].iter().any(|layer| name.starts_with(layer))
        };
        modules().iter().filter(|(name, module)| is_live(name) && has(module)).map(|(name, _)| name.clone()).collect()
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
    // These own the observation, and pass each step's result to `Observed::update`.
    assert_eq!(
        files_with(&["&mut Observed"]),
        ["reconcile::schema::drive", "reconcile::schema::level_alone", "reconcile::schema::observe"]
    );
}

#[test]
fn only_the_descriptions_and_the_probe_tell_products_apart() {
    let names_a_product = |path: &String| path.contains("Implementation::") && is_known_product(path);
    let naming = modules().iter().filter(|(_, module)| module.paths.iter().any(names_a_product));
    assert_eq!(naming.map(|(name, _)| name.as_str()).collect::<Vec<_>>(), ["registry::probe", "registry::products"]);
}

/// Whether a path ends in a variant other than `Unknown`, or imports all variants.
fn is_known_product(path: &str) -> bool {
    let last = path.rsplit("::").next().unwrap_or_default();
    last != "Unknown" && !last.starts_with(char::is_lowercase)
}

/// The architecture page says which files a further product needs, with Redpanda as its example.
#[test]
fn the_architecture_page_lists_the_files_whose_code_names_redpanda() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let names_it = |module: &&Module| {
        let text = std::fs::read_to_string(&module.file).expect("a source file");
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        code.lines().any(|line| !line.trim_start().starts_with("//") && line.to_lowercase().contains("redpanda"))
    };
    let files = modules().values().filter(names_it).filter_map(|module| module.file.strip_prefix(root).ok()?.to_str());

    let page = std::fs::read_to_string(root.join("docs/architecture.md")).expect("the architecture page");
    let section = page.split_once("### A registry").expect("the section").1;
    let listed = section.split('`').filter(|text| text.starts_with("src/") && text.ends_with(".rs"));
    assert_eq!(files.collect::<BTreeSet<_>>(), listed.collect());
}

/// The modules that print, write a status or an event, or give an error its `Display`.
const RENDERERS: &str = "findings cli gate::report gate::release_table repository::error compat::facade fuzzing \
    controller::report controller::webhook controller::schema::report controller::schema::consumers \
    controller::schema_registry::report controller::schema_registry::ids controller::subject_config::report \
    reconcile::common::conditions reconcile::schema::report reconcile::schema::dependents reconcile::consumer::status \
    reconcile::subject_config::status reconcile::subject_config::audit_history \
    reconcile::failure reconcile::common::input_error reconcile::consumer::fault";

/// A sentence has no method that gives its words, so no other module can read one.
#[test]
fn only_renderers_read_a_sentence() {
    let is_renderer = |name: &str| RENDERERS.split(' ').any(|it| format!("{name}::").starts_with(&format!("{it}::")));
    let readers =
        imports(modules()).into_iter().filter(|(_, all)| all.iter().any(|it| it.starts_with("findings::render")));
    let (renderers, others): (Vec<_>, Vec<_>) = readers.map(|(name, _)| name).partition(|name| is_renderer(name));
    assert!(renderers.len() > 20 && others.is_empty(), "{others:?}");
}
