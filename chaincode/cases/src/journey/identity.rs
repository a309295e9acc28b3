//! Organisations and people arrive, and some leave.

use super::{Homes, at_home};
use crate::{
    play::{Play, args},
    signing::{custodian, registration},
};

/// Who is registered by whom, beside patients and practitioners.
const MEMBERS: [(&str, &str, &str); 11] = [
    ("insurer", "insurer-admin", "insurer"),
    ("researcher", "research-admin", "researcher"),
    ("auditor", "hospital-admin", "auditor"),
    ("officer", "hospital-admin", "auditor"),
    ("device", "hospital-admin", "device"),
    ("regulator", "hospital-admin", "regulator"),
    ("storage-provider", "hospital-admin", "storage-provider"),
    ("keeper-insurer", "insurer-admin", "storage-provider"),
    ("keeper-research", "research-admin", "storage-provider"),
    ("keeper-visited", "visited-admin", "storage-provider"),
    ("guardian", "hospital-admin", "patient"),
];

const NEW: &str =
    "an administrator registers ids and keys that nobody has, in their own organisation";

pub(super) fn arrive(play: &mut Play<'_>) -> Result<(), String> {
    for (by, kind) in [
        ("hospital-admin", "hospital"),
        ("insurer-admin", "insurer"),
        ("research-admin", "research"),
    ] {
        play.by(by).own().call("identity:RegisterOrg", move |_| args![kind])?;
    }
    play.by("hospital-admin").own().call("identity:RegisterCustodian", |c| {
        c.actor("hospital-admin").map_or_else(|_| vec![], |admin| args![custodian(admin)])
    })?;
    patients(play)?;
    for (part, by) in [("practitioner", "hospital-admin"), ("specialist", "visited-admin")] {
        play.by(by)
            .public(NEW)
            .free(&["practitioner"])
            .call("identity:RegisterPractitioner", move |c| args![c.id(part), c.key_hash(part)])?;
    }
    for (part, by, role) in MEMBERS.into_iter().filter(|it| it.2 != "patient") {
        play.by(by)
            .public(NEW)
            .free(&["insurer"])
            .call("identity:RegisterMember", move |c| args![c.id(part), c.key_hash(part), role])?;
    }
    keys(play)?;
    neighbours(play)?;
    profiles(play)?;
    emergencies(play)
}

/// A patient who is registered before their hospital's home channel opens stays on the main channel.
fn patients(play: &mut Play<'_>) -> Result<(), String> {
    for (part, homes, hospitals) in [("guardian", Homes::All, 2), ("patient", Homes::Mixed, 1)] {
        if play.homes == Some(homes) {
            at_home::open(play, hospitals)?;
        }
        play.by("hospital-admin")
            .public(NEW)
            .free(&[part])
            .call("identity:RegisterPatient", |c| args![c.id(part), c.key_hash(part)])?;
    }
    Ok(())
}

fn keys(play: &mut Play<'_>) -> Result<(), String> {
    for part in ["patient", "practitioner", "specialist"].into_iter().chain(MEMBERS.map(|m| m.0)) {
        play.by(part).own().call("identity:RegisterKey", move |c| {
            let Ok(who) = c.actor(part) else { return vec![] };
            let (new, kid) = registration(who, 1, None);
            c.keep(&format!("{part} key"), &kid);
            args![new]
        })?;
    }
    play.by("regulator").own().call("identity:RotateKey", |c| {
        let before = c.known("regulator key").map(str::to_owned);
        let Ok(who) = c.actor("regulator") else { return vec![] };
        let (new, kid) = registration(who, 2, before.as_deref());
        c.keep("regulator key", &kid);
        args![new]
    })?;
    play.by("regulator").call("identity:RevokeKey", |c| args![c.id("regulator key")])?;
    Ok(())
}

/// The first cast's colleagues, registered as it was.
fn neighbours(play: &mut Play<'_>) -> Result<(), String> {
    let members = MEMBERS.map(|(part, by, role)| (part, by, role));
    let people = [
        ("patient", "hospital-admin", "patient"),
        ("practitioner", "hospital-admin", "practitioner"),
        ("specialist", "visited-admin", "practitioner"),
    ];
    for (part, by, role) in people.into_iter().chain(members) {
        let (admin, who) =
            (play.neighbours.actor(by)?.clone(), play.neighbours.actor(part)?.clone());
        let (id, hash) = (who.id.as_str(), who.caller.key_hash.as_str());
        match role {
            "patient" => play.plain(&admin, "identity:RegisterPatient", args![id, hash])?,
            "practitioner" => {
                play.plain(&admin, "identity:RegisterPractitioner", args![id, hash])?
            }
            _ => play.plain(&admin, "identity:RegisterMember", args![id, hash, role])?,
        };
        let (new, _) = registration(&who, 1, None);
        play.plain(&who, "identity:RegisterKey", args![new])?;
    }
    Ok(())
}

fn profiles(play: &mut Play<'_>) -> Result<(), String> {
    const OPEN: &str = "registrations are pseudonymous and public: one needs keys to wrap to";
    play.by("patient").own().call("identity:UpsertProfile", |c| args![c.commitment()])?;
    play.by("patient").own().call("identity:Me", |_| args![])?;
    for function in ["identity:Get", "identity:Keys"] {
        play.by("patient")
            .public(OPEN)
            .free(&["practitioner"])
            .call(function, |c| args![c.id("practitioner")])?;
    }
    play.by("patient").public(OPEN).call("identity:Orgs", |_| args![])?;
    Ok(())
}

fn emergencies(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient")
        .public("clients seal to the custodians' keys")
        .call("identity:Custodian", |c| args![c.org("hospital-admin")])?;
    let specialist = |c: &mut crate::cast::Cast| args![c.id("specialist")];
    play.by("visited-admin").org().call("identity:NameEmergency", specialist)?;
    play.by("insurer-admin")
        .public("any organisation but the practitioner's approves")
        .not(&["visited-admin"])
        .free(&["specialist"])
        .call("identity:ApproveEmergency", specialist)?;
    play.by("patient")
        .public("who may break the glass is known to all")
        .free(&["specialist"])
        .call("identity:Emergency", specialist)?;
    Ok(())
}

pub(super) fn leave(play: &mut Play<'_>) -> Result<(), String> {
    play.by("visited-admin")
        .colleagues(&["visited-admin", "insurer-admin"])
        .call("identity:EndEmergency", |c| args![c.id("specialist")])?;
    for function in ["identity:Suspend", "identity:Reinstate"] {
        for part in ["regulator", "guardian"] {
            play.by("hospital-admin").org().call(function, |c| args![c.id(part)])?;
        }
    }
    Ok(())
}

pub(super) fn replace_key(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin")
        .org()
        .call("identity:ReplaceKey", |c| {
            args![c.id("guardian"), c.replacement("guardian", "successor")]
        })
        .map(drop)
}
