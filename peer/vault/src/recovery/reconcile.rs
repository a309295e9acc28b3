//! The asking side of a comparison: one page of records, against each of their other holders.

use std::collections::{BTreeMap, BTreeSet};

use carecord_comm::MAX_MESSAGE_BYTES;
use carecord_comm::vault::recovery_client::RecoveryClient;
use carecord_health::ids::{Id, MspId};
use carecord_proto::carecord::vault::{CompareHeader, ComparedRecord, RecordDifference};
use futures::future::join_all;
use tonic::{Code, Status};

use super::agenda::Need;
use super::holding::{Holding, Row};
use super::merge::Answers;
use super::pending::needs_same_height;
use crate::copying::{nonce, unless_silent};
use crate::limits::{ANSWER_PATIENCE, RECORDS_PER_COMPARISON, ROWS_PER_COMPARISON};
use crate::losses::{Acknowledgements, Part};
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

/// Why records are compared.
#[derive(Clone)]
pub(crate) enum Purpose {
    /// A routine check. The other holders are told to recover what they lack.
    Check,
    /// The records were short. Only a holder whose spare shares wait here is told, or two vaults would keep telling each other.
    Retry,
    /// A client's write is to be confirmed.
    Protect {
        /// The holders that it did not reach. They are not asked, and this vault collects their spare shares.
        absent: Vec<MspId>,
        /// The key ids of the readers whose shares it has stored at the others.
        readers: BTreeSet<String>,
    },
}

/// What the comparison of a page found and did.
#[derive(Default)]
pub(crate) struct Report {
    /// Key shares and cards that were stored.
    pub(super) recovered: u64,
    /// Key shares and ciphertexts that the other vaults could not supply.
    pub(super) missing: u64,
    /// The records that need another attempt.
    pub(crate) short: BTreeSet<Id>,
    /// Those among them of which no answer supplied what this vault lacks. The others only wait.
    pub(super) unsupplied: BTreeSet<Id>,
    /// The losses that were acknowledged before the comparison. They make no record short.
    pub(crate) acknowledged: Acknowledgements,
    /// The parts that every vault has answered about, and none can supply. Also the acknowledged ones that are not back.
    pub(crate) lost: BTreeSet<Part>,
    /// The records whose refresh is not finished.
    pub(super) refreshing: BTreeSet<Id>,
    /// Whether something was stored, or another holder was told to recover something.
    pub(super) has_progressed: bool,
    /// Records about which no other holder answered.
    pub(super) unanswered: usize,
    /// Why a holder did not answer.
    pub(super) failure: Option<String>,
    /// Why a write cannot be confirmed: a holder has lost its share, or did not answer although its release can.
    pub(crate) outage: Option<String>,
}

/// The records of a page, and what each other holder is asked about them.
#[derive(Default)]
struct Questions {
    holdings: Vec<(Holding, ComparedRecord)>,
    by_holder: BTreeMap<MspId, Vec<ComparedRecord>>,
}

impl VaultService {
    /// Checks the next records of the ledger. Also returns the last of them, unless no more follow.
    pub(super) async fn check_page(
        &self,
        channel: &str,
        after: Option<Id>,
    ) -> Result<(Report, Option<Id>), Status> {
        let name = channel.to_owned();
        let records =
            self.blocking(move |inner| inner.records_after(&name, after.as_ref())).await?;
        let last = records.get(RECORDS_PER_COMPARISON - 1).cloned();
        Ok((self.reconcile(channel, records, Purpose::Check).await?, last))
    }

    /// Recovers what this vault lacks of these records, and notes on the agenda which of them stay short.
    pub(crate) async fn reconcile(
        &self,
        channel: &str,
        records: Vec<Id>,
        purpose: Purpose,
    ) -> Result<Report, Status> {
        if !self.0.knows_holdings(channel) {
            let outage = Some("the peer's copy of the main channel is not current".to_owned());
            return Ok(Report {
                unanswered: records.len(),
                failure: outage.clone(),
                outage,
                ..Report::default()
            });
        }
        let begun = self.0.agenda.now();
        let (name, ids, why) = (channel.to_owned(), records.clone(), purpose.clone());
        let Questions { holdings, by_holder } =
            self.blocking(move |inner| inner.questions(&name, &ids, &why)).await?;
        let (mut answers, mut report) = self.ask_holders(channel, by_holder).await;
        let (name, ids, why) = (channel.to_owned(), records.clone(), purpose.clone());
        report = self
            .blocking(move |inner| {
                report.acknowledged = inner.store.acknowledgements(&name, &ids)?;
                inner
                    .merge_answers(&name, &holdings, (&mut answers, &why), &mut report)
                    .map(|()| report)
            })
            .await?;
        if !matches!(purpose, Purpose::Protect { .. }) {
            self.recover_contents(channel, &records, &mut report).await?;
            self.settle_losses(channel, &report).await?;
        }
        debug_assert!(
            report.unsupplied.is_subset(&report.short),
            "an unsupplied record is retried"
        );
        for (need, left) in [(Need::Repair, &report.short), (Need::Refresh, &report.refreshing)] {
            if !matches!(purpose, Purpose::Protect { .. }) {
                let done = records.iter().filter(|it| !left.contains(it));
                self.0.agenda.remove(need, channel, done, begun);
            }
            left.iter().for_each(|it| self.0.agenda.add(need, channel, it));
        }
        Ok(report)
    }

    async fn ask_holders(
        &self,
        channel: &str,
        by_holder: BTreeMap<MspId, Vec<ComparedRecord>>,
    ) -> (BTreeMap<String, Answers>, Report) {
        let asking = Vec::from_iter(
            by_holder.iter().map(|(holder, it)| self.ask_holder(channel, holder, it)),
        );
        let (mut answers, mut report) = (BTreeMap::<String, Answers>::new(), Report::default());
        for (answer, (holder, records)) in join_all(asking).await.into_iter().zip(&by_holder) {
            let differences = answer.unwrap_or_else(|status| {
                let failure = format!("the vault of {holder} is needed: {}", status.message());
                if status.code() != Code::Unimplemented {
                    report.outage = Some(failure.clone());
                }
                report.failure = Some(failure);
                Vec::new()
            });
            let mut differences = differences.into_iter();
            for record in records {
                let difference = differences.next().filter(|it| it.is_shared);
                report.has_progressed |=
                    record.notify && difference.as_ref().is_some_and(|it| !it.lacking.is_empty());
                answers
                    .entry(record.record_id.clone())
                    .or_default()
                    .insert(holder.clone(), difference);
            }
        }
        (answers, report)
    }

    /// The answer of the first of an organisation's vaults that gives one. A replica that is catching up may lack the rows of
    /// which spare shares are wanted, so the next is asked too.
    pub(super) async fn ask_holder(
        &self,
        channel: &str,
        holder: &MspId,
        records: &[ComparedRecord],
    ) -> Result<Vec<RecordDifference>, Status> {
        let mut answer = Err(Status::unavailable("no answer"));
        for vault in self.0.vaults_of(channel, holder) {
            match self.ask_vault(channel, &vault, records).await {
                Ok(differences) if !lacks_unprotected(records, &differences) => {
                    return Ok(differences);
                }
                other if answer.is_err() => answer = other,
                _ => {}
            }
        }
        answer
    }

    async fn ask_vault(
        &self,
        channel: &str,
        vault: &Neighbour,
        records: &[ComparedRecord],
    ) -> Result<Vec<RecordDifference>, Status> {
        let mut client = RecoveryClient::new(vault.connection.clone())
            .max_decoding_message_size(MAX_MESSAGE_BYTES);
        let mut differences = Vec::new();
        while let Some(left) = records.get(differences.len()..).filter(|it| !it.is_empty()) {
            let asked = self.0.compare_header(channel, vault, left)?;
            let call = unless_silent(vault, client.compare(self.0.sign(&asked)?));
            let answer = tokio::time::timeout(ANSWER_PATIENCE, call).await;
            let answer = answer.map_err(|_| Status::unavailable("no answer"))??.into_inner();
            if !(1..=asked.records.len()).contains(&answer.records.len()) {
                return Err(Error::Malformed("an answer about other records").into());
            }
            // Both vaults must know the same grants and erasures.
            if needs_same_height(records) {
                self.reach_height(channel, answer.height).await?;
            }
            differences.extend(answer.records);
        }
        Ok(differences)
    }
}

fn lacks_unprotected(records: &[ComparedRecord], differences: &[RecordDifference]) -> bool {
    records.iter().zip(differences).any(|(asked, answer)| {
        let unprotected = BTreeSet::from_iter(&asked.unprotected);
        answer.lacking.iter().any(|row| unprotected.contains(row))
    })
}

impl Report {
    /// Whether nothing was done, and the page waits for another holder.
    pub(super) fn is_stalled(&self) -> bool {
        !self.has_progressed && (self.failure.is_some() || !self.refreshing.is_empty())
    }
}

impl Purpose {
    /// The holder whose spare shares this vault is to collect.
    pub(super) fn spare_for<'a>(&self, holding: &'a Holding) -> Option<&'a MspId> {
        holding.partner().or_else(|| holding.others.iter().find(|it| self.is_absent(it)))
    }

    /// Whether the client has just stored this row.
    pub(super) fn confirms(&self, row: &Row) -> bool {
        let reader = row.key.rsplit('/').next().unwrap_or_default();
        row.is_current && matches!(self, Self::Protect { readers, .. } if readers.contains(reader))
    }

    fn is_absent(&self, holder: &MspId) -> bool {
        matches!(self, Self::Protect { absent, .. } if absent.contains(holder))
    }
}

impl Inner {
    /// An organisation that has left the channel is not asked, and gets no spare shares.
    fn questions(
        &self,
        channel: &str,
        records: &[Id],
        purpose: &Purpose,
    ) -> Result<Questions, Error> {
        let members = BTreeSet::from_iter(self.neighbours(channel).into_iter().map(|it| it.msp_id));
        let is_member = |holder: &&MspId| members.contains(holder.as_str());
        let mut questions = Questions::default();
        for id in records {
            let Some(holding) = self.holding(channel, id)? else { continue };
            let (rows, spare_for) = (
                self.rows(channel, &holding.record)?,
                purpose.spare_for(&holding).filter(is_member),
            );
            let unprotected =
                rows.iter().filter(|row| spare_for.is_some_and(|it| row.lacks_spare_for(it)));
            let generations = rows.iter().map(|it| (it.tag, it.generation.id));
            let asked = ComparedRecord {
                record_id: id.to_string(),
                rows: rows.iter().map(|it| it.tag).collect(),
                notify: false,
                pending_data_key: String::new(),
                spare_for: spare_for.map(MspId::to_string).unwrap_or_default(),
                unprotected: unprotected.map(|it| it.tag).collect(),
                generations: generations.filter(|(_, id)| *id != 0).collect(),
                is_refreshing: rows
                    .iter()
                    .any(|it| it.generation.step.is_some() && self.is_live(it.stored())),
            };
            for holder in
                holding.others.iter().filter(is_member).filter(|it| !purpose.is_absent(it))
            {
                let mut spares = rows.iter().filter_map(|it| it.spare.as_ref());
                let notify = !matches!(purpose, Purpose::Retry)
                    || (holding.partner().is_none()
                        && spares.any(|it| it.holder == holder.as_str()));
                questions
                    .by_holder
                    .entry(holder.clone())
                    .or_default()
                    .push(ComparedRecord { notify, ..asked.clone() });
            }
            questions.holdings.push((holding, asked));
        }
        Ok(questions)
    }

    /// A request about as many of these records as fit.
    fn compare_header(
        &self,
        channel: &str,
        to: &Neighbour,
        records: &[ComparedRecord],
    ) -> Result<CompareHeader, Error> {
        let ((timestamp, nanos), mut rows) = (self.store.moment(), 0);
        let fitting = records.iter().take_while(|it| {
            let has_room = rows < ROWS_PER_COMPARISON;
            rows += it.rows.len();
            has_room
        });
        Ok(CompareHeader {
            channel_id: channel.to_owned(),
            identity: self.ledger.signer().serialized(),
            records: fitting.cloned().collect(),
            height: self.ledger.height(channel),
            timestamp,
            vault: to.name(),
            nonce: nonce()?,
            nanos,
            call: "Compare".to_owned(),
        })
    }
}
