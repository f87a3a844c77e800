//! Runs kustomize or Helm within limits on its time, its memory and its output.

use std::io::{self, Read};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use crate::repository::tree::MAX_MIB;

/// Helm keeps its whole output in memory, so a template that prints without end would exhaust the machine first.
const MAX_MEMORY_MIB: u64 = 1024;
const MAX_ERROR_BYTES: u64 = 64 << 10;
const POLL: Duration = Duration::from_millis(50);

#[derive(Debug, thiserror::Error)]
pub enum ProgramError {
    #[error("{0} is not installed; install it, or check without --render")]
    Missing(String),
    #[error("cannot run {program}: {error}")]
    Io { program: String, error: io::Error },
    #[error("{program} failed: {message}")]
    Failed { program: String, message: String },
    #[error("{program} was stopped after {seconds} s; look for an endless loop, or raise --render-timeout")]
    Timeout { program: String, seconds: u64 },
    #[error(
        "{0} was stopped, because it printed more than {MAX_MIB} MiB; look for an endless loop, or split the environment"
    )]
    TooMuchOutput(String),
    #[error("{0} was stopped, because it used more than {MAX_MEMORY_MIB} MiB of memory; look for an endless loop")]
    TooMuchMemory(String),
}

/// Runs the first of these commands whose program is installed, and returns its output.
pub fn run(alternatives: &mut [Command], timeout: Duration) -> Result<String, ProgramError> {
    let name = |command: &Command| command.get_program().to_string_lossy().into_owned();
    for command in alternatives.iter_mut() {
        let program = name(command);
        match command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn() {
            Ok(child) => return RunningProcess { child, program }.wait_for_output(timeout),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(ProgramError::Io { program, error }),
        }
    }
    Err(ProgramError::Missing(alternatives.iter().map(name).collect::<Vec<_>>().join(" or ")))
}

/// A process that is ended on drop.
struct RunningProcess {
    child: Child,
    program: String,
}

impl RunningProcess {
    fn wait_for_output(mut self, timeout: Duration) -> Result<String, ProgramError> {
        let (start, program) = (Instant::now(), self.program.clone());
        let output = read_in_background(self.child.stdout.take(), (MAX_MIB << 20) + 1);
        let errors = read_in_background(self.child.stderr.take(), MAX_ERROR_BYTES);
        let bytes = loop {
            match output.recv_timeout(POLL) {
                Err(RecvTimeoutError::Timeout) => self.check_limits(start, timeout)?,
                received => break received.unwrap_or_default(),
            }
        };
        if bytes.len() as u64 > MAX_MIB << 20 {
            return Err(ProgramError::TooMuchOutput(program));
        }
        let status = loop {
            match self.child.try_wait() {
                Ok(Some(status)) => break status,
                Ok(None) => self.check_limits(start, timeout)?,
                Err(error) => return Err(ProgramError::Io { program, error }),
            }
            std::thread::sleep(Duration::from_millis(1));
        };
        if status.success() {
            return Ok(String::from_utf8_lossy(&bytes).into_owned());
        }
        let errors = errors.recv_timeout(timeout.saturating_sub(start.elapsed())).unwrap_or_default();
        let message = Some(one_line(&String::from_utf8_lossy(&errors))).filter(|message| !message.is_empty());
        Err(ProgramError::Failed { program, message: message.unwrap_or_else(|| status.to_string()) })
    }

    fn check_limits(&self, start: Instant, timeout: Duration) -> Result<(), ProgramError> {
        if start.elapsed() >= timeout {
            return Err(ProgramError::Timeout { program: self.program.clone(), seconds: timeout.as_secs() });
        } else if self.resident_mib() > Some(MAX_MEMORY_MIB) {
            return Err(ProgramError::TooMuchMemory(self.program.clone()));
        }
        Ok(())
    }

    /// None on a system without /proc.
    fn resident_mib(&self) -> Option<u64> {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.child.id())).ok()?;
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
        Some(line.split_whitespace().next()?.parse::<u64>().ok()? >> 10)
    }
}

impl Drop for RunningProcess {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

/// Sends the first `limit` bytes of a pipe, and discards the rest so that the program never blocks on it.
fn read_in_background(pipe: Option<impl Read + Send + 'static>, limit: u64) -> Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let (mut pipe, mut bytes) = (pipe?, Vec::new());
        pipe.by_ref().take(limit).read_to_end(&mut bytes).ok()?;
        sender.send(bytes).ok()?;
        io::copy(&mut pipe, &mut io::sink()).ok()
    });
    receiver
}

/// A program's message without its warnings, and without advice on flags that are not ours.
fn one_line(errors: &str) -> String {
    let is_noise =
        |line: &str| ["# Warning", "WARNING", "level=", "Use --debug"].iter().any(|start| line.starts_with(start));
    let lines = errors.lines().map(str::trim).filter(|line| !line.is_empty() && !is_noise(line));
    lines.map(|line| line.trim_start_matches("Error: ").trim_start_matches("error: ")).collect::<Vec<_>>().join(" ")
}
