//! The functions of the contract `homes`.

use carecord_chaincode::codes;

use super::Audit::{Query, Unlogged};
use super::Reason::{NoChangeOfRights, NoPatient};
use super::declare;
use crate::common_events::SUBJECT_REGISTERED;
use crate::error::{ABSENT, LIMIT, ORG, PERSON, PROOF, STATE, TAKEN};
use crate::homes::route::Route::{Any, Main};
use crate::homes::{new_patients, notices, objects, registry, witnesses};
use crate::{lookup, relations};

declare! {
    contract homes: "hospitals' home channels, and the patients whose care is on them";

    submit Agree(hospital, witnesses) => registry::agree {
        description: "agrees to a home channel, first as its hospital and then as each of its two witnesses",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, ABSENT, STATE, codes::VALUE],
    }

    submit RegisterPatient(subjectId, keyHash) => new_patients::register_one {
        description: "registers a patient of a hospital with a home channel: call it there first, then on the main channel",
        roles: [Admin],
        route: Any,
        audit: Unlogged(NoChangeOfRights),
        errors: [ORG, STATE, TAKEN],
        events: [SUBJECT_REGISTERED],
    }

    submit RegisterPatients(patients) => new_patients::register_many {
        description: "registers up to 100 such patients with their encryption keys, all or none. Only a call for one patient has an event",
        roles: [Admin],
        route: Any,
        audit: Unlogged(NoChangeOfRights),
        errors: [ORG, STATE, TAKEN, PROOF, codes::VALUE],
        events: [SUBJECT_REGISTERED],
    }

    submit ReplaceWitness(hospital, old, new) => witnesses::replace {
        description: "agrees to replace a witness, first as the hospital and then as the new witness and the one that stays",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, ABSENT, STATE, codes::VALUE],
    }

    submit FinishReplacement(hospital, missing) => witnesses::finish {
        description: "reports as a new witness that its vault is filled, and how many items it could not recover",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, ABSENT],
    }

    submit Post(hospital, topic, text) => notices::post {
        description: "replaces the caller's notice to the other holders of a home channel",
        roles: [Admin],
        route: Main,
        audit: Unlogged(NoPatient),
        errors: [ORG, ABSENT, STATE, codes::VALUE],
    }

    evaluate Notices(hospital) => notices::list {
        description: "lists the notices of a home channel's holders",
        roles: [Admin],
        route: Main,
        audit: Query,
        errors: [ABSENT],
    }

    evaluate Residents(hospital, after) => registry::residents {
        description: "lists the patients on a hospital's home channel",
        roles: [Admin],
        route: Main,
        audit: Query,
        errors: [codes::VALUE],
    }

    evaluate ListAll() => registry::list_all {
        description: "lists the home channels, including those that are not open yet",
        roles: Anyone,
        route: Main,
        audit: Query,
    }

    evaluate List() => registry::list {
        description: "lists the open home channels",
        roles: Anyone,
        route: Main,
        audit: Query,
    }

    evaluate ChannelOf(patientId) => registry::channel_of {
        description: "returns the name of the channel that has a patient's care",
        roles: Anyone,
        route: Any,
        audit: Query,
    }

    evaluate Lookup(patientId, recordId) => lookup::look_up {
        description: "returns the caller's registration, the open home channels, a patient's channel, and a record's channel if this peer can tell. Name a record only to a peer of your own organisation",
        roles: [
            Patient, Practitioner, Insurer, Researcher, Auditor, Device, StorageProvider, Regulator,
        ],
        route: Main,
        audit: Query,
        errors: [PERSON],
    }

    evaluate Unrelated(permissions) => relations::unrelated {
        description: "says which of the caller's organisation's people have no permit and no open referral on this channel, if they have signed a permission to ask",
        roles: [Admin],
        route: Any,
        audit: Query,
        errors: [ORG, LIMIT, codes::VALUE],
    }

    evaluate Find(kind, prefix, digest) => objects::find {
        description: "returns a proof if this channel has the object whose id matches a prefix and a hash",
        roles: Anyone,
        route: Any,
        audit: Query,
        errors: [LIMIT, codes::VALUE],
    }
}
