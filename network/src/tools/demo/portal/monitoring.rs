//! One minute of readings from Alice's pulse meter. The ledger accepts none that are much older than the device's link.

use carecord_sdk::health::Samples;
use carecord_sdk::health::calls;
use serde_json::{Value, json};

use super::seeder::{Draft, Seeder, card, fixed_id, ledger, typed};
use crate::clock::moment;
use crate::error::Outcome;
use crate::session::from_sdk;

const DEVICE: &str = "pulse-meter";
const PULSE: [i64; 12] = [71, 72, 70, 71, 78, 86, 89, 85, 81, 78, 76, 75];
const INTERVAL_MS: i64 = 5_000;

pub(super) async fn measure(seeder: &Seeder) -> Outcome<()> {
    let (id, device) = (fixed_id("device link"), seeder.person(DEVICE)?);
    let link = json!({"id": id, "device": device.id(), "until": seeder.calendar.in_days(90)});
    seeder.submit("alice", &calls::telemetry::link_device(&typed(link)?)).await?;
    seeder.submit(DEVICE, &calls::telemetry::accept_link(&id)).await?;
    let chain = ledger(|| device.chain(&id)).await?;
    let Some(tip) = chain.tip.filter(|tip| tip.seq == 0) else { return Ok(()) };
    let (start, end) = (chain.link.from - 60, chain.link.from);
    let readings = Draft {
        name: "pulse".to_owned(),
        author: "alice",
        patient: "alice",
        card: card("Heart rate", "telemetry", None, Some("Pulse meter"))?,
        content: observation(start),
    };
    let record = seeder.store(readings).await?;
    let times = (0..).map(|index| 1_000 * start + index * INTERVAL_MS);
    let samples = Samples::new(times.zip(PULSE)).map_err(|error| from_sdk(&error))?;
    ledger(|| device.anchor(&id, &tip, &samples, 1_000 * end, record.cid.clone(), None))
        .await
        .map(drop)
}

fn observation(start: i64) -> Value {
    json!({
        "resourceType": "Observation", "status": "final", "effectiveDateTime": moment(start),
        "code": {"coding": [{"system": "http://loinc.org", "code": "8867-4"}], "text": "Heart rate"},
        "valueSampledData": {
            "origin": {"value": 0, "unit": "beats/min", "system": "http://unitsofmeasure.org", "code": "/min"},
            "period": INTERVAL_MS, "dimensions": 1, "data": PULSE.map(|it| it.to_string()).join(" "),
        },
    })
}
