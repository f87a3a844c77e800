//! Compiles Avro IDL to self-contained Avro schemas.

use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::Value;
use tempfile::TempDir;

use super::idl_repeats::without_repeated_types;
use crate::repository::formats::idl::{is_definition, tokens};
use crate::repository::formats::pinpoint::{Located, Location};
use crate::repository::formats::position::LineIndex;
use crate::repository::paths;
use crate::repository::tree::Tree;
use crate::schema::encoding::decode_lossy;
use crate::schema::stack::on_large_stack;

/// The compiler has no limits of its own. These apply to a file together with its imports.
const MAX_MIB: u64 = 1;
const MAX_BYTES: usize = (MAX_MIB as usize) << 20;
const MAX_DEPTH: usize = 50;
const MAX_TYPES: usize = 1_000;

/// The number of the file that is compiled. Its imports follow.
const MAIN_FILE: usize = 0;

/// What the compiler's messages call a text that is in no file.
const NAME_OF_TEXT: &str = "<main file>";

/// A file and everything that it imports. The compiler reads from disk, so each import is replaced by a number,
/// under which a copy is written to a temporary directory.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct IdlFiles {
    /// The index of a path is the file's number.
    pub paths: Vec<PathBuf>,
    /// The text of each file, with its imports as written.
    pub originals: Vec<Rc<str>>,
    /// The text of each file, with numbers for its imports.
    texts: Vec<String>,
    /// Whether a doc comment had CRLF, which `texts` no longer show.
    pub has_crlf_in_doc: bool,
}

impl IdlFiles {
    /// Adds a file unless it is known, and returns its number.
    fn add_path(&mut self, path: PathBuf) -> usize {
        if let Some(number) = self.paths.iter().position(|known| *known == path) {
            return number;
        }
        self.paths.push(path);
        self.paths.len() - 1
    }
}

/// Each schema with its full name. None stands for the file's main schema.
pub type Schemas = Vec<(Option<String>, String)>;

/// A word, string or punctuation mark, with its place in the text.
type Token<'a> = (&'a str, Range<usize>);

/// Reads a file and all that it imports. Imports are relative to the importing file, or else to one of `roots`.
pub fn collect_imports(tree: &dyn Tree, path: &Path, roots: &[PathBuf]) -> Result<IdlFiles, Located> {
    let mut sources =
        IdlFiles { paths: vec![path.to_owned()], originals: Vec::new(), texts: Vec::new(), has_crlf_in_doc: false };
    let mut total_bytes = 0;
    let mut total_types = 0;
    // `paths` is also the queue: those without a text have yet to be read.
    while let Some(current) = sources.paths.get(sources.texts.len()).cloned() {
        let name = tree.name(&current);
        let at_start = |why: String| Located { location: Location::start_of(&name), why };
        let text = match tree.text(&current, MAX_MIB) {
            Some(Ok(text)) => text,
            Some(Err(error)) => return Err(at_start(error.to_string())),
            None => return Err(at_start("no such file".into())),
        };
        sources.has_crlf_in_doc |= text.contains("/**") && has_crlf_in_doc(tree, &current);

        let tokens = tokens(&text);
        total_bytes += text.len();
        total_types += tokens.iter().filter(|(word, _)| is_definition(word.trim_matches('"'))).count();
        let exceeds_limits = total_bytes > MAX_BYTES || total_types > MAX_TYPES || nesting_depth(&tokens) > MAX_DEPTH;
        if exceeds_limits && !tokens.is_empty() {
            return Err(at_start(format!(
                "exceeds the limits for Avro IDL with its imports (1 MiB, {MAX_TYPES} types, {MAX_DEPTH} levels); split it"
            )));
        }

        // Replace the last import first, so that the places of the others stay valid.
        let mut copy = text.clone();
        for (literal, span) in import_literals(&tokens).into_iter().rev() {
            let import = literal.trim_matches('"');
            let Some(found) = find_import(tree, import, &current, roots) else {
                let location = Location { file: name, position: LineIndex::of(&text).position_of(span.start) };
                let why = format!("import {import:?} was not found; correct it, or add its directory to include");
                return Err(Located { location, why });
            };
            let number = sources.add_path(found);
            copy.replace_range(span, &format!("\"{number}\""));
        }

        sources.originals.push(text.into());
        sources.texts.push(copy);
    }
    Ok(sources)
}

fn nesting_depth(tokens: &[Token<'_>]) -> usize {
    let mut depth = 0_usize;
    let mut deepest = 0;
    for (word, _) in tokens {
        match *word {
            "{" | "[" | "(" | "<" => depth += 1,
            "}" | "]" | ")" | ">" => depth = depth.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(depth);
    }
    deepest
}

/// Returns the quoted path of each statement such as `import idl "common.avdl"`.
fn import_literals<'a>(tokens: &[Token<'a>]) -> Vec<Token<'a>> {
    let mut literals = Vec::new();
    for window in tokens.windows(3) {
        if let [("import", _), _kind, (literal, span)] = window
            && literal.starts_with('"')
        {
            literals.push((*literal, span.clone()));
        }
    }
    literals
}

fn find_import(tree: &dyn Tree, import: &str, importer: &Path, roots: &[PathBuf]) -> Option<PathBuf> {
    let directories = [paths::parent(importer)].into_iter().chain(roots.iter().map(PathBuf::as_path));
    directories
        .map(|directory| paths::normalize(&directory.join(import.trim_start_matches('/'))))
        .find(|candidate| tree.file(candidate).is_some())
}

/// Whether a doc comment has CRLF. Reads the raw bytes, because `Tree::text` normalises line endings.
fn has_crlf_in_doc(tree: &dyn Tree, path: &Path) -> bool {
    let Some(Ok(bytes)) = tree.file(path).map(|entry| tree.read(&entry, MAX_BYTES as u64)) else { return false };
    let text = decode_lossy(&bytes);
    let mut comments = text.split("/**").skip(1).filter_map(|rest| rest.split("*/").next());
    comments.any(|comment| comment.trim().contains("\r\n"))
}

/// Returns the main schema of a file that has one, or else each record that the file itself declares.
pub fn compile_idl(tree: &dyn Tree, sources: &IdlFiles) -> Result<Schemas, Located> {
    let names: Vec<_> = sources.paths.iter().map(|path| tree.name(path)).collect();
    let failed = |why: &dyn std::fmt::Display| Located {
        location: Location::start_of(&names[MAIN_FILE]),
        why: format!("cannot compile it: {why}"),
    };
    let texts = &sources.texts;
    let mut copies = without_repeated_types(texts);
    let has_imports = !import_literals(&tokens(&texts[MAIN_FILE])).is_empty();
    let written = has_imports.then(|| write_copies(&copies)).transpose().map_err(|error| {
        let why = error.kind();
        failed(&format_args!(
            "its imports need a temporary directory, and {} is not writable ({why}); set TMPDIR to one that is, such as /dev/shm",
            std::env::temp_dir().display()
        ))
    })?;
    let source = match &written {
        Some((_guard, directory)) => Source::Directory(directory),
        // The compiler takes only static text. It leaks a file that it reads, too.
        None => Source::Text(copies.swap_remove(MAIN_FILE).leak()),
    };

    // A panic in the compiler is reported as an error of this file.
    let run = || std::panic::catch_unwind(|| compile(source, texts, &names)).ok();
    on_large_stack(run).flatten().unwrap_or_else(|| Err(failed(&"the compiler failed")))
}

/// Where the compiler finds the main file. It reads imports only from disk.
#[derive(Clone, Copy)]
enum Source<'a> {
    Text(&'static str),
    /// It has a copy of each file under that file's number.
    Directory(&'a Path),
}

/// Also returns the directory's real path, by which the compiler names the copies.
fn write_copies(copies: &[String]) -> io::Result<(TempDir, PathBuf)> {
    let directory = tempfile::tempdir()?;
    let real = dunce::canonicalize(directory.path())?;
    for (number, text) in copies.iter().enumerate() {
        std::fs::write(real.join(number.to_string()), text)?;
    }
    Ok((directory, real))
}

/// Errors refer to the original files, which have these `names`.
fn compile(source: Source<'_>, texts: &[String], names: &[String]) -> Result<Schemas, Located> {
    let copies: Vec<_> = match source {
        Source::Text(_) => vec![NAME_OF_TEXT.to_owned()],
        Source::Directory(directory) => {
            (0..texts.len()).map(|number| directory.join(number.to_string()).display().to_string()).collect()
        }
    };
    let tokens = tokens(&texts[MAIN_FILE]);
    let compiled = if has_main_schema(&tokens) {
        let main = match source {
            Source::Text(text) => avdl::Idl::new().convert_str_named(text, NAME_OF_TEXT),
            Source::Directory(directory) => avdl::Idl::new().convert(directory.join(MAIN_FILE.to_string())),
        };
        main.map(|main| vec![(None, format!("{:#}\n", main.json))])
    } else {
        let extracted = match source {
            Source::Text(text) => avdl::Idl2Schemata::new().extract_str_named(text, NAME_OF_TEXT),
            Source::Directory(directory) => avdl::Idl2Schemata::new().extract(directory.join(MAIN_FILE.to_string())),
        };
        extracted.map(|extracted| own_records(extracted.schemas, &tokens))
    };
    let error = match compiled {
        Ok(schemas) => return Ok(schemas),
        Err(error) => error,
    };

    let mut message = error.chain().map(|cause| cause.to_string()).collect::<Vec<_>>().join(": ");
    // Highest number first, because the path of copy 1 is a prefix of that of copy 10.
    for (copy, name) in copies.iter().zip(names).rev() {
        message = message.replace(copy, name);
    }
    let why = format!("invalid Avro IDL: {}", message.lines().next().unwrap_or_default());

    // Map the compiler's first marked span from the numbered copy back to the original file.
    let location = if let Some(label) = error.labels().and_then(|mut labels| labels.next())
        && let Some(source_code) = error.source_code()
        && let Ok(span) = source_code.read_span(label.inner(), 0, 0)
        && let Some(number) = copies.iter().position(|copy| span.name() == Some(copy.as_str()))
    {
        Location { file: names[number].clone(), position: LineIndex::of(&texts[number]).position_of(label.offset()) }
    } else {
        Location::start_of(&names[MAIN_FILE])
    };
    Err(Located { location, why })
}

/// Whether a statement such as `schema Order;` comes before the first definition.
fn has_main_schema(tokens: &[Token<'_>]) -> bool {
    let header = tokens.split(|(word, _)| *word == "{").next().unwrap_or_default();
    header.split(|(word, _)| *word == ";").any(|statement| matches!(statement, [("schema", _), ..]))
}

/// Keeps the records that the file with these tokens declares itself, as opposed to imported ones.
fn own_records(all: Vec<avdl::NamedSchema>, tokens: &[Token<'_>]) -> Schemas {
    let own = all.into_iter().filter(|named| declares_record(tokens, &named.name));
    own.map(|named| (Some(full_name(&named.schema)), format!("{:#}\n", named.schema))).collect()
}

fn declares_record(tokens: &[Token<'_>], short_name: &str) -> bool {
    tokens.windows(2).any(|window| {
        let [("record" | "error", _), (name, _)] = window else { return false };
        name.rsplit('.').next().unwrap_or_default().trim_matches('`') == short_name
    })
}

fn full_name(schema: &Value) -> String {
    [&schema["namespace"], &schema["name"]].into_iter().filter_map(Value::as_str).collect::<Vec<_>>().join(".")
}
