//! How a visit is paid: a deposit when it is confirmed, an invoice when it is over.

use carecord_health::appointments::model::{Deposit, Match};
use carecord_health::appointments::words::MatchStatus;
use carecord_health::channels::{Channel, Close, Invoice, Mode, Status};
use carecord_health::ids::Commitment;
use carecord_health::token::Amount;
use carecord_proto::hash::sha256;
use carecord_sdk::health::{Person, calls, random_id};
use clap::Args;
use serde_json::json;

use super::{visits, which};
use crate::clock::moment;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, Sought, Thing, meant, minor_units};
use crate::error::{Failure, Missing, Outcome};
use crate::session::from_sdk;

/// Visits that did not take place, and those for which a practitioner may take no money.
///
/// An accepted visit has a deposit only if its confirmation on a home channel was interrupted.
const REFUNDED: [MatchStatus; 7] = [
    MatchStatus::Accepted,
    MatchStatus::Done,
    MatchStatus::Declined,
    MatchStatus::Released,
    MatchStatus::Cancelled,
    MatchStatus::PatientAbsent,
    MatchStatus::DoctorAbsent,
];

#[derive(Debug, Args)]
pub(in crate::commands) struct Confirm {
    #[command(flatten)]
    visit: Thing,
    /// Deposit, in minor units of CARE. Default: the price of the slot.
    #[arg(long, value_parser = minor_units)]
    deposit: Option<Amount>,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Extras {
    #[command(flatten)]
    visit: Thing,
    /// Charges in addition to the time, in minor units of CARE.
    #[arg(long, default_value = "0", value_parser = minor_units)]
    extras: Amount,
}

pub(super) async fn confirm(me: &Acting, step: Confirm) -> Outcome<()> {
    let visit = which(me, step.visit.id.as_deref(), &[MatchStatus::Accepted]).await?;
    let slot = minutes(visit.end - visit.start);
    let whole = Amount(u128::from(visit.rate) * u128::from(slot));
    let amount = step.deposit.unwrap_or(whole);
    let deposit = Deposit { mode: Mode::Uni, amount, payee_amount: None };
    let visit = me.change(async |person| person.confirm_visit(&visit.id, &deposit).await).await?;
    me.show("visit", &visit);
    me.note(&format!("the deposit is {amount}, in minor units of CARE"));
    Ok(())
}

pub(super) async fn invoice(me: &Acting, step: Extras) -> Outcome<()> {
    let (visit, channel) = unpaid(me, step.visit.id.as_deref(), &[MatchStatus::Done]).await?;
    let seconds = charged_seconds(&visit, &channel);
    let total = price(&visit, &channel, step.extras)?;
    let salt = random_id().map_err(|error| from_sdk(&error))?;
    // The patient is shown this; the ledger has its hash and the sums.
    let document = json!({
        "visit": visit.id, "seconds": seconds, "rate": channel.rate, "extras": step.extras,
        "total": total, "salt": salt,
    });
    let hash = Commitment::new(hex::encode(sha256(&[document.to_string().as_bytes()])));
    let hash = hash.expect("32 bytes are 64 hexadecimal digits");
    let meter_seconds = u64::try_from(seconds).unwrap_or_default();
    let invoice = Invoice { hash, meter_seconds, extras: step.extras, total };
    me.change(async |person| person.invoice_channel(&channel.id, &invoice).await).await?;
    me.show("invoice", &json!({"document": document, "hash": invoice.hash}));
    if seconds < lasted(&visit) {
        me.note("the visit lasted longer than its deposit covers, so only the covered minutes are charged");
    }
    Ok(())
}

pub(super) async fn pay(me: &Acting, step: Extras) -> Outcome<()> {
    let (visit, channel) = unpaid(me, step.visit.id.as_deref(), &[MatchStatus::Done]).await?;
    let invoice = channel.invoice.as_ref().ok_or_else(|| {
        Failure::missing(Missing::Invoice, "the visit has no invoice yet")
            .hint("the practitioner creates it with `carecord visit invoice`")
    })?;
    let agreed = price(&visit, &channel, step.extras)?;
    if invoice.total > agreed {
        let cause =
            format!("the invoice asks for {}, but time and extras cost {agreed}", invoice.total);
        return Err(Failure::new(Code::Argument, cause).hint(
            "give the extra charges that you agreed to with `--extras`, or ask for a lower invoice",
        ));
    }
    let pay = async |person: &Person| person.pay_invoice(&channel.id, &invoice.hash).await;
    let paid = me.change(pay).await?;
    let payment = json!({
        "visit": channel.appointment, "paid": paid.paid_payee, "back": paid.paid_payer,
        "status": paid.status,
    });
    me.show("payment", &payment);
    Ok(())
}

/// Ends the channel of a visit that is not to be paid: at once as its practitioner; as its patient in two steps, with time between in
/// which the practitioner can object, and only if the visit did not take place or the channel has expired without an invoice that is due.
pub(super) async fn refund(me: &Acting, thing: Thing) -> Outcome<()> {
    let (visit, mut channel) = unpaid(me, thing.id.as_deref(), &REFUNDED).await?;
    let owed = visit.status == MatchStatus::Done && channel.payer == *me.own_id();
    if owed && channel.is_open() && is_invoice_due(&visit, &channel)? {
        return Err(Failure::new(Code::Argument, "this visit took place, and its invoice is due")
            .hint("`carecord visit pay` pays it, and returns the rest of the deposit"));
    }
    if owed && now_unix_s() < channel.expires {
        let until = moment(channel.expires);
        return Err(Failure::new(Code::Argument, "this visit took place").hint(format!(
            "pay it, or ask the practitioner to run `carecord visit refund`. Without a correct invoice, you can run that yourself from {until}"
        )));
    }
    match channel.closing.as_ref().map(|closing| closing.dispute_until) {
        None if channel.status == Status::Proposed => {
            channel = me.change(async |person| person.refund_deposit(&channel.id).await).await?;
        }
        None => {
            if owed {
                pay_recorded_time(me, &visit, &channel).await?;
            }
            let close = Close { state: None, pending: None };
            let end = async |it: &Person| match owed {
                true => it.expire_channel(&channel.id).await,
                false => it.close_channel_alone(&channel.id, &close).await,
            };
            channel = me.change(end).await?;
        }
        Some(until) if now_unix_s() < until => {}
        Some(_) => {
            // The other side had so many blocks, too: each of these is in one of its own.
            for _ in 0..channel.window_blocks {
                match me.change(async |person| person.witness_channel(&channel.id).await).await {
                    Err(enough) if enough.is_refusal() => break,
                    counted => {
                        counted?;
                    }
                }
            }
            channel = me.change(async |it| it.finalize_channel(&channel.id).await).await?;
        }
    }
    me.show("channel", &channel);
    if let Some(returned) = channel.paid_payer {
        me.note(&format!("the patient gets {returned} back, in minor units of CARE"));
    }
    if let Some(closing) = channel.closing.filter(|_| channel.paid_payer.is_none()) {
        let until = moment(closing.dispute_until);
        me.note(&format!("until {until} the practitioner can object; run this again then"));
    }
    Ok(())
}

/// A patient who rejects an excessive invoice still owes the fee for the recorded time.
async fn pay_recorded_time(me: &Acting, visit: &Match, channel: &Channel) -> Outcome<()> {
    let fee = price(visit, channel, Amount::ZERO)?;
    if channel.invoice.is_some() && channel.mode == Mode::Uni && channel.base.bal_payee < fee {
        me.change(async |person| person.call(calls::channels::pay_part(&channel.id, &fee)).await)
            .await?;
        me.note(&format!("the practitioner gets {fee}, the fee for the recorded time"));
    }
    Ok(())
}

/// Whether there is an invoice that asks for no more than the recorded time costs.
fn is_invoice_due(visit: &Match, channel: &Channel) -> Outcome<bool> {
    let agreed = price(visit, channel, Amount::ZERO)?;
    Ok(channel.invoice.as_ref().is_some_and(|it| it.total <= agreed))
}

/// How many seconds a visit took; one that began has a begun minute.
fn lasted(visit: &Match) -> i64 {
    visit.stopped.zip(visit.started).map_or(0, |(stopped, started)| stopped - started).max(1)
}

/// The seconds that are charged. A visit that was stopped late costs no more than the whole minutes that its deposit covers.
fn charged_seconds(visit: &Match, channel: &Channel) -> i64 {
    lasted(visit).min(covered_seconds(channel.deposit_payer, channel.rate))
}

fn covered_seconds(deposit: Amount, rate: Amount) -> i64 {
    // A free visit has no limit.
    let minutes = deposit.0.checked_div(rate.0).unwrap_or(u128::MAX);
    i64::try_from(minutes).unwrap_or(i64::MAX).saturating_mul(60)
}

/// What a visit costs: its charged minutes, and extras.
fn price(visit: &Match, channel: &Channel, extras: Amount) -> Outcome<Amount> {
    let time = channel.rate.times(minutes(charged_seconds(visit, channel)));
    let total = time.and_then(|time| time.plus(extras));
    total.ok_or_else(|| Failure::new(Code::Argument, "the sum is too large"))
}

/// A visit in one of these states whose channel is not settled, with it.
async fn unpaid(
    me: &Acting,
    given: Option<&str>,
    states: &[MatchStatus],
) -> Outcome<(Match, Channel)> {
    let open = me.ask(async |person| person.my_channels().await).await?;
    let open: Vec<Channel> =
        open.into_iter().filter(|channel| channel.paid_payee.is_none()).collect();
    let visits = visits(me).await?;
    let unpaid = visits.into_iter().filter(|visit| states.contains(&visit.status));
    let unpaid = unpaid.filter_map(|visit| {
        let channel = open.iter().find(|channel| pays_for(channel, &visit))?;
        Some((visit, channel.clone()))
    });
    let what = format!("unpaid visit in the state {}", super::either(states));
    meant(Sought::new(&what, "visit list"), unpaid, |(visit, _)| visit.id.to_string(), given)
}

fn pays_for(channel: &Channel, visit: &Match) -> bool {
    match &visit.channel {
        Some(id) => *id == channel.id,
        None => {
            channel.status == Status::Proposed && channel.appointment.as_ref() == Some(&visit.id)
        }
    }
}

/// Begun minutes.
fn minutes(seconds: i64) -> u64 {
    u64::try_from(seconds).unwrap_or_default().div_ceil(60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deposit_covers_whole_minutes() {
        let covered = |deposit, rate| covered_seconds(Amount(deposit), Amount(rate));
        assert_eq!([covered(1_800, 60), covered(1_859, 60), covered(0, 60)], [1_800, 1_800, 0]);
        assert_eq!([covered(0, 0), covered(u128::MAX, 1)], [i64::MAX; 2]);
    }
}
