//! Checks of the ciphertexts that this vault keeps: the routine read-back, and an operator's check of all.

use std::path::Path;
use std::time::Duration;

use carecord_comm::vault::maintenance_server::Maintenance;
use carecord_database::{Access, Database};
use carecord_health::ids::Id;
use carecord_proto::carecord::vault::{
    ContentFault, LossesResponse, SignedRequest, VerifyHeader, VerifyResponse,
};
use rocksdb::Options;
use tokio::time::Instant;
use tonic::{Request, Response, Status};

use crate::caller::Verified;
use crate::copies::{self, Kept};
use crate::limits::{
    READ_BACK_BYTES, READ_BACK_CONTENTS, READ_BACK_STEPS, VERIFIED_BYTES_PER_ANSWER,
    VERIFIED_FAULTS_PER_ANSWER,
};
use crate::losses::Part;
use crate::missing::Reason;
use crate::requests::{id, unless_empty};
use crate::scheduler::{Job, Next};
use crate::service::Inner;
use crate::{Error, VaultService, contents};

/// An operator's check goes through the vault's database, and then through the ledger. Cursors of the second part begin with this.
const LEDGER_CURSOR: &str = "ledger/";
/// After this time a page ends early, so that it is answered before the client's timeout.
const FETCHING_PER_ANSWER: Duration = Duration::from_secs(5);

/// Reads all contents in turn and replaces damaged ones. Until damage is found, a record has one copy less than anybody knows.
pub(crate) struct ReadBack {
    vault: VaultService,
    pause: Duration,
    is_on_disk: bool,
    /// The key of the last content that was read.
    after: String,
}

impl ReadBack {
    pub(crate) fn new(vault: VaultService, pause: Duration) -> Self {
        let is_on_disk = !matches!(vault.0.contents.free_bytes(), Ok(None));
        Self { vault, pause, is_on_disk, after: String::new() }
    }

    /// An object store guards its own data and charges for reads, so it gets one step for each pause.
    pub(crate) fn interval(&self) -> Duration {
        if self.is_on_disk { self.pause / READ_BACK_STEPS } else { self.pause }
    }
}

impl Job for ReadBack {
    async fn step(&mut self) -> Next {
        let vault = &self.vault;
        let page = vault.0.store.kept_in_turn(&self.after).unwrap_or_default();
        let mut bytes = 0;
        for kept in page.iter().take(READ_BACK_CONTENTS) {
            if vault.0.is_content_erased(kept) {
                vault.sweep_soon();
            } else if !vault.0.is_damaged(&kept.cid) {
                // A known damage has its own, slower repetition.
                vault.check_content(kept, true).await;
            }
            self.after = kept.key();
            bytes += kept.size;
            if bytes >= READ_BACK_BYTES {
                break;
            }
        }
        // One large content uses up several steps.
        let steps = u32::try_from(bytes / READ_BACK_BYTES).unwrap_or(u32::MAX);
        Next::routine(self.interval() + self.pause / READ_BACK_STEPS * steps.saturating_sub(1))
    }
}

#[tonic::async_trait]
impl Maintenance for VaultService {
    async fn verify(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<VerifyResponse>, Status> {
        let signed = request.into_inner();
        let caller: Verified<VerifyHeader> = self.blocking(move |it| it.verify(&signed)).await?;
        self.0.require_own_operator(&caller)?;
        let header = caller.header;
        let answer = match header.cursor.strip_prefix(LEDGER_CURSOR) {
            Some(after) => {
                self.verify_ledger(&header.channel_id, unless_empty(after.to_owned(), id)?).await
            }
            None => self.verify_kept(&header).await,
        };
        answer.map(Response::new)
    }

    async fn losses(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<LossesResponse>, Status> {
        self.answer_losses(request.into_inner()).await.map(Response::new)
    }
}

impl VaultService {
    /// Reads the next ciphertexts that the vault's database lists.
    async fn verify_kept(&self, header: &VerifyHeader) -> Result<VerifyResponse, Status> {
        let cursor = header.cursor.clone();
        let page = self.blocking(move |inner| inner.page_to_verify(&cursor)).await?;
        let mut answer =
            VerifyResponse { cursor: LEDGER_CURSOR.to_owned(), ..VerifyResponse::default() };
        for kept in page {
            answer.cursor = kept.key();
            if kept.channel != header.channel_id {
                continue;
            }
            let fault = self.check_content(&kept, header.repair).await;
            answer.faults.extend(fault);
            answer.contents += 1;
            answer.bytes += kept.size;
            if answer.bytes >= VERIFIED_BYTES_PER_ANSWER
                || answer.faults.len() >= VERIFIED_FAULTS_PER_ANSWER
            {
                break;
            }
        }
        Ok(answer)
    }

    /// Finds the ciphertexts of the ledger's next records that the database does not list, as after the loss of the vault.
    ///
    /// Each is fetched first, because the copy of a new record may be on its way.
    async fn verify_ledger(
        &self,
        channel: &str,
        after: Option<Id>,
    ) -> Result<VerifyResponse, Status> {
        let name = channel.to_owned();
        let records = self.blocking(move |it| it.records_after(&name, after.as_ref())).await?;
        let (mut answer, begun) = (VerifyResponse::default(), Instant::now());
        for record in records {
            answer.cursor = format!("{LEDGER_CURSOR}{record}");
            let name = channel.to_owned();
            for kept in self.blocking(move |it| it.unlisted_contents(&name, &record)).await? {
                let fetched = self.fetch(&kept, Reason::Named).await;
                if fetched.is_ok() || self.0.is_erased(channel, &kept.record) {
                    continue;
                }
                answer.faults.push(ContentFault {
                    cid: kept.cid.to_string(),
                    missing: true,
                    repaired: false,
                    reason: "no other vault that answers has a copy".to_owned(),
                });
            }
            if begun.elapsed() >= FETCHING_PER_ANSWER {
                break;
            }
        }
        Ok(answer)
    }

    /// Reads a whole ciphertext, and returns what was wrong with it. An acknowledged loss is not a fault.
    pub(crate) async fn check_content(&self, kept: &Kept, repairs: bool) -> Option<ContentFault> {
        let row = kept.clone();
        let read = self.blocking(move |inner| {
            if inner.store.is_acknowledged(&row) {
                return Ok(None);
            }
            // It may have been erased or moved since it was listed.
            Ok(inner.contents.verify(row.cid.as_str()).err().filter(|_| inner.still_keeps(&row)))
        });
        let error = read.await.unwrap_or(Some(Error::Damaged));
        self.0.note_damage(&kept.cid, error.is_some());
        let error = error?;
        let (cid, missing) = (kept.cid.to_string(), matches!(error, Error::NoContent));
        let mut fault = ContentFault { cid, missing, ..ContentFault::default() };
        if repairs {
            match self.fetch(kept, Reason::Damaged).await {
                Ok(()) => fault.repaired = true,
                Err(unsupplied) => {
                    fault.reason = unsupplied.reason;
                    if unsupplied.is_lost {
                        self.0.agenda.add_short(&kept.channel, &kept.record);
                    }
                }
            }
        }
        self.0.note_damage(&kept.cid, !fault.repaired);
        let ContentFault { cid, repaired, reason, .. } = &fault;
        tracing::warn!(%cid, %error, %repaired, %reason, "a ciphertext failed verification");
        Some(fault)
    }
}

impl Inner {
    fn page_to_verify(&self, cursor: &str) -> Result<Vec<Kept>, Error> {
        if cursor.is_empty() {
            // New records still count as uploads until the next sweep.
            self.settle_all()?;
        }
        self.store.kept_after(cursor)
    }

    fn unlisted_contents(&self, channel: &str, record: &Id) -> Result<Vec<Kept>, Error> {
        let mut absent = self.absent_contents(channel, record)?;
        absent.retain(|it| !self.store.has(&it.key()).unwrap_or(false));
        absent.retain(|kept| !self.store.is_acknowledged(kept));
        Ok(absent)
    }
}

pub(crate) fn open_to_read(database: &Path) -> Result<Database, Error> {
    // RocksDB creates a missing directory even to read it, and that may be on an empty mount point.
    database.metadata().map_err(Error::disk(database))?;
    Ok(carecord_database::open(database, Options::default(), Vec::new(), Access::ReadOnly)?)
}

/// How many ciphertexts the database of a stopped vault lists that are not in its directory `contents`. No file is changed.
pub fn count_missing_files(database: &Path, contents: &Path) -> Result<u64, Error> {
    let db = open_to_read(database)?;
    let mut missing = 0;
    for row in db.prefix_iterator(copies::PREFIX) {
        let (key, value) = row?;
        let Some(kept) = Kept::parse(&String::from_utf8_lossy(&key), &value) else { break };
        if !contents.join(contents::name(kept.cid.as_str())?).exists() {
            missing += u64::from(db.get(Part::content(&kept).key(&kept.channel))?.is_none());
        }
    }
    Ok(missing)
}
