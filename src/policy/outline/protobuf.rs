//! The outline of a Protobuf schema.

use std::collections::HashSet;
use std::ops::Range;

use super::item::{Item, ItemKind, Outline, Root, Size};
use crate::policy::version::Version;
use crate::schema::Reading;
use crate::schema::protobuf::annotations::{Comments, FieldMeta};
use crate::schema::protobuf::{Body, Definition, Field, File, Message, Schema, Target, TypeId, is_well_known, parse};

pub fn outline(version: &Version) -> Result<Outline, String> {
    let schema = parse(&version.text, &version.references(), Reading::Stored).map_err(|error| error.to_string())?;
    let imports =
        version.imports.iter().enumerate().filter(|(_, import)| import.text.is_some()).map(|(at, _)| Some(at));
    let files = [schema.main()].into_iter().chain(schema.references()).zip([None].into_iter().chain(imports));
    let sources: Vec<_> =
        files.map(|(file, import)| ProtoFile { file, import, comments: Comments::of(&file.text) }).collect();
    let (mut outline, mut size) = (Outline::default(), Size::default());
    for definition in used_types(&schema).into_iter().map(|id| schema.get(id)) {
        let source = &sources[definition.file];
        let item = source.type_item(definition);
        let fields: Vec<_> = message_of(definition).into_iter().flat_map(fields_of).collect();
        size.add(item.path.len(), fields.len() + 1)?;
        outline.items.extend(fields.into_iter().map(|field| source.field_item(&item, field)));
        outline.items.push(item);
    }
    let (package, extensions) = (&schema.main().package, &schema.main().extensions);
    size.add(package.len(), extensions.len())?;
    let package = Item { path: package.to_string(), ..Item::default() };
    outline.items.extend(extensions.iter().map(|extension| sources[0].field_item(&package, &extension.field)));
    // Serializers and connectors take the first message by default.
    let mut top_level = schema.main().types.iter().map(|id| schema.get(*id));
    if let Some((first, message)) = top_level.find_map(|definition| Some((definition, message_of(definition)?))) {
        let field_names = message.all_fields().map(|field| field.name.to_string()).collect();
        outline.roots.push(Root { item: sources[0].type_item(first), field_names });
    }
    Ok(outline)
}

/// The types of the own file, and the imported ones that they use. Well-known types are nobody's to change.
fn used_types(schema: &Schema) -> Vec<TypeId> {
    let mut all: Vec<_> = schema.ids().filter(|id| schema.declares(schema.get(*id))).collect();
    let (mut seen, mut at) = (all.iter().copied().collect::<HashSet<_>>(), 0);
    while let Some(id) = all.get(at) {
        at += 1;
        for field in message_of(schema.get(*id)).into_iter().flat_map(fields_of) {
            if let Some(Target::Declared(used)) = field.field_type.target()
                && seen.insert(used)
                && !is_well_known(&full_name(schema.file(schema.get(used)), schema.get(used)))
            {
                all.push(used);
            }
        }
    }
    all
}

pub fn message_of(definition: &Definition) -> Option<&Message> {
    if let Body::Message(message) = &definition.body { Some(message) } else { None }
}

fn fields_of(message: &Message) -> impl Iterator<Item = &Field> {
    message.all_fields().chain(message.groups.iter().flat_map(|group| &group.fields))
}

pub fn full_name(file: &File, definition: &Definition) -> String {
    let separator = if file.package.is_empty() { "" } else { "." };
    [&file.package, separator, &definition.local_name].concat()
}

struct ProtoFile<'a> {
    file: &'a File,
    import: Option<usize>,
    comments: Comments<'a>,
}

impl ProtoFile<'_> {
    /// The operator reads an import from the registry, which may have dropped its comments. So none are required there.
    fn is_documented(&self, declaration: &Range<usize>) -> bool {
        self.import.is_some() || self.comments.describe(declaration)
    }

    fn type_item(&self, definition: &Definition) -> Item {
        Item {
            kind: if message_of(definition).is_some() { ItemKind::Message } else { ItemKind::Enum },
            path: full_name(self.file, definition),
            type_names: Some([definition.local_name.to_string()].into()),
            import: self.import,
            offset: definition.span.start,
            name: definition.local_name.to_string(),
            is_documented: self.is_documented(&definition.span),
            // The first value is the default.
            has_default: true,
            ..Item::default()
        }
    }

    fn field_item(&self, owner: &Item, field: &Field) -> Item {
        let FieldMeta { has_doc, tags } = FieldMeta::of(&self.file.text[field.span.clone()]);
        Item {
            kind: ItemKind::Field,
            path: [&owner.path, ".", &field.name].concat().trim_start_matches('.').to_owned(),
            type_names: owner.type_names.clone(),
            import: self.import,
            offset: field.span.start,
            name: field.name.to_string(),
            is_documented: has_doc || self.is_documented(&field.span),
            tags,
            ..Item::default()
        }
    }
}
