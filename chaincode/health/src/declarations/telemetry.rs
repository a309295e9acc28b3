//! The functions of the contract `telemetry`.

use carecord_chaincode::codes;

use super::Audit::{Logged, Query, Unlogged};
use super::Reason::{GivesNoAccess, LoggedElsewhere};
use super::declare;
use crate::error::{ABSENT, LIMIT, PERSON, PROOF, STATE, TAKEN};
use crate::homes::route::Route::{All, Main, Object, Own};
use crate::homes::route::at;
use crate::telemetry::events::{
    ALERT_CHANGED, BATCH_ANCHORED, BATCHES_ERASED, DEVICE_LINKED, RULE_CHANGED,
};
use crate::telemetry::{alerts, anchor, links, open_alerts, prove, rules};

declare! {
    contract telemetry: "remote patient monitoring: devices' measurements in chains of signed batches";

    submit LinkDevice(link) => links::propose {
        description: "invites a device of the patient's home hospital to measure the patient",
        roles: [Patient],
        route: Own,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, codes::VALUE],
        events: [DEVICE_LINKED],
    }

    submit AcceptLink(linkId) => links::accept {
        description: "accepts a device link and starts its chain of batches",
        roles: [Device],
        route: Object("device", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [DEVICE_LINKED],
    }

    submit LimitBatches(linkId, milliseconds) => anchor::limit_batches {
        description: "sets how long a batch of the link may last, from a minute to an hour",
        roles: [Device],
        route: Object("device", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
    }

    submit UnlinkDevice(linkId) => links::end {
        description: "ends a device link",
        roles: [Patient, Device],
        route: Object("device", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [DEVICE_LINKED],
    }

    submit EraseBatches(linkId) => links::erase_batches {
        description: "erases the batches of an ended link that are not records",
        roles: [Patient],
        route: Object("device", at(0, "")),
        audit: Logged,
        errors: [PERSON, ABSENT, STATE],
        events: [BATCHES_ERASED],
    }

    submit EraseFormerBatches(linkId) => links::erase_former_batches {
        description: "erases a link's batches on the channels that the caller has left, and returns false if there are none. It shows the link's id to all members",
        roles: [Patient],
        route: Main,
        audit: Unlogged(LoggedElsewhere),
        errors: [PERSON],
        events: [BATCHES_ERASED],
    }

    submit Anchor(batch) => anchor::anchor {
        description: "adds a signed batch to the chain of a link",
        roles: [Device],
        route: Object("device", at(0, "link")),
        audit: Logged,
        errors: [PERSON, ABSENT, STATE, PROOF, codes::VALUE],
        events: [BATCH_ANCHORED],
    }

    submit SetRule(rule) => rules::set {
        description: "sets an encrypted alert rule for a link",
        roles: [Practitioner],
        route: Object("device", at(0, "link")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, TAKEN],
        events: [RULE_CHANGED],
    }

    submit EndRule(ruleId) => rules::end {
        description: "ends an alert rule",
        roles: [Practitioner, Patient],
        route: Object("rule", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [RULE_CHANGED],
    }

    submit RaiseAlert(alert) => alerts::raise {
        description: "raises an alert for a rule, with a proof of the sample that triggered it",
        roles: [Device],
        route: Object("rule", at(0, "rule")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, TAKEN, PROOF, codes::VALUE],
        events: [ALERT_CHANGED],
    }

    submit Ack(alertId) => alerts::acknowledge {
        description: "acknowledges an alert",
        roles: [Practitioner],
        route: Object("alert", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [ALERT_CHANGED],
    }

    submit Escalate(alertId) => alerts::escalate {
        description: "escalates an alert that was not acknowledged in time",
        roles: [Patient, Device, Practitioner],
        route: Object("alert", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [ALERT_CHANGED],
    }

    evaluate ProveSample(proof) => prove::prove {
        description: "checks that a sample is in an anchored batch",
        roles: [Patient, Device, Practitioner],
        route: Object("device", at(0, "link")),
        audit: Query,
        errors: [PERSON, ABSENT, PROOF, codes::VALUE],
    }

    evaluate GetLink(linkId) => prove::chain {
        description: "returns a link and the head of its chain",
        roles: [Patient, Device, Practitioner],
        route: Object("device", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate ListLinks(after, limit) => links::mine {
        description: "lists the calling patient's device links",
        roles: [Patient],
        route: Own,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListBatches(linkId, after, limit) => prove::list {
        description: "lists the batches of a link, oldest first",
        roles: [Patient, Device, Practitioner],
        route: Object("device", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    evaluate ListOpenAlerts(after, limit) => open_alerts::list {
        description: "lists the alerts that the caller may acknowledge, for `limit` patients at a time",
        roles: [Practitioner],
        route: All(Some(0)),
        audit: Query,
        errors: [PERSON, LIMIT, codes::VALUE],
    }

    evaluate ListAlerts(linkId, after, limit) => alerts::list {
        description: "lists the alerts of a link, oldest first",
        roles: [Patient, Device, Practitioner],
        route: Object("device", at(0, "")),
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }
}
