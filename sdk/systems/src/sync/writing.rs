//! Makes one patient's records equal to the parts of their chart. It can be broken off anywhere: the journal says first what is to happen.

use std::collections::{BTreeMap, BTreeSet};

use aws_lc_rs::hmac;
use carecord_client::error::Outcome;
use carecord_health::error::{HELD, LIMIT, STATE, TAKEN};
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
        self.id(self.me.id(), self.me.contract().network().name()).to_string()
    }

    /// The resources of records that the patient has hidden or erased, each with its part: they must not come back in another.
    pub(super) async fn withheld(
        &self,
        patient: &Id,
        page: &Page,
    ) -> Outcome<BTreeMap<String, String>> {
        let ids = Vec::from_iter(page.parts.keys().map(|name| self.id(patient, name)));
        let open = BTreeSet::from_iter(
            ledger(|| self.me.written(patient, &ids)).await?.into_iter().map(|it| it.id),
        );
        let closed = page.parts.iter().zip(&ids).filter(|(_, id)| !open.contains(id));
        Ok(closed
            .flat_map(|((name, it), _)| {
                it.resources.iter().map(|resource| (resource.clone(), name.clone()))
            })
            .collect())
    }

    pub(super) async fn write(
        &self,
        (journal, patient): (&Journal, &Id),
        page: &mut Page,
        mut parts: BTreeMap<String, Part>,
    ) -> Outcome<Report> {
        for name in page.parts.keys() {
            parts.entry(name.clone()).or_insert_with(|| Part::empty(&self.system));
        }
        parts.retain(|name, part| {
            page.parts.entry(name.clone()).or_default().digest.as_ref() != Some(&part.digest)
        });
        let (mut report, mut failed) = (Report::default(), None);
        if !parts.is_empty() {
            page.parts
                .iter_mut()
                .filter(|(name, _)| parts.contains_key(*name))
                .for_each(|(_, it)| it.digest = None);
            journal.keep(patient, page)?;
        }
        let put = async |(name, part): (String, Part)| {
            (self.put((&self.id(patient, &name), patient), &part).await, name, part)
        };
        let mut written = stream::iter(parts).map(put).buffer_unordered(RECORDS_AT_ONCE);
        while let Some((outcome, name, Part { digest, resources, .. })) = written.next().await {
            match outcome {
                Ok(None) => {
                    *if resources.is_empty() {
                        &mut report.emptied
                    } else {
                        &mut report.records
                    } += 1;
                    report.resources += resources.len();
                    page.parts.insert(name, Written { digest: Some(digest), resources });
                    journal.keep(patient, page)?;
                }
                Ok(Some(closed)) => report.leave(
                    Some(patient),
                    (!resources.is_empty()).then(|| LeftOut::new(name, closed)),
                ),
                Err(failure) => failed = Some(failure),
            }
        }
        failed.map_or(Ok(report), Err)
    }

    /// Answers why the record is closed to the hospital, if it is. A killed run's transaction may still come between two calls.
    async fn put(&self, (id, patient): (&Id, &Id), part: &Part) -> Outcome<Option<&'static str>> {
        let once = || async {
            let before = self.me.written(patient, std::slice::from_ref(id)).await?;
            if before.is_empty() && part.resources.is_empty() {
                return Ok(Some("there is nothing to empty"));
            }
            self.me
                .put_record((id, patient), before.first(), part.content.as_bytes(), &part.card)
                .await
                .map(|_| None)
        };
        let written = match ledger(once).await {
            Err(failure) if failure.is(TAKEN) || failure.is(STATE) => ledger(once).await,
            written => written,
        };
        match written {
            Err(failure) if failure.is(TAKEN) => {
                Ok(Some("its patient has hidden, retracted or erased the record"))
            }
            Err(failure) if failure.is(HELD) => Ok(Some("its record is under a legal hold")),
            Err(failure) if failure.is(LIMIT) => {
                Ok(Some("its record has reached the maximum number of versions"))
            }
            written => written,
        }
    }

    fn id(&self, patient: &Id, part: &str) -> Id {
        let named = crate::digest(&["carecord-sync-v1", &self.system, patient.as_str(), part]);
        Id::new(hex::encode(&hmac::sign(&self.key, named.as_bytes()).as_ref()[..16]))
            .expect("16 bytes are 32 hex digits")
    }
}
