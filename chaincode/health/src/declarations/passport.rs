//! The functions of the contract `passport`.

use carecord_chaincode::codes;

use super::Audit::{Query, Unlogged};
use super::Reason::NoPatient;
use super::declare;
use crate::error::{ABSENT, FOREIGN, LIMIT, ORG, PERSON, STATE, TAKEN};
use crate::homes::route::Route::{Any, Main};
use crate::passport;
use crate::passport::validity;

declare! {
    contract passport: "issuers and revocations of verifiable health credentials";

    submit NameIssuer(subjectId, address) => passport::name {
        description: "authorises a practitioner of the caller's hospital to issue health credentials",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, FOREIGN, ABSENT, TAKEN, STATE],
    }

    submit EndIssuer(keyHash, standing) => passport::end {
        description: "retires an issuer of the caller's hospital, or invalidates everything that they signed",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, FOREIGN, ABSENT, STATE, codes::VALUE],
    }

    submit Revoke(keyHash, passportId) => passport::revoke {
        description: "revokes a health credential, as its issuer or an administrator of their hospital",
        roles: [Practitioner, Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [PERSON, ORG, FOREIGN, ABSENT, TAKEN, LIMIT],
    }

    evaluate Issuers(after, limit) => passport::issuers {
        description: "lists all issuers",
        roles: Anyone,
        route: Main,
        audit: Query,
        errors: [codes::VALUE],
    }

    evaluate Revoked(keyHash) => passport::revoked {
        description: "returns an issuer's revoked health credentials",
        roles: Anyone,
        route: Main,
        audit: Query,
    }

    evaluate Suspended(keyHashes) => passport::suspended {
        description: "returns those of these active issuers who are suspended or whose key was replaced",
        roles: Anyone,
        route: Main,
        audit: Query,
        errors: [codes::VALUE],
    }

    evaluate Lapsed(versions) => validity::lapsed {
        description: "returns those of these record versions that were replaced, retracted or erased",
        roles: [Admin],
        route: Any,
        audit: Query,
        errors: [ORG, codes::VALUE],
    }
}
