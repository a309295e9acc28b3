//! Messages between patients and their doctor, in the format of the portal's pages.

use carecord_sdk::card::LETTERS_MAX;
use serde_json::json;

use super::seeder::{Draft, Seeder, card};
use crate::clock::moment;
use crate::error::Outcome;

const DOCTOR: &str = "doctor-a";
/// Patient, sender and text.
const MESSAGES: [(&str, &str, &str); 2] = [
    (
        "alice",
        DOCTOR,
        "Dear Ms. Example, your results are good news. Your HbA1c is 6.6%, the lowest since your diagnosis. The lab \
         still marks it as high, but it is within your target of under 7%. Your kidney function and cholesterol are \
         fine, so please keep taking your medications as before. Bring your home blood pressure readings to our next \
         visit, and call us the same day if the light-headedness gets worse.",
    ),
    (
        "ben",
        "ben",
        "Dear Dr. Exemplar, they kept me in overnight, and my legs already feel stronger. The nurse says that they will \
         test my blood again this afternoon. My daughter has taken the two tablets that you stopped out of my pill box. \
         One thing I forgot to tell you: I took ibuprofen for my knee all of last week. Could that have played a part?",
    ),
];

pub(super) async fn send(seeder: &Seeder) -> Outcome<()> {
    let person = |user: &str| {
        seeder
            .id_of(user)
            .map(|id| json!({"identifier": {"system": "urn:carecord:person", "value": id}}))
    };
    for (patient, author, text) in MESSAGES {
        let recipient = if author == patient { DOCTOR } else { patient };
        let content = json!({
            "resourceType": "Communication", "status": "completed", "sent": moment(seeder.calendar.0),
            "subject": person(patient)?, "sender": person(author)?, "recipient": [person(recipient)?],
            "payload": [{"contentString": text}],
        });
        let preview = String::from_iter(text.chars().take(LETTERS_MAX - 1).chain(['…']));
        let card = card(&preview, "message", None, None)?;
        seeder.store(Draft { name: "message".to_owned(), author, patient, card, content }).await?;
    }
    Ok(())
}
