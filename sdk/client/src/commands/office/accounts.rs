//! `carecord office account`, `death`, `link` and `reopen`.

use std::path::PathBuf;

use carecord_health::closure::NewClosure;
use carecord_health::ids::Id;
use carecord_health::records::PatientAccount;
use carecord_sdk::health::calls;
use clap::Args;
use serde_json::json;

use super::evidence;
use super::lists::OfPatient;
use crate::clock::moment;
use crate::commands::acting::Acting;
use crate::error::Outcome;
use crate::wallet::Names;

#[derive(Debug, Args)]
pub(super) struct Closed {
    /// The account to close: a user name or an id.
    patient: String,
    /// The document that proves it. Both parties must use the same file. The ledger stores only a hash of it.
    #[arg(long, value_name = "FILE")]
    evidence: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Linked {
    #[command(flatten)]
    duplicate: Closed,
    /// The account that the patient goes on using, which gets the records.
    #[arg(long, value_name = "PATIENT")]
    to: String,
}

impl Closed {
    async fn sign(
        &self,
        me: &Acting,
        duplicate_of: Option<Id>,
        second: &str,
    ) -> Outcome<NewClosure> {
        let terms = NewClosure {
            patient: me.id_of(&self.patient)?,
            duplicate_of,
            evidence: evidence::shared(&self.evidence)?,
        };
        if me.change(async |it| it.close_account(&terms).await).await? {
            return Ok(terms);
        }
        Err(super::awaiting(second))
    }
}

pub(super) async fn death(me: &Acting, step: Closed) -> Outcome<()> {
    let terms = step.sign(me, None, "a second records officer").await?;
    me.output.result(&json!({"schema": "carecord.closure/v1", "closure": terms}), || {
        format!("the death of {} is recorded", step.patient)
    });
    me.note("grants and guardianships have ended, except for payment and final reports. A registrar appoints a representative with `carecord guardian propose`");
    Ok(())
}

pub(super) async fn link(me: &Acting, Linked { duplicate, to }: Linked) -> Outcome<()> {
    let second = "a registrar of another organisation (on a home channel, of a witness)";
    let terms = duplicate.sign(me, Some(me.id_of(&to)?), second).await?;
    me.output.result(&json!({"schema": "carecord.closure/v1", "closure": terms}), || {
        format!("the records of {} now belong to {to}", duplicate.patient)
    });
    me.note(&format!("readers get their keys when {to} next lists the records, or when two officers run `carecord office restore {to}`"));
    Ok(())
}

pub(super) async fn reopen(me: &Acting, step: OfPatient) -> Outcome<()> {
    let patient = me.id_of(&step.patient)?;
    let before = me.ask(async |it| it.call(calls::office::account(&patient)).await).await?;
    me.change(async |it| it.reopen_account(&patient).await).await?;
    let done = match &before.closure {
        None if !before.duplicates.is_empty() => {
            "nothing was changed. To undo a link, name the duplicate account"
        }
        None => "nothing was changed, because the account was not closed",
        Some(it) if it.approved_by.is_none() => "the proposal is withdrawn",
        Some(_) if before.deceased => {
            "the recorded death is undone, and the representatives' access has ended. Earlier grants and guardianships must be set up again"
        }
        Some(_) => {
            "the link is undone. Check what was added, changed, retitled or erased during it. Earlier grants and guardianships must be set up again"
        }
    };
    me.output.result(&json!({"schema": "carecord.reopened/v1", "closure": before.closure}), || {
        done.to_owned()
    });
    Ok(())
}

pub(super) async fn account(me: &Acting, step: OfPatient) -> Outcome<()> {
    let patient = me.id_of(&step.patient)?;
    let account = me.ask(async |it| it.call(calls::office::account(&patient)).await).await?;
    me.output.result(&json!({"schema": "carecord.patient-account/v1", "account": account}), || {
        let names = me.session.names();
        let duplicates =
            account.duplicates.iter().map(|it| format!("\nlinked duplicate: {}", names.of(it)));
        let guardians = account.guardians.iter().map(|it| {
            format!(
                "\nguardian: {} ({}) until {}",
                names.of(&it.guardian),
                it.basis.as_str(),
                moment(it.until)
            )
        });
        let contacts = account
            .recovery_contacts
            .iter()
            .map(|it| format!("\nrecovery contact: {}", names.of(it)));
        format!(
            "{}: {}{}",
            step.patient,
            state(&account, &names),
            String::from_iter(duplicates.chain(guardians).chain(contacts))
        )
    });
    Ok(())
}

fn state(account: &PatientAccount, names: &Names) -> String {
    match (&account.duplicate_of, account.closure.as_ref().map(|it| &it.terms.duplicate_of)) {
        _ if account.deceased => "deceased".to_owned(),
        (Some(kept), _) => format!("a duplicate of {}", names.of(kept)),
        (None, Some(Some(kept))) => {
            format!("open. A link to {} awaits a second organisation", names.of(kept))
        }
        (None, Some(None)) => "open. A reported death awaits a second officer".to_owned(),
        (None, None) => "open".to_owned(),
    }
}
