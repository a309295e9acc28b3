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
    /// Hospital in the network; may be given more than once.
    #[arg(long = "hospital", required = true, value_name = "ORGANISATION")]
    hospitals: Vec<String>,
    /// The member's share, percent.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(0..=100))]
    share: u32,
    /// What a member pays in a year before the plan does, minor units.
    #[arg(long, default_value_t = 0)]
    deductible: u64,
    /// In which currency: CARE, which `claim remit` pays on the ledger, or USD or EUR, whose payments a program records with receipts.
    #[arg(long, default_value = "CARE", value_parser = spelt::<Currency>)]
    currency: Currency,
    /// Currency of the claims that it pays, one minor unit for one, by ISO 4217; USD unless the plan's own is another.
    #[arg(long = "for", value_name = "CURRENCY")]
    billed: Option<String>,
    /// Service that is paid only if it was authorised before, as `system|code=amount`, with what is allowed for it in minor units;
    /// may be given more than once.
    #[arg(long = "authorise", value_name = "CODE=AMOUNT", value_parser = priced)]
    authorised: Vec<(String, u64)>,
    /// How many days after the last day of service a claim may be handed in.
    #[arg(long, default_value_t = 365)]
    filing_days: u32,
    /// Keep it on this channel, in the sight of all its members, and not in a circle with each hospital.
    #[arg(long)]
    no_circle: bool,
    /// File to write, for the hospitals of the network.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Enroll {
    /// The patient: a user, or an id.
    patient: String,
    /// The plan's file, which takes the member in.
    #[arg(long, value_name = "FILE")]
    plan: PathBuf,
    /// How many days back the cover begins.
    #[arg(long, default_value_t = 0, value_name = "DAYS")]
    back: u32,
    /// For how many days from now.
    #[arg(long, default_value_t = 365)]
    days: u32,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct BooksAt {
    /// The plan's file.
    #[arg(long, value_name = "FILE")]
    pub(super) plan: PathBuf,
    /// The insurer's own file of decisions; what is missing in it is found again.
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
            "it is `system|code`, `=` and an amount of at most {AMOUNT_MAX} minor units"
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
            format!("the currency {name} cannot be paid to others"),
            "take CARE, USD or EUR",
        ),
        Some(billed) if own.is_on_ledger() || billed.code == name => Ok(billed),
        Some(Billed { code, .. }) => refused(
            format!("a plan in the currency {name} would pay claims in {code} one for one"),
            "leave --for out, or pay in CARE",
        ),
        None if given == name => Ok(Billed::in_hundredths(name)),
        None => refused(
            format!("--for {given:?} is no currency of ISO 4217"),
            "give its three letters, as in USD, EUR or IDR",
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
        return Err(Failure::new(Code::Argument, "the patient is a member for this time already")
            .hint("a cover that is to last longer takes more --days"));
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
    /// Their ids, or the beginnings of them; not needed where only one can be meant.
    id: Vec<String>,
    /// All claims that have flags, whichever these are.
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
