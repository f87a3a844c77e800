//! Measures commands of the product.

use std::process::Command;
use std::time::Instant;

/// The seconds that a command takes. It must succeed, and print `expected`.
pub fn seconds(mut command: Command, expected: &str) -> f64 {
    let start = Instant::now();
    let output = command.output().expect("the program starts");
    let elapsed = start.elapsed().as_secs_f64();
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(
        output.status.success() && printed.contains(expected),
        "{printed:.1000}{}",
        String::from_utf8_lossy(&output.stderr)
    );
    elapsed
}

/// The median of each measurement. They take turns, so that a busy moment slows all of them.
pub fn medians<const N: usize>(runs: usize, measurements: [&dyn Fn() -> f64; N]) -> [f64; N] {
    let rounds: Vec<_> = (0..runs).map(|_| measurements.map(|measure| measure())).collect();
    std::array::from_fn(|at| {
        let mut all: Vec<_> = rounds.iter().map(|round| round[at]).collect();
        all.sort_by(f64::total_cmp);
        all[runs / 2]
    })
}
