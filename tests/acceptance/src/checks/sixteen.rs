//! Group `health`: the sixteen things that a valid certificate could still win, tried by somebody who has one.
//!
//! Each rule is one line of [`RULES`]: its number, what is tried, and the attack. An attack answers how it was refused; if it
//! succeeds it is an error. Attackers are registered people, an organisation's peer or gateway, or its administrator.

mod keys;
mod ledger;
mod lying;
mod proofs;
mod scene;
mod traces;

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use carecord::error::Outcome;
use scene::Scene;
use serde::Serialize;

use super::role_matrix::with_clock;
use crate::{Check, Context, Finding};

const NAME: &str = "sixteen-attacks";
const PATIENCE: Duration = Duration::from_secs(1_800);

pub(super) const CHECKS: &[Check] = &[Check {
    name: NAME,
    group: "health",
    goal: "Each of 16 scripted attacks by the holder of a valid certificate fails",
    work: |context| {
        Box::pin(with_clock(context, NAME, PATIENCE, |context| Box::pin(attacks(context))))
    },
}];

type Attack = for<'a> fn(&'a mut Scene) -> Pin<Box<dyn Future<Output = Outcome<String>> + 'a>>;

/// The rules by number, what is tried against each, and by what.
const RULES: &[(u8, &str, Attack)] = &[
    (1, "a practitioner whom no two organisations named breaks the glass", |s| {
        Box::pin(keys::glass(s))
    }),
    (2, "the patient's own gateway shows its key as the reader's", |s| {
        Box::pin(lying::substituted_key(s))
    }),
    (3, "the author's own gateway adds a reader, in the name of two organisations", |s| {
        Box::pin(lying::added_reader(s))
    }),
    (
        4,
        "a reader shows the vault an attempt that was denied, and a permit of somebody else",
        |s| Box::pin(keys::others_permit(s)),
    ),
    (5, "an organisation that is no member asks for private data with the blocks", |s| {
        Box::pin(ledger::private_data(s))
    }),
    (6, "a permitted reader evaluates and endorses, but never submits", |s| {
        Box::pin(keys::unsubmitted(s))
    }),
    (7, "a peer alone, then every peer but the home's, endorse a grant that nobody gave", |s| {
        Box::pin(ledger::forged(s))
    }),
    (8, "plain text is sent as transient data", |s| Box::pin(ledger::plain_transient(s))),
    (9, "hashes on the ledger are guessed from a dictionary", |s| Box::pin(traces::guessed(s))),
    (10, "certificates on the ledger are read for names", |s| Box::pin(traces::certificates(s))),
    (11, "the pseudonyms of one patient at two hospitals are linked by what is public", |s| {
        Box::pin(traces::linked(s))
    }),
    (12, "an endorsed access is held back until consent is gone, and for sixteen minutes", |s| {
        Box::pin(ledger::held_back(s))
    }),
    (13, "one organisation's operator attests other validation codes for a proof", |s| {
        Box::pin(proofs::forged(s))
    }),
    (14, "a state signed for one payment channel closes another", |s| {
        Box::pin(ledger::foreign_state(s))
    }),
    (
        15,
        "one organisation's administrator names and approves; a majority without the patients' voice changes the chaincode",
        |s| Box::pin(ledger::lone_admin(s)),
    ),
    (16, "a denied reader leaves no trace", |s| Box::pin(keys::denied(s))),
];

/// A row of the report.
#[derive(Serialize)]
struct Row {
    rule: u8,
    tried: &'static str,
    refused: Option<String>,
    succeeded: Option<String>,
}

async fn attacks(context: &Context) -> Outcome<Finding> {
    let mut scene = Scene::set(context, NAME).await?;
    let mut rows = Vec::with_capacity(RULES.len());
    for (rule, tried, attack) in RULES {
        let (refused, succeeded) = match attack(&mut scene).await {
            Ok(refused) => (Some(refused), None),
            Err(failure) => (None, Some(failure.to_string())),
        };
        rows.push(Row { rule: *rule, tried, refused, succeeded });
    }
    let failed = rows.iter().filter(|row| row.refused.is_some()).count();
    let finding =
        Finding::new(format!("{failed} of {} attacks refused", rows.len()), failed == rows.len());
    let finding = rows.iter().fold(finding, |finding, row| {
        let Row { rule, tried, refused, succeeded } = row;
        finding.remark(match (refused, succeeded) {
            (Some(refused), _) => format!("{rule}. {tried}: {refused}"),
            (None, why) => {
                format!("{rule}. {tried}: NOT REFUSED, {}", why.as_deref().unwrap_or(""))
            }
        })
    });
    Ok(finding.details(&rows))
}
