//! `carecord study`: research with the consent of those whose data it uses.

mod contribution;
mod publishing;
mod sheet;

use std::io::Cursor;
use std::path::{Path, PathBuf};

use carecord_health::error as refusal;
use carecord_health::ids::Id;
use carecord_health::research::duo::{Consented, Intended};
use carecord_health::research::{Party, PartyStatus, Study as Entry, StudyStatus, tag};
use carecord_health::vocabulary::Decision;
use carecord_sdk::Error;
use carecord_sdk::health::{Person, calls};
use clap::{Args, Subcommand};

use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, By, Nothing, Sought, Thing, meant};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use publishing::{Publish, publish};
use sheet::{Sheet, has_sheet};

const DAY_S: i64 = 86_400;

/// A command of the group `study`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Study {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Publish a study (researcher). The rewards for all participants are reserved from your account.
    Publish(By<Publish>),
    /// Approve a new study, or resume a suspended one (ethics board).
    Approve(By<Described>),
    /// Reject a new study, or end a suspended one permanently (ethics board).
    Reject(By<Thing>),
    /// Suspend an approved study: nobody can join it, and researchers cannot open its contributions (ethics board).
    Suspend(By<Thing>),
    /// List all studies.
    List(By<Nothing>),
    /// Invite a patient of your hospital to a study.
    Offer(By<Offer>),
    /// List the studies to which you were invited (patient).
    Offers(By<Nothing>),
    /// Join a study: consent to the stated use of your data, and receive the reward (patient).
    Accept(By<Thing>),
    /// Decline an invitation to a study (patient).
    Decline(By<Thing>),
    /// Withdraw from a study (patient).
    Withdraw(By<Thing>),
    /// Contribute a participant's data to a study. FHIR data is de-identified on this machine first.
    Contribute(By<Contribute>),
    /// Reclaim the unearned rewards of a study that has ended or was rejected (researcher).
    Settle(By<Thing>),
    /// List the contributions of a study's current participants (researcher).
    Collect(By<Thing>),
}

#[derive(Debug, Args)]
pub(super) struct Described {
    #[command(flatten)]
    study: Thing,
    /// The study's information sheet. Required if the study was published with a title.
    #[arg(long, value_name = "FILE")]
    sheet: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(super) struct Offer {
    #[command(flatten)]
    study: Described,
    /// The patient: a user name or an id.
    #[arg(long)]
    to: String,
    /// Participant slot, counted from 0. Default: the first free slot.
    #[arg(long)]
    place: Option<u32>,
}

#[derive(Debug, Args)]
pub(super) struct Contribute {
    #[command(flatten)]
    study: Thing,
    /// The patient: a user name or an id. Default: yourself.
    #[arg(long)]
    patient: Option<String>,
    /// The patient's FHIR record, from which identifying data is removed. Any other kind of file needs --reviewed.
    #[arg(long)]
    file: PathBuf,
    /// Confirm that you have reviewed a file that is not FHIR, and that nothing in it identifies the patient.
    #[arg(long)]
    reviewed: bool,
}

// === impl Study ===

impl Study {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Publish(by) => by.act(output, publish).await,
            Command::Approve(by) => by.act(output, approve).await,
            Command::Reject(by) => by.act(output, reject).await,
            Command::Suspend(by) => by.act(output, suspend).await,
            Command::List(by) => by.act(output, list).await,
            Command::Offer(by) => by.act(output, offer).await,
            Command::Offers(by) => by.act(output, offers).await,
            Command::Accept(by) => by.act(output, accept).await,
            Command::Decline(by) => {
                let next = async |person: &Person, id: &Id| person.decline_study(id).await;
                by.act(output, answer(PartyStatus::Offered, next)).await
            }
            Command::Withdraw(by) => {
                let next = async |person: &Person, id: &Id| person.leave_study(id).await;
                by.act(output, answer(PartyStatus::Accepted, next)).await
            }
            Command::Contribute(by) => by.act(output, contribute).await,
            Command::Settle(by) => by.act(output, settle).await,
            Command::Collect(by) => by.act(output, collect).await,
        }
    }
}

async fn approve(me: &Acting, step: Described) -> Outcome<()> {
    let (study, _) = described(me, &step, StudyStatus::Proposed).await?;
    decide(me, &study.id, Decision::Permit).await
}

async fn reject(me: &Acting, thing: Thing) -> Outcome<()> {
    let study = which(me, &thing, StudyStatus::Proposed).await?;
    decide(me, &study.id, Decision::Deny).await
}

async fn suspend(me: &Acting, thing: Thing) -> Outcome<()> {
    let id = which(me, &thing, StudyStatus::Approved).await?.id;
    me.show("study", &me.change(async |it| it.call(calls::research::suspend(&id)).await).await?);
    me.note("the study is suspended, and awaits your decision: `carecord study approve` resumes it, and `carecord study reject` ends it");
    Ok(())
}

async fn decide(me: &Acting, id: &Id, decision: Decision) -> Outcome<()> {
    me.show("study", &me.change(async |person| person.decide_study(id, decision).await).await?);
    Ok(())
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let studies = me.ask(async |person| person.studies().await).await?;
    let columns = [
        ("STUDY", "/id"),
        ("STATE", "/status"),
        ("SPONSOR", "/sponsor"),
        ("USE", "/use/purpose"),
        ("REWARD", "/reward"),
        ("PLACES", "/places"),
        ("UNTIL", "/until"),
    ];
    me.list(
        "studies",
        &studies,
        columns,
        "there are no studies. A researcher adds one with `carecord study publish`",
    );
    Ok(())
}

/// The sheet is stored in the patient's chart first, so that no invitation arrives without it.
async fn offer(me: &Acting, step: Offer) -> Outcome<()> {
    let (study, sheet) = described(me, &step.study, StudyStatus::Approved).await?;
    let patient = me.id_of(&step.to)?;
    let offering = offer_place(me, &study, &patient, step.place);
    let party = match sheet {
        None => offering.await?,
        Some(sheet) => {
            let card = sheet.card()?;
            let add = async |p: &Person| {
                p.add_record_with_card(&patient, Cursor::new(sheet.bytes()), &card).await
            };
            let record = me.change(add).await?;
            me.unless_refused(&record.id, offering.await).await?
        }
    };
    me.show("offer", &party);
    Ok(())
}

/// Offers the given place, or else the first free one.
async fn offer_place(
    me: &Acting,
    study: &Entry,
    patient: &Id,
    given: Option<u32>,
) -> Outcome<Party> {
    let mut place = given.unwrap_or(0);
    loop {
        let offered = me.change(async |p| p.offer_place(&study.id, patient, place).await).await;
        let is_taken = offered
            .as_ref()
            .is_err_and(|it| it.is(refusal::TAKEN) && it.pointer() == Some("/place"));
        if !is_taken || given.is_some() || place + 1 >= study.places {
            return offered;
        }
        place += 1;
    }
}

async fn offers(me: &Acting, _: Nothing) -> Outcome<()> {
    let parts = me.ask(async |person| person.my_studies().await).await?;
    let columns = [("STUDY", "/study"), ("STATE", "/status"), ("BY", "/by"), ("UNTIL", "/until")];
    me.list("offers", &parts, columns, "there are no invitations to a study");
    Ok(())
}

/// Consents to exactly what the study states.
async fn accept(me: &Acting, thing: Thing) -> Outcome<()> {
    let id = mine(me, &thing, PartyStatus::Offered).await?.study;
    let Intended { purpose, disease, keeps } = me.ask(async |p| p.study(&id).await).await?.r#use;
    let diseases = disease.into_iter().collect();
    let terms = Consented { permission: purpose, diseases, conditions: keeps };
    let join = async |person: &Person| person.join_study(&id, terms.clone()).await;
    me.show("part", &me.change(join).await?);
    Ok(())
}

/// A patient's answer about the study that they stand in this relation to.
fn answer(
    from: PartyStatus,
    next: impl AsyncFn(&Person, &Id) -> Result<Party, Error>,
) -> impl AsyncFnOnce(&Acting, Thing) -> Outcome<()> {
    async move |me: &Acting, thing: Thing| {
        let part = mine(me, &thing, from).await?;
        let part = me.change(async |person| next(person, &part.study).await).await?;
        me.show("part", &part);
        Ok(())
    }
}

async fn contribute(me: &Acting, step: Contribute) -> Outcome<()> {
    let study = which(me, &step.study, StudyStatus::Approved).await?;
    let patient = match &step.patient {
        Some(name) => me.id_of(name)?,
        None => me.own_id().clone(),
    };
    let whose = (&study.id, &patient);
    let content = contribution::content(me, whose, &step.file, step.reviewed)?;
    let tags = [tag(&study.id)];
    let record = me.change(async |p| p.add_tagged_record(&patient, &content, &tags).await).await?;
    let given = me.change(async |person| person.contribute(&study.id, &record.id).await).await;
    me.show("contribution", &me.unless_refused(&record.id, given).await?);
    Ok(())
}

async fn collect(me: &Acting, thing: Thing) -> Outcome<()> {
    let study = which(me, &thing, StudyStatus::Approved).await?;
    let given = me.ask(async |person| person.collect(&study.id).await).await?;
    let columns = [("RECORD", "/record"), ("OF", "/patient"), ("WHEN", "/at")];
    me.list("contributions", &given, columns, "this study has no contributions");
    me.note("`carecord record open --purpose HRESCH RECORD` opens one");
    Ok(())
}

async fn settle(me: &Acting, thing: Thing) -> Outcome<()> {
    let now = now_unix_s();
    let studies = me.ask(async |person| person.studies().await).await?;
    let over = studies.into_iter().filter(|study| {
        let unsettled = study.status != StudyStatus::Settled;
        let is_over = study.status == StudyStatus::Rejected || now >= study.until;
        study.researcher == *me.own_id() && unsettled && is_over
    });
    let study = meant(
        Sought::new("unsettled study of yours that is over", "study list"),
        over,
        |it| it.id.to_string(),
        thing.id.as_deref(),
    )?;
    me.show("study", &me.change(async |person| person.settle_study(&study.id).await).await?);
    Ok(())
}

async fn which(me: &Acting, thing: &Thing, status: StudyStatus) -> Outcome<Entry> {
    let studies = me.ask(async |person| person.studies().await).await?;
    let (fit, others): (Vec<_>, _) = studies.into_iter().partition(|study| study.status == status);
    let what = format!("study in the state {}", status.as_str());
    let sought = Sought::new(&what, "study list");
    let find =
        |among: Vec<Entry>| meant(sought, among, |it| it.id.to_string(), thing.id.as_deref());
    find(fit).map_err(|failure| match find(others).map(|it| it.status) {
        _ if failure.specific_code().is_none() => failure,
        Ok(StudyStatus::Proposed) => {
            failure.hint("the study is new or suspended, and awaits its ethics board")
        }
        Ok(StudyStatus::Approved) => {
            failure.hint("the study is approved. To end it, first run `carecord study suspend`")
        }
        Ok(StudyStatus::Rejected | StudyStatus::Settled) => failure.hint("the study has ended"),
        Err(_) => failure,
    })
}

/// The study that is meant, and its sheet as checked against the ledger.
async fn described(
    me: &Acting,
    step: &Described,
    status: StudyStatus,
) -> Outcome<(Entry, Option<Sheet>)> {
    let sheet = step.sheet.as_deref().map(Sheet::read).transpose()?;
    let study = which(me, &step.study, status).await?;
    let expected = has_sheet(&study).then(|| study.protocol.clone());
    if sheet.as_ref().map(Sheet::commitment) == expected {
        return Ok((study, sheet));
    }
    let cause = match sheet {
        Some(_) => "the information sheet was changed, or belongs to another study",
        None => "this step needs the study's information sheet",
    };
    Err(Failure::new(Code::Argument, cause).hint("give the researcher's file with `--sheet FILE`"))
}

async fn mine(me: &Acting, thing: &Thing, status: PartyStatus) -> Outcome<Party> {
    let parts = me.ask(async |person| person.my_studies().await).await?;
    let fit = parts.into_iter().filter(|part| part.status == status);
    let what = format!("study invitation in the state {}", status.as_str());
    meant(
        Sought::new(&what, "study offers"),
        fit,
        |part| part.study.to_string(),
        thing.id.as_deref(),
    )
}

fn read(path: &Path) -> Outcome<Vec<u8>> {
    crate::state::read_file(path)
}
