//! Options that several claim commands share, and the claims client that they configure.

use std::ops::Deref;
use std::path::PathBuf;

use carecord_health::calendar;
use carecord_health::ids::Id;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::date;
use clap::Args;

use super::report::plain;
use crate::claims::{Client, Located};
use crate::clock::now_unix_s;
use crate::commands::acting::Acting;
use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Args)]
struct Common {
    /// Adjudication cache of version 0.1.0 or 0.2.0. It is read only for the decisions of those versions.
    #[arg(long, value_name = "FILE", hide = true)]
    books: Option<PathBuf>,
    /// Extra endorser for a plan without a circle, if the policy needs more than insurer and hospital. Its peer sees
    /// the amounts, dates and blinded codes of the member's claims. Repeatable.
    #[arg(long, env = "CARECORD_WITNESS", value_delimiter = ',', value_name = "ORGANISATION")]
    witness: Vec<String>,
}

#[derive(Debug, Args)]
pub(super) struct OnePlan {
    /// Plan file, written by `claim plan`.
    #[arg(long, value_name = "FILE")]
    plan: PathBuf,
    /// File of the member's earlier plan, if the command asks for it. Repeatable.
    #[arg(long, value_name = "FILE")]
    previous_plan: Vec<PathBuf>,
    #[command(flatten)]
    common: Common,
}

#[derive(Debug, Args)]
pub(super) struct Plans {
    /// Plan file, written by `claim plan`. Repeatable.
    #[arg(long, required = true, value_name = "FILE")]
    plan: Vec<PathBuf>,
    #[command(flatten)]
    common: Common,
}

#[derive(Debug, Args)]
pub(super) struct OptionalPlans {
    /// Plan file, which opens claim numbers and amounts. A member needs none. Repeatable.
    #[arg(long, value_name = "FILE")]
    plan: Vec<PathBuf>,
    #[command(flatten)]
    common: Common,
}

#[derive(Debug, Args)]
pub(super) struct NamedClaim {
    /// The provider's claim number, the claim's id, or a unique prefix of that id.
    claim: String,
    #[command(flatten)]
    plans: OptionalPlans,
}

/// A claims client that prints its warnings when the command ends, also after a failure.
pub(super) struct Connection {
    client: Client,
    output: Output,
}

impl Common {
    fn connect(&self, me: &Acting, plans: &[PathBuf], previous: &[PathBuf]) -> Outcome<Connection> {
        let client = Client::of(me).with_witnesses(&self.witness)?;
        let client = plans.iter().try_fold(client, |it, path| it.with_plan(path))?;
        let client = previous.iter().try_fold(client, |it, path| it.with_previous_plan(path))?;
        let client = self.books.iter().try_fold(client, |it, path| it.with_books(path))?;
        Ok(Connection { client, output: me.output })
    }
}

impl OnePlan {
    pub(super) fn connect(&self, me: &Acting) -> Outcome<Connection> {
        self.common.connect(me, std::slice::from_ref(&self.plan), &self.previous_plan)
    }
}

impl Plans {
    pub(super) fn connect(&self, me: &Acting) -> Outcome<Connection> {
        self.common.connect(me, &self.plan, &[])
    }
}

impl OptionalPlans {
    pub(super) fn connect(&self, me: &Acting) -> Outcome<Connection> {
        self.common.connect(me, &self.plan, &[])
    }
}

impl NamedClaim {
    pub(super) async fn find(&self, me: &Acting) -> Outcome<(Connection, Located)> {
        let client = self.plans.connect(me)?;
        let claim = client.find(&self.claim).await?;
        Ok((client, claim))
    }
}

impl Connection {
    /// The currency in which a plan is billed, if its file was given.
    pub(super) fn billed(&self, plan: &Id) -> Option<Currency> {
        let mut files = self.plan_files().iter();
        Some(files.find(|file| file.plans().iter().any(|it| it.id == *plan))?.currency())
    }

    /// The same, or else the currency that the ledger names.
    pub(super) fn currency(&self, plan: &Id, code: &str) -> Currency {
        let known = self.billed(plan).or_else(|| Currency::iso(code));
        known.unwrap_or_else(|| Currency::in_hundredths(&plain(code)))
    }
}

impl Deref for Connection {
    type Target = Client;

    fn deref(&self) -> &Client {
        &self.client
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.client.take_warnings().iter().for_each(|text| self.output.warning(&plain(text)));
    }
}

/// Parses `YYYY-MM-DD` into days since 1970.
pub(super) fn day(text: &str) -> Result<i64, String> {
    let day = date::day(text).ok().filter(|day| date::date(*day) == text);
    day.ok_or_else(|| "expected a date as YYYY-MM-DD".to_owned())
}

pub(super) fn today() -> i64 {
    calendar::day(now_unix_s())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_must_be_complete_and_real() {
        assert_eq!(day("1970-01-31"), Ok(30));
        for text in ["2026", "2026-03", "2026-02-30", "03/04/2026", "2026-03-04T10:00:00Z", ""] {
            assert!(day(text).is_err(), "{text}");
        }
    }
}
