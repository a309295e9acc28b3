//! The functions of the contract `questions`.

use carecord_chaincode::codes;

use super::Audit::{Logged, Query, Unlogged};
use super::Reason::NoPatient;
use super::declare;
use crate::error::{ABSENT, BUDGET, ORG, PERSON, STATE, TAKEN};
use crate::homes::route::Route::Main;
use crate::questions::model::QUESTION_CHANGED;
use crate::questions::{asking, pools};

declare! {
    contract questions: "federated count queries across hospitals, within a differential privacy budget";

    submit OpenPool(pool) => pools::open {
        description: "creates a cohort that the caller's organisation may query",
        roles: [Researcher, Practitioner],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, TAKEN, STATE, codes::VALUE],
    }

    submit NameAnswerer(poolId, subjectId) => pools::name {
        description: "agrees to a cohort for the caller's hospital, and names its responder",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, ABSENT],
    }

    submit Join(poolId) => pools::join {
        description: "opts the calling patient in to a cohort",
        roles: [Patient],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, TAKEN, STATE, BUDGET],
    }

    submit Leave(poolId) => pools::leave {
        description: "opts the calling patient out of a cohort",
        roles: [Patient],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT],
    }

    evaluate Pools(after, limit) => pools::list {
        description: "lists all cohorts",
        roles: [Patient, Practitioner, Researcher, Admin, Regulator],
        route: Main,
        audit: Query,
        errors: [codes::VALUE],
    }

    evaluate Joined(after, limit) => pools::joined {
        description: "lists the cohorts to which the calling patient has opted in",
        roles: [Patient],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate Members(poolId, after, limit) => pools::members {
        description: "lists the patients whom the caller counts for a cohort",
        roles: [Practitioner],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    submit Ask(question) => asking::ask {
        description: "submits a query to a cohort's hospitals, and charges its privacy budget",
        roles: [Researcher, Practitioner],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, TAKEN, STATE, BUDGET, codes::VALUE],
        events: [QUESTION_CHANGED],
    }

    submit Answer(questionId, numbers) => asking::answer {
        description: "submits the masked answer of the caller's hospital, once",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ABSENT, TAKEN, codes::VALUE],
        events: [QUESTION_CHANGED],
    }

    evaluate Get(questionId) => asking::get {
        description: "returns a query and its answers so far to the researcher and the responders",
        roles: [Researcher, Practitioner],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate Mine(after, limit) => asking::mine {
        description: "lists the queries that the caller has submitted or has to answer",
        roles: [Researcher, Practitioner],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }
}
