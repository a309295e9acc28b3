//! A link gives a duplicate account's records to the kept account. Synchronisation continues those records, because a second copy
//! would show what the patient has hidden or erased.

use std::collections::BTreeSet;

use carecord_client::error::{Failure, Outcome};
use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_sdk::health::calls::office::account;

use super::Writer;
use crate::ehr::{KINDS, Known};
use crate::sync::entries::is_entry;
use crate::sync::journal::{Page, Written};
use crate::sync::placing::is_visit;
use crate::{NO_SUCH_FUNCTION, ledger};

impl Writer {
    /// Adds the parts of the patient's duplicates to `page`, and removes those of an undone link.
    ///
    /// `former` has the accounts that are no longer synchronised, and `chart` is what the source has of the patient now.
    pub(in crate::sync) async fn follow_links(
        &self,
        (patient, page): (&Id, &mut Page),
        former: &[(&Id, &Page)],
        chart: &Known,
    ) -> Outcome<()> {
        let origins = page.origins();
        for origin in &origins {
            if self.kept_account(origin).await?.as_ref() != Some(patient) {
                page.parts.retain(|_, it| it.origin.as_ref() != Some(origin));
            }
        }
        for (other, theirs) in former.iter().filter(|(id, _)| !origins.contains(*id)) {
            if is_copy_of(theirs, chart)
                && self.kept_account(other).await?.as_ref() == Some(patient)
            {
                self.adopt(page, other, theirs);
            }
        }
        Ok(())
    }

    /// Adds the duplicates' records that the journal has lost.
    ///
    /// They are of the same chart if they have a visit of it, or if the duplicate is among the `merged` accounts, to which the
    /// chart's retired Patients are mapped.
    pub(in crate::sync) async fn recover_links(
        &self,
        (patient, page): (&Id, &mut Page),
        chart: &Known,
        merged: &BTreeSet<Id>,
    ) -> Outcome<()> {
        let unknown = merged - &page.origins();
        let visits = chart.names.iter().map(String::as_str).filter(|it| is_visit(it));
        let names = Vec::from_iter(visits.chain(KINDS).filter(|it| !page.parts.contains_key(*it)));
        if unknown.is_empty() && !names.iter().any(|it| chart.names.contains(*it)) {
            return Ok(());
        }
        for duplicate in &self.duplicates(patient).await? {
            let both = |name: &str| [self.id(patient, name), self.id(duplicate, name)];
            let ids = Vec::from_iter(names.iter().copied().flat_map(both));
            let closed = self.closed(patient, &ids).await?;
            let open = ledger(|| self.me.written(patient, &ids)).await?;
            let stored = BTreeSet::from_iter(open.iter().map(|it| &it.id).chain(&closed));
            let mut theirs = Page::default();
            for name in names.iter().copied() {
                let [own, other] = both(name);
                let is_hidden_visit = is_visit(name) && closed.contains(&other);
                if is_hidden_visit {
                    // It takes the place of another duplicate's open copy.
                    page.parts.remove(name);
                }
                if is_hidden_visit || (stored.contains(&other) && !stored.contains(&own)) {
                    theirs.parts.insert(name.to_owned(), Written::default());
                }
            }
            if unknown.contains(duplicate) {
                // With one part the duplicate becomes an origin, so that the records of its entries are looked for.
                theirs.parts.insert("Patient".to_owned(), Written::default());
            }
            if unknown.contains(duplicate) || is_copy_of(&theirs, chart) {
                self.adopt(page, duplicate, &theirs);
                page.is_unverified = true;
            }
        }
        Ok(())
    }

    /// Adds the duplicates' records of these parts, which the journal has lost. A closed one counts before the account's own.
    pub(super) async fn recover_linked_entries(
        &self,
        (patient, page): (&Id, &mut Page),
        names: &[&str],
    ) -> Outcome<()> {
        for duplicate in &page.origins() {
            let both = |name: &str| [self.id(patient, name), self.id(duplicate, name)];
            let ids = Vec::from_iter(names.iter().copied().flat_map(both));
            let closed = self.closed(patient, &ids).await?;
            let open = ledger(|| self.me.written(patient, &ids)).await?;
            let stored = BTreeSet::from_iter(open.iter().map(|record| &record.id).chain(&closed));
            let mut theirs = Page::default();
            for name in names.iter().copied().filter(|name| is_entry(name)) {
                let [own, other] = both(name);
                if closed.contains(&other) {
                    page.parts.remove(name);
                }
                if closed.contains(&other) || (stored.contains(&other) && !stored.contains(&own)) {
                    theirs.parts.insert(name.to_owned(), Written::default());
                }
            }
            self.adopt(page, duplicate, &theirs);
        }
        Ok(())
    }

    /// Marks the records that came from a duplicate, if that account's match has turned out to be wrong since the link.
    pub(in crate::sync) async fn mark_misfiled_duplicate(
        &self,
        (patient, page): (&Id, &mut Page),
        (other, theirs): (&Id, &Page),
    ) -> Outcome<()> {
        if self.kept_account(other).await?.as_ref() == Some(patient) {
            let ids =
                Vec::from_iter(theirs.parts.keys().map(|name| self.record(other, theirs, name)));
            let open = ledger(|| self.me.written(patient, &ids)).await?;
            page.misfiled.extend(open.into_iter().map(|record| record.id));
        }
        Ok(())
    }

    /// The accounts that are linked to this one.
    pub(in crate::sync) async fn duplicates(&self, patient: &Id) -> Outcome<Vec<Id>> {
        match ledger(|| self.me.call(account(patient))).await {
            Err(failure) if means_no_link(&failure) => Ok(Vec::new()),
            found => found.map(|account| account.duplicates),
        }
    }

    /// The account that has a duplicate's records.
    pub(in crate::sync) async fn kept_account(&self, patient: &Id) -> Outcome<Option<Id>> {
        match ledger(|| self.me.call(account(patient))).await {
            Err(failure) if means_no_link(&failure) => Ok(None),
            found => found.map(|it| it.duplicate_of),
        }
    }

    fn adopt(&self, page: &mut Page, duplicate: &Id, theirs: &Page) {
        page.known.names.extend(theirs.known.names.iter().cloned());
        for (name, written) in &theirs.parts {
            let record = self.record(duplicate, theirs, name);
            // Without a digest the record gets a new version, whose key the kept account's readers receive.
            let written =
                Written { digest: None, origin: Some(duplicate.clone()), ..written.clone() };
            if page.parts.contains_key(name) {
                page.set_aside(name, record, written);
            } else {
                page.parts.insert(name.clone(), Written { record: Some(record), ..written });
            }
        }
    }
}

/// Peers of 0.3.0 have no records office, and accounts are linked only when all peers are upgraded.
fn means_no_link(failure: &Failure) -> bool {
    failure.is(ABSENT) || failure.code() == NO_SUCH_FUNCTION
}

/// After a merge in the EHR, only the visits may still be the same.
fn is_copy_of(page: &Page, chart: &Known) -> bool {
    !page.known.patients.is_disjoint(&chart.patients)
        || page.parts.keys().any(|it| is_visit(it) && chart.names.contains(it))
}

#[cfg(test)]
mod tests {
    use carecord_client::error::Exit;

    use super::*;

    #[test]
    fn a_peer_without_a_records_office_has_no_linked_accounts() {
        let failures = ["CR-CC-001", "CR-CC-030", "CR-CC-011"]
            .map(|it| Failure::foreign(it, Exit::Failed, "refused"));
        assert_eq!(failures.map(|it| means_no_link(&it)), [true, true, false]);
    }
}
