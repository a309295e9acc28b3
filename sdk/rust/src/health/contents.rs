//! A record's content on its way to and from the vaults: whole, or piece by piece in constant memory.

use std::io::{self, Read, Seek};

use aws_lc_rs::hmac;
use carecord_comm::InTurn;
use carecord_health::ids::{Commitment, Id, MspId};
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use futures::FutureExt;

use super::accessing::Wanted;
use super::reading::FileWriter;
use super::records::binding;
use super::storing::Draft;
use super::{Person, Upload};
use crate::Error;
use crate::seal::{self, Binding, DataKey};
use crate::vault::{FAILOVERS_MAX, NamedBy, Sent, Vault, no_steady_replica};

pub(super) const OTHER_CONTENT: Error =
    Error::Untrusted("the content is not the one committed on the ledger");

/// What can be read twice.
pub(super) trait Rereadable: Read + Seek + Send {}

impl<T: Read + Seek + Send> Rereadable for T {}

/// Where a new content comes from.
pub(super) enum Source<'a> {
    Bytes(&'a [u8]),
    Reader(Box<dyn Rereadable>),
}

impl Person {
    /// Like [`Person::add_record`], in constant memory. The content is read twice from its start, and refused if it changes.
    ///
    /// Each call makes another record; [`Person::store_record`] can be repeated after an interruption.
    pub async fn add_large_record(
        &self,
        patient: &Id,
        content: impl Read + Seek + Send + 'static,
    ) -> Result<Record, Error> {
        let draft = Draft { upload: &Upload::new()?, patient, tags: &[], card: None };
        self.add_from(draft, &mut Source::Reader(Box::new(content))).await
    }

    /// Like [`Person::open_record`], in constant memory; answers the record and the transaction that tells of the access.
    ///
    /// What `sink` got counts only if this succeeds: the whole is held against the ledger at its end.
    pub async fn open_large_record(
        &self,
        record: &Id,
        purpose: Purpose,
        sink: impl io::Write,
    ) -> Result<(Record, String), Error> {
        let fetch = |record: Record, tx_id: String| async move {
            let me = &*self.where_permitted(&record).await?;
            match me.released(&record, &tx_id).await {
                Ok(key) => Ok((record, key, tx_id)),
                Err(error) => Err(me.or_lost(&record, error).await),
            }
        };
        let (record, key, tx_id) =
            self.with_permit(Wanted::to_read(record, purpose), fetch).await?;
        let mut file = FileWriter::new(sink, record.size);
        let me = &*self.where_permitted(&record).await?;
        match me.verified_content(&record, &key, &mut file).await {
            Ok(()) => file.finish().map(|()| (record, tx_id)).map_err(Error::File),
            Err(error) => Err(me.or_lost(&record, error).await),
        }
    }

    /// Decrypts a record into `sink`, and then compares it with the ledger's commitment.
    pub(super) async fn verified_content(
        &self,
        record: &Record,
        key: &DataKey,
        mut sink: impl io::Write,
    ) -> Result<(), Error> {
        let mut seen = committing(key);
        let take = |piece: &[u8]| {
            seen.update(piece);
            sink.write_all(piece)
        };
        Box::pin(self.stream_content(record, key, take)).await?;
        if committed(seen) == record.commitment { Ok(()) } else { Err(OTHER_CONTENT) }
    }

    /// Decrypts a record into `sink`. If a vault fails midway, another organisation's continues where it stopped.
    async fn stream_content(
        &self,
        record: &Record,
        key: &DataKey,
        mut sink: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> Result<(), Error> {
        let cid = record.cid.as_str();
        let has_it = |vault: Vault| async move { vault.bytes(cid, 0, 1).await.map(|_| vault) };
        let (mut org, mut vault) = self.at_a_copy(record, &[], has_it).await?;
        let (mut written, mut failed) = (0, Vec::new());
        loop {
            let from = written;
            let take = |piece: &[u8]| sink(piece).map(|()| written += piece.len() as u64);
            let rest =
                vault.get_part((cid, record.size), from..u64::MAX, key, binding(record), take);
            let error = match rest.await {
                done @ (Ok(()) | Err(Error::File(_))) => return done,
                Err(error) => error,
            };
            // A copy that is damaged at an earlier offset may be intact at this one.
            if written > from {
                failed.clear();
            }
            failed.push(org);
            (org, vault) = self.at_a_copy(record, &failed, has_it).await.map_err(|_| error)?;
        }
    }

    /// The ciphertext of a record.
    pub(super) async fn sealed(&self, record: &Record) -> Result<Vec<u8>, Error> {
        let get = |vault: Vault| async move { vault.get(record.cid.as_str()).await };
        Ok(self.at_a_copy(record, &[], get).await?.1)
    }

    /// Asks the vault of the record's organisation, and if that fails or is silent the others, of which some have a copy.
    pub(super) async fn at_a_copy<T, F: Future<Output = Result<T, Error>>>(
        &self,
        record: &Record,
        except: &[MspId],
        ask: impl Fn(Vault) -> F,
    ) -> Result<(MspId, T), Error> {
        let me = &*self.at(&record.owner).await?;
        let first = me.first_vault(record);
        let mut orgs = Vec::from_iter(me.lines_to(first).map(|lines| (first.clone(), lines)));
        for org in me.organisations()?.iter().filter(|org| *org != first) {
            orgs.push((org.clone(), me.lines_to(org)?));
        }
        orgs.retain(|(org, _)| !except.contains(org));
        let mut asking = InTurn::new((0..orgs.len()).map(|at| {
            let (org, presence) = &orgs[at];
            let answer = me.vault(org).map(&ask).map(Box::pin);
            let answer = async move { answer?.await };
            (answer.map(move |answer| (at, answer)), presence.silence())
        }));
        let mut failure = None;
        while let Some(answer) = asking.next().await {
            match answer {
                (0, Err(error)) => failure = Some(error),
                (at, Ok(answer)) => return Ok((orgs[at].0.clone(), answer)),
                _ => {}
            }
        }
        Err(failure.unwrap_or(Error::Answer("no vault is left to ask")))
    }
}

impl Source<'_> {
    /// Seals and stores it; answers what the ledger is to hold of it.
    pub(super) async fn store(
        &mut self,
        vault: &Vault,
        key: &DataKey,
        binding: Binding<'_>,
    ) -> Result<(Sent, Commitment), Error> {
        match self {
            Self::Bytes(content) => {
                let sealed = seal::seal(key, binding, content)?;
                let named_by = NamedBy { record_id: binding.record_id, version: binding.version };
                let cid = vault.put(&sealed, named_by).await?;
                Ok((Sent { cid, size: sealed.len() as u64 }, commitment(key, content)))
            }
            Self::Reader(reader) => {
                for _ in 0..=FAILOVERS_MAX {
                    reader.rewind().map_err(Error::File)?;
                    let inner = std::mem::replace(reader, Box::new(io::Cursor::new([0u8; 0])));
                    let content = Committing { inner, seen: committing(key), is_first: true };
                    let (sent, content) = vault.put_and_give_back(content, key, binding).await?;
                    *reader = content.inner;
                    if let Some(sent) = sent {
                        return Ok((sent, committed(content.seen)));
                    }
                }
                Err(no_steady_replica())
            }
        }
    }

    /// Its length in bytes.
    pub(super) fn len(&mut self) -> Result<u64, Error> {
        match self {
            Self::Bytes(content) => Ok(content.len() as u64),
            Self::Reader(reader) => reader.seek(io::SeekFrom::End(0)).map_err(Error::File),
        }
    }

    /// What the ledger would hold of it under this key.
    pub(super) fn commitment(&mut self, key: &DataKey) -> Result<Commitment, Error> {
        let reader = match self {
            Self::Bytes(content) => return Ok(commitment(key, content)),
            Self::Reader(reader) => reader,
        };
        reader.rewind().map_err(Error::File)?;
        let (mut seen, mut piece) = (committing(key), vec![0; seal::SEGMENT_BYTES]);
        loop {
            match reader.read(&mut piece).map_err(Error::File)? {
                0 => return Ok(committed(seen)),
                count => seen.update(&piece[..count]),
            }
        }
    }
}

/// Commits to the first reading, from which the content id comes too; the vault holds the second against that.
struct Committing {
    inner: Box<dyn Rereadable>,
    seen: hmac::Context,
    is_first: bool,
}

impl Read for Committing {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        if self.is_first {
            self.seen.update(&buffer[..count]);
        }
        Ok(count)
    }
}

impl Seek for Committing {
    fn seek(&mut self, to: io::SeekFrom) -> io::Result<u64> {
        self.is_first = false;
        self.inner.seek(to)
    }
}

/// What the ledger holds of a content: an HMAC under a key that only the data key's holders can derive.
///
/// So a small or guessable content cannot be found by trying, and the trace ends with the data key.
pub(super) fn commitment(key: &DataKey, content: &[u8]) -> Commitment {
    let mut seen = committing(key);
    seen.update(content);
    committed(seen)
}

fn committing(key: &DataKey) -> hmac::Context {
    let key = hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes());
    let derived = hmac::sign(&key, b"carecord-commitment-v1");
    hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, derived.as_ref()))
}

fn committed(seen: hmac::Context) -> Commitment {
    Commitment::new(hex::encode(seen.sign().as_ref())).expect("32 bytes are 64 hex digits")
}
