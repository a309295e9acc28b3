//! Requests for keys that were refused, counted for auditors: whose, for which record, on which day and why.
//!
//! A reader's own gateway can leave out that it denied something; what reaches a vault is counted here, so completeness is
//! claimed for that alone. A row holds ids and a word, and stays for [`REFUSALS_KEPT_DAYS`].

use std::ops::ControlFlow;

use carecord_health::access::{self, NotGranted};
use carecord_health::ids::KeyHash;
use carecord_proto::carecord::vault::{Refusal, RefusalsHeader, RefusalsResponse, SignedRequest};
use rocksdb::WriteBatch;

use crate::caller::Verified;
use crate::limits::{BATCH_KEYS, REFUSALS_KEPT_DAYS, REFUSALS_PER_CALLER};
use crate::requests::Asked;
use crate::service::Inner;
use crate::store::seconds;
use crate::{Error, Store};

const PREFIX: &str = "d/";
const DAY: i64 = 24 * 3600;
/// Stands for the records of a caller who was refused more of them on a day than are told apart, or many at once.
pub(crate) const MORE: &str = "00000000000000000000000000000000";

/// Why a key was not handed out.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Reason {
    #[error("no such valid transaction")]
    NoTransaction,
    #[error("another identity signed the transaction")]
    OtherSigner,
    #[error("{0}")]
    NotGranted(#[from] NotGranted),
    #[error("nothing is stored for this reader")]
    Nothing,
    #[error("the transaction was used before")]
    Used,
    #[error("too many shares in a day")]
    Quota,
    #[error("the vault failed: {0}")]
    Failed(#[from] Error),
}

// === impl Reason ===

impl Reason {
    /// The word in the row; none for what tells nothing of the reader.
    fn word(&self) -> Option<&'static str> {
        Some(match self {
            Self::NoTransaction => "no-transaction",
            Self::OtherSigner => "other-signer",
            Self::NotGranted(NotGranted::Malformed) => "malformed",
            Self::NotGranted(NotGranted::Denied) => "denied",
            Self::NotGranted(NotGranted::Other) => "other-access",
            Self::NotGranted(NotGranted::Expired) => "expired",
            Self::NotGranted(NotGranted::Withdrawn) => "withdrawn",
            Self::NotGranted(NotGranted::NoEmergency) => "no-emergency",
            Self::Used => "used",
            Self::Quota => "quota",
            Self::Nothing | Self::Failed(_) => return None,
        })
    }
}

// === impl Inner ===

impl Inner {
    /// Counts a refusal; the caller is told no more than that it is one.
    pub(crate) fn refuse(&self, asked: &Asked<'_>, reason: Reason) -> Error {
        if let Err(error) = self.count_refusal(asked, &reason) {
            return error;
        }
        match reason {
            Reason::Quota => Error::TooManyShares,
            Reason::Failed(error) => error,
            _ => Error::Denied,
        }
    }

    pub(crate) fn count_refusal(&self, asked: &Asked<'_>, reason: &Reason) -> Result<(), Error> {
        tracing::info!(%reason, "key not released");
        reason.word().map_or(Ok(()), |word| self.store.note_refusal(asked, word))
    }

    /// What was refused, to auditors and regulators.
    pub(crate) fn refusals(&self, signed: &SignedRequest) -> Result<RefusalsResponse, Error> {
        let caller: Verified<RefusalsHeader> = self.verify(signed)?;
        let RefusalsHeader { channel_id, after, .. } = caller.header;
        if !access::is_auditor(&self.state(&channel_id), &caller.key) {
            return Err(Error::Denied);
        }
        self.store.refusals_after(&channel_id, &after)
    }
}

// === impl Store ===

impl Store {
    fn note_refusal(&self, asked: &Asked<'_>, word: &str) -> Result<(), Error> {
        let of_caller = prefix(asked.channel, asked.now, asked.by);
        let row = |record: &str| format!("{of_caller}{record}/{word}");
        let _writing = self.writing();
        let mut key = row(asked.record.as_str());
        if !self.has(&key)? {
            let mut rows = 0;
            self.each(&of_caller, |_, _| {
                rows += 1;
                Ok(ControlFlow::Continue(()))
            })?;
            if rows >= REFUSALS_PER_CALLER {
                key = row(MORE);
            }
        }
        let count = self.db.get(&key)?.map_or(0, |count| seconds(&count));
        let mut batch = WriteBatch::default();
        batch.put(key, (count + 1).to_be_bytes());
        self.write(batch)
    }

    fn refusals_after(&self, channel: &str, after: &str) -> Result<RefusalsResponse, Error> {
        let all = format!("{PREFIX}{channel}/");
        let from = if after.starts_with(&all) { after } else { &all };
        let mut answer = RefusalsResponse::default();
        self.each_from(&all, from, &mut |key, count| {
            if key == after {
                return Ok(ControlFlow::Continue(()));
            }
            if answer.refusals.len() == BATCH_KEYS {
                return Ok(ControlFlow::Break(()));
            }
            answer.refusals.push(parse(&key[all.len()..], count).ok_or(Error::Damaged)?);
            answer.next = key.to_owned();
            Ok(ControlFlow::Continue(()))
        })?;
        if answer.refusals.len() < BATCH_KEYS {
            answer.next.clear();
        }
        Ok(answer)
    }

    /// Forgets what is older than refusals are kept, both by `now` and by the time that its channel has confirmed.
    pub(crate) fn forget_refusals(
        &self,
        now: i64,
        confirmed_time: impl Fn(&str) -> i64,
    ) -> Result<(), Error> {
        let is_over = |day: i64, time: i64| day < time.div_euclid(DAY) - REFUSALS_KEPT_DAYS;
        let mut batch = WriteBatch::default();
        self.each(PREFIX, |key, _| {
            let mut parts = key.split('/').skip(1);
            let channel = parts.next().unwrap_or_default();
            let day = parts.next().and_then(|day| day.parse::<i64>().ok());
            if day.is_some_and(|day| is_over(day, now) && is_over(day, confirmed_time(channel))) {
                batch.delete(key);
            }
            let full = batch.len() >= BATCH_KEYS; // the rest is for the next sweep
            Ok(if full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        self.write(batch)
    }
}

fn prefix(channel: &str, now: i64, by: &KeyHash) -> String {
    format!("{PREFIX}{channel}/{:08}/{by}/", now.div_euclid(DAY))
}

fn parse(row: &str, count: &[u8]) -> Option<Refusal> {
    let mut parts = row.split('/');
    let mut part = || parts.next().map(str::to_owned);
    Some(Refusal {
        day: part()?.parse().ok()?,
        reader: part()?,
        record_id: part()?,
        reason: part()?,
        count: u64::try_from(seconds(count)).ok()?,
    })
}

#[cfg(test)]
mod tests {
    use carecord_health::ids::{Id, Kid};

    use super::*;

    #[test]
    fn refusals_are_counted_by_day_caller_record_and_reason_and_are_bounded() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(dir.path(), 0).unwrap();
        let (by, kid) = (KeyHash::new("a".repeat(64)).unwrap(), Kid::new("b".repeat(32)).unwrap());
        let refuse = |record: usize, now, word| {
            let record = Id::new(format!("{record:032x}")).unwrap();
            let asked = Asked {
                channel: "care",
                record: &record,
                recipient: &kid,
                tx_id: "t",
                by: &by,
                now,
            };
            store.note_refusal(&asked, word).unwrap();
        };
        refuse(1, 5, "denied");
        refuse(1, 6, "denied");
        refuse(1, 6, "quota");
        refuse(1, DAY, "denied");
        let all = store.refusals_after("care", "").unwrap().refusals;
        let counts: Vec<_> = all.iter().map(|one| (one.day, &*one.reason, one.count)).collect();
        assert_eq!(counts, [(0, "denied", 2), (0, "quota", 1), (1, "denied", 1)]);

        for record in 2..REFUSALS_PER_CALLER + 10 {
            refuse(record, DAY, "denied");
        }
        let first = store.refusals_after("care", "").unwrap();
        let rest = store.refusals_after("care", &first.next).unwrap();
        let all: Vec<_> = first.refusals.iter().chain(&rest.refusals).collect();
        let of_day = all.iter().filter(|one| one.day == 1);
        assert_eq!(of_day.clone().count(), REFUSALS_PER_CALLER + 1);
        assert_eq!(of_day.map(|one| one.count).sum::<u64>(), REFUSALS_PER_CALLER as u64 + 9);

        let later = DAY * (REFUSALS_KEPT_DAYS + 1);
        store.forget_refusals(later, |_| DAY).unwrap();
        let kept = store.refusals_after("care", "").unwrap();
        assert_eq!(kept.refusals, first.refusals, "only the clock says that years have passed");
        store.forget_refusals(later, |channel| if channel == "care" { later } else { 0 }).unwrap();
        assert!(store.refusals_after("care", "").unwrap().refusals.iter().all(|one| one.day == 1));
    }
}
