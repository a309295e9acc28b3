//! The specific causes of the general "not found" code, CR-CLI-002.
//!
//! Released scripts test for the general code and its exit status, so a failure keeps both and names its cause beside them.

/// What a command did not find. Each cause has a code and a page of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Missing {
    /// A user, node, channel or organisation that the network directory does not list.
    Name,
    /// An organisation's registrar.
    Registrar,
    /// Any channel, on a host that has joined none.
    Channel,
    /// An organisation among the members of a channel.
    Member,
    /// Any orderer of a channel.
    Orderers,
    /// A node's data for a channel.
    LedgerData,
    /// An organisation's portal.
    Portal,
    /// A person's active registration on the ledger.
    Registration,
    /// An object in a state that allows the step.
    Candidate,
    /// An auditor's audit authorisation.
    AuditAuthorisation,
    /// A visit's invoice.
    Invoice,
    /// The answer to a prior-authorisation request.
    PriorAuthorisation,
    /// An earlier decision on a claim.
    Decision,
    /// A patient's enrolment in a plan.
    Enrolment,
    /// The file of a claim's plan.
    Plan,
}

impl Missing {
    /// The specific code, as it is printed.
    pub fn code(self) -> &'static str {
        match self {
            Self::Name => "CR-NF-001",
            Self::Registrar => "CR-NF-002",
            Self::Channel => "CR-NF-003",
            Self::Member => "CR-NF-004",
            Self::Orderers => "CR-NF-005",
            Self::LedgerData => "CR-NF-006",
            Self::Portal => "CR-NF-007",
            Self::Registration => "CR-NF-008",
            Self::Candidate => "CR-NF-009",
            Self::AuditAuthorisation => "CR-NF-010",
            Self::Invoice => "CR-NF-011",
            Self::PriorAuthorisation => "CR-NF-012",
            Self::Decision => "CR-NF-013",
            Self::Enrolment => "CR-NF-014",
            Self::Plan => "CR-NF-015",
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::codes::{PAGES, page};

    #[test]
    fn the_page_of_the_general_code_lists_every_specific_one() {
        let general = page("CR-CLI-002").unwrap();
        let specific = Vec::from_iter(PAGES.iter().filter(|(code, _)| code.starts_with("CR-NF")));
        assert!(!specific.is_empty());
        for (code, _) in specific {
            assert!(general.contains(code), "{code}");
        }
    }
}
