//! Applies the other holders' answers: stores the rows that this vault lacks, advances refreshes, and adds or drops
//! spare shares.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use carecord_health::homes::vault_key;
use carecord_health::ids::MspId;
use carecord_health::model::RecordStatus;
use carecord_proto::carecord::vault::{
    ComparedRecord, OfferedRow, RecordDifference, ShareGeneration, SharePart, SpareShare,
};
use rocksdb::WriteBatch;

use super::generations::reaches;
use super::holding::{Holding, Row};
use super::parts::label;
use super::reconcile::{Purpose, Report};
use super::shares::is_card;
use crate::Error;
use crate::limits::DELETION_GRACE_SECONDS;
use crate::losses::Part;
use crate::once::Moment;
use crate::service::Inner;
use crate::wraps::{Mark, Named, Storing};

/// What each holder that was asked about a record said. `None` if it did not answer.
pub(super) type Answers = BTreeMap<MspId, Option<RecordDifference>>;

/// One record's answers.
struct Merge<'a> {
    vault: &'a Inner,
    channel: &'a str,
    holding: &'a Holding,
    asked: &'a ComparedRecord,
    answers: Answers,
    /// The MSP ids of the channel's current members.
    members: &'a BTreeSet<String>,
}

/// For each row that this vault lacks, each holder's offer with the id of its masks.
type Offers<'a> = BTreeMap<u64, Vec<(&'a [u8], &'a OfferedRow)>>;

/// What is to be written for one record.
struct Changes<'a> {
    holding: &'a Holding,
    recovered: Vec<(Named, Mark)>,
    /// Rows, and what is to replace each.
    replaced: Vec<(Row, (Named, Mark))>,
    /// Rows, and the spare share that each is to have.
    spares: Vec<(Row, Option<SpareShare>)>,
}

impl Inner {
    pub(super) fn merge_answers(
        &self,
        channel: &str,
        holdings: &[(Holding, ComparedRecord)],
        (answers, purpose): (&mut BTreeMap<String, Answers>, &Purpose),
        report: &mut Report,
    ) -> Result<(), Error> {
        let mut all = Vec::new();
        let members = &self.members(channel);
        for (holding, asked) in holdings.iter().filter(|it| !it.0.others.is_empty()) {
            let answers = answers.remove(holding.record.id.as_str()).unwrap_or_default();
            let changes = Merge { vault: self, channel, holding, asked, answers, members }
                .changes(purpose, report)?;
            if changes.recovered.len() + changes.replaced.len() + changes.spares.len() > 0 {
                all.push(changes);
            }
        }
        if all.is_empty() {
            return Ok(());
        }
        self.check_disk(0)?;
        let (_writing, mut batch) = (self.store.writing(), WriteBatch::default());
        // An erasure holds the same lock, so nothing erased comes back.
        for changes in all.into_iter().filter(|it| !self.is_erased(channel, &it.holding.record.id))
        {
            self.add_changes(channel, changes, &mut batch, report)?;
        }
        report.has_progressed |= !batch.is_empty();
        self.store.write(batch)
    }

    fn add_changes(
        &self,
        channel: &str,
        changes: Changes<'_>,
        batch: &mut WriteBatch,
        report: &mut Report,
    ) -> Result<(), Error> {
        let (record, settled) = (
            &changes.holding.record.id,
            Moment { seconds: self.now() - DELETION_GRACE_SECONDS, nanos: 0 },
        );
        for (named, mark) in changes.recovered {
            // A recent deletion may still be on its way to the others, but it does not concern a share that was written after it.
            let at = settled.max(Moment::from_nanos(mark.written));
            let storing = Storing { record, wraps: &[named], mark };
            match self.store.add_rows(channel, &storing, &|_, _, _| Ok(false), at, batch) {
                Err(Error::DeletedSince) => drop(report.short.insert(record.clone())),
                added => report.recovered += added?.len() as u64,
            }
        }
        for (row, (named, mark)) in changes.replaced {
            if self.store.db.get(&row.key)?.is_some_and(|it| it == row.value) {
                // The row is there, so no deletion covers it.
                let at = Moment { seconds: i64::MAX, nanos: 0 };
                let storing = Storing { record, wraps: &[named], mark };
                self.store.add_rows(channel, &storing, &|_, _, _| Ok(true), at, batch)?;
                self.store.note_deleted(channel, record, batch);
            }
        }
        for (row, spare) in changes.spares {
            self.store.set_spare(row.stored(), spare, batch)?;
        }
        Ok(())
    }
}

impl<'a> Merge<'a> {
    fn changes(&self, purpose: &Purpose, report: &mut Report) -> Result<Changes<'a>, Error> {
        let rows = self.vault.rows(self.channel, &self.holding.record)?;
        let is_unanswered = !self.answers.is_empty() && self.answered().next().is_none();
        report.unanswered += usize::from(is_unanswered);
        // A record in force whose key shares all holders have lost must not look complete.
        let needs_key = is_unanswered || self.holding.record.status == RecordStatus::Active;
        let lacks_key = needs_key && !rows.iter().any(|it| it.is_current);
        let mut is_unsupplied = false;
        let mut missing = 0;
        let (recovered, replaced, spares) = (Vec::new(), Vec::new(), Vec::new());
        let mut changes = Changes { holding: self.holding, recovered, replaced, spares };
        let (offers, asked) = (self.offers(), HashSet::<&u64>::from_iter(&self.asked.rows));
        for (_, offers) in offers.iter().filter(|(tag, _)| !asked.contains(tag)) {
            match self.recovered(offers) {
                Some(row) => changes.recovered.push(row),
                None if self.is_leftover(offers) => {}
                None => {
                    missing += 1;
                    is_unsupplied |= !self.awaits_third_holder(offers);
                }
            }
        }
        let is_awaited = missing > 0;
        let may_open = self.may_open(&rows, &offers, &changes.recovered);
        is_unsupplied |= lacks_key && changes.recovered.is_empty() && !is_awaited;
        // The next attempt collects the partner's spare shares for the recovered rows.
        let mut is_short =
            lacks_key || self.holding.partner().is_some() && !changes.recovered.is_empty();
        for row in rows {
            let generation = self.asked.generations.get(&row.tag).copied().unwrap_or(0);
            let is_compared = asked.contains(&row.tag) && generation == row.generation.id;
            let offers = offers.get(&row.tag).filter(|_| is_compared && self.is_outdated(&row));
            // The next attempt confirms a replacement, which a concurrent write can prevent.
            is_short |= offers.is_some();
            let next = match offers {
                Some(offers) => self
                    .recovered(offers)
                    .map(|(named, mark)| (named, Mark { is_due: row.is_due, ..mark })),
                None => self.advanced(&row, is_compared, report),
            };
            is_unsupplied |= offers.is_some() && next.is_none();
            if let Some(next) = next.filter(|_| !matches!(purpose, Purpose::Protect { .. })) {
                is_short |= row.spare.is_some();
                changes.replaced.push((row, next));
                continue;
            }
            let new = self.new_spare(&row, purpose);
            let (is_renewed, spare) = (new.is_some(), new.or_else(|| self.kept_spare(&row)));
            if spare.is_none() && purpose.confirms(&row) && self.is_only_here(&row) {
                report.outage = Some("another holder has lost its share of this write".to_owned());
            }
            is_short |= match self.holding.partner() {
                // Only the partner's answer can show that a reader's row is a leftover.
                Some(partner) => {
                    !is_renewed
                        && row.lacks_spare_for(partner)
                        && (row.is_patients || is_unanswered)
                        && self.answers.contains_key(partner)
                }
                // A spare share is kept for a removed holder, which may be admitted again.
                None => spare.as_ref().is_some_and(|spare| self.members.contains(&spare.holder)),
            };
            if spare != row.spare {
                changes.spares.push((row, spare));
            }
        }
        let key = Part::data_key(&self.holding.record);
        if report.acknowledged.contains_key(&key) && may_open != Some(true) {
            report.lost.insert(key);
            return Ok(changes);
        }
        if is_unsupplied && may_open == Some(false) {
            report.lost.insert(key);
        }
        report.missing += missing;
        let id = || self.holding.record.id.clone();
        report.short.extend((is_short || is_awaited || is_unsupplied).then(id));
        report.unsupplied.extend(is_unsupplied.then(id));
        Ok(changes)
    }

    /// Whether two shares of the current version may still give its key to any reader. `None` if that depends on a member that has
    /// not answered.
    fn may_open(
        &self,
        rows: &[Row],
        offers: &Offers<'_>,
        recovered: &[(Named, Mark)],
    ) -> Option<bool> {
        let current = &self.holding.record.data_key;
        let is_recovered = recovered
            .iter()
            .any(|((data_key, _, wrap), _)| data_key == current && !wrap.recipient_kid.is_empty());
        let has_partner_share = |row: &Row| {
            let has_spare =
                row.spare.as_ref().is_some_and(|spare| self.members.contains(&spare.holder));
            let fits = |(_, answer): (&MspId, &RecordDifference)| {
                let theirs = generation_in(answer, row.tag);
                !answer.lacking.contains(&row.tag)
                    || theirs.is_some_and(|theirs| reaches(&row.generation, theirs.id))
            };
            row.is_current && (has_spare || self.answered().any(fits))
        };
        let are_two_shares = |offers: &Vec<(&[u8], &OfferedRow)>| match offers.as_slice() {
            [(_, one), (_, other)] => self.may_fit(one, other),
            _ => self.awaits_third_holder(offers),
        };
        if is_recovered || rows.iter().any(has_partner_share) || offers.values().any(are_two_shares)
        {
            return Some(true);
        }
        let has_answered = |holder: &MspId| self.answers.get(holder).is_some_and(Option::is_some);
        let mut others = self.holding.others.iter();
        others
            .all(|holder| has_answered(holder) || !self.members.contains(holder.as_str()))
            .then_some(false)
    }

    /// Whether the two other holders' rows may be shares of the current version that fit together.
    fn may_fit(&self, one: &OfferedRow, other: &OfferedRow) -> bool {
        let is_other_row = |part: &SharePart| {
            let data_key = part.wrap.as_ref().map(|wrap| wrap.data_key_id.as_str());
            is_card(part) || data_key != Some(self.holding.record.data_key.as_str())
        };
        if one.part.iter().chain(&other.part).any(is_other_row) {
            return false;
        }
        let generations = self.answered().filter_map(|(_, answer)| generation_in(answer, one.row));
        match Vec::from_iter(generations).as_slice() {
            [one, other] => reaches(one, other.id) || reaches(other, one.id),
            _ => true,
        }
    }

    /// Whether the only holder of a row keeps a spare share for the third, which can help once it has collected that.
    fn awaits_third_holder(&self, offers: &[(&[u8], &OfferedRow)]) -> bool {
        matches!(offers, [(_, only)] if only.has_spare && only.spare.is_none())
            && self.holding.others.iter().all(|holder| self.members.contains(holder.as_str()))
    }

    /// Whether a row is what an interrupted write or deletion left at one holder. The patient's own key never counts as that.
    fn is_leftover(&self, offers: &[(&[u8], &OfferedRow)]) -> bool {
        matches!(offers, [(_, only)] if !only.is_patients)
            && !self.awaits_third_holder(offers)
            && self.answered().count() == self.answers.len()
    }

    /// Whether a holder has answered, and none has the row in any generation, although its reader needs it.
    fn is_only_here(&self, row: &Row) -> bool {
        self.answered().next().is_some()
            && self.answered().all(|(_, answer)| generation_in(answer, row.tag).is_none())
            && self.vault.is_live(row.stored())
    }

    /// Whether no holder that answered has a share that fits this one.
    fn is_outdated(&self, row: &Row) -> bool {
        self.answered().all(|(_, answer)| {
            let theirs = generation_in(answer, row.tag);
            answer.lacking.contains(&row.tag)
                && !theirs.is_some_and(|it| reaches(&row.generation, it.id))
        })
    }

    /// The row after the next step of a refresh. Also reports whether the refresh goes on.
    fn advanced(&self, row: &Row, is_compared: bool, report: &mut Report) -> Option<(Named, Mark)> {
        let [one, other] = self.holding.others.as_slice() else { return None };
        let others = [one, other].map(|it| generation_in(self.answers.get(it)?.as_ref()?, row.tag));
        let is_begun = others.iter().flatten().chain([&row.generation]).any(|it| it.step.is_some());
        let is_due = row.is_due && self.vault.may_refresh();
        if !(is_begun || is_due) || !self.vault.is_live(row.stored()) {
            return None;
        }
        let is_leftover = self.answered().count() == 2 && others == [None, None];
        // This also waits for a holder that was not asked, such as a new witness that the channel does not list yet.
        if !is_leftover {
            report.refreshing.insert(self.holding.record.id.clone());
        }
        is_compared.then(|| self.vault.advanced_row(row, &others))?
    }

    fn answered(&self) -> impl Iterator<Item = (&MspId, &RecordDifference)> {
        self.answers.iter().filter_map(|(holder, answer)| Some((holder, answer.as_ref()?)))
    }

    fn offers(&self) -> Offers<'_> {
        let mut offers = BTreeMap::<u64, Vec<_>>::new();
        for (_, answer) in self.answered() {
            // One offer of each holder, or a dishonest one could supply both parts.
            let by_row: HashMap<u64, &OfferedRow> =
                answer.offered.iter().map(|it| (it.row, it)).collect();
            for (row, offer) in by_row {
                offers.entry(row).or_default().push((answer.mask_id.as_ref(), offer));
            }
        }
        offers
    }

    /// This vault's row, from the holders' parts or else from a spare share.
    fn recovered(&self, offers: &[(&[u8], &OfferedRow)]) -> Option<(Named, Mark)> {
        let fitting = offers.iter().filter(|(mask_id, _)| *mask_id == offers[0].0);
        let parts = Vec::from_iter(fitting.filter_map(|(_, it)| it.part.clone()));
        let from_spare = |(_, offer): &(&[u8], &OfferedRow)| {
            let parts = self
                .vault
                .opened((self.channel, self.holding, offer.row), offer.spare.as_ref()?)?;
            let [own] = parts.as_slice() else { return self.joined(&parts) };
            let named = self.vault.taken((self.channel, &self.holding.record.id), own)?;
            Some((named, Mark::of_part(own)))
        };
        self.joined(&parts).or_else(|| offers.iter().find_map(from_spare))
    }

    /// A card needs one part, and a key share needs two.
    fn joined(&self, parts: &[SharePart]) -> Option<(Named, Mark)> {
        let (record, one) = (&self.holding.record.id, parts.first()?);
        let name =
            |part: &SharePart| Some((label(record.as_str(), part.wrap.as_ref()?), part.emergency));
        let other = parts.get(1).filter(|it| name(it) == name(one));
        let by_owner = one.by_owner && other.is_some_and(|it| it.by_owner);
        let written = other.map_or(0, |it| it.written.min(one.written));
        Some((
            self.vault.joined((self.channel, record), one, other.cloned())?,
            Mark { by_owner, written, ..Mark::of_part(one) },
        ))
    }

    /// The spare share that another holder has sent its part of.
    fn new_spare(&self, row: &Row, purpose: &Purpose) -> Option<SpareShare> {
        let holder = purpose.spare_for(self.holding).filter(|it| row.lacks_spare_for(it))?;
        let (helper, answer) = self.answered().next()?;
        let mut parts = vec![answer.sealed.get(&row.tag)?.clone()];
        if helper != holder {
            let masks = self
                .vault
                .masks_with(self.channel, helper)
                .filter(|it| it.id() == answer.sealed_mask_id)?;
            let own = self.vault.masked(row.stored(), holder, Some(&masks))?;
            parts.push(self.vault.sealed(
                (self.channel, &self.holding.record.id, row.tag),
                &own,
                holder,
            )?);
        }
        let holder_key = vault_key(&self.vault.state(self.channel), holder)?.into();
        Some(SpareShare { holder: holder.to_string(), parts, holder_key })
    }

    /// A third holder's spare share stays until that holder has the row. A partner's stays as long as the row.
    fn kept_spare(&self, row: &Row) -> Option<SpareShare> {
        let spare = row.spare.as_ref()?;
        let holder = self.holding.others.iter().find(|it| it.as_str() == spare.holder)?;
        let answer = self.answers.get(holder).and_then(Option::as_ref);
        // An answer says nothing about a row that was written after the question.
        let is_delivered = self.asked.rows.contains(&row.tag)
            && answer.is_some_and(|it| !it.lacking.contains(&row.tag));
        let is_needed =
            self.holding.partner().is_some() || (!is_delivered && self.vault.is_live(row.stored()));
        is_needed.then(|| spare.clone())
    }
}

/// The generation of a compared row at the holder that answered. `None` if it lacks the row.
fn generation_in(answer: &RecordDifference, tag: u64) -> Option<ShareGeneration> {
    let has_row =
        || !answer.lacking.contains(&tag) || answer.offered.iter().any(|it| it.row == tag);
    answer.generations.get(&tag).cloned().or_else(|| has_row().then(ShareGeneration::default))
}
