//! Group `portal`: a real Chromium against a real network. The scripts lie in `portal/checks`.

use std::time::Duration;

use carecord::error::Outcome;

use crate::program::Program;
use crate::suite::{self, Suite, sources};
use crate::{Check, Context, Finding, script};

const PATIENCE: Duration = Duration::from_secs(1_800);
const VECTORS: &[Suite<'static>] = &[Suite {
    package: "carecord-sdk",
    target: "javascript",
    names: &["javascript"],
    tests_min: 1,
}];

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "portal-patient",
        group: "portal",
        goal: "sign up, find, read, hide, let a doctor read, see him look, end it, see him refused; again on a second browser; under 5 s of waiting",
        work: |it| Box::pin(script(it, "patient")),
    },
    Check {
        name: "portal-roles",
        group: "portal",
        goal: "by clicks: money, admission, a visit paid by the minute and a refund, messages and a referral, an emergency, claims from plan to payment, a study, passports, a link, a guardian, a mandate, the explorer",
        work: |it| Box::pin(script(it, "roles")),
    },
    Check {
        name: "portal-blind",
        group: "portal",
        goal: "no title, patient's name, message, word or key in the portal's memory, on any disk or in a log; no request to another host",
        work: |it| Box::pin(script(it, "blind")),
    },
    Check {
        name: "js-vectors",
        group: "portal",
        goal: "1,000 random cases of every format between Rust and JavaScript, both ways; the published vectors of HPKE and BIP-39",
        work: |it| Box::pin(vectors(it)),
    },
    Check {
        name: "portal-judges",
        group: "portal",
        goal: "on every page no violation by axe and IBM's engine, no error by html-validate and vnu; no finding in the CSP; Lighthouse 95",
        work: |it| Box::pin(script(it, "judges")),
    },
    Check {
        name: "passport-judges",
        group: "portal",
        goal: "others' verifiers take issued cards, certificates and links, and refuse changed ones; all published ones are judged as their files say",
        work: |it| Box::pin(script(it, "passports")),
    },
    Check {
        name: "portal-many",
        group: "portal",
        goal: "a patient with 5,000 records finds one, and waits at most 15 times as long as with 500",
        work: |it| Box::pin(script(it, "many")),
    },
    Check {
        name: "portal-load",
        group: "portal",
        goal: "200 people sign up and read at once: no error, p95 under 1 s, bounded memory; of 2,000 at once each is served or told busy",
        work: |it| Box::pin(script(it, "load")),
    },
];

async fn script(context: &Context, name: &str) -> Outcome<Finding> {
    script::verdict(script::check(context, "portal", name)).await
}

async fn vectors(context: &Context) -> Outcome<Finding> {
    let between = suite::run(context, VECTORS, &[]).await?;
    let published = Program::new("node")
        .args(["--test", "sdk/javascript/test/published.test.js"])
        .within(&sources());
    published.succeed(PATIENCE).await?;
    Ok(Finding { figure: format!("{}; the published vectors hold", between.figure), ..between })
}
