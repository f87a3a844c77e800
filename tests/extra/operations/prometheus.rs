//! A Prometheus that scrapes the operator every second. It has the chart's alerts, with seconds in place of minutes.

use std::process::Command;

use serde_json::json;
use test_support::harness::{self, Operator, Process, Scratch, TIMEOUT, free_port, programs, until};

pub struct Prometheus {
    address: String,
    _process: Process,
    _scratch: Scratch,
}

impl Prometheus {
    /// None if the test is skipped.
    pub fn command() -> Option<Command> {
        programs::optional("prometheus", "prometheus", "2.34.0").map(Command::new)
    }

    pub fn start(mut command: Command, operator: &Operator, alertmanager: Option<&str>) -> Prometheus {
        let (scratch, address) = (Scratch::new("prometheus"), format!("127.0.0.1:{}", free_port()));
        // The operator's retries take up to 30 seconds here too, and the alert for the registry has to outlast them.
        let alerts = include_str!("../../../charts/schema-registrar/files/alerts.yaml").replace("[5m]", "[40s]");
        let in_seconds = |line: &str| if line.contains(" for: ") { line.replace('m', "s") } else { line.to_owned() };
        scratch.write("alerts.yml", &alerts.lines().map(in_seconds).collect::<Vec<_>>().join("\n"));
        // As under the Prometheus Operator, the target has the operator's own namespace.
        let target =
            json!({"targets": [operator.url().trim_start_matches("http://")], "labels": {"namespace": "platform"}});
        let config = json!({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": alertmanager.as_slice()}]}]},
            "rule_files": ["alerts.yml"],
            "scrape_configs": [{"job_name": "schema-registrar", "honor_labels": true, "static_configs": [target]}],
        });
        scratch.write("prometheus.yml", &config.to_string());
        command.current_dir(scratch.path()).args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"]);
        command.args(["--web.listen-address", &address]);
        Prometheus { _process: Process::start("prometheus", command, &scratch.join("log")), address, _scratch: scratch }
    }

    pub async fn until_data(&self, query: &str) {
        let url = format!("http://{}/api/v1/query", self.address);
        let url = url::Url::parse_with_params(&url, [("query", query)]).expect("a valid URL");
        until(query, TIMEOUT, async || {
            let response = harness::http().get(url.clone()).send().await.map_err(|error| error.to_string())?;
            let text = response.text().await.map_err(|error| error.to_string())?;
            text.contains("\"value\":").then_some(()).ok_or(text)
        })
        .await;
    }
}
