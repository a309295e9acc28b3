//! What came of a round.

use std::collections::BTreeSet;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::output::Output;
use carecord_client::session::Session;
use carecord_health::ids::Id;
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::ehr::{Gap, LeftOut};
use crate::resource::flaws::Flaw;

/// Lines that people are shown of each list.
const LINES_MAX: usize = 50;

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Report {
    /// Who allow the hospital to write.
    pub(super) patients: usize,
    /// Who stand in the list, and do not.
    pub(super) not_allowing: Vec<Id>,
    /// Those who were read.
    pub(super) read: usize,
    /// Records that were written, and the resources in them.
    pub(super) records: usize,
    pub(super) resources: usize,
    /// Records of which nothing is left in the system.
    pub(super) emptied: usize,
    pub(super) left_out: Vec<Listed>,
    /// What the source did not deliver. The chart's readers are told, too.
    pub(super) missing: Vec<Listed>,
    /// Resources that are stored with the mark of a flaw.
    pub(super) flawed: Vec<Listed>,
    /// Patients who are tried again.
    pub(super) failed: Vec<Listed>,
    /// Why there may be more patients: a home channel did not answer.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "cause")]
    pub(super) incomplete: Option<Failure>,
}

fn cause<S: Serializer>(failure: &Option<Failure>, serializer: S) -> Result<S::Ok, S::Error> {
    failure.as_ref().map(Failure::cause).serialize(serializer)
}

#[derive(Serialize)]
pub(super) struct Listed {
    patient: Option<Id>,
    #[serde(flatten)]
    item: LeftOut,
}

impl Report {
    pub(super) fn of_failure(patient: &Id, failure: Failure) -> Self {
        let mut report = Self::default();
        report.fail(Some(patient), [failure]);
        report
    }

    pub(super) fn fail(
        &mut self,
        patient: Option<&Id>,
        failures: impl IntoIterator<Item = Failure>,
    ) {
        let items = failures.into_iter().map(|it| LeftOut::new(it.code(), it.placed_cause()));
        self.failed.extend(items.map(|item| Listed { patient: patient.cloned(), item }));
    }

    pub(super) fn leave(
        &mut self,
        patient: Option<&Id>,
        left_out: impl IntoIterator<Item = LeftOut>,
    ) {
        self.left_out
            .extend(left_out.into_iter().map(|item| Listed { patient: patient.cloned(), item }));
    }

    /// Lists gaps, each request once. Those that are faults make the round fail.
    pub(super) fn miss(&mut self, patient: Option<&Id>, gaps: &[Gap]) {
        for (is_fault, item) in
            BTreeSet::from_iter(gaps.iter().map(|it| (it.is_fault(), &it.detail)))
        {
            let list = if is_fault { &mut self.failed } else { &mut self.missing };
            list.push(Listed { patient: patient.cloned(), item: item.clone() });
        }
    }

    pub(super) fn mark(&mut self, patient: &Id, resource: &str, flaws: &[Flaw]) {
        if !flaws.is_empty() {
            let reason = Vec::from_iter(flaws.iter().map(|it| it.display.as_str())).join(" ");
            self.flawed.push(Listed {
                patient: Some(patient.clone()),
                item: LeftOut::new(resource, reason),
            });
        }
    }

    pub(super) fn absorb(&mut self, other: Self) {
        self.read += other.read;
        self.records += other.records;
        self.resources += other.resources;
        self.emptied += other.emptied;
        self.left_out.extend(other.left_out);
        self.missing.extend(other.missing);
        self.flawed.extend(other.flawed);
        self.failed.extend(other.failed);
    }

    pub(super) fn has_news(&self) -> bool {
        self.records + self.emptied + self.left_out.len() + self.missing.len() + self.failed.len()
            > 0
    }

    pub(super) fn show(&self, session: &Session, output: Output) -> &Self {
        let Self { patients, read, records, resources, emptied, not_allowing, .. } = self;
        output.result(&json!({"schema": "carecord.sync-round/v1", "round": self}), || {
            let names = session.names();
            let lines = |word: &str, all: &[Listed]| {
                let line = |Listed { patient, item }: &Listed| {
                    let whose = patient.as_ref().map(|id| format!("{}: ", names.of(id))).unwrap_or_default();
                    format!("\n{word}: {whose}{}: {}", item.what, item.reason)
                };
                let more = (all.len() > LINES_MAX).then(|| format!("\n{word}: {} more; -o json lists all", all.len() - LINES_MAX));
                String::from_iter(all.iter().take(LINES_MAX).map(line).chain(more))
            };
            let sums = format!("{read} of {patients} patients read; {records} records written with {resources} resources, {emptied} emptied");
            let lists = [("flawed", &self.flawed), ("left out", &self.left_out), ("missing", &self.missing), ("waits", &self.failed)];
            lists.iter().fold(sums, |text, (word, list)| text + &lines(word, list))
        });
        if !not_allowing.is_empty() {
            output.note(&format!(
                "{} of the list do not let this hospital write; -o json names them",
                not_allowing.len()
            ));
        }
        if *patients == 0 && self.incomplete.is_none() {
            output.note("no patient lets this hospital write yet: `carecord consent allow-writing HOSPITAL --as PATIENT`");
        }
        self
    }

    pub(super) fn verdict(&self) -> Outcome<()> {
        if let Some(failure) = &self.incomplete {
            return Err(failure.clone());
        }
        let Some(Listed { item, .. }) = self.failed.first() else { return Ok(()) };
        let cause = format!(
            "not all patients are up to date; the first for {}: {}",
            item.what, item.reason
        );
        Err(Failure::new(Code::PatientsWait, cause)
            .hint("run the same command again to retry them"))
    }
}

impl std::iter::Sum for Report {
    fn sum<I: Iterator<Item = Self>>(reports: I) -> Self {
        reports.fold(Self::default(), |mut all, one| {
            all.absorb(one);
            all
        })
    }
}
