//! The programs with the real clients. Each answers a line of JSON with one line.

use std::collections::{BTreeMap, HashMap};
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{LazyLock, Mutex};

use serde_json::{Value, json};
use test_support::harness::{Scratch, go, node, programs, python, tools};

use super::DIRECTORY;
use super::recording::{Build, Client};
use crate::serializers::REQUIREMENTS;

const GO_SOURCE: &str = include_str!("../../support/harness/go/kafkaclient/main.go");

/// By language. They end with this process, which closes their input.
static RUNNING: LazyLock<Mutex<HashMap<&str, Child>>> = LazyLock::new(Mutex::default);

/// The directories of the builds so far, by their files.
static BUILT: tokio::sync::Mutex<BTreeMap<BTreeMap<String, String>, Scratch>> =
    tokio::sync::Mutex::const_new(BTreeMap::new());

/// Installs the clients of Go, Node and Python, and lints the scripts. False if this machine cannot run them.
pub async fn install() -> bool {
    if let Some(missing) = ["go", "npm", "python3"].into_iter().find(|name| programs::on_path(name).is_none()) {
        programs::skip(&format!("{missing} is not installed"));
        return false;
    }
    let clients = Path::new(DIRECTORY).join("clients");
    let modules = std::thread::scope(|scope| {
        scope.spawn(go::kafka_client);
        node::modules(&clients)
    });
    let mut oxlint = Command::new(modules.join(".bin/oxlint"));
    oxlint.arg("--deny-warnings").arg(clients.join("client.js"));
    tools::run("oxlint", oxlint, "").await.ok();
    crate::serializers::script("../producers/clients/client.py").await;
    true
}

/// Writes one record. Java also reads it back, through `consumer_url`.
pub async fn produce(build: &Build, url: &str, consumer_url: &str) -> Value {
    if language(build.client) != "java" {
        return run(build.client, job(build, url).await).await;
    }
    let directory = build.checked_out();
    let mut job = json!(build);
    job["settings"] = build.settings.iter().map(|setting| setting.replace("{id}", &build.id.to_string())).collect();
    job["directory"] = json!(directory.path());
    job["producerUrl"] = json!(url);
    job["consumerUrl"] = json!(consumer_url);
    run(build.client, job).await
}

/// Reads a record with the deserializer that has this name. It is made from the build at its first use.
pub async fn read(build: &Build, url: &str, name: &str, record: &Value) -> Value {
    let mut job = job(build, url).await;
    job["reader"] = format!("{url} {name}").into();
    job["record"] = record.clone();
    job["resolves"] = build.settings.iter().any(|line| line == "config.UseLatestVersion = true").into();
    run(build.client, job).await
}

async fn job(build: &Build, url: &str) -> Value {
    if build.client == Client::Go {
        let mut source = GO_SOURCE.lines().map(str::trim);
        let mut printed = build.settings.iter().filter(|line| !line.contains("UseLatestVersion"));
        assert!(printed.all(|line| source.any(|own| own == line)), "main.go lacks {:?}", build.settings);
    }
    let (name, text) =
        build.files.iter().find(|(name, _)| name.starts_with("parcels-value")).expect("the topic's file");
    let format = match name.rsplit('.').next() {
        Some("avsc") => "AVRO",
        Some("proto") => "PROTOBUF",
        _ => "JSON",
    };
    let mut built = BUILT.lock().await;
    if !built.contains_key(&build.files) {
        let directory = build.checked_out();
        if format == "PROTOBUF" {
            let mut protoc = python::with(REQUIREMENTS);
            protoc.current_dir(directory.path());
            protoc.args([
                "-m",
                "grpc_tools.protoc",
                "-I.",
                "--include_imports",
                "--descriptor_set_out=descriptors",
                name,
            ]);
            tools::run("protoc", protoc, "").await.ok();
        }
        built.insert(build.files.clone(), directory);
    }
    let (directory, lines) = (built[&build.files].path(), build.settings.join("\n"));
    json!({"url": url, "format": format, "directory": directory, "id": build.id, "text": text, "lines": lines, "value": build.value})
}

fn language(client: Client) -> &'static str {
    match client {
        Client::Go => "go",
        Client::Node => "node",
        Client::Python => "python",
        _ => "java",
    }
}

fn start(language: &str) -> Child {
    let clients = Path::new(DIRECTORY).join("clients");
    let (mut command, file) = match language {
        "go" => (Command::new(go::kafka_client()), None),
        "node" => (Command::new("node"), Some(clients.join("client.js"))),
        "python" => (python::with(REQUIREMENTS), Some(clients.join("client.py"))),
        _ => (Command::new("java"), Some(Path::new(DIRECTORY).join("Producer.java"))),
    };
    if language == "node" {
        command.env("NODE_PATH", node::modules(&clients));
    }
    command.args(file).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect(language)
}

async fn run(client: Client, job: Value) -> Value {
    let language = language(client);
    let exchange = move || {
        let mut running = RUNNING.lock().expect("no earlier job has crashed");
        let program = running.entry(language).or_insert_with(|| start(language));
        writeln!(program.stdin.as_mut().expect("a pipe"), "{job}").expect("the program reads");
        let mut line = String::new();
        BufReader::new(program.stdout.as_mut().expect("a pipe")).read_line(&mut line).expect("the program answers");
        line.parse().unwrap_or_else(|_| panic!("the {language} client printed {line:?}; for Java, check CLASSPATH"))
    };
    tokio::task::spawn_blocking(exchange).await.expect("the job ends")
}
