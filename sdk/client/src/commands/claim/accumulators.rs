//! A member's accumulators: linking them across hospitals, and correcting them.

use std::path::PathBuf;

use carecord_health::calendar;
use carecord_health::claims::Carry as Sums;
use carecord_health::claims::api::AccumulatorAdjustment;
use carecord_health::ids::Id;
use carecord_sdk::fhir::date::date;
use clap::Args;
use serde_json::json;

use super::eligibility::print_benefits;
use super::members::names_of;
use super::options::{OnePlan, day, today};
use super::report::print;
use crate::claims::Client;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::state::{read_text, replace_secret};

const COLUMNS: [(&str, &str); 4] = [
    ("ENROLMENT", "/enrolment"),
    ("YEAR", "/year"),
    ("DEDUCTIBLE PAID ELSEWHERE", "/deductible"),
    ("OWN SHARE ELSEWHERE", "/outOfPocket"),
];

#[derive(Debug, Args)]
pub(super) struct Link {
    /// The member's identity at each hospital: user names or ids.
    #[arg(required = true, num_args = 2.., value_name = "PATIENT")]
    patients: Vec<String>,
    #[command(flatten)]
    plan: OnePlan,
}

#[derive(Debug, Args)]
pub(super) struct Unlink {
    /// The patient who is somebody else: a user name or an id.
    patient: String,
    #[command(flatten)]
    plan: OnePlan,
}

#[derive(Debug, Args)]
pub(super) struct Adjust {
    /// The member: a user name or an id.
    patient: String,
    #[command(flatten)]
    plan: OnePlan,
    /// Any day of the benefit year. The adjustment replaces an earlier one for that year. Default: today, if the
    /// member is covered today.
    #[arg(long, value_name = "DATE", value_parser = day)]
    on: Option<i64>,
    /// Added to the deductible that the member has paid, in minor units. It can be negative.
    #[arg(long, value_name = "AMOUNT", allow_negative_numbers = true)]
    deductible: i64,
    /// Added to the out-of-pocket total, which includes the deductible, in minor units. It can be negative.
    #[arg(long, value_name = "AMOUNT", allow_negative_numbers = true)]
    out_of_pocket: i64,
    /// The amounts stand for that year's decisions of version 0.1.0 or 0.2.0 that cannot be rebuilt.
    #[arg(long, hide = true)]
    replaces_lost: bool,
}

#[derive(Debug, Args)]
pub(super) struct Carry {
    #[command(flatten)]
    link: Link,
    /// Calendar year. Default: the current year.
    #[arg(long)]
    year: Option<i64>,
    /// File to write the accumulators to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Sign {
    /// File written by `claim carry`.
    file: PathBuf,
}

impl Link {
    fn ids(&self, me: &Acting) -> Outcome<Vec<Id>> {
        self.patients.iter().map(|name| me.id_of(name)).collect()
    }
}

pub(super) async fn link(me: &Acting, step: Link) -> Outcome<()> {
    let (client, patients) = (step.plan.connect(me)?, step.ids(me)?);
    client.link(&patients).await?;
    print(me, "linked", &patients, || format!("linked as one member: {}", names_of(me, &patients)));
    me.note("decided claims stay as they are. If the deductible was charged twice, use `carecord claim reopen`");
    Ok(())
}

pub(super) async fn unlink(me: &Acting, step: Unlink) -> Outcome<()> {
    let (client, patient) = (step.plan.connect(me)?, me.id_of(&step.patient)?);
    client.unlink(&patient).await?;
    print(me, "unlinked", &patient, || format!("{} has no links now", names_of(me, [&patient])));
    me.note("the next `carecord claim adjudicate` decides any affected claims again");
    Ok(())
}

pub(super) async fn adjust(me: &Acting, step: Adjust) -> Outcome<()> {
    let (client, patient) = (step.plan.connect(me)?, me.id_of(&step.patient)?);
    let Adjust { deductible, out_of_pocket, replaces_lost, .. } = step;
    let day = step.on.unwrap_or_else(today);
    if step.on.is_none() && client.eligibility(&patient, day).await?.iter().all(|it| !it.covered) {
        let cause = "the patient is not covered today, so the benefit year to adjust is unknown";
        return Err(Failure::new(Code::Argument, cause)
            .hint("give a day of that year with --on. `carecord claim members` shows the cover"));
    }
    let (plan, currency) = (client.plan()?.plans()[0].id.clone(), client.plan()?.currency().code);
    let adjustment =
        AccumulatorAdjustment { plan, day, currency, deductible, out_of_pocket, replaces_lost };
    client.adjust(&patient, &adjustment).await?;
    me.note(&format!("the adjustment is saved for the benefit year that includes {}", date(day)));
    print_benefits(me, &client, &patient, day, None).await
}

pub(super) async fn carry(me: &Acting, step: Carry) -> Outcome<()> {
    let client = step.link.plan.connect(me)?;
    let year = step.year.unwrap_or_else(|| calendar::year(today()));
    let sums = client.carry(&step.link.ids(me)?, year).await?;
    replace_secret(&step.out, format!("{:#}", json!(sums)).as_bytes())?;
    me.list("sums", &sums, COLUMNS, "no member has a sum for this plan yet");
    me.note("the identities now share one deductible. The member does not have to sign");
    Ok(())
}

pub(super) async fn sign(me: &Acting, Sign { file }: Sign) -> Outcome<()> {
    let proposed: Vec<Sums> =
        serde_json::from_str(read_text(&file)?.trim_start_matches('\u{feff}'))
            .map_err(|error| Failure::new(Code::Argument, error).at(file.display()))?;
    let signed = Client::of(me).sign(&proposed).await?;
    me.list("sums", &signed, COLUMNS, "no sum needed a signature");
    Ok(())
}
