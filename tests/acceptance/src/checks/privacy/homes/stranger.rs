//! A visiting doctor calls functions on a patient who gave her no grant, directly at the hospital's endorser.
//!
//! The whole response is searched, with its read-write set, also if the call was refused.

use carecord::clock::now_unix_s;
use carecord::configuring;
use carecord::error::Outcome;
use carecord_health::NAME;
use prost::Message;
use serde_json::json;

use super::probes::{channel, failed};
use super::scenario::Scenario;

const SETUP: &str = "identity register stranger --organisation D --role practitioner
    emergency name stranger --as registrar-D
    emergency name stranger --as registrar-B";
/// The patient's record, grant and grantee, and those of another patient.
const SECRETS: &str = "$OTHER_RECORD $OTHER_GRANT $DOCTOR_B $ANN $RECORD $GRANT $DOCTOR_D";
const UNUSED_ID: &str = "00112233445566778899aabbccddeeff";
const OK: i32 = 200;

/// Returns the number of calls.
pub(super) async fn learns_nothing(scenario: &mut Scenario) -> Outcome<usize> {
    scenario.play(SETUP).await?;
    scenario.town.trial.reopen()?;
    let (session, channel) = (scenario.town.trial.session(), channel());
    let (peer, user) = (session.file().node("a")?, session.file().user("stranger")?);
    let (patient, secrets) = (scenario.words("$OTHER")?.concat(), scenario.words(SECRETS)?);
    let calls = calls(&patient, &secrets[0]);
    for (call, status) in &calls {
        let args = call.split(' ').map(|word| word.to_owned().into()).collect();
        let answer = configuring::call(session, peer, user, &channel, NAME, args).await?;
        let text = String::from_utf8_lossy(&answer.encode_to_vec()).into_owned();
        if let Some(id) = secrets.iter().find(|id| text.contains(*id) && !call.contains(*id)) {
            return Err(
                failed(format!("the response shows {id}, one of {SECRETS}: {secrets:?}")).at(call)
            );
        }
        let response = answer.response.unwrap_or_default();
        if status.map_or(response.status != OK, |code| !response.message.contains(code)) {
            return Err(failed(format!(
                "unexpected status {}: {}",
                response.status, response.message
            ))
            .at(call));
        }
    }
    Ok(calls.len())
}

/// Each call, with the code of its refusal. A denied access is not refused, because it is logged.
fn calls(patient: &str, record: &str) -> Vec<(String, Option<&'static str>)> {
    let request = json!({
        "id": UNUSED_ID, "patient": patient, "verbs": ["read"], "purposes": ["TREAT"], "until": now_unix_s() + 3_600,
    });
    let emergency =
        json!({"id": UNUSED_ID, "patient": patient, "reason": UNUSED_ID.repeat(2), "full": true});
    let absent = Some("CR-CC-030");
    vec![
        (format!("records:Browse {patient} TREAT"), None),
        (format!("records:Open {record} TREAT"), None),
        (format!("records:OpenMany {patient} [\"{UNUSED_ID}\"] TREAT"), None),
        (format!("records:Get {record} TREAT"), absent),
        (format!("records:History {record} TREAT"), absent),
        (format!("records:IsByOwner {record} 1 TREAT"), absent),
        (format!("consent:HasOwnRules {record}"), absent),
        (format!("records:ListWritten {patient}  100"), absent),
        (format!("consent:Recipients {patient} []"), absent),
        (format!("consent:RecipientsOf {record}"), absent),
        (format!("consent:AudienceFor {patient} [] {UNUSED_ID}"), absent),
        (format!("consent:AudienceOf {record}"), absent),
        (format!("consent:MayMessage {patient}"), None),
        (format!("consent:Request {request}"), None),
        (format!("consent:BreakGlass {emergency}"), None),
    ]
}
