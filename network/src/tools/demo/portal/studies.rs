//! A study to which Alice is invited, and one that waits for the ethics board.
//!
//! `study publish` salts its information sheet at random, so repeating it would publish a second study. The sheets
//! here have the same format and a fixed salt.

use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Decision;
use carecord_proto::hash::sha256;
use carecord_sdk::health::calls;
use serde_json::{Value, json};

use super::private;
use super::seeder::{Draft, Seeder, card, fixed_id, typed};
use crate::error::Outcome;
use crate::state::replace_file;

const SCHEMA: &str = "carecord.study-sheet/v1";

struct Study {
    file: &'static str,
    title: &'static str,
    /// It also serves as the study's protocol.
    description: &'static str,
}

const APPROVED: Study = Study {
    file: "study-diabetes.json",
    title: "Kidney health in type 2 diabetes",
    description: "We want to learn which diabetes medications best protect the kidneys. If you join, your doctor sends us \
        your lab results and medications, without your name or address. There are no extra visits or tests, and you \
        can leave at any time. This is an example study.",
};
const PROPOSED: Study = Study {
    file: "study-potassium.json",
    title: "Potassium checks after a change in heart medication",
    description: "Some heart medications can raise potassium. We will use existing lab results, without names or \
        addresses, to find out how soon after a change a blood test is most useful. Taking part does not change your \
        treatment. This is an example study.",
};

pub(super) async fn publish_and_invite(seeder: &Seeder, portal: &Path) -> Outcome<()> {
    let (_, proposed) = publish(seeder, portal, &PROPOSED).await?;
    let (id, content) = publish(seeder, portal, &APPROVED).await?;
    for user in ["researcher", "ethics", "doctor-a", "doctor-b"] {
        private::save(seeder, portal, user, "study-sheets", &json!([proposed, content]))?;
    }
    seeder.submit("ethics", &calls::research::approve(&id, &Decision::Permit)).await?;
    let (name, card) = ("study sheet".to_owned(), card(APPROVED.title, "study", None, None)?);
    seeder.store(Draft { name, author: "doctor-a", patient: "alice", card, content }).await?;
    seeder.submit("doctor-a", &calls::research::offer(&id, &seeder.id_of("alice")?, 0)).await
}

/// Returns the study's id and its information sheet.
async fn publish(
    seeder: &Seeder,
    portal: &Path,
    Study { file, title, description }: &Study,
) -> Outcome<(Id, Value)> {
    let hash = |text: &str| hex::encode(sha256(&[text.as_bytes()]));
    let (salt, protocol) = (fixed_id(title), hash(description));
    let commitment = hash(&format!("{SCHEMA}\n{salt}\n{protocol}\n{title}\n{description}"));
    let sheet = json!({"schema": SCHEMA, "salt": salt, "protocol": protocol, "title": title, "description": description});
    for user in ["researcher", "ethics"] {
        let copy = json!(STANDARD.encode(description));
        private::save(seeder, portal, user, &format!("protocol/{protocol}/0"), &copy)?;
    }
    replace_file(&seeder.files.join(file), sheet.to_string().as_bytes())?;
    let id: Id = typed(json!(commitment[..32]))?;
    let study = json!({
        "id": id, "protocol": commitment, "ethics": seeder.msp_of("HospitalA")?,
        "use": {"purpose": "DUO:0000006", "keeps": ["DUO:0000045"]},
        "currency": "CARE", "reward": "2000", "places": 20, "until": seeder.calendar.in_days(180),
    });
    seeder.submit("researcher", &calls::research::publish_study(&typed(study)?)).await?;
    Ok((id, sheet))
}
