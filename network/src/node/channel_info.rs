//! Exports each channel's description in words. Alerts need it, because the names of home channels and circles are opaque.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use carecord_health::{circle, home};
use carecord_monitoring::Registry;
use carecord_monitoring::metrics::AvailabilityMetrics;

use crate::base::background::directory_of;
use crate::base::background::spawn;
use crate::state::{ChannelEntry, NetworkFile};

const PAUSE: Duration = Duration::from_secs(20);

/// A node outside a network directory does not know the organisations' names, and exports nothing.
pub(super) fn start(config_file: &Path, registry: &Registry) {
    let Some(dir) = directory_of(config_file) else { return };
    let gauge = AvailabilityMetrics::channel_info(registry);
    spawn("channel-info", move || {
        let mut exported = BTreeSet::<[String; 3]>::new();
        loop {
            if let Ok(file) = dir.read() {
                let current =
                    BTreeSet::from_iter(file.channels.iter().map(|entry| labels(&file, entry)));
                for labels in &current {
                    gauge.with_label_values(&labels.each_ref().map(String::as_str)).set(1);
                }
                for labels in exported.difference(&current) {
                    let _ = gauge.remove_label_values(&labels.each_ref().map(String::as_str));
                }
                exported = current;
            }
            std::thread::sleep(PAUSE);
        }
    });
}

/// The channel's name, kind and description.
fn labels(file: &NetworkFile, channel: &ChannelEntry) -> [String; 3] {
    let name = &channel.name;
    let (kind, description) = if let Some(main) = home::parent(name) {
        let mut organisations = file.organisations.iter().chain(&file.others.organisations);
        let hospital = organisations.find(|member| home::name(main, &member.msp_id) == *name);
        let hospital = hospital.map_or("a former member", |member| member.name.as_str());
        ("home", format!("the home channel of {hospital}"))
    } else if circle::parent(name).is_some() {
        ("circle", format!("the circle of {}", channel.organisations.join(" and ")))
    } else {
        ("main", format!("the main channel {name}"))
    };
    [name.clone(), kind.to_owned(), description]
}
