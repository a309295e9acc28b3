//! Somebody who acts by the command line: one typed call after the other, and what came of it as people read it.
//!
//! Place in the flow: the groups `visit`, `money`, `study` and their like are tables of steps; each step is a call of
//! [`Person`] here. Results are JSON for programs, and for people the same with names for ids and moments for numbers.

use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_health::token::Amount;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::Person;
use carecord_sdk::{Contract, Error};
use clap::Args;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

pub(crate) use crate::acting::{Acting, Sought, meant, whole_id};
use crate::commands::reading::Reading;
use crate::commands::target::Caller;
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::Session;
use crate::wallet::Wallet;

const HOME_IS_DOWN: &str = "no peer of your organisation answers, so another member is asked. \
    Grants in circles are left out: they open nothing while those peers are down";

/// A step of a group, and who takes it.
#[derive(Debug, Args)]
pub(super) struct By<S: Args> {
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    step: S,
}

/// A step that needs nothing said.
#[derive(Debug, Args)]
pub(super) struct Nothing {}

/// A step on a thing that is there.
#[derive(Debug, Args)]
pub(super) struct Thing {
    /// The id, or a unique prefix of it. Optional if there is only one candidate.
    pub(super) id: Option<String>,
}

// === impl By ===

impl<S: Args> By<S> {
    /// Takes the step as a registered person.
    pub(super) async fn act(
        self,
        output: Output,
        work: impl AsyncFnOnce(&Acting, S) -> Outcome<()>,
    ) -> Outcome<()> {
        let Self { caller, step } = self;
        let taken = async {
            let session = caller.open()?;
            let person = caller.person(&session).await?;
            work(&Acting::new(session, person, &caller, output)?, step).await
        };
        caller.placed(taken.await)
    }

    /// Like [`By::act`]. If no peer of the caller's organisation answers, `fallback` runs at another member's gateway.
    pub(super) async fn act_or(
        self,
        output: Output,
        work: impl AsyncFnOnce(&Acting, S) -> Outcome<()>,
        fallback: impl AsyncFnOnce(&Acting, S) -> Outcome<()>,
    ) -> Outcome<()> {
        let Self { caller, step } = self;
        let taken = Box::pin(async {
            let session = caller.open()?;
            match caller.served_at_home(&session).await {
                Err(failure) if failure.is_of_network() => {
                    let person = caller.at_another_member(&session).await.ok_or(failure)?;
                    output.warning(HOME_IS_DOWN);
                    fallback(&Acting::new(session, person, &caller, output)?, step).await
                }
                person => work(&Acting::new(session, person?, &caller, output)?, step).await,
            }
        });
        caller.placed(taken.await)
    }

    /// Takes the step as an administrator, whom the ledger knows by role and organisation alone.
    pub(super) async fn administer(
        self,
        output: Output,
        work: impl AsyncFnOnce(&Acting, S) -> Outcome<()>,
    ) -> Outcome<()> {
        let Self { caller, step } = self;
        let taken = async {
            let session = caller.open()?;
            let person = session.person(caller.user(&session)?, caller.chain.channel(&session)?)?;
            work(&Acting::new(session, person, &caller, output)?, step).await
        };
        caller.placed(taken.await)
    }
}

// === impl Acting ===

impl Acting {
    fn new(session: Session, person: Person, caller: &Caller, output: Output) -> Outcome<Self> {
        let channel = caller.chain.channel(&session)?.to_owned();
        let user = caller.user(&session)?.clone();
        Ok(Self { session: Arc::new(session), user, person, channel, output })
    }

    /// The id of whom a name means: a user of the network, or an id.
    pub(super) fn id_of(&self, name: &str) -> Outcome<Id> {
        Wallet::id_of(&self.session, name)
    }

    /// What somebody is registered as.
    pub(super) async fn role_of(&self, id: &Id) -> Outcome<Role> {
        Ok(self.ask(async |person| person.subject(id).await).await?.role)
    }

    /// Takes a record out of the chart again if the call that it was written for was refused.
    pub(super) async fn unless_refused<T>(&self, record: &Id, called: Outcome<T>) -> Outcome<T> {
        if called.as_ref().is_err_and(Failure::is_refusal) {
            // The refusal is what counts.
            let _ = self.change(async |person| person.retract(record).await).await;
        }
        called
    }

    /// The same as an administrator.
    pub(super) async fn administer<T>(
        &self,
        call: impl AsyncFn(&Contract) -> Result<T, Error>,
    ) -> Outcome<T> {
        self.change(async |person| call(person.contract()).await).await
    }

    /// Shows one thing.
    pub(super) fn show(&self, what: &str, thing: &impl Serialize) {
        let thing = json(thing);
        let value = json!({"schema": format!("carecord.{what}/v1"), what: thing});
        self.output.result(&value, || Reading::of(what, self.session.names()).card(&thing));
    }

    /// Shows several, with a column for each heading and JSON pointer. If there are none, `why_empty` is said too.
    pub(super) fn list<T: Serialize, const N: usize>(
        &self,
        what: &str,
        things: &[T],
        columns: [(&str, &str); N],
        why_empty: &str,
    ) {
        self.list_beside(what, things, columns, json!({}));
        self.note_if_empty(things, why_empty);
    }

    /// The same for a list that may lack entries. It then fails with `complete`, and does not claim that there are none.
    pub(super) fn list_partial<T: Serialize, const N: usize>(
        &self,
        what: &str,
        (things, complete): (&[T], Outcome<()>),
        columns: [(&str, &str); N],
        why_empty: &str,
    ) -> Outcome<()> {
        self.list_beside(what, things, columns, json!({}));
        complete?;
        self.note_if_empty(things, why_empty);
        Ok(())
    }

    /// Shows several; programs get the fields of `value` too.
    pub(super) fn list_beside<T: Serialize, const N: usize>(
        &self,
        what: &str,
        things: &[T],
        columns: [(&str, &str); N],
        mut value: Value,
    ) {
        value["schema"] = format!("carecord.{what}/v1").into();
        value[what] = json(&things);
        self.output.result(&value, || {
            let reading = Reading::of(what, self.session.names());
            let row = |thing: Value| columns.map(|(_, pointer)| reading.cell(&thing, pointer));
            table(columns.map(|(heading, _)| heading), things.iter().map(json).map(row))
        });
    }
}

/// A word of a closed vocabulary, an amount, an id, as the command line has it.
pub(super) fn spelt<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_json::from_value(Value::String(text.to_owned())).map_err(|error| error.to_string())
}

/// An amount of money as the command line has it.
pub(super) fn minor_units(text: &str) -> Result<Amount, &'static str> {
    spelt(text).map_err(|_| "expected a whole number of minor units, such as 1050 for 10.50")
}

fn json(thing: &impl Serialize) -> Value {
    serde_json::to_value(thing).expect("results are plain data and always have a JSON form")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_a_vocabulary_are_read_and_others_are_refused_with_the_list() {
        use carecord_health::token::Currency;
        assert_eq!(spelt::<Currency>("CARE"), Ok(Currency::Care));
        assert_eq!(minor_units("17"), Ok(Amount(17)));
        assert!(minor_units("10.50").unwrap_err().contains("1050"));
        assert!(spelt::<Currency>("care").unwrap_err().contains("`CARE`"));
    }
}
