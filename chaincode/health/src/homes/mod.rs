//! Contract `homes`, and the rules by which the other contracts run on a home channel (decision 70).
//!
//! | module | job |
//! |---|---|
//! | `registry` | which hospitals have a home channel, and registering their patients |
//! | `witnesses` | replacing a witness |
//! | `notices` | what the holders' hosts tell each other |
//! | `placement` | refuses calls about a person on the wrong channel |
//! | `routes`, `route` | the table of how each function's channel is found, and its meaning |
//! | `objects` | finds the channel that has an object |
//! | `view` | the state as contracts see it on a home channel |
//! | `shared` | the part of that state which comes from the main channel |
//! | `confirmed` | the part which counts only with the hospital's endorsement |
//! | `attested` | brings a fact of a home channel to the main channel |

pub(crate) mod attested;
pub(crate) mod confirmed;
pub(crate) mod main_rows;
pub(crate) mod model;
mod notices;
pub(crate) mod objects;
pub(crate) mod placement;
mod registry;
pub(crate) mod route;
mod routes;
mod shared;
pub(crate) mod unconfirmed;
pub(crate) mod view;
mod witnesses;

use carecord_chaincode::{Contract, Function, codes};

use crate::{
    common_events::SUBJECT_REGISTERED,
    error::{ABSENT, ORG, STATE, TAKEN},
};

pub use model::{FormerWitness, Home, WITNESSES, WitnessReplacement};
pub use notices::HomeNotice;
pub use objects::Probe;
pub use route::{List, MAIN_ONLY, Target};
pub use shared::value_at_home;
pub use witnesses::{current_keepers, vault_key, versions};

const ADMIN: &[&str] = &["hospital-admin"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract =
        Contract::new("homes", "hospitals' home channels, and the patients whose care is on them");
    changes().into_iter().chain(queries()).fold(contract, Contract::function)
}

fn changes() -> [Function; 5] {
    [
        Function::submit(
            "Agree",
            "agrees to a home channel, first as its hospital and then as each of its two witnesses",
            &["hospital", "witnesses"],
            registry::agree,
        )
        .roles(ADMIN)
        .errors(&[ORG, ABSENT, STATE, codes::VALUE]),
        Function::submit(
            "RegisterPatient",
            "registers a patient of a hospital with a home channel: call it there first, then on the main channel",
            &["subjectId", "keyHash"],
            registry::register_patient,
        )
        .roles(ADMIN)
        .errors(&[ORG, STATE, TAKEN])
        .events(&[SUBJECT_REGISTERED]),
        Function::submit(
            "ReplaceWitness",
            "agrees to replace a witness, first as the hospital and then as the new witness and the one that stays",
            &["hospital", "old", "new"],
            witnesses::replace,
        )
        .roles(ADMIN)
        .errors(&[ORG, ABSENT, STATE, codes::VALUE]),
        Function::submit(
            "FinishReplacement",
            "reports as a new witness that its vault is filled, and how many items it could not recover",
            &["hospital", "missing"],
            witnesses::finish,
        )
        .roles(ADMIN)
        .errors(&[ORG, ABSENT]),
        Function::submit(
            "Post",
            "replaces the caller's notice to the other holders of a home channel",
            &["hospital", "topic", "text"],
            notices::post,
        )
        .roles(ADMIN)
        .errors(&[ORG, ABSENT, STATE, codes::VALUE]),
    ]
}

fn queries() -> [Function; 6] {
    [
        Function::evaluate(
            "Notices",
            "lists the notices of a home channel's holders",
            &["hospital"],
            notices::list,
        )
        .roles(ADMIN)
        .errors(&[ABSENT]),
        Function::evaluate(
            "Residents",
            "lists the patients on a hospital's home channel",
            &["hospital", "after"],
            registry::residents,
        )
        .roles(ADMIN)
        .errors(&[codes::VALUE]),
        Function::evaluate(
            "ListAll",
            "lists the home channels, including those that are not open yet",
            &[],
            registry::list_all,
        ),
        Function::evaluate("List", "lists the open home channels", &[], registry::list),
        Function::evaluate(
            "ChannelOf",
            "returns the name of the channel that has a patient's care",
            &["patientId"],
            registry::channel_of,
        ),
        Function::evaluate(
            "Find",
            "returns a proof if this channel has the object whose id matches a prefix and a hash",
            &["kind", "prefix", "digest"],
            objects::find,
        )
        .errors(&[crate::error::LIMIT, codes::VALUE]),
    ]
}
