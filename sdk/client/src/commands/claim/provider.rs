//! `claim submit` and `claim appeal`.

use std::path::{Path, PathBuf};

use carecord_health::claims::Claim;
use carecord_health::claims::api::{ClaimQuery, ClaimState, FilingEffect};
use carecord_health::ids::{Commitment, Id};
use carecord_health::vocabulary::Decision;
use carecord_proto::hash::sha256;
use carecord_sdk::fhir::claim::Intent;
use carecord_sdk::health::random_id;
use clap::Args;
use serde::Serialize;

use super::options::{OnePlan, OptionalPlans};
use super::report::{document, plain};
use super::tray::{Selection, Tray};
use crate::claims::{Client, FilingOptions, Located, RequestFile};
use crate::codes::Code;
use crate::commands::acting::{Acting, Sought, meant};
use crate::commands::fhir;
use crate::error::{Failure, Outcome};
use crate::output::table;
use crate::session::from_sdk;

#[derive(Debug, Args)]
pub(super) struct Submit {
    /// FHIR R4 file with claims: a bundle, a single resource or NDJSON.
    bundle: PathBuf,
    /// The patient: a user name or an id.
    #[arg(long)]
    patient: String,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    plan: OnePlan,
    /// Number or id of the claim that the file's one claim replaces, if the file does not name it.
    #[arg(long, value_name = "CLAIM")]
    replaces: Option<String>,
    /// Practitioner of your hospital who is paid. Default: the payee that the hospital has registered.
    #[arg(long, value_name = "USER")]
    payee: Option<String>,
    /// Prior-authorisation request that version 0.1.0 or 0.2.0 wrote. Later ones are found automatically. Repeatable.
    #[arg(long, value_name = "FILE", hide = true)]
    authorised: Vec<PathBuf>,
}

#[derive(Debug, Args)]
pub(super) struct Appeal {
    /// The provider's claim number, the claim's id, or a unique prefix of that id. Optional if only one claim is
    /// decided.
    id: Option<String>,
    /// File with the reason for the appeal. Only its hash is published, so send the file to the insurer separately.
    #[arg(long, value_name = "FILE")]
    because: PathBuf,
    /// FHIR file with the corrected claim, whose lines replace the present ones (practitioner).
    #[arg(long, value_name = "FILE", requires = "plan")]
    corrected: Option<PathBuf>,
    #[command(flatten)]
    plans: OptionalPlans,
}

/// A claim of the file that the ledger has accepted.
#[derive(Serialize)]
struct Accepted {
    #[serde(flatten)]
    claim: Claim,
    /// How messages name it in the file.
    filed: String,
    number: String,
    effect: FilingEffect,
}

/// The submission of one file for one member.
struct Filing<'a> {
    client: &'a Client,
    patient: &'a Id,
    options: FilingOptions,
}

pub(super) async fn submit(me: &Acting, step: Submit) -> Outcome<()> {
    let (client, patient) = (step.plan.connect(me)?, me.id_of(&step.patient)?);
    let payee = step.payee.as_deref().map(|name| me.id_of(name)).transpose()?;
    let mut options = FilingOptions { payee, ..FilingOptions::default() };
    if let Some(name) = &step.replaces {
        options.replaces = Some(client.find(name).await?.claim().id.clone());
    }
    for path in &step.authorised {
        options.authorised.extend(RequestFile::read(path)?.into_iter().map(|it| it.asked));
    }
    let filing = Filing { client: &client, patient: &patient, options };
    let (claims, tray) = filing.send(me, &step.bundle, &step.selection).await?;
    let row = |Accepted { claim, number, effect, .. }: &Accepted| {
        [claim.id.to_string(), effect.as_str().to_owned(), claim.record.to_string(), plain(number)]
    };
    if !claims.is_empty() || me.output.is_json() {
        me.output.result(&tray.beside(document("claims", &claims)), || {
            table(["CLAIM", "EFFECT", "RECORD", "NUMBER"], claims.iter().map(row))
        });
    }
    tray.close(claims.len())
}

impl Filing<'_> {
    async fn send<'a>(
        &self,
        me: &'a Acting,
        path: &'a Path,
        selection: &Selection,
    ) -> Outcome<(Vec<Accepted>, Tray<'a>)> {
        let (document, tariff) = (fhir::document(path)?, self.client.plan()?.tariff()?);
        let (mut tray, mut accepted) = (Tray::new(me, path), Vec::new());
        let claims = tray.sort(&document, self.patient, selection, Intent::Payment)?;
        if self.options.replaces.is_some() && claims.len() > 1 {
            return Err(Failure::new(Code::Argument, "several claims cannot replace one claim")
                .at(path.display())
                .hint("give a file with only the corrected claim"));
        }
        let (mut outage, mut needs_authorisation) = (None::<Failure>, false);
        for filed in &claims {
            let read = filed.annexed(&tariff).map_err(|why| tray.unread(filed, &why));
            let Ok((submission, annex)) = read else { continue };
            // All claims of one member go to the same peers, so each would wait for the same timeout.
            let sent = match outage.clone() {
                Some(failure) => Err(failure),
                None => {
                    let content = (&submission, &annex, Some(&filed.as_sent()));
                    self.client.file_whole(self.patient, content, &self.options).await
                }
            };
            let number = submission.number;
            match sent.map(|it| (it.effect, it.claim)) {
                Ok((effect, Some(claim))) => {
                    let is_new = matches!(effect, FilingEffect::Created | FilingEffect::Replaced);
                    needs_authorisation |=
                        is_new && filed.requested_services(&tariff).is_ok_and(|it| !it.is_empty());
                    accepted.push(Accepted { claim, filed: filed.name(), number, effect });
                }
                Ok((_, None)) => tray.awaiting(filed, number),
                Err(failure) => {
                    outage = failure.is_of_network().then(|| failure.clone());
                    tray.untaken(filed, failure);
                }
            }
        }
        if needs_authorisation && self.has_no_authorisation().await {
            me.note("a service needs prior authorisation, and the member has none. Request it with `carecord claim ask`");
        }
        Ok((accepted, tray))
    }

    async fn has_no_authorisation(&self) -> bool {
        let all = self.client.authorisations(self.patient).await;
        all.is_ok_and(|all| all.iter().all(|it| it.authorisation.decision == Some(Decision::Deny)))
    }
}

pub(super) async fn appeal(me: &Acting, step: Appeal) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let claim = match &step.id {
        Some(name) => client.find(name).await?,
        None => only_decided(&client).await?,
    };
    let text = crate::state::read_file(&step.because)?;
    let salt = random_id().map_err(|error| from_sdk(&error))?;
    let hash = hex::encode(sha256(&[salt.as_str().as_bytes(), &text]));
    let grounds = Commitment::new(hash).expect("32 bytes are 64 hexadecimal digits");
    let appealed = match &step.corrected {
        Some(path) => appeal_corrected(me, &client, claim.claim(), grounds, path).await?,
        None => client.appeal(&claim, grounds).await?,
    };
    let mut value = document("claim", &appealed);
    value["salt"] = salt.as_str().into();
    me.output.result(&value, || {
        let id = &appealed.id;
        format!("claim {id} is appealed\nthe hash of the grounds is that of {salt} and the file: send the insurer both")
    });
    Ok(())
}

async fn only_decided(client: &Client) -> Outcome<Located> {
    let mut claims = client.list(&ClaimQuery::default()).await?;
    claims.retain(|it| matches!(it.entry.state, ClaimState::Adjudicated | ClaimState::Denied));
    meant(
        Sought::new("adjudicated or denied claim", "claim list"),
        claims,
        |it| it.claim().id.to_string(),
        None,
    )
}

async fn appeal_corrected(
    me: &Acting,
    client: &Client,
    claim: &Claim,
    grounds: Commitment,
    path: &Path,
) -> Outcome<Claim> {
    let (replaces, appeal) = (Some(claim.id.clone()), Some(grounds));
    let options = FilingOptions { replaces, appeal, ..FilingOptions::default() };
    let filing = Filing { client, patient: &claim.patient, options };
    let (mut accepted, tray) = filing.send(me, path, &Selection::default()).await?;
    tray.close(accepted.len())?;
    let appealed =
        accepted.pop().map(|it| it.claim).filter(|it| it.appeal == filing.options.appeal);
    appealed.ok_or_else(|| {
        Failure::new(Code::Argument, "the file is not a new version of the claim, so no appeal was made")
            .at(path.display())
            .hint("`carecord claim show` gives the claim's state. To appeal with the same lines, omit --corrected")
    })
}
