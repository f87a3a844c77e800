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

/// Prints the medians side by side, and each variant's median time relative to the register-only loop of the same
/// round.
pub fn print_table(rounds: &[[Cost; 3]]) {
    let title = format!("median of {}", rounds.len());
    println!("\n{title:<26}{:>12}{:>12}{:>12}", "operator", "register", "with status");
    let row = |name: &str, figure: &dyn Fn(&[Cost; 3], usize) -> f64| {
        let [operator, register, report] = [0, 1, 2].map(|at| median(rounds.iter().map(|it| figure(it, at)).collect()));
        println!("{name:<26}{operator:>12.2}{register:>12.2}{report:>12.2}");
    };
    for (name, figure) in FIGURES {
        row(name, &|round, at| figure(&round[at]));
    }
    row("time ratio", &|round, at| round[at].seconds / round[1].seconds);
}

pub fn median(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    f64::midpoint(figures[(figures.len() - 1) / 2], figures[figures.len() / 2])
}
