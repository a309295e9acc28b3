//! `carecord approval`: the queue of requests that need two parties (decision 110).

mod describing;
pub(super) mod proposing;

use std::path::PathBuf;

use carecord_health::approval::{ApprovalKind, ApprovalRequest};
use carecord_health::approvals::QueuedRequest;
use carecord_health::error::PERSON;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::{Evidence, calls};
use clap::{Args, Subcommand};
use serde_json::json;

use self::describing::{describe, state, title};
use super::acting::{Acting, By, Nothing, Sought, Thing, meant};
use super::key::reclaim;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::homes::across;
use crate::output::Output;
use crate::state::replace_secret;

/// A command of the group `approval`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Approval {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the requests that you can sign, have signed, or are concerned in.
    List(By<Nothing>),
    /// Show a request with its people, its signatures, and what it will override.
    Show(By<Shown>),
    /// Sign a request that waits for you.
    Sign(By<Named>),
    /// Cancel a request of your organisation's, or decline one that you are asked to sign.
    Cancel(By<Named>),
    /// Stop a request about you or your ward, so that it must be proposed and signed again (patient).
    Object(By<Named>),
}

#[derive(Debug, Args)]
struct Named {
    /// Id of the request, or a unique prefix of it.
    id: String,
}

#[derive(Debug, Args)]
struct Shown {
    #[command(flatten)]
    request: Thing,
    /// Save the request's document to this file, which is not encrypted.
    #[arg(long, value_name = "FILE")]
    document: Option<PathBuf>,
}

impl Approval {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::List(by) => by.administer(output, list).await,
            Command::Show(by) => by.administer(output, show).await,
            Command::Sign(by) => Box::pin(by.administer(output, sign)).await,
            Command::Cancel(by) => by.administer(output, cancel).await,
            Command::Object(by) => by.administer(output, object).await,
        }
    }
}

/// The caller's queue on all channels and circles. The second value fails if a channel did not answer.
async fn queue(me: &Acting) -> Outcome<(Vec<(QueuedRequest, Acting)>, Outcome<()>)> {
    let (listed, mut complete) =
        across(&me.person, async |person| person.all_pages(calls::approvals::list).await).await?;
    let mut all = Vec::from_iter(listed.into_iter().map(|queued| (queued, me.clone())));
    // A circle has requests only about withdrawals and holds, which a hospital's staff sign.
    if me.user.role.as_deref() != Some(Role::Patient.as_str()) {
        for circle in me.with_all_circles()?.into_iter().skip(1) {
            match circle.ask(async |person| person.all_pages(calls::approvals::list).await).await {
                // The caller has not been entered in this circle.
                Err(failure) if failure.is(PERSON) => {}
                Err(failure) => complete = complete.and(Err(failure)),
                Ok(listed) => all.extend(listed.into_iter().map(|queued| (queued, circle.clone()))),
            }
        }
    }
    all.sort_by_key(|(queued, _)| queued.request.opened);
    Ok((all, complete))
}

/// A request with what it overrides, and the caller on its channel.
async fn find(me: &Acting, given: Option<&str>) -> Outcome<(QueuedRequest, Acting)> {
    let (all, complete) = queue(me).await?;
    let sought = Sought::new("request in your queue", "approval list");
    let found = meant(sought, all, |(queued, _)| queued.request.id.to_string(), given);
    let (listed, there) = found.or_else(|failure| complete.and(Err(failure)))?;
    Ok((with_overrides(&there, &listed.request).await?, there))
}

async fn with_overrides(me: &Acting, request: &ApprovalRequest) -> Outcome<QueuedRequest> {
    let get = || calls::approvals::get(&request.id, request.patient.as_ref());
    me.ask(async |person| person.call(get()).await).await
}

/// The attachment. Where the caller cannot read it, a warning says so.
async fn evidence(me: &Acting, request: &ApprovalRequest) -> Evidence {
    let is_patient = me.user.role.as_deref() == Some(Role::Patient.as_str());
    if (is_patient && !request.is_guardianship_of(me.own_id())) || request.status.is_over() {
        return Evidence::default();
    }
    match me.ask(async |person| person.evidence_of(request).await).await {
        Ok(evidence) => evidence.unwrap_or_default(),
        Err(failure) => {
            me.output.warning(&format!(
                "the request's document and names cannot be read: {}. Only the proposing organisation and the one that it has asked may read them",
                failure.cause()
            ));
            Evidence::default()
        }
    }
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let (all, complete) = queue(me).await?;
    let row = |(queued, _): &(QueuedRequest, Acting)| {
        let mut row = json!(queued);
        row["title"] = title(queued.request.kind).into();
        row["state"] = state(queued, &me.session.names()).into();
        row
    };
    let columns = [
        ("REQUEST", "/request/id"),
        ("ACT", "/title"),
        ("PATIENT", "/request/patient"),
        ("CONCERNS", "/request/person"),
        ("FROM", "/request/proposer"),
        ("OPENED", "/request/opened"),
        ("STATE", "/state"),
    ];
    let rows = Vec::from_iter(all.iter().map(row));
    me.list_partial(
        "approvals",
        (&rows, complete),
        columns,
        "no request waits for you or concerns you",
    )
}

async fn show(me: &Acting, step: Shown) -> Outcome<()> {
    let (queued, there) = find(me, step.request.id.as_deref()).await?;
    let evidence = evidence(&there, &queued.request).await;
    if let Some(path) = &step.document {
        if evidence.file_name.is_none() {
            let failure =
                Failure::new(Code::Argument, "the request has no document that you can read");
            return Err(
                failure.hint("ask the proposer to cancel it, and to propose it with --approver")
            );
        }
        super::destination::check(path)?;
        replace_secret(path, &evidence.document)?;
    }
    let value = json!({"schema": "carecord.approval/v1", "approval": queued, "evidence": evidence});
    let names = me.session.names();
    me.output.result(&value, || describe(&queued, &evidence, Some(state(&queued, &names)), names));
    Ok(())
}

async fn sign(me: &Acting, step: Named) -> Outcome<()> {
    let (queued, there) = find(me, Some(&step.id)).await?;
    let request = &queued.request;
    let evidence = evidence(&there, request).await;
    me.note(&describe(&queued, &evidence, None, me.session.names()));
    let is_done = there.change(async |person| person.sign_approval(request).await).await?;
    let is_accepted =
        request.kind == ApprovalKind::Guardian && request.person.as_ref() == Some(me.own_id());
    if let Some(ward) = request.patient.as_ref().filter(|_| is_accepted) {
        let unfinished = "the guardianship is accepted. Run `carecord guardian accept` to fetch the keys of earlier records";
        reclaim(me, ward, unfinished).await?;
    }
    let value = json!({"schema": "carecord.signed/v1", "request": request.id, "done": is_done});
    me.output.result(&value, || format!("request {} is signed", request.id));
    if let Some(next) = describing::next_step(request.kind).filter(|_| !is_accepted) {
        me.note(next);
    }
    Ok(())
}

async fn cancel(me: &Acting, step: Named) -> Outcome<()> {
    let (QueuedRequest { request, .. }, there) = find(me, Some(&step.id)).await?;
    there.change(async |person| person.cancel_approval(&request).await).await?;
    let value = json!({"schema": "carecord.cancelled/v1", "request": request.id});
    me.output.result(&value, || format!("request {} is cancelled", request.id));
    if request.kind == ApprovalKind::Hold {
        me.note("the hold stays unconfirmed, and ends after its 14 days. The organisation that began it can end it now with `carecord office release`");
    }
    Ok(())
}

async fn object(me: &Acting, step: Named) -> Outcome<()> {
    let (QueuedRequest { request, .. }, there) = find(me, Some(&step.id)).await?;
    there
        .change(async |person| {
            person.call(calls::approvals::object(&request.id, request.patient.as_ref())).await
        })
        .await?;
    let value = json!({"schema": "carecord.objected/v1", "request": request.id});
    me.output.result(&value, || format!("request {} is stopped", request.id));
    me.note("if it is proposed again, its signers will see that you objected");
    Ok(())
}
