//! A service that the plan pays only if the insurer has authorised it.

use std::collections::BTreeMap;

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::from_sdk;
use carecord_health::claims::outcome::Accumulators;
use carecord_health::claims::terms::{Schedule, Service, tag};
use carecord_health::vocabulary::Decision;
use carecord_sdk::fhir::claim::{Claim, Item};
use carecord_sdk::health::claims::{Asked, Basis, Insurance, Membership};
use carecord_sdk::health::random_id;

use super::office::Office;

const CODE: &str = "http://snomed.info/sct|232717009";
const CHARGE: u64 = 1_000;
/// What [`paid`] has to answer: four fifths, and only where it was permitted.
pub(super) const EXPECTED: [u64; 3] = [0, 0, 800];
const DAY_S: i64 = 86_400;

/// A member's claims, one after the other.
struct Desk<'a> {
    office: &'a Office<'a>,
    insurance: &'a Insurance,
    member: &'a Membership,
    /// What the member has paid, by benefit year.
    paid: BTreeMap<i64, Accumulators>,
}

/// What the insurer pays of a service: not authorised, refused, authorised.
pub(super) async fn paid(office: &Office<'_>) -> Outcome<[u64; 3]> {
    let Office { trial, clerk, doctor, members, .. } = office;
    let (patient, _) = &members[0];
    let insurance = insurance(office).await?;
    let today = now_unix_s() / DAY_S;
    let enroll = || clerk.enroll(&insurance.plan, patient.id(), today - 3, today);
    let member = trial.done(enroll).await?;
    let mut desk = Desk { office, insurance: &insurance, member: &member, paid: BTreeMap::new() };
    let mut paid = [desk.pay(today, &[]).await?, 0, 0];
    for (paid, (day, decision)) in
        paid[1..].iter_mut().zip([(today - 1, Decision::Deny), (today - 2, Decision::Permit)])
    {
        let asked = trial.done(|| doctor.ask_authorisation(&insurance, &member, CODE)).await?;
        let id = &asked.authorisation.id;
        let authorisation = trial.done(|| clerk.decide_prior_auth(id, decision, today)).await?;
        *paid = desk.pay(day, &[Asked { authorisation, ..asked }]).await?;
    }
    Ok(paid)
}

/// The plan of the day, with one service that has to be authorised.
async fn insurance(office: &Office<'_>) -> Outcome<Insurance> {
    let Insurance { plan, tag_key, .. } = office.insurance.clone();
    let service = Service {
        tag: tag(&tag_key, CODE),
        allowed: CHARGE,
        copay: 0,
        deductible: false,
        authorisation: true,
        excluded: false,
    };
    let salt = random_id().map_err(|error| from_sdk(&error))?;
    let schedule = Schedule { salt, services: vec![service], excluded: vec![] };
    let register = || {
        let (terms, network) = (plan.terms.clone(), plan.network.clone());
        office.clerk.register_plan(terms, &schedule, network, tag_key)
    };
    office.trial.done(register).await
}

// === impl Desk ===

impl Desk<'_> {
    /// Hands a claim for the service in and decides it; what the insurer pays.
    async fn pay(&mut self, day: i64, authorised: &[Asked]) -> Outcome<u64> {
        let Desk { office, insurance, member, .. } = self;
        let Office { trial, clerk, doctor, .. } = office;
        let item = Item { code: CODE.to_owned(), diagnoses: vec![], charge: CHARGE };
        let (id, currency) = (day.to_string(), "USD".to_owned());
        let fhir = Claim { id, from: day, until: day, currency, items: vec![item] };
        let patient = &member.enrolment.member;
        let (record, lines) = trial.done(|| doctor.seal_claim(insurance, patient, &fhir)).await?;
        let submit = || doctor.submit_claim(member, &record.id, &lines, None, authorised);
        let claim = trial.done(submit).await?;
        let year = lines.lines.year();
        let basis = Basis { lines: &lines, paid: self.paid.get(&year), earlier: None, authorised };
        let proposed = insurance.propose(&claim, basis, None).map_err(|error| from_sdk(&error))?;
        let decided = trial.done(|| clerk.adjudicate(insurance, &proposed, basis)).await?;
        self.paid.insert(year, decided.paid);
        Ok(decided.outcome.totals.insurer)
    }
}
