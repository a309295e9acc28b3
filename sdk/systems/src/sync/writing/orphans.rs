//! An orphan is a record that this synchronisation wrote, and that neither its journal nor its source knows any more.
//!
//! A record's id cannot be derived without the name of its visit or entry. The id of its first data key therefore contains a MAC,
//! which tells it from what the same user wrote by hand or for another system.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_sdk::health::calls::records::list_written;

use super::{HIDDEN, NOTHING, Writer};
use crate::ehr::{Cause, Extent, Gap, KINDS};
use crate::ledger;
use crate::sync::journal::Page;
use crate::sync::notice;
use crate::sync::parts::Part;
use crate::sync::report::Report;

const VISIT: &str = "Encounter";
/// The random half of a data key's id. The other half is the MAC.
const NONCE_DIGITS: usize = 16;

impl Writer {
    /// Keeps the first half of `random`, and appends a MAC of that half, the record and the system.
    pub(super) fn key_id(&self, record: &Id, random: &Id) -> Id {
        let nonce = &random.as_str()[..NONCE_DIGITS];
        let mac = self.id(record, nonce);
        Id::new(format!("{nonce}{}", &mac.as_str()[NONCE_DIGITS..])).expect("32 hex digits")
    }

    /// Empties the orphans, once `page` has all parts of the source. Returns a gap for each that cannot be changed.
    ///
    /// It looks again whenever the patient is read, because a hidden record is not listed until it is shown again.
    pub(in crate::sync) async fn empty_orphans(
        &self,
        patient: &Id,
        page: &mut Page,
        is_unread: impl Fn(&str) -> bool,
    ) -> Outcome<(Report, Vec<Gap>)> {
        let (mut report, mut gaps) = (Report::default(), Vec::new());
        let names = page.parts.keys().map(String::as_str).chain(KINDS).chain([notice::PART]);
        let known = BTreeSet::from_iter(names.map(|name| self.record(patient, page, name)));
        // Nothing says what an orphan holds, so it may be of any type that the source failed to deliver.
        let Some(emptied) = page.orphans.as_mut().filter(|_| !KINDS.into_iter().any(&is_unread))
        else {
            return Ok((report, gaps));
        };
        let list = || self.me.all_pages(|after, limit| list_written(patient, after, limit));
        let empty = Part::new(VISIT, &[], &BTreeMap::new(), &self.system);
        for first in ledger(list).await? {
            let is_own = self.key_id(&first.record, &first.data_key) == first.data_key;
            if !is_own || known.contains(&first.record) || emptied.contains(&first.record) {
                continue;
            }
            match self.put((&first.record, patient), &empty).await? {
                Ok(_) => {
                    emptied.insert(first.record);
                    report.emptied += 1;
                }
                Err(HIDDEN | NOTHING) => {}
                Err(why) => gaps.push(Gap::new(Extent::unseen(VISIT), Cause::Outdated, VISIT, why)),
            }
        }
        Ok((report, gaps))
    }
}
