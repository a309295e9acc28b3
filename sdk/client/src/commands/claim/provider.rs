//! The hospital's side, and the patient's.

use std::cell::Cell;
use std::path::PathBuf;

use carecord_health::calendar;
use carecord_health::claims::Claim;
use carecord_health::claims::terms::tag;
use carecord_health::error as refusal;
use carecord_health::ids::Commitment;
use carecord_health::vocabulary::ClaimStatus;
use carecord_proto::hash::sha256;
use carecord_sdk::Error;
use carecord_sdk::fhir::claim::{Filed, Invoice, Tariff, Use};
use carecord_sdk::health::claims::{Asked, Insurance, Membership};
use carecord_sdk::health::{Person, random_id};
use clap::Args;
use serde_json::json;

use super::Witnesses;
use super::papers::{AskedPaper, PlanPaper};
use super::tray::{Member, Tray};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, Thing, meant};
use crate::commands::fhir::document;
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;

#[derive(Debug, Args)]
pub(in crate::commands) struct Submit {
    /// FHIR R4 file with claims: a bundle, a single resource or NDJSON.
    bundle: PathBuf,
    #[command(flatten)]
    member: Member,
    /// Approved prior-authorisation request, written by `claim ask`. Repeatable.
    #[arg(long = "authorised", value_name = "FILE")]
    authorised: Vec<PathBuf>,
    #[command(flatten)]
    witnesses: Witnesses,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Appeal {
    #[command(flatten)]
    claim: Thing,
    /// File with the reason for the appeal. Only its hash is published, so send the file to the insurer separately.
    #[arg(long, value_name = "FILE")]
    because: PathBuf,
    #[command(flatten)]
    witnesses: Witnesses,
}

pub(super) async fn submit(me: &Acting, step: Submit) -> Outcome<()> {
    let document = document(&step.bundle)?;
    let (paper, there) = PlanPaper::at_hospital(&step.member.plan, me).await?;
    let me = &step.witnesses.of(&there)?;
    let (insurance, tariff) = (paper.insurance()?, paper.tariff()?);
    let member = paper.membership(&me.id_of(&step.member.patient)?)?;
    let mut authorised = Vec::new();
    for path in &step.authorised {
        authorised.extend(AskedPaper::read(path)?.into_iter().map(|paper| paper.asked));
    }
    // Before anything is stored in the patient's chart.
    me.ask(async |person| person.check_eligibility(&member.enrolment.id).await).await?;
    let (mut tray, mut claims) = (Tray::new(me, &step.bundle), Vec::new());
    for filed in tray.sort(&document, &step.member, Use::Payment)? {
        let Ok(invoice) = filed.invoice(&tariff).map_err(|why| tray.unread(&filed, &why)) else {
            continue;
        };
        // Somewhere it is tomorrow already.
        if invoice.from > calendar::day(now_unix_s()) + 1 {
            let failure = Failure::new(Code::Argument, "its first day of service is in the future");
            tray.untaken(
                &filed,
                failure.hint(
                    "for a planned service, request prior authorisation with `carecord claim ask`",
                ),
            );
            continue;
        }
        match hand_in(me, (&insurance, &member), &invoice, &authorised).await {
            Err(failure) if failure.is(refusal::TAKEN) => {
                let hint = "another claim has one of its codes for the same days. Put a service that was given twice on one claim";
                tray.untaken(&filed, failure.hint(hint));
            }
            Err(failure) if failure.is(refusal::ABSENT) => {
                let place = if me.is_in_circle() { "" } else { " --no-circle" };
                let hint = format!(
                    "the patient must consent first: `carecord consent grant --to CLERK --purpose HPAYMT{place}`"
                );
                tray.untaken(&filed, failure.hint(hint));
            }
            Err(failure) if failure.is_refusal() => tray.untaken(&filed, failure),
            claim => {
                let mut claim = json!(claim?);
                claim["filed"] = filed.name().into();
                claims.push(claim);
                warn_of_unauthorised(me, &filed, &tariff, &authorised);
            }
        }
    }
    if !claims.is_empty() {
        let columns = [
            ("CLAIM", "/id"),
            ("STATE", "/status"),
            ("RECORD", "/record"),
            ("IN THE FILE", "/filed"),
        ];
        me.list_beside("claims", &claims, columns, tray.json());
    }
    tray.close(claims.len())
}

fn warn_of_unauthorised(me: &Acting, filed: &Filed<'_>, tariff: &Tariff, authorised: &[Asked]) {
    let is_asked =
        |code: &String| authorised.iter().any(|it| it.service.tag == tag(&tariff.tag_key, code));
    if !filed.to_authorise(tariff).unwrap_or_default().iter().all(is_asked) {
        let name = filed.name();
        me.note(&format!("{name} has a service that is not paid without an authorisation, and --authorised has none"));
    }
}

/// Hands a claim in, once: another try with the same claim goes on where an earlier one broke off, and what fails leaves nothing.
async fn hand_in(
    me: &Acting,
    (insurance, member): (&Insurance, &Membership),
    invoice: &Invoice,
    authorised: &[Asked],
) -> Outcome<Claim> {
    let write = async |person: &Person| person.bill(insurance, member, invoice, authorised);
    let bill = me.ask(write).await?;
    let handed_in = async |person: &Person| person.handed_in(&bill).await;
    if let Some(claim) = me.ask(handed_in).await? {
        return Ok(claim);
    }
    me.ask(async |person| person.check_bill(&bill).await).await?;
    let unsure = Cell::new(false);
    let claimed = async {
        let record = me.change(async |person| person.seal_bill(&bill).await).await?;
        let submit = async |person: &Person| {
            let claimed = person.hand_in(&bill, &record).await;
            unsure.set(claimed.as_ref().is_err_and(Error::is_unsure));
            claimed
        };
        me.change(submit).await
    };
    let claimed = claimed.await;
    let claim = match &claimed {
        Ok(claim) => Some(claim.clone()),
        Err(_) => match me.ask(handed_in).await {
            Ok(None) if unsure.get() => return claimed,
            Ok(claim) => claim,
            // It may be ordered yet, and needs its record then: the next try will see.
            Err(_) => return claimed,
        },
    };
    // What cannot be taken out of the chart now is by the next try.
    let _ = me.change(async |person| person.clear_up(&bill, claim.as_ref()).await).await;
    claim.map_or(claimed, Ok)
}

pub(super) async fn appeal(me: &Acting, step: Appeal) -> Outcome<()> {
    let claims = me.gather(async |person| person.claims().await).await?;
    let decided = claims.into_iter().filter(|(_, claim)| claim.status == ClaimStatus::Adjudicated);
    let (there, claim) =
        meant("claim", decided, |(_, it)| it.id.to_string(), step.claim.id.as_deref())?;
    let me = step.witnesses.of(&there)?;
    let grounds =
        std::fs::read(&step.because).map_err(|error| Failure::file(&step.because, &error))?;
    let salt = random_id().map_err(|error| from_sdk(&error))?;
    let hash = hex::encode(sha256(&[salt.as_str().as_bytes(), &grounds]));
    let grounds = Commitment::new(hash).expect("32 bytes are 64 hexadecimal digits");
    let appeal = async |person: &Person| person.appeal(&claim, grounds.clone(), None).await;
    me.show("claim", &me.change(appeal).await?);
    me.note(&format!(
        "the hash of the grounds is that of {salt} and the file: send the insurer both"
    ));
    Ok(())
}
