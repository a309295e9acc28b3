//! `claim plan` and `claim prices`.

use std::path::PathBuf;

use carecord_health::claims::api::CopayUnit;
use carecord_health::claims::terms::{AMOUNT_MAX, Terms};
use carecord_health::ids::MspId;
use carecord_health::token::Currency;
use carecord_health::vocabulary::Unscheduled;
use carecord_sdk::fhir::amount::Currency as Billed;
use carecord_sdk::spreadsheet::{self, Fee};
use clap::Args;
use serde_json::json;

use super::members::read_sheet;
use super::options::{OnePlan, day};
use super::report::print;
use crate::claims::{BenefitsFile, Client, PlanDesign, PlanSpec, billed_currency};
use crate::codes::Code;
use crate::commands::Found;
use crate::commands::acting::{Acting, spelt};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::read_file;

const BASIS_POINTS_PER_PERCENT: u32 = 100;
/// The options that only a computed plan can apply.
const RULE_OPTIONS: [&str; 10] = [
    "benefits",
    "share",
    "deductible",
    "out_of_pocket_max",
    "out_of_network_share",
    "fee_schedule",
    "unscheduled",
    "exclude_diagnosis",
    "authorised",
    "filing_days",
];

#[derive(Debug, Args)]
pub(super) struct NewPlan {
    /// In-network hospital. Repeatable.
    #[arg(long = "hospital", required = true, value_name = "ORGANISATION")]
    hospitals: Vec<String>,
    #[command(flatten)]
    design: Design,
    /// Your own system decides the plan's claims, through `carecord insurer-api serve`. The plan then has no rules.
    #[arg(long, conflicts_with_all = RULE_OPTIONS)]
    external: bool,
    /// Extra endorser for a plan without a circle. Its peer sees the benefits and the blinded prices. Repeatable.
    #[arg(long, env = "CARECORD_WITNESS", value_delimiter = ',', value_name = "ORGANISATION")]
    witness: Vec<String>,
    /// Keep the plan on this channel, visible to all its members, instead of in a circle with each hospital.
    #[arg(long)]
    no_circle: bool,
    /// File to write the plan to, for the in-network hospitals.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Prices {
    /// CSV file with the columns system, code and allowed, and optionally modifier, from and until.
    file: PathBuf,
    /// First day of service for rows that have none.
    #[arg(long, value_name = "DATE", value_parser = day)]
    from: Option<i64>,
    #[command(flatten)]
    plan: OnePlan,
}

#[derive(Debug, Args)]
pub(super) struct Design {
    /// TOML file with the plan's benefit categories, deductibles and limits.
    #[arg(long, value_name = "FILE")]
    #[arg(conflicts_with_all = ["share", "deductible", "out_of_pocket_max", "out_of_network_share"])]
    #[arg(conflicts_with_all = ["billed", "copay_per", "copay_first"])]
    benefits: Option<PathBuf>,
    /// The member's coinsurance, in percent.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(0..=100))]
    share: u32,
    /// Annual deductible, in minor units.
    #[arg(long, default_value_t = 0)]
    deductible: u64,
    /// The most that a member pays for covered services in a benefit year, in minor units. Default: no limit.
    #[arg(long, value_name = "AMOUNT")]
    out_of_pocket_max: Option<u64>,
    /// The member's coinsurance at other hospitals, in percent. Default: their services are not covered.
    #[arg(long, value_name = "SHARE", value_parser = clap::value_parser!(u32).range(0..=100))]
    out_of_network_share: Option<u32>,
    /// First day of the benefit year. Default: 01-01.
    #[arg(long, value_name = "MM-DD", value_parser = month_and_day)]
    year_starts: Option<(u32, u32)>,
    /// The price list: a CSV file with the columns system, code and allowed, and optionally others.
    #[arg(long, value_name = "FILE")]
    fee_schedule: Option<PathBuf>,
    /// What a copay in the fee schedule pays for: `visit`, `day`, `stay` or `item`. Default: an item for a
    /// medication, and otherwise a visit.
    #[arg(long, value_name = "UNIT", value_parser = spelt::<CopayUnit>, requires = "fee_schedule")]
    copay_per: Option<CopayUnit>,
    /// Take a copay in the fee schedule before the deductible, instead of after it.
    #[arg(long, requires = "fee_schedule")]
    copay_first: bool,
    /// What is allowed for a service without a price: `charge` or `none`. Default: with a fee schedule the claim is
    /// held for a clerk, and without one the charge is allowed.
    #[arg(long, value_parser = spelt::<Unscheduled>)]
    unscheduled: Option<Unscheduled>,
    /// Diagnosis whose treatment is not covered, as `system|code`. Repeatable.
    #[arg(long, value_name = "CODE", value_parser = coded)]
    exclude_diagnosis: Vec<String>,
    /// Currency of payments: CARE, which `claim remit` pays on the ledger, or an ISO 4217 currency, which is paid
    /// by bank transfer.
    #[arg(long, default_value = "CARE")]
    currency: String,
    /// ISO 4217 currency in which claims are billed. One minor unit is paid for each minor unit billed. Default: USD,
    /// or the plan's own currency if that is not CARE.
    #[arg(long = "for", value_name = "CURRENCY")]
    billed: Option<String>,
    /// Service that needs prior authorisation, as `system|code=amount`, with its allowed amount in minor units.
    /// Repeatable.
    #[arg(long = "authorise", value_name = "CODE=AMOUNT", value_parser = priced)]
    authorised: Vec<(String, u64)>,
    /// Filing deadline, in days after the last day of service.
    #[arg(long, default_value_t = 365)]
    filing_days: u32,
}

pub(super) async fn create(me: &Acting, step: NewPlan, found: Found) -> Outcome<()> {
    let mut design = step.design.read(me.output)?;
    (design.spec.hospitals, design.spec.no_circle) = (step.hospitals, step.no_circle);
    if step.external {
        design.external = true;
        design.spec.terms.coinsurance_bps = 0;
    }
    let client = Client::of(me).with_witnesses(&step.witness)?;
    let file = client.register(&design, &step.out, found).await?;
    let mut plans = file.plans().into_iter();
    let mut shown = json!(plans.next());
    // The ledger's terms say EUR for every bank currency but USD, and an external plan's mean nothing else.
    shown["terms"]["currency"] = file.paid_in().into();
    if step.external {
        shown["terms"] = json!({"currency": file.paid_in(), "external": true});
    }
    me.show("plan", &shown);
    if design.holds_unpriced {
        me.note("a claim with a service that has no price is held. `terms.unscheduled` applies once a clerk releases it");
    }
    for plan in plans {
        let hospital = String::from_iter(plan.network.iter().map(MspId::as_str));
        me.note(&format!("in the circle with {hospital} it is plan {}", plan.id));
    }
    Ok(())
}

pub(super) async fn set_prices(me: &Acting, step: Prices) -> Outcome<()> {
    let client = step.plan.connect(me)?;
    let currency = client.plan()?.currency();
    let rows = read_sheet(&step.file, |it| spreadsheet::price_list(it, &currency))?;
    client.set_prices(&rows, step.from).await?;
    print(me, "prices", &rows.len(), || format!("prices saved: {}", rows.len()));
    me.note("decided claims keep their amounts. To apply a backdated price, use `carecord claim reopen`");
    Ok(())
}

impl Design {
    /// The plan without its hospitals.
    pub(super) fn read(&self, output: Output) -> Outcome<PlanDesign> {
        let parse = |path: &PathBuf| {
            BenefitsFile::parse(&read_file(path)?).map_err(|it| it.at(path.display()))
        };
        let benefits = self.benefits.as_ref().map(parse).transpose()?;
        let stated =
            benefits.as_ref().map(|it| it.currency.code.as_str()).or(self.billed.as_deref());
        let (currency, billed) = payment_currency(&self.currency, stated)?;
        let mut design = PlanDesign::new(self.spec(currency), billed, benefits);
        if let Some(path) = &self.fee_schedule {
            design.prices = read_sheet(path, |it| spreadsheet::price_list(it, &design.billed))?;
            design.holds_unpriced = self.unscheduled.is_none();
            (design.copay_per, design.copay_first) = (self.copay_per, self.copay_first);
        }
        let has_both =
            design.prices.iter().any(|it| it.fee.copay > 0 && it.coinsurance_bps.is_none());
        if has_both && self.share > 0 && self.benefits.is_none() {
            output.warning("services with a copay also cost the plan's coinsurance. If they should not, give them 0% in a column `coinsurance`");
        }
        Ok(design)
    }

    fn spec(&self, currency: Currency) -> PlanSpec {
        PlanSpec {
            hospitals: Vec::new(),
            terms: Terms {
                currency,
                deductible: self.deductible,
                coinsurance_bps: self.share * BASIS_POINTS_PER_PERCENT,
                outside_bps: self.out_of_network_share.map(|it| it * BASIS_POINTS_PER_PERCENT),
                out_of_pocket_max: self.out_of_pocket_max,
                unscheduled: self.unscheduled.unwrap_or(Unscheduled::Charge),
                filing_days: self.filing_days,
            },
            billed: None,
            services: self.authorised.iter().cloned().map(needing_authorisation).collect(),
            excluded_diagnoses: self.exclude_diagnosis.clone(),
            year_starts: self.year_starts,
            no_circle: false,
        }
    }
}

/// The currency of the terms, and that of the claims. The terms say EUR for a bank transfer in a currency that they lack.
fn payment_currency(name: &str, billed: Option<&str>) -> Outcome<(Currency, Billed)> {
    let refuse = |cause: String| {
        Failure::new(Code::Argument, cause).hint("pay in CARE, or in the currency of the claims")
    };
    match (Currency::parse_word(&name.to_uppercase()), Billed::iso(name)) {
        (Some(own), _) => Ok((own, billed_currency(own, billed)?)),
        (_, Some(own)) if billed.is_none_or(|it| it.eq_ignore_ascii_case(name)) => {
            Ok((Currency::Euro, own))
        }
        (_, Some(_)) => Err(refuse(format!(
            "a plan in the currency {name} cannot pay claims in another currency"
        ))),
        _ => Err(refuse(format!("--currency {name:?} is neither CARE nor an ISO 4217 currency"))),
    }
}

fn needing_authorisation((code, allowed): (String, u64)) -> Fee {
    Fee { code, allowed, copay: 0, deductible: true, authorisation: true, excluded: false }
}

fn month_and_day(text: &str) -> Result<(u32, u32), String> {
    let parts = text.split_once('-').filter(|_| day(&format!("2001-{text}")).is_ok());
    parts
        .and_then(|(month, day)| month.parse().ok().zip(day.parse().ok()))
        .ok_or_else(|| "expected a day that every year has, as MM-DD".to_owned())
}

/// `system|code`.
fn coded(text: &str) -> Result<String, &'static str> {
    let code = text.split('|').map(str::trim).collect::<Vec<_>>().join("|");
    let is_code = code.rsplit('|').next().is_some_and(|it| !it.is_empty() && !it.contains("://"));
    is_code.then_some(code).ok_or("expected `system|code`")
}

/// `system|code=amount`.
fn priced(text: &str) -> Result<(String, u64), String> {
    let (code, amount) = text.rsplit_once('=').unwrap_or_default();
    match (coded(code), amount.trim().parse()) {
        (Ok(code), Ok(amount @ 0..=AMOUNT_MAX)) => Ok((code, amount)),
        _ => Err(format!(
            "expected `system|code=amount`, with an amount of at most {AMOUNT_MAX} minor units"
        )),
    }
}
