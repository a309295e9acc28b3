//! A real Prometheus over a network's own `prometheus.yml` and `alerts.yml`, with all their times shortened.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::{read_text, replace_file};
use carecord_wait::{NotYet, holds, until};
use serde::Deserialize;
use tokio::process::{Child, Command};

use crate::lab::Lab;
use crate::program::Program;

/// How many times faster than in life the clock of rules and scrapes goes.
pub(super) const FACTOR: u32 = 20;
/// In a namespace of the check's own nobody else has it.
const ADDRESS: &str = "127.0.0.1:9090";
/// What stands before a length of time in those files.
const BEFORE_TIMES: [&str; 4] = ["[", "offset ", "for: ", "_interval: "];
const DAY_S: u32 = 86_400;
const START_TIMEOUT: Duration = Duration::from_secs(100);
const PATIENCE: Duration = Duration::from_secs(30);

/// Ends when it is dropped.
pub(super) struct Prometheus {
    _process: Option<Child>,
    address: String,
}

/// One series of an answer; seconds since 1970 and values.
#[derive(Debug, Deserialize)]
pub(super) struct Series {
    #[serde(rename = "metric")]
    pub(super) labels: BTreeMap<String, String>,
    value: Option<(f64, String)>,
    #[serde(default)]
    values: Vec<(f64, String)>,
}

/// So many minutes of life.
pub(super) fn minutes(count: u32) -> Duration {
    Duration::from_secs(60) * count / FACTOR
}

impl Prometheus {
    /// Returns when it has scraped `nodes` nodes.
    pub(super) async fn over(dir: &Path, nodes: usize) -> Outcome<Self> {
        shorten_files(dir)?;
        let process = Command::new("prometheus")
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=series"])
            .arg(format!("--web.listen-address={ADDRESS}"))
            .current_dir(dir)
            .stderr(Stdio::null())
            .kill_on_drop(true)
            .spawn();
        let process = process.map_err(|it| Failure::new(Code::Short, it).at("prometheus"))?;
        let started = Self { _process: Some(process), address: ADDRESS.to_owned() };
        started.scraping(r#"up{job=~"orderer.*|peer.*"} == 1"#, nodes).await
    }

    /// Runs on a test host from an exported configuration, and cannot see the network directory. It exits with the host.
    pub(super) async fn on_host(lab: &Lab, host: &str, targets: usize) -> Outcome<Self> {
        lab.run(
            host,
            "carecord network prometheus --out ~/prometheus; ! grep -r 'PRIVATE KEY' ~/prometheus",
        )
        .await?;
        shorten_files(&lab.disk(host).join("prometheus"))?;
        let start = "cd ~/prometheus; unshare --mount sh -ec 'mount -t tmpfs none $CARECORD_DIR
            exec prometheus --config.file=prometheus.yml --storage.tsdb.path=series' &> log &";
        lab.run(host, start).await?;
        let started = Self { _process: None, address: format!("ledger.{host}.example:9090") };
        started.scraping("up == 1", targets).await
    }

    async fn scraping(self, query: &str, targets: usize) -> Outcome<Self> {
        until(START_TIMEOUT, || async {
            let up = self.now(query).await.map_err(NotYet)?.len();
            holds(up == targets, || {
                Failure::new(Code::Short, format!("Prometheus scrapes {up} of {targets} nodes"))
            })
        })
        .await?;
        Ok(self)
    }

    pub(super) async fn now(&self, query: &str) -> Outcome<Vec<Series>> {
        ask(&self.address, &["instant"], query).await
    }

    pub(super) async fn since(&self, begun: SystemTime, query: &str) -> Outcome<Vec<Series>> {
        let start = format!("--start={:.3}", unix_s(begun));
        ask(&self.address, &["range", &start, "--step=500ms"], query).await
    }
}

impl Series {
    /// Without those that are no number.
    pub(super) fn points(&self) -> Vec<(f64, f64)> {
        let all = self.value.iter().chain(&self.values);
        let read = all.filter_map(|(at, value)| Some((*at, value.parse::<f64>().ok()?)));
        read.filter(|(_, value)| value.is_finite()).collect()
    }

    pub(super) fn label(&self, name: &str) -> &str {
        self.labels.get(name).map_or("", String::as_str)
    }
}

pub(super) fn unix_s(at: SystemTime) -> f64 {
    at.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs_f64()
}

fn shorten_files(dir: &Path) -> Outcome<()> {
    let files = ["prometheus.yml", "alerts.yml"].map(|name| dir.join(name));
    files.iter().try_for_each(|it| replace_file(it, shortened(&read_text(it)?).as_bytes()))
}

async fn ask(address: &str, how: &[&str], query: &str) -> Outcome<Vec<Series>> {
    let promtool = Program::new("promtool")
        .env("NO_PROXY", "*")
        .args(["query"])
        .args(how)
        .args(["--format=json"]);
    let said = promtool.args([&format!("http://{address}"), query]).succeed(PATIENCE).await?;
    serde_json::from_str(&said.out).map_err(|error| Failure::new(Code::Short, error).at(query))
}

/// Every window, offset, wait and interval, and how far a trend is followed. A certificate's days stay what they are.
pub(super) fn shortened(text: &str) -> String {
    let text = text.replace(&format!("], {DAY_S})"), &format!("], {})", DAY_S / FACTOR));
    BEFORE_TIMES.iter().fold(text, |text, before| {
        let mut parts = text.split(before);
        let first = parts.next().unwrap_or_default().to_owned();
        parts.fold(first, |all, part| {
            all + before + &shorter(part).unwrap_or_else(|| part.to_owned())
        })
    })
}

/// A text that begins with a length of time.
fn shorter(text: &str) -> Option<String> {
    let (number, rest) = text.split_at(text.find(|c: char| !c.is_ascii_digit())?);
    let (unit, rest) = rest.split_at_checked(1)?;
    let (_, seconds) = [("s", 1), ("m", 60), ("h", 3_600)].into_iter().find(|it| it.0 == unit)?;
    Some(format!("{}ms{rest}", number.parse::<u32>().ok()? * seconds * 1_000 / FACTOR))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_times_of_a_rule_are_shortened_and_its_thresholds_are_not() {
        assert_eq!(
            shortened("f(a[1h] offset 1m, [\"x\"], g(b[10m], 86400) < 7 * 86400\nfor: 2m\n"),
            "f(a[180000ms] offset 3000ms, [\"x\"], g(b[30000ms], 4320) < 7 * 86400\nfor: 6000ms\n"
        );
    }
}
