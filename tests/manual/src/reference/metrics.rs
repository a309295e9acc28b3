//! The metrics reference, from the registries that nodes fill.

use std::path::Path;

use carecord_monitoring::metrics::{
    Description, FeedMetrics, PortalMetrics, ServiceMetrics, SyncMetrics,
};
use carecord_monitoring::{CertificateMetrics, OrdererMetrics, PeerMetrics, Registry, logging};

use super::{code_list, table};

const INTRODUCTION: &str = "# Metrics

Every node serves Prometheus metrics at `/metrics` on its operations address. [Monitoring](../operate/monitoring.md)
describes how to scrape them, and the alerts and the dashboard.

Metrics that Hyperledger Fabric also has keep Fabric's names and labels, so Fabric's dashboards work. Carecord's own
metrics start with `carecord_`. No label identifies a patient. A metric with labels appears once it has its first value.
";

pub(super) fn page() -> String {
    let peer = PeerMetrics::new(Registry::default()).registry;
    carecord_monitoring::VaultMetrics::replicas_behind(&peer);
    PeerMetrics::homes_lagging(&peer);
    carecord_monitoring::metrics::AvailabilityMetrics::new(&peer);
    let storing = Registry::default();
    carecord_monitoring::metrics::AvailabilityMetrics::channel_info(&storing);
    carecord_monitoring::metrics::BackupMetrics::new(&storing);
    carecord_monitoring::metrics::LogDamageMetrics::new(&storing);
    let orderer = Registry::default();
    OrdererMetrics::new(orderer.clone());
    orderer.tell_leaders(Vec::new);
    let services = Registry::default();
    ServiceMetrics::new(&services);
    PortalMetrics::new(&services);
    SyncMetrics::new(&services);
    FeedMetrics::new(&services);
    let mut page = format!("{INTRODUCTION}\n");
    for (title, registry) in [
        ("All nodes", &common()),
        ("Peers and orderers", &storing),
        ("Peers", &peer),
        ("Orderers", &orderer),
        ("Portal and EHR synchronisation", &services),
    ] {
        let rows = registry.descriptions().into_iter().map(row);
        page +=
            &format!("## {title}\n\n{}", table(["Metric", "Type", "Labels", "Description"], rows));
    }
    page
}

/// The metrics that every node's operations service registers.
fn common() -> Registry {
    let registry = Registry::new();
    registry.tell_build("", "", "");
    registry.tell_disk(Path::new("."));
    CertificateMetrics::new(&registry);
    CertificateMetrics::hsm_unavailable(&registry);
    logging::register_metrics(&registry);
    registry
}

fn row(metric: Description) -> [String; 4] {
    [format!("`{}`", metric.name), metric.kind.to_owned(), code_list(metric.labels), metric.help]
}
