//! Every query of the dashboard, asked of a Prometheus over a network under load, as Grafana would ask it.

use std::time::{Duration, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use serde_json::Value;

use super::pairs::Pair;
use super::picture::{Line, Picture};
use super::prometheus::{Prometheus, Series, minutes, shortened};
use crate::load::Load;
use crate::trial::{DEMO, Trial};
use crate::{Context, Finding};

const DASHBOARD: &str = include_str!("../../../../../monitoring/grafana/carecord.json");
const PICTURE: &str = "dashboard.svg";
const RATE: u64 = 50;
const PATIENCE: Duration = Duration::from_secs(300);
/// What a query measures, by the first of these words that it has: Grafana's unit, and what a working network can show.
const UNITS: [(&str, &str, f64, f64); 8] = [
    // The bound tells seconds from milliseconds. It is no limit on speed.
    ("histogram_quantile", "s", 1e-5, 60.0),
    ("/ 86400", "suffix: days", 1e-3, 366.0),
    (" / ", "percentunit", 0.0, 1.0),
    ("_ratio", "percentunit", 0.0, 1.0),
    ("cpu_seconds_total", "percentunit", 0.0, 4.0),
    ("rate(", "ops", 0.0, 1e6),
    ("_bytes", "bytes", 1e6, 1e16),
    ("", "none", 0.0, 1e6),
];

struct Asking {
    prometheus: Prometheus,
    begun: SystemTime,
    queries: usize,
    wrong: Vec<String>,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "dashboard", DEMO).await?;
    let _load = Load::steady(&trial, RATE)?;
    let prometheus = Prometheus::over(trial.dir(), trial.nodes().len()).await?;
    let mut asking = Asking { prometheus, begun: SystemTime::now(), queries: 0, wrong: Vec::new() };
    a_morning(&trial).await?;
    let dashboard: Value =
        serde_json::from_str(DASHBOARD).map_err(|it| Failure::new(Code::Short, it))?;
    let marks = asking.ask(&dashboard["annotations"]["list"][0], "", "none").await?;
    let mut picture = Picture::new(asking.begun, &marks);
    for (panel, node) in repeated(&dashboard, &asking.nodes(&dashboard).await?) {
        let (unit, mut lines) = (text(&panel["fieldConfig"]["defaults"]["unit"]), Vec::new());
        for target in list(&panel["targets"]).iter().filter(|it| !needs_host(text(&it["expr"]))) {
            lines.extend(asking.ask(target, node, unit).await?);
        }
        picture.draw(panel, &text(&panel["title"]).replace("$node", node), &lines);
    }
    replace_file(&context.reports.join(PICTURE), picture.svg().as_bytes())?;
    let Asking { queries, wrong, .. } = asking;
    let figure = format!(
        "{} of {queries} queries give data in their unit; drawn in {PICTURE}",
        queries - wrong.len()
    );
    let finding = Finding::new(figure, wrong.is_empty());
    Ok(wrong.into_iter().fold(finding, Finding::remark))
}

/// The queries about backups, the portal and sync. The check `alerts-live` has a host with those, and asks them there.
pub(super) fn queries_for_hosts() -> Vec<String> {
    let dashboard: Value = serde_json::from_str(DASHBOARD).unwrap_or_default();
    let queries = list(&dashboard["panels"])
        .iter()
        .flat_map(|it| list(&it["targets"]))
        .map(|it| text(&it["expr"]));
    queries
        .filter(|it| needs_host(it))
        .map(|it| shortened(&it.replace("$__rate_interval", "1m")))
        .collect()
}

fn needs_host(query: &str) -> bool {
    ["carecord_backup_", "carecord_portal_", "carecord_sync_"].iter().any(|it| query.contains(it))
}

/// The health load, and an alert for some minutes of it.
async fn a_morning(trial: &Trial) -> Outcome<()> {
    let trouble = async {
        tokio::time::sleep(minutes(4)).await;
        Pair::Foreign.put(trial, trial.session().file().node("insurer")?)?;
        tokio::time::sleep(minutes(5)).await;
        trial.run(&["cert", "renew", "--node", "insurer"], PATIENCE).await
    };
    let seconds = minutes(12).as_secs().to_string();
    let health = ["bench", "health", "--patients", "50", "--in-flight", "2", "--seconds", &seconds];
    tokio::try_join!(trouble, trial.run(&health, PATIENCE)).map(drop)
}

/// All panels in their order; those of a row that repeats once for each node.
fn repeated<'a>(dashboard: &'a Value, nodes: &'a [String]) -> Vec<(&'a Value, &'a str)> {
    let mut all = Vec::new();
    for row in list(&dashboard["panels"]).chunk_by(|_, next| next["type"] != "row") {
        let times = if row[0]["repeat"] == "node" { nodes.len() } else { 1 };
        all.extend(
            nodes.iter().take(times).flat_map(|node| row.iter().map(|it| (it, node.as_str()))),
        );
    }
    all
}

impl Asking {
    /// The values of the variable `node`.
    async fn nodes(&self, dashboard: &Value) -> Outcome<Vec<String>> {
        let variable =
            list(&dashboard["templating"]["list"]).iter().find(|it| it["name"] == "node");
        let query = variable.map_or("", |it| text(&it["definition"]));
        let query = query.trim_start_matches("label_values(").trim_end_matches(", node)");
        let series = self.prometheus.now(query).await?;
        let mut nodes = Vec::from_iter(series.iter().map(|it| it.label("node").to_owned()));
        nodes.sort();
        Ok(nodes)
    }

    async fn ask(&mut self, target: &Value, node: &str, unit: &str) -> Outcome<Vec<Line>> {
        let query = text(&target["expr"]).replace("$channel", ".*").replace("$node", node);
        let query = shortened(&query.replace("$__rate_interval", "1m"));
        let series = match target["instant"] == true {
            true => self.prometheus.now(&query).await?,
            false => self.prometheus.since(self.begun, &query).await?,
        };
        let values = Vec::from_iter(series.iter().flat_map(Series::points).map(|(_, value)| value));
        let fits = |(_, measures, least, most): &(&str, &str, f64, f64)| {
            *measures == unit && values.iter().all(|value| (least..=most).contains(&value))
        };
        self.queries += 1;
        if values.is_empty() || !UNITS.iter().find(|it| query.contains(it.0)).is_some_and(fits) {
            let range = [f64::min, f64::max].map(|pick| values.iter().copied().reduce(pick));
            self.wrong.push(format!("{query} gives {range:?} as {unit}"));
        }
        let form = target.get("legendFormat").map_or_else(|| text(&target["titleFormat"]), text);
        Ok(series.iter().map(|it| Line { name: named(form, it), points: it.points() }).collect())
    }
}

/// `form` with the labels in the place of their `{{names}}`.
fn named(form: &str, series: &Series) -> String {
    let filled = |part: &str| match part.split_once("}}") {
        Some((label, rest)) => format!("{}{rest}", series.label(label)),
        None => part.to_owned(),
    };
    form.split("{{").map(filled).collect()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
