//! Group `health`: the story of each source document, played from end to end on a running network.
//!
//! Every story gathers a [`cast::Cast`], does what its document describes, and tries on the way what must fail. It ends with the
//! network's folder searched for all that its people wrote: names, streets, contents, data keys. The story of
//! RapidCare is in `rapidcare`, the insurer's day in `insurers_day`.

mod bootcamp;
mod cast;
mod patientory;
mod techpoint;
mod unirecord;

use carecord::error::Outcome;

use crate::{Check, Context, Finding};

pub(super) use cast::issue;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "story-unirecord",
        group: "health",
        goal: "Records are uploaded, hidden, unhidden, granted and revoked. A doctor sees only what patients allow, and no disk \
               holds plaintext",
        work: |context| Box::pin(unirecord(context)),
    },
    Check {
        name: "story-bootcamp",
        group: "health",
        goal: "A chart is shared by referral and a study pays for data. Both end when the patient says so, and no disk holds \
               plaintext",
        work: |context| Box::pin(bootcamp(context)),
    },
    Check {
        name: "story-techpoint",
        group: "health",
        goal: "Primary care, coordinated care, research and remote monitoring work end to end, and no disk holds plaintext",
        work: |context| Box::pin(techpoint(context)),
    },
    Check {
        name: "story-patientory",
        group: "health",
        goal: "Tokens buy storage at three organisations, which prove that they hold the data and are paid. No disk holds \
               plaintext",
        work: |context| Box::pin(patientory(context)),
    },
];

async fn unirecord(context: &Context) -> Outcome<Finding> {
    let mut cast = cast::Cast::gathered(context, "unirecord", unirecord::CAST).await?;
    let figure = unirecord::played(&mut cast).await?;
    cast.closed(figure).await
}

async fn bootcamp(context: &Context) -> Outcome<Finding> {
    let mut cast = cast::Cast::gathered(context, "bootcamp", bootcamp::CAST).await?;
    let figure = bootcamp::played(&mut cast).await?;
    cast.closed(figure).await
}

async fn techpoint(context: &Context) -> Outcome<Finding> {
    let mut cast = cast::Cast::gathered(context, "techpoint", techpoint::CAST).await?;
    let figure = techpoint::played(&mut cast).await?;
    cast.closed(figure).await
}

async fn patientory(context: &Context) -> Outcome<Finding> {
    let mut cast = cast::Cast::gathered(context, "patientory", patientory::CAST).await?;
    let figure = patientory::played(&mut cast).await?;
    cast.closed(figure).await
}
