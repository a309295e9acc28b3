//! Makes one patient's records equal to the parts of their chart. It can be broken off anywhere: the journal says first what is to happen.

use std::collections::BTreeMap;

use aws_lc_rs::hmac;
use carecord_client::error::Outcome;
use carecord_health::error::{ABSENT, HELD, LIMIT, STATE, TAKEN};
use carecord_health::ids::Id;
use carecord_sdk::health::Person;
use futures::{StreamExt, stream};

use super::journal::{Journal, Page, Written};
use super::parts::Part;
use super::report::Report;
use crate::ehr::LeftOut;
use crate::ledger;

const RECORDS_AT_ONCE: usize = 4;

pub(super) struct Writer {
    pub(super) me: Person,
    pub(super) system: String,
    key: hmac::Key,
}

impl Writer {
    pub(super) fn new(me: Person, system: &str, secret: &[u8]) -> Self {
        Self { me, system: system.to_owned(), key: hmac::Key::new(hmac::HMAC_SHA256, secret) }
    }

    /// The same for all writers whose records have the same ids.
    pub(super) fn mark(&self) -> String {
        self.id(self.me.id(), self.me.contract().network().name(), 0).to_string()
    }

    pub(super) async fn write(
        &self,
        (journal, patient): (&Journal, &Id),
        page: &mut Page,
        parts: &BTreeMap<String, Part>,
    ) -> Outcome<Report> {
        let (mut report, changed) = (Report::default(), self.plan(patient, page, parts));
        if changed.is_empty() && page.ended.is_empty() {
            return Ok(report);
        }
        journal.keep(patient, page)?;
        let put = async |(name, id): (&String, Id)| {
            (name.clone(), self.put((&id, patient), &parts[name]).await)
        };
        let mut written = stream::iter(changed).map(put).buffer_unordered(RECORDS_AT_ONCE);
        let mut failed = None;
        while let Some((name, outcome)) = written.next().await {
            match outcome {
                Ok(None) => {
                    page.parts.entry(name.clone()).or_default().digest =
                        Some(parts[&name].digest.clone());
                    (report.records, report.resources) =
                        (report.records + 1, report.resources + parts[&name].resources);
                    journal.keep(patient, page)?;
                }
                Ok(Some(closed)) => report.leave(Some(patient), [LeftOut::new(name, closed)]),
                Err(failure) => failed = Some(failure),
            }
        }
        failed.map_or(Ok(()), Err)?;
        for id in page.ended.clone() {
            match ledger(|| self.me.retract(&id)).await {
                Err(failure) if !failure.is(STATE) && !failure.is(ABSENT) => return Err(failure),
                ended => report.retracted += usize::from(ended.is_ok()),
            }
        }
        // Without the patient's word a retraction is refused like one of a record that is not there.
        ledger(|| self.me.written(patient, &page.ended)).await?;
        page.ended.clear();
        Ok(report)
    }

    /// Notes on the page what is to happen; answers the parts to be written, with their records' ids.
    fn plan<'a>(
        &self,
        patient: &Id,
        page: &mut Page,
        parts: &'a BTreeMap<String, Part>,
    ) -> Vec<(&'a String, Id)> {
        for (name, gone) in page
            .parts
            .iter_mut()
            .filter(|(name, it)| it.digest.is_some() && !parts.contains_key(*name))
        {
            page.ended.push(self.id(patient, name, gone.generation));
            *gone = Written { generation: gone.generation + 1, digest: None };
        }
        let mut changed = Vec::new();
        for (name, part) in parts {
            let written = page.parts.entry(name.clone()).or_default();
            if written.digest.as_ref() != Some(&part.digest) {
                written.digest = Some(String::new());
                changed.push((name, self.id(patient, name, written.generation)));
            }
        }
        changed
    }

    /// Answers why the record is closed to the hospital, if it is. A killed run's transaction may still come between two calls.
    async fn put(&self, (id, patient): (&Id, &Id), part: &Part) -> Outcome<Option<&'static str>> {
        let once = || async {
            let before = self.me.written(patient, std::slice::from_ref(id)).await?;
            self.me
                .put_record((id, patient), before.first(), part.content.as_bytes(), &part.card)
                .await
        };
        let written = match ledger(once).await {
            Err(failure) if failure.is(TAKEN) || failure.is(STATE) => ledger(once).await,
            written => written,
        };
        match written {
            Err(failure) if failure.is(TAKEN) => {
                Ok(Some("its patient has hidden, retracted or erased the record"))
            }
            Err(failure) if failure.is(HELD) => Ok(Some("an order keeps its record as it is")),
            Err(failure) if failure.is(LIMIT) => {
                Ok(Some("its record has all the versions that one can have"))
            }
            written => written.map(|_| None),
        }
    }

    fn id(&self, patient: &Id, part: &str, generation: u32) -> Id {
        let named = crate::digest(&[
            "carecord-sync-v1",
            &self.system,
            patient.as_str(),
            part,
            &generation.to_string(),
        ]);
        Id::new(hex::encode(&hmac::sign(&self.key, named.as_bytes()).as_ref()[..16]))
            .expect("16 bytes are 32 hex digits")
    }
}
