//! Contract `questions`: counts over people who have opted in, computed at their hospitals (decision 38).
//!
//! The ledger keeps who takes part, what is left of the privacy budget, each question sealed, and each hospital's part under masks that
//! only the asker can take off, and only from the sum of all.
//!
//! | key | value |
//! |---|---|
//! | `pool` id | [`Pool`] |
//! | `counted` pool, hospital, patient | a mark |
//! | `countedin` patient, pool | the hospital |
//! | `countedexactly` patient | the one pool with an exact answer that they have ever joined |
//! | `question` id | [`Question`] |
//! | `questionpart` id, hospital | [`Part`] |
//! | `questionof` person, id | a mark: for the asker, and for an answerer until they have answered |

mod asking;
mod model;
mod pools;

use carecord_chaincode::{Contract, Function, codes};

use crate::error::*;
pub use model::*;

const ASKERS: &[&str] = &["researcher", "practitioner"];
const PATIENT: &[&str] = &["patient"];
const ANSWERER: &[&str] = &["practitioner"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    asked(pooled(Contract::new(
        "questions",
        "federated count queries across hospitals, within a differential privacy budget",
    )))
}

fn pooled(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "OpenPool",
                "creates a cohort that the caller's organisation may query",
                &["pool"],
                pools::open,
            )
            .roles(ASKERS)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, codes::VALUE]),
        )
        .function(
            Function::submit(
                "NameAnswerer",
                "agrees to a cohort for the caller's hospital, and names its responder",
                &["poolId", "subjectId"],
                pools::name,
            )
            .roles(&["hospital-admin"])
            .errors(&[ORG, ABSENT]),
        )
        .function(
            Function::submit(
                "Join",
                "opts the calling patient in to a cohort",
                &["poolId"],
                pools::join,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, BUDGET]),
        )
        .function(
            Function::submit(
                "Leave",
                "opts the calling patient out of a cohort",
                &["poolId"],
                pools::leave,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate("Pools", "lists all cohorts", &["after", "limit"], pools::list)
                .roles(&["patient", "practitioner", "researcher", "hospital-admin", "regulator"])
                .errors(&[codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Joined",
                "lists the cohorts to which the calling patient has opted in",
                &["after", "limit"],
                pools::joined,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Members",
                "lists the patients whom the caller counts for a cohort",
                &["poolId", "after", "limit"],
                pools::members,
            )
            .roles(ANSWERER)
            .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
}

fn asked(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Ask",
                "submits a query to a cohort's hospitals, and charges its privacy budget",
                &["question"],
                asking::ask,
            )
            .roles(ASKERS)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, BUDGET, codes::VALUE])
            .events(&[QUESTION_CHANGED]),
        )
        .function(
            Function::submit(
                "Answer",
                "submits the masked answer of the caller's hospital, once",
                &["questionId", "numbers"],
                asking::answer,
            )
            .roles(ANSWERER)
            .errors(&[PERSON, ABSENT, TAKEN, codes::VALUE])
            .events(&[QUESTION_CHANGED]),
        )
        .function(
            Function::evaluate(
                "Get",
                "returns a query and its answers so far to the researcher and the responders",
                &["questionId"],
                asking::get,
            )
            .roles(ASKERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Mine",
                "lists the queries that the caller has submitted or has to answer",
                &["after", "limit"],
                asking::mine,
            )
            .roles(ASKERS)
            .errors(&[PERSON, codes::VALUE]),
        )
}
