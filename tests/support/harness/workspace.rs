//! A git repository in which to run the command line.

use std::process::Command;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::{Output, Process, Scratch, s3, tools};

/// Commands never see the developer's own cluster.
const KUBECONFIG: &str = ".git/kubeconfig";

pub struct Workspace(pub Scratch);

impl Default for Workspace {
    fn default() -> Self {
        Self::new()
    }
}

impl Workspace {
    pub fn new() -> Workspace {
        let workspace = Workspace(Scratch::new("workspace"));
        workspace.git("init --quiet");
        workspace
    }

    /// Avro files at a transitive level. Each commit adds a field to the next file, and the working tree to the first `edited`.
    pub fn with_history(files: usize, commits: usize, edited: usize) -> Workspace {
        let workspace = Workspace::new();
        workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD_TRANSITIVE\n");
        let mut sizes = vec![10; files];
        let mut add_field = |file: usize| {
            sizes[file] += 1;
            let fields: Vec<_> = (0..sizes[file]).map(|field| format!("field{field}:int=0")).collect();
            workspace
                .write(&format!("schemas/topic{file}-value.avsc"), record(&format!("Event{file}"), &fields.join(" ")));
        };
        (0..files).for_each(&mut add_field);
        for commit in 0..commits {
            add_field(commit % files);
            workspace.commit();
        }
        (0..edited).for_each(add_field);
        workspace
    }

    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        let path = self.0.join(name);
        std::fs::create_dir_all(path.parent().expect("a parent"))
            .and_then(|()| std::fs::write(&path, content))
            .expect(name);
    }

    pub fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.0.join(name)).expect(name)
    }

    pub fn remove(&self, name: &str) {
        std::fs::remove_file(self.0.join(name)).expect(name);
    }

    pub fn link(&self, name: &str, target: &str) {
        std::os::unix::fs::symlink(target, self.0.join(name)).expect(name);
    }

    pub fn git(&self, line: &str) {
        let mut git = Command::new("git");
        git.current_dir(self.0.path()).env("GIT_CONFIG_GLOBAL", "/dev/null").args([
            "-c",
            "user.name=test",
            "-c",
            "user.email=test@example.com",
            "-c",
            "maintenance.auto=false",
        ]);
        assert!(git.args(line.split(' ')).status().expect("git starts").success(), "git {line}");
    }

    pub fn commit(&self) {
        self.git("add --all");
        self.git("commit --quiet --allow-empty --message=change");
    }

    /// Makes this the kubeconfig of later commands.
    pub fn use_cluster(&self, kubeconfig: &std::path::Path) {
        std::fs::copy(kubeconfig, self.0.join(KUBECONFIG)).expect("a kubeconfig");
    }

    /// The command line with these arguments. It has only the keys of the test store, so it never asks a cloud for any.
    pub fn command(&self, line: &str) -> Command {
        let mut command = tools::outside_ci(super::operator::binary());
        command.current_dir(self.0.path()).args(line.split(' '));
        command.env("KUBECONFIG", self.0.join(KUBECONFIG)).env_remove("KUBERNETES_SERVICE_HOST");
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("AWS_")) {
            command.env_remove(name);
        }
        command.envs(s3::KEYS);
        command
    }

    pub async fn pipe(&self, line: &str, stdin: &str) -> Output {
        tools::run("schema-registrar", self.command(line), stdin).await
    }

    /// The time of a command that must succeed, and its peak memory in MiB.
    pub async fn measure(&self, line: &str) -> (Duration, u64) {
        let (started, mut peak) = (Instant::now(), 0);
        let mut process = Process::start("schema-registrar", self.command(line), &self.0.join(".git/command.log"));
        loop {
            if let Some(status) = process.ended() {
                assert!(status.success(), "{line}: {}", process.log_tail());
                return (started.elapsed(), peak >> 10);
            }
            // A process that has just ended has no such line.
            let status = std::fs::read_to_string(format!("/proc/{}/status", process.pid())).unwrap_or_default();
            let kibibytes =
                status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.trim_end_matches("kB").trim().parse().ok());
            peak = peak.max(kibibytes.unwrap_or_default());
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// The report of a command with `-o json`.
    pub async fn report(&self, line: &str) -> Value {
        let ran = self.pipe(&format!("{line} -o json"), "").await;
        ran.stdout.parse().unwrap_or_else(|_| panic!("{line}: {}", ran.stderr))
    }

    /// Asserts the exit code and a part of the output, and returns the output.
    pub async fn expect(&self, line: &str, code: i32, part: &str) -> String {
        let ran = self.pipe(line, "").await;
        let output = ran.stdout + &ran.stderr;
        assert!(
            ran.code == code && output.contains(part),
            "{line}: expected {code} and {part:?}, got {}:\n{output:.3000}",
            ran.code
        );
        output
    }
}

/// An Avro record with one field per line. A field is `name:type`, or `name:type=default`.
pub fn record(name: &str, fields: &str) -> String {
    let field = |text: &str| {
        let parts: Vec<_> = text.split([':', '=']).collect();
        let mut field = json!({"name": parts[0], "type": parts[1]});
        parts.get(2).into_iter().for_each(|it| field["default"] = it.parse::<Value>().expect("JSON"));
        format!("\n  {field}")
    };
    format!(
        "{{\"type\": \"record\", \"name\": \"{name}\", \"fields\": [{}\n]}}\n",
        fields.split(' ').map(field).collect::<Vec<_>>().join(",")
    )
}

/// A Schema whose text starts on line 7. `field` is one more line of its spec.
pub fn manifest(name: &str, field: &str, text: &str) -> String {
    let block: String = text.lines().map(|line| format!("    {line}\n")).collect();
    format!(
        "apiVersion: schemaregistrar.dev/v1alpha1\nkind: Schema\nmetadata: {{name: {name}}}\nspec:\n  {field}\n  schema: |\n{block}"
    )
}

/// A SchemaConsumer of `subject`. `fields` are more fields of its spec, as in a YAML flow mapping.
pub fn consumer(name: &str, subject: &str, fields: &str, text: &str) -> String {
    let schema = if text.is_empty() { String::new() } else { format!("schema: {}, ", json!(text)) };
    format!(
        "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SchemaConsumer\nmetadata: {{name: {name}}}\nspec: {{subject: {subject}, {schema}{fields}}}\n"
    )
}
