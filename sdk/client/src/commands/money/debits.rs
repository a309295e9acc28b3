//! `money send`, `money burn` and `money move`. Each can be repeated after an interruption, and moves its tokens once.

use carecord_chaincode::codes;
use carecord_health::error::{ABSENT, FUNDS};
use carecord_health::ids::Id;
use carecord_health::token::{Amount, Currency};
use carecord_sdk::health::calls::token as calls;
use clap::Args;
use serde_json::json;

use super::{Burn, Move, Send, fresh};
use crate::clock::moment;
use crate::codes::Code;
use crate::commands::acting::{Acting, spelt};
use crate::commands::journal::Attempt;
use crate::error::{Failure, Outcome};

#[derive(Debug, Args)]
pub(super) struct Keyed<S: Args> {
    #[command(flatten)]
    step: S,
    /// Idempotency key, 32 random hexadecimal digits. With the same id, the command never moves tokens twice.
    #[arg(long, value_parser = spelt::<Id>)]
    id: Option<Id>,
}

pub(super) async fn send(me: &Acting, Keyed { step, id }: Keyed<Send>) -> Outcome<()> {
    debit(me, id, Some(&me.id_of(&step.to)?), step.amount).await
}

pub(super) async fn burn(me: &Acting, Keyed { step, id }: Keyed<Burn>) -> Outcome<()> {
    debit(me, id, None, step.amount).await
}

async fn debit(me: &Acting, id: Option<Id>, to: Option<&Id>, amount: Amount) -> Outcome<()> {
    let pay = async |attempt: Attempt| {
        let repeated = submit(me, &attempt, to, amount).await.map_err(|it| lacking(me, it))?;
        let mut result = json!({"amount": amount});
        if let Some(to) = to {
            result["to"] = json!(to);
        }
        if repeated {
            result["repeated"] = true.into();
        }
        me.show(if to.is_some() { "sent" } else { "burnt" }, &result);
        Ok(())
    };
    match id {
        Some(id) => Box::pin(pay(Attempt { id, is_repeat: true })).await,
        None => me.pay_once(&json!(["debit", to, amount]).to_string(), fresh()?, pay).await,
    }
}

/// Returns whether an earlier command had moved the tokens.
async fn submit(me: &Acting, attempt: &Attempt, to: Option<&Id>, amount: Amount) -> Outcome<bool> {
    let (id, care) = (&attempt.id, &Currency::Care);
    let (keyed, plain) = match to {
        Some(to) => (calls::transfer_once(id, to, &amount), calls::transfer(to, care, &amount)),
        None => (calls::burn_once(id, &amount), calls::burn(care, &amount)),
    };
    match me.change(async |it| it.call(keyed.clone()).await).await {
        Ok(debit) if debit.repeated => {
            me.note(&format!(
                "this was already done at {}, and no tokens moved now",
                moment(debit.at)
            ));
            Ok(true)
        }
        Err(failure) if failure.is(codes::FUNCTION) && !attempt.is_repeat => {
            me.output.warning(
                "a peer runs an older version. If this command is interrupted, check `carecord money statement` before you repeat it",
            );
            me.change(async |it| it.call(plain.clone()).await).await.map(|()| false)
        }
        done => done.map(|_| false),
    }
}

/// Adds a hint about balances in circles to a refusal for insufficient funds.
fn lacking(me: &Acting, failure: Failure) -> Failure {
    let mut circles = me.session.file().circles(&me.channel, &me.user.organisation);
    match failure.is(FUNDS) && circles.next().is_some() {
        true => {
            let general = failure.what_to_do();
            failure.hint(format!("{general}. A balance in a circle can be spent only there: add -C with its channel from `carecord circle list`"))
        }
        false => failure,
    }
}

pub(super) async fn move_in(
    me: &Acting,
    Move { money: Burn { amount }, with }: Move,
) -> Outcome<()> {
    let (file, own) = (me.session.file(), &me.user.organisation);
    let circle =
        file.circle(me.parent(), [own, &file.organisation(&with)?.name]).ok_or_else(|| {
            Failure::new(Code::NoCircle, format!("{own} has no circle with {with}"))
                .hint("`carecord circle list` shows yours")
        })?;
    let there = me.on(&circle.name)?;
    there.enter(me.own_id()).await?;
    let next = there.ask(async |it| it.call(calls::next_note()).await).await?;
    let pay = async |Attempt { id, .. }| {
        // The circle's next id changes when a transfer is redeemed. `bring_in` finishes one that is not.
        if id != next && moved_under(me, &id).await? == Some(amount) {
            me.note("this was already done, and no tokens moved now");
        } else {
            there.bring_in(amount).await?;
        }
        me.show("moved", &json!({"with": with, "amount": amount}));
        Ok(())
    };
    there.pay_once(&format!("move {amount}"), next.clone(), pay).await
}

/// What left the main channel under the id of a cross-channel transfer.
async fn moved_under(me: &Acting, id: &Id) -> Outcome<Option<Amount>> {
    match me.on(me.parent())?.ask(async |it| it.call(calls::note(id)).await).await {
        Err(failure) if failure.is(ABSENT) => Ok(None),
        note => Ok(Some(note?.amount)),
    }
}
