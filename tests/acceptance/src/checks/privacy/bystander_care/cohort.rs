//! The patients and their treatment. Each fact that the judge must guess is a fair coin, tossed anew in every run.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use rand::seq::SliceRandom;
use serde_json::Value;

use crate::checks::privacy::recorder::now_ns;
use crate::checks::privacy::town::Town;
use crate::registered::{enrol, register};

pub(super) const VISITORS: [&str; 2] = ["D", "E"];
pub(super) const PURPOSES: [&str; 2] = ["TREAT", "ETREAT"];
/// How often a frequent patient's record is opened. The others' is opened once.
const FREQUENT: usize = 4;

pub(super) struct Patient {
    pub(super) name: String,
    pub(super) id: String,
    pub(super) visitor: &'static str,
    pub(super) purpose: &'static str,
    pub(super) is_frequent: bool,
}

pub(super) struct Cohort {
    pub(super) patients: Vec<Patient>,
    /// The id of each patient's grant and record.
    pub(super) objects: Vec<String>,
    /// When all were registered. Registration is on the main channel.
    pub(super) begun_ns: i128,
}

impl Patient {
    pub(super) fn new(name: String, id: String, visitors: [&'static str; 2]) -> Self {
        let toss = |sides: [&'static str; 2]| sides[usize::from(rand::random::<bool>())];
        Self {
            name,
            id,
            visitor: toss(visitors),
            purpose: toss(PURPOSES),
            is_frequent: rand::random(),
        }
    }
}

impl Cohort {
    /// Registers `size` patients, and then treats them in random order.
    pub(super) async fn treat(town: &mut Town, name: &str, size: usize) -> Outcome<Self> {
        let patients = admit(town, name, size).await?;
        Self::visit_all(&async |line| town.run(line).await, patients).await
    }

    /// `run` runs a command where its user is.
    pub(super) async fn visit_all(
        run: &impl AsyncFn(&str) -> Outcome<Value>,
        mut patients: Vec<Patient>,
    ) -> Outcome<Self> {
        patients.shuffle(&mut rand::rng());
        let (begun_ns, mut objects) = (now_ns(), Vec::new());
        for patient in &patients {
            objects.extend(visit(run, patient).await?);
        }
        Ok(Self { patients, objects, begun_ns })
    }
}

async fn admit(town: &mut Town, cohort: &str, size: usize) -> Outcome<Vec<Patient>> {
    let mut users = Vec::new();
    for (hospital, count) in [("A", size / 2), ("B", size.div_ceil(2))] {
        let prefix = format!("{cohort}-{hospital}");
        users.extend(enrol(town.trial.session(), (hospital, &prefix), count)?);
    }
    town.trial.reopen()?;
    let people = register(town.trial.session(), &Vec::from_iter(&users)).await?;
    let patients = users
        .into_iter()
        .zip(people)
        .map(|(user, person)| Patient::new(user.name, person.id().to_string(), VISITORS));
    Ok(patients.collect())
}

/// One course of treatment through the commands. Returns the ids of the grant and the record.
async fn visit(
    run: &impl AsyncFn(&str) -> Outcome<Value>,
    patient: &Patient,
) -> Outcome<[String; 2]> {
    let Patient { name, visitor, purpose, .. } = patient;
    let grant = format!("consent grant --to doctor-{visitor} --purpose {purpose} --as {name}");
    let grant = field(run, &grant, "/grant/id").await?;
    let record = field(run, &format!("record add note.txt --as {name}"), "/record/id").await?;
    let as_doctor = format!("--purpose {purpose} --as doctor-{visitor}");
    run(&format!("record list {as_doctor}")).await?;
    for _ in 0..if patient.is_frequent { FREQUENT } else { 1 } {
        run(&format!("record open {record} --out opened {as_doctor}")).await?;
    }
    run(&format!("audit list --as {name}")).await?;
    run(&format!("consent revoke {grant} --as {name}")).await?;
    Ok([grant, record])
}

pub(super) async fn field(
    run: &impl AsyncFn(&str) -> Outcome<Value>,
    command: &str,
    pointer: &str,
) -> Outcome<String> {
    let result = run(command).await?;
    let text = result.pointer(pointer).and_then(|it| it.as_str()).map(str::to_owned);
    text.ok_or_else(|| {
        Failure::new(Code::Short, format!("the result has no {pointer}")).at(command)
    })
}
