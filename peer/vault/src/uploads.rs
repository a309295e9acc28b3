//! Uploads: room is reserved before the first byte, and a content counts against its sender until a record names it.

use carecord_health::access;
use carecord_health::ids::ContentId;
use carecord_health::telemetry::vaults;
use carecord_proto::carecord::vault::{
    Custody, GetHeader, PutHeader, PutResponse, SignedRequest, receipt::What,
};
use rocksdb::WriteBatch;
use tokio::time::Instant;

use crate::Error;
use crate::caller::Verified;
use crate::claims::{Claim, Room};
use crate::contents::{self, Incoming};
use crate::copies::Kept;
use crate::limits::{CONTENT_BYTES_MAX, SETTLE_PAUSE};
use crate::missing::{Reason, Wanted};
use crate::outgoing::Outgoing;
use crate::receipts::hash;
use crate::requests::id;
use crate::service::Inner;
use crate::transfers::Place;

/// An upload under way: what it is for, and what it holds until it ends.
pub(crate) struct Upload {
    claim: Claim,
    /// What the receipt is for.
    request: SignedRequest,
    /// From another vault: the ledger names it already.
    is_copy: bool,
    is_from_peer: bool,
    _room: Option<Room>,
    _place: Place,
}

impl Upload {
    /// The content, if a client sends it.
    pub(crate) fn of_client(&self) -> Option<Kept> {
        (!self.is_from_peer).then(|| Kept::of(&self.claim))
    }
}

// === impl Inner ===

impl Inner {
    pub(crate) fn begin_put(&self, signed: &SignedRequest) -> Result<(Incoming, Upload), Error> {
        let caller: Verified<PutHeader> = self.verify(signed)?;
        let is_from_peer = caller.is_peer;
        if !is_from_peer && !self.is_registrar(&caller.header.channel_id, &caller) {
            self.may_store(&caller.header.channel_id, &caller)?;
        }
        let once = caller.once();
        let place = self.transfers.enter(&caller.msp_id, &caller.key)?;
        let claim = claim_of(caller, self.now())?;
        let is_copy = is_from_peer && self.is_named_copy(&claim)?;
        self.check_disk(claim.size)?;
        let room = if is_copy { None } else { Some(self.room_for(&claim)?) };
        let incoming = self.contents.begin(claim.cid.as_str(), claim.size)?;
        let mut batch = WriteBatch::default();
        let mut writing = self.store.writing();
        writing.admit(&self.store, &once, self.now(), &mut batch)?;
        // The row that notes the upload syncs this one too. Without such a row, a replay would find nothing to change.
        self.store.write_lazily(batch)?;
        drop(writing);
        let request = signed.clone();
        Ok((incoming, Upload { claim, request, is_copy, is_from_peer, _room: room, _place: place }))
    }

    pub(crate) fn finish_put(
        &self,
        incoming: Incoming,
        upload: &Upload,
    ) -> Result<PutResponse, Error> {
        let whole = incoming.finish()?;
        let root = whole.root();
        let claim = &upload.claim;
        if upload.is_copy {
            if !self.admit(&copy_of(claim), Some(whole))? {
                return Err(Error::Denied); // erased or moved since it began
            }
        } else {
            let is_there = self.contents.has(claim.cid.as_str())?;
            // For what lies here without a note of what names it, none begins now: it was kept before there were notes.
            let is_old = || is_there && !self.store.is_kept(&claim.cid).unwrap_or(true);
            self.store.keep(claim, is_old, || whole.place())?;
            self.tell_usage();
        }
        let custody = Custody {
            cid: claim.cid.to_string(),
            size: claim.size,
            root: root.to_vec().into(),
            record_id: claim.record.to_string(),
            version: claim.version,
        };
        let receipt =
            self.receipt(&claim.channel, Some(&hash(&upload.request)), What::Custody(custody))?;
        Ok(PutResponse { cid: claim.cid.to_string(), size: claim.size, receipt: Some(receipt) })
    }

    /// Whether this vault's own ledger names what another vault sends. If not, it counts against that peer's quota, and expires
    /// like any upload. Fails if the copy is not wanted here.
    fn is_named_copy(&self, claim: &Claim) -> Result<bool, Error> {
        if self.is_away(&claim.channel, &claim.record) || self.is_content_erased(&Kept::of(claim)) {
            return Err(Error::Denied);
        }
        let is_named = is_named(self, claim);
        if !(is_named && self.holds(&claim.cid)) {
            return Ok(is_named);
        }
        // Here already, perhaps from when no record named it: from now on its copies are looked after.
        let is_wanted = self.admit(&copy_of(claim), None)?;
        Err(if is_wanted { Error::Held } else { Error::Denied })
    }

    /// Registered people fetch contents, and other vaults do.
    pub(crate) fn may_fetch<H>(&self, channel: &str, caller: &Verified<H>) -> Result<(), Error> {
        if caller.is_peer { Ok(()) } else { self.may_store(channel, caller) }
    }

    pub(crate) fn open_content(&self, signed: &SignedRequest) -> Result<(Outgoing, Place), Error> {
        let caller: Verified<GetHeader> = self.verify(signed)?;
        if !self.is_attachment_for_registrar(&caller)? {
            self.may_fetch(&caller.header.channel_id, &caller)?;
        }
        let place = self.transfers.enter(&caller.msp_id, &caller.key)?;
        let GetHeader { cid, offset, length, .. } = caller.header;
        let opened = self.contents.stored(&cid).and_then(|it| Outgoing::new(&it, offset, length));
        if !matches!(opened, Ok(_) | Err(Error::OutOfRange)) && !caller.is_peer {
            self.suspect(&cid);
        }
        Ok((opened?.read_by_client(!caller.is_peer), place))
    }

    /// Refuses what would leave less of the disk free than the reserve.
    pub(crate) fn check_disk(&self, bytes: u64) -> Result<(), Error> {
        if self.is_disk_low(bytes)? {
            tracing::warn!("the vault refuses writes: the disk has no more free than its reserve");
            return Err(Error::DiskLow);
        }
        Ok(())
    }

    pub(crate) fn is_disk_low(&self, bytes: u64) -> Result<bool, Error> {
        let coming = self.store.usage.lock().coming_bytes();
        let (free, wanted) = match self.contents.free_bytes()? {
            Some(free) => (free, bytes.saturating_add(coming)),
            None => (contents::free_bytes(self.store.db.path())?, 0), // wraps lie here all the same
        };
        Ok(free < wanted.saturating_add(self.limits.free_bytes))
    }

    /// Room for the content; who has none left may have had records committed meanwhile.
    fn room_for(&self, claim: &Claim) -> Result<Room, Error> {
        match self.store.reserve(claim, &self.limits) {
            Err(Error::Quota) if self.may_settle() => {
                self.settle_all()?;
                self.store.reserve(claim, &self.limits)
            }
            answer => answer,
        }
    }

    fn may_settle(&self) -> bool {
        let mut settled = self.settled.lock();
        let may = settled.is_none_or(|last| last.elapsed() >= SETTLE_PAUSE);
        if may {
            *settled = Some(Instant::now());
        }
        may
    }
}

fn copy_of(claim: &Claim) -> Wanted {
    Wanted { kept: Kept::of(claim), reason: Reason::Named }
}

fn claim_of(caller: Verified<PutHeader>, now: i64) -> Result<Claim, Error> {
    let PutHeader { channel_id, cid, size, record_id, version, .. } = caller.header;
    if size > CONTENT_BYTES_MAX {
        return Err(Error::TooLarge { max: CONTENT_BYTES_MAX });
    }
    if version == 0 {
        return Err(Error::Malformed("versions begin with 1"));
    }
    Ok(Claim {
        cid: ContentId::new(cid).ok_or(Error::Malformed("content id"))?,
        caller: caller.key,
        channel: channel_id,
        record: id(record_id)?,
        version,
        size,
        at: now,
        msp_id: caller.msp_id,
    })
}

/// Whether the ledger names the claimed content.
pub(crate) fn is_named(inner: &Inner, claim: &Claim) -> bool {
    let state = inner.state(&claim.channel);
    access::names_content(&state, &claim.record, claim.version, &claim.cid)
        || vaults::anchored(&state, &claim.record, claim.version).is_some_and(|it| it == claim.cid)
}
