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
    asked(pooled(Contract::new("questions", "counts over many hospitals, within a privacy budget")))
}

fn pooled(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "OpenPool",
                "opens a pool that the caller's organisation may ask",
                &["pool"],
                pools::open,
            )
            .roles(ASKERS)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, codes::VALUE]),
        )
        .function(
            Function::submit(
                "NameAnswerer",
                "agrees to a pool for the caller's hospital, and says who answers",
                &["poolId", "subjectId"],
                pools::name,
            )
            .roles(&["hospital-admin"])
            .errors(&[ORG, ABSENT]),
        )
        .function(
            Function::submit(
                "Join",
                "lets the calling patient be counted in a pool",
                &["poolId"],
                pools::join,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, STATE]),
        )
        .function(
            Function::submit("Leave", "takes that back", &["poolId"], pools::leave)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate("Pools", "lists all pools", &["after", "limit"], pools::list)
                .roles(&["patient", "practitioner", "researcher", "hospital-admin", "regulator"])
                .errors(&[codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Joined",
                "lists the pools in which the calling patient is counted",
                &["after", "limit"],
                pools::joined,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Members",
                "lists whom the caller counts for a pool",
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
                "asks a pool's hospitals, and pays from its budget",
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
                "gives the masked part of the caller's hospital, once",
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
                "answers a question and its parts so far, to asker and answerers",
                &["questionId"],
                asking::get,
            )
            .roles(ASKERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Mine",
                "lists the questions that the caller has asked, or has to answer",
                &["after", "limit"],
                asking::mine,
            )
            .roles(ASKERS)
            .errors(&[PERSON, codes::VALUE]),
        )
}
