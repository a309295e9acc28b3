//! Long-running SDK clients, made before the first home channel opens, that never name a channel.

use std::collections::BTreeSet;
use std::io::Cursor;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose::Treatment;
use carecord_sdk::Error;
use carecord_sdk::health::{Batch, Person, Upload, calls, random_id};

use super::scenario::Scenario;
use crate::checks::privacy::town::{Town, topology};
use crate::trial::CHANNEL;
use crate::{Context, Finding};

pub(in crate::checks::privacy) async fn routing(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C", "D"], &[], &["orderer1"]);
    let mut scenario = Scenario::new(Town::of(context, "home-routing", &topology).await?)?;
    scenario.play("identity register doctor-D").await?;
    add_patient(&mut scenario, "old", "A").await?;
    let (lister, reader) = (doctor(&scenario).await?, doctor(&scenario).await?);
    scenario.play("home create A --witness B,C").await?;
    let id = add_patient(&mut scenario, "ann", "A").await?;
    expect(
        "a list includes the first home",
        ask(|| lister.records_for_me(Treatment)).await?.len() == 4,
    )?;
    ask(|| reader.open_record(&id, Treatment)).await?;
    scenario.play("home create B --witness C,D").await?;
    add_patient(&mut scenario, "bob", "B").await?;

    let records = ask(|| lister.records_for_me(Treatment)).await?;
    expect("a list includes the second home", records.len() == 6)?;
    expect("single pages give the same list", ask(|| page_by_page(&lister)).await? == records)?;
    read_all(&reader, &records).await?;
    copied_record(&mut scenario, &id).await?;
    ambiguous_id(&mut scenario, &id).await?;
    scenario.town.trial.kill(&["a", "b", "c"]).await?;
    without_home_a(&lister, &records[0]).await?;
    Ok(Finding::new(
        "6 records on 3 channels listed, paged and opened; a duplicate id is refused; a silent home is named".to_owned(),
        true,
    ))
}

/// A client that has seen a network without home channels.
async fn doctor(scenario: &Scenario) -> Outcome<Person> {
    let doctor = person(scenario, "doctor-D")?;
    expect("there is no home yet", ask(|| doctor.homes()).await?.is_empty()).map(|()| doctor)
}

/// Adds a patient with two records that the doctor may read, and returns one of them.
async fn add_patient(scenario: &mut Scenario, name: &str, hospital: &str) -> Outcome<Id> {
    let id = random_id().map_err(|error| from_sdk(&error))?;
    let lines = format!(
        "identity register {name} --organisation {hospital} --role patient
        record add note.txt --title First --id {id} --as {name}
        record add note.txt --title Second --as {name}
        consent grant --to doctor-D --as {name}"
    );
    scenario.play(&lines).await.map(|()| id)
}

async fn page_by_page(doctor: &Person) -> Result<Vec<Record>, Error> {
    let (mut all, mut after) = (Vec::new(), String::new());
    loop {
        let page = doctor.call(calls::records::list_for_me(&Treatment, &after, 1)).await?;
        all.extend(page.items);
        after = page.next;
        if after.is_empty() {
            return Ok(all);
        }
    }
}

async fn read_all(doctor: &Person, records: &[Record]) -> Outcome<()> {
    let mut channels = BTreeSet::new();
    for batch in Batch::all(records) {
        let opened = ask(|| doctor.open_batch(&batch, Treatment)).await?;
        let is_note = |content: &[u8]| content.ends_with(b"penicillin");
        expect(
            "a batch opens",
            opened.iter().flatten().filter(|it| is_note(&it.opened.content)).count() == 2,
        )?;
        let there = ask(|| doctor.for_patient(&batch.records()[0].owner)).await?;
        channels.insert(there.channel_name().to_owned());
    }
    expect("the patients are on three channels", channels.len() == 3)?;
    expect(
        "every title is read",
        ask(|| doctor.cards(records, Treatment)).await?.len() == records.len(),
    )?;
    let sources = ask(|| doctor.event_sources()).await?;
    for source in &sources {
        ask(|| source.chaincode_events(carecord_health::NAME, Default::default()))
            .await
            .map(drop)?;
    }
    expect("events come from the main channel and the witnessed home", sources.len() == 2)
}

/// B is a witness of A. An author does not pass on the key of a record at B that has the id of a record at A.
async fn copied_record(scenario: &mut Scenario, id: &Id) -> Outcome<()> {
    let lines = format!(
        "identity register doctor-B
        consent grant --to doctor-B --as bob
        record add note.txt --patient bob --as doctor-B => OWN=/record/id
        key rewrap --as doctor-B => +$OWN
        record add note.txt --id {id} --patient bob --as doctor-B => {}",
        Code::Argument.text()
    );
    scenario.play(&lines).await?;
    scenario.town.trial.reopen()?;
    let (author, bob) = (person(scenario, "doctor-B")?, person(scenario, "bob")?);
    let upload = Upload::with_id(id.clone()).map_err(|error| from_sdk(&error))?;
    ask(|| author.store_record(&upload, bob.id(), Cursor::new("duplicate"), &[], None)).await?;
    scenario.play(&format!("key rewrap --as doctor-B => {}", Code::Vault.text())).await
}

/// Ann and Bob have a record with the same id. Nobody gets the one in place of the other.
async fn ambiguous_id(scenario: &mut Scenario, id: &Id) -> Outcome<()> {
    let doctor = person(scenario, "doctor-D")?;
    let records = ask(|| doctor.records_for_me(Treatment)).await?;
    let opened = Box::pin(doctor.open_record(id, Treatment)).await;
    expect("the id alone is refused", opened.is_err_and(|it| it.is_ambiguous_id()))?;
    let cards = ask(|| doctor.cards(&records, Treatment)).await?;
    expect("the id has no title", !cards.contains_key(id))?;
    let lines = format!(
        "record open {id} --as doctor-D => {}
        record open {id} --patient ann --as doctor-D => +penicillin
        record open {id} --patient bob --as doctor-D => +duplicate
        record search duplicate --all-patients --as doctor-D => +{id}
        record open {id} --as ann => +penicillin",
        Code::Argument.text()
    );
    scenario.play(&lines).await
}

fn person(scenario: &Scenario, name: &str) -> Outcome<Person> {
    let session = scenario.town.trial.session();
    session.person(session.file().user(name)?, CHANNEL)
}

async fn without_home_a(doctor: &Person, on_main: &Record) -> Outcome<()> {
    let names_a =
        |error: Error| error.missing_homes().iter().map(|it| it.msp_id.as_str()).eq(["AMSP"]);
    expect("a whole list fails", doctor.grants_for_me().await.is_err_and(names_a))?;
    expect("paging fails", page_by_page(doctor).await.is_err_and(names_a))?;
    let unknown = doctor.may_open(&on_main.data_key, Treatment).await;
    expect("an id that was not found is not reported as absent", unknown.is_err_and(names_a))?;
    let rest = ask(|| doctor.across(|it| async move { it.grants_for_me().await })).await?;
    expect("the rest is returned", rest.items.len() == 2 && rest.check().is_err_and(names_a))
}

async fn ask<T, F: Future<Output = Result<T, Error>>>(call: impl Fn() -> F) -> Outcome<T> {
    retry(call).await.map_err(|error| from_sdk(&error))
}

fn expect(what: &str, holds: bool) -> Outcome<()> {
    holds.then_some(()).ok_or_else(|| Failure::new(Code::Short, format!("expected: {what}")))
}
