//! Breaking the glass on a running network.

use std::future::Future;
use std::time::Instant;

use carecord::error::Outcome;
use carecord::people;
use carecord::session::{Session, from_sdk, retry};
use carecord_ca::{KeyKind, Person as NewPerson};
use carecord_health::consent::{EmergencyMode, EmergencyPreset};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, approve_emergency, name_emergency};
use carecord_sdk::{Contract, Error};

use crate::homes::{self, Homes};
use crate::registered::registered;
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Context, Finding};

const CONTENT: &[u8] = b"what an emergency physician has to know";
const REASON: &str = "found unconscious";
/// How many shares a custodian releases to one reader on a day, and how often the client may need fewer than three of them.
const QUOTA: usize = 3_000;
const READS_MAX: usize = QUOTA * 3 / 2;

/// Everyone who takes part.
struct Ward<'a> {
    trial: &'a Trial,
    session: Session,
    patient: Person,
    /// Forbids emergencies.
    private: Person,
    /// Named for emergencies, at another hospital than the patients'.
    doctor: Person,
    /// Not named.
    colleague: Person,
    auditor: Person,
}

/// Refusals that were wanted, and how many there were.
#[derive(Default)]
struct Refusals {
    wanted: usize,
    seen: usize,
    first_missing: Option<String>,
}

pub(super) async fn broken(context: &Context) -> Outcome<Finding> {
    let first = Box::pin(on_new_network(context, ["alice", "bob"])).await?;
    if context.homes != Some(Homes::Mixed) {
        return Ok(first);
    }
    // Alice is on the main channel and Bob on a home channel, so they swap parts.
    Ok(first.and(Box::pin(on_new_network(context, ["bob", "alice"])).await?))
}

/// The second of the `patients` forbids emergency access. On a home channel, the doctor is a visitor.
async fn on_new_network(context: &Context, patients: [&str; 2]) -> Outcome<Finding> {
    let name = format!("emergency-{}", patients[0]);
    let mut trial = Trial::without_homes(context, &name, DEMO).await?;
    homes::arrange(context, &mut trial, "HospitalB").await?;
    let ward = Ward::open(&trial, patients).await?;
    let mut refusals = Refusals::default();
    let record = ward.record(&ward.patient).await?;
    ward.forbid().await?;
    let closed = ward.record(&ward.private).await?;

    let (doctor, patient) = (&ward.doctor, ward.patient.id());
    let (read, glass) =
        (doctor.open_in_emergency(&record), doctor.break_glass(patient, REASON, true));
    refusals.note("no access", "no glass broken", read.await);
    refusals.note("CR-CC-025", "not named yet", glass.await);
    ward.name().await?;
    let forbidden = doctor.read_in_emergency(ward.private.id(), &closed, REASON);
    refusals.note("CR-CC-030", "a patient who forbids it", forbidden.await);
    let colleague = ward.colleague.break_glass(patient, REASON, true);
    refusals.note("CR-CC-025", "a colleague", colleague.await);

    let begun = Instant::now();
    let opened = doctor.read_in_emergency(patient, &record, REASON).await;
    let (broken, opened) = opened.map_err(|error| from_sdk(&error))?;
    let took = begun.elapsed();
    let same = opened.content == CONTENT;
    trial.settle().await?;
    refusals.note("no access", "a colleague", ward.colleague.open_in_emergency(&record).await);

    // The quota is a constant of the vault, so only a run at full size can exhaust it.
    let mut reads = None;
    if context.scale >= 1.0 {
        let (count, last) = until_refused(doctor, &record).await;
        refusals.note("CR-VLT-051", "more than a day's shares", last);
        reads = Some(count);
    }

    let review = [broken.grant.id.to_string(), "unjustified".to_owned()];
    let review = ward.auditor.contract().submit("consent:ReviewBreakGlass", review).await;
    review.map_err(|error| from_sdk(&error))?;
    trial.settle().await?;
    refusals.note("CR-VLT-031", "after the review", doctor.open_in_emergency(&record).await);
    let counted = ward.counted(&record).await?;

    let Refusals { wanted, seen, first_missing } = refusals;
    let ok = same
        && wanted == seen
        && reads.is_none_or(|it| (QUOTA..=READS_MAX).contains(&it) && counted > 0);
    let quota = reads.map_or_else(
        || "the daily quota was not tried".to_owned(),
        |it| format!("{it} reads on a day, then none"),
    );
    let agreed = trial.agreed().await.is_ok();
    let figure = format!(
        "opened in {} ms from the broken glass; {quota}; {seen} of {wanted} refused; \
         {counted} refusals counted by custodians",
        took.as_millis()
    );
    let finding = Finding::new(figure, ok && agreed);
    Ok(match first_missing {
        Some(missing) => finding.remark(missing),
        None => finding,
    })
}

/// Opens the record again and again; how often it opened, and the first refusal.
async fn until_refused(doctor: &Person, record: &Id) -> (usize, Result<(), Error>) {
    let mut reads = 1; // the one before
    // One after the other: a refusal could overtake the last read.
    while reads <= READS_MAX {
        match retry(|| doctor.open_in_emergency(record)).await {
            Ok(_) => reads += 1,
            Err(error) => return (reads, Err(error)),
        }
    }
    (reads, Ok(()))
}

// === impl Refusals ===

impl Refusals {
    /// A call that must be refused with this text.
    fn note<T>(&mut self, text: &str, who: &str, answer: Result<T, Error>) {
        self.wanted += 1;
        let answer = answer.map(drop).map_err(|error| error.to_string());
        match answer {
            Err(refusal) if refusal.contains(text) => self.seen += 1,
            other => {
                self.first_missing.get_or_insert_with(|| format!("{who}: {other:?}"));
            }
        }
    }
}

// === impl Ward ===

impl<'a> Ward<'a> {
    async fn open(trial: &'a Trial, [patient, private]: [&str; 2]) -> Outcome<Self> {
        let new = |name: &str, role: &str| NewPerson {
            name: name.to_owned(),
            role: Some(role.to_owned()),
            admin: false,
            key: KeyKind::P256,
        };
        let enrolled = [new("bob", "patient"), new("auditor-a", "auditor")];
        people::enrol_all(trial.session().dir(), "HospitalA", &enrolled)?;
        let session = Session::open(trial.dir())?;
        let names = [patient, private, "doctor-b", "doctor-a", "auditor-a"];
        let [patient, private, doctor, colleague, auditor] = registered(&session, names).await?;
        Ok(Self { trial, session, patient, private, doctor, colleague, auditor })
    }

    async fn done<T, F: Future<Output = Result<T, Error>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Outcome<T> {
        self.trial.done(call).await
    }

    async fn record(&self, of: &Person) -> Outcome<Id> {
        Ok(self.done(|| of.add_record(of.id(), CONTENT)).await?.id)
    }

    async fn forbid(&self) -> Outcome<()> {
        let preset = EmergencyPreset { mode: EmergencyMode::Forbid, summary: vec![] };
        self.done(|| self.private.set_emergency(&preset)).await
    }

    /// Two organisations name the doctor for emergencies.
    async fn name(&self) -> Outcome<()> {
        let admin = |name| -> Outcome<Contract> {
            let gateway = self.session.gateway(self.session.file().user(name)?, None)?;
            Ok(gateway.network(CHANNEL).contract(carecord_health::NAME))
        };
        let (home, other) = (admin("registrar-b")?, admin("registrar-a")?);
        self.done(|| name_emergency(&home, self.doctor.id())).await?;
        self.done(|| approve_emergency(&other, self.doctor.id())).await?;
        Ok(())
    }

    /// What the record's keepers tell an auditor of refused requests for it.
    async fn counted(&self, record: &Id) -> Outcome<u64> {
        let failed = |error: Error| from_sdk(&error);
        let args = [record.to_string(), Purpose::PatientRequest.as_str().to_owned()];
        let entry = self.patient.contract().evaluate("records:Get", args).await.map_err(failed)?;
        let entry: carecord_health::model::Record =
            serde_json::from_slice(&entry).map_err(|_| failed(Error::Answer("a record")))?;
        let mut counted = 0;
        for keeper in &entry.keepers {
            let refusals = self.auditor.refusals_at(keeper).await.map_err(failed)?;
            let of_record = refusals.iter().filter(|one| one.record_id == record.as_str());
            counted += of_record.map(|one| one.count).sum::<u64>();
        }
        Ok(counted)
    }
}
