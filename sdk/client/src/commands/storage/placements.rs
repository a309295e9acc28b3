//! `storage place`, `storage list` and `storage remove`.

use carecord_health::error::FUNDS;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::storage::COPIES_MIN;
use carecord_health::storage::model::{NewObject, Object};
use carecord_health::storage::words::Country;
use carecord_sdk::health::calls::storage as calls;
use clap::Args;
use serde_json::json;

use super::quotas;
use crate::codes::Code;
use crate::commands::acting::{Acting, Nothing, Sought, meant, spelt};
use crate::error::{Failure, Outcome};

#[derive(Debug, Args)]
pub(super) struct Place {
    /// The record's id, or a unique prefix of it.
    record: String,
    /// The quota that pays. Optional if you have only one that has not ended.
    #[arg(long, value_name = "ID")]
    quota: Option<String>,
    /// Number of copies, 3 to 5. Each is stored by a different organisation.
    #[arg(long, default_value_t = COPIES_MIN)]
    copies: u32,
    /// Countries in which providers may store it, such as `de,fr`. Default: any.
    #[arg(long, value_delimiter = ',', value_parser = spelt::<Country>)]
    country: Vec<Country>,
    /// Highest price per MiB and day, in minor units of CARE. Default: any.
    #[arg(long, value_name = "PRICE")]
    max_price: Option<u64>,
}

#[derive(Debug, Args)]
pub(super) struct Remove {
    /// The id of the record or of its placement, or a unique prefix of it.
    id: String,
}

pub(super) async fn place(me: &Acting, step: Place) -> Outcome<()> {
    let record = meant(
        Sought::new("record of yours", "record list"),
        records(me).await?,
        |it| it.id.to_string(),
        Some(&step.record),
    )
    .map_err(|it| it.hint("`carecord record list` shows your records"))?;
    let quota = quotas::running(me, step.quota.as_deref()).await?;
    let new = NewObject {
        copies: step.copies,
        residency: step.country,
        price_max: step.max_price,
        ..Box::pin(me.ask(async |it| it.placement(&record, &quota.id).await)).await?
    };
    let object = place_once(me, &new).await?;
    if let Err(failure) =
        Box::pin(me.ask(async |it| it.deliver_copies(&record, &object).await)).await
    {
        let cause = failure.cause();
        me.output.warning(&format!("a provider has no copy yet, and gets it later: {cause}"));
    }
    print(me, &[object], &[record]);
    Ok(())
}

async fn place_once(me: &Acting, new: &NewObject) -> Outcome<Object> {
    match objects(me).await?.into_iter().find(|it| it.placed.cid == new.cid) {
        Some(it) if it.placed == (NewObject { id: it.placed.id.clone(), ..new.clone() }) => Ok(it),
        Some(it) => Err(Failure::new(
            Code::Argument,
            "the record is already placed, under another quota or on other terms",
        )
        .hint(format!("run `carecord storage remove {}` first", it.placed.id))),
        None => me.change(async |it| it.place(new).await).await.map_err(|it| match it.is(FUNDS) {
            true => it.hint("buy a quota with a larger deposit or fewer days, or set --max-price"),
            false => it,
        }),
    }
}

pub(super) async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    print(me, &objects(me).await?, &records(me).await?);
    Ok(())
}

pub(super) async fn remove(me: &Acting, Remove { id }: Remove) -> Outcome<()> {
    let (objects, records) = (objects(me).await?, records(me).await?);
    let names = objects.iter().flat_map(|it| {
        record_of(it, &records).into_iter().chain([&it.placed.id]).map(|name| (name, &it.placed.id))
    });
    let (_, object) = meant(
        Sought::new("record with rented storage", "storage list"),
        names,
        |(name, _)| name.to_string(),
        Some(&id),
    )?;
    me.change(async |it| it.remove_object(object).await).await?;
    me.show("removed", &json!({"placement": object}));
    Ok(())
}

async fn objects(me: &Acting) -> Outcome<Vec<Object>> {
    me.ask(async |it| it.all_pages(calls::list_objects).await).await
}

async fn records(me: &Acting) -> Outcome<Vec<Record>> {
    Box::pin(me.ask(async |it| it.my_records().await)).await
}

/// `None` if the record was erased or has a newer version.
fn record_of<'a>(object: &Object, records: &'a [Record]) -> Option<&'a Id> {
    records.iter().find(|it| it.cid == object.placed.cid).map(|it| &it.id)
}

fn print(me: &Acting, objects: &[Object], records: &[Record]) {
    let copies = objects.iter().flat_map(|object| {
        object.replicas.iter().map(move |it| {
            json!({
                "placement": object.placed.id, "quota": object.placed.quota,
                "record": record_of(object, records), "provider": it.provider,
                "rent": it.cost, "status": it.status, "failed": it.failed,
            })
        })
    });
    let columns = [
        ("RECORD", "/record"),
        ("PROVIDER", "/provider"),
        ("DAILY RENT", "/rent"),
        ("STATE", "/status"),
        ("FAILED CHALLENGES", "/failed"),
        ("PLACEMENT", "/placement"),
    ];
    me.list("copies", &Vec::from_iter(copies), columns, "no copies are stored with a provider");
}
