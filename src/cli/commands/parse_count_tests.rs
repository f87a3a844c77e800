//! The commands parse a text of git history as often as they would if only one commit had it, and stop at the text that
//! answers their question.

use clap::Parser;
use rstest::rstest;
use tempfile::TempDir;
use test_support::fake::{Fake, Flavour};

use super::check::CheckArguments;
use crate::gate::facts::unit::Command;
use crate::gate::plan::permissions::Permissions;
use crate::gate::{apply, check};
use crate::schema::parses::{self, Counts};

const SHORT: usize = 5;
const LONG: usize = 15;

#[derive(Parser)]
struct Flags {
    #[command(flatten)]
    arguments: CheckArguments,
}

#[derive(Clone, Copy)]
pub(super) enum Format {
    Protobuf,
    Avro,
}

impl Format {
    /// The name and the text of the shared type.
    fn shared(self) -> (&'static str, String) {
        match self {
            Format::Protobuf => ("money.proto", r#"syntax = "proto3"; message Money { int64 cents = 1; }"#.to_owned()),
            Format::Avro => ("Money.avsc", r#"{"type": "fixed", "name": "Money", "size": 8}"#.to_owned()),
        }
    }

    /// The name and the text of a file that uses the shared type, and has this many further fields.
    fn user(self, name: &str, fields: usize) -> (String, String) {
        match self {
            Format::Protobuf => {
                let fields: String = (0..fields).map(|field| format!("int32 f{field} = {}; ", field + 2)).collect();
                let text =
                    format!(r#"syntax = "proto3"; import "money.proto"; message {name} {{ Money m = 1; {fields}}}"#);
                (format!("{name}-value.proto"), text)
            }
            Format::Avro => {
                let field = |field| format!(r#", {{"name": "f{field}", "type": "int", "default": 0}}"#);
                let fields: String = (0..fields).map(field).collect();
                let text = format!(
                    r#"{{"type": "record", "name": "{name}", "fields": [{{"name": "m", "type": "Money"}}{fields}]}}"#
                );
                (format!("{name}-value.avsc"), text)
            }
        }
    }
}

pub(super) struct Repository {
    folder: TempDir,
    format: Format,
}

impl Repository {
    /// Each commit adds a field to Order. Nothing changes Refund and the shared type.
    pub(super) fn new(format: Format, settings: &str, commits: usize) -> Repository {
        let repository = Repository { folder: tempfile::tempdir().unwrap(), format };
        repository.git("init --quiet");
        repository.write("registrar.yaml", &format!("include: [.]\navroTypes: Inline\n{settings}\n"));
        for (name, text) in [format.user("Refund", 0), (format.shared().0.to_owned(), format.shared().1)] {
            repository.write(&name, &text);
        }
        (0..commits).for_each(|fields| repository.commit_order(fields));
        repository
    }

    pub(super) fn write(&self, name: &str, text: &str) {
        std::fs::write(self.folder.path().join(name), text).unwrap();
    }

    fn git(&self, line: &str) {
        let mut git = std::process::Command::new("git");
        git.current_dir(self.folder.path()).env("GIT_CONFIG_GLOBAL", "/dev/null");
        git.args(["-c", "user.name=test", "-c", "user.email=test@example.com"]).args(line.split(' '));
        assert!(git.status().unwrap().success(), "git {line}");
    }

    pub(super) fn commit_order(&self, fields: usize) {
        let (name, text) = self.format.user("Order", fields);
        self.write(&name, &text);
        self.git("add --all");
        self.git("commit --quiet --message=change");
    }

    pub(super) fn arguments(&self, command: &str, flags: &str) -> CheckArguments {
        let path = dunce::canonicalize(self.folder.path()).unwrap();
        Flags::parse_from([command, path.to_str().unwrap()].into_iter().chain(flags.split_whitespace())).arguments
    }

    /// Runs a command that must pass. It gets a new thread, so that it starts without parsed texts.
    pub(super) fn run(&self, command: &str, flags: &str) -> Counts {
        let arguments = self.arguments(command, flags);
        let run = || {
            let connect = arguments.connection.for_dry_runs(Default::default());
            let permissions = Permissions { new_registry: true, ..Permissions::default() };
            let report = match command {
                "apply" => {
                    let settings = apply::Settings {
                        permissions,
                        applied_ref: None,
                        branches: &[],
                        lasting_flags: Vec::new(),
                        mode: apply::Mode::Write,
                    };
                    match apply::run(arguments.options(Command::Apply), settings, &connect).unwrap() {
                        apply::Outcome::Finished { report, .. } => Ok(*report),
                        _ => panic!("apply was refused"),
                    }
                }
                _ => check::run(&arguments.options(Command::Check), &connect),
            };
            assert_eq!(report.unwrap().exit_code(), 0);
        };
        std::thread::scope(|threads| threads.spawn(|| parses::of(run).1).join().unwrap())
    }
}

fn count_of_order(counts: &Counts, format: Format, fields: usize) -> usize {
    counts.get(&format.user("Order", fields).1).copied().unwrap_or(0)
}

/// The parses of the files that every commit has in the same form.
fn counts_of_unedited(counts: &Counts, format: Format) -> [usize; 2] {
    [counts[&format.shared().1], counts[&format.user("Refund", 0).1]]
}

#[rstest]
#[case::no_question("readyWhen: Latest", 0)]
#[case::is_it_a_revert("", 1)]
fn check_parses_an_old_text_only_if_a_question_needs_it(
    #[case] settings: &str,
    #[case] expected: usize,
    #[values(Format::Protobuf, Format::Avro)] format: Format,
) {
    let [short, long] =
        [SHORT, LONG].map(|commits| Repository::new(format, settings, commits).run("check", "--against-git HEAD~1"));

    // The engine compares the change, the base, and the three texts before it.
    let of_old_texts: Vec<_> = (0..LONG - 5).map(|fields| count_of_order(&long, format, fields)).collect();
    let ([shared, unrelated], [shared_if_short, unrelated_if_short]) =
        (counts_of_unedited(&long, format), counts_of_unedited(&short, format));
    assert_eq!(unrelated, unrelated_if_short);
    match format {
        Format::Avro => assert_eq!((of_old_texts, shared), (vec![expected; LONG - 5], shared_if_short)),
        // The change adds a number, so each old text is searched for it, without its import.
        Format::Protobuf => {
            assert!(of_old_texts.iter().all(|count| *count <= 2), "{of_old_texts:?}");
            assert_eq!(shared, shared_if_short);
        }
    }
}

/// The engine parses each version for its comparison, with its imports.
#[rstest]
fn transitive_level_parses_no_text_more_often_in_a_longer_history(
    #[values(Format::Protobuf, Format::Avro)] format: Format,
) {
    let [short, long] = [SHORT, LONG].map(|commits| {
        Repository::new(format, "compatibility: FULL_TRANSITIVE", commits).run("check", "--against-git HEAD~1")
    });

    let of_refund = |counts: &Counts| counts[&format.user("Refund", 0).1];
    assert_eq!(of_refund(&long), of_refund(&short));
    assert!(count_of_order(&short, format, 1) > 0);
    assert_eq!(count_of_order(&long, format, 1), count_of_order(&short, format, 1));
}

/// The registry has the third newest text, and the second newest is a release.
#[rstest]
#[case::whose_is_the_latest_version("", 0)]
#[case::was_the_release_reverted("releases: 'v*'", 1)]
fn apply_parses_an_old_text_once_at_most(
    #[case] settings: &str,
    #[case] expected: usize,
    #[values(Format::Protobuf, Format::Avro)] format: Format,
) {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let [short, long] = [SHORT, LONG].map(|commits| {
        let registry = runtime.block_on(Fake::start(Flavour::Confluent));
        let flags = format!("--registry {} --timeout 120", registry.url());
        let repository = Repository::new(format, settings, commits);
        repository.run("apply", &flags);
        repository.commit_order(commits);
        repository.git("tag v1.0");
        repository.commit_order(commits + 1);
        repository.run("apply", &flags)
    });

    let of_old_texts: Vec<_> = (0..LONG - 2).map(|fields| count_of_order(&long, format, fields)).collect();
    assert_eq!(of_old_texts, [expected; LONG - 2]);
    assert_eq!(counts_of_unedited(&long, format), counts_of_unedited(&short, format));
}
