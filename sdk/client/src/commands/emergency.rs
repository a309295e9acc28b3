//! `carecord emergency`: reading without the patient's consent, in everyone's sight.

use std::path::PathBuf;

use carecord_health::consent::Outcome as Verdict;
use carecord_health::error as refusal;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, approve_emergency, calls, name_emergency};
use clap::{Args, Subcommand};
use serde_json::json;

use crate::clock::moment;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, By, Thing, spelt};
use crate::error::{Failure, Outcome};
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
    /// Designate a practitioner for break-glass access (administrator). A second organisation approves by running the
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
}

#[derive(Debug, Args)]
pub(super) struct Named {
    /// The practitioner: a user name or an id.
    practitioner: String,
}

#[derive(Debug, Args)]
pub(super) struct Declared {
    /// The patient: a user name or an id.
    #[arg(long)]
    of: String,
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
    /// File to write the record to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Reviewed {
    /// Id of the emergency, as `emergency declare` printed it.
    #[arg(value_parser = spelt::<Id>)]
    emergency: Id,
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
        me.note("an administrator of a second organisation must run the same command");
    }
    Ok(())
}

async fn declare(me: &Acting, step: Declared) -> Outcome<()> {
    let of = me.id_of(&step.of)?;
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
    Ok(())
}

async fn open(me: &Acting, step: Opened) -> Outcome<()> {
    let purpose = Purpose::EmergencyTreatment;
    // A full id goes straight to the ledger, which logs a refusal too.
    let given = step.record.id.as_deref();
    let record = match given.and_then(Id::new) {
        Some(id) => id,
        None => {
            let records = async |person: &Person| person.records_for_me(purpose).await;
            me.select(("record", given), records, |it| Some(it.id.clone())).await?.1.id
        }
    };
    let me = me.for_record(&record).await?;
    let opened = me.change(async |person| person.open_in_emergency(&record).await).await?;
    std::fs::write(&step.out, &opened.content).map_err(|error| Failure::file(&step.out, &error))?;
    me.show("access", &json!({"record": record, "txId": opened.tx_id, "out": step.out}));
    Ok(())
}

async fn review(me: &Acting, step: Reviewed) -> Outcome<()> {
    let Reviewed { emergency, verdict } = step;
    let me = with_emergency(me, &emergency).await?;
    let reviewed = me.change(async |it| it.review_emergency(&emergency, verdict).await).await?;
    me.show("emergency", &reviewed);
    if verdict == Verdict::Unjustified && carecord_health::home::parent(&me.channel).is_some() {
        me.output.warning("the practitioner's designation has ended on this home channel only. Ask their organisation to call identity:EndEmergency on the main channel");
    }
    Ok(())
}

/// The auditor on the channel that has an emergency.
async fn with_emergency(me: &Acting, id: &Id) -> Outcome<Acting> {
    let (me, homes) = me.and_homes().await?;
    let has_it = async |person: &Person| match person.call(calls::consent::get_emergency(id)).await
    {
        Err(error) if error.is_refused(refusal::ABSENT.id) => Ok(false),
        found => found.map(|_| true),
    };
    if homes.is_empty() || me.ask(&has_it).await? {
        return Ok(me);
    }
    let found = homes.find(&has_it).await?;
    Ok(me.through(found.unwrap_or(&me.person)))
}
