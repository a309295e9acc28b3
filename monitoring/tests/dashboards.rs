//! Every metric that the dashboard and the alerts name is one that a node exports.

use std::{collections::BTreeSet, path::Path, process::Command};

use carecord_monitoring::metrics::{
    AvailabilityMetrics, BackupMetrics, FeedMetrics, LogDamageMetrics, PortalMetrics,
    ServiceMetrics, SyncMetrics,
};
use carecord_monitoring::{CertificateMetrics, OrdererMetrics, PeerMetrics, Registry};
use serde_json::Value;

/// What dashboards made for Fabric read, without those about CouchDB.
const FABRIC_DASHBOARDS: [&str; 17] = [
    "broadcast_processed_count",
    "chaincode_execute_timeouts",
    "chaincode_launch_duration",
    "chaincode_launch_failures",
    "chaincode_shim_request_duration",
    "chaincode_shim_requests_completed",
    "chaincode_shim_requests_received",
    "endorser_proposal_duration",
    "endorser_proposals_received",
    "endorser_successful_proposals",
    "fabric_version",
    "grpc_comm_conn_closed",
    "ledger_block_processing_time",
    "ledger_blockchain_height",
    "ledger_blockstorage_commit_time",
    "ledger_statedb_commit_time",
    "ledger_transaction_count",
];

/// Words of PromQL, and the metrics that Prometheus makes itself.
const NOT_OURS: [&str; 13] = [
    "up", "ALERTS", "offset", "sum", "count", "max", "min", "group", "topk", "and", "or", "unless",
    "bool",
];

#[test]
fn the_names_of_fabrics_dashboards_are_exported() {
    let registered = registered();
    for name in FABRIC_DASHBOARDS {
        assert!(registered.contains(name), "{name} is not exported");
    }
}

#[test]
fn the_dashboard_names_only_what_is_exported() {
    let unknown: Vec<String> = unknown(&dashboard_expressions());
    assert!(unknown.is_empty(), "{unknown:?}");
}

#[test]
fn the_alerts_name_only_what_is_exported() {
    let expressions = alert_expressions();
    assert!(expressions.len() >= 15, "{} alerts", expressions.len());
    let unknown: Vec<String> = unknown(&expressions);
    assert!(unknown.is_empty(), "{unknown:?}");
}

#[test]
fn each_alert_has_a_case_and_links_to_its_section_of_the_runbook() {
    let (cases, runbook) = (read("prometheus/alerts.test.yml"), read("../docs/operate/runbook.md"));
    let rules = rules();
    for (name, rule) in &rules {
        assert!(cases.contains(&format!("alertname=\"{name}\"")), "{name} has no case");
        assert!(rule.contains(&format!("runbook.md#{}\n", name.to_lowercase())), "{name}");
        assert!(runbook.contains(&format!("\n## {name}\n")), "{name} has no section");
    }
    assert_eq!(runbook.matches("\n## ").count(), rules.len());
}

#[test]
fn at_most_ten_alerts_page() {
    let rules = rules();
    let has =
        |rule: &str, severity: &str| rule.contains(&format!("labels: {{severity: {severity}}}"));
    for (name, rule) in &rules {
        assert!(has(rule, "critical") != has(rule, "warning"), "{name} has no known severity");
    }
    let pages = rules.iter().filter(|(_, rule)| has(rule, "critical")).count();
    assert!((1..=10).contains(&pages), "{pages} alerts are critical");
}

/// Prometheus keeps the state of a `for` below ten minutes only in memory.
#[test]
fn a_restart_of_prometheus_ends_no_page() {
    for (name, rule) in rules().iter().filter(|(_, rule)| rule.contains("severity: critical")) {
        assert!(!rule.contains(" for: "), "{name} would wait again");
    }
}

#[test]
fn an_alert_names_its_channel_in_words() {
    for (name, rule) in rules().iter().filter(|(_, rule)| rule.contains("$labels.channel")) {
        assert!(rule.contains("carecord_channel_info{channel=%q}"), "{name}");
    }
}

#[test]
fn no_alert_comes_only_when_a_short_trouble_is_over() {
    let minutes = |text: &str| {
        let (number, unit) = text.split_at(text.find(['m', 'h']).expect("minutes or hours"));
        number.parse::<u32>().expect("a number") * if unit.starts_with('h') { 60 } else { 1 }
    };
    for (name, rule) in rules().iter().filter(|(_, rule)| !rule.contains("last_over_time")) {
        let window = rule.split('[').skip(1).map(minutes).min();
        if let Some((window, (_, waits))) = window.zip(rule.split_once(" for: ")) {
            assert!(minutes(waits) > window, "{name} waits no longer than its window");
        }
    }
}

#[test]
fn a_name_that_nobody_exports_is_found() {
    let expressions = ["sum by (channel) (rate(ledger_blockheight_count[5m])) > 0".to_owned()];
    assert_eq!(unknown(&expressions), ["ledger_blockheight_count"]);
    let labels = [r#"sum by (le, chaincode) (rate(x_bucket{channel=~"y", job!="z"}[5m])) > 1e3"#];
    assert_eq!(unknown(&labels.map(str::to_owned)), ["x"]);
}

#[test]
fn the_alerts_go_off_as_their_tests_say() {
    let folder = file("prometheus");
    let promtool =
        |arguments: &[&str]| Command::new("promtool").args(arguments).current_dir(&folder).output();
    // Only the syntax: the certificates that the scrape file names are the reader's own.
    let config: &[&str] = &["check", "config", "--syntax-only", "prometheus.yml"];
    let tests =
        ["test", "rules", "alerts.test.yml", "alerts.days.test.yml", "alerts.flapping.test.yml"];
    for arguments in [config, &tests] {
        let output = promtool(arguments).expect("`make test` fetches promtool");
        let text =
            String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{text}");
    }
}

/// The names under which nodes and services register metrics, also those that have no series yet, and those that rules record.
fn registered() -> BTreeSet<String> {
    let registry = Registry::new();
    PeerMetrics::new(registry.clone());
    let mut names: BTreeSet<String> = registry.names().into_iter().collect();
    let registry = Registry::new();
    OrdererMetrics::new(registry.clone());
    CertificateMetrics::new(&registry);
    CertificateMetrics::hsm_unavailable(&registry);
    carecord_monitoring::VaultMetrics::replicas_behind(&registry);
    PeerMetrics::homes_lagging(&registry);
    AvailabilityMetrics::new(&registry);
    AvailabilityMetrics::channel_info(&registry);
    BackupMetrics::new(&registry);
    LogDamageMetrics::new(&registry);
    ServiceMetrics::new(&registry);
    PortalMetrics::new(&registry);
    SyncMetrics::new(&registry);
    FeedMetrics::new(&registry);
    registry.tell_leaders(Vec::new);
    registry.tell_disk(Path::new("."));
    registry.tell_build("", "", "");
    names.extend(registry.names());
    let rules = read("prometheus/alerts.yml");
    let recorded = rules.lines().filter_map(|line| line.trim().strip_prefix("- record: "));
    names.extend(recorded.map(str::to_owned));
    names
}

fn unknown(expressions: &[String]) -> Vec<String> {
    let registered = registered();
    let names = names_of(expressions);
    names.into_iter().filter(|name| !registered.contains(name)).collect()
}

/// The metrics in PromQL expressions: words outside `{}`, `[]` and quotes that are neither functions nor labels.
fn names_of(expressions: &[String]) -> BTreeSet<String> {
    expressions.iter().flat_map(|expression| words(expression)).map(|word| family(&word)).collect()
}

fn words(expression: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut rest = without_selectors(expression);
    while let Some(start) = rest.find(|c: char| c.is_ascii_alphanumeric() || c == '_') {
        let tail = rest.split_off(start);
        let end = tail.find(|c: char| !(c.is_ascii_alphanumeric() || c == '_' || c == ':'));
        let (word, after) = tail.split_at(end.unwrap_or(tail.len()));
        let after = after.trim_start();
        let is_number = word.starts_with(|c: char| c.is_ascii_digit());
        rest = match (word, after.strip_prefix('(')) {
            // A list of labels, not an expression, stands in the parentheses.
            ("by" | "without" | "on" | "group_right" | "group_left", Some(labels)) => {
                labels.split_once(')').map_or("", |(_, after)| after).to_owned()
            }
            // The name of a function.
            (_, Some(arguments)) => arguments.to_owned(),
            (_, None) => {
                if !is_number && !NOT_OURS.contains(&word) {
                    words.push(word.to_owned());
                }
                after.to_owned()
            }
        };
    }
    words
}

/// The expression without `{…}`, `[…]` and what stands in quotes.
fn without_selectors(expression: &str) -> String {
    let mut kept = String::new();
    let mut depth = 0_usize;
    let mut quoted = false;
    for c in expression.chars() {
        match c {
            '"' => quoted = !quoted,
            '{' | '[' if !quoted => depth += 1,
            '}' | ']' if !quoted => depth -= 1,
            _ if depth == 0 && !quoted => kept.push(c),
            _ => {}
        }
    }
    kept
}

/// A histogram's series belong to its name.
fn family(series: &str) -> String {
    series.strip_suffix("_bucket").unwrap_or(series).to_owned()
}

fn dashboard_expressions() -> Vec<String> {
    let text = read("grafana/carecord.json");
    let dashboard: Value = serde_json::from_str(&text).expect("the dashboard is JSON");
    let mut expressions = Vec::new();
    collect(&dashboard, &mut expressions);
    expressions
}

fn collect(value: &Value, expressions: &mut Vec<String>) {
    match value {
        Value::Object(fields) => {
            expressions.extend(fields.get("expr").and_then(Value::as_str).map(str::to_owned));
            fields.values().for_each(|field| collect(field, expressions));
        }
        Value::Array(items) => items.iter().for_each(|item| collect(item, expressions)),
        _ => {}
    }
}

/// Name and text of each alert.
fn rules() -> Vec<(String, String)> {
    let text = read("prometheus/alerts.yml");
    let rules = text.split("- alert: ").skip(1).filter_map(|rule| rule.split_once('\n'));
    // A blank line ends a rule.
    let lines = |rule: &str| format!("{}\n", rule.split("\n\n").next().unwrap_or_default());
    rules.map(|(name, rule)| (name.to_owned(), lines(rule))).collect()
}

/// What follows `expr:`, on its line or, folded, on the deeper lines below.
fn alert_expressions() -> Vec<String> {
    let text = read("prometheus/alerts.yml");
    let mut expressions = Vec::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let Some((margin, first)) = line.split_once("expr:") else { continue };
        let mut expression = first.trim().trim_start_matches("|-").to_owned();
        let is_deeper = |line: &&str| line.len() - line.trim_start().len() > margin.len();
        while let Some(more) = lines.next_if(is_deeper) {
            expression.push(' ');
            expression.push_str(more.trim());
        }
        expressions.push(expression);
    }
    expressions
}

fn read(name: &str) -> String {
    std::fs::read_to_string(file(name)).expect("the file lies in this crate")
}

fn file(name: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(name)
}
