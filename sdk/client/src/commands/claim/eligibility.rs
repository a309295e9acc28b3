//! `claim eligibility`.

use std::time::Duration;

use carecord_health::claims::api::{Benefits, DeskBenefits, ServiceBenefit};
use carecord_health::claims::terms::Terms;
use carecord_health::ids::Id;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::date::date;
use clap::Args;
use serde::Serialize;
use serde_json::json;

use super::lines::rule;
use super::options::{Connection, OptionalPlans, day, today};
use super::report::{document, fields, money, percent, period, plain};
use crate::clock::moment;
use crate::commands::acting::Acting;
use crate::error::{Missing, Outcome};
use crate::output::table;

const UNKNOWN: &str = "unknown: give --plan, or wait until the insurer has imported the decisions of an earlier version";
const NO_COPAYS: &str = "Copays are not shown. They need --plan, and a peer of 0.5.0 or later.";
const NOT_STATED: &str = "The insurer's own system decides this plan. It has stated no copays for this year, or --plan is needed to read them.";
const NOT_MATCHED: &str = "this card has given no cover for that day yet. The insurer may not have answered, the cover may have ended, or the number or the date of birth may be wrong. Ask again later, or ask the insurer";
/// An insurer's service matches a card at once. One that imports member lists does so at its next import.
const CARD_PATIENCE: Duration = Duration::from_secs(10);
const NOT_COVERED: &str = "all of it: not covered";

type Row = (&'static str, Option<String>);

#[derive(Serialize)]
struct Cover {
    #[serde(flatten)]
    benefits: Benefits,
    desk: Option<DeskBenefits>,
}

#[derive(Debug, Args)]
pub(super) struct Eligibility {
    /// The patient: a user name or an id.
    patient: String,
    /// The day of service. Default: today.
    #[arg(long, value_name = "DATE", value_parser = day)]
    on: Option<i64>,
    /// Show only what the member pays for this service, as `system|code`. An external plan always shows all kinds of service.
    #[arg(long, value_name = "CODE", requires = "plan")]
    service: Option<String>,
    /// The number on the patient's insurance card. If they are not covered, the insurer is asked to match it with its member list.
    #[arg(long, value_name = "NUMBER", requires_all = ["plan", "born"])]
    member_number: Option<String>,
    /// The patient's date of birth, which must be that of the member with this number.
    #[arg(long, value_name = "DATE", value_parser = day, requires = "member_number")]
    born: Option<i64>,
    #[command(flatten)]
    plans: OptionalPlans,
}

pub(super) async fn show(me: &Acting, step: Eligibility) -> Outcome<()> {
    let (client, patient) = (step.plans.connect(me)?, me.id_of(&step.patient)?);
    let day = step.on.unwrap_or_else(today);
    let card = step.member_number.zip(step.born);
    if card.is_some() && is_covered(&client, &patient, day).await? {
        me.output.warning("the card was not checked, because the patient is covered already");
    } else if let Some((number, born)) = card {
        client.present_card(&patient, &number, born).await?;
        let matched = carecord_wait::until(CARD_PATIENCE, || async {
            carecord_wait::holds(is_enrolled(&client, &patient, day).await.map_err(Some)?, || None)
        });
        match matched.await {
            Ok(()) => {}
            Err(Some(failure)) => return Err(failure),
            Err(None) if is_covered(&client, &patient, day).await? => {}
            Err(None) => me.output.warning(NOT_MATCHED),
        }
    }
    print_benefits(me, &client, &patient, day, step.service.as_deref()).await
}

async fn is_covered(client: &Connection, patient: &Id, day: i64) -> Outcome<bool> {
    match client.eligibility(patient, day).await {
        // Presenting the card then names the cause, such as a missing consent.
        Err(failure) if failure.specific_code() == Some(Missing::Enrolment.code()) => Ok(false),
        all => Ok(all?.iter().any(|benefits| benefits.covered)),
    }
}

/// The insurer states an external plan's benefits after it has set the cover.
async fn is_enrolled(client: &Connection, patient: &Id, day: i64) -> Outcome<bool> {
    let all = client.eligibility(patient, day).await?;
    let Some(cover) = all.iter().find_map(|benefits| benefits.enrolment.as_ref()) else {
        return Ok(false);
    };
    let desk = client.desk_benefits(cover, day, None).await?;
    Ok(desk.is_none_or(|desk| !desk.external || desk.benefits.is_some()))
}

pub(super) async fn print_benefits(
    me: &Acting,
    client: &Connection,
    patient: &Id,
    day: i64,
    service: Option<&str>,
) -> Outcome<()> {
    let mut covers = Vec::new();
    for benefits in client.eligibility(patient, day).await? {
        let desk = match &benefits.enrolment {
            Some(cover) => client.desk_benefits(cover, day, service).await?,
            None => None,
        };
        covers.push(Cover { benefits, desk });
    }
    let mut value = document("eligibility", &covers.first());
    value["otherCovers"] = json!(covers.get(1..).unwrap_or_default());
    me.output.result(&value, || {
        let name = me.session.names().of(patient);
        Vec::from_iter(covers.iter().map(|it| describe(client, &name, it))).join("\n\n")
    });
    if covers.iter().flat_map(|cover| &cover.desk).any(|desk| desk.has_consent == Some(false)) {
        me.output.warning("a claim would be refused, because the member has not consented to payment. They do so in the portal, or with `carecord consent grant --purpose HPAYMT`");
    }
    Ok(())
}

fn describe(client: &Connection, name: &str, Cover { benefits, desk }: &Cover) -> String {
    let day = date(benefits.day);
    let (Some(cover), Some(plan)) = (&benefits.enrolment, &benefits.plan) else {
        return format!("{name} is not covered on {day}");
    };
    let currency = benefits.currency.as_ref().map(|code| client.currency(&plan.id, code));
    let currency = currency.or_else(|| client.billed(&plan.id));
    let year = benefits.year_start.zip(benefits.year_end);
    let mut rows = vec![
        ("Insurer", Some(plan.insurer.to_string())),
        ("Plan", Some(plan.id.to_string())),
        ("Cover", Some(period(cover.from, cover.until))),
        ("Benefit year", year.map(|(from, until)| period(from, until))),
    ];
    match desk.as_ref().filter(|desk| desk.external) {
        Some(desk) => rows.extend(stated(desk, &currency)),
        None => rows.extend(computed(benefits, &plan.terms, &currency)),
    }
    let statement = desk.as_ref().and_then(|desk| desk.benefits.as_ref());
    let statement = statement.filter(|statement| !statement.services.is_empty());
    let costs = match statement.zip(currency.as_ref()) {
        Some((statement, currency)) => costs(&statement.services, currency),
        None if desk.as_ref().is_some_and(|desk| desk.external) => NOT_STATED.to_owned(),
        None => NO_COPAYS.to_owned(),
    };
    format!("{name} is covered on {day}\n\n{}\n\n{costs}", fields(rows))
}

fn computed(benefits: &Benefits, terms: &Terms, currency: &Option<Currency>) -> Vec<Row> {
    let amount = |minor: u64| money(currency, minor);
    let left = |minor: Option<u64>| minor.map_or_else(|| UNKNOWN.to_owned(), amount);
    let maximum = terms.out_of_pocket_max;
    let coinsurance = match (benefits.in_network, terms.outside_bps) {
        (true, _) => percent(terms.coinsurance_bps),
        (false, Some(share)) => format!("{}, out of network", percent(share)),
        (false, None) => "100%, out of network".to_owned(),
    };
    vec![
        ("Coinsurance", Some(coinsurance)),
        ("Deductible", Some(amount(terms.deductible))),
        ("Deductible left", Some(left(benefits.deductible_left))),
        ("Out-of-pocket maximum", maximum.map(amount)),
        ("Out-of-pocket left", maximum.map(|_| left(benefits.out_of_pocket_left))),
        ("Other hospitals as of", benefits.elsewhere_as_of.map(moment)),
    ]
}

fn stated(desk: &DeskBenefits, currency: &Option<Currency>) -> Vec<Row> {
    let Some(statement) = &desk.benefits else { return Vec::new() };
    let amount = |minor: u64| money(currency, minor);
    vec![
        ("Deductible left", statement.deductible_left.map(amount)),
        ("Out-of-pocket left", statement.out_of_pocket_left.map(amount)),
        ("Stated by the insurer", desk.stated.map(moment)),
    ]
}

fn costs(services: &[ServiceBenefit], currency: &Currency) -> String {
    let unnamed = if services.len() > 1 { "Other services" } else { "No special benefit" };
    let row = |ServiceBenefit { name, sharing }: &ServiceBenefit| {
        let cost = sharing.as_ref().map(|sharing| rule(sharing, currency));
        [plain(name.as_deref().unwrap_or(unnamed)), cost.unwrap_or_else(|| NOT_COVERED.to_owned())]
    };
    table(["SERVICE", "THE MEMBER PAYS"], services.iter().map(row))
}
