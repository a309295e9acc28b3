//! Contract `moves`: moves a patient's care to a hospital's home channel (decision 75).
//!
//! | module | job |
//! |---|---|
//! | `registry` | approves, begins, interrupts and cancels a move on the main channel |
//! | `source` | exports and freezes the patient's state |
//! | `destination` | imports it |
//! | `finish` | compares both copies, and changes the patient's channel |
//! | `guard` | hides the state of patients who are elsewhere, and enforces a freeze |
//! | `tables`, `walk` | which state belongs to a patient, and how it is found |
//! | `vaults` | what vaults read about a move |

mod destination;
mod finish;
pub(crate) mod guard;
mod leftovers;
pub(crate) mod model;
mod registry;
mod source;
mod tables;
pub mod vaults;
mod walk;

use carecord_chaincode::{Contract, Function, codes};

use crate::{
    common_events::PATIENT_MOVED,
    error::{ABSENT, FOREIGN, LIMIT, ORG, STATE, TAKEN},
};

pub use model::{MOVE_SECONDS, MoveStatus, PatientMove, PatientState, StateRow};
pub use walk::STATE_BYTES_MAX;

const ADMIN: &[&str] = &["hospital-admin"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new("moves", "moves a patient's care to a hospital's home channel");
    registration().into_iter().chain(copying()).fold(contract, Contract::function)
}

fn registration() -> [Function; 8] {
    [
        Function::submit(
            "Approve",
            "lets another hospital take a patient: as the patient, as their hospital, or as a witness if that hospital was removed",
            &["patientId", "hospital"],
            registry::approve,
        )
        .roles(&["patient", "hospital-admin"])
        .errors(&[ORG, ABSENT, FOREIGN, STATE]),
        Function::submit(
            "Begin",
            "begins or resumes a patient's move to the caller's home channel",
            &["patientId"],
            registry::begin,
        )
        .roles(ADMIN)
        .errors(&[ORG, ABSENT, FOREIGN, STATE]),
        Function::submit(
            "Cancel",
            "cancels an unfinished move, and withdraws all approvals",
            &["patientId"],
            registry::cancel,
        )
        .roles(&["patient", "hospital-admin"])
        .errors(&[ORG, ABSENT, FOREIGN, STATE, LIMIT]),
        Function::submit(
            "Interrupt",
            "ends the freezes on a home channel, so that a call refused with CR-CC-012 can be repeated",
            &["channel"],
            registry::interrupt,
        )
        .errors(&[codes::VALUE, LIMIT]),
        Function::submit(
            "Finish",
            "changes the patient's channel and hospital, if both channels have the state with this digest",
            &["patientId", "digest"],
            finish::finish,
        )
        .roles(ADMIN)
        .errors(&[ORG, ABSENT, STATE, LIMIT])
        .events(&[PATIENT_MOVED]),
        Function::evaluate("Get", "returns a patient's latest move", &["patientId"], registry::get)
            .roles(ADMIN),
        Function::evaluate(
            "LastEnded",
            "returns a token that changes whenever a move ends, so that a client can check a list over all channels",
            &[],
            registry::last_ended,
        ),
        Function::evaluate(
            "Patients",
            "lists a hospital's patients who are not on the home channel of `to`",
            &["hospital", "to", "after"],
            registry::patients,
        )
        .roles(ADMIN)
        .errors(&[ABSENT, codes::VALUE]),
    ]
}

fn copying() -> [Function; 6] {
    [
        Function::evaluate(
            "Export",
            "on the source channel: returns a moving patient's state",
            &["patientId"],
            source::export,
        ),
        Function::submit(
            "Freeze",
            "on the source channel: stops changes to the patient's state, and returns the round",
            &["patientId"],
            source::freeze,
        ),
        Function::submit(
            "Prepare",
            "on the destination: removes a part of the state of an earlier stay, and returns true once it can import",
            &["patientId"],
            destination::prepare,
        ),
        Function::evaluate(
            "Imported",
            "on the destination: returns the state imported so far",
            &["patientId"],
            destination::imported,
        ),
        Function::submit(
            "Import",
            "on the destination: stores rows of the patient's state, which stay hidden until the move is finished",
            &["patientId", "rows"],
            destination::import,
        ),
        Function::submit(
            "Accept",
            "on the destination: closes the import for a round, if the state has this digest",
            &["patientId", "round", "digest"],
            destination::accept,
        ),
    ]
    .map(|it| it.roles(ADMIN).errors(&[ORG, ABSENT, STATE, TAKEN, LIMIT, codes::VALUE]))
}
