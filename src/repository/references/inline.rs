//! Writes the Avro types of other files into a schema's text, each at its first use. No IO.
//!
//! The files' own texts are joined, so that each byte of the result can be traced to its file.

use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::imports::{ImportIndex, ambiguity};
use crate::api::SchemaType;
use crate::repository::formats::outline::{CopiedPart, OriginalText, SchemaFile};
use crate::repository::formats::plain::{
    PlainFile, SchemaBody, collect_definitions, defined_avro_name, full_avro_name, inner_types, namespace_of,
    used_avro_name,
};
use crate::schema::json_text::Json;

/// The limit on nested types in the result, which bounds the recursion.
const MAX_DEPTH: usize = 100;

/// The limit on the result. It is twice what a Schema may have, because `lookup` also reads texts that other tools registered.
const MAX_MIB: usize = 1;

/// Why the shared types of a schema cannot be written out.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum InlineError {
    #[error("{0}")]
    Ambiguous(String),
    #[error(
        "with its shared types written out, it nests deeper than {MAX_DEPTH} levels; set avroTypes: References in \
         registrar.yaml"
    )]
    TooDeep,
    #[error(
        "with the shared type {0:?} written out, it is larger than {MAX_MIB} MiB; remove the indentation of its types, \
         or split them and set avroTypes: References in registrar.yaml"
    )]
    TooLarge(String),
}

/// A schema with its shared types written out.
#[derive(Clone)]
pub struct Inlined {
    pub body: Rc<SchemaBody>,
    /// The other files that it has text from.
    pub inputs: BTreeSet<PathBuf>,
}

/// The Avro files of a project, each parsed when it is first needed.
pub struct Inliner<'a> {
    index: &'a ImportIndex<'a>,
    files: HashMap<FileKey<'a>, AvroFile<'a>>,
}

struct AvroFile<'a> {
    plain: &'a PlainFile,
    /// Its name in messages.
    name: &'a str,
    parsed: OnceCell<Option<ParsedFile<'a>>>,
}

type FileKey<'a> = (&'a Path, &'a str, Option<&'a str>);

struct ParsedFile<'a> {
    plain: &'a PlainFile,
    root: Json<'a>,
    source: Rc<SchemaFile>,
}

impl<'a> Inliner<'a> {
    /// `files` pairs each file with its name in messages.
    pub fn new(files: impl Iterator<Item = (&'a PlainFile, &'a str)>, index: &'a ImportIndex<'a>) -> Inliner<'a> {
        let avro = files.filter(|(plain, _)| plain.body.schema_type == SchemaType::Avro);
        let files = avro.map(|(plain, name)| (plain.key(), AvroFile { plain, name, parsed: OnceCell::new() }));
        Inliner { index, files: files.collect() }
    }

    /// None unless it is Avro, and valid JSON.
    fn parsed(&self, plain: &'a PlainFile) -> Option<&ParsedFile<'a>> {
        let file = self.files.get(&plain.key())?;
        let parse = || {
            let SchemaBody { text, original, .. } = &*file.plain.body;
            let source = SchemaFile { name: file.name.to_owned(), text: text.clone(), original: original.clone() };
            Some(ParsedFile { plain: file.plain, root: Json::read(text).ok()?, source: Rc::new(source) })
        };
        file.parsed.get_or_init(parse).as_ref()
    }

    /// Returns None if the file uses no type of another file. Unknown names are left for the parser to report.
    pub fn inline(&self, plain: &'a PlainFile) -> Result<Option<Inlined>, InlineError> {
        let Some(file) = self.parsed(plain) else { return Ok(None) };
        let mut writer = Writer {
            inliner: self,
            text: String::new(),
            parts: Vec::new(),
            written: HashMap::new(),
            inputs: HashSet::new(),
            definitions: HashMap::new(),
            whole_files: HashMap::new(),
        };
        let mut cursor = Cursor { file, offset: 0 };
        writer.visit(&mut cursor, &file.root, "", 0)?;
        writer.copy_until(&mut cursor, plain.body.text.len());
        writer.inputs.remove(&*plain.path);
        if writer.inputs.is_empty() {
            return Ok(None);
        }
        let body = SchemaBody::new(SchemaType::Avro, &writer.text, Some(OriginalText::Inlined(writer.parts.into())));
        Ok(Some(Inlined { body: Rc::new(body), inputs: writer.inputs.into_iter().map(Path::to_owned).collect() }))
    }

    /// Finds the file that defines a name which `from` uses.
    fn definer<'i>(&'i self, from: &'i ParsedFile<'a>, name: &str) -> Result<Option<&'i ParsedFile<'a>>, String> {
        if from.plain.body.defines.contains(name) {
            return Ok(Some(from));
        }
        Ok(self.index.unique_definer(from.plain, name)?.and_then(|plain| self.parsed(plain)))
    }
}

/// Writes the `shared` Avro texts into `text`. None if that fails, as for an ambiguous name.
pub fn inline_texts<'t>(text: &'t str, shared: impl Iterator<Item = &'t str>) -> Option<Rc<str>> {
    let file = |(position, text): (usize, &str)| {
        let body = Rc::new(SchemaBody::new(SchemaType::Avro, text, None));
        PlainFile { path: format!("/{position}").into(), name: format!("/{position}"), part: None, body }
    };
    let files: Vec<_> = [text].into_iter().chain(shared).enumerate().map(file).collect();
    let index = ImportIndex::new(&Vec::from_iter(&files), &[]);
    let main = files.first()?;
    let inlined = Inliner::new(files.iter().map(|file| (file, &*file.name)), &index).inline(main).ok()?;
    Some(inlined.map_or_else(|| main.body.text.clone(), |inlined| inlined.body.text.clone()))
}

/// The first byte of a file that has been neither copied nor skipped.
struct Cursor<'i, 'a> {
    file: &'i ParsedFile<'a>,
    offset: usize,
}

struct Writer<'i, 'a> {
    inliner: &'i Inliner<'a>,
    text: String,
    parts: Vec<CopiedPart>,
    /// The definition that was written for each name.
    written: HashMap<String, &'i Json<'a>>,
    inputs: HashSet<&'a Path>,
    /// The named types of each file that was used.
    definitions: HashMap<FileKey<'a>, HashMap<String, &'i Json<'a>>>,
    /// The file of each written type that has a file of its own.
    whole_files: HashMap<String, &'a PlainFile>,
}

impl<'i, 'a> Writer<'i, 'a> {
    fn copy_until(&mut self, cursor: &mut Cursor<'i, 'a>, end: usize) {
        let file = cursor.file.source.clone();
        self.parts.push(CopiedPart { start: self.text.len(), file, offset_in_file: cursor.offset });
        self.text += cursor.file.source.text.get(cursor.offset..end).unwrap_or_default();
        cursor.offset = end;
    }

    /// Copies the text before a node, and leaves the node out.
    fn skip(&mut self, cursor: &mut Cursor<'i, 'a>, node: &Json) {
        self.copy_until(cursor, node.span().start);
        cursor.offset = node.span().end;
    }

    /// Handles a type that stands in `namespace`.
    fn visit(
        &mut self,
        cursor: &mut Cursor<'i, 'a>,
        node: &'i Json<'a>,
        namespace: &str,
        depth: usize,
    ) -> Result<(), InlineError> {
        if depth > MAX_DEPTH {
            return Err(InlineError::TooDeep);
        }
        let Some(name) = defined_avro_name(node, namespace) else {
            return match used_avro_name(node) {
                Some(name) => self.visit_use(cursor, node, &full_avro_name(namespace, name), namespace, depth),
                None => inner_types(node).try_for_each(|inner| self.visit(cursor, inner, namespace, depth + 1)),
            };
        };
        // Another file has used this type first.
        if self.written.get(&name).is_some_and(|written| std::ptr::eq(*written, node)) {
            self.skip(cursor, node);
            self.text += &serde_json::Value::from(name).to_string();
            return Ok(());
        }
        self.visit_definition(cursor, node, &name, depth)
    }

    fn visit_definition(
        &mut self,
        cursor: &mut Cursor<'i, 'a>,
        node: &'i Json<'a>,
        name: &str,
        depth: usize,
    ) -> Result<(), InlineError> {
        self.written.entry(name.to_owned()).or_insert(node);
        inner_types(node).try_for_each(|inner| self.visit(cursor, inner, namespace_of(name), depth + 1))
    }

    /// Replaces the first use of a name with its definition.
    fn visit_use(
        &mut self,
        cursor: &mut Cursor<'i, 'a>,
        node: &Json,
        name: &str,
        namespace: &str,
        depth: usize,
    ) -> Result<(), InlineError> {
        let Some(file) = self.inliner.definer(cursor.file, name).map_err(InlineError::Ambiguous)? else {
            return Ok(());
        };
        if file.plain.body.record.as_deref() == Some(name) {
            let first = *self.whole_files.entry(name.to_owned()).or_insert(file.plain);
            ambiguity(name, &[first, file.plain]).map_or(Ok(()), |why| Err(InlineError::Ambiguous(why)))?;
        }
        if self.written.contains_key(name) {
            return Ok(());
        }
        let definitions = self.definitions.entry(file.plain.key()).or_insert_with(|| {
            let mut all = HashMap::new();
            collect_definitions(&file.root, "", &mut all);
            all
        });
        let Some(definition) = definitions.get(name).copied() else { return Ok(()) };
        self.skip(cursor, node);
        self.inputs.insert(&file.plain.path);

        let span = definition.span();
        // Before it is copied, because hundreds of files may use it.
        if self.text.len() + span.len() > MAX_MIB << 20 {
            return Err(InlineError::TooLarge(name.to_owned()));
        }
        let mut inner = Cursor { file, offset: span.start };
        // It would otherwise take the namespace of its new place.
        if defined_avro_name(definition, namespace).as_deref() != Some(name) {
            self.copy_until(&mut inner, span.start + "{".len());
            self.text += &format!(r#""namespace": {}, "#, serde_json::Value::from(namespace_of(name)));
        }
        self.visit_definition(&mut inner, definition, name, depth)?;
        self.copy_until(&mut inner, span.end);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;

    fn record(name: &str, types: &[Value]) -> Value {
        let fields = types.iter().enumerate().map(|(at, field)| json!({"name": format!("f{at}"), "type": field}));
        json!({"type": "record", "name": name, "fields": Vec::from_iter(fields)})
    }

    fn unit(name: &str) -> Value {
        json!({"type": "enum", "name": name, "symbols": ["A"]})
    }

    fn in_namespace(namespace: &str, mut definition: Value) -> Value {
        definition["namespace"] = namespace.into();
        definition
    }

    /// Inlines the first schema.
    fn inlined(schemas: &[Value]) -> Result<Option<Value>, InlineError> {
        let file = |(at, schema): (usize, &Value)| {
            let body = Rc::new(SchemaBody::new(SchemaType::Avro, &format!("{schema:#}"), None));
            PlainFile { path: format!("/{at}.avsc").into(), name: format!("{at}.avsc"), part: None, body }
        };
        let files: Vec<_> = schemas.iter().enumerate().map(file).collect();
        let index = ImportIndex::new(&Vec::from_iter(&files), &[]);
        let result = Inliner::new(files.iter().map(|file| (file, &*file.name)), &index).inline(&files[0])?;
        Ok(result.map(|result| result.body.text.parse().unwrap()))
    }

    #[rstest]
    #[case::only_the_first_use(
        [record("O", &[json!(["null", "E"]), json!("E")]), unit("E")],
        record("O", &[json!(["null", unit("E")]), json!("E")])
    )]
    #[case::in_a_map_of_arrays(
        [record("O", &[json!({"type": "map", "values": {"type": "array", "items": {"type": "E"}}})]), unit("E")],
        record("O", &[json!({"type": "map", "values": {"type": "array", "items": unit("E")}})])
    )]
    #[case::type_that_uses_another(
        [record("O", &[json!("M"), json!("E")]), record("M", &[json!("E")]), unit("E")],
        record("O", &[record("M", &[unit("E")]), json!("E")])
    )]
    #[case::nested_type_before_its_parent(
        [record("a.O", &[json!("b.E"), json!("b.M")]), record("b.M", &[unit("E")])],
        record("a.O", &[in_namespace("b", unit("E")), record("b.M", &[json!("b.E")])])
    )]
    #[case::same_namespace(
        [record("a.O", &[json!("E")]), in_namespace("a", unit("E"))],
        record("a.O", &[in_namespace("a", unit("E"))])
    )]
    #[case::files_that_use_each_other(
        [record("O", &[json!("M")]), record("M", &[json!(["null", "O"])])],
        record("O", &[record("M", &[json!(["null", "O"])])])
    )]
    #[case::unknown_name_stays(
        [record("O", &[json!("X"), json!("E")]), unit("E")],
        record("O", &[json!("X"), unit("E")])
    )]
    fn shared_types_are_written_out<const N: usize>(#[case] files: [Value; N], #[case] expected: Value) {
        assert_eq!(inlined(&files), Ok(Some(expected)));
    }

    #[test]
    fn self_contained_file_is_left_alone() {
        assert_eq!(inlined(&[record("O", &[unit("E"), json!("E")]), unit("E")]), Ok(None));
    }

    #[test]
    fn ambiguous_name_is_an_error() {
        let error = inlined(&[record("O", &[json!("E")]), unit("E"), record("E", &[])]).unwrap_err();
        assert!(error.to_string().contains("is defined in both"), "{error}");
    }

    #[test]
    fn long_chain_of_files_is_refused() {
        let chain: Vec<_> = (0..200).map(|at| record(&format!("R{at}"), &[json!(format!("R{}", at + 1))])).collect();
        assert!(inlined(&chain).unwrap_err().to_string().contains("deeper than 100 levels"));
    }
}
