//! `carecord emergency`: reading without the patient's consent, in everyone's sight.

mod uses;

use std::path::PathBuf;

use carecord_health::consent::{EmergencyMode, EmergencyPreset, Outcome as Verdict};
use carecord_health::error as refusal;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, approve_emergency, calls, name_emergency};
use clap::{Args, Subcommand};
use serde_json::json;

use crate::acting::whole_id;
use crate::clock::moment;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, By, Nothing, Sought, Thing, spelt};
use crate::error::{Failure, Outcome};
use crate::homes::across;
use crate::output::Output;

/// A command of the group `emergency`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Emergency {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Designate a practitioner for break-glass access (registrar). A second organisation approves by running the
    /// same command.
    Name(By<Named>),
    /// Declare an emergency and get access to a patient's records for four hours (designated practitioner). Allowed
    /// three times a day.
    Declare(By<Declared>),
    /// Open a record under a declared emergency. Two organisations release their key shares.
    Open(By<Opened>),
    /// Record whether a break-glass access was justified (auditor).
    ///
    /// The auditor belongs to the patient's organisation. If that is also the practitioner's, the auditor belongs to
    /// the organisation that approved the designation.
    Review(By<Reviewed>),
    /// List the emergencies that await review (auditor or records officer).
    Pending(By<Nothing>),
    /// List when a practitioner used break-glass access in the last seven days, on all channels (auditor).
    Uses(By<Named>),
    /// End a practitioner's running emergencies, and their designation for break-glass access (registrar of either organisation that gave it).
    End(By<Named>),
    /// Forbid break-glass access to your records, and delete their emergency key shares (patient).
    Forbid(By<Nothing>),
    /// Allow break-glass access to all your records again (patient).
    Allow(By<Nothing>),
}

#[derive(Debug, Args)]
pub(super) struct Named {
    /// The practitioner: a user name or an id.
    practitioner: String,
}

#[derive(Debug, Args)]
pub(super) struct Declared {
    /// The patient: a user name or an id.
    #[arg(long, alias = "of")]
    patient: String,
    /// Reason for the access. The ledger stores only a salted hash of it.
    reason: String,
    /// Limit access to the emergency summary that the patient prepared.
    #[arg(long)]
    summary: bool,
}

#[derive(Debug, Args)]
pub(super) struct Opened {
    #[command(flatten)]
    record: Thing,
    /// Open only a record of this patient. Needed if two channels have a record with this id.
    #[arg(long)]
    patient: Option<String>,
    /// File to write the record to. It is replaced if it exists.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Reviewed {
    /// Id of the emergency, or its first characters, as `emergency pending` shows it.
    emergency: String,
    /// Result of the review.
    #[arg(value_parser = spelt::<Verdict>)]
    verdict: Verdict,
}

// === impl Emergency ===

impl Emergency {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Name(by) => by.administer(output, name).await,
            Command::Declare(by) => by.act(output, declare).await,
            Command::Open(by) => by.act(output, open).await,
            Command::Review(by) => by.act(output, review).await,
            Command::Pending(by) => by.act(output, pending).await,
            Command::Uses(by) => by.act(output, uses::list).await,
            Command::End(by) => by.administer(output, end).await,
            Command::Forbid(by) => by.act(output, forbid).await,
            Command::Allow(by) => by.act(output, allow).await,
        }
    }
}

/// Which of both steps it is follows from whose administrator the caller is.
async fn name(me: &Acting, step: Named) -> Outcome<()> {
    let who = me.id_of(&step.practitioner)?;
    let role = match me.administer(async |admin| name_emergency(admin, &who).await).await {
        Err(refused) if refused.is(refusal::FOREIGN) => {
            let approved = me.administer(async |admin| approve_emergency(admin, &who).await).await;
            approved.map_err(|refused| match refused.is(refusal::ABSENT) {
                true => {
                    refused.hint("the practitioner's own organisation must designate them first")
                }
                false => refused,
            })?
        }
        other => other?,
    };
    me.show("emergency", &role);
    if role.approved_by.is_none() {
        me.note("a registrar of a second organisation must run the same command");
    }
    Ok(())
}

async fn declare(me: &Acting, step: Declared) -> Outcome<()> {
    let of = me.id_of(&step.patient)?;
    if step.reason.trim().is_empty() {
        return Err(Failure::new(
            Code::Argument,
            "the reason is empty, but an auditor needs it for the review",
        ));
    }
    let me = &me.for_patient(&of).await?;
    let now = now_unix_s();
    let grants = me.ask(async |person| person.grants_for_me().await).await?;
    let holds = grants.iter().find(|grant| {
        let emergency = grant.purposes == [Purpose::EmergencyTreatment] && grant.revoked.is_none();
        grant.patient == of && emergency && grant.until > now
    });
    if let Some(grant) = holds {
        let cause = format!(
            "you already have emergency access to this patient's records until {}",
            moment(grant.until)
        );
        return Err(Failure::new(Code::Argument, cause)
            .hint("open a record with `carecord emergency open`"));
    }
    let (reason, full) = (&step.reason, !step.summary);
    let broken = me.change(async |person| person.break_glass(&of, reason, full).await).await?;
    me.show("emergency", &json!({"grant": broken.grant, "salt": broken.salt}));
    me.note("this is in the patient's audit log; an auditor will ask for the reason and the salt");
    me.note("next, list the records with `carecord record list --purpose ETREAT`, and read one with `carecord emergency open ID --out FILE`");
    Ok(())
}

async fn open(me: &Acting, step: Opened) -> Outcome<()> {
    let purpose = Purpose::EmergencyTreatment;
    let patient = step.patient.as_ref().map(|name| me.id_of(name)).transpose()?;
    let is_meant = |owner: &Id| patient.as_ref().is_none_or(|it| it == owner);
    let me = &match &patient {
        Some(patient) => me.for_patient(patient).await?,
        None => me.clone(),
    };
    // A full id goes straight to the ledger, which logs a refusal too.
    let given = step.record.id.as_deref();
    let record = match given.and_then(Id::new) {
        Some(id) => id,
        None => {
            let records = async |person: &Person| person.records_for_me(purpose).await;
            me.select(
                (
                    Sought::new(
                        "record that a running emergency opens to you",
                        "record list --purpose ETREAT",
                    ),
                    given,
                ),
                records,
                |it| is_meant(&it.owner).then(|| it.id.clone()),
            )
            .await?
            .1
            .id
        }
    };
    super::destination::check(&step.out)?;
    let opened = me.change(async |person| person.open_in_emergency(&record).await).await?;
    if !is_meant(&opened.record.owner) {
        return Err(Failure::new(Code::Argument, "this record belongs to another patient"));
    }
    std::fs::write(&step.out, &opened.content).map_err(|error| Failure::file(&step.out, &error))?;
    me.show("access", &json!({"record": record, "txId": opened.tx_id, "out": step.out}));
    Ok(())
}

async fn review(me: &Acting, step: Reviewed) -> Outcome<()> {
    let Reviewed { emergency, verdict } = step;
    let sought = Sought::new("emergency access that awaits review", "emergency pending");
    let pending = async |person: &Person| person.all_pages(calls::consent::awaiting_review).await;
    let ids = async || me.ids_across_homes(pending, |pending| pending.id).await;
    let emergency = whole_id(sought, &emergency, ids).await?;
    let reviewed = me.change(async |it| it.review_emergency(&emergency, verdict).await).await?;
    me.show("emergency", &reviewed);
    uses::warn_reviewer(me, &reviewed.by).await;
    Ok(())
}

async fn pending(me: &Acting, _: Nothing) -> Outcome<()> {
    let (mut all, complete) =
        across(&me.person, async |it| it.all_pages(calls::consent::awaiting_review).await).await?;
    all.sort_by_key(|it| it.at);
    me.list_partial(
        "emergencies",
        (&all, complete),
        [("EMERGENCY", "/id"), ("WHEN", "/at"), ("CLINICIAN", "/by"), ("PATIENT", "/patient")],
        "no emergency access is waiting for your review",
    )
}

/// Reminds an auditor beside another command, which does not fail because of it.
pub(super) async fn warn_of_pending(auditor: &carecord_sdk::health::Person, output: Output) {
    let found =
        across(auditor, async |it| it.all_pages(calls::consent::awaiting_review).await).await;
    if let Ok(count @ 1..) = found.map(|(all, _)| all.len()) {
        output.warning(&format!(
            "emergency accesses that await review: {count}. See `carecord emergency pending`"
        ));
    }
}

async fn end(me: &Acting, step: Named) -> Outcome<()> {
    let who = me.id_of(&step.practitioner)?;
    me.administer(async |admin| calls::identity::end_emergency(&who).send(admin).await).await?;
    me.show("ended", &who);
    me.note("their running emergencies have ended. Both registrars must authorise them again");
    Ok(())
}

async fn forbid(me: &Acting, _: Nothing) -> Outcome<()> {
    set_mode(me, EmergencyMode::Forbid).await?;
    me.note("without a grant, no doctor can now read your records, even if you are unconscious");
    me.note("if you lose your keys, a recovery cannot bring back records that are not in a hospital's custody, such as those that you stored yourself");
    Ok(())
}

async fn allow(me: &Acting, _: Nothing) -> Outcome<()> {
    set_mode(me, EmergencyMode::Allow).await
}

/// Keeps the tags of the patient's emergency summary.
async fn set_mode(me: &Acting, mode: EmergencyMode) -> Outcome<()> {
    let earlier = me.ask(async |person| person.permissions().await).await?.emergency;
    let preset = EmergencyPreset { mode, ..earlier };
    me.change(async |person| person.set_emergency(&preset).await).await?;
    me.show("emergency", &preset);
    Ok(())
}
