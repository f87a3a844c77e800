//! `schema-registrar compare`: the verdict on two schemas, or on a stream of pairs.

mod batch;
mod comparison;
mod diagnostic;
mod human;
mod json;
mod object;
mod pair;
mod verdict;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::cli::output::print_diagnostic;
use crate::cli::output::{self, Format, Terminal, message_line};
use crate::cli::values;
use crate::codes::Code;
use crate::gate::counterexample::{DecodingSide, SearchBudget};
use crate::repository::formats::plain::{PlainFile, SchemaBody};
use crate::repository::formats::source::{self, ComparedFiles, LoadedSchema, NamedFile};
use crate::repository::inventory::Inventory;
use crate::repository::paths;
use crate::repository::references::imports::ImportIndex;
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;

use crate::api::{Level, SchemaType};
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{DEFAULT_PROFILE, Policy, Profile};
use crate::compat::verdicts::Answer;
use comparison::{CompareResult, ComparisonOptions};

/// The arguments of `compare`.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "schema-registrar compare [OPTIONS] OLD NEW\n       schema-registrar compare --batch [--profile PROFILE]",
    after_help = EXIT_CODES,
    after_long_help = EXAMPLES
)]
pub struct CompareArguments {
    /// The old schema: a file, or - for standard input. Plain text, a manifest or a registry response.
    #[arg(required_unless_present = "batch")]
    old: Option<PathBuf>,
    /// The new schema: a file, or - for standard input.
    #[arg(required_unless_present = "batch")]
    new: Option<PathBuf>,
    /// AVRO, JSON or PROTOBUF. Default: inferred from the file names (.avsc, .json, .proto).
    #[arg(long = "type", value_name = "TYPE", value_parser = values::parse_schema_type)]
    schema_type: Option<SchemaType>,
    /// The level that NEW must pass: NONE, BACKWARD, FORWARD, FULL, or one of them with _TRANSITIVE. Default: the level
    /// that NEW's manifest declares, or else BACKWARD.
    #[arg(long, value_parser = values::parse_level)]
    level: Option<Level>,
    /// The registry rules to apply: confluent-8.4, confluent-8.3, confluent-7.9, confluent-next (the newest that are
    /// known), karapace-6, redpanda-25 or apicurio-3.
    #[arg(long, default_value = DEFAULT_PROFILE.name, value_parser = values::parse_profile)]
    profile: &'static Profile,
    /// STRICT, or LENIENT to let JSON Schemas open and close their content models.
    #[arg(long, default_value = "STRICT", value_parser = values::parse_policy)]
    policy: Policy,
    /// A schema that both reference as NAME (an import, $ref or full name). List dependencies first.
    #[arg(long = "reference", value_name = "NAME=FILE")]
    references: Vec<NamedFile>,
    /// A reference of OLD only.
    #[arg(long = "old-reference", value_name = "NAME=FILE")]
    old_references: Vec<NamedFile>,
    /// A reference of NEW only.
    #[arg(long = "new-reference", value_name = "NAME=FILE")]
    new_references: Vec<NamedFile>,
    /// A directory in which the imports and named types of both schemas are found.
    #[arg(long, short = 'I', value_name = "DIR", conflicts_with = "batch")]
    include: Vec<PathBuf>,
    /// Treats the schemas as key schemas, for which any change is a loss.
    #[arg(long)]
    key: bool,
    /// Other registry profiles to check. Warns if their verdict differs.
    #[arg(long, value_name = "PROFILE", value_delimiter = ',', value_parser = values::parse_profile)]
    also: Vec<&'static Profile>,
    /// Shows every difference, including those that do not violate the level.
    #[arg(long)]
    all: bool,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t, value_name = "FORM")]
    output: Format,
    /// Reads pairs as JSON lines from standard input, and writes one JSON line for each. Exits with 0 regardless of the
    /// verdicts, or 2 on an IO error.
    #[arg(long, conflicts_with_all = ["old", "new", "schema_type", "level", "policy", "references", "old_references",
                                      "new_references", "key", "also", "all", "output"])]
    batch: bool,
}

const EXIT_CODES: &str = "Exit codes: 0 compatible, 1 incompatible or data is lost, 2 error or compatibility unknown.";

const EXAMPLES: &str = "\
Examples:
  schema-registrar compare orders-1.avsc orders-2.avsc
  schema-registrar compare --level FULL --reference common/money.proto=protos/common/money.proto old.proto new.proto
  git show main:orders.avsc | schema-registrar compare - orders.avsc
  schema-registrar compare -o json old.json new.json | jq -r '[.differences[] | select(.breaks and .direction == \"backward\").message] | unique[]'

A line of --batch is {\"id\", \"schemaType\", \"old\", \"new\", \"oldReferences\": [{\"name\", \"schema\"}], \"newReferences\", \"policy\"};
schemas are JSON strings.

Exit codes: 0 compatible, 1 incompatible or data is lost, 2 error or compatibility unknown (unreadable input, rules
that are not known for the profile, or a registry error). Errors go to standard error.";

/// The exit code for an error or an unknown verdict.
const EXIT_ERROR: u8 = 2;

pub fn run(arguments: &CompareArguments) -> ExitCode {
    let result = match (&arguments.old, &arguments.new) {
        (Some(old), Some(new)) => compare_files(arguments, [old, new]),
        _ => run_batch(arguments.profile),
    };
    result.unwrap_or_else(|error| {
        print_diagnostic(&format!("schema-registrar: {}", message_line(&error.to_string())));
        ExitCode::from(EXIT_ERROR)
    })
}

fn run_batch(profile: &Profile) -> Result<ExitCode, Box<dyn std::error::Error>> {
    output::ignore_closed_pipe(batch::run(profile))?;
    Ok(ExitCode::SUCCESS)
}

fn compare_files(arguments: &CompareArguments, schemas: [&Path; 2]) -> Result<ExitCode, Box<dyn std::error::Error>> {
    let with_own = |own| arguments.references.iter().chain(own).collect();
    let references = [with_own(&arguments.old_references), with_own(&arguments.new_references)];
    let [mut old, mut new] =
        source::read_old_and_new(&ComparedFiles { schemas, references, schema_type: arguments.schema_type })?;
    add_included_references(&arguments.include, [&mut old, &mut new])?;
    let CompareArguments { level, profile, policy, key: is_key, ref also, .. } = *arguments;
    if profile.json.is_some_and(|rules| rules.policy(policy) != policy) {
        return Err(format!("{} does not support the policy {}; omit --policy", profile.name, policy.spelling()).into());
    }
    let level = level.or(new.declared.level).unwrap_or(Level::Backward);
    let terms = ComparisonOptions { level, profile, policy, is_key, also };
    let mut comparison = comparison::compare_schemas(&old, &new, &terms)?;

    let text = match arguments.output {
        Format::Json => json::render_json(&comparison, &old, &new, &terms),
        Format::Human => {
            comparison.counterexamples = find_counterexamples(&comparison, &old, &new, level);
            let terminal = Terminal::of_standard_output();
            let (comparison, shows_all) = (&comparison, arguments.all);
            human::Report { comparison, old: &old, new: &new, terms: &terms, shows_all, terminal }.render()
        }
    };
    output::print(&text)?;
    Ok(exit_code(&comparison))
}

/// Adds the files that each schema needs and that no flag has named.
fn add_included_references(
    roots: &[PathBuf],
    sources: [&mut LoadedSchema; 2],
) -> Result<(), Box<dyn std::error::Error>> {
    if roots.is_empty() {
        return Ok(());
    }
    let inventory = Inventory::of_plain_files(
        &Disk::default(),
        &InputScope::new(roots, None)?.with_written_forms(),
        Default::default(),
    )?
    .require_complete()?;
    let files: Vec<_> = inventory.plain_files().collect();
    let index = ImportIndex::new(&files, &[]);
    // Resolve the relative references of OLD from NEW's directory.
    let new = paths::absolute(Path::new(&sources[1].name));
    let name = files.iter().find(|file| file.path == new).map(|file| file.name.clone()).unwrap_or_default();
    for source in sources {
        let named = std::mem::take(&mut source.referenced);
        let mut seen = named.iter().map(|(name, _)| name.clone()).collect();
        let mut needed = |name: &str, of: &LoadedSchema| {
            let all = index.dependency_closure(
                &PlainFile {
                    path: PathBuf::new(),
                    name: name.to_owned(),
                    part: None,
                    body: SchemaBody::new(of.schema_type, &of.text, None).into(),
                },
                &mut seen,
            )?;
            Ok::<Vec<_>, String>(
                all.into_iter()
                    .map(|(name, file)| {
                        (
                            name,
                            LoadedSchema::from_whole_file(
                                paths::display(&file.path),
                                file.body.schema_type,
                                file.body.text.to_string(),
                            ),
                        )
                    })
                    .collect(),
            )
        };
        let mut all = Vec::new();
        for reference in named {
            all.extend(needed(&reference.0, &reference.1)?);
            all.push(reference);
        }
        all.extend(needed(&name, source)?);
        source.referenced = all;
    }
    Ok(())
}

fn find_counterexamples(
    comparison: &CompareResult,
    old: &LoadedSchema,
    new: &LoadedSchema,
    level: Level,
) -> Vec<String> {
    if (old.schema_type, new.schema_type) != (SchemaType::Avro, SchemaType::Avro) {
        return Vec::new();
    }
    let (old, new) = (
        DecodingSide::new(comparison::OLD_SCHEMA_NAME, &old.text, &old.references()),
        DecodingSide::new("the new schema", &new.text, &new.references()),
    );
    let mut search = SearchBudget::default();
    let broken = directions(level).iter().filter(|direction| {
        comparison.differences.iter().any(|one| one.difference.breaks && one.direction == **direction)
    });
    let mut all: Vec<_> =
        broken.filter_map(|direction| search.find_undecodable_record(&old, &new, *direction)).collect();
    let of_losses = comparison.losses.iter().map(|(loss, _)| loss.code);
    let mut codes = of_losses.chain(comparison.advice.iter().map(|(advice, _)| advice.code));
    if codes.any(|code| code == Code::RenameWithoutAlias) {
        all.extend(search.find_lost_value(&old, &new));
    }
    all
}

fn exit_code(comparison: &CompareResult) -> ExitCode {
    match comparison.verdict {
        _ if !comparison.losses.is_empty() => ExitCode::FAILURE,
        Answer::Compatible => ExitCode::SUCCESS,
        Answer::Incompatible => ExitCode::FAILURE,
        Answer::RegistryError | Answer::Unknown => ExitCode::from(EXIT_ERROR),
    }
}
