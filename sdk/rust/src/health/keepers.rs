//! A record's data key at its keepers: of each wrap, each of three organisations' vaults has one share, and any two open it.
//!
//! One vault may be away or have lost everything: what needs the keepers succeeds with all but one. The owner's client sees
//! what a vault lacks when it opens a record, and stores it again.

use std::collections::BTreeSet;

use carecord_health::ids::{Id, MspId};
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::Wrap;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};

use super::Person;
use super::chart::SealTo;
use super::protection::Stored;
use super::quorum::{LAST_PATIENCE, beside, enough};
use super::records::binding;
use crate::Error;
use crate::effect::{aside, persist};
use crate::health::calls;
use crate::seal::DataKey;
use crate::wrap::{self, NEEDED};

/// By what right wraps are stored, and which transaction the vaults' peers must know first.
#[derive(Clone, Copy)]
pub(super) struct Under<'a> {
    pub(super) tx_id: &'a str,
    /// Empty for owner and author.
    pub(super) referral: &'a str,
}

/// What the keepers said to a request for one's own wrap.
#[derive(Default)]
struct Answers<'a> {
    shares: Vec<(&'a MspId, Wrap)>,
    /// Those that have nothing for the reader.
    without: Vec<&'a MspId>,
    failure: Option<Error>,
}

impl Person {
    /// Stores wraps of a record's data key in its keepers' vaults: of each whole one every keeper gets a share, and what is a
    /// share already goes to the keeper of that number.
    pub(super) async fn store_wraps(
        &self,
        (record, key): (&Record, &DataKey),
        wraps: &[Wrap],
        under: Under<'_>,
        stored: Stored,
    ) -> Result<(), Error> {
        let all: BTreeSet<&MspId> = record.keepers.iter().collect();
        let needed = record.keepers.len().min(NEEDED.into());
        let me = self.at(&record.owner).await?;
        let copied = me.protect_content(record, under.tx_id, stored).boxed().shared();
        let storing = me.store_at((record, key), wraps, under, &all, needed);
        let confirmed = beside(storing, copied.clone()).await?;
        // A holder that has not confirmed its shares may never answer.
        let is_copied =
            record.keepers.first().is_some_and(|it| confirmed.contains(&it)) && copied.await;
        let stored = if is_copied { Stored::Shares } else { stored };
        let readers = Vec::from_iter(wraps.iter().map(|wrap| wrap.recipient_kid.clone()));
        Box::pin(me.protect(std::slice::from_ref(record), &readers, &confirmed, stored)).await
    }

    /// Returns the holders that have confirmed.
    async fn store_at<'a>(
        &self,
        (record, key): (&'a Record, &DataKey),
        wraps: &[Wrap],
        under: Under<'_>,
        at: &BTreeSet<&MspId>,
        needed: usize,
    ) -> Result<Vec<&'a MspId>, Error> {
        let me = &*self.at(&record.owner).await?;
        let count = record.keepers.len();
        let shares = |wrap: &Wrap| match wrap.share {
            0 => wrap::in_shares(wrap, key, count),
            _ => vec![wrap.clone()],
        };
        let shares: Vec<Wrap> = wraps.iter().flat_map(shares).collect();
        let store = |(place, keeper)| {
            let number = if count == 1 { 0 } else { place as u32 + 1 };
            let shares = shares.iter().filter(|wrap| wrap.share == number).cloned().collect();
            async move {
                let vault = me.vault(keeper)?.after(under.tx_id);
                vault.put_wraps(record.id.as_str(), shares, under.referral).await
            }
        };
        let keepers = record.keepers.iter().enumerate().filter(|(_, keeper)| at.contains(keeper));
        let calls = keepers.map(|(place, keeper)| (keeper, store((place, keeper)))).collect();
        Ok(enough(calls, |done| done.len() >= needed).await?.into_keys().collect())
    }

    /// The data key that the keepers release for a committed access: of the first two that agree.
    pub(super) async fn released(&self, record: &Record, tx_id: &str) -> Result<DataKey, Error> {
        let me = &*self.at(&record.owner).await?;
        let ask = |keeper| async move {
            let answer = async {
                let (id, kid) = (record.id.as_str(), me.kid());
                me.vault(keeper)?.after(tx_id).release_wrap(id, kid.as_str(), tx_id).await
            };
            (keeper, answer.await)
        };
        let mut asked: FuturesUnordered<_> = record.keepers.iter().map(ask).collect();
        let mut answers = Answers::default();
        while let Some((keeper, answer)) = asked.next().await {
            // After a key recovery the vaults release what was wrapped to the lost key.
            if answer.as_ref().is_ok_and(|share| !me.holds_key_of(share)) {
                answers.without.push(keeper);
                continue;
            }
            answers.add(keeper, answer);
            let Some(key) = me.joined(record, &answers) else { continue };
            if me.id == record.owner {
                // Only the owner can mend everybody's wraps, so only the owner waits for the last answer.
                let rest = async {
                    while let Some((keeper, answer)) = asked.next().await {
                        answers.add(keeper, answer);
                    }
                };
                let _ = tokio::time::timeout(LAST_PATIENCE, rest).await;
                me.mend((record, &key), &answers, tx_id).await;
            }
            return Ok(key);
        }
        me.check_key_is_possible(record, &answers)?;
        let apart = Error::Untrusted(
            "what the vaults released does not fit together; let the owner open it",
        );
        Err(answers.failure.unwrap_or(apart))
    }

    /// The data key from what the keepers released for a batch: a share from each that has one, `None` from each that has none.
    ///
    /// `Ok(None)` if that neither makes a key nor rules one out. An owner repairs missing and wrong shares, as in [`Self::released`].
    pub(super) async fn key_from(
        &self,
        record: &Record,
        released: Vec<(&MspId, Option<Wrap>)>,
        tx_id: &str,
    ) -> Result<Option<DataKey>, Error> {
        let (mut answers, mut key) = (Answers::default(), None);
        for (keeper, share) in released {
            match share.filter(|share| self.holds_key_of(share)) {
                Some(share) => {
                    answers.shares.push((keeper, share));
                    key = key.or_else(|| self.joined(record, &answers));
                }
                None => answers.without.push(keeper),
            }
        }
        match &key {
            Some(key) if self.id == record.owner => {
                Box::pin(self.mend((record, key), &answers, tx_id)).await;
            }
            Some(_) => {}
            None => self.check_key_is_possible(record, &answers)?,
        }
        Ok(key)
    }

    fn check_key_is_possible(&self, record: &Record, answers: &Answers<'_>) -> Result<(), Error> {
        let removed = record.keepers.iter().filter(|it| !self.peers.contains_key(it.as_str()));
        match answers.rule_out_a_key(record.keepers.len(), removed.count()) {
            true => Err(Error::NoKey { record: record.id.clone() }),
            false => Ok(()),
        }
    }

    /// The data key, if the newest answer makes it with one of the others, or is the whole.
    fn joined(&self, record: &Record, answers: &Answers<'_>) -> Option<DataKey> {
        let ((_, newest), others) = answers.shares.split_last()?;
        let open = |wrap: &Wrap| self.unwrapped(record, wrap);
        match record.keepers.len() {
            1 => open(newest),
            _ => others.iter().find_map(|(_, other)| open(&wrap::join(other, newest).ok()?)),
        }
    }

    /// Whether a share is for the caller's present key, or for the previous one if the caller still has it.
    fn holds_key_of(&self, share: &Wrap) -> bool {
        let mut keys = std::iter::once(&self.encryption).chain(&self.former);
        keys.any(|key| {
            carecord_health::keys::kid(wrap::SUITE, key.public()).as_str() == share.recipient_kid
        })
    }

    /// The data key in a whole wrap to the caller's present key, or to the one before.
    pub(super) fn unwrapped(&self, record: &Record, wrap: &Wrap) -> Option<DataKey> {
        let mut keys = std::iter::once(&self.encryption).chain(&self.former);
        keys.find_map(|key| wrap::unwrap(wrap, binding(record), key).ok())
    }

    /// Stores every reader's wraps again where the caller's own share is missing or wrong; a failure leaves it to the next time.
    async fn mend(&self, (record, key): (&Record, &DataKey), answers: &Answers<'_>, tx_id: &str) {
        let own = self.own_key().wrap(record, key);
        let is_right = |share: &Wrap, own: &Wrap| {
            let original = wrap::in_shares(own, key, record.keepers.len());
            // A refreshed share differs from the original, and still gives the wrap with another one.
            let mut joined = answers.shares.iter().filter_map(|(_, it)| wrap::join(share, it).ok());
            original.iter().any(|it| it.ciphertext == share.ciphertext)
                || joined.any(|it| it.ciphertext == own.ciphertext)
        };
        let is_wrong = |share: &Wrap| own.as_ref().is_ok_and(|own| !is_right(share, own));
        let wrong = answers.shares.iter().filter(|(_, share)| is_wrong(share));
        let at: BTreeSet<&MspId> =
            wrong.map(|(keeper, _)| *keeper).chain(answers.without.iter().copied()).collect();
        if !at.is_empty() {
            let purpose = Purpose::PatientRequest;
            let _ = aside(self.store_again((record, key), &at, tx_id, purpose)).await;
        }
    }

    /// The caller's present key.
    pub(super) fn own_key(&self) -> SealTo {
        SealTo {
            person: self.id.clone(),
            kid: self.kid(),
            public: self.encryption.public().to_vec(),
        }
    }

    /// Wraps the data key of a record to the caller's own key; `tx_id` is what the vaults' peers must know first.
    pub(super) async fn keep_key(
        &self,
        (record, key): (&Record, &DataKey),
        tx_id: &str,
    ) -> Result<(), Error> {
        let own = self.own_key().wrap(record, key)?;
        self.store_wraps((record, key), &[own], Under { tx_id, referral: "" }, Stored::Shares).await
    }

    async fn store_again(
        &self,
        (record, key): (&Record, &DataKey),
        at: &BTreeSet<&MspId>,
        tx_id: &str,
        purpose: Purpose,
    ) -> Result<(), Error> {
        self.check_keepers(record, purpose).await?;
        let readers = self.agreed_call(calls::consent::recipients_of(&record.id)).await?;
        let mut wraps = self.wraps((record, key), readers)?;
        wraps.extend(self.emergency_shares(record, key).await?);
        let under = Under { tx_id, referral: "" };
        self.store_at((record, key), &wraps, under, at, at.len()).await.map(drop)
    }

    /// Stores the wraps of one's own record again, for everyone who may read it now, in all vaults that keep them.
    ///
    /// For an owner whose vaults were restored from old backups, or an author who may read the record. What is there stays.
    pub async fn repair_wraps(&self, record: &Id, purpose: Purpose) -> Result<(), Error> {
        let access = self.open_to_share(record, purpose, "").await?;
        let me = &*self.at(&access.record.owner).await?;
        let at = access.record.keepers.iter().collect();
        let version = (&access.record, &access.key);
        persist(|| me.store_again(version, &at, &access.tx_id, purpose)).await
    }

    /// Refuses to store wraps where one lying peer would have them: two organisations' peers must name the same keepers.
    pub(super) async fn check_keepers(
        &self,
        record: &Record,
        purpose: Purpose,
    ) -> Result<(), Error> {
        let me = &*self.at(&record.owner).await?;

        Box::pin(me.check_is_original(record)).await?;
        let agreed = me.agreed_call(calls::records::get(&record.id, &purpose)).await?;
        match agreed.keepers == record.keepers {
            true => Ok(()),
            false => {
                Err(Error::Untrusted("a peer names other keepers of the record than others do"))
            }
        }
    }
}

// === impl Answers ===

impl<'a> Answers<'a> {
    /// Whether so many keepers have nothing for the reader that the others' shares cannot make a key. `removed` of the
    /// keepers have left the channel.
    fn rule_out_a_key(&self, keepers: usize, removed: usize) -> bool {
        let left = keepers.saturating_sub(self.without.len() + removed);
        !self.without.is_empty() && left < keepers.min(NEEDED.into())
    }

    fn add(&mut self, keeper: &'a MspId, answer: Result<Wrap, Error>) {
        match answer {
            Ok(share) => self.shares.push((keeper, share)),
            // A missing share must not hide the outage of the holder that has one.
            Err(error) if error.is_denied() => self.without.push(keeper),
            Err(error) => self.failure = Some(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_is_reported_although_another_holder_lacks_the_share() {
        let (org, mut answers) = (MspId::new("HospitalMSP").unwrap(), Answers::default());
        for status in
            [tonic::Status::unavailable("down"), tonic::Status::permission_denied("CR-VLT-031")]
        {
            answers.add(&org, Err(Error::gateway("vault", status)));
        }
        assert!(!answers.rule_out_a_key(3, 0) && !answers.failure.unwrap().is_denied());
    }

    #[test]
    fn a_reader_has_no_key_if_too_few_keepers_are_left_who_may_have_a_share() {
        let org = MspId::new("HospitalMSP").unwrap();
        for (keepers, without, removed, expected) in [
            (3, 3, 0, true),
            (3, 2, 0, true),
            (3, 1, 0, false),
            (3, 1, 1, true),
            (3, 0, 2, false),
            (2, 1, 0, true),
            (1, 1, 0, true),
        ] {
            let answers = Answers { without: vec![&org; without], ..Answers::default() };
            assert_eq!(
                answers.rule_out_a_key(keepers, removed),
                expected,
                "{without} of {keepers}"
            );
        }
    }
}
