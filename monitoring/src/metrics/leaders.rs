//! Whether an orderer knows a leader. A follower can report this, so an alert needs no other organisation's metrics.

use parking_lot::Mutex;
use prometheus::core::{Collector, Desc};
use prometheus::{IntGaugeVec, proto::MetricFamily};

use super::Registry;

struct Leaders<F> {
    gauge: IntGaugeVec,
    /// Locked, so that concurrent scrapes do not reset each other's series.
    channels: Mutex<F>,
}

impl Registry {
    /// Exports `carecord_raft_has_leader` for the channels that `channels` lists at each scrape; once per registry.
    pub fn tell_leaders(&self, channels: impl Fn() -> Vec<(String, bool)> + Send + 'static) {
        let help = "Whether this orderer knows a leader of the channel, which may be itself.";
        let gauge = Self::default().int_gauge_vec("carecord_raft_has_leader", help, &["channel"]);
        self.register(Leaders { gauge, channels: Mutex::new(channels) });
    }
}

impl<F: Fn() -> Vec<(String, bool)> + Send> Collector for Leaders<F> {
    fn desc(&self) -> Vec<&Desc> {
        self.gauge.desc()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        let channels = self.channels.lock();
        self.gauge.reset();
        for (channel, has_leader) in (*channels)() {
            self.gauge.with_label_values(&[channel.as_str()]).set(has_leader.into());
        }
        self.gauge.collect()
    }
}
