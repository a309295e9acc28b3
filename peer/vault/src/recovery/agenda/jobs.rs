//! The jobs that work through the agenda.
//!
//! An idle vault compares one page of each channel at each pause, however many records there are.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use carecord_health::ids::Id;
use tokio::time::Instant;
use tonic::Status;

use super::{Need, Place};
use crate::limits::{RECORDS_PER_COMPARISON, SHORT_RECORDS_PAUSE};
use crate::pacing::rest_after;
use crate::recovery::reconcile::Purpose;
use crate::scheduler::{Job, Next};
use crate::service::Inner;
use crate::{Error, VaultService};

/// An unrepairable record is tried only in one of so many passes through the queue.
const UNREPAIRABLE_EVERY: u32 = 10;

/// Compares the short records again, a page at a time.
pub(crate) struct ShortRecords {
    vault: VaultService,
    after: Option<Place>,
    passes: u32,
}

/// Advances the refreshes of key shares, a page at a time.
pub(crate) struct Refreshes {
    vault: VaultService,
    after: Option<Place>,
    has_refreshed: bool,
}

/// Compares all records of the channels that are unchecked.
pub(crate) struct ChannelChecks {
    vault: VaultService,
    /// For each channel, when its rest after the last check ends.
    due: BTreeMap<String, Instant>,
}

/// Looks for the parts of records that were just committed, and keeps the agenda's metrics current.
pub(crate) struct NewRecords {
    vault: VaultService,
    is_checking: bool,
}

/// Compares one page of each channel after each pause.
pub(crate) struct Scrub {
    vault: VaultService,
    pause: Duration,
    cursors: BTreeMap<String, Id>,
    loss_cursors: BTreeMap<String, Id>,
}

/// The next step of a job that looks every second.
fn after_a_pause(is_unfinished: bool) -> Next {
    let next = if is_unfinished { Next::NOW } else { Next::routine(Duration::ZERO) };
    next.after_rest(SHORT_RECORDS_PAUSE)
}

impl ShortRecords {
    pub(crate) fn new(vault: VaultService) -> Self {
        Self { vault, after: None, passes: 0 }
    }

    /// Returns whether that has made progress.
    async fn retry(&self, page: Vec<Place>) -> bool {
        let Some((channel, _)) = page.first() else { return false };
        let records = Vec::from_iter(page.iter().map(|(_, record)| record.clone()));
        let count = self.vault.short_records();
        let report = logged(self.vault.reconcile(channel, records, Purpose::Retry).await);
        let answered = report.as_ref().filter(|report| {
            report.failure.is_none() && report.unanswered == 0 && !report.has_progressed
        });
        self.vault.0.agenda.count_attempt(page, answered.map(|report| &report.unsupplied));
        report.is_some_and(|report| report.has_progressed) || self.vault.short_records() < count
    }
}

impl Job for ShortRecords {
    async fn step(&mut self) -> Next {
        let agenda = &self.vault.0.agenda;
        let mut page = agenda.page_after(Need::Repair, self.after.as_ref());
        self.after = page.last().cloned();
        self.passes = self.passes.wrapping_add(self.after.is_none().into());
        if !self.passes.is_multiple_of(UNREPAIRABLE_EVERY) {
            agenda.drop_unrepairable(&mut page);
        }
        if self.retry(page).await {
            Next::NOW
        } else {
            after_a_pause(self.vault.short_records() > 0)
        }
    }
}

impl Refreshes {
    pub(crate) fn new(vault: VaultService) -> Self {
        Self { vault, after: None, has_refreshed: false }
    }

    async fn begin_after_replacements(&self) {
        // A restored vault must first have its rows back, or they would not be marked.
        let unchecked = self.vault.0.agenda.entries.lock().unchecked.clone();
        for channel in self.vault.0.ledger.channels() {
            if !unchecked.contains_key(&channel) {
                logged(self.vault.refresh_after_replacement(&channel).await);
            }
        }
    }
}

impl Job for Refreshes {
    async fn step(&mut self) -> Next {
        if self.after.is_none() {
            self.begin_after_replacements().await;
        }
        let page = self.vault.0.agenda.page_after(Need::Refresh, self.after.as_ref());
        self.after = page.last().cloned();
        let Some((channel, _)) = &self.after else {
            let is_unfinished = self.vault.refreshing_records() > 0;
            if self.has_refreshed && !is_unfinished {
                tracing::info!("the key shares are refreshed");
                self.has_refreshed = false;
            }
            return after_a_pause(is_unfinished);
        };
        let records = Vec::from_iter(page.into_iter().map(|(_, record)| record));
        let report = logged(self.vault.reconcile(channel, records, Purpose::Check).await);
        self.has_refreshed |= report.as_ref().is_some_and(|report| !report.refreshing.is_empty());
        if report.is_none_or(|report| report.is_stalled()) {
            after_a_pause(true)
        } else {
            Next::NOW
        }
    }
}

impl ChannelChecks {
    pub(crate) fn new(vault: VaultService) -> Self {
        Self { vault, due: BTreeMap::new() }
    }
}

impl Job for ChannelChecks {
    async fn step(&mut self) -> Next {
        let agenda = &self.vault.0.agenda;
        for (channel, added) in agenda.checkable() {
            let begun = Instant::now();
            if self.due.get(&channel).is_some_and(|due| begun < *due) {
                continue;
            }
            let mut compared = 0;
            let checked = logged(self.vault.check_all(&channel, &mut compared).await);
            let mut entries = agenda.entries.lock();
            if checked == Some(true) && entries.unchecked.get(&channel) == Some(&added) {
                entries.unchecked.remove(&channel);
            }
            self.due.insert(channel, Instant::now() + rest_after(begun.elapsed(), compared));
        }
        after_a_pause(self.vault.unchecked_channels() > 0)
    }
}

impl NewRecords {
    pub(crate) fn new(vault: VaultService) -> Self {
        Self { vault, is_checking: false }
    }
}

impl Job for NewRecords {
    async fn step(&mut self) -> Next {
        let vault = &self.vault;
        let new = vault.0.agenda.take_new();
        if !new.is_empty() {
            let look = move |inner: &Inner| new.iter().try_for_each(|place| inner.look_at(place));
            logged(vault.blocking(look).await);
        }
        self.is_checking |= vault.unchecked_channels() > 0;
        if self.is_checking && vault.unchecked_channels() + vault.short_records() == 0 {
            tracing::info!("the vault has all its key shares and ciphertexts");
            self.is_checking = false;
        }
        vault.export_agenda();
        after_a_pause(!vault.0.agenda.entries.lock().new.is_empty())
    }
}

impl Scrub {
    pub(crate) fn new(vault: VaultService, pause: Duration) -> Self {
        Self { vault, pause, cursors: BTreeMap::new(), loss_cursors: BTreeMap::new() }
    }
}

impl Job for Scrub {
    async fn step(&mut self) -> Next {
        let vault = &self.vault;
        for channel in BTreeSet::from_iter(vault.0.ledger.channels()) {
            // A ledger that is behind does not know the records yet, and their acknowledgements would be deleted.
            if vault.unchecked_channels() == 0 {
                let after = self.loss_cursors.remove(&channel);
                let last = logged(vault.check_losses(&channel, after).await).flatten();
                self.loss_cursors.extend(last.map(|last| (channel.clone(), last)));
            }
            let page = logged(vault.check_page(&channel, self.cursors.remove(&channel)).await);
            self.cursors.extend(page.and_then(|(_, last)| Some((channel, last?))));
        }
        Next::routine(self.pause)
    }
}

impl VaultService {
    /// Returns whether another holder has answered about every record. It gives up when none answers at all.
    ///
    /// `compared` counts the records of all pages but the last, so a small channel needs no rest.
    async fn check_all(&self, channel: &str, compared: &mut u64) -> Result<bool, Status> {
        let (mut after, mut is_checked) = (None, true);
        loop {
            let (report, last) = self.check_page(channel, after).await?;
            is_checked &= report.unanswered == 0;
            if last.is_none() || report.unanswered == RECORDS_PER_COMPARISON {
                return Ok(is_checked);
            }
            after = last;
            *compared += RECORDS_PER_COMPARISON as u64;
        }
    }

    /// Looks whether the next acknowledged losses are back. Returns the last record, unless no more follow.
    async fn check_losses(&self, channel: &str, after: Option<Id>) -> Result<Option<Id>, Status> {
        let name = channel.to_owned();
        let page = move |inner: &Inner| inner.store.acknowledged_after(&name, after.as_ref());
        let records = Vec::from_iter(self.blocking(page).await?);
        let last = records.get(RECORDS_PER_COMPARISON - 1).cloned();
        self.reconcile(channel, records, Purpose::Retry).await?;
        Ok(last)
    }
}

impl Inner {
    /// Notes a new record as short if something of it is missing here. No other vault is asked.
    fn look_at(&self, (channel, record): &Place) -> Result<(), Error> {
        if !self.knows_holdings(channel) {
            self.agenda.add_short(channel, record);
            return Ok(());
        }
        let Some(holding) = self.holding(channel, record)? else { return Ok(()) };
        let rows = self.rows(channel, &holding.record)?;
        let has_key = rows.iter().any(|row| {
            row.is_patients && !holding.partner().is_some_and(|it| row.lacks_spare_for(it))
        });
        if !(has_key || holding.others.is_empty())
            || !self.absent_contents(channel, record)?.is_empty()
        {
            self.agenda.add_short(channel, record);
        }
        Ok(())
    }
}

fn logged<T>(result: Result<T, Status>) -> Option<T> {
    result
        .inspect_err(|status| {
            tracing::warn!(reason = status.message(), "records could not be compared")
        })
        .ok()
}
