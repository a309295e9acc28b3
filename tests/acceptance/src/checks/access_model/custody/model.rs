//! One person with two accounts, and who may do what with their records. It is written from the manual, and uses no code of the product.

use std::collections::BTreeSet;

use super::super::cast::Org;

/// The account that the patient goes on using, and its duplicate.
pub(super) const KEPT: usize = 0;
pub(super) const DUPLICATE: usize = 1;
pub(super) const HOSPITALS: [Org; 2] = [Org::HospitalA, Org::HospitalB];
/// A witness of both home channels.
pub(super) const APPROVER: Org = Org::InsurerX;
/// The other witness. In the last histories it leaves the consortium.
pub(super) const LEAVER: Org = Org::InsurerY;
pub(super) const READERS: [Who; 5] = [
    Who::Patient(KEPT),
    Who::Patient(DUPLICATE),
    Who::Relative,
    Who::Doctor(Org::HospitalA),
    Who::Doctor(Org::HospitalB),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Who {
    Patient(usize),
    /// Can become the guardian or representative of the kept account.
    Relative,
    Doctor(Org),
    /// The first or the second officer.
    Officer(Org, usize),
    Registrar(Org),
    /// A second registrar of HospitalA, who can be suspended.
    Clerk,
}

/// The hospital whose home channel has an account. Without one, it is a patient of HospitalA on the main channel.
pub(super) type Place = Option<Org>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnRecord {
    AddVersion,
    Hide,
    Unhide,
    Retract,
    Erase,
    AskWithdrawal,
    Withdraw,
    Hold,
    ReleaseHold,
    SetRetention,
    ReleaseScreened,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnAccount {
    Add,
    /// Lets that hospital's doctor read and add records.
    Grant(Org),
    Revoke(Org),
    ProposeGuardian,
    ApproveGuardian,
    AcceptGuardian,
    /// From the queue: the end of a guardianship that is not in force yet.
    ObjectToRequest,
    CancelRequest,
    ContestGuardian,
    /// From the queue: the decision for the patient who contests.
    EndGuardian,
    /// The patient blocks the relative.
    EndAccess,
    ProposeLiftBlock,
    LiftBlock,
    StartScreening,
    StopScreening,
    /// Of the clerk.
    Suspend,
    Reinstate,
    /// A death for the kept account, and a link for the duplicate.
    ProposeClosure,
    ApproveClosure,
    /// Undoes a death, withdraws a proposal, or proposes to undo a link.
    Reopen,
    ApproveUnlink,
    ApproveMove(Org),
    Move(Org),
}

/// Who does what to the record or account with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Record(Who, OnRecord, usize),
    Account(Who, OnAccount, usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Status {
    Active,
    Retracted,
    Withdrawn,
    Erased,
}

#[derive(Clone, Debug)]
pub(super) struct Record {
    pub(super) owner: usize,
    pub(super) is_from_duplicate: bool,
    /// The author of each version.
    pub(super) authors: Vec<Who>,
    pub(super) status: Status,
    pub(super) is_hidden: bool,
    pub(super) was_hidden_before_link: bool,
    pub(super) holders: Vec<Who>,
    pub(super) is_hold_confirmed: bool,
    /// Whether the member that leaves has released its part of the present hold.
    pub(super) is_released_by_leaver: bool,
    /// Whether the first officer has asked for its withdrawal, because of a wrong match.
    pub(super) is_withdrawal_asked: bool,
    /// The version that has been checked for the patient who screens.
    pub(super) screened: usize,
}

/// An audit log entry: the action, its actor, its record, and whether it was permitted.
pub(super) type Line = (String, Who, Option<usize>, bool);

#[derive(Clone, Debug, Default)]
pub(super) struct Account {
    pub(super) place: Place,
    pub(super) approved_move: Option<Org>,
    /// The hospitals whose doctors have a permit, and those of them who may still read.
    pub(super) writers: BTreeSet<Org>,
    pub(super) readers: BTreeSet<Org>,
    /// The hospital that has proposed to close it or, for a linked duplicate, to undo the link.
    pub(super) proposed_by: Option<Org>,
    pub(super) is_closed: bool,
    /// Indexes into [`Model::entries`].
    pub(super) log: Vec<usize>,
}

/// The relative's guardianship of the kept account.
#[derive(Clone, Copy, Debug)]
pub(super) struct Guardianship {
    pub(super) proposer: Who,
    pub(super) approver: Option<Org>,
    pub(super) is_accepted: bool,
    pub(super) is_contested: bool,
    /// The hospital that has proposed to lift the patient's block.
    pub(super) lifting: Option<Org>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    pub(super) accounts: [Account; 2],
    pub(super) records: Vec<Record>,
    pub(super) entries: Vec<Line>,
    pub(super) guardianship: Option<Guardianship>,
    /// Whether the kept account has blocked the relative, and whether it screens new records.
    pub(super) is_blocked: bool,
    pub(super) screens: bool,
    pub(super) is_clerk_suspended: bool,
    /// A home channel whose witness has left takes no patient until it has a new one, so such a history has no moves.
    pub(super) will_lose_member: bool,
    pub(super) has_leaver_left: bool,
}

impl Who {
    pub(super) fn org(self) -> Org {
        match self {
            Self::Doctor(org) | Self::Officer(org, _) | Self::Registrar(org) => org,
            Self::Patient(_) | Self::Relative | Self::Clerk => Org::HospitalA,
        }
    }
}

impl Account {
    pub(super) fn hospital(&self) -> Org {
        self.place.unwrap_or(Org::HospitalA)
    }

    pub(super) fn is_proposed(&self) -> bool {
        self.proposed_by == Some(self.hospital())
    }
}

impl Record {
    pub(super) fn custodian(&self) -> Option<Org> {
        if let Who::Doctor(org) = self.authors[0] { Some(org) } else { None }
    }

    /// Only HospitalA has a retention policy.
    fn is_retained(&self) -> bool {
        self.custodian() == Some(Org::HospitalA)
    }
}

impl Model {
    /// The key of a dead or merged account does nothing on any channel, and neither does a suspended registrar's.
    pub(super) fn may_act(&self, who: Who) -> bool {
        match who {
            Who::Patient(account) => !self.accounts[account].is_closed,
            Who::Clerk => !self.is_clerk_suspended,
            _ => true,
        }
    }

    pub(super) fn has_guardian(&self) -> bool {
        self.guardianship.is_some_and(|guardianship| guardianship.is_accepted)
    }

    /// A guardianship never lifts the patient's block by itself.
    pub(super) fn guardian_may_act(&self) -> bool {
        self.has_guardian() && !self.is_blocked
    }

    /// The guardianship that is proposed and not accepted yet.
    pub(super) fn pending_guardianship(&self) -> Option<Guardianship> {
        self.guardianship.filter(|guardianship| !guardianship.is_accepted)
    }

    /// A signature counts only while its signer is valid, and a new hospital has not seen the evidence.
    pub(super) fn has_lapsed(&self) -> bool {
        self.pending_guardianship().is_some_and(|Guardianship { proposer, approver, .. }| {
            let has_moved = approver.is_none() && proposer.org() != self.accounts[KEPT].hospital();
            has_moved || !self.may_act(proposer)
        })
    }

    /// Whether the pending guardianship has a second signature that counts.
    pub(super) fn is_approved(&self) -> bool {
        let approver = self.pending_guardianship().and_then(|guardianship| guardianship.approver);
        approver.is_some_and(|org| org != LEAVER || !self.has_leaver_left)
    }

    pub(super) fn is_lifting(&self) -> bool {
        self.guardianship.and_then(|guardianship| guardianship.lifting)
            == Some(self.accounts[KEPT].hospital())
    }

    /// Whether a record's present version waits for the check of the patient or her guardian.
    pub(super) fn waits(&self, record: &Record) -> bool {
        self.screens
            && record.owner == KEPT
            && record.screened != record.authors.len()
            && record.authors.last() != Some(&Who::Patient(KEPT))
    }

    pub(super) fn are_together(&self) -> bool {
        self.accounts[KEPT].place == self.accounts[DUPLICATE].place
    }

    /// Whether a record came with the link, whose undoing waits on the record's channel.
    pub(super) fn is_claimed_back(&self, record: &Record) -> bool {
        let duplicate = &self.accounts[DUPLICATE];
        record.is_from_duplicate
            && duplicate.is_closed
            && duplicate.is_proposed()
            && self.are_together()
    }

    pub(super) fn may_read(&self, who: Who, number: usize) -> bool {
        let Some(record) = self.records.get(number) else { return false };
        match who {
            Who::Patient(account) => {
                account == record.owner && self.may_act(who) && record.status < Status::Withdrawn
            }
            _ if record.is_hidden || record.status != Status::Active => false,
            Who::Doctor(org) => {
                self.accounts[record.owner].readers.contains(&org)
                    && (!self.waits(record) || record.authors.last() == Some(&who))
            }
            _ => who == Who::Relative && record.owner == KEPT && self.guardian_may_act(),
        }
    }

    /// Whether the product must carry an operation out. If not, it must refuse it.
    pub(super) fn allows(&self, operation: Operation) -> bool {
        match operation {
            Operation::Record(by, what, number) => {
                self.may_act(by) && self.allows_on_record(by, what, &self.records[number])
            }
            Operation::Account(by, what, number) => {
                self.may_act(by) && self.allows_on_account(by, what, number)
            }
        }
    }

    fn allows_on_record(&self, by: Who, what: OnRecord, record: &Record) -> bool {
        let (is_owner, is_free) = (by == Who::Patient(record.owner), record.holders.is_empty());
        match what {
            OnRecord::AddVersion => {
                // A hold keeps out only a version after which no records office could open the present one.
                let is_preserved =
                    !is_owner && matches!(record.authors.last(), Some(Who::Doctor(_)));
                (is_free || is_preserved)
                    && record.status == Status::Active
                    && self.may_write(by, record.owner)
                    && (is_owner || !record.is_hidden)
                    && !(is_owner && record.is_retained())
            }
            OnRecord::Hide | OnRecord::Unhide => is_owner,
            OnRecord::Retract => is_owner && !record.is_from_duplicate,
            OnRecord::Erase => {
                is_owner && is_free && !record.is_retained() && !self.is_claimed_back(record)
            }
            OnRecord::Withdraw => {
                let is_second = matches!(by, Who::Officer(_, 1)) && record.is_withdrawal_asked;
                is_second || (is_free && !record.is_retained())
            }
            OnRecord::ReleaseScreened => is_owner || (self.guardian_may_act() && !record.is_hidden),
            OnRecord::SetRetention => record.is_retained(),
            OnRecord::AskWithdrawal | OnRecord::Hold | OnRecord::ReleaseHold => true,
        }
    }

    fn allows_on_account(&self, by: Who, what: OnAccount, number: usize) -> bool {
        let account = &self.accounts[number];
        let withdraws_proposal = what == OnAccount::Reopen && !account.is_closed;
        let is_reachable = number == KEPT || withdraws_proposal || self.are_together();
        match what {
            OnAccount::Add | OnAccount::Grant(_) => self.may_write(by, number),
            OnAccount::ProposeClosure | OnAccount::Reopen => {
                is_reachable && by == Who::Officer(account.hospital(), 0)
            }
            OnAccount::ApproveClosure if number == KEPT => {
                by == Who::Officer(account.hospital(), 1)
            }
            OnAccount::ApproveClosure | OnAccount::ApproveUnlink => {
                is_reachable && matches!(by, Who::Registrar(APPROVER | LEAVER))
            }
            OnAccount::ApproveGuardian => !self.has_lapsed(),
            OnAccount::AcceptGuardian => !self.has_lapsed() && self.is_approved(),
            OnAccount::EndAccess => !self.has_guardian(),
            OnAccount::StartScreening | OnAccount::StopScreening => {
                by != Who::Relative || self.guardian_may_act()
            }
            _ => true,
        }
    }

    fn may_write(&self, who: Who, number: usize) -> bool {
        let account = &self.accounts[number];
        let is_entitled = match who {
            Who::Doctor(org) => org == account.hospital() || account.writers.contains(&org),
            _ => who == Who::Patient(number),
        };
        is_entitled && !(number == DUPLICATE && account.is_closed)
    }
}
