//! What operations, the passing of time and the removal of an organisation do to the model.

use std::collections::BTreeSet;

use super::super::cast::{Channel, Org, Who};
use super::super::operation::{Operation, Recovery, Right, Terms};
use super::{Expected, Grant, GrantState, Model, Origin, Reading, Record, RecordState};

impl Model {
    /// The state after an operation that succeeded.
    pub(in super::super) fn after(&self, operation: Operation) -> Self {
        let mut next = self.after_abandoned(operation);
        next.keys.extend(next.delivered(operation, self));
        if let Operation::Refer { by, grant, to } = operation {
            let held = self.keys_held(by).filter(|it| self.covers(self.grants[grant].terms, *it));
            next.referred_keys = held.map(|record| (record, to)).collect();
        }
        next
    }

    /// The state after an operation that reached the ledger, but whose client delivered no keys.
    pub(in super::super) fn after_abandoned(&self, operation: Operation) -> Self {
        let mut next = self.clone();
        next.change(operation);
        next.tidied()
    }

    /// The state after 73 hours. An unfinished key recovery expires after 30 days.
    pub(in super::super) fn later(&self) -> Self {
        let mut next = self.clone();
        let older = next.recovery.map(|(step, hours)| (step, hours + 73));
        next.recovery = older.filter(|(_, hours)| *hours < 30 * 24);
        next.end_grants(|_, grant| grant.terms.short);
        next.tidied()
    }

    /// The state after an organisation was removed from the main channel. Its vault's key shares are lost with it.
    pub(in super::super) fn without(&self, org: Org) -> Self {
        let keys = self.keys.difference(&self.fragile_keys).copied().collect();
        let key_at_removal = self.is_active(Who::Patient).then_some(self.recoveries);
        Self { removed: Some(org), keys, key_at_removal, ..self.clone() }.tidied()
    }

    /// Notes that the keys which were delivered since `before` may not have reached every vault.
    pub(in super::super) fn note_disturbance(&mut self, before: &Self) {
        let delivered = self.keys.difference(&before.keys).chain(&self.referred_keys);
        self.fragile_keys
            .extend(delivered.filter(|it| self.records[it.0].channel == Channel::Main));
    }

    fn change(&mut self, operation: Operation) {
        match operation {
            Operation::Add { by, channel } => {
                self.records.push(Record { channel, author: by, state: RecordState::Visible });
            }
            Operation::Grant { by, terms } => {
                let is_lifted = |&(who, channel): &(Who, Channel)| {
                    who == terms.to && [Channel::Main, channel].contains(&terms.channel)
                };
                self.access_ended.retain(|it| terms.right == Right::Denied || !is_lifted(it));
                self.ended_by_patient
                    .retain(|who| self.access_ended.contains(&(*who, Channel::Main)));
                let origin = if by == Who::Parent { Origin::Guardian } else { Origin::Patient };
                self.grants.push(Grant { terms, origin, state: GrantState::InForce });
            }
            Operation::Revoke { grant, .. } | Operation::RevokeFromMain { grant, .. } => {
                self.end_grants(|number, _| number == grant);
                // The client deletes the keys that the reader may not use now. For a suspended reader these are all.
                let reader = self.grants[grant].terms.to;
                if !self.is_active(reader) {
                    self.keys.retain(|(_, who)| *who != reader);
                }
            }
            Operation::Keep { grant } => self.grants[grant].origin = Origin::Patient,
            Operation::EndAccess { of, by, .. } => {
                self.ended_by_patient.extend((by == Who::Patient).then_some(of));
                self.access_ended.extend(Channel::ALL.map(|channel| (of, channel)));
                self.end_grants(|_, it| it.terms.to == of && it.terms.right != Right::Denied);
            }
            Operation::Refer { grant, to, .. } => {
                let terms = Terms { to, right: Right::Read, ..self.grants[grant].terms };
                let origin = Origin::Referral(grant);
                self.grants.push(Grant { terms, origin, state: GrantState::Offered });
            }
            Operation::AcceptReferral { grant, .. } => {
                self.grants[grant].state = GrantState::InForce
            }
            Operation::Hide { record, .. } => self.records[record].state = RecordState::Hidden,
            Operation::Unhide { record, .. } => self.records[record].state = RecordState::Visible,
            Operation::Erase { record, .. } | Operation::Withdraw { record, .. } => {
                self.records[record].state = RecordState::Gone;
            }
            Operation::Suspend(who) => {
                self.suspended.insert(who);
                self.recovery = self.recovery.filter(|_| who != Who::Patient);
            }
            Operation::Resume(who) => self.suspended.retain(|it| *it != who),
            Operation::Guardianship(step) => self.guardianship = Some(step),
            Operation::EndGuardianship => {
                self.guardianship = None;
                self.end_grants(|_, grant| grant.origin == Origin::Guardian);
            }
            Operation::Recovery(Recovery::Finish) => {
                self.recovery = None;
                self.recoveries += 1;
                self.keys.retain(|(_, who)| *who != Who::Patient);
            }
            Operation::Recovery(step) => {
                self.recovery = Some((step, self.recovery.map_or(0, |(_, hours)| hours)));
            }
            Operation::VetoRecovery => self.recovery = None,
            Operation::DeliverKeys(_) => {}
        }
    }

    /// Ends the chosen grants, and the referrals under them. A referral always comes after its origin in the list.
    fn end_grants(&mut self, is_chosen: impl Fn(usize, &Grant) -> bool) {
        for number in 0..self.grants.len() {
            let grant = self.grants[number];
            let is_orphan = matches!(grant.origin, Origin::Referral(origin)
                if self.grants[origin].state == GrantState::Ended);
            if is_orphan || is_chosen(number, &grant) {
                self.grants[number].state = GrantState::Ended;
            }
        }
    }

    /// The keys that an operation must have delivered when it reports success. A client can only deliver keys that it has.
    fn delivered(&self, operation: Operation, before: &Self) -> BTreeSet<Reading> {
        let has_key = |who: Who, record: usize| before.read((record, who)) == Expected::Content;
        let is_due = |&(record, who): &Reading| match operation {
            Operation::Add { .. } => record == before.records.len(),
            Operation::Grant { by, terms } => {
                who == terms.to && self.covers(terms, record) && has_key(by, record)
            }
            Operation::Unhide { by, record: shown } => record == shown && has_key(by, record),
            Operation::AcceptReferral { .. } => before.referred_keys.contains(&(record, who)),
            Operation::DeliverKeys(channel) => {
                self.records[record].channel == channel && has_key(Who::Patient, record)
            }
            _ => false,
        };
        self.readings().filter(is_due).filter(|it| self.read(*it) != Expected::Refusal).collect()
    }

    fn keys_held(&self, who: Who) -> impl Iterator<Item = usize> {
        (0..self.records.len()).filter(move |record| self.read((*record, who)) == Expected::Content)
    }

    /// Vaults may delete the key of a reader who is no longer entitled to it.
    fn tidied(mut self) -> Self {
        self.keys = self.keys.iter().copied().filter(|it| self.is_entitled(*it)).collect();
        self.referred_keys.clear();
        self
    }
}
