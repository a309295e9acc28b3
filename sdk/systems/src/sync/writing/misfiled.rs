//! After a wrong match, records hold another person's data. They are withdrawn with all their versions, which the account's holder
//! cannot prevent. A withdrawal is permanent, so each part continues in a successor, whose id follows from the withdrawn record's.

use std::collections::BTreeMap;

use carecord_client::error::Outcome;
use carecord_health::error::{ABSENT, HELD, SECOND_PERSON};
use carecord_health::ids::Id;
use carecord_sdk::health::calls::records::request_withdrawal;

use super::Writer;
use crate::ehr::{KINDS, Known, LeftOut};
use crate::ledger;
use crate::sync::journal::{Page, Written};
use crate::sync::notice;
use crate::sync::parts::Part;
use crate::sync::placing::is_visit;
use crate::sync::report::Report;

const KEPT: &str = "it was copied under a wrong match, and is retained or under a legal hold; \
    a registrar or records officer must sign its withdrawal, see `carecord approval list`";
/// How many successors of a record are looked for when the journal is lost.
const SUCCESSORS_MAX: usize = 64;

impl Writer {
    /// Marks a chart's records for withdrawal. What the patient has hidden stays withheld, in case the match is made again.
    pub(in crate::sync) async fn mark_as_misfiled(
        &self,
        patient: &Id,
        page: &mut Page,
    ) -> Outcome<()> {
        let open = self.open_parts(patient, page).await?;
        // The closed records of a chart without resources were marked when it lost them.
        let is_new = !page.known.names.is_empty();
        for (name, written) in page.parts.clone() {
            if name == notice::PART {
                continue;
            }
            if open.contains(&name) {
                self.mark_open(patient, page, name);
            } else if is_new {
                self.mark_closed(patient, page, &name, written);
            }
        }
        Ok(())
    }

    fn mark_open(&self, patient: &Id, page: &mut Page, name: String) {
        let record = self.record(patient, page, &name);
        page.parts.insert(name, self.successor(patient, &record));
        page.misfiled.insert(record);
    }

    fn mark_closed(&self, patient: &Id, page: &mut Page, name: &str, written: Written) {
        let record = self.record(patient, page, name);
        page.misfiled.insert(record.clone());
        // The right chart has no part with this visit's name.
        if !is_visit(name) {
            page.parts.insert(name.to_owned(), self.successor(patient, &record));
            // A stranger's hidden entry must not keep the patient's own of that name out.
            page.set_aside(name, record, Written { subject: None, ..written });
        }
    }

    /// Marks all records of a patient who no longer lets the hospital write. A duplicate's records are not misfiled: its
    /// confirmation is undone to move the record number.
    pub(in crate::sync) async fn mark_all_as_misfiled(
        &self,
        patient: &Id,
        page: &mut Page,
    ) -> Outcome<()> {
        if self.kept_account(patient).await?.is_some() {
            page.known.confirmed = None;
            return Ok(());
        }
        self.follow_links((patient, page), &[], &Known::default()).await?;
        let records = Vec::from_iter(page.parts.keys().map(|it| self.record(patient, page, it)));
        let closed = self.closed(patient, &records).await?;
        for ((name, written), record) in page.parts.clone().into_iter().zip(records) {
            if closed.contains(&record) {
                self.mark_closed(patient, page, &name, written);
            } else {
                self.mark_open(patient, page, name);
            }
        }
        (page.known, page.read) = (Known::default(), None);
        Ok(())
    }

    /// Withdraws the marked records, and reports those that need a person's decision.
    pub(in crate::sync) async fn withdraw_misfiled(
        &self,
        patient: &Id,
        page: &mut Page,
    ) -> Outcome<Report> {
        let (there, mut report) =
            (ledger(|| self.me.for_patient(patient)).await?, Report::default());
        for record in page.misfiled.clone() {
            match ledger(|| there.withdraw(&record)).await {
                Ok(()) => report.emptied += 1,
                // It was erased, or never written.
                Err(failure) if failure.is(ABSENT) => {}
                Err(failure) if failure.is(HELD) || failure.is(SECOND_PERSON) => {
                    self.empty_until_withdrawn(patient, page, &record).await?;
                    ledger(|| there.call(request_withdrawal(&record))).await?;
                    report.leave(Some(patient), [LeftOut::new(format!("record {record}"), KEPT)]);
                    continue;
                }
                Err(failure) => return Err(failure),
            }
            page.misfiled.remove(&record);
            page.emptied.remove(&record);
        }
        Ok(report)
    }

    /// Readers must not see a stranger's data while its withdrawal waits for the second person.
    async fn empty_until_withdrawn(
        &self,
        patient: &Id,
        page: &mut Page,
        record: &Id,
    ) -> Outcome<()> {
        if page.emptied.contains(record) {
            return Ok(());
        }
        let empty = Part::new("Encounter", &[], &BTreeMap::new(), &self.system);
        match self.put((record, patient), &empty).await {
            Ok(Ok(_)) => drop(page.emptied.insert(record.clone())),
            Err(failure) if !failure.is_refusal() => return Err(failure),
            // The patient has closed the record, or no longer lets the hospital write.
            _ => {}
        }
        Ok(())
    }

    /// For a page that the journal has lost: continues each part in its newest open successor on the ledger.
    pub(super) async fn find_successors(&self, patient: &Id, page: &mut Page) -> Outcome<()> {
        let visits = page.known.names.iter().filter(|name| is_visit(name)).cloned().collect();
        let kinds = KINDS.into_iter().chain(["Patient", notice::PART]).map(str::to_owned).collect();
        // A wrong match always replaces the Patient's record, so most charts need no search for their visits.
        if self.follow_successors(patient, page, kinds).await? {
            self.follow_successors(patient, page, visits).await?;
        }
        Ok(())
    }

    /// Reads one generation after another, until no part has a further one. Returns whether any part has a successor.
    ///
    /// A part skips the generations in which its chart had nothing for it.
    pub(super) async fn follow_successors(
        &self,
        patient: &Id,
        page: &mut Page,
        names: Vec<String>,
    ) -> Outcome<bool> {
        let mut generation = BTreeMap::new();
        for name in names.into_iter().filter(|name| !page.parts.contains_key(name)) {
            generation.insert(self.id(patient, &name), name);
        }
        let mut has_successors = false;
        for _ in 0..SUCCESSORS_MAX {
            generation = generation
                .into_iter()
                .map(|(record, name)| (self.id(patient, record.as_str()), name))
                .collect();
            let ids = Vec::from_iter(generation.keys().cloned());
            let mut existing = self.closed(patient, &ids).await?;
            for record in ledger(|| self.me.written(patient, &ids)).await? {
                let Some(name) = generation.get(&record.id) else { continue };
                let written = Written { record: Some(record.id.clone()), ..Written::default() };
                page.parts.insert(name.clone(), written);
                existing.insert(record.id);
            }
            if existing.is_empty() {
                break;
            }
            has_successors = true;
        }
        Ok(has_successors)
    }

    fn successor(&self, patient: &Id, record: &Id) -> Written {
        Written { record: Some(self.id(patient, record.as_str())), ..Written::default() }
    }
}
