//! Measures what the keys that read git history add to the processor time of `check` and `apply`.
//!
//! Nine Protobuf files share a large import. Each commit edits one of them, and every twentieth edits the import. The
//! eleventh commit is a revert, and 40 of the commits have a tag. The registry is the emulated Confluent.
//!
//! A second repository has 500 Avro files, and 100 releases of three edits each.

#[path = "common/timing.rs"]
mod timing;

use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};
use timing::{medians, seconds};
use tokio::runtime::Runtime;

const FILES: usize = 9;
const TAGS: usize = 40;
const REVERT: usize = 10;
/// The import has about 90 KiB.
const IMPORTED_MESSAGES: usize = 400;
/// The clock counts hundredths of a second, so each measurement adds up several runs.
const RUNS: usize = 5;

struct Repository {
    workspace: Workspace,
    /// The number of fields that have been added to each file.
    fields: [usize; FILES],
}

fn message(name: &str, first_field: &str, fields: usize) -> String {
    let fields: String = (0..fields).map(|field| format!("  string field{field} = {};\n", field + 2)).collect();
    format!("message {name} {{\n  {first_field} = 1;\n{fields}}}\n")
}

impl Repository {
    fn new(key: &str, commits: usize) -> Repository {
        let mut repository = Repository { workspace: Workspace::new(), fields: [0; FILES] };
        repository.workspace.write("registrar.yaml", format!("include: [proto]\nnormalize: [PROTOBUF]\n{key}\n"));
        repository.write_import(0);
        (0..FILES).for_each(|file| repository.write(file));
        for commit in 0..commits {
            if commit == REVERT {
                repository.workspace.git("revert --no-commit HEAD");
                repository.fields[(commit - 1) % FILES] -= 1;
            } else if commit % 20 == 19 {
                repository.write_import(1 + commit / 20);
            } else if commit > 0 {
                repository.edit(commit % FILES);
            }
            repository.workspace.commit();
            if (commit + 1) % (commits / TAGS) == 0 {
                repository.workspace.git(&format!("tag v1.{commit}"));
            }
        }
        repository
    }

    fn write_import(&self, added: usize) {
        let messages = (0..IMPORTED_MESSAGES + added).map(|number| message(&format!("Shared{number}"), "int64 id", 9));
        let text = format!("syntax = \"proto3\";\npackage shop;\n{}", messages.collect::<String>());
        self.workspace.write("proto/shop/shared.proto", text);
    }

    fn write(&self, file: usize) {
        let event = message(&format!("Event{file}"), "Shared1 shared", 10 + self.fields[file]);
        let text = format!("syntax = \"proto3\";\npackage shop;\nimport \"shop/shared.proto\";\n{event}");
        self.workspace.write(&format!("proto/events{file}-value.proto"), text);
    }

    fn edit(&mut self, file: usize) {
        self.fields[file] += 1;
        self.write(file);
    }

    /// The seconds of processor time of one run. `prepare` comes before each.
    fn time(&self, line: &str, expected: &str, prepare: impl Fn()) -> f64 {
        let run = |_| {
            prepare();
            processor_time(self.workspace.command(line), expected)
        };
        (0..RUNS).map(run).sum::<f64>() / RUNS as f64 / 100.0
    }
}

/// The seconds of a check of one edit in the file that had the revert, with each key.
fn check<const N: usize>(keys: [&str; N], commits: usize) -> [f64; N] {
    let measurements = keys.map(|key| {
        let mut repository = Repository::new(key, commits);
        repository.edit(0);
        move || repository.time("check --against-git HEAD", "1 changed", || {})
    });
    medians(5, measurements.each_ref().map(|measure| measure as &dyn Fn() -> f64))
}

/// The seconds of an `apply` without and with `releases`. The registry has every release but the newest.
///
/// First HEAD is that release. Then it has one more edit, so that `releases` writes two versions instead of one.
fn apply(commits: usize, runtime: &Runtime) -> [[f64; 2]; 2] {
    let registry = runtime.block_on(Fake::start(Flavour::Confluent));
    let line = format!("apply --registry {} --timeout 120 --catch-up", registry.url());
    let mut repositories = ["", "releases: 'v*'"].map(|key| Repository::new(key, commits));
    processor_time(repositories[1].workspace.command(&format!("{line} --new-registry")), "registered");
    let before = registry.backup();
    [(true, "1 changed"), (false, "release v2.0: version")].map(|(is_release, expected)| {
        for repository in &mut repositories {
            repository.edit(0);
            repository.workspace.commit();
            if is_release {
                repository.workspace.git("tag v2.0");
            }
        }
        let time = |at: usize, expected| repositories[at].time(&line, expected, || registry.restore(before.clone()));
        medians(5, [&|| time(0, "1 changed"), &|| time(1, expected)])
    })
}

/// Prints what `releases` adds to an `apply` that has nothing to write.
fn apply_without_writes(runtime: &Runtime) {
    const SUBJECTS: usize = 500;
    const RELEASES: usize = 100;
    const LOOKUP: &str = "POST /subjects/{}";
    let registry = runtime.block_on(Fake::start(Flavour::Confluent));
    let line = format!("apply --registry {} --timeout 120 --catch-up", registry.url());
    let workspace = Workspace::new();
    let set_key = |key: &str| workspace.write("registrar.yaml", format!("include: [schemas]\n{key}\n"));
    let mut sizes = [10; SUBJECTS];
    let mut edit = |file: usize| {
        sizes[file] += 1;
        let fields: Vec<_> = (0..sizes[file]).map(|field| format!("field{field}:int=0")).collect();
        workspace.write(&format!("schemas/topic{file}-value.avsc"), record(&format!("Event{file}"), &fields.join(" ")));
    };
    set_key("releases: 'v*'");
    (0..SUBJECTS).for_each(&mut edit);
    for release in 0..RELEASES {
        for number in 0..3 {
            // Some files get several versions.
            edit((3 * release + number).pow(2) % SUBJECTS);
            workspace.commit();
        }
        workspace.git(&format!("tag v1.{release}"));
    }
    processor_time(workspace.command(&format!("{line} --new-registry")), "500 new");

    let run = |key: &str| {
        set_key(key);
        registry.clear_log();
        processor_time(workspace.command(&line), "500 unchanged") / 100.0
    };
    let [without, with] = medians(5, [&|| run(""), &|| run("releases: 'v*'")]);
    let [lookups_without, lookups_with] = ["", "releases: 'v*'"].map(|key| (run(key), registry.count(LOOKUP)).1);
    let backup = registry.backup();
    let texts: usize = (0..SUBJECTS).map(|file| backup.live(&format!("topic{file}-value")).count()).sum();
    println!(
        "apply without writes, 500 files and 100 releases: {without:.2} s, and {with:.2} s with releases, ratio {:.2}; {} \
         further lookups for {texts} distinct texts",
        with / without,
        lookups_with - lookups_without
    );
}

fn print(command: &str, key: &str, [without, with]: [f64; 2], [long_without, long_with]: [f64; 2]) {
    println!(
        "{command}, 80 commits: {without:.3} s, and {with:.3} s with {key}, ratio {:.2}; 800 commits: {long_without:.3} s \
         and {long_with:.3} s, which is {:.2} times as long",
        with / without,
        long_with / with
    );
}

/// The processor time of a command and of the git processes that it runs, in hundredths of a second.
pub fn processor_time(command: std::process::Command, expected: &str) -> f64 {
    let of_children = || {
        let stat = std::fs::read_to_string("/proc/self/stat").expect("Linux");
        stat.split(' ').skip(15).take(2).map(|ticks| ticks.parse::<f64>().expect("a number")).sum::<f64>()
    };
    let before = of_children();
    seconds(command, expected);
    of_children() - before
}

fn main() {
    let runtime = Runtime::new().expect("a runtime");
    apply_without_writes(&runtime);

    let [short, long] = [80, 800].map(|commits| check(["readyWhen: Latest", ""], commits));
    print("check", "the search for a revert", short, long);

    let [short, long] = [80, 800].map(|commits| apply(commits, &runtime));
    print("apply of a release", "releases", short[0], long[0]);
    print("apply of a release and a later edit", "releases", short[1], long[1]);

    let [[short], [long]] = [80, 800].map(|commits| check(["compatibility: BACKWARD_TRANSITIVE"], commits));
    println!("check at a transitive level: {short:.3} s; ratio for 10 times the commits {:.1}", long / short);

    let [(small, _), (large, peak_mib)] = [50, 500].map(|files| {
        let workspace = Workspace::with_history(files, 4 * files, files / 5);
        runtime.block_on(workspace.measure("check --against-git HEAD"))
    });
    println!(
        "check of a fifth of 500 files with 2,000 commits, at a transitive level: {large:.2?} and {peak_mib} MiB; {:.1} \
         times the time for a tenth of both",
        large.div_duration_f64(small)
    );
}
