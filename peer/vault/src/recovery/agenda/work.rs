//! The loops that work through the agenda.
//!
//! An idle vault compares one page of each channel at each pause, however many records there are.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use carecord_health::ids::Id;
use tokio::time::{Instant, sleep};
use tonic::Status;

use super::{Need, Place};
use crate::limits::{RECORDS_PER_COMPARISON, SHORT_RECORDS_PAUSE};
use crate::pacing::rest_after;
use crate::recovery::reconcile::Purpose;
use crate::service::Inner;
use crate::{Error, VaultService};

/// An unrepairable record is tried only in one of so many passes through the queue.
const UNREPAIRABLE_EVERY: u32 = 10;

impl VaultService {
    /// Works through the agenda until the future is dropped. After each `pause` it also compares one page of each channel.
    pub async fn keep_complete(&self, channels: impl Fn() -> Vec<String>, pause: Duration) {
        tokio::join!(
            self.retry_short(),
            self.continue_refreshes(&channels),
            self.check_channels(),
            self.watch_new(),
            self.scrub(&channels, pause)
        );
    }

    async fn retry_short(&self) {
        let (mut after, mut passes) = (None, 0_u32);
        loop {
            let mut page = self.0.agenda.page_after(Need::Repair, after.as_ref());
            after = page.last().cloned();
            passes = passes.wrapping_add(after.is_none().into());
            if passes % UNREPAIRABLE_EVERY != 0 {
                self.0.agenda.drop_unrepairable(&mut page);
            }
            let mut has_progressed = false;
            if let Some((channel, _)) = after.as_ref().filter(|_| !page.is_empty()) {
                let (records, count) =
                    (Vec::from_iter(page.iter().map(|it| it.1.clone())), self.short_records());
                let report = logged(self.reconcile(channel, records, Purpose::Retry).await);
                let answered = report
                    .as_ref()
                    .filter(|it| it.failure.is_none() && it.unanswered == 0 && !it.has_progressed);
                self.0.agenda.count_attempt(page, answered.map(|report| &report.unsupplied));
                has_progressed =
                    report.is_some_and(|it| it.has_progressed) || self.short_records() < count;
            }
            if !has_progressed {
                sleep(SHORT_RECORDS_PAUSE).await;
            }
        }
    }

    async fn continue_refreshes(&self, channels: impl Fn() -> Vec<String>) {
        let mut has_refreshed = false;
        loop {
            if has_refreshed && self.refreshing_records() == 0 {
                tracing::info!("the key shares are refreshed");
                has_refreshed = false;
            }
            sleep(SHORT_RECORDS_PAUSE).await;
            // A restored vault must first have its rows back, or they would not be marked.
            let unchecked = self.0.agenda.0.lock().unchecked.clone();
            for channel in channels().iter().filter(|it| !unchecked.contains_key(*it)) {
                logged(self.refresh_after_replacement(channel).await);
            }
            let mut page = self.0.agenda.page_after(Need::Refresh, None);
            while let Some(last) = page.last().cloned() {
                let records = Vec::from_iter(page.into_iter().map(|it| it.1));
                let report = logged(self.reconcile(&last.0, records, Purpose::Check).await);
                has_refreshed |= report.as_ref().is_some_and(|it| !it.refreshing.is_empty());
                if report.is_none_or(|it| it.is_stalled()) {
                    sleep(SHORT_RECORDS_PAUSE).await;
                }
                page = self.0.agenda.page_after(Need::Refresh, Some(&last));
            }
        }
    }

    async fn check_channels(&self) {
        let mut due = BTreeMap::<String, Instant>::new();
        loop {
            for (channel, added) in self.0.agenda.checkable() {
                let begun = Instant::now();
                if due.get(&channel).is_some_and(|due| begun < *due) {
                    continue;
                }
                let mut compared = 0;
                let is_checked =
                    logged(self.check_all(&channel, &mut compared).await) == Some(true);
                let mut entries = self.0.agenda.0.lock();
                if is_checked && entries.unchecked.get(&channel) == Some(&added) {
                    entries.unchecked.remove(&channel);
                }
                due.insert(channel, Instant::now() + rest_after(begun.elapsed(), compared));
            }
            sleep(SHORT_RECORDS_PAUSE).await;
        }
    }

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

    async fn watch_new(&self) {
        let mut is_checking = false;
        loop {
            is_checking |= self.unchecked_channels() > 0;
            if is_checking && self.unchecked_channels() + self.short_records() == 0 {
                tracing::info!("the vault has all its key shares and ciphertexts");
                is_checking = false;
            }
            self.export_agenda();
            sleep(SHORT_RECORDS_PAUSE).await;
            let new = self.0.agenda.take_new();
            if !new.is_empty() {
                logged(
                    self.blocking(move |inner| new.iter().try_for_each(|it| inner.look_at(it)))
                        .await,
                );
            }
        }
    }

    async fn scrub(&self, channels: impl Fn() -> Vec<String>, pause: Duration) {
        let mut cursors = BTreeMap::<String, Id>::new();
        let mut loss_cursors = BTreeMap::<String, Id>::new();
        loop {
            sleep(pause).await;
            for channel in BTreeSet::from_iter(channels()) {
                // A ledger that is behind does not know the records yet, and their acknowledgements would be deleted.
                if self.unchecked_channels() == 0 {
                    let after = loss_cursors.remove(&channel);
                    let last = logged(self.check_losses(&channel, after).await).flatten();
                    loss_cursors.extend(last.map(|last| (channel.clone(), last)));
                }
                let page = logged(self.check_page(&channel, cursors.remove(&channel)).await);
                cursors.extend(page.and_then(|(_, last)| Some((channel, last?))));
            }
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
