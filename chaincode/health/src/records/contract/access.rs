//! The declarations of the functions that open and list records, and that withhold them for screening.

use carecord_chaincode::{Contract, Function, codes};

use super::{PATIENT, READERS};
use crate::records::{browse, list, open, screening};
use crate::{common_events::*, error::*};

pub(super) fn opening(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Open",
                "logs an attempt to open a record, and whether it is permitted",
                &["recordId", "purpose"],
                open::open,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT])
            .events(&[RECORD_ACCESS]),
        )
        .function(
            Function::submit(
                "OpenAndGet",
                "works like Open, and also returns the record's entry if access is permitted",
                &["recordId", "purpose"],
                open::open_and_get,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT])
            .events(&[RECORD_ACCESS]),
        )
        .function(
            Function::submit(
                "OpenMine",
                "opens up to 100 of the calling patient's records at once",
                &["recordIds"],
                open::open_mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, codes::VALUE])
            .events(&[CHART_ACCESS]),
        )
        .function(
            Function::submit(
                "OpenMany",
                "logs an attempt to open each of up to 500 records of one patient, and returns the entries of those that are permitted",
                &["patientId", "recordIds", "purpose"],
                open::open_many,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT, LIMIT, codes::VALUE])
            .events(&[CHART_ACCESS]),
        )
        .function(
            Function::submit(
                "Browse",
                "logs an attempt to read the titles and other metadata of a patient's records",
                &["patientId", "purpose"],
                browse::browse,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT, LIMIT])
            .events(&[LIST_ACCESS]),
        )
}

pub(super) fn passing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "OpenToPass",
                "works like OpenAndGet, and is logged as passing on a key for the patient, a guardian, the author or the sender of a new referral",
                &["recordId", "purpose", "referralId"],
                open::open_to_pass,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT])
            .events(&[RECORD_ACCESS]),
        )
        .function(
            Function::submit(
                "OpenMineToPass",
                "works like OpenMine, and is logged as passing on keys",
                &["recordIds"],
                open::open_mine_to_pass,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, codes::VALUE])
            .events(&[CHART_ACCESS]),
        )
}

pub(super) fn reading(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "Get",
                "returns a record's entry to a caller who could open it",
                &["recordId", "purpose"],
                open::get,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "History",
                "returns a record's versions, oldest first, to a caller who could open it",
                &["recordId", "purpose"],
                open::history,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "ListMine",
                "lists the calling patient's records",
                &["after", "limit"],
                list::mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListClosedTo",
                "lists the calling patient's records that no grant lets a given reader open, now or later",
                &["subjectId", "after", "limit"],
                list::closed_to,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, LIMIT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListForMe",
                "lists the records that the caller could open for a purpose",
                &["purpose", "after", "limit"],
                list::for_me,
            )
            .roles(READERS)
            .errors(&[PERSON, codes::VALUE]),
        )
}

pub(super) fn screening(contract: Contract) -> Contract {
    let start = "withholds records that others write until the caller has released them";
    let stop = "stops withholding the caller's unreleased records";
    let release = "releases versions that the caller has screened";
    let list =
        "lists the caller's records whose current version is by somebody else, and not released";
    let get = "returns whether a patient screens new records, and whether one is withheld from the caller";
    contract
        .function(
            Function::submit("StartScreening", start, &[], screening::start)
                .roles(PATIENT)
                .errors(&[PERSON]),
        )
        .function(
            Function::submit("StopScreening", stop, &[], screening::stop)
                .roles(PATIENT)
                .errors(&[PERSON]),
        )
        .function(
            Function::submit("ReleaseScreened", release, &["versions"], screening::release)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::evaluate("ListUnscreened", list, &["after", "limit"], screening::unscreened)
                .roles(PATIENT)
                .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate("GetScreening", get, &["patientId", "purpose"], screening::get)
                .roles(READERS)
                .errors(&[PERSON, LIMIT]),
        )
        .function(
            Function::evaluate(
                "ListWithholding",
                "lists the patients whose screening withholds a record from the caller",
                &["purpose", "after", "limit"],
                screening::withholding,
            )
            .roles(READERS)
            .errors(&[PERSON, LIMIT, codes::VALUE]),
        )
}
