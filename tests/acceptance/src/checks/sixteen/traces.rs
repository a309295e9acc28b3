//! Attacks on what everybody on the channel can read: rules 9, 10 and 11.

use std::collections::{BTreeMap, BTreeSet};

use carecord::chain::{self, Range};
use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::people;
use carecord::session::{Session, from_sdk, retry};
use carecord_chaincode::Caller;
use carecord_health::vocabulary::{Purpose, Role};
use carecord_proto::common::Envelope;
use carecord_proto::{decode, hash::sha256, transaction};
use rand::seq::SliceRandom;

use super::scene::{Scene, won};
use crate::trial::CHANNEL;

/// Patients who have a pseudonym and a certificate at each of two hospitals.
const PATIENTS: usize = 24;
/// Pairs that guessing gets right more often than this less than once in 200 times: their number is 1 on average.
const GUESSED_MAX: usize = 5;
/// The days of a hundred years.
const DAYS: i64 = 36_525;
const DAY: i64 = 86_400;

/// A transaction as any member of the channel reads it.
struct Public {
    caller: Caller,
    /// Arguments, reads, writes, events and answer.
    text: String,
    at: i64,
}

/// Every transaction of the health chaincode.
async fn public(session: &Session) -> Outcome<Vec<Public>> {
    let node = session.file().peer_of("HospitalB")?;
    let height = chain::height(session, node, CHANNEL).await?;
    let mut all = Vec::new();
    chain::stream(session, node, CHANNEL, Range::Between(0, height - 1), |block| {
        for data in block.data.iter().flat_map(|data| &data.data) {
            let Ok(envelope) = decode::<Envelope>("Envelope", data) else { continue };
            let Ok(opened) = transaction::Opened::open_payload(&envelope.payload) else { continue };
            let creator = &opened.envelope.signature_header.creator;
            let Ok(caller) = Caller::from_creator(creator) else { continue };
            let at = opened.envelope.channel_header.timestamp.map_or(0, |time| time.seconds);
            let text = String::from_utf8_lossy(&envelope.payload).into_owned();
            all.push(Public { caller, text, at });
        }
        Ok(())
    })
    .await?;
    Ok(all)
}

/// The words of a text that could be ids, hashes or keys.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '+' && c != '/')
        .filter(|w| w.len() >= 32)
}

pub(super) async fn guessed(scene: &mut Scene) -> Outcome<String> {
    let all = public(scene.session()).await?;
    let known: BTreeSet<String> =
        all.iter().flat_map(|public| words(&public.text)).map(str::to_ascii_lowercase).collect();
    let users = scene.session().file().users.iter().map(|user| user.name.clone());
    let contents =
        ["a finding", "another finding", "Jane Roe", "E11.9", "diabetes"].map(str::to_owned);
    let dates = (-DAYS / 2..DAYS / 2).filter_map(|day| {
        let date = time::OffsetDateTime::from_unix_timestamp(day * DAY).ok()?.date();
        Some(date.to_string())
    });
    let (mut tried, mut found) = (0_u32, Vec::new());
    for guess in users.chain(contents).chain(dates) {
        tried += 1;
        if known.contains(&hex::encode(sha256(&[guess.as_bytes()]))) {
            found.push(guess);
        }
    }
    // The same look finds a hash whose content is known to all: that of a caller's key.
    let control = all.iter().any(|public| known.contains(&public.caller.key_hash));
    match (control, found.first()) {
        (true, None) => {
            Ok(format!("none of {tried} guesses is among {} hashes and ids", known.len()))
        }
        (false, _) => Err(won("the look finds nothing at all")),
        (_, Some(guess)) => Err(won(&format!("the hash of {guess:?} is on the ledger"))),
    }
}

pub(super) async fn certificates(scene: &mut Scene) -> Outcome<String> {
    let all = public(scene.session()).await?;
    let patients: BTreeMap<&str, &Caller> = all
        .iter()
        .filter(|public| public.caller.role() == Some(Role::Patient.as_str()))
        .map(|public| (public.caller.key_hash.as_str(), &public.caller))
        .collect();
    let names: Vec<&str> = scene.session().file().users.iter().map(|u| u.name.as_str()).collect();
    let named = patients.values().find(|patient| {
        let certificate = String::from_utf8_lossy(&patient.certificate).to_lowercase();
        names.iter().any(|name| certificate.contains(name))
    });
    match (patients.len(), named) {
        (0, _) => Err(won("no patient has signed anything")),
        (count, None) => Ok(format!("{count} patients' certificates name nobody")),
        (_, Some(patient)) => Err(won(&format!("a certificate says {}", patient.subject))),
    }
}

/// Enrols patients at both hospitals, in different orders, and lets each do the same things under both pseudonyms.
async fn live_twice(scene: &Scene) -> Outcome<BTreeMap<String, usize>> {
    let mut who = BTreeMap::new();
    for (hospital, doctor) in [("HospitalA", &scene.doctor), ("HospitalB", &scene.thief)] {
        let mut order: Vec<usize> = (0..PATIENTS).collect();
        order.shuffle(&mut rand::rng());
        let named = order.iter().map(|number| carecord_ca::Person {
            name: format!("{}-patient-{number}", hospital.to_lowercase()),
            role: Some(carecord_ca::attributes::PATIENT.to_owned()),
            admin: false,
            key: carecord_ca::KeyKind::P256,
        });
        let named: Vec<_> = named.collect();
        let users = people::enrol_all(scene.session().dir(), hospital, &named)?;
        let session = Session::open(scene.trial.dir())?;
        for registered in
            people::register(&session, CHANNEL, &users.iter().collect::<Vec<_>>()).await
        {
            registered?;
        }
        chain::settle(&session, CHANNEL).await?;
        for (user, number) in users.iter().zip(order) {
            let patient = session.person(user, CHANNEL)?;
            let until = now_unix_s() + DAY;
            let grant = || patient.grant(doctor.id(), Purpose::Treatment, until, None);
            retry(grant).await.map_err(|error| from_sdk(&error))?;
            who.insert(patient.id().to_string(), number);
        }
    }
    Ok(who)
}

pub(super) async fn linked(scene: &mut Scene) -> Outcome<String> {
    let who = live_twice(scene).await?;
    scene.settle().await?;
    let all = public(scene.session()).await?;
    // What stands beside each pseudonym, and when it was first seen; what many have in common links nobody.
    let mut beside: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let mut first: BTreeMap<&str, i64> = BTreeMap::new();
    let mut seen: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for public in &all {
        let words: BTreeSet<&str> = words(&public.text).collect();
        for id in who.keys().map(String::as_str).filter(|id| words.contains(id)) {
            first.entry(id).or_insert(public.at);
            beside.entry(id).or_default().extend(&words);
            for word in &words {
                seen.entry(*word).or_default().insert(id);
            }
        }
    }
    let home: BTreeMap<&str, &str> = homes(&all, &who);
    let (at_a, at_b): (Vec<&str>, Vec<&str>) =
        who.keys().map(String::as_str).partition(|id| home.get(id) == Some(&"HospitalAMSP"));
    let mut right = 0;
    let mut shared = 0;
    for one in &at_a {
        let score = |other: &&&str| {
            let common = beside[one].intersection(&beside[**other]);
            let rare = common.filter(|word| seen[**word].len() <= 2).count();
            (rare, std::cmp::Reverse(first[one].abs_diff(first[**other])))
        };
        let Some(best) = at_b.iter().max_by_key(score) else { continue };
        shared += score(&best).0;
        right += usize::from(who[*one] == who[*best]);
    }
    let figure =
        format!("{right} of {} pairs right, 1 by guessing, {shared} words in common", at_a.len());
    if at_a.len() == PATIENTS && at_b.len() == PATIENTS && right <= GUESSED_MAX && shared == 0 {
        return Ok(figure);
    }
    Err(won(&figure))
}

/// Where each pseudonym is at home: its own transactions say so.
fn homes<'a>(all: &'a [Public], who: &'a BTreeMap<String, usize>) -> BTreeMap<&'a str, &'a str> {
    let mut homes = BTreeMap::new();
    for public in all.iter().filter(|public| public.caller.role() == Some(Role::Patient.as_str())) {
        let own = who.keys().find(|id| public.text.contains(id.as_str()));
        if let Some(id) = own {
            homes.insert(id.as_str(), public.caller.msp_id.as_str());
        }
    }
    homes
}
