//! Selects the environments that the flags ask for. No IO.

use std::path::Path;

use super::options::Options;
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::renderers::definition::Environment;

pub fn select_environments<'a>(
    options: &Options,
    all: &'a [Environment],
) -> Result<Vec<&'a Environment>, CommandError> {
    let names = || all.iter().map(|environment| format!("{:?}", environment.name)).collect::<Vec<_>>().join(", ");
    let Some(name) = &options.environment else {
        if all.len() < 2 || !options.has_one_target() {
            return Ok(all.iter().collect());
        }
        let why =
            format!("a registry or cluster belongs to one environment; add --environment with one of {}", names());
        return only_one(all.iter().collect()).ok_or(CommandError::Usage(why));
    };
    let directory = paths::absolute(Path::new(name));
    let mut matching: Vec<_> = all.iter().filter(|environment| environment.name == *name).collect();
    if matching.is_empty() {
        matching.extend(all.iter().filter(|environment| environment.root() == directory));
    }
    if matching.is_empty() {
        // Several deployers may apply the directory that this name stands for.
        matching.extend(
            all.iter().filter(|environment| environment.deployer.is_some() && environment.root().ends_with(name)),
        );
    }
    let are_deployers_of_one = matching.iter().all(|one| one.deployer.is_some() && one.root() == matching[0].root());
    Err(CommandError::Usage(match matching.len() {
        0 if all.is_empty() => {
            format!("found no environment at these paths; list {name:?} under environments in registrar.yaml")
        }
        0 => format!("there is no environment {name:?} at these paths; use one of {}", names()),
        _ if are_deployers_of_one && !options.has_one_target() => return Ok(matching),
        _ => match only_one(matching) {
            Some(one) => return Ok(one),
            None => {
                format!("several environments match {name:?}; name the path of its project, or use one of {}", names())
            }
        },
    }))
}

/// A listed environment and the deployer that applies the same files are one, and the deployer knows more of it.
fn only_one(all: Vec<&Environment>) -> Option<Vec<&Environment>> {
    match all[..] {
        [one] => Some(vec![one]),
        [listed, deployed]
            if listed.deployer.is_none() && deployed.deployer.is_some() && listed.has_same_sources(deployed) =>
        {
            Some(vec![deployed])
        }
        _ => None,
    }
}
