//! The functions of the contract `records`.

use carecord_chaincode::codes;

use super::Audit::{Access, Logged, Query, Unlogged};
use super::Reason::{LoggedElsewhere, NoPatient};
use super::declare;
use crate::common_events::{
    CHART_ACCESS, CONSENT_GRANTED, CONSENT_REVOKED, LIST_ACCESS, PATIENT_MOVED, RECORD_ACCESS,
    RECORD_ADDED, RECORD_ERASED, RECORD_HIDDEN, RECORD_KEPT, RECORD_RELEASED, RECORD_RETRACTED,
    RECORD_UNHIDDEN, RECORD_VERSION_ADDED, RECORDS_ERASED,
};
use crate::consent::lists;
use crate::error::{
    ABSENT, DUPLICATE, EMERGENCY, FOREIGN, HELD, LIMIT, ORG, PERSON, RETAINED, SECOND_PERSON,
    STATE, TAKEN,
};
use crate::homes::route::Route::{All, Any, Main, Object, Own, Patient};
use crate::homes::route::at;
use crate::keepers;
use crate::records::{
    add, browse, custody, derived, downtime, erase, feeds, holds, list, open, retention, screening,
    status, transfer, withdraw, write,
};

declare! {
    contract records: "encrypted records and access to them";

    submit Add(record) => add::add {
        description: "adds a record for a patient",
        roles: [Patient, Practitioner],
        route: Patient(at(0, "patient")),
        audit: Logged,
        errors: [DUPLICATE, PERSON, ABSENT, TAKEN, codes::VALUE],
        events: [RECORD_ADDED],
    }

    submit AddVersion(version) => add::add_version {
        description: "adds the next version of a record",
        roles: [Patient, Practitioner, Auditor],
        route: Object("record", at(0, "id")),
        audit: Logged,
        errors: [HELD, RETAINED, PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE],
        events: [RECORD_VERSION_ADDED],
    }

    submit Hide(recordId) => status::hide {
        description: "hides a record from everyone but the caller",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [RECORD_HIDDEN],
    }

    submit Unhide(recordId) => status::unhide {
        description: "unhides a record, so that grants apply to it again",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [RECORD_UNHIDDEN],
    }

    submit Retract(recordId) => status::retract {
        description: "marks a record as entered in error, by its patient or its author",
        roles: [Patient, Practitioner],
        route: Object("record", at(0, "")),
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [RECORD_RETRACTED],
    }

    submit Open(recordId, purpose) => open::open {
        description: "logs an attempt to open a record, and whether it is permitted",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Access,
        errors: [PERSON, ABSENT],
        events: [RECORD_ACCESS],
    }

    submit OpenAndGet(recordId, purpose) => open::open_and_get {
        description: "works like Open, and also returns the record's entry if access is permitted",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Access,
        errors: [PERSON, ABSENT],
        events: [RECORD_ACCESS],
    }

    submit OpenMine(recordIds) => open::open_mine {
        description: "opens up to 100 of the calling patient's records at once",
        roles: [Patient],
        route: Own,
        audit: Access,
        errors: [PERSON, ABSENT, codes::VALUE],
        events: [CHART_ACCESS],
    }

    submit OpenMany(patientId, recordIds, purpose) => open::open_many {
        description: "logs an attempt to open each of up to 500 records of one patient, and returns the entries of those that are permitted",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Patient(at(0, "")),
        audit: Access,
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE],
        events: [CHART_ACCESS],
    }

    submit Browse(patientId, purpose) => browse::browse {
        description: "logs an attempt to read the titles and other metadata of a patient's records",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Patient(at(0, "")),
        audit: Access,
        errors: [PERSON, ABSENT, LIMIT],
        events: [LIST_ACCESS],
    }

    submit OpenToPass(recordId, purpose, referralId) => open::open_to_pass {
        description: "works like OpenAndGet, and is logged as passing on a key for the patient, a guardian, the author or the sender of a new referral",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Access,
        errors: [PERSON, ABSENT],
        events: [RECORD_ACCESS],
    }

    submit OpenMineToPass(recordIds) => open::open_mine_to_pass {
        description: "works like OpenMine, and is logged as passing on keys",
        roles: [Patient],
        route: Own,
        audit: Access,
        errors: [PERSON, ABSENT, codes::VALUE],
        events: [CHART_ACCESS],
    }

    evaluate Get(recordId, purpose) => open::get {
        description: "returns a record's entry to a caller who could open it",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate History(recordId, purpose) => open::history {
        description: "returns a record's versions, oldest first, to a caller who could open it",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate IsByOwner(recordId, version, purpose) => open::is_by_owner {
        description: "says whether the patient wrote a version, also in an account that was linked later, to a caller who could open it",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate ListMine(after, limit) => list::mine {
        description: "lists the calling patient's records",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListClosedTo(subjectId, after, limit) => list::closed_to {
        description: "lists the calling patient's records that no grant lets a given reader open, now or later",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE],
    }

    evaluate ListForMe(purpose, after, limit) => list::for_me {
        description: "lists the records that the caller could open for a purpose",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: All(Some(1)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit Erase(recordId) => erase::erase {
        description: "erases a record permanently, as its patient or, once it is retracted, as the hospital that filed it. A retention period or a legal hold prevents this",
        roles: [Patient, Admin],
        route: Object("record", at(0, "")),
        audit: Logged,
        errors: [ORG, PERSON, ABSENT, RETAINED, HELD, STATE],
        events: [RECORD_ERASED],
    }

    submit Derive(recordId, sourceId) => derived::derive {
        description: "makes a record by the caller follow its source when that is hidden, retracted, withdrawn or erased",
        roles: [Practitioner],
        route: Object("record", at(0, "")),
        audit: Unlogged(LoggedElsewhere),
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE],
    }

    evaluate Tombstone(recordId) => erase::tombstone {
        description: "returns the tombstone of an erased record",
        roles: Anyone,
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [ABSENT],
    }

    submit SetRetention(retention) => retention::set {
        description: "sets a record's retention category and the end of its retention",
        roles: [Admin, Auditor],
        route: Object("record", at(0, "record")),
        audit: Logged,
        errors: [ORG, PERSON, FOREIGN, ABSENT, STATE, codes::VALUE],
        events: [RECORD_KEPT],
    }

    evaluate Kept(recordId) => retention::kept {
        description: "returns a record's retention period and legal holds to its patient",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit Hold(recordId, order) => holds::hold {
        description: "places a legal hold on a record, which lasts once a second organisation has submitted the same values",
        roles: [Admin, Regulator, Auditor],
        route: Object("record", at(0, "")),
        audit: Logged,
        request: Both,
        errors: [ORG, PERSON, FOREIGN, ABSENT, STATE, LIMIT, codes::VALUE],
        events: [RECORD_KEPT],
    }

    submit ReleaseHold(recordId, order) => holds::release {
        description: "releases a legal hold, once every holding organisation has called it",
        roles: [Admin, Regulator, Auditor],
        route: Object("record", at(0, "")),
        audit: Logged,
        request: Both,
        errors: [ORG, PERSON, FOREIGN, ABSENT, STATE, codes::VALUE],
        events: [RECORD_RELEASED],
    }

    submit Withdraw(recordId) => withdraw::withdraw {
        description: "closes a record that was filed under the wrong patient to everybody, that patient included",
        roles: [Practitioner, Admin, Auditor],
        route: Object("record", at(0, "")),
        audit: Logged,
        request: Approves,
        errors: [ORG, PERSON, ABSENT, SECOND_PERSON],
        events: [RECORD_RETRACTED],
    }

    submit RequestWithdrawal(recordId) => withdraw::request {
        description: "lets a second person withdraw a record that is retained or under a legal hold, within 7 days",
        roles: [Practitioner, Admin, Auditor],
        route: Object("record", at(0, "")),
        audit: Logged,
        request: Opens,
        errors: [ORG, PERSON, ABSENT, codes::VALUE],
    }

    evaluate ListWritable(after, limit) => write::writable {
        description: "lists the patients who allow the caller to add records",
        roles: [Practitioner],
        route: All(Some(0)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate Written(patientId, recordIds) => write::written {
        description: "returns those of the given records that the caller wrote for a patient who allows it",
        roles: [Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    evaluate Unwritable(patientId, recordIds) => write::unwritable {
        description: "returns those of the ids whose records are erased or closed to their calling author, or all if the caller may not write",
        roles: [Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListWritten(patientId, after, limit) => write::list_written {
        description: "lists the first versions of the records that the caller wrote for a patient who allows it",
        roles: [Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    evaluate Authored(recordId) => lists::authored {
        description: "returns a record to its patient, or to its author who may still write",
        roles: [Patient, Practitioner],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit GrantWrite(grantId, org) => write::grant {
        description: "allows an organisation's practitioners to add records for the caller",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE],
        events: [CONSENT_GRANTED],
    }

    submit RevokeWrite(org) => write::revoke {
        description: "revokes an organisation's right to add records for the caller",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT],
        events: [CONSENT_REVOKED],
    }

    evaluate ProveCustody(recordId, version, purpose) => custody::prove {
        description: "returns who stored which bytes of a version and when, to a caller who could open the record",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit Transfer(org) => transfer::wish {
        description: "names the hospital to which the calling patient wants to move",
        roles: [Patient],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
    }

    submit AcceptTransfer(patientId) => transfer::accept {
        description: "accepts a patient who wants to move to the caller's hospital, or repeats a finished move",
        roles: [Admin],
        route: Main,
        audit: Logged,
        errors: [ORG, ABSENT],
        events: [PATIENT_MOVED],
    }

    submit MoveOn(patientId, limit) => transfer::next {
        description: "moves the next page of a patient's records and grants to their new home hospital",
        roles: [Admin],
        route: Main,
        audit: Unlogged(LoggedElsewhere),
        errors: [ORG, ABSENT, STATE, codes::VALUE],
    }

    evaluate Endangered(leaving, after) => keepers::endangered {
        description: "lists the hospitals whose patients would lose records on the main channel if these organisations left",
        roles: [Admin],
        route: Main,
        audit: Query,
        errors: [codes::VALUE],
    }

    submit SetFeed(name, ageSeconds) => feeds::set {
        description: "records how long ago the caller last read a source system whole",
        roles: [Practitioner],
        route: Any,
        audit: Unlogged(NoPatient),
        errors: [PERSON],
    }

    evaluate GetFeed(recordId, name, purpose) => feeds::get {
        description: "returns how current a record's source system is, to a caller who could open it",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit StartScreening() => screening::start {
        description: "withholds records that others write until the caller has released them",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON],
    }

    submit StopScreening() => screening::stop {
        description: "stops withholding the caller's unreleased records",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON],
    }

    submit ReleaseScreened(versions) => screening::release {
        description: "releases versions that the caller has screened",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    evaluate ListUnscreened(after, limit) => screening::unscreened {
        description: "lists the caller's records whose current version is by somebody else, and not released",
        roles: [Patient],
        route: Own,
        audit: Query,
        guardian: Consent,
        errors: [PERSON, codes::VALUE],
    }

    evaluate GetScreening(patientId, purpose) => screening::get {
        description: "returns whether a patient screens new records, and whether one is withheld from the caller",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [PERSON, LIMIT],
    }

    evaluate ListWithholding(purpose, after, limit) => screening::withholding {
        description: "lists the patients whose screening withholds a record from the caller",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: All(Some(1)),
        audit: Query,
        errors: [PERSON, LIMIT, codes::VALUE],
    }

    evaluate ListCharts(purpose, after, limit) => list::charts::list {
        description: "lists the caller's patients, each with a digest of the records that the caller could open",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: All(Some(1)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListRecentCharts(purpose, since, after, limit) => list::recent::list {
        description: "lists the caller's patients, each with a digest of the readable records that were stored since a time",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: All(Some(2)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit EraseMany(recordIds) => erase::erase_many {
        description: "erases several of the calling patient's records, all or none",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, RETAINED, HELD, STATE, LIMIT, codes::VALUE],
        events: [RECORDS_ERASED],
    }

    evaluate DowntimeSummary(patientId) => downtime::summary {
        description: "lists the records that the calling downtime reader may keep of a patient, and who must not read them",
        roles: [Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [PERSON, EMERGENCY, ABSENT, LIMIT],
    }
}
