//! The operator's registry requests, from its metrics, so that nothing is added to the timed path.

/// Request counts by method, route and outcome.
pub struct Calls(Vec<(String, u64)>);

impl Calls {
    pub fn of(metrics: &str) -> Calls {
        let series = metrics.lines().filter(|line| line.starts_with("schema_registrar_registry_calls_total{"));
        let mut calls: Vec<_> = series.map(|line| parse(line).expect("a series has labels and a count")).collect();
        assert!(!calls.is_empty(), "the operator's metrics count no registry requests");
        calls.sort();
        Calls(calls)
    }

    pub fn total(&self) -> u64 {
        self.0.iter().map(|(_, count)| count).sum()
    }

    pub fn print(&self, schemas: usize) {
        println!("{:>10}{:>12}", "requests", "per Schema");
        for (call, count) in self.0.iter().chain([&("total".to_owned(), self.total())]) {
            println!("{count:>10}{:>12.3}  {call}", *count as f64 / schemas as f64);
        }
    }
}

fn parse(line: &str) -> Option<(String, u64)> {
    let label = |name: &str| line.split_once(&format!("{name}=\""))?.1.split('"').next();
    let call = format!("{} {} ({})", label("method")?, label("route")?, label("outcome")?);
    Some((call, line.rsplit(' ').next()?.parse().ok()?))
}
