//! One person with two accounts, and who may do what with their records. It is written from the manual, and uses no code of the product.

use std::collections::BTreeSet;

use super::super::cast::Org;

/// The account that the patient goes on using, and its duplicate.
pub(super) const KEPT: usize = 0;
pub(super) const DUPLICATE: usize = 1;
pub(super) const HOSPITALS: [Org; 2] = [Org::HospitalA, Org::HospitalB];
/// A witness of both home channels.
pub(super) const APPROVER: Org = Org::InsurerX;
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
    /// A death for the kept account, and a link for the duplicate.
    ProposeClosure,
    ApproveClosure,
    Reopen,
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
    /// The channels on which the first officer has asked for its withdrawal.
    pub(super) asked: BTreeSet<Place>,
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
    pub(super) proposed_by: Option<Org>,
    pub(super) is_closed: bool,
    pub(super) log: Vec<Line>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    pub(super) accounts: [Account; 2],
    pub(super) records: Vec<Record>,
    /// The last step towards the relative's guardianship.
    pub(super) guardianship: Option<OnAccount>,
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
    pub(super) fn is_alive(&self, who: Who) -> bool {
        who != Who::Patient(KEPT) || !self.accounts[KEPT].is_closed
    }

    /// Only the patient's own channel learns of a death. Another one refuses and logs them like any stranger.
    pub(super) fn is_known_dead(&self, who: Who, at_account: usize) -> bool {
        !self.is_alive(who) && self.accounts[at_account].place == self.accounts[KEPT].place
    }

    pub(super) fn has_guardian(&self) -> bool {
        self.guardianship == Some(OnAccount::AcceptGuardian)
    }

    pub(super) fn are_together(&self) -> bool {
        self.accounts[KEPT].place == self.accounts[DUPLICATE].place
    }

    pub(super) fn may_read(&self, who: Who, number: usize) -> bool {
        let Some(record) = self.records.get(number) else { return false };
        match who {
            Who::Patient(account) => {
                account == record.owner && self.is_alive(who) && record.status < Status::Withdrawn
            }
            _ if record.is_hidden || record.status != Status::Active => false,
            Who::Doctor(org) => self.accounts[record.owner].readers.contains(&org),
            _ => who == Who::Relative && record.owner == KEPT && self.has_guardian(),
        }
    }

    /// Whether the product must carry an operation out. If not, it must refuse it.
    pub(super) fn allows(&self, operation: Operation) -> bool {
        match operation {
            Operation::Record(by, what, number) => {
                self.is_alive(by) && self.allows_on_record(by, what, &self.records[number])
            }
            Operation::Account(by, what, number) => {
                self.is_alive(by) && self.allows_on_account(by, what, number)
            }
        }
    }

    fn allows_on_record(&self, by: Who, what: OnRecord, record: &Record) -> bool {
        let (is_owner, is_free) = (by == Who::Patient(record.owner), record.holders.is_empty());
        match what {
            OnRecord::AddVersion => {
                is_free
                    && record.status == Status::Active
                    && self.may_write(by, record.owner)
                    && (is_owner || !record.is_hidden)
                    && !(is_owner && record.is_retained())
            }
            OnRecord::Hide | OnRecord::Unhide => is_owner,
            OnRecord::Retract => is_owner && !record.is_from_duplicate,
            OnRecord::Erase => is_owner && is_free && !record.is_retained(),
            OnRecord::Withdraw => {
                let is_second = matches!(by, Who::Officer(_, 1))
                    && record.asked.contains(&self.accounts[record.owner].place);
                is_free && (!record.is_retained() || is_second)
            }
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
            OnAccount::ApproveClosure => {
                is_reachable
                    && by
                        == if number == KEPT {
                            Who::Officer(account.hospital(), 1)
                        } else {
                            Who::Registrar(APPROVER)
                        }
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
