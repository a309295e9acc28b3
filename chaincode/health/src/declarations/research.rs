//! The functions of the contract `research`.

use carecord_chaincode::codes;

use super::Audit::{Logged, Query, Unlogged};
use super::Reason::{GivesNoAccess, NoPatient};
use super::declare;
use crate::error::{ABSENT, DUPLICATE, FUNDS, LIMIT, PERSON, STATE, TAKEN};
use crate::homes::route::Route::{All, Main, Object, Own};
use crate::homes::route::at;
use crate::research::events::{STUDY_ACCEPTED, STUDY_CHANGED, STUDY_PLACE_CHANGED};
use crate::research::{data, ethics, parties, studies};

declare! {
    contract research: "research studies, their participants and their rewards";

    submit PublishStudy(study) => studies::publish {
        description: "publishes a study and escrows all its rewards",
        roles: [Researcher],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, TAKEN, FUNDS, codes::VALUE],
        events: [STUDY_CHANGED],
    }

    submit Approve(studyId, decision) => ethics::approve {
        description: "approves or rejects a new or suspended study, as its ethics board",
        roles: [Regulator],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, STATE],
        events: [STUDY_CHANGED],
    }

    submit Suspend(studyId) => ethics::suspend {
        description: "stops recruitment and closes a study's contributions to researchers, until its ethics board approves it again",
        roles: [Regulator],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, STATE],
        events: [STUDY_CHANGED],
    }

    submit Settle(studyId) => studies::settle {
        description: "reclaims a study's unearned rewards",
        roles: [Researcher],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, STATE],
        events: [STUDY_CHANGED],
    }

    evaluate Get(studyId) => studies::get {
        description: "returns a study",
        roles: [Patient, Practitioner, Researcher, Regulator],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate List(after, limit) => studies::list {
        description: "lists the studies",
        roles: [Patient, Practitioner, Researcher, Regulator],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit Offer(studyId, patientId, place) => parties::offer {
        description: "invites a patient to a study",
        roles: [Patient, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, STATE, codes::VALUE],
        events: [STUDY_PLACE_CHANGED],
    }

    submit Accept(acceptance) => parties::accept {
        description: "joins a study, consenting to its use of data, and pays the reward",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [DUPLICATE, PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE],
        events: [STUDY_ACCEPTED],
    }

    submit Decline(studyId) => parties::decline {
        description: "declines an invitation to a study",
        roles: [Patient],
        route: Own,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [STUDY_PLACE_CHANGED],
    }

    submit Withdraw(studyId) => parties::withdraw {
        description: "withdraws from a study",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [STUDY_PLACE_CHANGED],
    }

    evaluate ListMine(after, limit) => parties::mine {
        description: "lists the studies to which the calling patient was invited",
        roles: [Patient],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit Contribute(studyId, recordId) => data::contribute {
        description: "contributes a de-identified record to a study",
        roles: [Patient, Practitioner],
        route: Object("record", at(1, "")),
        audit: Logged,
        errors: [PERSON, ABSENT, TAKEN, STATE],
        events: [STUDY_CHANGED],
    }

    evaluate Collect(studyId, after, limit) => data::collect {
        description: "lists the records of a study's current participants",
        roles: [Researcher],
        route: All(Some(1)),
        audit: Query,
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
    }

    submit Search(search) => data::search {
        description: "asks the hospitals how many patients match a search",
        roles: [Researcher],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, TAKEN, STATE, LIMIT],
        events: [STUDY_CHANGED],
    }

    submit AnswerSearch(searchId, count) => data::answer {
        description: "answers a search for the caller's hospital; a count below the study's minimum must be given as 0",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, TAKEN, STATE, codes::VALUE],
        events: [STUDY_CHANGED],
    }

    evaluate Answers(searchId, after, limit) => data::answers {
        description: "lists the hospitals' answers to a search",
        roles: [Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }
}
