//! What is compared with the model after a step: readers' accesses, the records office's custody, and the audit logs.

use std::collections::BTreeSet;

use carecord::session::retry;
use carecord_health::audit::{Entry, LoggedAction};
use carecord_health::keys::custodian_id;
use carecord_health::vocabulary::{Decision, Purpose};
use carecord_sdk::health::calls;
use rand::seq::{IteratorRandom, SliceRandom};
use serde_json::json;

use super::super::cast::Org;
use super::super::history::{Kind, Stop};
use super::generator::existing;
use super::history::{History, expect};
use super::model::{
    DUPLICATE, HOSPITALS, KEPT, Line, Model, Operation, Place, READERS, Status, Who,
};
use super::operations::{AUDITOR, content, evidence, typed};
use crate::trial::CHANNEL;

/// Besides all that the step has changed.
const RANDOM_READINGS: usize = 1;

impl History<'_> {
    /// The record that the step was about, or else any.
    pub(super) fn choose_probed(&mut self, operation: Operation) {
        let in_custody =
            || existing(&self.model).filter(|it| self.model.records[*it].custodian().is_some());
        let touched = in_custody()
            .find(|it| matches!(operation, Operation::Record(.., number) if number == *it));
        self.probed = touched.or_else(|| in_custody().choose(&mut self.rng));
    }

    pub(super) async fn read(&mut self) -> Result<(), Stop> {
        let all = (0..self.records.len()).flat_map(|number| READERS.map(|who| (who, number)));
        let seen = |model: &Model, (who, number): (Who, usize)| {
            model.may_read(who, number).then(|| model.records[number].authors.len())
        };
        let (mut chosen, mut others): (Vec<_>, Vec<_>) =
            all.partition(|it| seen(&self.model, *it) != seen(&self.before, *it));
        others.shuffle(&mut self.rng);
        chosen.extend(others.into_iter().take(RANDOM_READINGS));
        // A breach is the graver difference, so it is looked for first.
        chosen.sort_by_key(|(who, number)| self.model.may_read(*who, *number));
        for (who, number) in chosen {
            let purpose =
                if let Who::Doctor(_) = who { Purpose::Treatment } else { Purpose::PatientRequest };
            let (is_allowed, record) =
                (self.model.may_read(who, number), &self.model.records[number]);
            let opened =
                retry(|| self.person(who).open_record(&self.records[number].id, purpose)).await;
            let what = format!("opening record {number} as {who:?}");
            if expect(is_allowed, &what, opened)?
                .is_some_and(|it| it.content != content(number, record.authors.len()))
            {
                return Err(Stop::Differs(Kind::Lockout, format!("{what} gives another content")));
            }
            if self.model.may_act(who) && record.status != Status::Erased {
                self.model.log_record(number, "open", who, is_allowed);
            }
            self.done.push("readings".to_owned());
        }
        Ok(())
    }

    /// A dead or merged account's key is refused on its own channel and on the main channel.
    pub(super) async fn check_closed_keys(&mut self) -> Result<(), Stop> {
        let who = Who::Patient(self.touched);
        if self.model.may_act(who) {
            return Ok(());
        }
        let me = self.person(who);
        let log = retry(|| me.call(calls::audit::list_mine("", 1))).await;
        expect(false, "reading the log with a closed account's key", log)?;
        let queue =
            async || me.on_channel(CHANNEL).await?.call(calls::approvals::list("", 1)).await;
        expect(
            false,
            "a call on the main channel with a closed account's key",
            retry(queue).await,
        )?;
        self.done.push("closed keys refused".to_owned());
        Ok(())
    }

    /// The hospital that has the probed record in custody, and the key of its request.
    fn custody(&self) -> Option<(Org, (usize, usize, Place))> {
        let record = &self.model.records[self.probed?];
        Some((
            record.custodian()?,
            (self.probed?, record.owner, self.model.accounts[record.owner].place),
        ))
    }

    /// Before the second officer signs, the first one must get nothing.
    pub(super) async fn sign(&mut self, officer: usize) -> Result<(), Stop> {
        let Some((org, key @ (number, account, _))) = self.custody() else { return Ok(()) };
        let (by, record) = (Who::Officer(org, officer), &self.records[number].id);
        match self.requests.get(&key) {
            Some(request) if request.is_approved() => return Ok(()),
            Some(request) => {
                let alone = retry(|| {
                    self.person(Who::Officer(org, 0)).open_in_custody(
                        &self.staff.keys[&org],
                        request,
                        record,
                    )
                });
                expect(false, "an opening by one officer", alone.await)?;
            }
            None => {}
        }
        let terms = typed(
            json!({"patient": self.account(account), "ground": self.ground, "reason": evidence(), "records": [record]}),
        )?;
        let request = retry(|| self.person(by).call(calls::office::sign(&terms))).await?;
        self.requests.insert(key, request);
        self.model.log(account, "request", by);
        Ok(())
    }

    /// Whatever has happened to a record short of its erasure, its hospital opens exactly the versions that it wrote.
    pub(super) async fn disclose(&mut self) -> Result<(), Stop> {
        let Some((org, key @ (number, ..))) = self.custody() else { return Ok(()) };
        let (by, mut contents) = (Who::Officer(org, 0), Vec::new());
        let officer = self.person(by);
        let opened = retry(|| {
            officer.open_in_custody(
                &self.staff.keys[&org],
                &self.requests[&key],
                &self.records[number].id,
            )
        });
        // A wrong match is in no package for the patient, and neither is a record whose withdrawal or return waits.
        let record = &self.model.records[number];
        let is_misfiled = record.status == Status::Withdrawn
            || record.is_withdrawal_asked
            || self.model.is_claimed_back(record);
        let is_allowed = self.ground == "court-order" || !is_misfiled;
        let Some(versions) =
            expect(is_allowed, &format!("the disclosure of record {number}"), opened.await)?
        else {
            return Ok(());
        };
        for version in versions {
            let mut bytes = Vec::new();
            expect(
                true,
                &format!("the custody of record {number}"),
                officer.read_in_custody(&version, &mut bytes).await,
            )?;
            contents.push(bytes);
        }
        let written = self.model.records[number]
            .authors
            .iter()
            .zip(1..)
            .filter(|it| *it.0 == Who::Doctor(org));
        if contents != Vec::from_iter(written.map(|(_, version)| content(number, version))) {
            return Err(Stop::Differs(
                Kind::Lockout,
                format!("the office gets other versions of record {number}"),
            ));
        }
        self.model.log_record(number, "open", by, true);
        self.done.push("disclosures".to_owned());
        Ok(())
    }

    /// The order is not compared. Neither is the passing on of keys, because the manual does not say how often a client does that.
    pub(super) async fn compare_logs(&mut self) -> Result<(), Stop> {
        for account in [KEPT, DUPLICATE] {
            let read = async || {
                self.person(AUDITOR)
                    .for_patient(self.account(account))
                    .await?
                    .audit_under(&self.mandates[account])
                    .await
            };
            let (mut missing, mut optional) = self.model.expected_log(account);
            let mut extra = Vec::new();
            for entry in retry(read).await?.iter().filter(|it| !it.is_key_passing()) {
                let line = self.line(entry);
                let take = |lines: &mut Vec<Line>| {
                    let at = lines.iter().position(|expected| Some(expected) == line.as_ref());
                    at.map(|at| lines.remove(at)).is_some()
                };
                if !take(&mut missing) && !take(&mut optional) {
                    extra.push(line);
                }
            }
            if !missing.is_empty() || !extra.is_empty() {
                return Err(Stop::Differs(
                    Kind::UntrueLog,
                    format!(
                        "the log of account {account} lacks {missing:?}, and has {extra:?} too"
                    ),
                ));
            }
            self.done.push("logs compared".to_owned());
        }
        Ok(())
    }

    /// Nothing if the actor is unknown.
    fn line(&self, entry: &Entry) -> Option<Line> {
        let people =
            self.family.iter().chain(&self.staff.people).map(|(who, person)| (who, person.id()));
        let actor = match people.chain(&self.registrars).find(|(_, id)| **id == entry.actor) {
            Some((who, _)) => *who,
            // A move is the new hospital's act.
            None => HOSPITALS.map(Who::Registrar).into_iter().find(|registrar| {
                entry.org.as_str() == registrar.org().msp_id()
                    && entry.actor == custodian_id(&entry.org)
            })?,
        };
        let name = LoggedAction::from(entry).kind.word();
        Some((
            name,
            actor,
            self.records.iter().position(|it| it.id == entry.object),
            entry.decision == Decision::Permit,
        ))
    }
}

impl Model {
    /// The entries that an account's log must have, and those that it may have. A linked duplicate's count as the kept account's,
    /// but a channel cannot read another home channel.
    fn expected_log(&self, account: usize) -> (Vec<Line>, Vec<Line>) {
        let own = BTreeSet::from_iter(&self.accounts[account].log);
        let duplicate = &self.accounts[DUPLICATE];
        let is_linked = account == KEPT && duplicate.is_closed;
        let linked = duplicate.log.iter().filter(|entry| is_linked && !own.contains(entry));
        let mut linked = Vec::from_iter(linked.map(|entry| self.entries[*entry].clone()));
        let mut required = Vec::from_iter(own.iter().map(|entry| self.entries[**entry].clone()));
        if self.are_together() {
            required.append(&mut linked);
        }
        (required, linked)
    }
}
