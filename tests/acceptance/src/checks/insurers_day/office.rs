//! The insurer's clerk, the hospital's doctor and the patients, registered and insured.

use std::collections::BTreeSet;
use std::path::PathBuf;

use carecord::chain;
use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{Session, from_sdk, retry};
use carecord_health::claims::terms::{Schedule, Terms};
use carecord_health::ids::MspId;
use carecord_health::token::Currency;
use carecord_health::vocabulary::{Purpose, Unscheduled};
use carecord_sdk::fhir::claim::{Billing, billing};
use carecord_sdk::health::claims::{Insurance, Membership};
use carecord_sdk::health::{Person, random_id};
use futures::{StreamExt, TryStreamExt, stream};

use crate::checks::main_job::FHIR;
use crate::ledgers::data;
use crate::registered::{enrol, register_on};
use crate::trial::{CHANNEL, Trial};

/// Calls under way at any time.
pub(super) const IN_FLIGHT: usize = 31;
const HOSPITAL: &str = "HospitalA";
const HOSPITAL_MSP: &str = "HospitalAMSP";
const CONSENT_S: i64 = 86_400;
/// The test data go back a lifetime. The cover ends this many days ago, so that a second plan can follow it.
const COVER_ENDED_DAYS_AGO: i64 = 4;
const COVER_FROM: i64 = -25_567;

/// Terms as the bundles' explanations of benefit apply them: 80 % of whatever is asked.
const COINSURANCE_BPS: u32 = 2_000;
const FILING_DAYS: u32 = 36_600;

/// Everybody who takes part.
pub(super) struct Office<'a> {
    pub(super) trial: &'a Trial,
    pub(super) circle: String,
    pub(super) clerk: Person,
    pub(super) doctor: Person,
    pub(super) insurance: Insurance,
    pub(super) members: Vec<(Person, Membership)>,
}

/// The bundles of the first patients of the test data.
pub(in crate::checks) fn bundles(patients: usize) -> Outcome<Vec<PathBuf>> {
    let folder = data(FHIR)?;
    let entries = std::fs::read_dir(&folder).map_err(|error| Failure::file(&folder, &error))?;
    // Hospitals and practitioners have no given and family name.
    let names = entries.flatten().filter(|it| {
        it.file_name().to_str().is_some_and(|it| it.ends_with(".json") && it.contains('_'))
    });
    Ok(BTreeSet::from_iter(names.map(|it| it.path())).into_iter().take(patients).collect())
}

/// Their claims, and what was paid of them.
pub(in crate::checks) fn books(patients: usize) -> Outcome<Vec<Billing>> {
    let book = |path: &PathBuf| {
        let text = std::fs::read_to_string(path).map_err(|error| Failure::file(path, &error))?;
        billing(&text).map_err(|error| Failure::new(Code::Argument, error))
    };
    bundles(patients)?.iter().map(book).collect()
}

/// How many items the explanations of benefit have.
pub(in crate::checks) fn items(books: &[Billing]) -> usize {
    books.iter().flat_map(|book| book.paid.values()).map(Vec::len).sum()
}

// === impl Office ===

impl<'a> Office<'a> {
    /// Registers everybody, and insures the patients, who let the clerk read what is to be paid.
    pub(super) async fn open(trial: &'a Trial, patients: usize) -> Outcome<Self> {
        let enrolled = enrol(trial.session(), (HOSPITAL, "patient"), patients)?;
        let session = Session::open(trial.dir())?;
        let circle = session
            .file()
            .circle(CHANNEL, ["Insurer", HOSPITAL])
            .map(|it| it.name.clone())
            .unwrap_or_default();
        let [clerk, doctor] = ["insurer-clerk", "doctor-a"].map(|name| session.file().user(name));
        let mut persons = register_on(
            &session,
            &circle,
            &Vec::from_iter(enrolled.iter().chain([clerk?, doctor?])),
        )
        .await?;
        let (doctor, clerk) = (persons.remove(patients + 1), persons.remove(patients));
        let insurance = insurance(&clerk).await?;
        chain::settle(&session, &circle).await?;
        let members = stream::iter(persons)
            .map(|person| insured(&clerk, &insurance, person))
            .buffered(IN_FLIGHT)
            .try_collect()
            .await?;
        chain::settle(&session, &circle).await?;
        Ok(Self { trial, circle, clerk, doctor, insurance, members })
    }
}

async fn insurance(clerk: &Person) -> Outcome<Insurance> {
    let failed = |error: carecord_sdk::Error| from_sdk(&error);
    let terms = Terms {
        currency: Currency::UsDollar,
        deductible: 0,
        coinsurance_bps: COINSURANCE_BPS,
        outside_bps: None,
        out_of_pocket_max: None,
        unscheduled: Unscheduled::Charge,
        filing_days: FILING_DAYS,
    };
    let salt = random_id().map_err(failed)?;
    let schedule = Schedule { salt, services: vec![], excluded: vec![] };
    let network = vec![MspId::new(HOSPITAL_MSP).expect("an MSP id")];
    let mut tag_key = [0; 32];
    getrandom::fill(&mut tag_key).map_err(|error| Failure::new(Code::Short, error))?;
    retry(|| clerk.register_plan(terms.clone(), &schedule, network.clone(), tag_key))
        .await
        .map_err(failed)
}

async fn insured(
    clerk: &Person,
    insurance: &Insurance,
    patient: Person,
) -> Outcome<(Person, Membership)> {
    let failed = |error: carecord_sdk::Error| from_sdk(&error);
    let (from, until) = (COVER_FROM, now_unix_s() / 86_400 - COVER_ENDED_DAYS_AGO);
    let member = retry(|| clerk.enroll(&insurance.plan, patient.id(), from, until)).await;
    let member = member.map_err(failed)?;
    let consent = now_unix_s() + CONSENT_S;
    retry(|| patient.grant(clerk.id(), Purpose::Payment, consent, None)).await.map_err(failed)?;
    Ok((patient, member))
}
