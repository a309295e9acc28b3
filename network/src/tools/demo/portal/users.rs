//! The demo's users.

use carecord_ca::{KeyKind, Person};

use super::seeder::Seeder;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

/// The users that the demo topology lacks: name, organisation and role.
const ADDED: [(&str, &str, &str); 8] = [
    ("ben", "HospitalA", "patient"),
    ("clara", "HospitalA", "patient"),
    ("doctor-c", "HospitalB", "practitioner"),
    ("ethics", "HospitalA", "regulator"),
    ("auditor", "HospitalA", "auditor"),
    ("officer-1", "HospitalA", "auditor"),
    ("officer-2", "HospitalA", "auditor"),
    ("pulse-meter", "HospitalA", "device"),
];

/// By user or organisation. The names of the doctors and the hospitals are in the catalogue.
pub(super) const DISPLAY_NAMES: [(&str, &str); 9] = [
    ("Insurer", "Meridale Health Insurance"),
    ("Research", "Norvale Research Institute"),
    ("insurer-clerk", "Ingrid Beispiel"),
    ("researcher", "Ravi Prototype"),
    ("ethics", "Elena Modelo"),
    ("auditor", "Oscar Tester"),
    ("officer-1", "Olga Primer"),
    ("officer-2", "Owen Placeholder"),
    ("pulse-meter", "Pulse meter"),
];

/// The users who get a sign-in link in the JSON result of `portal demo`.
pub(crate) const SIGN_INS: [&str; 11] = [
    "alice",
    "ben",
    "clara",
    "doctor-a",
    "doctor-b",
    "insurer-clerk",
    "researcher",
    "ethics",
    "auditor",
    "registrar-a",
    "Admin@HospitalA",
];

/// Issues certificates to the users who have none yet.
pub(super) fn enrol(dir: &NetworkDir) -> Outcome<()> {
    let file = dir.read()?;
    for (name, organisation, role) in ADDED {
        let person = Person {
            name: name.to_owned(),
            role: Some(role.to_owned()),
            admin: false,
            key: KeyKind::P256,
        };
        match file.users.iter().find(|user| user.name == name) {
            None => drop(enrolment::enrol_all(dir, organisation, &[person])?),
            Some(user) if user.organisation == organisation && user.role == person.role => {}
            Some(_) => {
                let cause = format!(
                    "the demo needs the user name {name:?} for the role {role} at {organisation}, but it is in use"
                );
                return Err(
                    Failure::new(Code::OldFolder, cause).hint("choose a new directory with --dir")
                );
            }
        }
    }
    Ok(())
}

/// Registers the organisations and the demo's users on the ledger.
pub(super) async fn register(seeder: &Seeder) -> Outcome<()> {
    let Seeder { session, channel, .. } = seeder;
    for organisation in &session.file().channel(Some(channel.as_str()))?.organisations {
        enrolment::register_organisation(session, channel, organisation).await?;
    }
    seeder.settle().await?;
    let is_ours = |name: &str| ADDED.iter().any(|it| it.0 == name) || SIGN_INS.contains(&name);
    let users =
        session.file().users.iter().filter(|it| is_ours(&it.name) && enrolment::is_person(it));
    enrolment::register(session, channel, &Vec::from_iter(users)).await.into_iter().collect()
}
