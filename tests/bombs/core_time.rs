//! A CPU-time clock, which excludes other load on the machine.

use std::sync::OnceLock;
use std::time::{Duration, Instant};

/// This process's CPU time, from fields 14 and 15 of `/proc/self/stat` (10 ms units). Falls back to wall time.
pub fn core_time() -> Duration {
    static START: OnceLock<Instant> = OnceLock::new();
    let passed = START.get_or_init(Instant::now).elapsed();
    let statistics = std::fs::read_to_string("/proc/self/stat").unwrap_or_default();
    let after_name = statistics.rsplit(')').next().unwrap_or_default();
    let ticks: Vec<u64> = after_name.split(' ').skip(12).take(2).filter_map(|field| field.parse().ok()).collect();
    if ticks.len() == 2 { Duration::from_millis((ticks[0] + ticks[1]) * 10) } else { passed }
}
