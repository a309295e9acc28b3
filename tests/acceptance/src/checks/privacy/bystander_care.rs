//! Doctors of D and E treat patients of A and B, first on the main channel and then on home channels.
//!
//! The judge has the disks of hospital F and the insurer, and every request that their peers received. Both hold F's home
//! channel, so the doctors' lists and searches reach them.

mod chance;
mod cohort;
pub(super) mod defaults;

use carecord::error::Outcome;
use carecord::session::Session;
use carecord::state::{read_text, replace_file};

use self::cohort::{Cohort, PURPOSES, Patient, VISITORS};
use super::judge::Seen;
use super::recorder::Recorder;
use super::town::{Town, topology};
use crate::{Context, Finding};

const BYSTANDERS: [&str; 2] = ["f", "i"];
const PATIENTS: usize = 96;
const PATIENTS_MIN: usize = 20;
/// What the judge must get right on the main channel.
const PERCENT_MIN: usize = 95;
/// The last three lines give both doctors a patient of the bystanders' home channel, who is not judged.
const HOMES: &str = "home create A --witness B,C
    home create B --witness A,C
    home create F --witness C,I
    identity register local --organisation F --role patient
    consent grant --to doctor-D --as local
    consent grant --to doctor-E --as local";

struct Score {
    /// For how many patients the judge was right.
    doctors_purposes_volumes: [usize; 3],
    /// The ids of records and grants that the judge has anywhere.
    ids: usize,
    /// The first transaction or request that named each patient during the treatment.
    named: Vec<String>,
    /// The list queries that the bystanders received during the treatment.
    lists: usize,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C", "D", "E", "F"], &["I"], &["orderer1"]);
    let mut town = Town::of(context, "bystander-care", &topology).await?;
    replace_file(&town.desk.join("note.txt"), b"a note")?;
    let mut recorders = Vec::new();
    for peer in BYSTANDERS {
        recorders.push(Recorder::start(&town.trial, peer).await?);
    }
    for visitor in VISITORS {
        town.run(&format!("identity register doctor-{visitor}")).await?;
    }
    let size = context.scaled(PATIENTS, PATIENTS_MIN);
    let cohort = Cohort::treat(&mut town, "main", size).await?;
    let open = Score::of(&town, &recorders, &cohort).await?;
    for command in HOMES.lines() {
        town.run(command).await?;
    }
    let cohort = Cohort::treat(&mut town, "home", size).await?;
    let apart = Score::of(&town, &recorders, &cohort).await?;
    Ok(context.scale_remark(verdict(size, &open, &apart), &format!("{size} patients")))
}

fn verdict(size: usize, open: &Score, apart: &Score) -> Finding {
    let right_max = chance::right_max(size, apart.doctors_purposes_volumes.len());
    let sees = open.doctors_purposes_volumes.iter().all(|it| it * 100 >= size * PERCENT_MIN)
        && (open.ids, open.named.len()) == (2 * size, size);
    let figure = format!(
        "of {size} patients, on the main channel {open}; on home channels {apart}, with {} list queries received; \
         chance allows {right_max}",
        apart.lists
    );
    let finding = Finding::new(figure, sees && apart.is_blind(size) && apart.lists >= size);
    match apart.named.is_empty() {
        true => finding,
        false => {
            finding.details(&apart.named).remark("the JSON report has what named the patients")
        }
    }
}

impl Score {
    async fn of(town: &Town, recorders: &[Recorder], cohort: &Cohort) -> Outcome<Self> {
        let session = town.trial.session();
        let mut seen = Seen::by(session, &BYSTANDERS).await?;
        for recorder in recorders {
            seen.add_requests(&recorder.requests()?);
        }
        Self::judged(seen, session, cohort, VISITORS)
    }

    fn is_blind(&self, size: usize) -> bool {
        let right_max = chance::right_max(size, self.doctors_purposes_volumes.len());
        self.doctors_purposes_volumes.iter().all(|it| *it <= right_max)
            && (self.ids, self.named.len()) == (0, 0)
    }

    /// `session` has the patients' certificates.
    fn judged(
        mut seen: Seen,
        session: &Session,
        cohort: &Cohort,
        visitors: [&str; 2],
    ) -> Outcome<Self> {
        let patients = &cohort.patients;
        for patient in patients {
            let certificate = read_text(&session.file().user(&patient.name)?.certificate_file)?;
            seen.link(&patient.id, certificate.trim());
        }
        let ids = Vec::from_iter(patients.iter().map(|it| it.id.as_str()));
        let count = |test: &dyn Fn(&Patient) -> bool| patients.iter().filter(|it| test(it)).count();
        let volumes = patients.iter().zip(seen.frequent(&ids));
        let named = ids.iter().filter_map(|id| seen.since(cohort.begun_ns, id).next());
        Ok(Self {
            doctors_purposes_volumes: [
                count(&|it| seen.insurer_of(&it.id, visitors) == it.visitor),
                count(&|it| seen.purpose_of(&it.id, PURPOSES) == it.purpose),
                volumes.filter(|(it, guess)| it.is_frequent == *guess).count(),
            ],
            ids: seen.finds(&cohort.objects).0,
            named: named.map(str::to_owned).collect(),
            lists: seen.since(cohort.begun_ns, ":ListForMe").count(),
        })
    }
}

impl std::fmt::Display for Score {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { doctors_purposes_volumes: [doctors, purposes, volumes], ids, named, .. } = self;
        write!(f, "{doctors} doctors, {purposes} purposes, {volumes} volumes, ")?;
        write!(f, "{ids} record and grant ids, {} patients named", named.len())
    }
}
