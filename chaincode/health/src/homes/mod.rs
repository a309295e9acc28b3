//! Contract `homes`, and the rules by which the other contracts run on a home channel (decision 70).
//!
//! | module | job |
//! |---|---|
//! | `registry` | which hospitals have a home channel, and registering their patients |
//! | `placement` | refuses calls about a person on the wrong channel |
//! | `routing` | runs before every function, and lists what a home channel supports |
//! | `view` | the state as contracts see it on a home channel |
//! | `shared` | the part of that state which comes from the main channel |
//! | `confirmed` | the part which counts only with the hospital's endorsement |

mod confirmed;
mod model;
pub(crate) mod placement;
mod registry;
pub(crate) mod routing;
mod shared;
mod view;

use carecord_chaincode::{Contract, Function, codes};

use crate::{
    error::{ABSENT, ORG, PERSON, STATE, TAKEN},
    events::SUBJECT_REGISTERED,
};

pub use model::{Home, WITNESSES};
pub use routing::main_channel_only;
pub use shared::value_at_home;

const ADMIN: &[&str] = &["hospital-admin"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    Contract::new("homes", "hospitals' home channels, and the patients whose care is on them")
        .function(
            Function::submit(
                "Agree",
                "agrees to a home channel, first as its hospital and then as each of its two witnesses",
                &["hospital", "witnesses"],
                registry::agree,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, STATE, codes::VALUE]),
        )
        .function(
            Function::submit(
                "RegisterPatient",
                "registers a patient of a hospital with a home channel: call it there first, then on the main channel",
                &["subjectId", "keyHash"],
                registry::register_patient,
            )
            .roles(ADMIN)
            .errors(&[ORG, STATE, TAKEN])
            .events(&[SUBJECT_REGISTERED]),
        )
        .function(Function::evaluate("List", "lists the open home channels", &[], registry::list))
        .function(Function::evaluate(
            "ChannelOf",
            "returns the name of the channel that has a patient's care",
            &["patientId"],
            registry::channel_of,
        ))
        .function(
            Function::evaluate(
                "HasRecord",
                "returns whether a record is on this channel, or was erased from it",
                &["recordId"],
                registry::has_record,
            )
            .roles(&["practitioner", "auditor", "regulator", "hospital-admin"])
            .errors(&[ORG, PERSON]),
        )
}
