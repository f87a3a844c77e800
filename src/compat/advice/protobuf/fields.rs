//! Compares the names, labels, presence and types of fields with the same number.

use std::collections::{HashMap, HashSet};

use super::{Adviser, Slot, Slots};
use crate::codes::Audience;
use crate::codes::Code;
use crate::compat::advice::messages::listed;
use crate::compat::advice::model::Advice;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::names::{is_similar_name, json_name};
use crate::compat::decoding::protobuf::types::{ResolvedType, data_loss};
use crate::compat::model::direction::Direction;
use crate::schema::protobuf::{Field, FieldType, Label, Message, Oneof, Scalar};

/// The new and old field with one number.
pub(super) struct FieldPair<'a> {
    pub path: String,
    /// The field's description, such as `field "M.x"`.
    pub element: String,
    /// The name of its message.
    parent: &'a str,
    pub new: &'a Field,
    pub old: &'a Field,
    new_oneof: Option<&'a Oneof>,
    old_oneof: Option<&'a Oneof>,
    /// Whether `Code::NumberReused` was already reported for the number.
    is_reused: bool,
    /// Whether either field has another number in the other schema, which is a loss by itself.
    is_renumbered: bool,
}

impl FieldPair<'_> {
    pub(super) fn misread(&self, readers: impl Into<Breaks>) -> Misread {
        let readers = if self.is_renumbered { Breaks::NOBODY } else { readers.into() };
        Misread::of(format!("{}.{}", self.parent, self.new.name), state_of(self.new), readers)
    }
}

/// What decides how a field's values are read: its number, label and type.
pub(super) fn state_of(field: &Field) -> String {
    let label = field.label.filter(|label| *label != Label::Optional).map_or("", Label::spelling);
    format!("{} {label} {}", field.number, spelled(&field.field_type))
}

fn spelled(field_type: &FieldType) -> String {
    match field_type {
        FieldType::Scalar(scalar) => scalar.keyword().to_owned(),
        FieldType::Named(named) => named.written.rsplit('.').next().unwrap_or_default().to_owned(),
        FieldType::Map(entry) => format!("map<{}, {}>", spelled(&entry.0), spelled(&entry.1)),
    }
}

impl<'a> Adviser<'a> {
    pub(super) fn compare_fields(&mut self, path: &str, message: &str, new: &Slots<'a>, old: &Slots<'a>) {
        let mut numbers: Vec<i32> = new.keys().filter(|number| old.contains_key(number)).copied().collect();
        numbers.sort_unstable();
        let names = |slots: &Slots<'a>| slots.values().map(Slot::name).collect::<HashSet<&str>>();
        let (names, old_names) = (names(new), names(old));
        for number in numbers {
            if self.charge_name(path, message) {
                return;
            }
            let path = format!("{path}/{number}");
            match (&new[&number], &old[&number]) {
                (Slot::Field { field, oneof }, Slot::Field { field: before, oneof: old_oneof }) => {
                    let element = format!("field \"{message}.{}\"", field.name);
                    let (new_oneof, old_oneof) = (*oneof, *old_oneof);
                    let is_reused = false;
                    let is_known = names.contains(&*before.name) || old_names.contains(&*field.name);
                    let is_renumbered = is_known && field.name != before.name;
                    let mut pair = FieldPair {
                        path,
                        element,
                        parent: message,
                        new: field,
                        old: before,
                        new_oneof,
                        old_oneof,
                        is_reused,
                        is_renumbered,
                    };
                    // A name that both schemas have is either unchanged or renumbered, which is reported separately.
                    if !is_known {
                        pair.is_reused = !self.report_name_change(message, &pair);
                    }
                    self.json_name(&pair);
                    self.compare_field(&pair);
                }
                (after, before) => self.compare_groups(&path, message, after, before),
            }
        }
    }

    fn compare_field(&mut self, pair: &FieldPair<'_>) {
        let (is, was) =
            (ResolvedType::of(&pair.new.field_type, self.new), ResolvedType::of(&pair.old.field_type, self.old));
        // Cardinality, presence and defaults matter only between wire-compatible types.
        if is.is_wire_compatible(&was) {
            self.cardinality(pair);
            self.presence(pair);
            self.compare_defaults(pair);
        }
        self.required(pair);
        self.required_enum(pair);
        self.compare_types(pair, &pair.element, &pair.new.field_type, &pair.old.field_type);
        self.check_same_named_type(&pair.path, &pair.element, [pair.new, pair.old], || pair.misread(Breaks::BOTH));
    }

    /// Reports a changed field name. Returns true for `Code::Renamed`: the types are compatible, and the names are
    /// similar or the JSON name is unchanged. Anything else is `Code::NumberReused`.
    fn report_name_change(&mut self, message: &str, pair: &FieldPair<'_>) -> bool {
        let FieldPair { path, element, new, old, .. } = pair;
        let version = &self.version;
        let (is, was) = (ResolvedType::of(&new.field_type, self.new), ResolvedType::of(&old.field_type, self.old));
        let keeps_json = json_name(new) == json_name(old);
        if !is.is_readable_as(&was) || !keeps_json && !is_similar_name(&new.name, &old.name) {
            let has_same_type = is.describe() == was.describe();
            let describe = |field_type: &ResolvedType, name: &str| match has_same_type {
                true => format!("\"{name}\""),
                false => format!("{} \"{name}\"", field_type.describe()),
            };
            let (now, before) = (describe(&is, &new.name), describe(&was, &old.name));
            // With the same type or a wider one, it is most often only a rename.
            let has_scalar = [is, was].iter().any(|resolved| matches!(resolved, ResolvedType::Scalar(_)));
            let misread = (has_scalar && !has_same_type && !is_widened(&was, &is)).then(|| pair.misread(Breaks::BOTH));
            if is.is_wire_compatible(&was) {
                self.report_number_reused(
                    path.clone(),
                    (new.number, &format!("message \"{message}\"")),
                    [&now, &before],
                    [&new.name, &old.name],
                    misread,
                );
                return false;
            }
            let text = format!(
                "number {} of message \"{message}\" changed from {before} to {now} since {version}; the wire \
                 formats differ",
                new.number
            );
            let remedy =
                format!("give \"{}\" an unused number, and reserve {} and \"{}\"", new.name, new.number, old.name);
            self.report_misread(Code::NumberReused, path.clone(), text, remedy, misread);
            return false;
        }
        let (json, set) = match keeps_json {
            true => ("", String::new()),
            false => ("JSON, ", format!("set json_name = \"{}\" and ", json_name(old))),
        };
        let message = format!(
            "{element} was renamed from \"{}\" since {version}; the wire format is unchanged, but {json}field \
             masks and generated code depend on the name",
            old.name
        );
        let remedy = format!("keep the name \"{}\", or {set}update the code with this schema", old.name);
        self.report(Code::Renamed, path.clone(), message, remedy);
        true
    }

    /// Reports `Code::NumberReused` for a number whose new name may have a different meaning.
    pub(super) fn report_number_reused(
        &mut self,
        path: String,
        (number, inside): (i32, &str),
        [is, was]: [&str; 2],
        [name, old_name]: [&str; 2],
        misread: Option<Misread>,
    ) {
        let message = format!(
            "number {number} of {inside} changed from {was} to {is} since {}, and each side reads the other's values",
            self.version
        );
        // An enum needs a zero value, so 0 cannot be reserved.
        let rest = if number == 0 {
            format!("keep \"{old_name}\" as 0")
        } else {
            format!("reserve {number} and \"{old_name}\"")
        };
        let remedy = format!("unless this is only a rename, give \"{name}\" an unused number and {rest}");
        self.report_misread(Code::NumberReused, path, message, remedy, misread);
    }

    /// Reports a changed JSON name on a field that was not renamed. JSON parsers also accept the field name.
    fn json_name(&mut self, pair: &FieldPair<'_>) {
        let FieldPair { path, element, new, old, .. } = pair;
        let (is, was, version) = (json_name(new), json_name(old), &self.version);
        if new.name != old.name || is == was {
            return;
        }
        let who = match (*was == *new.name, *is == *old.name) {
            (true, _) => format!("readers using {version} do not find it in new JSON data"),
            (_, true) => format!("new readers do not find it in JSON written with {version}"),
            _ => "neither version finds it in the other's JSON".to_owned(),
        };
        let message = format!("the JSON name of {element} changed from \"{was}\" to \"{is}\"; {who}");
        let remedy = match old.json_name() {
            Some(written) => format!("keep json_name = \"{written}\""),
            None => "remove json_name".to_owned(),
        };
        // An author who sets json_name wants that name.
        let renamed = Advice::new(Code::Renamed, path.clone(), message, Some(remedy.into()));
        self.collector.push(Advice { audience: Audience::JsonReaders, ..renamed });
    }

    /// Whether the registry compares the labels. It does only for numeric fields with explicit labels on both sides.
    fn registry_compares_labels(&self, pair: &FieldPair<'_>) -> bool {
        let resolved = ResolvedType::of(&pair.new.field_type, self.new);
        pair.new.label.is_some() && pair.old.label.is_some() && resolved.is_number()
    }

    /// Reports `Code::CardinalityChanged`. The registry ignores labels on message fields and labels that only one side
    /// has.
    fn cardinality(&mut self, pair: &FieldPair<'_>) {
        let FieldPair { path, element, new, old, .. } = pair;
        let is_map = |field: &Field| matches!(field.field_type, FieldType::Map(_));
        let (is, was) = (new.label == Some(Label::Repeated), old.label == Some(Label::Repeated));
        if is == was || is_map(new) || is_map(old) || self.registry_compares_labels(pair) {
            return;
        }
        let (message, remedy) = self.cardinality_message(element, new, old);
        self.report_misread(
            Code::CardinalityChanged,
            path.clone(),
            message,
            remedy,
            Some(pair.misread(singular_readers(is))),
        );
    }

    /// Returns the message and remedy for a change between singular and repeated, and records the broken direction.
    pub(super) fn cardinality_message(&mut self, element: &str, new: &Field, old: &Field) -> (String, String) {
        let version = &self.version;
        let seen = |many: &Field, resolved: &ResolvedType<'_>, values: &str| match resolved {
            // Parsers of a singular number skip a packed value or reject the message.
            _ if resolved.is_number() && many.is_packed => {
                format!("see none of {values}, because they are packed")
            }
            ResolvedType::Message(_) => format!("see {values} merged into one"),
            _ => format!("see only the last of {values}"),
        };
        if new.label == Some(Label::Repeated) {
            let resolved = ResolvedType::of(&new.field_type, self.new);
            let message = format!(
                "{element} changed from singular to repeated; readers using {version} {}",
                seen(new, &resolved, "its values")
            );
            let first = if resolved.is_number() && new.is_packed { "any" } else { "more than one" };
            self.breaks.add(Direction::Forward.into());
            return (message, format!("upgrade all readers before writing {first} value"));
        }
        let message = format!(
            "{element} changed from repeated to singular; new readers {}",
            seen(old, &ResolvedType::of(&old.field_type, self.old), &format!("the values written with {version}"))
        );
        self.breaks.add(Direction::Backward.into());
        (message, "keep it repeated and add a new field for the single value".to_owned())
    }

    /// Reports `Code::RequiredChanged`, unless the registry compares the labels itself.
    fn required(&mut self, pair: &FieldPair<'_>) {
        let FieldPair { path, element, new, old, .. } = pair;
        let (is, was) = (new.label == Some(Label::Required), old.label == Some(Label::Required));
        if is == was || self.registry_compares_labels(pair) {
            return;
        }
        let direction = if is { Direction::Backward } else { Direction::Forward };
        self.breaks.add(direction.into());
        let version = &self.version;
        let (message, remedy) = if is {
            (
                format!("{element} became required; new readers reject data written with {version} that omits it"),
                "do not make it required; that cannot be undone safely",
            )
        } else {
            (
                format!("{element} is no longer required; readers using {version} reject new data that omits it"),
                "keep writing it until all readers are upgraded",
            )
        };
        self.report_misread(
            Code::RequiredChanged,
            path.clone(),
            message,
            remedy.to_owned(),
            Some(pair.misread(direction)),
        );
    }

    /// Records a field that no longer distinguishes unset from zero.
    fn presence(&mut self, pair: &FieldPair<'_>) {
        let is_plain = |field: &Field, of| {
            let resolved = ResolvedType::of(&field.field_type, of);
            matches!(resolved, ResolvedType::Scalar(_) | ResolvedType::Enum(..)) && field.label != Some(Label::Repeated)
        };
        if !is_plain(pair.new, self.new) || !is_plain(pair.old, self.old) {
            return;
        }
        let has_presence = |field: &Field, oneof: Option<&Oneof>| field.label.is_some() || oneof.is_some();
        if has_presence(pair.old, pair.old_oneof) && !has_presence(pair.new, pair.new_oneof) {
            self.presence.push((pair.path.clone(), pair.element.clone()));
        }
    }

    /// Reports `Code::PresenceDropped` for each recorded field, or once if the whole file moved to proto3.
    pub(super) fn presence_dropped(&mut self) {
        let fields = std::mem::take(&mut self.presence);
        let is_of_file = self.new.main().proto3 != self.old.main().proto3 && fields.len() > 1;
        let version = self.version.clone();
        let lost = |elements: &str, verb: &str, do_so: &str| {
            format!("{elements} no longer {verb} unset from 0, false or empty, as {do_so} in {version}")
        };
        if is_of_file {
            let elements: Vec<&str> = fields.iter().map(|(_, element)| &**element).collect();
            let message = lost(&listed(&elements), "distinguish", "they did");
            let remedy = "mark fields optional if their absence is meaningful".to_owned();
            return self.report(Code::PresenceDropped, "#/".to_owned(), message, remedy);
        }
        for (path, element) in fields {
            let message = lost(&element, "distinguishes", "it did");
            let remedy = "mark it optional if its absence is meaningful".to_owned();
            self.report(Code::PresenceDropped, path, message, remedy);
        }
    }

    /// Describes the data loss when `from` is read as `to`.
    fn cached_data_loss(&mut self, from: &ResolvedType<'_>, to: &ResolvedType<'_>) -> Option<String> {
        self.enum_reading(to, from).map_or_else(|| data_loss(from, to), |reading| reading.loss.clone())
    }

    /// Reports `Code::ValuesMayNotFit` and `Code::WireTypeChanged`. Compares map keys and values separately.
    fn compare_types(&mut self, pair: &FieldPair<'_>, element: &str, new: &FieldType, old: &FieldType) {
        let (is, was) = (ResolvedType::of(new, self.new), ResolvedType::of(old, self.old));
        if let (ResolvedType::Map(key, value), ResolvedType::Map(old_key, old_value)) = (&is, &was) {
            self.compare_types(pair, &format!("the key of {element}"), key, old_key);
            return self.compare_types(pair, &format!("the value of {element}"), value, old_value);
        }
        let is_scalar = !matches!(is, ResolvedType::Message(..) | ResolvedType::Map(..));
        if !is_scalar || is.is_same(&was) || !is.is_wire_compatible(&was) {
            return;
        }
        let path = &pair.path;
        let (new_type, old_type, version) = (is.describe(), was.describe(), self.version.clone());
        let (backward, forward) = (self.cached_data_loss(&was, &is), self.cached_data_loss(&is, &was));
        let readers = Breaks { backward: backward.is_some(), forward: forward.is_some() };
        self.breaks.add(readers);
        let backward = backward.filter(|_| self.change.promises(Direction::Backward));
        let forward = forward.filter(|_| self.change.promises(Direction::Forward));
        let text = match (backward, forward) {
            (Some(why), _) => Some(format!("when reading data written with {version}, {why}")),
            (None, Some(why)) => Some(format!("when readers using {version} read new data, {why}")),
            (None, None) => None,
        };
        if let Some(text) = text {
            let message = format!("{element} changed from {old_type} to {new_type}; {text}");
            let remedy = format!("keep type {old_type} and add a new field for {new_type}");
            let misread = self.misread_of_retyped(pair, (new, old), readers);
            self.report_misread(Code::ValuesMayNotFit, path.clone(), message, remedy, Some(misread));
        }
        if pair.is_reused {
            return;
        }
        let message = format!(
            "{element} changed from {old_type} to {new_type} since {version}; the wire format is the same, but \
             generated code and possibly JSON differ"
        );
        let remedy = "update the code with this schema".to_owned();
        self.report(Code::WireTypeChanged, path.clone(), message, remedy);
    }

    /// Reports `Code::Renamed` for oneofs that kept their fields under a new name.
    pub(super) fn compare_oneofs(&mut self, path: &str, message: &str, new: &'a Message, old: &'a Message) {
        let names = |message: &'a Message| message.oneofs.iter().map(|oneof| &*oneof.name).collect::<HashSet<&str>>();
        let (names, old_names) = (names(new), names(old));
        let members = |oneof: &'a Oneof| oneof.fields.iter().map(move |field| (field.number, oneof));
        let owners: HashMap<i32, &Oneof> = old.oneofs.iter().flat_map(members).collect();
        for after in new.oneofs.iter().filter(|oneof| !old_names.contains(&*oneof.name)) {
            let before = predecessor_oneof(after, &owners).filter(|before| !names.contains(&*before.name));
            let Some(before) = before else { continue };
            if self.charge_name(path, message) {
                return;
            }
            let text = format!(
                "oneof \"{message}.{}\" was renamed to \"{}\" since {}; generated code depends on the name",
                before.name, after.name, self.version
            );
            let remedy = format!("keep the name \"{}\", or update the code with this schema", before.name);
            self.report(Code::Renamed, format!("{path}/{}", after.name), text, remedy);
        }
    }
}

/// Whether an integer has become one that holds all of its values.
fn is_widened(was: &ResolvedType<'_>, is: &ResolvedType<'_>) -> bool {
    use Scalar::{Int32, Int64, Sint32, Sint64, Uint32, Uint64};
    let (ResolvedType::Scalar(was), ResolvedType::Scalar(is)) = (was, is) else { return false };
    matches!((was, is), (Int32 | Uint32, Int64) | (Uint32, Uint64) | (Sint32, Sint64))
}

/// The readers that have the singular form of a field whose cardinality changed.
pub(super) fn singular_readers(is_now_repeated: bool) -> Direction {
    if is_now_repeated { Direction::Forward } else { Direction::Backward }
}

/// Finds the old oneof whose fields are all in `after`, provided that `after` has none from another oneof.
fn predecessor_oneof<'a>(after: &Oneof, owners: &HashMap<i32, &'a Oneof>) -> Option<&'a Oneof> {
    let owner = |number: i32| owners.get(&number).copied();
    let mut of_old = after.fields.iter().filter_map(|field| owner(field.number));
    let before = of_old.next()?;
    let is_only_it = of_old.all(|other| other.name == before.name);
    let now: HashSet<i32> = after.fields.iter().map(|field| field.number).collect();
    let is_all_of_it = before.fields.iter().all(|field| now.contains(&field.number));
    (is_only_it && is_all_of_it).then_some(before)
}
