//! Runs a check with its patients on home channels: `HOMES=all` or `HOMES=mixed`.

mod census;

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_ca::attributes::PATIENT;

use crate::registered::register;
use crate::trial::{self, CHANNEL, Trial};
use crate::{Check, Context, Finding};

pub(crate) const VARIABLE: &str = "HOMES";
const TIMEOUT: Duration = Duration::from_secs(300);

/// Where a check's patients are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Homes {
    /// Every hospital has a home channel from the start.
    All,
    /// Only the first hospital has one, and the patients of the topology file are on the main channel.
    Mixed,
}

impl Homes {
    pub(crate) fn parse(text: &str) -> Outcome<Self> {
        [Self::All, Self::Mixed].into_iter().find(|it| it.word() == text).ok_or_else(|| {
            Failure::new(Code::Argument, format!("{VARIABLE} is {text:?}; it takes all or mixed"))
        })
    }

    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::All => "all",
            Self::Mixed => "mixed",
        }
    }
}

/// Runs a check. With `context.homes`, it fails unless the blocks show its patients where they should be.
pub(crate) async fn run(context: &Context, check: &Check) -> Outcome<Finding> {
    let Some(homes) = context.homes else { return (check.work)(context).await };
    let work = context.work.join(format!("{}-{}", check.name, homes.word()));
    std::fs::create_dir_all(&work).map_err(|error| Failure::file(&work, &error))?;
    let context = Context { work, ..context.clone() };
    let finding = (check.work)(&context).await;
    trial::end_all_within(&context.work);
    census::judge(&context.work, homes, finding?)
}

/// Opens the home channels that `context.homes` asks for. The organisation `visitor` is the last choice as a witness.
pub(crate) async fn arrange(context: &Context, trial: &mut Trial, visitor: &str) -> Outcome<()> {
    let Some(homes) = context.homes else { return Ok(()) };
    let file = trial.session().file().clone();
    let with = |role| file.users.iter().filter(move |user| user.role.as_deref() == Some(role));
    let mut members = file.channel(Some(CHANNEL))?.organisations.clone();
    let mut hospitals = members.clone();
    hospitals.retain(|name| with("practitioner").any(|user| user.organisation == *name));
    members.sort_by_key(|name| name == visitor);
    if homes == Homes::Mixed && !hospitals.is_empty() {
        hospitals.truncate(1);
        register(trial.session(), &Vec::from_iter(with(PATIENT))).await?;
    }
    for hospital in &hospitals {
        let others = Vec::from_iter(members.iter().map(String::as_str).filter(|it| it != hospital));
        let too_few = || Failure::new(Code::Short, "a home channel needs three organisations");
        open(trial, hospital, *others.first_chunk().ok_or_else(too_few)?).await?;
    }
    Ok(())
}

/// Creates a hospital's home channel, unless it exists.
pub(crate) async fn open(trial: &mut Trial, hospital: &str, witnesses: [&str; 2]) -> Outcome<()> {
    trial.run(&["home", "create", hospital, "--witness", &witnesses.join(",")], TIMEOUT).await?;
    trial.reopen()
}
