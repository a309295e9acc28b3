//! Group `membership`: what operators are told who did something wrong.

use carecord::error::Outcome;

use crate::suite::{self, Suite};
use crate::{Check, Context, Finding};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "operator-mistakes",
    group: "membership",
    goal: "Of at least 45 scripted operator mistakes, all but two get an error that names the cause, and the error texts equal \
           the committed ones",
    work: |context| Box::pin(mistakes(context)),
}];

async fn mistakes(context: &Context) -> Outcome<Finding> {
    let names = &["the_message_that_the_caller_sees_names_the_cause"];
    let suite = Suite { package: "carecord", target: "operator_mistakes", names, tests_min: 1 };
    suite::run(context, &[suite], &[]).await
}
