//! Checks of other groups, run again with patients on home channels.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::homes::{self, Homes};
use crate::{Check, Context, Finding, checks};

macro_rules! variant {
    ($check:literal, All) => {
        variant!($check, All, "-homes", "all patients on home channels")
    };
    ($check:literal, Mixed) => {
        variant!($check, Mixed, "-mixed", "patients on both a home channel and the main channel")
    };
    ($check:literal, $homes:ident, $suffix:literal, $patients:literal) => {
        Check {
            name: concat!($check, $suffix),
            group: "privacy",
            goal: concat!("The goal of ", $check, ", with ", $patients),
            work: |context| Box::pin(run(context, $check, Homes::$homes)),
        }
    };
}

pub(in crate::checks) const CHECKS: &[Check] = &[
    variant!("access-model", All),
    variant!("access-model", Mixed),
    variant!("role-matrix", All),
    variant!("role-matrix", Mixed),
    variant!("read-matrix", All),
    variant!("read-matrix", Mixed),
    variant!("erasure", All),
    variant!("erasure", Mixed),
    variant!("emergency-access", All),
    variant!("emergency-access", Mixed),
    variant!("journeys", All),
    variant!("journeys", Mixed),
    variant!("story-unirecord", All),
    variant!("story-bootcamp", All),
    variant!("story-techpoint", All),
    variant!("story-patientory", All),
    variant!("story-rapidcare", All),
];

async fn run(context: &Context, name: &str, homes: Homes) -> Outcome<Finding> {
    let check = checks::all().into_iter().find(|check| check.name == name);
    let check = check.ok_or_else(|| Failure::new(Code::Argument, "no such check").at(name))?;
    homes::run(&Context { homes: Some(homes), ..context.clone() }, &check).await
}
