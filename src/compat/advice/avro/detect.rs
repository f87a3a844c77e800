//! Detects risky Avro changes that the verdict does not cover. [`super`] renders them as advice.

use std::collections::{HashMap, HashSet};

use super::lint::MAX_STEPS;
use super::misread::{self, name_at, name_of_field};
use super::positions::{Shift, first_shift};
use crate::codes::Code;
use crate::compat::advice::collector::{Collector, Measured};
use crate::compat::advice::model::Misread;
use crate::compat::check::avro::fast_path;
use crate::compat::check::avro::findings::{Findings, Path, PathId, Step};
use crate::compat::check::avro::rules::{self, Source};
use crate::compat::decoding::avro::logical::{LogicalTypeChange, describe_logical_type, logical_type_change};
use crate::compat::decoding::avro::promotion::{PromotionLoss, promotion_loss};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::explain::avro::renames::{MAX_LEFT, Renamed, renamed};
use crate::compat::explain::avro::{describe, element};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::names::are_opposite;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::units::changed_unit;
use crate::compat::model::work;
use crate::schema::avro::{DefaultFit, Enum, Field, Kind, Name, Primitive, Record, Schema, TypeId};
use crate::schema::json_text::equal_value;

/// A risky change, before rendering.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Risk {
    /// The advice code.
    pub(super) code: Code,
    /// Path in the new schema, in the Avro library's notation.
    pub(super) path: String,
    /// The affected element, its new value (`reader`) and its old value (`writer`). Values are field names, symbols,
    /// defaults or types.
    pub(super) operands: Operands,
    /// Additional data for the message.
    pub(super) detail: RiskDetail,
    pub(super) misread: Option<Misread>,
}

/// Extra data for a risk's message, beyond the element and its old and new values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RiskDetail {
    /// No additional data.
    Plain,
    /// The number of other types that moved between the same two namespaces.
    Moved(usize),
    /// A field was renamed with an alias. Old readers do not know the new name and use their default, which is the
    /// `reader` operand. Without one, they fail.
    NameUnknown,
    /// A logical type changed.
    LogicalType(LogicalTypeChange),
    /// Promoting a primitive may lose data in this direction.
    Loss(Direction),
    /// In this direction the writer lacks a field, and the reader's default for it is invalid.
    InvalidDefault(Direction),
    /// The default changed, and the old one is not a value of the field's new type.
    DefaultOfOtherType,
    /// A suspected field rename.
    Rename {
        /// Whether the similarity of the names indicates a rename.
        by_name: bool,
        /// Whether an alias alone would make the old field readable.
        is_readable: bool,
        /// Whether the new name has another unit, or is the opposite.
        changes_meaning: bool,
        /// Directions in which the registry rejects the change because the field is missing.
        rejected: Breaks,
        /// The number of further suspected renames that this risk stands for.
        others: usize,
    },
}

impl Measured for Risk {
    fn bytes(&self) -> usize {
        let fields: usize = self.misread.iter().flat_map(|misread| &misread.fields).map(String::len).sum();
        self.path.len() + self.operands.bytes() + fields
    }

    fn may_be_loss(&self) -> bool {
        self.misread.as_ref().is_some_and(|misread| misread.readers != Breaks::NOBODY)
    }
}

pub(super) struct Risks {
    /// In the order of the new schema.
    pub(super) all: Vec<Risk>,
    /// Whether a limit has ended the search.
    pub(super) is_cut: bool,
}

/// Maximum number of type pairs to visit.
const MAX_PAIRS: usize = 100_000;
/// Maximum number of union branch pairs to compare.
const MAX_BRANCH_PAIRS: usize = 1_000_000;
/// Size of the largest union that is searched for a renamed branch.
const MAX_RENAME_BRANCHES: usize = 8;

pub(super) fn risks(new: &Schema, old: &Schema) -> Risks {
    let (paths, seen, collector) = (Findings::default(), HashSet::new(), Collector::new());
    // `missed_breaks` reports alias conflicts.
    let renamed = old.seen_by(new, true).ok().flatten();
    let (old_as_read, names, old_names) = (renamed.as_ref().unwrap_or(old), new.full_names(), old.full_names());
    let (branch_pairs, budget, steps_left) = (0, Budget::default(), MAX_STEPS);
    let mut detector = RiskDetector {
        new,
        old,
        old_as_read,
        names,
        old_names,
        paths,
        seen,
        branch_pairs,
        budget,
        steps_left,
        collector,
    };
    let mut next = vec![(new.root(), old.root(), Path::START, Breaks::BOTH)];
    while let Some((new, old, place, readers)) = next.pop() {
        if detector.seen.len() == MAX_PAIRS || detector.collector.is_exhausted() {
            break;
        }
        if detector.seen.insert((new, old)) {
            work::count(1);
            let found = next.len();
            detector.visit((new, old), place, readers, &mut next);
            next[found..].reverse();
        }
    }
    let is_cut = detector.seen.len() == MAX_PAIRS
        || detector.branch_pairs > MAX_BRANCH_PAIRS
        || detector.budget.is_spent()
        || detector.collector.is_exhausted();
    Risks { all: merge_namespace_moves(detector.collector.into_vec()), is_cut }
}

/// Merges the risks of types that moved between the same namespaces into the first one.
fn merge_namespace_moves(all: Vec<Risk>) -> Vec<Risk> {
    let mut first = HashMap::new();
    let mut merged: Vec<Risk> = Vec::new();
    for risks in all {
        let moved = (risks.code == Code::FullNameChanged).then(|| namespaces(&risks.operands)).flatten();
        let Some(&at) = moved.as_ref().and_then(|moved| first.get(moved)) else {
            first.extend(moved.map(|moved| (moved, merged.len())));
            merged.push(risks);
            continue;
        };
        let Risk { detail, .. } = &mut merged[at];
        *detail = RiskDetail::Moved(if let RiskDetail::Moved(others) = *detail { others + 1 } else { 1 });
    }
    merged
}

/// Returns a type's new and old namespace, if its short name is unchanged.
fn namespaces(Operands { reader, writer, .. }: &Operands) -> Option<(String, String)> {
    let (now, before) = (Name::resolve(reader.literal(), ""), Name::resolve(writer.literal(), ""));
    (now.short() == before.short()).then(|| (now.namespace().to_owned(), before.namespace().to_owned()))
}

struct RiskDetector<'s> {
    new: &'s Schema,
    old: &'s Schema,
    /// The old schema with the new schema's aliases applied.
    old_as_read: &'s Schema,
    /// Full names of the types in the new schema.
    names: HashSet<&'s str>,
    old_names: HashSet<&'s str>,
    paths: Findings,
    seen: HashSet<(TypeId, TypeId)>,
    branch_pairs: usize,
    /// Work budget for rename detection and readability checks.
    budget: Budget,
    /// Remaining budget for validating defaults.
    steps_left: u32,
    collector: Collector<Risk>,
}

/// Pairs to visit: new type, old type, path, and the directions in which one is read as the other.
type PendingPairs = Vec<(TypeId, TypeId, Path, Breaks)>;

impl<'s> RiskDetector<'s> {
    fn visit(&mut self, (new, old): (TypeId, TypeId), place: Path, readers: Breaks, next: &mut PendingPairs) {
        let here = self.paths.keep(place);
        self.logical_type(new, old, here);
        match (self.new.kind(new), self.old.kind(old)) {
            (kind, other) if rules::are_unrelated(kind, other) => {}
            (Kind::Primitive(reader), Kind::Primitive(writer)) => self.promotion(*reader, *writer, readers, here),
            (Kind::Array(new), Kind::Array(old)) => next.push((*new, *old, here.then(Step::Items), Breaks::BOTH)),
            (Kind::Map(new), Kind::Map(old)) => next.push((*new, *old, here.then(Step::Values), Breaks::BOTH)),
            (Kind::Union(_), _) | (_, Kind::Union(_)) => self.union(new, old, here, next),
            (kind @ Kind::Record(record), other @ Kind::Record(old_record)) => {
                self.names(kind, other, here);
                self.fields((new, record), (old, old_record), here, next);
            }
            (kind @ Kind::Enum(symbols), other @ Kind::Enum(old_symbols)) => {
                self.names(kind, other, here);
                self.symbols(kind, symbols, old_symbols, here);
            }
            (kind @ Kind::Fixed(_), other @ Kind::Fixed(_)) => self.names(kind, other, here),
            _ => {}
        }
    }

    fn fields(
        &mut self,
        (id, new): (TypeId, &'s Record),
        (old_id, old): (TypeId, &'s Record),
        here: PathId,
        next: &mut PendingPairs,
    ) {
        for (at, field) in new.fields.iter().enumerate() {
            if self.collector.is_exhausted() {
                return;
            }
            match rules::source(field, old, at) {
                Source::At(found) => {
                    let old_field = &old.fields[found];
                    self.compare_defaults(field, old_field, new, here, at);
                    let (is_read, is_renamed) = (self.is_read(field, old_id, found), field.name != old_field.name);
                    if is_renamed && is_read {
                        self.report_field(
                            Code::NeedsAlias,
                            here,
                            at,
                            self.operands(field, new, &field.name, &old_field.name),
                        );
                    }
                    if is_renamed {
                        self.check_unknown_name((new, at), (old, found), here);
                    }
                    // The new schema's aliases do not apply to old readers.
                    let mut is_read_by_old = || {
                        let (one, other) = ((self.old, old_field.kind), (self.new, field.kind));
                        !is_renamed && !self.budget.is_spent() && fast_path::reads_type(one, other, &mut self.budget)
                    };
                    if is_read || is_read_by_old() {
                        let place = here.then(Step::Field { record: id, at: at as u32 });
                        next.push((field.kind, old_field.kind, place, Breaks::BOTH));
                    }
                }
                Source::Missing => self.check_invalid_default(Direction::Backward, (self.new, new, field), here),
                Source::Ambiguous(_) => {}
            }
        }
        for (at, field) in old.fields.iter().enumerate() {
            if matches!(rules::source(field, new, at), Source::Missing) {
                self.check_invalid_default(Direction::Forward, (self.old, old, field), here);
            }
        }
        let all = renamed((self.new, new), (self.old, old), &mut self.budget);
        self.check_renames(&all, (id, new), (old_id, old), here);
        self.check_positions(new, old, &all, here);
    }

    /// Detects `Code::RenameWithoutAlias`.
    fn check_renames(
        &mut self,
        all: &[Renamed],
        (id, new): (TypeId, &Record),
        (old_id, old): (TypeId, &Record),
        here: PathId,
    ) {
        if all.is_empty() {
            return;
        }
        let needed = self.required_record_alias(id, old_id);
        let by_field = || all.chunk_by(|one, next| one.at == next.at);
        // Many guesses are one decision, such as a new suffix, so the first stands for them all.
        let guesses: Vec<_> = by_field().map(|found| found[0]).filter(|first| !first.by_name).collect();
        let first_of_many = guesses.first().filter(|_| guesses.len() > MAX_LEFT);
        for found in by_field().filter(|found| found[0].by_name || first_of_many.is_none_or(|first| *first == found[0]))
        {
            let Renamed { at, was, by_name, .. } = found[0];
            let is_readable = found.iter().all(|renamed| renamed.is_readable);
            let (field, before) = (&new.fields[at], &old.fields[was]);
            let rejected = Breaks { backward: field.default.is_none(), forward: before.default.is_none() };
            let others = if first_of_many.is_some() && !by_name { guesses.len() - 1 } else { 0 };
            let changes_meaning =
                changed_unit(&before.name, &field.name).is_some() || are_opposite(&before.name, &field.name);
            let detail = RiskDetail::Rename { by_name, is_readable, changes_meaning, rejected, others };
            let path = self.path_of_field(here, at);
            let former: Vec<&str> = found.iter().map(|renamed| &*old.fields[renamed.was].name).collect();
            let operands = Operands::new(
                element::of_field(self.new, field, new),
                Operand::prose(&needed),
                Operand::of_names(&former, usize::MAX),
            );
            let meant =
                if others > 0 { all.iter().filter(|other| !other.by_name).copied().collect() } else { found.to_vec() };
            let misread = Some(misread::of_renames(&meant, new, old));
            self.collector.push(Risk { code: Code::RenameWithoutAlias, path, operands, detail, misread });
            if self.collector.is_exhausted() {
                return;
            }
        }
    }

    /// Detects `Code::FieldsShift`.
    fn check_positions(&mut self, new: &Record, old: &Record, renames: &[Renamed], here: PathId) {
        // The producers of a union cannot look up their schema, so many of them use the latest version.
        let is_in_union = matches!(self.new.kind(self.new.root()), Kind::Union(_));
        let (at, replaced) = match first_shift(new, old, renames) {
            Some(Shift::Moved(at)) => (at, old.fields[at].name.to_string().into()),
            Some(Shift::Added(at)) if is_in_union => (at, Operand::None),
            Some(Shift::Added(_)) | None => return,
        };
        let field = element::of_field(self.new, &new.fields[at], new);
        self.report_field(Code::FieldsShift, here, at, Operands::new(field, Operand::None, replaced));
    }

    /// Describes the record alias that field aliases need to take effect: `alias "a.P" to record "b.P"`. Empty if none
    /// is needed.
    fn required_record_alias(&self, new: TypeId, old: TypeId) -> String {
        let (kind, was) = (self.new.kind(new), self.old.kind(old));
        match (kind.names(), was.names()) {
            (Some((name, aliases)), Some((was, _)))
                if name != was && !aliases.hold(was.full()) && !self.names.contains(was.full()) =>
            {
                format!("alias \"{was}\" to {} \"{name}\"", kind.word())
            }
            _ => String::new(),
        }
    }

    /// Whether `field` receives the old record's field at `at` once all aliases are applied.
    fn is_read(&self, field: &Field, old: TypeId, at: usize) -> bool {
        match self.old_as_read.kind(old) {
            Kind::Record(record) => record.fields[at].name == field.name,
            _ => false,
        }
    }

    fn check_unknown_name(&mut self, (new, at): (&Record, usize), (old, was): (&Record, usize), here: PathId) {
        let (field, old_field) = (&new.fields[at], &old.fields[was]);
        if !matches!(rules::source(old_field, new, was), Source::Missing) {
            return;
        }
        let default = old_field.default.as_deref();
        let mut operands = self.operands(field, new, default.unwrap_or_default(), &old_field.name);
        if default.is_none() {
            operands.reader = Operand::default();
        }
        let misread = default.map(|_| Misread::of(name_of_field(old, old_field), &*field.name, Direction::Forward));
        let (path, detail) = (self.path_of_field(here, at), RiskDetail::NameUnknown);
        let code = if misread.is_some() { Code::RenameWithoutAlias } else { Code::OldReadersLoseField };
        self.collector.push(Risk { code, path, operands, detail, misread });
    }

    /// Detects a default that the registry accepts but readers cannot use.
    fn check_invalid_default(
        &mut self,
        to: Direction,
        (schema, record, field): (&Schema, &Record, &Field),
        here: PathId,
    ) {
        let fit = schema.default_fit(field, &mut self.steps_left);
        if let Some(DefaultFit::NoSymbol | DefaultFit::Misfit | DefaultFit::Quoted) = fit {
            let (subject, default) = (element::of_field(schema, field, record), field.default.as_deref());
            let operands = Operands::new(subject, Operand::None, default.unwrap_or_default().to_owned());
            let path = describe::path(&self.paths.steps(here), None);
            let detail = RiskDetail::InvalidDefault(to);
            self.collector.push(Risk { code: Code::AcceptedThoughUnreadable, path, operands, detail, misread: None });
        }
    }

    /// Detects `Code::DefaultChanged` and `Code::DefaultRemoved`.
    fn compare_defaults(&mut self, field: &Field, old: &Field, record: &Record, here: PathId, at: usize) {
        match (field.default.as_deref(), old.default.as_deref()) {
            (Some(new), Some(old)) if !equal_value(new, old) => {
                let mut with_old_default = field.clone();
                with_old_default.default = Some(old.into());
                let detail = match self.new.default_fit(&with_old_default, &mut self.steps_left) {
                    Some(DefaultFit::NoSymbol | DefaultFit::Misfit | DefaultFit::Quoted) => {
                        RiskDetail::DefaultOfOtherType
                    }
                    _ => RiskDetail::Plain,
                };
                let (path, operands) = (self.path_of_field(here, at), self.operands(field, record, new, old));
                self.collector.push(Risk { code: Code::DefaultChanged, path, operands, detail, misread: None });
            }
            (None, Some(old)) => {
                self.report_field(Code::DefaultRemoved, here, at, self.operands(field, record, "", old))
            }
            _ => {}
        }
    }

    /// Detects `Code::NeedsAlias` and `Code::FullNameChanged` for a named type.
    fn names(&mut self, new: &Kind, old: &Kind, here: PathId) {
        let (Some((new_name, aliases)), Some((old_name, _))) = (new.names(), old.names()) else { return };
        if new_name.full() == old_name.full() {
            return;
        }
        let operands = Operands::new(element::of_type(self.new, new), new_name.to_string(), old_name.to_string());
        if new_name.short() != old_name.short() && rules::names_match(new, old) {
            self.report(Code::NeedsAlias, here, operands.clone());
        }
        // If either name exists in both schemas, the type was replaced rather than renamed.
        let was_there = self.old_names.contains(new_name.full()) && !aliases.hold(old_name.full());
        if !was_there && !self.names.contains(old_name.full()) {
            self.report(Code::FullNameChanged, here, operands);
        }
    }

    /// Detects `Code::EnumGrew` and `Code::EnumDefaultHides`.
    fn symbols(&mut self, kind: &Kind, new: &Enum, old: &Enum, here: PathId) {
        let grown = describe::listed_symbols(rules::missing_symbols(old, new));
        if !grown.is_none() {
            let default = old.default.as_deref().unwrap_or_default().to_owned();
            self.report(Code::EnumGrew, here, Operands::new(element::of_type(self.new, kind), grown, default));
        }
        let missing = describe::listed_symbols(rules::missing_symbols(new, old));
        if let Some(default) = new.default.as_deref().filter(|_| !missing.is_none()) {
            let operands = Operands::new(element::of_type(self.new, kind), default.to_owned(), missing);
            let lost = rules::missing_symbols(new, old).map(|symbol| format!("{}.{symbol}", kind.branch_name()));
            let misread = Some(Misread::of_several(lost.collect(), default, Direction::Backward));
            let (path, detail) = (describe::path(&self.paths.steps(here), None), RiskDetail::Plain);
            self.collector.push(Risk { code: Code::EnumDefaultHides, path, operands, detail, misread });
        }
    }

    /// Detects `Code::LogicalTypeChanged`.
    fn logical_type(&mut self, new: TypeId, old: TypeId, here: PathId) {
        if let Some(relabelled) = logical_type_change((self.new, new), (self.old, old)) {
            let (reader, writer) = (describe_logical_type(self.new, new), describe_logical_type(self.old, old));
            let operands = Operands::new(element::at(self.new, &self.paths.steps(here)), reader, writer);
            let path = describe::path(&self.paths.steps(here), None);
            let detail = RiskDetail::LogicalType(relabelled);
            let field = name_at(self.new, &self.paths.steps(here));
            let misread = misread::of_logical_type(field, relabelled.effect, (self.new, new), (self.old, old));
            self.collector.push(Risk { code: Code::LogicalTypeChanged, path, operands, detail, misread });
        }
    }

    /// Detects `Code::PrecisionLost`, and `Code::ValuesMayNotFit` for bytes that are read as a string.
    fn promotion(&mut self, new: Primitive, old: Primitive, readers: Breaks, here: PathId) {
        let (loss, direction) = match (promotion_loss(new, old), promotion_loss(old, new)) {
            (Some(loss), _) if readers.backward => (loss, Direction::Backward),
            (_, Some(loss)) if readers.forward => (loss, Direction::Forward),
            _ => return,
        };
        let code = match loss {
            PromotionLoss::Precision => Code::PrecisionLost,
            PromotionLoss::InvalidText => Code::ValuesMayNotFit,
        };
        let subject = element::at(self.new, &self.paths.steps(here));
        let operands = Operands::new(subject, new.to_string(), old.to_string());
        let path = describe::path(&self.paths.steps(here), None);
        let field = || name_at(self.new, &self.paths.steps(here));
        let misread = (code == Code::ValuesMayNotFit).then(|| Misread::of(field(), new.word(), direction));
        self.collector.push(Risk { code, path, operands, detail: RiskDetail::Loss(direction), misread });
    }

    /// Queues corresponding branches for comparison and detects `Code::AmbiguousUnion`.
    fn union(&mut self, new: TypeId, old: TypeId, here: PathId, next: &mut PendingPairs) {
        let (new_branches, old_branches) = (branches(self.new, &new), branches(self.old, &old));
        let pairs = || new_branches.iter().copied().zip(old_branches.iter().copied());
        self.budget.spend(new_branches.len());
        if new_branches.len() == old_branches.len()
            && pairs().all(|(new, old)| self.new.kind(new).is_same_branch(self.old.kind(old)))
        {
            let place = |index| here.then(Step::Branch(index));
            return next.extend((0..).zip(pairs()).map(|(index, (new, old))| (new, old, place(index), Breaks::NOBODY)));
        }
        self.branch_pairs += new_branches.len() * old_branches.len();
        if self.branch_pairs > MAX_BRANCH_PAIRS {
            return;
        }
        let known: HashSet<&str> = old_branches.iter().map(|&old| self.old.kind(old).branch_name()).collect();
        let names: HashSet<&str> = new_branches.iter().map(|&new| self.new.kind(new).branch_name()).collect();
        // A reader with an exact branch for a type never uses another branch.
        let (new_schema, old_schema) = (self.new, self.old);
        let readers = |new: TypeId, old: TypeId| Breaks {
            backward: !names.contains(old_schema.kind(old).branch_name()),
            forward: !known.contains(new_schema.kind(new).branch_name()),
        };
        // For each new branch, the number of old branches that match it with and without aliases.
        let mut matching_branches: HashMap<TypeId, (usize, usize)> = HashMap::new();
        for (index, &old) in (0..).zip(old_branches) {
            if self.collector.is_exhausted() {
                return;
            }
            let kind = self.old.kind(old);
            let found = self.matching_branches(new_branches, &known, kind);
            for &new in &found {
                let (all, by_name) = matching_branches.entry(new).or_default();
                *all += 1;
                *by_name += usize::from(self.maps_by_name(new, old));
            }
            if found.len() > 1 {
                let subject = element::at(self.new, &self.paths.steps(here));
                let writer = describe::describe(self.old, old);
                self.report(Code::AmbiguousUnion, here, Operands::new(subject, Operand::None, writer));
            }
            let promoted = |&&new: &&TypeId| promoted(self.new.kind(new), kind);
            // An existing type with the same short name is not a rename of this one.
            let is_another = |new: &Kind| {
                let same_short_name = new.names().is_some_and(|(name, _)| has_short_name(kind, name));
                same_short_name && !new.is_same_branch(kind) && known.contains(new.branch_name())
            };
            let own = found.iter().find(|&&new| !is_another(self.new.kind(new)));
            let first = own.or_else(|| new_branches.iter().find(promoted)).copied();
            if let Some(new) = first.or_else(|| self.renamed_branch(new_branches, old_branches, old)) {
                next.push((new, old, here.then(Step::Branch(index)), readers(new, old)));
            }
        }
        for &new in new_branches {
            if self.collector.is_exhausted() {
                return;
            }
            let (kind, (all, by_name)) = (self.new.kind(new), matching_branches.get(&new).copied().unwrap_or_default());
            if all == 0 {
                // Old readers may promote the new branch to one of theirs.
                let promoting = (0..).zip(old_branches).find(|(_, old)| promoted(self.old.kind(**old), kind));
                next.extend(
                    promoting.map(|(index, old)| (new, *old, here.then(Step::Branch(index)), readers(new, *old))),
                );
                self.check_mistaken_branch(new, old_branches, here);
            }
            // Branches merged by an alias make every read fail in Java; `missed_breaks` reports that.
            if by_name > 1 {
                let subject = element::at(self.new, &self.paths.steps(here));
                let reader = describe::describe(self.new, new);
                self.report(Code::AmbiguousUnion, here, Operands::new(subject, reader, Operand::None));
            }
        }
    }

    /// Whether an old branch maps to a new one by name. If only the short name matches, it must also be readable;
    /// otherwise it counts as removed.
    fn maps_by_name(&mut self, new: TypeId, old: TypeId) -> bool {
        let (kind, was) = (self.new.kind(new), self.old.kind(old));
        kind.is_same_branch(was)
            || kind.names().is_none_or(|(name, _)| has_short_name(was, name))
                && self.reads((self.new, new), (self.old, old))
    }

    fn reads(&mut self, reader: (&Schema, TypeId), writer: (&Schema, TypeId)) -> bool {
        !self.budget.is_spent() && fast_path::reads_type(reader, writer, &mut self.budget)
    }

    /// Detects a new record that old readers decode as another record with the same short name.
    fn check_mistaken_branch(&mut self, new: TypeId, old_branches: &[TypeId], here: PathId) {
        let Kind::Record(record) = self.new.kind(new) else { return };
        let (new_schema, old_schema) = (self.new, self.old);
        let mut same_named = old_branches.iter().filter(|old| has_short_name(old_schema.kind(**old), &record.name));
        if let Some(&old) = same_named.find(|old| self.reads((old_schema, **old), (new_schema, new))) {
            let subject = element::at(self.new, &self.paths.steps(here));
            let full = |kind: &Kind| format!("{} \"{}\"", kind.word(), kind.branch_name());
            let (reader, writer) = (full(self.new.kind(new)), full(self.old.kind(old)));
            self.report(Code::AmbiguousUnion, here, Operands::new(subject, reader, writer));
        }
    }

    /// Returns the new branches that match an old one: by full name, or else by short name or alias, preferring
    /// branches that were just added.
    fn matching_branches(&self, new: &[TypeId], known: &HashSet<&str>, old: &Kind) -> Vec<TypeId> {
        let kind = |id: &TypeId| self.new.kind(*id);
        if let Some(same) = new.iter().find(|new| kind(new).is_same_branch(old)) {
            return vec![*same];
        }
        let alike: Vec<TypeId> = new.iter().copied().filter(|new| alike(kind(new), old)).collect();
        let fresh: Vec<TypeId> = alike.iter().copied().filter(|new| !known.contains(kind(new).branch_name())).collect();
        if fresh.is_empty() { alike } else { fresh }
    }

    /// Finds the only added branch with the same members as `was`, which suggests a rename.
    fn renamed_branch(&mut self, new: &[TypeId], old: &[TypeId], was: TypeId) -> Option<TypeId> {
        let was = self.old.kind(was);
        self.budget.spend(new.iter().map(|&new| member_count(self.new.kind(new)) + member_count(was)).sum());
        if was.names().is_none() || new.len().max(old.len()) > MAX_RENAME_BRANCHES || self.budget.is_spent() {
            return None;
        }
        let is_new = |kind: &Kind| !old.iter().any(|&old| alike(kind, self.old.kind(old)));
        let mut found = new.iter().copied().filter(|&new| {
            let kind = self.new.kind(new);
            has_same_members(kind, was) && is_new(kind)
        });
        found.next().filter(|_| found.next().is_none())
    }

    fn operands(&self, field: &Field, record: &Record, reader: &str, writer: &str) -> Operands {
        let subject = element::of_field(self.new, field, record);
        Operands::new(subject, reader.to_owned(), writer.to_owned())
    }

    fn report_field(&mut self, code: Code, here: PathId, at: usize, operands: Operands) {
        let path = self.path_of_field(here, at);
        self.collector.push(Risk { code, path, operands, detail: RiskDetail::Plain, misread: None });
    }

    fn path_of_field(&self, here: PathId, at: usize) -> String {
        describe::path(&self.paths.steps(here), Some(format!("fields/{at}")))
    }

    fn report(&mut self, code: Code, here: PathId, operands: Operands) {
        let path = describe::path(&self.paths.steps(here), None);
        self.collector.push(Risk { code, path, operands, detail: RiskDetail::Plain, misread: None });
    }
}

/// Returns the branches of a union, or the type itself if it is not a union.
fn branches<'s>(schema: &'s Schema, id: &'s TypeId) -> &'s [TypeId] {
    match schema.kind(*id) {
        Kind::Union(branches) => branches,
        _ => std::slice::from_ref(id),
    }
}

/// Whether two branches have the same kind and matching names.
fn alike(new: &Kind, old: &Kind) -> bool {
    match (new, old) {
        (Kind::Primitive(new), Kind::Primitive(old)) => new == old,
        _ => new.word() == old.word() && rules::names_match(new, old),
    }
}

/// Whether a type has this name, ignoring namespaces.
fn has_short_name(kind: &Kind, name: &Name) -> bool {
    kind.names().is_some_and(|(other, _)| other.short() == name.short())
}

/// Counts the fields or symbols of a type.
fn member_count(kind: &Kind) -> usize {
    match kind {
        Kind::Record(record) => record.fields.len(),
        Kind::Enum(symbols) => symbols.symbols.len(),
        _ => 1,
    }
}

/// Whether one type's fields or symbols are a subset of the other's. Fixed types must have the same size.
fn has_same_members(new: &Kind, old: &Kind) -> bool {
    match (new, old) {
        (Kind::Record(new), Kind::Record(old)) => {
            let (few, many) = if new.fields.len() < old.fields.len() { (new, old) } else { (old, new) };
            !few.fields.is_empty() && few.fields.iter().all(|field| many.field(&field.name).is_some())
        }
        (Kind::Enum(new), Kind::Enum(old)) => {
            rules::missing_symbols(new, old).next().is_none() || rules::missing_symbols(old, new).next().is_none()
        }
        (Kind::Fixed(new), Kind::Fixed(old)) => new.size == old.size,
        _ => false,
    }
}

/// Whether both are primitives and `old` can be promoted to `new`.
fn promoted(new: &Kind, old: &Kind) -> bool {
    matches!((new, old), (Kind::Primitive(new), Kind::Primitive(old)) if rules::reads_primitive(*new, *old))
}
