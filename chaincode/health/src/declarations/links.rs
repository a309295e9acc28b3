//! The functions of the contract `links`.

use carecord_chaincode::codes;

use super::Audit::{Logged, Query};
use super::declare;
use crate::error::{ABSENT, LIMIT, ORG, PERSON, STATE, TAKEN};
use crate::homes::route::Route::{Object, Own};
use crate::homes::route::at;
use crate::links;

declare! {
    contract links: "records that are shared through a SMART Health Link";

    submit Share(link) => links::share {
        description: "creates a link to some of the caller's records",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE],
    }

    submit Open(linkId, decision) => links::open {
        description: "counts an opening or a wrong passcode at the caller's portal, and returns what remains",
        roles: [Admin],
        route: Object("link", at(0, "")),
        audit: Logged,
        errors: [ORG, ABSENT, STATE],
    }

    submit Revoke(linkId) => links::revoke {
        description: "revokes one of the caller's links",
        roles: [Patient],
        route: Own,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
    }

    evaluate Get(linkId) => links::get {
        description: "returns a link of the caller or of their portal",
        roles: [Patient, Admin],
        route: Object("link", at(0, "")),
        audit: Query,
        errors: [PERSON, ORG, ABSENT],
    }

    evaluate Serves(linkId) => links::serves {
        description: "returns whether the files of a counted opening may still be served",
        roles: [Admin],
        route: Object("link", at(0, "")),
        audit: Query,
        errors: [ORG, ABSENT],
    }

    evaluate Mine() => links::mine {
        description: "returns the caller's links, including recently ended ones",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON],
    }
}
