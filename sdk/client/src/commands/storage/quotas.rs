//! `storage providers`, `storage buy`, `storage quotas` and `storage close`.

use carecord_health::error::TAKEN;
use carecord_health::storage::model::{NewQuota, Quota};
use carecord_health::storage::{GRACE_EPOCHS, MIB, epoch};
use carecord_health::token::Amount;
use carecord_sdk::fhir::date::date;
use carecord_sdk::health::calls::storage as calls;
use carecord_sdk::health::random_id;
use clap::Args;
use serde_json::{Value, json};

use crate::clock::now_unix_s;
use crate::commands::acting::{Acting, Nothing, Sought, Thing, meant, minor_units};
use crate::commands::journal::Attempt;
use crate::error::Outcome;
use crate::session::from_sdk;

#[derive(Debug, Args)]
pub(super) struct Buy {
    /// Total size of the records that the quota can hold, in MiB.
    #[arg(long)]
    mib: u32,
    /// Duration in days (UTC), today included.
    #[arg(long)]
    days: u32,
    /// Deposit from which the rent is paid, in minor units of CARE. It is locked until 7 days after the quota ends.
    #[arg(long, value_parser = minor_units)]
    deposit: Amount,
}

pub(super) async fn providers(me: &Acting, _: Nothing) -> Outcome<()> {
    let columns = [
        ("PROVIDER", "/id"),
        ("ORGANISATION", "/org"),
        ("REGION", "/terms/region"),
        ("COUNTRY", "/terms/jurisdiction"),
        ("PRICE", "/terms/price"),
        ("STATE", "/status"),
    ];
    me.list(
        "providers",
        &me.ask(async |it| it.providers().await).await?,
        columns,
        "no provider offers storage",
    );
    Ok(())
}

pub(super) async fn buy(me: &Acting, Buy { mib, days, deposit }: Buy) -> Outcome<()> {
    let pay = async |Attempt { id, is_repeat }| {
        let new = NewQuota { id, bytes: u64::from(mib) * MIB, epochs: days, deposit };
        let quota = match me.change(async |it| it.call(calls::buy_quota(&new)).await).await {
            Err(failure) if is_repeat && failure.is(TAKEN) => {
                me.note("an interrupted command has already bought this quota");
                me.ask(async |it| it.quota(&new.id).await).await?
            }
            bought => bought?,
        };
        me.show("quota", &view(&quota));
        Ok(())
    };
    let id = random_id().map_err(|error| from_sdk(&error))?;
    me.pay_once(&format!("quota {mib} {days} {deposit}"), id, pay).await
}

pub(super) async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let columns = [
        ("QUOTA", "/id"),
        ("BYTES", "/bytes"),
        ("USED", "/used"),
        ("LAST DAY", "/lastDay"),
        ("DEPOSIT", "/deposit"),
        ("COMMITTED", "/committed"),
        ("PAID", "/paid"),
        ("REFUNDED", "/refunded"),
    ];
    me.list(
        "quotas",
        &Vec::from_iter(all(me).await?.iter().map(view)),
        columns,
        "you have rented no storage",
    );
    Ok(())
}

pub(super) async fn close(me: &Acting, Thing { id }: Thing) -> Outcome<()> {
    let candidates = all(me).await?.into_iter().filter(|it| !it.closed || id.is_some());
    let mut quota = choose(candidates, id.as_deref())?;
    if !quota.closed {
        let from = quota.until + GRACE_EPOCHS;
        let closed = me.change(async |it| it.close_quota(&quota.id).await).await;
        quota =
            closed.map_err(|failure| match failure.is_refusal() && epoch(now_unix_s()) < from {
                true => failure.hint(format!("close it on {} or later", date(from.cast_signed()))),
                false => failure,
            })?;
    }
    me.show("quota", &view(&quota));
    Ok(())
}

/// The quota with this id, or the only one that has not ended.
pub(super) async fn running(me: &Acting, id: Option<&str>) -> Outcome<Quota> {
    choose(all(me).await?.into_iter().filter(|it| epoch(now_unix_s()) < it.until), id)
}

fn choose(quotas: impl Iterator<Item = Quota>, id: Option<&str>) -> Outcome<Quota> {
    meant(
        Sought::new("suitable storage quota", "storage quotas"),
        quotas,
        |it| it.id.to_string(),
        id,
    )
    .map_err(|failure| {
        failure.hint(
            "`carecord storage quotas` lists your quotas, and `carecord storage buy` buys one",
        )
    })
}

async fn all(me: &Acting) -> Outcome<Vec<Quota>> {
    me.ask(async |it| it.all_pages(calls::list_quotas).await).await
}

fn view(quota: &Quota) -> Value {
    let Quota { id, bytes, used, until, deposit, committed, paid, closed, .. } = quota;
    json!({
        "id": id, "bytes": bytes, "used": used, "lastDay": date(until.cast_signed() - 1),
        "deposit": deposit, "committed": committed, "paid": paid,
        "refunded": deposit.minus(*paid).filter(|_| *closed),
    })
}
