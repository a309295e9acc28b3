//! `carecord study publish`.

use std::path::PathBuf;

use carecord_health::research::NewStudy;
use carecord_health::research::duo::{Condition, Intended, Permission};
use carecord_health::token::{Amount, Currency};
use carecord_sdk::health::random_id;
use clap::Args;

use super::sheet::{Sheet, hash};
use super::{DAY_S, read};
use crate::clock::now_unix_s;
use crate::commands::acting::{Acting, minor_units, spelt};
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;

#[derive(Debug, Args)]
pub(super) struct Publish {
    /// File with the study protocol. Only its hash is published.
    protocol: PathBuf,
    /// Title that patients, clinicians and the ethics board see. It cannot be changed later.
    #[arg(long, requires_all = ["description", "out"])]
    title: Option<String>,
    /// What the study is about and which data it uses, in plain language. It cannot be changed later.
    #[arg(long, requires = "title")]
    description: Option<String>,
    /// New file for the information sheet, which holds the title and the description. Only its hash is published.
    #[arg(long, requires = "title", value_name = "FILE")]
    out: Option<PathBuf>,
    /// Organisation whose ethics board reviews the study.
    #[arg(long, value_name = "ORGANISATION")]
    ethics: String,
    /// Reward for each participant, in minor units.
    #[arg(long, value_parser = minor_units)]
    reward: Amount,
    /// Currency: CARE, or CREDIT, which is not transferable.
    #[arg(long, default_value = "CARE", value_parser = spelt::<Currency>)]
    currency: Currency,
    /// Maximum number of participants.
    #[arg(long, default_value_t = 10)]
    places: u32,
    /// Duration of the study, in days.
    #[arg(long, default_value_t = 90)]
    days: u32,
    /// Permitted data use, as a Data Use Ontology (DUO) term. The default is health research.
    #[arg(long, default_value = "DUO:0000006", value_parser = spelt::<Permission>)]
    purpose: Permission,
    /// DUO condition that the study meets, such as DUO:0000045 (not for profit). Repeatable.
    #[arg(long = "keeps", value_parser = spelt::<Condition>)]
    keeps: Vec<Condition>,
}

pub(super) async fn publish(me: &Acting, step: Publish) -> Outcome<()> {
    let salt = random_id().map_err(|error| from_sdk(&error))?;
    let protocol = read(&step.protocol)?;
    let mut new = NewStudy {
        id: random_id().map_err(|error| from_sdk(&error))?,
        ethics: me.msp_of(&step.ethics)?,
        protocol: hash(&[salt.as_str().as_bytes(), &protocol]),
        r#use: Intended { purpose: step.purpose, disease: None, keeps: step.keeps },
        currency: step.currency,
        reward: step.reward,
        places: step.places,
        smallest: None,
        until: now_unix_s() + i64::from(step.days) * DAY_S,
    };
    let mut note = format!("the protocol's hash is that of {salt} and the file: keep both");
    if let (Some(title), Some(description), Some(out)) = (&step.title, &step.description, &step.out)
    {
        let sheet = Sheet::new(title, description, salt, &protocol)?;
        // Written first, because nobody can approve a study whose sheet is lost.
        sheet.write(out)?;
        (new.id, new.protocol) = (sheet.study_id(), sheet.commitment());
        note = format!("send {} to the ethics board and to recruiting clinicians", out.display());
    }
    let study = me.change(async |person| person.publish_study(&new).await).await;
    if let Some(out) = step.out.filter(|_| study.as_ref().is_err_and(Failure::is_refusal)) {
        // The refusal is what counts.
        let _ = std::fs::remove_file(out);
    }
    me.show("study", &study?);
    me.note(&note);
    Ok(())
}
