//! Contract `research`: studies that patients join for a reward, under terms that their consent covers.
//!
//! The reward of each place is set apart when a study is published. Joining is one transaction: a grant to the sponsor's
//! researchers on records that bear the study's id as a tag, and the reward. The ethics board of another organisation
//! approves a study, and that organisation's peer has to endorse every change of it. Leaving ends the grant.

mod at_home;
mod data;
pub mod duo;
mod ethics;
pub mod events;
mod keys;
mod model;
mod parties;
mod studies;

use carecord_chaincode::{Contract, Function, codes};

use crate::error::*;
use events::*;

pub(crate) use data::is_study_copy;
pub use data::{NewSearch, SEARCHES_MAX};
pub use keys::tag;
pub use model::{Answer, Contribution, Party, PartyStatus, Place, Search, Study, StudyStatus};
pub(crate) use parties::party_keys;
pub use parties::{Acceptance, OFFER_SECONDS};
pub use studies::{LIFE_SECONDS_MAX, NewStudy, PLACES_MAX, SMALLEST_MIN};

const RESEARCHER: &[&str] = &["researcher"];
const ETHICS: &[&str] = &["regulator"];
const PATIENT: &[&str] = &["patient"];
const PROVIDER: &[&str] = &["practitioner"];
const WRITERS: &[&str] = &["patient", "practitioner"];
const READERS: &[&str] = &["patient", "practitioner", "researcher", "regulator"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract =
        Contract::new("research", "research studies, their participants and their rewards");
    collecting(joining(studying(contract)))
}

fn studying(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "PublishStudy",
                "publishes a study and escrows all its rewards",
                &["study"],
                studies::publish,
            )
            .roles(RESEARCHER)
            .errors(&[PERSON, ABSENT, TAKEN, FUNDS, codes::VALUE])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::submit(
                "Approve",
                "approves or rejects a new or suspended study, as its ethics board",
                &["studyId", "decision"],
                ethics::approve,
            )
            .roles(ETHICS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::submit(
                "Suspend",
                "stops recruitment and closes a study's contributions to researchers, until its ethics board approves it again",
                &["studyId"],
                ethics::suspend,
            )
            .roles(ETHICS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::submit(
                "Settle",
                "reclaims a study's unearned rewards",
                &["studyId"],
                studies::settle,
            )
            .roles(RESEARCHER)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::evaluate("Get", "returns a study", &["studyId"], studies::get)
                .roles(READERS)
                .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate("List", "lists the studies", &["after", "limit"], studies::list)
                .roles(READERS)
                .errors(&[PERSON, codes::VALUE]),
        )
}

fn joining(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Offer",
                "invites a patient to a study",
                &["studyId", "patientId", "place"],
                parties::offer,
            )
            .roles(WRITERS)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, codes::VALUE])
            .events(&[STUDY_PLACE_CHANGED]),
        )
        .function(
            Function::submit(
                "Accept",
                "joins a study, consenting to its use of data, and pays the reward",
                &["acceptance"],
                parties::accept,
            )
            .roles(PATIENT)
            .errors(&[DUPLICATE, PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE])
            .events(&[STUDY_ACCEPTED]),
        )
        .function(
            Function::submit(
                "Decline",
                "declines an invitation to a study",
                &["studyId"],
                parties::decline,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[STUDY_PLACE_CHANGED]),
        )
        .function(
            Function::submit("Withdraw", "withdraws from a study", &["studyId"], parties::withdraw)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[STUDY_PLACE_CHANGED]),
        )
        .function(
            Function::evaluate(
                "ListMine",
                "lists the studies to which the calling patient was invited",
                &["after", "limit"],
                parties::mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
}

fn collecting(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Contribute",
                "contributes a de-identified record to a study",
                &["studyId", "recordId"],
                data::contribute,
            )
            .roles(WRITERS)
            .errors(&[PERSON, ABSENT, TAKEN, STATE])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::evaluate(
                "Collect",
                "lists the records of a study's current participants",
                &["studyId", "after", "limit"],
                data::collect,
            )
            .roles(RESEARCHER)
            .errors(&[PERSON, ABSENT, STATE, codes::VALUE]),
        )
        .function(
            Function::submit(
                "Search",
                "asks the hospitals how many patients match a search",
                &["search"],
                data::search,
            )
            .roles(RESEARCHER)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, LIMIT])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::submit(
                "AnswerSearch",
                "answers a search for the caller's hospital; a count below the study's minimum must be given as 0",
                &["searchId", "count"],
                data::answer,
            )
            .roles(PROVIDER)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, codes::VALUE])
            .events(&[STUDY_CHANGED]),
        )
        .function(
            Function::evaluate(
                "Answers",
                "lists the hospitals' answers to a search",
                &["searchId", "after", "limit"],
                data::answers,
            )
            .roles(RESEARCHER)
            .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
}
