//! Measurements of one run, and the table of medians.

#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// From the start to the last Schema's status.
    pub seconds: f64,
    /// Registry requests per Schema.
    pub registry_calls: f64,
    /// API server writes per Schema, from the audit log.
    pub api_writes: f64,
    /// Peak resident memory.
    pub peak_mib: f64,
    /// Processor time of the process.
    pub cpu_seconds: f64,
}

type Figure = (&'static str, fn(&Cost) -> f64);

const FIGURES: [Figure; 5] = [
    ("seconds to all Ready", |cost| cost.seconds),
    ("registry calls per Schema", |cost| cost.registry_calls),
    ("API writes per Schema", |cost| cost.api_writes),
    ("peak memory, MiB", |cost| cost.peak_mib),
    ("CPU seconds", |cost| cost.cpu_seconds),
];

/// Prints medians side by side, and the ratio of the seconds, run by run.
pub fn print_table(operator: &[Cost], yardstick: &[Cost]) {
    println!("\n{:<26}{:>12}{:>12}", "median", "operator", "baseline");
    for (name, figure) in FIGURES {
        let of = |costs: &[Cost]| median(costs.iter().map(figure).collect());
        println!("{name:<26}{:>12.2}{:>12.2}", of(operator), of(yardstick));
    }
    let ratios = operator.iter().zip(yardstick).map(|(ours, theirs)| ours.seconds / theirs.seconds).collect();
    println!("{:<26}{:>12.2}", "time ratio", median(ratios));
}

fn median(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    figures.get(figures.len() / 2).copied().unwrap_or(f64::NAN)
}
