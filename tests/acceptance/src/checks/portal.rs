//! Group `portal`: a real Chromium against a real network. The scripts lie in `portal/checks`.

use carecord::error::Outcome;

use super::released::{BASELINE_VARIABLE, baseline_of};
use crate::{Check, Context, Finding, script};

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "portal-questions",
        group: "portal",
        goal: "On 20 outside charts, current medications, allergies, the latest value of a repeated test and the last note are \
               within two taps of Home. No page shows a FHIR field name, base64 or a raw id",
        work: |it| Box::pin(script(it, "questions")),
    },
    Check {
        name: "portal-outside",
        group: "portal",
        goal: "Every page of the charts in three outside data sets is readable on a wide and on a narrow screen",
        work: |it| Box::pin(script(it, "outside")),
    },
    Check {
        name: "portal-emergency",
        group: "portal",
        goal: "Three steps lead from a patient's QR card to her allergies and medications",
        work: |it| Box::pin(script(it, "emergency")),
    },
    Check {
        name: "portal-outage",
        group: "portal",
        goal: "While all peers of her hospital are down, a patient signs in and revokes a permission",
        work: |it| Box::pin(script(it, "outage")),
    },
    Check {
        name: "portal-devices",
        group: "portal",
        goal: "A passkey signs in with Chromium's virtual authenticator, and a signed-out device reads nothing more",
        work: |it| Box::pin(script(it, "devices")),
    },
    Check {
        name: "portal-demo",
        group: "portal",
        goal: "At the address of `carecord portal demo`, each role signs in with one click, survives a reload on each page, and meets no dead end",
        work: |it| Box::pin(demo(it)),
    },
    Check {
        name: "portal-feed",
        group: "portal",
        goal: "Each kind of record and request comes into a patient's feed, and leaves it. With each call made to fail in turn, \
               no page says that there is nothing",
        work: |it| Box::pin(script(it, "feed")),
    },
    Check {
        name: "portal-distance",
        group: "portal",
        goal: "With 100 ms between hosts, a visiting doctor sees a chart of 100 records in at most half the time of 6a5fa75",
        work: |it| Box::pin(distance(it)),
    },
    Check {
        name: "portal-speed",
        group: "portal",
        goal: "A chart of 500 records is usable within 3 s on the first sign-in, and within 1 s afterwards",
        work: |it| Box::pin(script(it, "speed")),
    },
    Check {
        name: "portal-firefox",
        group: "portal",
        goal: "The patient's story passes in Firefox",
        work: |it| Box::pin(script(it, "firefox")),
    },
    Check {
        name: "portal-patient",
        group: "portal",
        goal: "A patient signs up, finds, reads and hides a record, grants a doctor access, sees the access, revokes it and sees \
               the refusal, then signs in on a second browser. Waiting totals under 5 s",
        work: |it| Box::pin(script(it, "patient")),
    },
    Check {
        name: "portal-roles",
        group: "portal",
        goal: "These work in the browser: money, admission, a metered visit and a refund, messages and a referral, an emergency, \
               claims from plan to payment, a study, health credentials, a link, a guardian, an audit authorisation, the explorer",
        work: |it| Box::pin(script(it, "roles")),
    },
    Check {
        name: "portal-blind",
        group: "portal",
        goal: "No title, patient name, message, recovery phrase or key is in the portal's memory, on any disk or in a log. No \
               request goes to another host",
        work: |it| Box::pin(script(it, "blind")),
    },
    Check {
        name: "portal-judges",
        group: "portal",
        goal: "On every page, axe and IBM's accessibility checker find no violation, html-validate and vnu find no error, the CSP \
               has no finding, and Lighthouse scores 95",
        work: |it| Box::pin(script(it, "judges")),
    },
    Check {
        name: "passport-judges",
        group: "portal",
        goal: "Third-party verifiers accept issued SMART Health Cards, EU certificates and links, and refuse altered ones. All \
               published samples get their expected verdicts",
        work: |it| Box::pin(script(it, "passports")),
    },
    Check {
        name: "portal-many",
        group: "portal",
        goal: "A patient with 5,000 records finds one, and waits at most 15 times as long as with 500",
        work: |it| Box::pin(script(it, "many")),
    },
    Check {
        name: "old-ledger-pages",
        group: "portal",
        goal: "A patient with 100,000 audit entries and a doctor with 5,000 patients open their first pages in at most twice \
               the time of those with a tenth",
        work: |it| Box::pin(old_ledger(it)),
    },
    Check {
        name: "portal-load",
        group: "portal",
        goal: "200 people sign up and read at once with no error, a p95 under 1 s and bounded memory. Of 2,000 at once, each is \
               served or told to retry",
        work: |it| Box::pin(script(it, "load")),
    },
    Check {
        name: "life-events",
        group: "access",
        goal: "For a patient on a home channel, every task of a records office works with the manual's commands, and from the portal's \
               queues on the network that `consortium init` describes",
        work: |it| Box::pin(crate::namespace::apart(it, "life-events", life_events(it))),
    },
    Check {
        name: "portal-homes",
        group: "privacy",
        goal: "A running portal follows a new home channel and a moved patient. With any one holder down, a patient revokes and a \
               visiting doctor opens. Two witnesses cannot name a reader. Pages name a hospital that cannot be reached",
        work: |it| Box::pin(script(it, "homes")),
    },
    Check {
        name: "portal-roles-homes",
        group: "privacy",
        goal: "The stories of portal-roles hold with all patients on home channels",
        work: |it| Box::pin(with_homes(it, "roles", "all")),
    },
    Check {
        name: "portal-roles-mixed",
        group: "privacy",
        goal: "The stories of portal-roles hold with patients on a home channel and on the main channel",
        work: |it| Box::pin(with_homes(it, "roles", "mixed")),
    },
];

async fn script(context: &Context, name: &str) -> Outcome<Finding> {
    script::verdict(script::check(context, "portal", name)).await
}

/// It reloads every page of 14 roles and presses every button, which takes twice as long as any other story.
async fn demo(context: &Context) -> Outcome<Finding> {
    const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(3_600);
    script::verdict_within(script::check(context, "portal", "demo"), TIMEOUT).await
}

/// The set-up takes over 20,000 transactions.
async fn old_ledger(context: &Context) -> Outcome<Finding> {
    const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(3 * 3_600);
    script::verdict_within(script::check(context, "portal", "old-ledger"), TIMEOUT).await
}

async fn distance(context: &Context) -> Outcome<Finding> {
    let baseline = baseline_of(context, "6a5fa75").await?;
    let check = script::check(context, "portal", "distance");
    script::verdict(check.env(BASELINE_VARIABLE, &baseline)).await
}

async fn with_homes(context: &Context, name: &str, homes: &str) -> Outcome<Finding> {
    script::verdict(script::check(context, "portal", name).env("HOMES", homes)).await
}

/// The script preloads the library only into the network, because Chromium must keep its own clock.
async fn life_events(context: &Context) -> Outcome<Finding> {
    let directory = context.work.join("life-events-clock");
    let installed = std::fs::create_dir_all(&directory)
        .and_then(|()| carecord_harness::clock::install(&directory, 0));
    let [(_, library), (variable, offset)] =
        installed.map_err(|it| carecord::error::Failure::file(&directory, &it))?;
    script::verdict(
        script::check(context, "portal", "life-events")
            .env("CARECORD_CLOCK_LIBRARY", library)
            .env(variable, offset),
    )
    .await
}
