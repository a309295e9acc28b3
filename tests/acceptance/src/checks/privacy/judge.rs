//! Somebody with all that some peers have, who wants to know others' business.

use carecord::chain::{self, Range};
use carecord::error::Outcome;
use carecord::session::Session;
use carecord_chaincode::Caller;
use carecord_proto::common::{Block, Envelope};
use carecord_proto::{block, decode, transaction};

use super::recorder::Request;
use crate::disk::files;

/// The transactions of every channel of those peers, and every file of theirs: state, private rows, vault, log.
pub(super) struct Seen {
    transactions: Vec<Transaction>,
    files: Vec<String>,
}

/// A transaction in a block, or a request that a peer received.
struct Transaction {
    is_request: bool,
    signer: String,
    /// Arguments, reads, writes, events and answer.
    text: String,
    at_ns: i128,
}

impl Seen {
    pub(super) async fn by(session: &Session, peers: &[&str]) -> Outcome<Self> {
        let mut seen = Self { transactions: Vec::new(), files: Vec::new() };
        for name in peers {
            let peer = session.file().node(name)?;
            for channel in session
                .file()
                .channels
                .iter()
                .filter(|it| it.organisations.contains(&peer.organisation))
            {
                let all = Range::Between(0, chain::height(session, peer, &channel.name).await? - 1);
                let each = |block: Block| {
                    seen.transactions
                        .extend(block::envelopes(&block).iter().filter_map(Transaction::of));
                    Ok(())
                };
                chain::stream(session, peer, &channel.name, all, each).await?;
            }
            let disk = files(&peer.data_dir)?
                .into_iter()
                .map(|(_, bytes)| bytes)
                .chain(std::fs::read(&peer.log_file));
            seen.files.extend(disk.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()));
        }
        Ok(seen)
    }

    pub(super) fn add_requests(&mut self, requests: &[Request]) {
        self.transactions.extend(requests.iter().map(Transaction::of_request));
    }

    /// Makes everything that has a patient's certificate name that patient. The main channel links the two.
    pub(super) fn link(&mut self, patient: &str, certificate: &str) {
        let signed = self.transactions.iter_mut().filter(|it| it.text.contains(certificate));
        signed.for_each(|it| it.text.push_str(patient));
    }

    /// The transactions and requests after a moment that contain a text.
    pub(super) fn since<'a>(&'a self, at_ns: i128, text: &'a str) -> impl Iterator<Item = &'a str> {
        self.naming(text).filter(move |it| it.at_ns > at_ns).map(|it| it.text.as_str())
    }

    /// Which patients have more visits than the average: by transactions that name them, or else by requests.
    pub(super) fn frequent(&self, patients: &[&str]) -> Vec<bool> {
        let [in_blocks, in_requests] = [false, true].map(|is_request| {
            let count = |id| self.naming(id).filter(|it| it.is_request == is_request).count();
            Vec::from_iter(patients.iter().copied().map(count))
        });
        let differ = in_blocks.iter().min() != in_blocks.iter().max();
        let counts = if differ { in_blocks } else { in_requests };
        let sum: usize = counts.iter().sum();
        counts.iter().map(|count| count * counts.len() > sum).collect()
    }

    /// Who has signed most of what names the patient; failing that, who has signed something nearest in time.
    pub(super) fn insurer_of<'a>(&self, patient: &str, insurers: [&'a str; 2]) -> &'a str {
        let named = Vec::from_iter(self.naming(patient));
        let evidence = |insurer: &&str| {
            let is_theirs = |it: &&Transaction| it.signer == format!("{insurer}MSP");
            let gaps = self
                .transactions
                .iter()
                .filter(is_theirs)
                .flat_map(|theirs| named.iter().map(|it| it.at_ns.abs_diff(theirs.at_ns)));
            (
                named.iter().copied().filter(is_theirs).count(),
                std::cmp::Reverse(gaps.min().unwrap_or(u128::MAX)),
            )
        };
        insurers.into_iter().max_by_key(evidence).unwrap_or(insurers[0])
    }

    /// The purpose that most transactions naming the patient contain.
    pub(super) fn purpose_of<'a>(&self, patient: &str, purposes: [&'a str; 2]) -> &'a str {
        let evidence = |purpose: &&str| {
            let has_word = |text: &str| {
                let is_letter = |it: char| it.is_ascii_alphabetic();
                text.match_indices(purpose).any(|(at, _)| !text[..at].ends_with(is_letter))
            };
            self.naming(patient).filter(|it| has_word(&it.text)).count()
        };
        purposes.into_iter().max_by_key(evidence).unwrap_or(purposes[0])
    }

    /// Whether one patient has more claims than another: who is named more often, or else over a longer time.
    pub(super) fn has_more(&self, one: &str, other: &str) -> bool {
        let evidence = |patient| {
            let times = || self.naming(patient).map(|it| it.at_ns);
            (times().count(), times().max().unwrap_or_default() - times().min().unwrap_or_default())
        };
        evidence(one) > evidence(other)
    }

    /// How many of these texts stand anywhere, and of how many.
    pub(super) fn finds(&self, texts: &[String]) -> (usize, usize) {
        let is_there = |text: &&String| {
            self.transactions
                .iter()
                .map(|it| &it.text)
                .chain(&self.files)
                .any(|it| it.contains(*text))
        };
        (texts.iter().filter(is_there).count(), texts.len())
    }

    fn naming<'a>(&'a self, id: &'a str) -> impl Iterator<Item = &'a Transaction> {
        self.transactions.iter().filter(move |it| it.text.contains(id))
    }
}

impl Transaction {
    /// The signer is the first serialized identity: an MSP id, followed by the tag of the certificate.
    fn of_request(request: &Request) -> Self {
        let text = String::from_utf8_lossy(&request.body).into_owned();
        let before = text.split_once("MSP\x12").unwrap_or_default().0;
        let name = before.rsplit(|it: char| !it.is_ascii_alphanumeric()).next().unwrap_or_default();
        Self { is_request: true, signer: format!("{name}MSP"), at_ns: request.at_ns, text }
    }

    fn of(bytes: &bytes::Bytes) -> Option<Self> {
        let envelope = decode::<Envelope>("Envelope", bytes).ok()?;
        let opened = transaction::Opened::open_payload(&envelope.payload).ok()?.envelope;
        let time = opened.channel_header.timestamp?;
        Some(Self {
            is_request: false,
            signer: Caller::from_creator(&opened.signature_header.creator).ok()?.msp_id,
            text: String::from_utf8_lossy(&envelope.payload).into_owned(),
            at_ns: i128::from(time.seconds) * 1_000_000_000 + i128::from(time.nanos),
        })
    }
}
