//! Apicurio Registry, the real schema registry of the tests.

use std::fmt;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use super::security::{AdminAccess, Security};
use super::{Process, Scratch, TIMEOUT, compression, free_port, java, until};

/// Marks a line of the access log among the others.
const ACCESS: &str = "harness-access ";

const PROBE_TIMEOUT: Duration = Duration::from_secs(10);

/// A start that uses less CPU time than this within [`TIMEOUT`] hangs. One that uses more only waits for a busy machine.
const LEAST_START_PROGRESS: Duration = Duration::from_secs(3);
/// A start that has used this much CPU time is in a loop.
const MOST_START_CPU: Duration = Duration::from_secs(150);

/// A test registers a few thousand schemas at most. These options save memory, and more than half of the start-up time.
const FRUGAL_OPTIONS: [&str; 12] = [
    "-Xms512m",
    "-Xmx512m",
    "-XX:MetaspaceSize=256m",
    "-XX:+UseSerialGC",
    "-XX:+UseTransparentHugePages",
    "-XX:TieredStopAtLevel=1",
    // The archive's checksum is pinned, so its classes need no verification.
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
    "-Dapicurio.datasource.jdbc.initial-size=2",
    "-Dapicurio.datasource.jdbc.min-size=2",
    "-Dapicurio.log.level=WARN",
    // The default format walks the stack for each line.
    "-Dquarkus.log.console.format=%d{HH:mm:ss,SSS} %p %s%e%n",
];

/// A release of Apicurio Registry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Release {
    /// 3.3.3, on Java 21 or newer.
    V3_3_3,
    /// 3.0.9, on Java 17 or newer: the second registry, where two are needed.
    V3_0_9,
}

/// The registry's storage backend.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Storage {
    /// Lost on shutdown.
    Memory,
    /// Acknowledged writes survive a restart, even after SIGKILL.
    File,
}

/// A running registry. Stopped when dropped.
#[derive(Debug)]
pub struct Registry {
    process: Mutex<Process>,
    release: Release,
    storage: Storage,
    port: u16,
    /// The readiness port; 3.0.9 has no separate one.
    management_port: u16,
    /// Listener and authentication properties, kept for restarts.
    properties: Vec<String>,
    admin: AdminAccess,
    _proxy: Option<Process>,
    scratch: Scratch,
}

/// A request that the registry has answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request {
    pub method: String,
    /// Path and query as they were sent, percent-encoding included.
    pub path: String,
    pub status: u16,
}

impl Request {
    /// Whether the request modifies the registry. Lookups are POSTs but do not.
    pub fn is_write(&self) -> bool {
        let path = self.path.split('?').next().unwrap_or_default();
        match self.method.as_str() {
            "GET" | "HEAD" | "OPTIONS" => false,
            "POST" => path.ends_with("/versions") && !path.contains("/compatibility/"),
            _ => true,
        }
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::V3_3_3 => "3.3.3",
            Self::V3_0_9 => "3.0.9",
        })
    }
}

impl Registry {
    /// Starts an empty registry with level NONE and waits until it is ready. `name` names its scratch directory.
    pub async fn start(name: &str, release: Release, storage: Storage) -> Self {
        Self::launch(name, release, storage, Security::default(), &[]).await
    }

    /// Release 3.3.3 with in-memory storage and extra system properties, as `name=value`.
    pub async fn start_with(name: &str, properties: &[&str]) -> Self {
        Self::launch(name, Release::V3_3_3, Storage::Memory, Security::default(), properties).await
    }

    /// Like [`start`](Self::start), for release 3.3.3 with in-memory storage, with TLS or authentication.
    pub async fn start_secured(name: &str, security: Security<'_>) -> Self {
        Self::launch(name, Release::V3_3_3, Storage::Memory, security, &[]).await
    }

    async fn launch(name: &str, release: Release, storage: Storage, security: Security<'_>, extra: &[&str]) -> Self {
        let scratch = Scratch::new(name);
        let port = free_port();
        let management_port = if release == Release::V3_3_3 { free_port() } else { port };
        let (mut properties, _proxy) = security.prepare(&scratch, port);
        properties.extend(extra.iter().map(ToString::to_string));
        let admin = security.admin_access().await;
        let command = command(&scratch, release, storage, management_port, &properties);
        let process = Mutex::new(Process::start("Apicurio Registry", command, &scratch.join("registry.log")));
        let registry = Self { process, release, storage, port, management_port, properties, admin, _proxy, scratch };
        registry.wait_ready().await;
        registry
    }

    /// Base URL of the Confluent-compatible API, without a slash at the end.
    pub fn url(&self) -> String {
        format!("{}://127.0.0.1:{}/apis/ccompat/v7", self.admin.scheme(), self.port)
    }

    /// A client with admin access. It belongs to the caller's runtime.
    pub fn http(&self) -> reqwest::Client {
        self.admin.client()
    }

    /// Sends SIGTERM and waits for exit.
    pub async fn stop(&self) {
        let what = format!("Apicurio Registry {} to end", self.release);
        self.process().signal("TERM");
        until(&what, TIMEOUT, async || self.process().ended().ok_or("still running")).await;
    }

    /// Kills it with SIGKILL.
    pub fn kill(&self) {
        self.process().kill();
    }

    /// Starts it again after [`stop`](Self::stop) or [`kill`](Self::kill), on the same port and storage, and waits until it is ready.
    pub async fn restart(&self) {
        self.kill();
        let command = command(&self.scratch, self.release, self.storage, self.management_port, &self.properties);
        *self.process() = Process::start("Apicurio Registry", command, &self.scratch.join("registry.log"));
        self.wait_ready().await;
    }

    /// SIGSTOP: it still accepts connections, and answers none until [`resume`](Self::resume).
    pub fn pause(&self) {
        self.process().signal("STOP");
    }

    /// Resumes it with SIGCONT.
    pub fn resume(&self) {
        self.process().signal("CONT");
    }

    /// Sets the default level for subjects, such as `BACKWARD`.
    pub async fn set_global_level(&self, level: &str) {
        let body = serde_json::json!({"compatibility": level}).to_string();
        let request = self.http().put(format!("{}/config", self.url())).header("content-type", "application/json");
        let answer = request.body(body).send().await.expect("the registry answers");
        assert!(answer.status().is_success(), "the global level could not be set to {level}: {}", answer.status());
    }

    /// Completed requests in access log order, excluding the harness's readiness checks. The log may lag briefly.
    pub fn requests(&self) -> Vec<Request> {
        let log = fs::read(self.scratch.join("registry.log")).expect("the log is readable");
        let log = String::from_utf8_lossy(&log);
        let requests = log.split_inclusive('\n').filter_map(|line| parse_access(line.strip_suffix('\n')?));
        requests.filter(|request| !request.path.starts_with("/health/") && !request.path.ends_with("?ready")).collect()
    }

    /// All requests completed before this call. Sends a marker request and waits for it to appear in the log.
    pub async fn requests_so_far(&self) -> Vec<Request> {
        static MARKS: AtomicUsize = AtomicUsize::new(0);
        let mark = format!("/subjects/log-mark-{}/versions", MARKS.fetch_add(1, Ordering::Relaxed));
        self.http().get(format!("{}{mark}", self.url())).send().await.expect("the registry answers");
        until("the registry's log to be written", TIMEOUT, async || {
            let mut requests = self.requests();
            let end = requests.iter().position(|request| request.path.ends_with(&mark)).ok_or("it is not yet")?;
            requests.truncate(end);
            Ok::<_, &str>(requests)
        })
        .await
    }

    /// The folder with its log and storage.
    pub fn folder(&self) -> &Path {
        self.scratch.path()
    }

    fn process(&self) -> std::sync::MutexGuard<'_, Process> {
        self.process.lock().expect("no panic while it was locked")
    }

    async fn wait_ready(&self) {
        let url = format!("http://127.0.0.1:{}/health/ready", self.management_port);
        // A probe whose response is lost must not use up the whole wait.
        let probe = async |url: &str| {
            let answer = self.http().get(url).timeout(PROBE_TIMEOUT).send().await;
            answer.and_then(reqwest::Response::error_for_status)
        };
        let is_ready = async || {
            probe(&url).await?;
            // The management port opens before the main one.
            probe(&(self.url() + "/schemas/types?ready")).await
        };
        let what = format!("Apicurio Registry {} to be ready", self.release);
        let cpu = || {
            let mut process = self.process();
            process.assert_running();
            process.cpu()
        };
        loop {
            let used = cpu();
            assert!(used < MOST_START_CPU, "waited {used:?} of its CPU time for {what}");
            let has_started = until(&what, TIMEOUT, async || match is_ready().await {
                Ok(_) => Ok(true),
                Err(_) if cpu() >= used + LEAST_START_PROGRESS => Ok(false),
                Err(error) => Err(error),
            });
            if has_started.await {
                return;
            }
        }
    }
}

fn command(
    scratch: &Scratch,
    release: Release,
    storage: Storage,
    management_port: u16,
    properties: &[String],
) -> Command {
    let apicurio = java::apicurio(release);
    let mut command = Command::new(apicurio.java);
    command.args(FRUGAL_OPTIONS);
    command.arg("-Dquarkus.http.host=127.0.0.1").args(properties.iter().map(|property| format!("-D{property}")));
    if release == Release::V3_3_3 {
        command.arg(compression::TURN_OFF);
        command.arg("-Dquarkus.management.host=127.0.0.1").arg(format!("-Dquarkus.management.port={management_port}"));
    }
    command
        .arg("-Dquarkus.http.access-log.enabled=true")
        .arg(format!("-Dquarkus.http.access-log.pattern={ACCESS}%m %U %s"));
    let database = match storage {
        Storage::Memory => "mem:registry".to_owned(),
        // Disable the database's 500 ms write delay, which would lose acknowledged writes on SIGKILL. Also disable
        // close-on-exit: during a registration it leaves a partial version that can be neither read nor recreated.
        // Production uses a separate database server, which outlives the registry.
        Storage::File => format!("file:{};WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE", scratch.join("storage").display()),
    };
    command.arg(format!("-Dapicurio.datasource.url=jdbc:h2:{database};QUERY_CACHE_SIZE=256"));
    command.arg("-jar").arg(apicurio.jar);
    command
}

fn parse_access(line: &str) -> Option<Request> {
    let (_, entry) = line.split_once(ACCESS)?;
    let mut parts = entry.split(' ');
    let request = Request {
        method: parts.next()?.to_owned(),
        path: parts.next()?.to_owned(),
        status: parts.next()?.trim().parse().ok()?,
    };
    Some(request)
}
