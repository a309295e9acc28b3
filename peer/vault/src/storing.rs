//! What may be stored: wraps of a committed record's data keys, this vault's share of each, for keys that the ledger knows.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::access::{self, Committed, Passing};
use carecord_health::ids::{Id, KeyHash, Kid, MspId};
use carecord_proto::carecord::vault::{PutWrapsHeader, SignedRequest, Wrap};

use crate::Error;
use crate::caller::Verified;
use crate::limits::{WRAP_LENGTHS, WRAPS_PER_REQUEST};
use crate::once::Once;
use crate::requests::{id, kid, unless_empty};
use crate::service::Inner;
use crate::wraps::{Mark, Named, Storing};

/// A wrap, or a share of one, and whose key it is for.
type Offered = (Id, Named);

/// Who wants to store wraps of which record.
struct Offer<'a> {
    state: &'a dyn Committed,
    record: &'a Id,
    by: &'a KeyHash,
    /// A referral, or a records office's request.
    referral: Option<&'a Id>,
    now: i64,
}

// === impl Inner ===

impl Inner {
    pub(crate) fn put_wraps(&self, signed: &SignedRequest) -> Result<(), Error> {
        let caller: Verified<PutWrapsHeader> = self.verify(signed)?;
        let once = caller.once();
        let PutWrapsHeader { channel_id, record_id, wraps, referral_id, .. } = caller.header;
        if wraps.len() > WRAPS_PER_REQUEST {
            return Err(Error::TooManyWraps);
        }
        let (record, referral) = (id(record_id)?, unless_empty(referral_id, id)?);
        let wraps = BTreeMap::from([(record.clone(), wraps)]);
        self.store_wraps(&channel_id, wraps, referral.as_ref(), &once)?;
        self.settle_pending(&channel_id, &record, &once.caller)?;
        // The record is committed, so its content counts against nobody any more.
        match access::current_content(&self.state(&channel_id), &record) {
            Some(cid) => self.settle_confirmed(&cid),
            None => Ok(()),
        }
    }

    /// Stores wraps of some records, all or none.
    pub(crate) fn store_wraps(
        &self,
        channel: &str,
        by_record: BTreeMap<Id, Vec<Wrap>>,
        referral: Option<&Id>,
        once: &Once,
    ) -> Result<(), Error> {
        let (state, own, by) = (self.state(channel), self.organisation()?, &once.caller);
        let mut checked = BTreeMap::new();
        for (record, wraps) in by_record {
            let wraps = wraps.into_iter().map(offered).collect::<Result<Vec<_>, _>>()?;
            Offer { state: &state, record: &record, by, referral, now: self.now() }
                .check(&wraps, &own)?;
            let wraps: Vec<Named> = wraps.into_iter().map(|(_, named)| named).collect();
            let by_owner = access::may_delete_wraps(&state, &record, by);
            let mark = Mark { written: once.at.to_nanos(), ..Mark::of_client(by_owner) };
            checked.insert(record, (wraps, mark));
        }
        self.check_disk(0)?;
        // Only the owner may replace a wrap that is there: nobody else can take a reader's key away.
        let may_replace = |record: &Id, data_key: &Id, recipient: &Kid| {
            let (_, Mark { by_owner, .. }) = checked[record];
            if by_owner {
                let is_in_custody = access::custody_keys(&state, record).contains(recipient);
                return Ok(
                    !is_in_custody && !self.is_last_held((channel, record), data_key, recipient)?
                );
            }
            // The author replaces what somebody else stored under the data key before it was committed.
            let note = self.store.note(channel, record, data_key)?.filter(|_| referral.is_none());
            Ok(note.is_some_and(|it| {
                !access::may_put_wraps_at(&state, record, data_key, &it.caller, self.now())
            }))
        };
        let all = checked.iter().map(|(record, (wraps, mark))| Storing {
            record,
            wraps,
            mark: mark.clone(),
        });
        self.store.put(
            channel,
            &Vec::from_iter(all),
            &may_replace,
            (once, self.now()),
            &self.limits,
        )
    }

    /// Whether a legal hold keeps this wrap: there is none to an earlier key of the owner's, from which it could be made again.
    fn is_last_held(
        &self,
        (channel, record): (&str, &Id),
        data_key: &Id,
        recipient: &Kid,
    ) -> Result<bool, Error> {
        let held = access::held_keys(&self.ranged(channel), record, self.now());
        let Some(at) = held.iter().position(|kid| kid == recipient) else { return Ok(false) };
        for earlier in &held[at + 1..] {
            if self.store.get(channel, record, data_key, earlier)?.is_some() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Whose vault this is.
    pub(crate) fn organisation(&self) -> Result<MspId, Error> {
        MspId::new(self.ledger.signer().msp_id()).ok_or(Error::Malformed("own MSP id"))
    }
}

// === impl Offer ===

impl Offer<'_> {
    /// All wraps or none: the caller's right to store them, their receivers' keys, and whether they are for this vault.
    fn check(&self, wraps: &[Offered], own: &MspId) -> Result<(), Error> {
        if !self.may_put(wraps) {
            return Err(Error::Denied);
        }
        let is_registered = |(to, (_, kid, _)): &Offered| {
            access::is_registered_key(self.state, to, kid)
                || access::is_custodian(self.state, self.record, own, (to, kid))
        };
        if !wraps.iter().all(is_registered) {
            return Err(Error::NotRegistered);
        }
        let share = access::share_kept(self.state, self.record, own);
        if wraps.iter().any(|(_, (.., wrap))| Some(wrap.share) != share) {
            return Err(Error::OtherShare);
        }
        Ok(())
    }

    fn may_put(&self, wraps: &[Offered]) -> bool {
        let Self { state, record, by, referral, now } = *self;
        if let Some(referral) = referral {
            return wraps.iter().all(|(to, (data_key, ..))| {
                access::may_pass_on(state, &Passing { referral, record, data_key, to, now }, by)
                    || access::may_restore(state, referral, (record, data_key), by, now)
            });
        }
        let data_keys: BTreeSet<&Id> = wraps.iter().map(|(_, (data_key, ..))| data_key).collect();
        data_keys.into_iter().all(|id| access::may_put_wraps_at(state, record, id, by, now))
    }
}

/// What a reader could open, with its names.
pub(crate) fn offered(wrap: Wrap) -> Result<Offered, Error> {
    let is_one = |(suite, enc, ciphertext): &(u32, usize, usize)| {
        (wrap.suite, wrap.enc.len(), wrap.ciphertext.len()) == (*suite, *enc, *ciphertext)
    };
    if !WRAP_LENGTHS.iter().any(is_one) {
        return Err(Error::NoWrap);
    }
    let to = id(wrap.recipient_id.clone())?;
    let (data_key, recipient) = (id(wrap.data_key_id.clone())?, kid(wrap.recipient_kid.clone())?);
    Ok((to, (data_key, recipient, wrap)))
}
