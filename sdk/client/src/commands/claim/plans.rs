//! `claim plan`.

use std::path::PathBuf;

use carecord_health::claims::terms::{AMOUNT_MAX, Terms};
use carecord_health::ids::MspId;
use carecord_health::token::Currency;
use carecord_health::vocabulary::Unscheduled;
use carecord_sdk::spreadsheet::{self, Fee};
use clap::Args;

use super::members::read_sheet;
use super::options::day;
use crate::claims::{Client, PlanSpec, billed_currency};
use crate::commands::Found;
use crate::commands::acting::{Acting, spelt};
use crate::error::Outcome;

const BASIS_POINTS_PER_PERCENT: u32 = 100;

#[derive(Debug, Args)]
pub(super) struct NewPlan {
    /// In-network hospital. Repeatable.
    #[arg(long = "hospital", required = true, value_name = "ORGANISATION")]
    hospitals: Vec<String>,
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
    /// CSV file with the columns system, code, allowed, copay, deductible, authorisation and excluded.
    #[arg(long, value_name = "FILE")]
    fee_schedule: Option<PathBuf>,
    /// What is allowed for a service that the fee schedule does not list: `charge` or `none`.
    #[arg(long, default_value = "charge", value_parser = spelt::<Unscheduled>)]
    unscheduled: Unscheduled,
    /// Diagnosis whose treatment is not covered, as `system|code`. Repeatable.
    #[arg(long, value_name = "CODE", value_parser = coded)]
    exclude_diagnosis: Vec<String>,
    /// Currency of payments: CARE, which `claim remit` pays on the ledger, or USD or EUR, which are paid by bank
    /// transfer.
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

pub(super) async fn create(me: &Acting, step: NewPlan, found: Found) -> Outcome<()> {
    let file = Client::of(me).create_plan(&step.spec()?, &step.out, found).await?;
    let mut plans = file.plans().into_iter();
    me.show("plan", &plans.next());
    for plan in plans {
        let hospital = String::from_iter(plan.network.iter().map(MspId::as_str));
        me.note(&format!("in the circle with {hospital} it is plan {}", plan.id));
    }
    Ok(())
}

impl NewPlan {
    fn spec(&self) -> Outcome<PlanSpec> {
        let mut spec = PlanSpec {
            hospitals: self.hospitals.clone(),
            terms: Terms {
                currency: self.currency,
                deductible: self.deductible,
                coinsurance_bps: self.share * BASIS_POINTS_PER_PERCENT,
                outside_bps: self.out_of_network_share.map(|it| it * BASIS_POINTS_PER_PERCENT),
                out_of_pocket_max: self.out_of_pocket_max,
                unscheduled: self.unscheduled,
                filing_days: self.filing_days,
            },
            billed: self.billed.clone(),
            services: self.authorised.iter().cloned().map(needing_authorisation).collect(),
            excluded_diagnoses: self.exclude_diagnosis.clone(),
            year_starts: self.year_starts,
            no_circle: self.no_circle,
        };
        if let Some(path) = &self.fee_schedule {
            let currency = billed_currency(self.currency, self.billed.as_deref())?;
            spec.services.extend(read_sheet(path, |it| spreadsheet::fee_schedule(it, &currency))?);
        }
        Ok(spec)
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
