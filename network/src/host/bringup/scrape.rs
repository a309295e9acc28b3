//! `prometheus.yml` of a network directory, and the files that it names. Its paths are relative, so it can be moved.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use crate::base::metrics_token;
use crate::error::{Failure, Outcome};
use crate::state::{
    NetworkDir, NetworkFile, NodeEntry, OrganisationEntry, read_text, replace_file, replace_secret,
};

pub(crate) const FILE: &str = "prometheus.yml";
const ALERTS_FILE: &str = "alerts.yml";
const ALERTS: &str = include_str!("../../../../monitoring/prometheus/alerts.yml");
const HEADING: &str = "\
# Scrapes this network: `prometheus --config.file=prometheus.yml` in this folder.
#
# Each organisation has its own token, which opens /metrics of its nodes and services and nothing else.
# The label `job` is what Fabric's dashboards group by: `orderer` for all orderers, one of its own for each peer.

global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files:
  - alerts.yml

# Without an Alertmanager alerts are only shown at /alerts, and wake nobody.
alerting:
  alertmanagers:
    - static_configs:
        - targets: [\"localhost:9093\"]

# Carecord keeps your changes above this line, and rewrites everything below it.
";
const JOBS: &str = "scrape_configs:\n";

/// Writes the configuration and the alert rules into the network directory, and generates missing tokens.
pub(crate) fn write(dir: &NetworkDir, file: &NetworkFile) -> Outcome<()> {
    write_to(dir.root(), dir, file)
}

/// Writes them to `out`, with copies of all files that they name.
pub(crate) fn export(dir: &NetworkDir, file: &NetworkFile, out: &Path) -> Outcome<()> {
    let root = dir.root();
    write_to(out, dir, file)?;
    let copy = |path: &Path| match path.strip_prefix(root) {
        Ok(relative) => replace_file(&out.join(relative), read_text(path)?.as_bytes()),
        Err(_) => Ok(()),
    };
    for tls in file.nodes.iter().filter_map(|node| node.operations_tls.as_ref()) {
        copy(&tls.ca_file)?;
    }
    for OrganisationEntry { name, msp_id, .. } in &file.organisations {
        let token = read_text(&metrics_token::file(root, msp_id))?;
        replace_secret(&metrics_token::file(out, msp_id), token.as_bytes())?;
        let targets = target_files(root, name);
        targets.iter().try_for_each(|path| copy(path))?;
        let is_retired = |old: &PathBuf| targets.iter().all(|it| it.file_name() != old.file_name());
        for old in target_files(out, name).into_iter().filter(is_retired) {
            std::fs::remove_file(&old).map_err(|error| Failure::file(&old, &error))?;
        }
    }
    Ok(())
}

fn write_to(out: &Path, dir: &NetworkDir, file: &NetworkFile) -> Outcome<()> {
    let mut text = heading(&out.join(FILE))? + JOBS;
    for organisation in &file.organisations {
        metrics_token::ensure(dir.root(), &organisation.msp_id)?;
        // Prometheus can only watch a directory that exists.
        let targets = services_directory(out, &organisation.name);
        carecord_files::create_directory(&targets)
            .map_err(|error| Failure::file(&targets, &error))?;
        let nodes = file.nodes.iter().filter(|node| node.organisation == organisation.name);
        text += &nodes_job(dir, organisation, &Vec::from_iter(nodes));
        text += &services_job(organisation);
    }
    replace_file(&out.join(ALERTS_FILE), ALERTS.as_bytes())?;
    replace_file(&out.join(FILE), text.as_bytes())
}

/// The settings before the jobs, where an operator names their Alertmanager. The file of 0.1.0 named none, and is replaced.
fn heading(path: &Path) -> Outcome<String> {
    let text = if path.exists() { read_text(path)? } else { String::new() };
    let lines = text.split_inclusive('\n').take_while(|it| !it.starts_with(JOBS.trim_end()));
    let kept = String::from_iter(lines);
    Ok(if kept.contains("alerting:") {
        kept.trim_end().to_owned() + "\n"
    } else {
        HEADING.to_owned()
    })
}

/// Names of a network have no character that YAML gives a meaning; paths may.
fn job(name: &str, organisation: &OrganisationEntry) -> String {
    let token = metrics_token::file(Path::new(""), &organisation.msp_id);
    let token = quoted(&token.to_string_lossy());
    format!("  - job_name: {name}\n    authorization:\n      credentials_file: {token}\n")
}

fn services_job(organisation: &OrganisationEntry) -> String {
    let files = services_directory(Path::new(""), &organisation.name).join("*.json");
    let job = job(&format!("{}/services", organisation.name), organisation);
    format!("{job}    file_sd_configs:\n      - files: [{}]\n", quoted(&files.to_string_lossy()))
}

fn nodes_job(dir: &NetworkDir, organisation: &OrganisationEntry, nodes: &[&NodeEntry]) -> String {
    let Some(first) = nodes.first() else { return String::new() };
    let mut text = job(&organisation.name, organisation);
    line(&mut text, format_args!("    scheme: {}", first.operations_scheme));
    if let Some(tls) = &first.operations_tls {
        let ca = tls.ca_file.strip_prefix(dir.root()).unwrap_or(&tls.ca_file).to_string_lossy();
        line(&mut text, format_args!("    tls_config:\n      ca_file: {}", quoted(&ca)));
    }
    text.push_str("    static_configs:\n");
    for node in nodes {
        let label = if node.role == "orderer" {
            "orderer".to_owned()
        } else {
            format!("peer_{}", node.name)
        };
        // A CA's job is named like a peer's, and the alerts must not take it for one.
        let component = if node.role == "ca" { ", component: ca" } else { "" };
        line(&mut text, format_args!("      - targets: [{}]", quoted(&node.operations_address)));
        line(
            &mut text,
            format_args!(
                "        labels: {{ job: {label}, node: {}, organisation: {}{component} }}",
                node.name, node.organisation
            ),
        );
    }
    text
}

fn line(text: &mut String, content: std::fmt::Arguments<'_>) {
    writeln!(text, "{content}").expect("writing to a string does not fail");
}

/// A YAML scalar in double quotes is a JSON string.
fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// The directory of the target files of an organisation's portal and synchronisations, below `root`.
pub(crate) fn services_directory(root: &Path, organisation: &str) -> PathBuf {
    root.join("services").join(organisation)
}

/// The target files in it.
pub(crate) fn target_files(root: &Path, organisation: &str) -> Vec<PathBuf> {
    let entries =
        std::fs::read_dir(services_directory(root, organisation)).into_iter().flatten().flatten();
    let mut files = Vec::from_iter(entries.map(|entry| entry.path()));
    files.retain(|path| path.extension().is_some_and(|it| it == "json"));
    files.sort();
    files
}
