//! The declaration of contract `records`.

mod access;

use carecord_chaincode::{Contract, Function, codes};

use super::{
    add, custody, erase, feeds, holds, list, retention, status, transfer, withdraw, write,
};
use crate::{common_events::*, error::*};
use access::{opening, passing, reading, screening};

const PATIENT: &[&str] = &["patient"];
const READERS: &[&str] = &["patient", "practitioner", "insurer", "researcher"];
const WRITERS: &[&str] = &["patient", "practitioner"];
const ADMIN: &[&str] = &["hospital-admin"];
const AUTHORITIES: &[&str] = &["hospital-admin", "regulator", "auditor"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new("records", "encrypted records and access to them");
    let contract = keeping(reading(passing(opening(writing(contract)))));
    whole_charts(screening(feeding(moving(permitting(withdrawing(contract))))))
}

fn whole_charts(contract: Contract) -> Contract {
    let list =
        "lists the caller's patients, each with a digest of the records that the caller could open";
    let erase = "erases several of the calling patient's records, all or none";
    contract
        .function(
            Function::evaluate(
                "ListCharts",
                list,
                &["purpose", "after", "limit"],
                list::charts::list,
            )
            .roles(READERS)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListRecentCharts",
                "lists the caller's patients, each with a digest of the readable records that were stored since a time",
                &["purpose", "since", "after", "limit"],
                list::recent::list,
            )
            .roles(READERS)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::submit("EraseMany", erase, &["recordIds"], erase::erase_many)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, RETAINED, HELD, LIMIT, codes::VALUE])
                .events(&[RECORDS_ERASED]),
        )
}

fn feeding(contract: Contract) -> Contract {
    let set = "records how long ago the caller last read a source system whole";
    let get = "returns how current a record's source system is, to a caller who could open it";
    contract
        .function(
            Function::submit("SetFeed", set, &["name", "ageSeconds"], feeds::set)
                .roles(&["practitioner"])
                .errors(&[PERSON]),
        )
        .function(
            Function::evaluate("GetFeed", get, &["recordId", "name", "purpose"], feeds::get)
                .roles(READERS)
                .errors(&[PERSON, ABSENT]),
        )
}

fn keeping(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Erase",
                "erases a record permanently, as its patient or, once it is retracted, as the hospital that filed it. A retention period or a legal hold prevents this",
                &["recordId"],
                erase::erase,
            )
            .roles(&["patient", "hospital-admin"])
            .errors(&[ORG, PERSON, ABSENT, RETAINED, HELD])
            .events(&[RECORD_ERASED]),
        )
        .function(
            Function::submit(
                "Derive",
                "makes a record by the caller follow its source when that is hidden, retracted, withdrawn or erased",
                &["recordId", "sourceId"],
                super::derived::derive,
            )
            .roles(&["practitioner"])
            .errors(&[PERSON, ABSENT, LIMIT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Tombstone",
                "returns the tombstone of an erased record",
                &["recordId"],
                erase::tombstone,
            )
            .errors(&[ABSENT]),
        )
        .function(
            Function::submit(
                "SetRetention",
                "sets a record's retention category and the end of its retention",
                &["retention"],
                retention::set,
            )
            .roles(&["hospital-admin", "auditor"])
            .errors(&[ORG, PERSON, FOREIGN, ABSENT, STATE, codes::VALUE])
            .events(&[RECORD_KEPT]),
        )
        .function(
            Function::evaluate(
                "Kept",
                "returns a record's retention period and legal holds to its patient",
                &["recordId"],
                retention::kept,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::submit(
                "Hold",
                "places a legal hold on a record, which lasts once a second organisation has submitted the same values",
                &["recordId", "order"],
                holds::hold,
            )
            .roles(AUTHORITIES)
            .errors(&[ORG, PERSON, FOREIGN, ABSENT, STATE, LIMIT])
            .events(&[RECORD_KEPT]),
        )
        .function(
            Function::submit(
                "ReleaseHold",
                "releases a legal hold, once every holding organisation has called it",
                &["recordId", "order"],
                holds::release,
            )
            .roles(AUTHORITIES)
            .errors(&[ORG, PERSON, FOREIGN, ABSENT, STATE])
            .events(&[RECORD_RELEASED]),
        )
}

fn withdrawing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Withdraw",
                "closes a record that was filed under the wrong patient to everybody, that patient included",
                &["recordId"],
                withdraw::withdraw,
            )
            .roles(&["practitioner", "hospital-admin", "auditor"])
            .errors(&[ORG, PERSON, ABSENT, HELD, SECOND_PERSON])
            .events(&[RECORD_RETRACTED]),
        )
        .function(
            Function::submit(
                "RequestWithdrawal",
                "lets a second person withdraw a retained record within 7 days",
                &["recordId"],
                withdraw::request,
            )
            .roles(&["practitioner", "hospital-admin", "auditor"])
            .errors(&[ORG, PERSON, ABSENT]),
        )
}

fn moving(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Transfer",
                "names the hospital to which the calling patient wants to move",
                &["org"],
                transfer::wish,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE]),
        )
        .function(
            Function::submit(
                "AcceptTransfer",
                "accepts a patient who wants to move to the caller's hospital, or repeats a finished move",
                &["patientId"],
                transfer::accept,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT])
            .events(&[PATIENT_MOVED]),
        )
        .function(
            Function::submit(
                "MoveOn",
                "moves the next page of a patient's records and grants to their new home hospital",
                &["patientId", "limit"],
                transfer::next,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, STATE, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Endangered",
                "lists the hospitals whose patients would lose records on the main channel if these organisations left",
                &["leaving", "after"],
                crate::keepers::endangered,
            )
            .roles(ADMIN)
            .errors(&[codes::VALUE]),
        )
}

fn permitting(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate("ListWritable", "lists the patients who allow the caller to add records", &["after", "limit"], write::writable)
                .roles(&["practitioner"])
                .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate("Written", "returns those of the given records that the caller wrote for a patient who allows it", &["patientId", "recordIds"], write::written)
                .roles(&["practitioner"])
                .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::evaluate("Unwritable", "returns those of the ids whose records are erased or closed to their calling author, or all if the caller may not write", &["patientId", "recordIds"], write::unwritable)
                .roles(&["practitioner"])
                .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate("ListWritten", "lists the first versions of the records that the caller wrote for a patient who allows it", &["patientId", "after", "limit"], write::list_written)
                .roles(&["practitioner"])
                .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::evaluate("Authored", "returns a record to its patient, or to its author who may still write", &["recordId"], crate::consent::lists::authored)
                .roles(WRITERS)
                .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::submit(
                "GrantWrite",
                "allows an organisation's practitioners to add records for the caller",
                &["grantId", "org"],
                write::grant,
            )
            .roles(PATIENT)
            .errors(&[DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[CONSENT_GRANTED]),
        )
        .function(
            Function::submit(
                "RevokeWrite",
                "revokes an organisation's right to add records for the caller",
                &["org"],
                write::revoke,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT])
            .events(&[CONSENT_REVOKED]),
        )
        .function(
            Function::evaluate(
                "ProveCustody",
                "returns who stored which bytes of a version and when, to a caller who could open the record",
                &["recordId", "version", "purpose"],
                custody::prove,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT]),
        )
}

fn writing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("Add", "adds a record for a patient", &["record"], add::add)
                .roles(WRITERS)
                .errors(&[DUPLICATE, PERSON, ABSENT, TAKEN, codes::VALUE])
                .events(&[RECORD_ADDED]),
        )
        .function(
            Function::submit(
                "AddVersion",
                "adds the next version of a record",
                &["version"],
                add::add_version,
            )
            .roles(&["patient", "practitioner", "auditor"])
            .errors(&[HELD, RETAINED, PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE])
            .events(&[RECORD_VERSION_ADDED]),
        )
        .function(
            Function::submit(
                "Hide",
                "hides a record from everyone but the caller",
                &["recordId"],
                status::hide,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECORD_HIDDEN]),
        )
        .function(
            Function::submit(
                "Unhide",
                "unhides a record, so that grants apply to it again",
                &["recordId"],
                status::unhide,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECORD_UNHIDDEN]),
        )
        .function(
            Function::submit(
                "Retract",
                "marks a record as entered in error, by its patient or its author",
                &["recordId"],
                status::retract,
            )
            .roles(WRITERS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECORD_RETRACTED]),
        )
}
