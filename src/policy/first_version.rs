//! Advice on the two choices that only a first version can make. It needs no policy.

use super::outline::{Item, outline};
use super::rules::{ENUM_DEFAULT_IN_IDL, how_to_close, is_enum_without_default, is_implicitly_open};
use super::version::Version;
use super::violation::{Problem, Rule};
use crate::api::{Level, Requirement, SchemaType};
use crate::codes::Code;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;
use crate::findings::LenientFor;
use crate::findings::Remedy;
use crate::findings::Warning;

/// A choice that a level will not let a later version repair.
#[derive(Clone, Debug)]
pub struct FirstVersionAdvice {
    pub code: Code,
    /// The rule of a policy that reports the same.
    pub rule: Rule,
    pub problem: Problem,
}

impl FirstVersionAdvice {
    /// As status and the commands report it.
    pub fn warning(&self) -> Warning {
        self.problem.warning(self.code, self.problem.message.clone(), self.problem.fix.clone())
    }
}

/// The advice for a first version whose successors must pass `levels`. One entry stands for all places in the schema.
pub fn first_version_advice(version: &Version, levels: &[Level]) -> Option<FirstVersionAdvice> {
    let checking = |direction| levels.iter().copied().find(|level| directions(*level).contains(&direction));
    let (level, limits_later_versions): (_, fn(&Item) -> bool) = match version.schema_type {
        SchemaType::Avro => (checking(Direction::Forward)?, is_enum_without_default),
        SchemaType::Json => (checking(Direction::Backward)?, is_implicitly_open),
        SchemaType::Protobuf => return None,
    };
    let items = outline(version).ok()?.items;
    let found: Vec<_> = items.iter().filter(|item| item.import.is_none() && limits_later_versions(item)).collect();
    let first = found.first()?;
    let name = match found.len() - 1 {
        0 => first.describe(),
        more => format!("{} (and {more} more)", first.describe()),
    };
    let (code, requirement, message, fix) = match version.schema_type {
        SchemaType::Avro => (
            Code::EnumWithoutDefault,
            Requirement::EnumDefault,
            format!("{name} has no default, so {level} will reject every new symbol for readers of this version"),
            match version.is_from_idl {
                true => ENUM_DEFAULT_IN_IDL,
                false => r#"add a symbol such as UNKNOWN, and name it in the enum's "default""#,
            },
        ),
        _ => (
            Code::ModelLeftOpen,
            Requirement::ExplicitAdditionalProperties,
            format!("{name} allows undeclared properties, so {level} will reject every new typed property"),
            match checking(Direction::Forward) {
                None => how_to_close(first),
                Some(_) => {
                    r#"add "additionalProperties": false and use BACKWARD, because a forward check rejects additions to a closed object too"#
                }
            },
        ),
    };
    let fix = match version.schema_type {
        SchemaType::Json => Remedy::SetLenient(LenientFor::FirstVersion(fix.into())),
        _ => Remedy::edit(format!("before the subject is used, {fix}")),
    };
    let problem = Problem {
        path: first.path.clone(),
        offset: Some(first.offset),
        ..Problem::new(FindingId::of(&[&code]), message, fix)
    };
    Some(FirstVersionAdvice { code, rule: Rule::Require(requirement), problem })
}
