//! The rules for tables. A table keeps every column that it ever had, by name.
//!
//! Each rule gets the column as the `previous` version has it. What that version did already does not count again.

use std::collections::{HashMap, HashSet, VecDeque};
use std::mem::{Discriminant, discriminant};

use super::columns::{Column, DataType, Place, Role};

/// The limit on the findings of one kind. Bounds memory.
const MAX_OF_A_KIND: usize = 100;

#[derive(Clone, Debug, PartialEq)]
pub enum Harm {
    TypeChanged {
        old: DataType,
        new: DataType,
        role: Role,
        was_removed: bool,
    },
    /// Only Delta is harmed.
    Widened {
        old: DataType,
        new: DataType,
        was_removed: bool,
    },
    RequiredRemoved,
    /// JSON Schema: a property that cannot be null is no longer required.
    MayBeAbsent,
    NullableElement,
    Renamed {
        new_name: String,
        is_guess: bool,
    },
    /// Avro: another type takes the position of a union's branch.
    BranchReplaced {
        new_name: String,
    },
    /// Protobuf: the field is now in this oneof, or in none.
    Moved {
        oneof: Option<String>,
    },
    /// A branch or a oneof has another position among its kind.
    Repositioned {
        role: Role,
        old: usize,
        new: usize,
    },
    Recursive,
    WithoutFields,
    WithoutType,
    DiffersOnlyInCase {
        other: String,
    },
}

#[derive(Debug)]
pub struct Finding {
    pub harm: Harm,
    /// The names from the root to the column, joined by dots.
    pub column: String,
    pub place: Place,
    /// The earlier version that has the column. Empty if the candidate alone does the harm.
    pub version: String,
    /// Whether the column returns to the type that it had first, which the table probably still has.
    pub is_undo: bool,
}

/// When a version was registered, relative to the previous one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Age {
    Older,
    Previous,
    /// Such as a version that was soft-deleted since.
    Later,
}

pub struct Rules {
    counts_old: bool,
    findings: Vec<Finding>,
    /// A declaration is reported once, however many columns and versions it affects.
    reported: HashMap<Discriminant<Harm>, HashSet<(Place, String)>>,
    /// The names above the current column.
    path: Vec<String>,
    version: String,
}

type ByName<'a> = HashMap<&'a str, &'a Column>;

fn by_name(parent: Option<&Column>) -> ByName<'_> {
    parent.iter().flat_map(|parent| &parent.children).map(|child| (&*child.name, child)).collect()
}

/// The roots of another version, by the names that their tables have in `own`. A renamed first message keeps its table.
fn same_roots<'a>(own: &'a [Column], others: &'a [Column]) -> ByName<'a> {
    let mut roots: ByName<'a> = others.iter().map(|root| (&*root.name, root)).collect();
    if let ([first, ..], [other_first, ..]) = (own, others)
        && own.iter().all(|root| root.name != other_first.name)
    {
        roots.entry(&first.name).or_insert(other_first);
    }
    roots
}

impl Rules {
    pub fn new(counts_old: bool) -> Rules {
        Rules { counts_old, findings: Vec::new(), reported: HashMap::new(), path: Vec::new(), version: String::new() }
    }

    pub fn into_findings(self) -> impl Iterator<Item = Finding> {
        self.findings.into_iter()
    }

    /// Applies the rules that need no earlier version.
    pub fn check_shapes(&mut self, new: &[Column], previous: &[Column]) {
        let previous = same_roots(new, if self.counts_old { &[] } else { previous });
        for root in new {
            let previous = previous.get(&*root.name).copied();
            // A new root without columns feeds no table. It is a marker, or a file of definitions for other schemas.
            if previous.is_some() || !root.children.is_empty() {
                self.start_at(root, new);
                self.check_shape(root, previous);
            }
        }
    }

    /// Compares with one earlier version. `previous` is empty if that is the previous version itself.
    pub fn compare(&mut self, new: &[Column], old: &[Column], version: &str, previous: &[Column], age: Age) {
        self.version = version.to_owned();
        let old = same_roots(new, old);
        let previous = same_roots(new, previous);
        for root in new {
            if let Some(old) = old.get(&*root.name) {
                self.start_at(root, new);
                self.compare_column(root, old, previous.get(&*root.name).copied(), age);
            }
        }
    }

    /// Only the columns of a further message need its name.
    fn start_at(&mut self, root: &Column, all: &[Column]) {
        self.path = if std::ptr::eq(root, &all[0]) { Vec::new() } else { vec![root.name.clone()] };
    }

    /// Reports the current column, or its child with this name.
    fn report(&mut self, child: Option<&str>, place: Place, harm: Harm) {
        let name = child.or(self.path.last().map(String::as_str)).unwrap_or_default();
        let reported = self.reported.entry(discriminant(&harm)).or_default();
        if reported.len() < MAX_OF_A_KIND && reported.insert((place, name.to_owned())) {
            let column = Vec::from_iter(self.path.iter().map(String::as_str).chain(child)).join(".");
            self.findings.push(Finding { harm, column, place, version: self.version.clone(), is_undo: false });
        }
    }

    fn check_shape(&mut self, new: &Column, previous: Option<&Column>) {
        let harm_of = |column: &Column| match column.data_type {
            DataType::Recursive => Some(Harm::Recursive),
            DataType::Undeclared => Some(Harm::WithoutType),
            DataType::Struct if column.children.is_empty() => Some(Harm::WithoutFields),
            _ => None,
        };
        if let Some(harm) = harm_of(new).filter(|harm| previous.and_then(harm_of).as_ref() != Some(harm)) {
            self.report(None, new.place, harm);
        }

        let in_previous = by_name(previous);
        let (kept, added): (Vec<_>, Vec<_>) =
            new.children.iter().partition(|child| in_previous.contains_key(&*child.name));
        let mut spellings: HashMap<_, _> = kept.iter().map(|child| (child.name.to_lowercase(), &child.name)).collect();
        for child in added {
            if let Some(other) = spellings.insert(child.name.to_lowercase(), &child.name) {
                self.report(Some(&child.name), child.place, Harm::DiffersOnlyInCase { other: other.clone() });
            }
        }
        for child in &new.children {
            self.path.push(child.name.clone());
            self.check_shape(child, in_previous.get(&*child.name).copied());
            self.path.pop();
        }
    }

    fn compare_column(&mut self, new: &Column, old: &Column, previous: Option<&Column>, age: Age) {
        if age == Age::Older && previous.is_some_and(|previous| previous.data_type != new.data_type) {
            // The oldest version is compared last, and so decides.
            let column = self.path.join(".");
            for finding in self.findings.iter_mut().filter(|finding| finding.column == column) {
                finding.is_undo = new.data_type == old.data_type;
            }
        }
        if new.data_type != old.data_type {
            let has_both = new.data_type.is_storable() && old.data_type.is_storable();
            if has_both && (previous.is_none() || self.counts_old) {
                self.report(None, new.place, type_change(new, old, age != Age::Previous && previous.is_none()));
            }
            return;
        }

        // The previous version has decided how the column's fields continue, unless it lacks the column.
        if previous.is_none() {
            self.check_nulls(new, old);
            self.check_names(new, old);
            self.check_positions(new, old);
        }
        let (in_old, in_previous) = (by_name(Some(old)), by_name(previous));
        let spellings: HashMap<_, _> =
            old.children.iter().map(|child| (child.name.to_lowercase(), &child.name)).collect();
        for child in &new.children {
            let previous = in_previous.get(&*child.name).copied();
            if let Some(old) = in_old.get(&*child.name) {
                self.path.push(child.name.clone());
                self.compare_column(child, old, previous, age);
                self.path.pop();
            } else if let Some(other) = spellings.get(&child.name.to_lowercase())
                && (previous.is_none() || self.counts_old)
            {
                self.report(Some(&child.name), child.place, Harm::DiffersOnlyInCase { other: (*other).clone() });
            }
        }
    }

    /// The Iceberg sink makes a column nullable if its field becomes so, but never an element.
    fn check_nulls(&mut self, new: &Column, old: &Column) {
        if new.role == Role::Element && new.is_nullable && !old.is_nullable {
            self.report(None, new.place, Harm::NullableElement);
        } else if new.may_be_absent && !old.may_be_absent && !new.is_nullable && !old.is_nullable {
            self.report(None, new.place, Harm::MayBeAbsent);
        }
    }

    /// Finds the fields that are removed, renamed or moved.
    fn check_names(&mut self, new: &Column, old: &Column) {
        if old.data_type != DataType::Struct {
            return;
        }
        let mut successors = Successors::new(new, old);
        let in_new = by_name(Some(new));
        for (old_oneof, field) in fields_of(old) {
            let path = old_oneof.map_or_else(|| field.name.clone(), |oneof| format!("{}.{}", oneof.name, field.name));
            let Some((oneof, successor)) = successors.of(field) else {
                if !field.is_nullable {
                    self.report(Some(&path), new.place, Harm::RequiredRemoved);
                } else if let Some(similar) = successors.guess(field) {
                    self.report(
                        Some(&path),
                        similar.place,
                        Harm::Renamed { new_name: similar.name.clone(), is_guess: true },
                    );
                }
                continue;
            };
            match (old_oneof, oneof) {
                (Some(old), Some(new)) if !in_new.contains_key(&*old.name) => {
                    self.report(
                        Some(&old.name),
                        new.place,
                        Harm::Renamed { new_name: new.name.clone(), is_guess: false },
                    );
                }
                _ if old_oneof.map(|oneof| &oneof.name) != oneof.map(|oneof| &oneof.name) => {
                    self.report(
                        Some(&path),
                        successor.place,
                        Harm::Moved { oneof: oneof.map(|oneof| oneof.name.clone()) },
                    );
                }
                // Another case is a finding of its own.
                _ if successor.name.to_lowercase() == field.name.to_lowercase() => {}
                _ => self.report(
                    Some(&path),
                    successor.place,
                    Harm::Renamed { new_name: successor.name.clone(), is_guess: false },
                ),
            }
        }
    }

    /// Sinks number the branches of a union, and the oneofs of a message.
    fn check_positions(&mut self, new: &Column, old: &Column) {
        let is_numbered = |child: &&Column| matches!(child.role, Role::Branch | Role::Oneof);
        let numbered: Vec<_> = new.children.iter().filter(is_numbered).collect();
        let positions: HashMap<_, _> =
            numbered.iter().enumerate().map(|(position, child)| (&child.name, position)).collect();
        let in_old = by_name(Some(old));
        for (position, child) in old.children.iter().filter(is_numbered).enumerate() {
            match (positions.get(&child.name), numbered.get(position)) {
                // The first one explains those after it.
                (Some(&moved), _) if moved != position => {
                    let harm = Harm::Repositioned { role: child.role, old: position, new: moved };
                    return self.report(Some(&child.name), numbered[moved].place, harm);
                }
                (None, Some(other)) if child.role == Role::Branch && !in_old.contains_key(&*other.name) => {
                    self.report(Some(&child.name), other.place, Harm::BranchReplaced { new_name: other.name.clone() });
                }
                _ => {}
            }
        }
    }
}

fn type_change(new: &Column, old: &Column, was_removed: bool) -> Harm {
    let (role, old, new) = (new.role, old.data_type.clone(), new.data_type.clone());
    // The Iceberg sink widens no element. It gives every decimal the largest precision from the start.
    let is_applied = role != Role::Element || matches!(old, DataType::Decimal { .. });
    if old.widens_to(&new) && is_applied {
        Harm::Widened { old, new, was_removed }
    } else {
        Harm::TypeChanged { old, new, role, was_removed }
    }
}

/// A field, after its oneof if it has one.
type Member<'a> = (Option<&'a Column>, &'a Column);

fn fields_of(parent: &Column) -> impl Iterator<Item = Member<'_>> {
    parent.children.iter().flat_map(|child| {
        let (oneof, fields) = match child.role {
            Role::Oneof => (Some(child), &child.children[..]),
            _ => (None, std::slice::from_ref(child)),
        };
        fields.iter().map(move |field| (oneof, field))
    })
}

/// A type, with the names and types directly inside it.
type Shape<'a> = (&'a DataType, Vec<(&'a str, &'a DataType)>);

fn shape_of(column: &Column) -> Shape<'_> {
    (&column.data_type, column.children.iter().map(|child| (&*child.name, &child.data_type)).collect())
}

/// Finds the field of a new struct that continues a field of an old one.
struct Successors<'a> {
    by_name_or_alias: HashMap<&'a str, Member<'a>>,
    by_number: HashMap<i32, Member<'a>>,
    /// The added fields that state no origin.
    added: HashMap<Shape<'a>, VecDeque<&'a Column>>,
}

impl<'a> Successors<'a> {
    fn new(new: &'a Column, old: &'a Column) -> Successors<'a> {
        let mut successors =
            Successors { by_name_or_alias: HashMap::new(), by_number: HashMap::new(), added: HashMap::new() };
        let in_old = by_name(Some(old));
        for member @ (_, field) in fields_of(new) {
            successors.by_name_or_alias.insert(&field.name, member);
            for alias in &field.aliases {
                successors.by_name_or_alias.entry(alias).or_insert(member);
            }
            if let Some(number) = field.number {
                successors.by_number.insert(number, member);
            } else if [&field.name].into_iter().chain(&field.aliases).all(|name| !in_old.contains_key(&**name)) {
                successors.added.entry(shape_of(field)).or_default().push_back(field);
            }
        }
        successors
    }

    fn of(&self, old: &Column) -> Option<Member<'a>> {
        self.by_name_or_alias.get(&*old.name).or_else(|| self.by_number.get(&old.number?)).copied()
    }

    /// An added field of the same type may be the old one under another name.
    fn guess(&mut self, old: &'a Column) -> Option<&'a Column> {
        let added = self.added.get_mut(&shape_of(old))?.pop_front()?;
        // Another case is a finding of its own.
        (added.name.to_lowercase() != old.name.to_lowercase()).then_some(added)
    }
}
