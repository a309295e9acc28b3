//! Free appointment times in the next two weeks, and Alice's booked visit.

use std::path::Path;

use carecord_health::appointments::SlotOffer;
use carecord_health::appointments::model::NewSlot;
use carecord_health::ids::Id;
use carecord_sdk::health::calls;
use serde_json::json;

use super::calendar::DAY_S;
use super::seeder::{Draft, Seeder, card, fixed_id, ledger, typed, unless_refused};
use crate::clock::now_unix_s;
use crate::error::Outcome;
use crate::state::replace_file;

const SLOT_S: i64 = 1_800;
/// 14:00 UTC is within office hours in Europe and in much of America.
const FIRST_SLOT_S: i64 = 14 * 3_600;
const SLOTS_A_DAY: i64 = 4;

struct Clinic {
    doctor: &'static str,
    registrar: &'static str,
    specialty: &'static str,
    /// Fee per minute, in minor units.
    rate: u32,
    mode: &'static str,
    location: &'static str,
    /// Whether the times are for the hospital's own patients. Only such times can be booked by a guardian.
    is_for_own_patients: bool,
}

/// Payments need a P-256 key, which `doctor-b` of the demo topology does not have.
const CLINICS: [Clinic; 3] = [
    Clinic {
        doctor: "doctor-a",
        registrar: "registrar-a",
        specialty: "general",
        rate: 0,
        mode: "in-person",
        location: "Alderbrook General Hospital, 1 Example Street, room 12",
        is_for_own_patients: true,
    },
    Clinic {
        doctor: "doctor-b",
        registrar: "registrar-b",
        specialty: "internal",
        rate: 0,
        mode: "video",
        location: "https://video.hospital-b.example/{room}",
        is_for_own_patients: false,
    },
    Clinic {
        doctor: "doctor-c",
        registrar: "registrar-b",
        specialty: "internal",
        rate: 100,
        mode: "video",
        location: "https://video.hospital-b.example/{room}",
        is_for_own_patients: false,
    },
];

/// A later run adds the weeks that have come into reach. `portal` is the portal's directory.
pub(super) async fn schedule(seeder: &Seeder, portal: &Path) -> Outcome<()> {
    let today = now_unix_s() / DAY_S;
    // 1 January 1970 was a Thursday.
    let next_monday = today + 7 - (today + 3) % 7;
    for clinic in &CLINICS {
        seeder.step(&format!("clinic of {}", clinic.doctor), open(seeder, clinic, portal)).await?;
        for monday in [next_monday, next_monday + 7] {
            seeder
                .step(
                    &format!("week {monday} of {}", clinic.doctor),
                    offer_week(seeder, clinic, monday),
                )
                .await?;
        }
    }
    seeder.step("booking", book(seeder, slot_id("doctor-a", next_monday + 8, 1))).await
}

async fn open(seeder: &Seeder, clinic: &Clinic, portal: &Path) -> Outcome<()> {
    let doctor = seeder.id_of(clinic.doctor)?;
    let qualify = calls::appointments::qualify(&doctor, &[typed(json!(clinic.specialty))?]);
    seeder.submit(clinic.registrar, &qualify).await?;
    let profile = json!({"rate": 100, "dailyCap": 480, "inNetwork": [], "languages": ["en", "de"]});
    seeder.submit(clinic.doctor, &calls::appointments::set_profile(&typed(profile)?)).await?;
    let file = portal.join("locations").join(format!("{doctor}.json"));
    let location =
        json!({fixed_id(clinic.location).as_str(): {"mode": clinic.mode, "text": clinic.location}});
    if file.exists() { Ok(()) } else { replace_file(&file, location.to_string().as_bytes()) }
}

/// `monday` counts days since 1970.
async fn offer_week(seeder: &Seeder, clinic: &Clinic, monday: i64) -> Outcome<()> {
    let mut slots = Vec::new();
    for day in monday..monday + 5 {
        for index in 0..SLOTS_A_DAY {
            let start = day * DAY_S + FIRST_SLOT_S + index * SLOT_S;
            let id = slot_id(clinic.doctor, day, index);
            slots.push(
                json!({"id": id, "start": start, "end": start + SLOT_S, "mode": clinic.mode}),
            );
        }
    }
    let offer = json!({"rate": clinic.rate, "location": fixed_id(clinic.location)});
    if !clinic.is_for_own_patients {
        let offer =
            calls::appointments::offer_slots(&typed::<Vec<_>>(json!(slots))?, &typed(offer)?);
        return unless_refused(seeder.submit(clinic.doctor, &offer).await);
    }
    let (slots, offer): (Vec<NewSlot>, SlotOffer) =
        serde_json::from_value(json!([slots, offer])).expect("the demo's slots are well formed");
    let doctor = seeder.person(clinic.doctor)?;
    unless_refused(ledger(|| doctor.offer_slots(&slots, &offer)).await)
}

/// The record with the reason has the id of the request.
async fn book(seeder: &Seeder, slot: Id) -> Outcome<()> {
    let patient =
        json!({"identifier": {"system": "urn:carecord:person", "value": seeder.id_of("alice")?}});
    let reason = Draft {
        name: "reason for a visit".to_owned(),
        author: "alice",
        patient: "alice",
        card: card("Reason for a visit", "appointment", None, None)?,
        content: json!({
            "resourceType": "Appointment", "status": "proposed",
            "description": "Review my home blood pressure readings",
            "participant": [{"actor": patient, "status": "accepted"}],
        }),
    };
    let book = calls::appointments::book(&reason.id(), &slot);
    seeder.store(reason).await?;
    unless_refused(seeder.submit("alice", &book).await)
}

fn slot_id(doctor: &str, day: i64, index: i64) -> Id {
    fixed_id(&format!("slot {day} {index} of {doctor}"))
}
