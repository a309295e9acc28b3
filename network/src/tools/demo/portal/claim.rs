//! Alice's insurance, and the adjudicated claim for her last check-up.

use std::path::Path;

use serde_json::{Value, json};

use super::fhir::term;
use super::private;
use super::seeder::Seeder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{read_text, replace_file};

/// SNOMED CT code, name and price in US dollars.
const SERVICES: [(&str, &str, u32); 3] = [
    ("185349003", "Check-up", 180),
    ("43396009", "Hemoglobin A1c test", 45),
    ("86198006", "Influenza vaccination", 35),
];

const CREATE_PLAN: &str =
    "claim plan --hospital HospitalA --share 20 --currency USD --out @plan.json --as insurer-clerk";
const ENROL: &str =
    "claim enroll alice --plan @plan.json --back 180 --member-number M-40117 --as insurer-clerk";
/// Each of these is idempotent.
const CLAIM: [&str; 5] = [
    "claim payee doctor-a --plan @plan.json --as registrar-a",
    "consent grant --to Insurer --purpose HPAYMT --days 365 --as alice",
    "claim submit @claim.json --patient alice --plan @plan.json --as doctor-a",
    "claim adjudicate --plan @plan.json --as insurer-clerk",
    "claim clear --all --as insurer-clerk",
];

pub(super) async fn submit_and_adjudicate(seeder: &Seeder) -> Outcome<()> {
    let plan = seeder.files.join("plan.json");
    replace_file(&seeder.files.join("claim.json"), claim(seeder).to_string().as_bytes())?;
    if !plan.exists() {
        seeder.command(CREATE_PLAN)?;
    }
    if !read_text(&plan)?.contains(seeder.id_of("alice")?.as_str()) {
        seeder.command(ENROL)?;
    }
    for line in CLAIM {
        seeder.step(line, async { seeder.command(line) }).await?;
    }
    Ok(())
}

/// Gives the clerk's and the doctor's accounts the plan. `portal` is the portal's directory.
pub(super) fn import_plan(seeder: &Seeder, portal: &Path) -> Outcome<()> {
    let plan: Value = serde_json::from_str(&read_text(&seeder.files.join("plan.json"))?)
        .map_err(|error| Failure::new(Code::Demonstration, error))?;
    for user in ["insurer-clerk", "doctor-a"] {
        private::save(seeder, portal, user, "plans", &json!([plan]))?;
    }
    Ok(())
}

fn claim(seeder: &Seeder) -> Value {
    let [alice, ..] = &seeder.patients;
    let date = seeder.calendar.date(alice.visits.last().map_or(0, |it| it.days_ago));
    let dollars = |value: u32| json!({"value": value, "currency": "USD"});
    let items = (1_u32..).zip(SERVICES).map(|(sequence, (code, name, price))| {
        let service = json!({"coding": [{"system": "http://snomed.info/sct", "code": code}], "text": name});
        json!({"sequence": sequence, "productOrService": service, "servicedDate": date, "net": dollars(price)})
    });
    json!({
        "resourceType": "Claim", "id": "check-up", "identifier": [{"value": "INV-20481"}],
        "status": "active", "use": "claim",
        "type": term("claim-type", "professional"), "priority": term("processpriority", "normal"),
        "patient": {"reference": format!("Patient/{}", alice.numbers["HospitalA"])},
        "provider": {"display": seeder.catalogue.hospitals["HospitalA"].name},
        "insurance": [{"sequence": 1, "focal": true, "coverage": {"display": "Meridale Health Insurance"}}],
        "created": date, "billablePeriod": {"start": date, "end": date},
        "item": Vec::from_iter(items), "total": dollars(SERVICES.iter().map(|it| it.2).sum()),
    })
}
