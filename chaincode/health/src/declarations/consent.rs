//! The functions of the contract `consent`.

use carecord_chaincode::codes;

use super::Audit::{Logged, Query, Unlogged};
use super::Reason::GivesNoAccess;
use super::declare;
use crate::common_events::{
    CONSENT_AMENDED, CONSENT_GRANTED, CONSENT_LINKED, CONSENT_REJECTED, CONSENT_REQUESTED,
    CONSENT_REVOKED, CONSENT_UNLINKED, EMERGENCY_ACCESS, EMERGENCY_REVIEWED, REFERRAL_CHANGED,
};
use crate::consent::{
    amend, downtime, emergency, ending, functions, groups, key_audience, lists, referral, request,
    without_home,
};
use crate::error::{
    ABSENT, DUPLICATE, EMERGENCY, GUARDIAN, LIMIT, ORG, PERSON, STATE, TAKEN, WIDER,
};
use crate::homes::route::Route::{All, Main, Object, Own, Patient};
use crate::homes::route::at;

declare! {
    contract consent: "patients' grants and denials of access to their records";

    submit Grant(grant) => functions::grant {
        description: "creates a grant that permits or denies access",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE],
        events: [CONSENT_GRANTED],
    }

    submit Revoke(grantId) => functions::revoke {
        description: "revokes one of the caller's grants",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, ABSENT, STATE],
        events: [CONSENT_REVOKED],
    }

    evaluate Check(recordId, purpose) => functions::check {
        description: "returns whether the caller could open a record now",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON],
    }

    evaluate Explain(recordId, subjectId, verb, purpose) => functions::explain {
        description: "shows the patient what would be decided for a reader, and by which grants",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate MayMessage(patientId) => functions::may_message {
        description: "returns whether a patient's grants allow the caller to send them messages",
        roles: [Patient, Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [PERSON],
    }

    submit EndAccess(subjectId) => ending::end_access {
        description: "revokes all of the caller's permits to a person, and their right to write. On the main channel it also applies to the circles",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [DUPLICATE, PERSON, ABSENT, STATE, TAKEN, LIMIT, GUARDIAN, codes::VALUE],
        events: [CONSENT_REVOKED],
    }

    submit EndAccessFor(patientId, subjectId) => ending::end_access_for {
        description: "ends a person's access for a suspended patient, as an administrator of the patient's hospital",
        roles: [Admin],
        route: Patient(at(0, "")),
        audit: Logged,
        errors: [DUPLICATE, ORG, ABSENT, STATE, TAKEN, LIMIT, codes::VALUE],
        events: [CONSENT_REVOKED],
    }

    submit RevokeInCircles(grantId) => ending::revoke_in_circles {
        description: "revokes, on the main channel, a permit that the caller gave in a circle, even while the insurer's peer is down",
        roles: [Patient],
        route: Main,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, STATE],
        events: [CONSENT_REVOKED],
    }

    submit Keep(grantId) => ending::keep {
        description: "makes a guardian's permit the caller's own, so that it outlasts the guardianship",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [CONSENT_AMENDED],
    }

    submit RevokeWithoutHome(grantId) => without_home::revoke {
        description: "revokes one of the caller's permits through other members, while all peers of the caller's organisation are down",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, ABSENT, STATE, LIMIT],
        events: [CONSENT_REVOKED],
    }

    submit Amend(amendment) => amend::amend {
        description: "changes the verbs, purposes, scope or expiry of one of the caller's grants",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, ABSENT, STATE, WIDER, codes::VALUE],
        events: [CONSENT_AMENDED],
    }

    submit Refer(referral) => referral::refer {
        description: "offers a referral, which passes on access that the caller was granted",
        roles: [Practitioner],
        route: Object("grant", at(0, "grant")),
        audit: Logged,
        errors: [PERSON, ABSENT, STATE, WIDER, TAKEN, codes::VALUE],
        events: [REFERRAL_CHANGED],
    }

    submit AcceptReferral(referralId) => referral::accept {
        description: "accepts a referral, which creates a grant to the caller",
        roles: [Practitioner],
        route: Object("referral", at(0, "")),
        audit: Logged,
        errors: [DUPLICATE, PERSON, ABSENT, STATE, WIDER, TAKEN, LIMIT],
        events: [CONSENT_GRANTED],
    }

    submit EndReferral(referralId) => referral::end {
        description: "ends a referral and its grant, as either party",
        roles: [Practitioner],
        route: Object("referral", at(0, "")),
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [REFERRAL_CHANGED],
    }

    evaluate GetReferral(referralId) => referral::get {
        description: "returns a referral to its sender or its receiver",
        roles: [Practitioner],
        route: Object("referral", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate ListReferrals(after, limit) => referral::list {
        description: "lists the referrals to the caller",
        roles: [Practitioner],
        route: All(Some(0)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit Request(request) => request::request {
        description: "requests a grant from a patient",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Patient(at(0, "patient")),
        audit: Logged,
        errors: [DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE],
        events: [CONSENT_REQUESTED],
    }

    submit RequestOnce(request) => request::request_once {
        description: "requests a grant, unless the same request is still open",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Patient(at(0, "patient")),
        audit: Logged,
        errors: [DUPLICATE, PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE],
        events: [CONSENT_REQUESTED],
    }

    submit Approve(requestId) => request::approve {
        description: "approves an access request to the caller",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [DUPLICATE, PERSON, ABSENT, STATE, TAKEN, LIMIT],
        events: [CONSENT_GRANTED],
    }

    submit Reject(requestId) => request::reject {
        description: "rejects an access request to the caller",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, ABSENT],
        events: [CONSENT_REJECTED],
    }

    evaluate ListRequests(after, limit) => request::list {
        description: "lists the access requests to the calling patient",
        roles: [Patient],
        route: Own,
        audit: Query,
        guardian: Consent,
        errors: [PERSON, codes::VALUE],
    }

    submit Link(groupId, subjectId) => groups::link {
        description: "adds a person to one of the caller's groups, which can receive grants",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE],
        events: [CONSENT_LINKED],
    }

    submit Unlink(groupId, subjectId) => groups::unlink {
        description: "removes a person from one of the caller's groups",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT],
        events: [CONSENT_UNLINKED],
    }

    evaluate ListLinks(after, limit) => groups::list {
        description: "lists the members of the caller's groups",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit SetEmergency(preset) => emergency::set {
        description: "sets which of the calling patient's records break-glass access can open",
        roles: [Patient],
        route: Own,
        audit: Logged,
        guardian: Consent,
        errors: [PERSON, LIMIT, codes::VALUE],
    }

    submit BreakGlass(emergency) => emergency::break_glass {
        description: "declares an emergency and gives the caller four hours of access, subject to review",
        roles: [Practitioner],
        route: Patient(at(0, "patient")),
        audit: Logged,
        errors: [DUPLICATE, PERSON, EMERGENCY, ABSENT, STATE, TAKEN, LIMIT],
        events: [EMERGENCY_ACCESS],
    }

    submit KeepDowntimeCopy(patientId) => downtime::keep {
        description: "announces or renews the calling downtime reader's copy of a patient's emergency summary",
        roles: [Practitioner],
        route: Patient(at(0, "")),
        audit: Logged,
        errors: [PERSON, EMERGENCY, ABSENT, LIMIT],
    }

    submit EndDowntimeCopy(patientId) => downtime::end {
        description: "confirms that the calling downtime reader has deleted its copy",
        roles: [Practitioner],
        route: Patient(at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, EMERGENCY, ABSENT],
    }

    evaluate ListDowntimeCopies() => downtime::list {
        description: "lists the hospitals that may hold a downtime copy of the calling patient's emergency summary",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON],
    }

    submit ReportDowntimeReading(reading) => downtime::report {
        description: "logs that a clinician read a downtime copy, as an emergency access that is reviewed",
        roles: [Practitioner],
        route: Patient(at(0, "patient")),
        audit: Logged,
        errors: [PERSON, EMERGENCY, ABSENT, TAKEN, codes::VALUE],
        events: [EMERGENCY_ACCESS],
    }

    submit ReviewBreakGlass(emergencyId, outcome) => emergency::review {
        description: "records whether a break-glass access was justified, as an auditor of another organisation",
        roles: [Auditor],
        route: Object("emergency", at(0, "")),
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [EMERGENCY_REVIEWED],
    }

    evaluate GetEmergency(emergencyId) => emergency::get {
        description: "returns a break-glass access to the people concerned",
        roles: [Patient, Practitioner, Auditor],
        route: Object("emergency", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate AwaitingReview(after, limit) => emergency::awaiting_review {
        description: "lists the unreviewed emergencies that the caller may review, or that concern a records officer's patients",
        roles: [Auditor],
        route: All(Some(0)),
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    evaluate Custodians(recordId) => lists::custodians {
        description: "lists the custodians of one of the caller's records, or none if its patient forbids break-glass access",
        roles: [Patient, Practitioner, Auditor],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate EmergencyUses(subjectId) => emergency::uses {
        description: "lists when a practitioner used break-glass access in the last seven days, without the patients",
        roles: [Auditor],
        route: All(None),
        audit: Query,
        errors: [PERSON, LIMIT],
    }

    evaluate Overdue(subjectId) => emergency::overdue {
        description: "lists a practitioner's break-glass accesses whose review is overdue",
        roles: Anyone,
        route: All(None),
        audit: Query,
    }

    evaluate Recipients(patientId, tags) => lists::recipients {
        description: "lists the readers for whom the data key of a patient's new record must be wrapped",
        roles: [Patient, Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [DUPLICATE, PERSON, ABSENT, STATE, LIMIT, codes::VALUE],
    }

    evaluate CustodiansFor(patientId, tags, recordId) => lists::custodians_for {
        description: "lists the custodians that a patient's new record would have",
        roles: [Patient, Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [DUPLICATE, PERSON, ABSENT, LIMIT, codes::VALUE],
    }

    evaluate RecipientsOf(recordId) => lists::recipients_of {
        description: "lists the readers for whom the data key of one of the caller's records must be wrapped",
        roles: [Patient, Practitioner, Auditor],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT],
    }

    evaluate AudienceFor(patientId, tags, recordId) => key_audience::for_new_record {
        description: "returns the answers of `Recipients` and `CustodiansFor` together",
        roles: [Patient, Practitioner],
        route: Patient(at(0, "")),
        audit: Query,
        errors: [DUPLICATE, PERSON, ABSENT, STATE, LIMIT, codes::VALUE],
    }

    evaluate AudienceOf(recordId) => key_audience::of_record {
        description: "returns the answers of `RecipientsOf` and `Custodians` together",
        roles: [Patient, Practitioner, Auditor],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT],
    }

    evaluate HasOwnRules(recordId) => lists::has_own_rules {
        description: "says whether a grant or a claim treats one of the caller's records differently from a new record",
        roles: [Patient, Practitioner],
        route: Object("record", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT],
    }

    evaluate ListMine(after, limit) => lists::mine {
        description: "lists the caller's grants",
        roles: [Patient],
        route: Own,
        audit: Query,
        guardian: Consent,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListForMe(after, limit) => lists::for_me {
        description: "lists the active permits that name the caller personally",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: All(Some(0)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }
}
