//! The insurer's side.

use std::collections::BTreeMap;
use std::path::PathBuf;

use carecord_health::claims::terms::{AMOUNT_MAX, Schedule, Service, Terms as PlanTerms, tag};
use carecord_health::ids::MspId;
use carecord_health::token::Currency;
use carecord_health::vocabulary::Unscheduled;
use carecord_sdk::fhir::amount::Currency as Billed;
use carecord_sdk::health::{Person, random_id};
use clap::Args;

use super::Witnesses;
use super::papers::PlanPaper;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::Found;
use crate::commands::acting::{Acting, meant, spelt};
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;
use crate::state::alone;

const DAY_S: i64 = 86_400;

#[derive(Debug, Args)]
pub(in crate::commands) struct Terms {
    /// In-network hospital. Repeatable.
    #[arg(long = "hospital", required = true, value_name = "ORGANISATION")]
    hospitals: Vec<String>,
    /// The member's coinsurance, in percent.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(0..=100))]
    share: u32,
    /// Annual deductible, in minor units.
    #[arg(long, default_value_t = 0)]
    deductible: u64,
    /// Currency of payments: CARE, which `claim remit` pays on the ledger, or USD or EUR, which are paid elsewhere and
    /// recorded with receipts.
    #[arg(long, default_value = "CARE", value_parser = spelt::<Currency>)]
    currency: Currency,
    /// ISO 4217 currency in which claims are billed. One minor unit is paid for each minor unit billed. Default: USD,
    /// or the plan's own currency if that is EUR.
    #[arg(long = "for", value_name = "CURRENCY")]
    billed: Option<String>,
    /// Service that needs prior authorisation, as `system|code=amount`, with its allowed amount in minor units.
    /// Repeatable.
    #[arg(long = "authorise", value_name = "CODE=AMOUNT", value_parser = priced)]
    authorised: Vec<(String, u64)>,
    /// Filing deadline, in days after the last day of service.
    #[arg(long, default_value_t = 365)]
    filing_days: u32,
    /// Keep the plan on this channel, visible to all its members, instead of in a circle with each hospital.
    #[arg(long)]
    no_circle: bool,
    /// File to write the plan to, for the in-network hospitals.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Enroll {
    /// The patient: a user name or an id.
    patient: String,
    /// Plan file. The member is added to it.
    #[arg(long, value_name = "FILE")]
    plan: PathBuf,
    /// Backdate the start of coverage by this many days.
    #[arg(long, default_value_t = 0, value_name = "DAYS")]
    back: u32,
    /// Number of days from now until coverage ends.
    #[arg(long, default_value_t = 365)]
    days: u32,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct BooksAt {
    /// Plan file, written by `claim plan`.
    #[arg(long, value_name = "FILE")]
    pub(super) plan: PathBuf,
    /// The insurer's adjudication cache. Missing decisions are rebuilt from the ledger.
    #[arg(long, value_name = "FILE")]
    pub(super) books: PathBuf,
    #[command(flatten)]
    pub(super) witnesses: Witnesses,
}

/// `system|code=amount`.
fn priced(text: &str) -> Result<(String, u64), String> {
    let (code, amount) = text.rsplit_once('=').unwrap_or_default();
    let code = code.split('|').map(str::trim).collect::<Vec<_>>().join("|");
    let is_code = code.rsplit('|').next().is_some_and(|it| !it.is_empty() && !it.contains("://"));
    match amount.trim().parse() {
        Ok(amount @ 0..=AMOUNT_MAX) if is_code => Ok((code, amount)),
        _ => Err(format!(
            "expected `system|code=amount`, with an amount of at most {AMOUNT_MAX} minor units"
        )),
    }
}

/// In which currency a plan that pays in `own` is billed: one that there is, and no other money than its own.
fn billed(own: Currency, given: Option<&str>) -> Outcome<Billed> {
    let refused = |cause: String, hint| Err(Failure::new(Code::Argument, cause).hint(hint));
    let name = own.as_str();
    let given = given.unwrap_or_else(|| if own.is_on_ledger() { "USD" } else { name }).trim();
    match Billed::iso(given) {
        _ if own == Currency::Credit => refused(
            format!("the currency {name} is not transferable, so a plan cannot pay in it"),
            "use CARE, USD or EUR",
        ),
        Some(billed) if own.is_on_ledger() || billed.code == name => Ok(billed),
        Some(Billed { code, .. }) => refused(
            format!("a plan in the currency {name} would pay claims in {code} one for one"),
            "omit --for, or pay in CARE",
        ),
        None if given == name => Ok(Billed::in_hundredths(name)),
        None => refused(
            format!("--for {given:?} is not an ISO 4217 currency"),
            "use its three-letter code, such as USD, EUR or IDR",
        ),
    }
}

pub(super) async fn plan(me: &Acting, step: Terms, found: Found) -> Outcome<()> {
    let billed = billed(step.currency, step.billed.as_deref())?;
    let network = step.hospitals.iter().map(|name| Ok((me.msp_of(name)?, name.as_str())));
    let network = network.collect::<Outcome<BTreeMap<MspId, &str>>>()?;
    let terms = PlanTerms {
        currency: step.currency,
        deductible: step.deductible,
        coinsurance_bps: step.share * 100,
        outside_bps: None,
        out_of_pocket_max: None,
        unscheduled: Unscheduled::Charge,
        filing_days: step.filing_days,
    };
    let salt = random_id().map_err(|error| from_sdk(&error))?;
    let mut key = [0; 32];
    getrandom::fill(&mut key).map_err(|error| Failure::new(Code::Argument, error))?;
    let service = |(code, allowed): &(String, u64)| Service {
        tag: tag(&key, code),
        allowed: *allowed,
        copay: 0,
        deductible: true,
        authorisation: true,
        excluded: false,
    };
    let mut services: Vec<Service> = step.authorised.iter().map(service).collect();
    services.sort_by(|one, other| one.tag.cmp(&other.tag));
    if services.windows(2).any(|pair| pair[0].tag == pair[1].tag) {
        return Err(Failure::new(Code::Argument, "--authorise names a service twice"));
    }
    let schedule = Schedule { salt, services, excluded: vec![] };
    let mut places = Vec::new();
    for (hospital, name) in network.iter().filter(|_| !step.no_circle) {
        places.push((
            me.between([&me.user.organisation, name], found).await?,
            vec![hospital.clone()],
        ));
    }
    places.extend(step.no_circle.then(|| (me.clone(), network.into_keys().collect())));
    let mut parts = Vec::new();
    for (there, network) in places {
        let register = async |person: &Person| {
            person.register_plan(terms.clone(), &schedule, network.clone(), key).await
        };
        parts.push(PlanPaper::new(&there.change(register).await?, billed.clone(), &there));
    }
    let paper = PlanPaper::of_parts(parts)
        .ok_or_else(|| Failure::new(Code::Argument, "no hospital is named"))?;
    paper.write(&step.out)?;
    me.show("plan", &paper.insurance()?.plan);
    for part in paper.parts().iter().skip(1) {
        let plan = part.insurance()?.plan;
        me.note(&format!(
            "in the circle with {} it is plan {}",
            String::from_iter(plan.network.iter().map(MspId::as_str)),
            plan.id
        ));
    }
    Ok(())
}

pub(super) async fn enroll(me: &Acting, step: Enroll) -> Outcome<()> {
    let _alone = alone(&step.plan)?;
    let (mut whole, patient) = (PlanPaper::read(&step.plan)?, me.id_of(&step.patient)?);
    let paper = whole.part_for(&me.at_home(&patient).await?.msp)?;
    let (plan, me) = (paper.insurance()?.plan, paper.desk_of(me).await?);
    me.enter(&patient).await?;
    let today = now_unix_s() / DAY_S;
    let until = today + i64::from(step.days);
    // Two covers of one day would pay for its services twice.
    let uncovered = paper.covered_until(&patient).map_or(i64::MIN, |last| last + 1);
    let from = uncovered.max(today - i64::from(step.back));
    if from > until {
        return Err(Failure::new(
            Code::Argument,
            "the patient is already a member for this period",
        )
        .hint("to extend the coverage, give more --days"));
    }
    let enroll = async |person: &Person| person.enroll(&plan, &patient, from, until).await;
    let member = me.change(enroll).await?;
    paper.enter(&member);
    whole.write(&step.plan)?;
    me.show("enrolment", &member.enrolment);
    Ok(())
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Flagged {
    /// Claim ids, or unique prefixes of them. Optional if there is only one candidate.
    id: Vec<String>,
    /// Release all flagged claims, whatever their flags.
    #[arg(long, conflicts_with = "id")]
    all: bool,
}

/// Lets claims be paid although something about them was noticed.
pub(super) async fn clear(me: &Acting, Flagged { id, all }: Flagged) -> Outcome<()> {
    let claims = me.gather(async |person| person.claims().await).await?;
    let flagged =
        || claims.iter().filter(|(_, it)| !it.flags.is_empty()).map(|(there, it)| (&it.id, there));
    let one = |given| meant("flagged claim", flagged(), |(id, _)| id.to_string(), given);
    let chosen: BTreeMap<_, _> = match (all, id.is_empty()) {
        (true, _) => flagged().collect(),
        (_, true) => [one(None)?].into(),
        _ => id.iter().map(|id| one(Some(id))).collect::<Outcome<_>>()?,
    };
    let mut cleared = Vec::new();
    for (claim, there) in chosen {
        cleared.push(there.change(async |person| person.clear_flags(claim).await).await?);
    }
    match cleared.as_slice() {
        [only] if !all && id.len() < 2 => me.show("claim", only),
        _ => me.list("claims", &cleared, [("CLAIM", "/id"), ("PATIENT", "/patient")]),
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plan_is_billed_in_a_currency_that_there_is_and_pays_no_euros_for_dollars() {
        for (own, given, expected) in [
            (Currency::Care, None, Some("USD")),
            (Currency::Euro, None, Some("EUR")),
            (Currency::Care, Some("idr"), Some("IDR")),
            (Currency::Care, Some("CARE"), Some("CARE")),
            (Currency::Care, Some("EURO"), None),
            (Currency::Euro, Some("USD"), None),
            (Currency::Credit, None, None),
        ] {
            assert_eq!(billed(own, given).ok().map(|it| it.code).as_deref(), expected);
        }
    }
}
