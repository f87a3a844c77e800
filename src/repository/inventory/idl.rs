//! Compiles Avro IDL to self-contained Avro schemas.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::Value;

use crate::repository::formats::idl::{is_definition, tokens};
use crate::repository::formats::pinpoint::{Located, Location};
use crate::repository::formats::position::Lines;
use crate::repository::paths;
use crate::repository::tree::Tree;
use crate::schema::stack::on_large_stack;

/// The compiler has no limits of its own. These apply to a file together with its imports.
const MAX_BYTES: usize = 1 << 20;
const MAX_DEPTH: usize = 50;
const MAX_TYPES: usize = 1_000;

/// A file and everything that it imports. The compiler reads from disk, so each import is replaced by a number,
/// under which a copy is written to a temporary directory.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Sources {
    pub paths: Vec<PathBuf>,
    pub own_text: Rc<str>,
    texts: Vec<String>,
    /// Whether a doc comment had CRLF, which `texts` no longer show.
    pub has_crlf_in_doc: bool,
}

/// Each schema with its full name. None stands for the file's main schema.
pub type Schemas = Vec<(Option<String>, String)>;

/// Imports are relative to the importing file, or else to one of `roots`.
pub fn collect_imports(tree: &dyn Tree, path: &Path, roots: &[PathBuf]) -> Result<Sources, Located> {
    let mut sources =
        Sources { paths: vec![path.to_owned()], own_text: "".into(), texts: Vec::new(), has_crlf_in_doc: false };
    let (mut bytes, mut types) = (0, 0);
    while let Some(current) = sources.paths.get(sources.texts.len()).cloned() {
        let name = tree.name(&current);
        let at_start = |why: String| Located { location: Location::start_of(&name), why };
        let text = tree
            .text(&current, 1)
            .ok_or_else(|| at_start("no such file".into()))?
            .map_err(|error| at_start(error.to_string()))?;
        let (tokens, mut copy, mut depth) = (tokens(&text), text.clone(), 0_usize);
        bytes += text.len();
        sources.has_crlf_in_doc |= text.contains("/**") && has_crlf_in_doc(tree, &current);
        for (word, _) in &tokens {
            depth = match *word {
                "{" | "[" | "(" | "<" => depth + 1,
                "}" | "]" | ")" | ">" => depth.saturating_sub(1),
                _ => depth,
            };
            types += usize::from(is_definition(word.trim_matches('"')));
            if depth > MAX_DEPTH || types > MAX_TYPES || bytes > MAX_BYTES {
                return Err(at_start(format!(
                    "exceeds the limits for Avro IDL with its imports (1 MiB, {MAX_TYPES} types, {MAX_DEPTH} levels); split it"
                )));
            }
        }
        for (literal, span) in tokens
            .windows(3)
            .rev()
            .filter(|words| words[0].0 == "import" && words[2].0.starts_with('"'))
            .map(|words| &words[2])
        {
            let import = literal.trim_matches('"');
            let directories = [paths::parent(&current)].into_iter().chain(roots.iter().map(|root| &**root));
            let mut candidates =
                directories.map(|directory| paths::normalize(&directory.join(import.trim_start_matches('/'))));
            let found = candidates.find(|candidate| tree.file(candidate).is_some()).ok_or_else(|| {
                let location = Location { file: name.clone(), position: Lines::of(&text).position_of(span.start) };
                Located {
                    location,
                    why: format!("import {import:?} was not found; correct it, or add its directory to include"),
                }
            })?;
            let number = sources.paths.iter().position(|path| *path == found).unwrap_or_else(|| {
                sources.paths.push(found);
                sources.paths.len() - 1
            });
            copy.replace_range(span.clone(), &format!("\"{number}\""));
        }
        if sources.texts.is_empty() {
            sources.own_text = text.into();
        }
        sources.texts.push(copy);
    }
    Ok(sources)
}

fn has_crlf_in_doc(tree: &dyn Tree, path: &Path) -> bool {
    let Some(Ok(bytes)) = tree.file(path).map(|entry| tree.read(&entry, MAX_BYTES as u64)) else { return false };
    let text = String::from_utf8_lossy(&bytes);
    let mut comments = text.split("/**").skip(1).filter_map(|rest| rest.split("*/").next());
    comments.any(|comment| comment.trim().contains("\r\n"))
}

/// Returns the main schema of a file that has one, or else each record that the file itself declares.
pub fn compile_idl(tree: &dyn Tree, sources: &Sources) -> Result<Schemas, Located> {
    let names: Vec<_> = sources.paths.iter().map(|path| tree.name(path)).collect();
    let failed = |why: &dyn std::fmt::Display| Located {
        location: Location::start_of(&names[0]),
        why: format!("cannot compile it: {why}"),
    };
    let directory = tempfile::tempdir().map_err(|error| failed(&error))?;
    let real = dunce::canonicalize(directory.path()).map_err(|error| failed(&error))?;
    let texts = &sources.texts;
    for (number, text) in texts.iter().enumerate() {
        std::fs::write(real.join(number.to_string()), text).map_err(|error| failed(&error))?;
    }
    let run = || std::panic::catch_unwind(|| compile_in_directory(&real, texts, &names)).ok();
    on_large_stack(run).flatten().unwrap_or_else(|| Err(failed(&"the compiler failed")))
}

fn compile_in_directory(directory: &Path, texts: &[String], names: &[String]) -> Result<Schemas, Located> {
    let (main, tokens) = (directory.join("0"), tokens(&texts[0]));
    let header = tokens.split(|(word, _)| *word == "{").next().unwrap_or_default();
    let has_main = header
        .split(|(word, _)| *word == ";")
        .any(|statement| statement.first().is_some_and(|token| token.0 == "schema"));
    let compiled = if has_main {
        avdl::Idl::new().convert(&main).map(|main| vec![(None, main.json)])
    } else {
        let is_own = |name: &str| {
            let short = |word: &str| word.rsplit('.').next().unwrap_or_default().trim_matches('`').to_owned();
            tokens.windows(2).any(|words| matches!(words[0].0, "record" | "error") && short(words[1].0) == name)
        };
        let own = |all: Vec<avdl::NamedSchema>| {
            all.into_iter()
                .filter(|named| is_own(&named.name))
                .map(|named| (Some(full_name(&named.schema)), named.schema))
                .collect()
        };
        avdl::Idl2Schemata::new().extract(&main).map(|extracted| own(extracted.schemas))
    };
    let error = match compiled {
        Ok(all) => return Ok(Vec::into_iter(all).map(|(name, json)| (name, format!("{json:#}\n"))).collect()),
        Err(error) => error,
    };
    let copies: HashMap<_, _> =
        (0..texts.len()).map(|number| (directory.join(number.to_string()).display().to_string(), number)).collect();
    let locate = || {
        let label = error.labels()?.next()?;
        let number = *copies.get(error.source_code()?.read_span(label.inner(), 0, 0).ok()?.name()?)?;
        Some(Location { file: names[number].clone(), position: Lines::of(&texts[number]).position_of(label.offset()) })
    };
    let message = error.chain().map(|cause| cause.to_string()).collect::<Vec<_>>().join(": ");
    let message = (0..texts.len()).rev().fold(message, |message, number| {
        message.replace(&*directory.join(number.to_string()).to_string_lossy(), &names[number])
    });
    let why = format!("invalid Avro IDL: {}", message.lines().next().unwrap_or_default());
    Err(Located { location: locate().unwrap_or_else(|| Location::start_of(&names[0])), why })
}

fn full_name(schema: &Value) -> String {
    [&schema["namespace"], &schema["name"]].into_iter().filter_map(Value::as_str).collect::<Vec<_>>().join(".")
}
