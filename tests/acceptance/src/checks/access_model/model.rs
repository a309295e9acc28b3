//! The model: who may read and write what in one patient's chart.
//!
//! It is written from the manual, and uses no code of the product. This file has the state and the rules that decide;
//! `changes` has what each operation does to the state.

mod changes;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use super::cast::{Channel, Org, Who};
use super::operation::{Guardianship, Operation, Recovery, Right, Terms};

/// A record's number, and somebody who tries to open it.
pub(super) type Reading = (usize, Who);

/// What must happen when somebody opens a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Expected {
    /// The reader gets the content.
    Content,
    /// The ledger permits it. The reader may lack the key, because no client that has it was at work since.
    Permit,
    Refusal,
    /// The manual promises nothing.
    Anything,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RecordState {
    Visible,
    Hidden,
    /// Erased or withdrawn.
    Gone,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Record {
    pub(super) channel: Channel,
    pub(super) author: Who,
    pub(super) state: RecordState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum GrantState {
    /// A referral that has not been accepted.
    Offered,
    InForce,
    Ended,
}

/// Where a grant comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    Patient,
    Guardian,
    /// A referral under the grant with this number.
    Referral(usize),
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Grant {
    pub(super) terms: Terms,
    pub(super) origin: Origin,
    pub(super) state: GrantState,
}

/// One patient's chart, and the status of the people around her.
#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    pub(super) records: Vec<Record>,
    pub(super) grants: Vec<Grant>,
    pub(super) suspended: BTreeSet<Who>,
    pub(super) removed: Option<Org>,
    /// The last step that was taken towards a guardianship.
    pub(super) guardianship: Option<Guardianship>,
    /// The last step that was taken of a key recovery, and its age in hours.
    pub(super) recovery: Option<(Recovery, u32)>,
    /// How many key recoveries have been finished.
    pub(super) recoveries: usize,
    /// The value of `recoveries` when an organisation was removed, if the patient was active then.
    key_at_removal: Option<usize>,
    /// Whose access has been ended, and the channels on which no permit has lifted that since.
    access_ended: BTreeSet<(Who, Channel)>,
    /// Whose access the patient has ended herself, until a permit on the main channel lifts that.
    ended_by_patient: BTreeSet<Who>,
    /// The readers who must have a record's key by now.
    keys: BTreeSet<Reading>,
    /// Keys that were delivered while a vault may have been unreachable. Only two of their three shares need exist.
    fragile_keys: BTreeSet<Reading>,
    /// The keys that the operation just before sent along with a referral.
    referred_keys: BTreeSet<Reading>,
}

impl Model {
    /// What must happen when somebody opens a record. The record need not exist.
    pub(super) fn read(&self, reading @ (record, who): Reading) -> Expected {
        if !self.is_active(who) || !self.is_entitled(reading) {
            Expected::Refusal
        } else if self.is_unspecified(who, self.records[record].channel) {
            Expected::Anything
        } else if self.keys.contains(&reading) {
            Expected::Content
        } else {
            Expected::Permit
        }
    }

    /// Whether somebody may add a record to the chart.
    pub(super) fn may_write(&self, who: Who, channel: Channel) -> bool {
        let is_granted =
            self.in_force(who).any(|it| it.right == Right::ReadAndWrite && it.channel == channel);
        let is_at_home = Who::PRACTITIONERS.contains(&who) && who.org() == Who::Patient.org();
        let has_right = who == Who::Patient || self.is_guardian(who) || is_granted || is_at_home;
        let are_active = self.is_active(who) && self.is_active(Who::Patient);
        are_active && channel.has(who) && has_right && !self.is_denied(who, channel, None)
    }

    /// Whether the product must carry an operation out. If not, it must refuse it.
    pub(super) fn allows(&self, operation: Operation) -> bool {
        let is_permitted = match operation {
            Operation::Add { by, channel } => self.may_write(by, channel),
            Operation::Grant { by: Who::Parent, terms }
                if terms.right != Right::Denied
                    && self.ended_by_patient.contains(&terms.to)
                    && self.has_ended_access(terms.to, terms.channel) =>
            {
                false
            }
            Operation::Grant { by, .. }
            | Operation::Revoke { by, .. }
            | Operation::EndAccess { by, .. } => by == Who::Patient || self.is_guardian(by),
            Operation::Refer { by, grant, .. } => {
                self.grants[grant].terms.to == by && self.may_refer_under(grant)
            }
            Operation::AcceptReferral { by, grant } => {
                let Grant { terms, state, origin } = self.grants[grant];
                (terms.to, state) == (by, GrantState::Offered)
                    && matches!(origin, Origin::Referral(under) if self.may_refer_under(under))
                    && !self.has_ended_access(by, terms.channel)
            }
            Operation::RevokeFromMain { by, .. }
            | Operation::Hide { by, .. }
            | Operation::Unhide { by, .. }
            | Operation::Erase { by, .. } => by == Who::Patient,
            Operation::Withdraw { by, record } => {
                let author = self.records[record].author;
                Who::PRACTITIONERS.contains(&author) && by.is_none_or(|by| by == author)
            }
            Operation::Recovery(Recovery::Finish) => {
                matches!(self.recovery, Some((Recovery::Approve, 72..)))
            }
            _ => true,
        };
        is_permitted && operation.actor().is_none_or(|who| self.is_active(who))
    }

    /// Whether somebody can do anything at all, on any channel.
    pub(super) fn is_active(&self, who: Who) -> bool {
        who != Who::LostKey && !self.suspended.contains(&who) && self.removed != Some(who.org())
    }

    /// Whether a channel has all the members that it needs.
    pub(super) fn is_intact(&self, channel: Channel) -> bool {
        channel.clerk().is_none_or(|clerk| self.removed != Some(clerk.org()))
    }

    /// Whether a channel must answer somebody's attempt to read. A circle that has lost a member still serves the patient, as long
    /// as the removed member's last copy of the main channel has her active and with her current key.
    pub(super) fn serves(&self, who: Who, channel: Channel) -> bool {
        self.is_intact(channel)
            || (who == Who::Patient && self.key_at_removal == Some(self.recoveries))
    }

    /// Everybody who can try something on a channel.
    pub(super) fn people(&self, channel: Channel) -> impl Iterator<Item = Who> {
        let lost_key = (self.recoveries > 0).then_some(Who::LostKey);
        Who::REGISTERED.into_iter().chain(lost_key).filter(move |who| channel.has(*who))
    }

    /// The same for adding records. The manual does not say whether a guardian adds records in a circle.
    pub(super) fn writers(&self, channel: Channel) -> impl Iterator<Item = Who> {
        self.people(channel).filter(move |who| channel == Channel::Main || *who != Who::Parent)
    }

    /// Every record with everybody who can try to open it.
    pub(super) fn readings(&self) -> impl Iterator<Item = Reading> {
        let records = self.records.iter().enumerate();
        records.flat_map(|(number, it)| self.people(it.channel).map(move |who| (number, who)))
    }

    /// Whether somebody's access has been ended, and no permit has lifted that since.
    pub(super) fn has_ended_access(&self, who: Who, channel: Channel) -> bool {
        self.access_ended.contains(&(who, channel))
    }

    /// Whether a denial, or the end of their access, stops somebody. A denial on the main channel holds in the circles too.
    pub(super) fn is_denied(&self, who: Who, channel: Channel, record: Option<usize>) -> bool {
        self.has_ended_access(who, channel)
            || self.in_force(who).any(|terms| {
                terms.right == Right::Denied
                    && [Channel::Main, channel].contains(&terms.channel)
                    && (terms.only.is_none() || terms.only == record)
            })
    }

    /// Whether the patient's decisions let somebody read a record, whatever that person's status.
    fn is_entitled(&self, (number, who): Reading) -> bool {
        let Some(record) = self.records.get(number) else { return false };
        match record.state {
            RecordState::Gone => false,
            _ if who == Who::Patient => true,
            RecordState::Hidden => false,
            RecordState::Visible => {
                let is_granted = self.in_force(who).any(|terms| self.covers(terms, number));
                (is_granted || self.is_guardian(who))
                    && !self.is_denied(who, record.channel, Some(number))
            }
        }
    }

    /// Whether a grant permits reading a record. A clerk's grant that names no record covers claims only, and every
    /// record in a circle is a claim.
    fn covers(&self, terms: Terms, record: usize) -> bool {
        let is_clerk = [Who::ClerkX, Who::ClerkY].contains(&terms.to);
        let is_in_scope = match terms.only {
            Some(only) => only == record,
            None => !is_clerk || terms.channel != Channel::Main,
        };
        terms.right != Right::Denied && terms.channel == self.records[record].channel && is_in_scope
    }

    /// Whether the manual leaves open if somebody who is entitled to read on a channel can do so.
    fn is_unspecified(&self, who: Who, channel: Channel) -> bool {
        !self.serves(who, channel) || (who == Who::Parent && channel != Channel::Main)
    }

    /// Whether a grant's holder may refer the patient. It is asked when a referral is offered, and again when it is accepted.
    fn may_refer_under(&self, grant: usize) -> bool {
        let Grant { terms, state, .. } = self.grants[grant];
        let has_denial = self
            .in_force(terms.to)
            .any(|it| it.right == Right::Denied && it.channel == terms.channel);
        (terms.right, state) == (Right::ReadAndRefer, GrantState::InForce)
            && self.is_active(terms.to)
            && self.is_active(Who::Patient)
            && !has_denial
    }

    fn is_guardian(&self, who: Who) -> bool {
        who == Who::Parent && self.guardianship == Some(Guardianship::Accept)
    }

    fn in_force(&self, to: Who) -> impl Iterator<Item = Terms> {
        let in_force = self.grants.iter().filter(|grant| grant.state == GrantState::InForce);
        in_force.map(|grant| grant.terms).filter(move |terms| terms.to == to)
    }
}
