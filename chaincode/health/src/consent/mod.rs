//! Contract `consent`: what patients let others do, and what follows from it.
//!
//! Grants name people, organisations, verbs, purposes, periods, record ids and random tags. What a tag or a record is
//! about is known to the patient's client only. Who may read whom is visible to the channel's members as pseudonyms.

mod amend;
mod candidates;
pub(crate) mod closing;
pub mod decision;
mod emergency;
mod ended;
mod ending;
pub(crate) mod from_home;
pub(crate) mod functions;
pub mod grant;
mod groups;
pub(crate) mod inherited;
pub(crate) mod keys;
pub(crate) mod lists;
pub(crate) mod lookup;
pub(crate) mod passed;
mod referral;
mod request;
pub(crate) mod resuming;
pub(crate) mod running_emergencies;
pub(crate) mod scan;
pub(crate) mod screening;
pub mod within;
mod without_home;
pub(crate) mod writing;

use carecord_chaincode::{Contract, Function, codes};

use crate::{common_events::*, error::*};

pub use amend::Amendment;
pub use emergency::{
    Emergency, EmergencyMode, EmergencyPreset, NewEmergency, Outcome, PER_DAY_MAX, REVIEW_SECONDS,
    Review, SECONDS,
};
pub use ending::EndedAccess;
pub use functions::{Answer, Explanation};
pub(crate) use functions::{end, give};
pub(crate) use grant::{DELEGATE_MAX, LIST_MAX, PERIOD_SECONDS_MAX};
pub use grant::{FOREVER, Grant, Grantee, NewGrant, NewScope, Scope};
pub use groups::{Linked, MEMBERS_MAX};
pub use lists::Recipient;
pub use lookup::{GRANTS_PER_GRANTEE_MAX, GROUPS_MAX};
pub use passed::PASSED_ON_MAX;
pub(crate) use passed::holds;
pub use referral::{NewReferral, Referral, ReferralChange, ReferralStatus};
pub use request::{NewRequest, OPEN_REQUESTS_MAX};

const PATIENT: &[&str] = &["patient"];
const READERS: &[&str] = &["patient", "practitioner", "insurer", "researcher"];
const AUDITOR: &[&str] = &["auditor"];
const CLINICIANS: &[&str] = &["practitioner"];
const WRITERS: &[&str] = &["patient", "practitioner"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract =
        Contract::new("consent", "patients' grants and denials of access to their records")
            .function(
                Function::submit(
                    "Grant",
                    "creates a grant that permits or denies access",
                    &["grant"],
                    functions::grant,
                )
                .roles(PATIENT)
                .errors(&[DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE])
                .events(&[CONSENT_GRANTED]),
            )
            .function(
                Function::submit(
                    "Revoke",
                    "revokes one of the caller's grants",
                    &["grantId"],
                    functions::revoke,
                )
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[CONSENT_REVOKED]),
            )
            .function(
                Function::evaluate(
                    "Check",
                    "returns whether the caller could open a record now",
                    &["recordId", "purpose"],
                    functions::check,
                )
                .roles(READERS)
                .errors(&[PERSON]),
            )
            .function(
                Function::evaluate(
                    "Explain",
                    "shows the patient what would be decided for a reader, and by which grants",
                    &["recordId", "subjectId", "verb", "purpose"],
                    functions::explain,
                )
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT]),
            )
            .function(
                Function::evaluate(
                    "MayMessage",
                    "returns whether a patient's grants allow the caller to send them messages",
                    &["patientId"],
                    functions::may_message,
                )
                .roles(WRITERS)
                .errors(&[PERSON]),
            );
    let contract = without_home::declare(ending::declare(contract));
    lists(emergencies(groups_of(requests(referrals(contract)))))
}

fn emergencies(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "SetEmergency",
                "sets which of the calling patient's records break-glass access can open",
                &["preset"],
                emergency::set,
            )
            .roles(PATIENT)
            .errors(&[PERSON, LIMIT, codes::VALUE]),
        )
        .function(
            Function::submit(
                "BreakGlass",
                "declares an emergency and gives the caller four hours of access, subject to review",
                &["emergency"],
                emergency::break_glass,
            )
            .roles(CLINICIANS)
            .errors(&[DUPLICATE, PERSON, EMERGENCY, ABSENT, STATE, TAKEN, LIMIT])
            .events(&[EMERGENCY_ACCESS]),
        )
        .function(
            Function::submit(
                "ReviewBreakGlass",
                "records whether a break-glass access was justified, as an auditor of another organisation",
                &["emergencyId", "outcome"],
                emergency::review,
            )
            .roles(AUDITOR)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[EMERGENCY_REVIEWED]),
        )
        .function(
            Function::evaluate(
                "GetEmergency",
                "returns a break-glass access to the people concerned",
                &["emergencyId"],
                emergency::get,
            )
            .roles(&["patient", "practitioner", "auditor"])
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "AwaitingReview",
                "lists the unreviewed emergencies that the caller may review, or that concern a records officer's patients",
                &["after", "limit"],
                emergency::awaiting_review,
            )
            .roles(&["auditor"])
            .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Custodians",
                "lists the custodians of one of the caller's records, or none if its patient forbids break-glass access",
                &["recordId"],
                lists::custodians,
            )
            .roles(&["patient", "practitioner", "auditor"])
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "EmergencyUses",
                "lists when a practitioner used break-glass access in the last seven days, without the patients",
                &["subjectId"],
                emergency::uses,
            )
            .roles(&["auditor"])
            .errors(&[PERSON, LIMIT]),
        )
        .function(Function::evaluate(
            "Overdue",
            "lists a practitioner's break-glass accesses whose review is overdue",
            &["subjectId"],
            emergency::overdue,
        ))
}

fn referrals(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Amend",
                "changes the verbs, purposes, scope or expiry of one of the caller's grants",
                &["amendment"],
                amend::amend,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE, WIDER, codes::VALUE])
            .events(&[CONSENT_AMENDED]),
        )
        .function(
            Function::submit(
                "Refer",
                "offers a referral, which passes on access that the caller was granted",
                &["referral"],
                referral::refer,
            )
            .roles(CLINICIANS)
            .errors(&[PERSON, ABSENT, STATE, WIDER, TAKEN, codes::VALUE])
            .events(&[REFERRAL_CHANGED]),
        )
        .function(
            Function::submit(
                "AcceptReferral",
                "accepts a referral, which creates a grant to the caller",
                &["referralId"],
                referral::accept,
            )
            .roles(CLINICIANS)
            .errors(&[DUPLICATE, PERSON, ABSENT, STATE, WIDER, TAKEN, LIMIT])
            .events(&[CONSENT_GRANTED]),
        )
        .function(
            Function::submit(
                "EndReferral",
                "ends a referral and its grant, as either party",
                &["referralId"],
                referral::end,
            )
            .roles(CLINICIANS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[REFERRAL_CHANGED]),
        )
        .function(
            Function::evaluate(
                "GetReferral",
                "returns a referral to its sender or its receiver",
                &["referralId"],
                referral::get,
            )
            .roles(CLINICIANS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "ListReferrals",
                "lists the referrals to the caller",
                &["after", "limit"],
                referral::list,
            )
            .roles(CLINICIANS)
            .errors(&[PERSON, codes::VALUE]),
        )
}

fn requests(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Request",
                "requests a grant from a patient",
                &["request"],
                request::request,
            )
            .roles(READERS)
            .errors(&[DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[CONSENT_REQUESTED]),
        )
        .function(
            Function::submit(
                "RequestOnce",
                "requests a grant, unless the same request is still open",
                &["request"],
                request::request_once,
            )
            .roles(READERS)
            .errors(&[DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[CONSENT_REQUESTED]),
        )
        .function(
            Function::submit(
                "Approve",
                "approves an access request to the caller",
                &["requestId"],
                request::approve,
            )
            .roles(PATIENT)
            .errors(&[DUPLICATE, PERSON, ABSENT, STATE, TAKEN, LIMIT])
            .events(&[CONSENT_GRANTED]),
        )
        .function(
            Function::submit(
                "Reject",
                "rejects an access request to the caller",
                &["requestId"],
                request::reject,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT])
            .events(&[CONSENT_REJECTED]),
        )
        .function(
            Function::evaluate(
                "ListRequests",
                "lists the access requests to the calling patient",
                &["after", "limit"],
                request::list,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
}

fn groups_of(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Link",
                "adds a person to one of the caller's groups, which can receive grants",
                &["groupId", "subjectId"],
                groups::link,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[CONSENT_LINKED]),
        )
        .function(
            Function::submit(
                "Unlink",
                "removes a person from one of the caller's groups",
                &["groupId", "subjectId"],
                groups::unlink,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT])
            .events(&[CONSENT_UNLINKED]),
        )
        .function(
            Function::evaluate(
                "ListLinks",
                "lists the members of the caller's groups",
                &["after", "limit"],
                groups::list,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
}

fn lists(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "Recipients",
                "lists the readers for whom the data key of a patient's new record must be wrapped",
                &["patientId", "tags"],
                lists::recipients,
            )
            .roles(WRITERS)
            .errors(&[DUPLICATE, PERSON, ABSENT, LIMIT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "CustodiansFor",
                "lists the custodians that a patient's new record would have",
                &["patientId", "tags", "recordId"],
                lists::custodians_for,
            )
            .roles(WRITERS)
            .errors(&[DUPLICATE, PERSON, ABSENT, LIMIT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "RecipientsOf",
                "lists the readers for whom the data key of one of the caller's records must be wrapped",
                &["recordId"],
                lists::recipients_of,
            )
            .roles(&["patient", "practitioner", "auditor"])
            .errors(&[PERSON, ABSENT, LIMIT]),
        )
        .function(
            Function::evaluate(
                "ListMine",
                "lists the caller's grants",
                &["after", "limit"],
                lists::mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListForMe",
                "lists the active permits that name the caller personally",
                &["after", "limit"],
                lists::for_me,
            )
            .roles(READERS)
            .errors(&[PERSON, codes::VALUE]),
        )
}
