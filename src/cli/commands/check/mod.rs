//! `check` and `plan`: validates resources, and compares them with a registry or an earlier revision.
//!
//! The input is read as *units*, which are judged separately: each rendered environment, and the remaining files.

mod environments;
pub mod flags;
mod review;
mod units;

use self::flags::CheckArguments;
use self::review::Review;
use crate::cli::error::CliError;
use crate::cli::output::render::render_report;
use crate::cli::output::report::Report;
use crate::cli::output::{self, combine};
use crate::cli::repository::paths;
use crate::cli::repository::tree::disk::Disk;
use crate::cli::verdict::{file_outcomes, warnings};

pub fn run(arguments: &CheckArguments, is_plan: bool) -> Result<u8, CliError> {
    let disk = Disk::excluding_path(arguments.against.as_deref().map(paths::absolute));
    let input = units::read_input(arguments, &disk)?;
    let review = Review { arguments, is_plan, disk: &disk, input: &input };
    let reports = input.units.iter().map(|unit| review.report_on(unit)).collect::<Result<_, _>>()?;
    let mut report = Report {
        fail_on: arguments.fail_on.clone(),
        is_verbose: arguments.verbose,
        ..combine::combine_reports(reports)
    };
    file_outcomes::attach_findings(&mut report.files, input.unchecked.clone());
    let flux_patches = warnings::flux_patch_warnings(&input.forcing_or_patching_kustomizations(), &report);
    file_outcomes::attach_findings(&mut report.files, flux_patches);
    output::print(&render_report(&report, arguments.output)?)?;
    // The process is about to end, and freeing a large repository piece by piece takes a tenth of the command's time.
    std::mem::forget(input);
    Ok(report.exit_code(is_plan))
}
