//! Batches of up to an hour.

use carecord_chaincode::{codes::VALUE, serde_json::Value};
use carecord_health::telemetry::{
    BATCH_MS_MAX, LONG_BATCH_MS_MAX,
    watch::{Limits, Watch},
    words::Severity,
};

use super::{Made, Ward};

const DAY_SECONDS: i64 = 86_400;
const NORMAL: i64 = 70;

impl Ward {
    fn limit_batches(&mut self, milliseconds: i64) {
        let arguments = ["telemetry:LimitBatches", &self.link, &milliseconds.to_string()];
        let _: Value = self.town.ok(&self.device.identity, &arguments);
    }

    /// The next batch, which lasts so long and ends now.
    fn lasting(&mut self, milliseconds: i64) -> Made {
        let from = self.chain().tip.unwrap().to.max(self.town.ledger.now * 1000);
        self.town.ledger.now = (from + milliseconds) / 1000;
        self.make(&[(from, NORMAL), (from + milliseconds - 10, NORMAL)])
    }

    /// Sends a day of samples, one a second, as the guide describes. Returns the seconds at which alerts were raised.
    fn measure_a_day(&mut self, rule: &str, value_at: impl Fn(i64) -> i64) -> Vec<i64> {
        let start = self.town.ledger.now;
        let mut watch = Watch::new(Limits { low: 40, high: 140, for_ms: 0 });
        let mut samples = Vec::new();
        let mut alerts = Vec::new();
        for second in 0..DAY_SECONDS {
            self.town.ledger.now = start + second;
            let at_ms = self.town.ledger.now * 1000;
            samples.push((at_ms, value_at(second)));
            let fires = watch.sees(at_ms, value_at(second));
            if !fires && at_ms + 1000 - samples[0].0 < LONG_BATCH_MS_MAX {
                continue;
            }
            let made = self.make(&samples);
            self.anchor(&made);
            if fires {
                self.raise(rule, &made, samples.len() - 1);
                alerts.push(second);
            }
            samples.clear();
        }
        alerts
    }
}

#[test]
fn a_link_keeps_its_minute_until_the_device_sets_another_limit() {
    let mut ward = Ward::new();
    for limit in [None, Some(LONG_BATCH_MS_MAX), Some(5 * BATCH_MS_MAX)] {
        if let Some(limit) = limit {
            ward.limit_batches(limit);
        }
        let limit = limit.unwrap_or(BATCH_MS_MAX);
        let too_long = ward.lasting(limit + 1);
        ward.refuse(&too_long.batch, VALUE.id);
        let longest = ward.lasting(limit);
        ward.anchor(&longest);
    }
    for limit in [BATCH_MS_MAX - 1, LONG_BATCH_MS_MAX + 1] {
        let arguments = ["telemetry:LimitBatches", &ward.link, &limit.to_string()];
        ward.town.refused(&ward.device.identity, &arguments, VALUE.id);
    }
}

#[test]
fn a_quiet_day_takes_24_batches_and_an_alert_does_not_wait_for_the_hour() {
    let mut ward = Ward::new();
    ward.limit_batches(LONG_BATCH_MS_MAX);
    let rule = ward.set_rule(Severity::Critical);
    assert!(ward.measure_a_day(&rule, |_| NORMAL).is_empty());
    let tip = ward.chain().tip.unwrap();
    assert_eq!((tip.seq, tip.gaps), (24, 0));

    ward.town.ledger.now += 1;
    let racing = |second| if second == 5_000 { 180 } else { NORMAL };
    assert_eq!(ward.measure_a_day(&rule, racing), [5_000]);
    assert_eq!(ward.chain().tip.unwrap().gaps, 0);
}
