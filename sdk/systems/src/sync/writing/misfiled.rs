//! After a wrong account confirmation, records hold another person's data. Those that cannot be emptied are withdrawn, which the
//! account's holder cannot prevent. A withdrawal is permanent, so each such part continues in a new record.

use carecord_client::error::Outcome;
use carecord_health::error::{ABSENT, HELD, SECOND_PERSON};
use carecord_health::ids::Id;

use super::Writer;
use crate::ehr::{Known, LeftOut};
use crate::ledger;
use crate::sync::journal::{Page, Written};
use crate::sync::placing::is_visit;
use crate::sync::report::Report;

const KEPT: &str = "it was copied under an undone confirmation, and is retained or under a legal hold; \
    withdraw it with `carecord record withdraw`";

impl Writer {
    /// Marks the hidden records for withdrawal. Their resources stay withheld, in case the same number is confirmed again.
    pub(in crate::sync) async fn mark_hidden_as_misfiled(
        &self,
        patient: &Id,
        page: &mut Page,
    ) -> Outcome<()> {
        let open = self.open_parts(patient, page).await?;
        for (name, written) in page.parts.clone() {
            if open.contains(&name) || written.resources.is_empty() {
                continue;
            }
            self.mark_closed(patient, page, &name, written);
        }
        Ok(())
    }

    fn mark_closed(&self, patient: &Id, page: &mut Page, name: &str, written: Written) {
        let record = self.record(patient, page, name);
        page.misfiled.insert(record.clone());
        // The right chart has no part with this visit's name.
        if !is_visit(name) {
            page.parts.insert(name.to_owned(), self.successor(patient, &record));
            page.set_aside(name, record, written);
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
                page.parts.insert(name, self.successor(patient, &record));
                page.misfiled.insert(record);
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
                    report.leave(Some(patient), [LeftOut::new(format!("record {record}"), KEPT)]);
                    continue;
                }
                Err(failure) => return Err(failure),
            }
            page.misfiled.remove(&record);
        }
        Ok(report)
    }

    fn successor(&self, patient: &Id, record: &Id) -> Written {
        Written { record: Some(self.id(patient, record.as_str())), ..Written::default() }
    }
}
