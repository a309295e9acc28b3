//! How many emergency shares a custodian has released on a day (UTC): to one reader, and to the people of one organisation.

use carecord_health::ids::KeyHash;
use rocksdb::WriteBatch;

use crate::refusals::Reason;
use crate::store::seconds;
use crate::{Limits, Store};

const PREFIX: &str = "e/";
const DAY: i64 = 24 * 3600;

/// The rows that count a release.
pub(crate) struct Quota {
    reader: String,
    organisation: String,
    now: i64,
}

// === impl Quota ===

impl Quota {
    pub(crate) fn new(reader: &KeyHash, msp_id: &str, now: i64) -> Self {
        let day = now.div_euclid(DAY);
        let row = |who: &str| format!("{PREFIX}{day:08}/{who}");
        Self { reader: row(reader.as_str()), organisation: row(msp_id), now }
    }
}

// === impl Store ===

impl Store {
    /// Counts the release of a share for an access transaction that was not used before.
    pub(crate) fn release_once(
        &self,
        channel: &str,
        tx_id: &str,
        quota: &Quota,
        limits: &Limits,
    ) -> Result<(), Reason> {
        let _writing = self.writing();
        let used = format!("u/{channel}/{tx_id}");
        if self.has(&used)? {
            return Err(Reason::Used);
        }
        let mut batch = WriteBatch::default();
        batch.put(used, quota.now.to_be_bytes());
        for (row, most) in [
            (&quota.reader, limits.shares_per_reader),
            (&quota.organisation, limits.shares_per_organisation),
        ] {
            let released = self.db.get(row).map_err(crate::Error::from)?;
            let released = released.map_or(0, |count| seconds(&count));
            if released >= i64::from(most) {
                return Err(Reason::Quota);
            }
            batch.put(row, (released + 1).to_be_bytes());
        }
        Ok(self.write(batch)?)
    }

    /// Forgets the counts of days that are over.
    pub(crate) fn forget_quotas(&self, now: i64) -> Result<(), crate::Error> {
        let mut batch = WriteBatch::default();
        let yesterday = format!("{PREFIX}{:08}", now.div_euclid(DAY) - 1);
        self.each(PREFIX, |oldest, _| {
            if oldest < yesterday.as_str() {
                batch.delete_range(PREFIX, yesterday.as_str());
            }
            Ok(std::ops::ControlFlow::Break(()))
        })?;
        self.write(batch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reader_and_an_organisation_get_so_many_shares_a_day_and_none_twice() {
        let dir = tempfile::tempdir().unwrap();
        let limits =
            Limits { shares_per_reader: 2, shares_per_organisation: 3, ..Limits::default() };
        let store = Store::open(dir.path(), 0).unwrap();
        let reader = |digit: &str| KeyHash::new(digit.repeat(64)).unwrap();
        let release = |tx: &str, digit: &str, now| {
            store.release_once("care", tx, &Quota::new(&reader(digit), "AMSP", now), &limits)
        };
        release("1", "a", 0).unwrap();
        assert!(matches!(release("1", "a", 0), Err(Reason::Used)));
        release("2", "a", DAY - 1).unwrap();
        assert!(matches!(release("3", "a", DAY - 1), Err(Reason::Quota)));
        release("4", "b", DAY - 1).unwrap();
        assert!(matches!(release("5", "b", DAY - 1), Err(Reason::Quota)), "of the organisation");
        release("3", "a", DAY).unwrap();
        store.forget_quotas(2 * DAY).unwrap();
        assert!(store.has(&Quota::new(&reader("a"), "AMSP", DAY).reader).unwrap());
        assert!(!store.has(&Quota::new(&reader("a"), "AMSP", 0).reader).unwrap());
    }
}
