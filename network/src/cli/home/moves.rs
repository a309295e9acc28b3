//! `carecord home move` and the commands around it.

use carecord_health::error::{ABSENT, STATE};
use carecord_health::ids::{Id, MspId};
use carecord_sdk::health::{Call, Person, accept_transfer, calls};
use clap::{Args, Subcommand};
use serde_json::json;

use crate::cli::target::Chain;
use crate::codes::Code;
use crate::consortium::homes::certify::certify;
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::{Session, from_sdk, retry};
use crate::wallet::{Names, Wallet};

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum Moves {
    /// Move patients to your hospital's home channel, with their records, grants and audit log. Run it again to resume.
    Move {
        #[command(flatten)]
        selection: Selection,
    },
    /// Let another hospital move patients to its home channel, within 30 days.
    ApproveMove {
        #[command(flatten)]
        selection: Selection,
        /// The patient, or a registrar of their hospital. If that hospital was removed, a registrar of one of its witnesses.
        #[arg(long = "as", value_name = "USER")]
        user: String,
    },
    /// Cancel a patient's unfinished move, and withdraw its approval.
    CancelMove {
        #[command(flatten)]
        chain: Chain,
        /// The patient's name or id.
        patient: String,
        /// The patient, or a registrar of the old or the new hospital.
        #[arg(long = "as", value_name = "USER")]
        user: String,
    },
    /// Give a moved patient a certificate of their new hospital, or an account at its portal. Their keys stay the same.
    Certify {
        #[command(flatten)]
        chain: Chain,
        /// The patient's name or id.
        patient: String,
        /// The patient's new hospital.
        #[arg(long, value_name = "HOSPITAL")]
        at: String,
    },
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Selection {
    #[command(flatten)]
    chain: Chain,
    /// The patients' names or ids.
    #[arg(required_unless_present = "all_of", conflicts_with = "all_of")]
    patients: Vec<String>,
    /// Select all patients of this hospital, given by name or MSP id.
    #[arg(long, value_name = "HOSPITAL")]
    all_of: Option<String>,
    /// The hospital to whose home channel they move.
    #[arg(long, value_name = "HOSPITAL")]
    to: String,
}

impl Moves {
    pub(super) async fn run(&self, session: &Session, output: Output) -> Outcome<()> {
        let (file, main) = (session.file(), self.chain().channel(session)?);
        let (user, patients) = match self {
            Self::Move { selection } => {
                (file.registrar(&selection.to)?, selection.patients.as_slice())
            }
            Self::ApproveMove { selection, user } => {
                (file.user(user)?, selection.patients.as_slice())
            }
            Self::CancelMove { patient, user, .. } => {
                (file.user(user)?, std::slice::from_ref(patient))
            }
            Self::Certify { patient, at, .. } => {
                (file.registrar(at)?, std::slice::from_ref(patient))
            }
        };
        let person = session.person(user, main)?;
        let mut ids =
            patients.iter().map(|it| Wallet::id_of(session, it)).collect::<Outcome<Vec<_>>>()?;
        if let Self::Move { selection } | Self::ApproveMove { selection, .. } = self {
            ids.extend(selection.all(session, &person).await?);
        }
        let (names, mut results) = (session.names(), Vec::new());
        for id in ids {
            let result = Box::pin(self.apply(session, &person, &id)).await;
            if result.is_ok()
                && matches!(self, Self::Move { .. })
                && let Err(failure) = Box::pin(take_over_the_rest(&person, &id)).await
            {
                output.note(&format!(
                    "{}: payments and studies may still need the former hospital's endorsement ({}). If it is still a member, run this command again for this patient",
                    names.of(&id),
                    failure.cause()
                ));
            }
            results.push((id, result));
        }
        report(&names, results, output)
    }

    pub(super) fn chain(&self) -> &Chain {
        match self {
            Self::Move { selection } | Self::ApproveMove { selection, .. } => &selection.chain,
            Self::CancelMove { chain, .. } | Self::Certify { chain, .. } => chain,
        }
    }

    async fn apply(&self, session: &Session, person: &Person, id: &Id) -> Outcome<&'static str> {
        let send = async |call: Call<()>| {
            retry(|| call.send(person.contract())).await.map_err(|it| from_sdk(&it))
        };
        match self {
            Self::Move { .. } => match person.move_patient(id).await {
                Ok(moved) => Ok(moved.map_or("already there", |_| "moved")),
                Err(error) if error.is_refused(carecord_health::error::FOREIGN.id) => {
                    Err(from_sdk(&error).hint("they approve with `carecord home approve-move`"))
                }
                Err(error) => Err(from_sdk(&error)),
            },
            Self::ApproveMove { selection, .. } => {
                send(calls::moves::approve(id, &msp_id(session, &selection.to)?))
                    .await
                    .map(|()| "approved")
            }
            Self::CancelMove { .. } => send(calls::moves::cancel(id)).await.map(|()| "cancelled"),
            Self::Certify { at, .. } => {
                certify(session, at, &person.subject(id).await.map_err(|it| from_sdk(&it))?)
            }
        }
    }
}

impl Selection {
    async fn all(&self, session: &Session, person: &Person) -> Outcome<Vec<Id>> {
        let Some(hospital) = &self.all_of else { return Ok(Vec::new()) };
        let (from, to) = (msp_id(session, hospital)?, msp_id(session, &self.to)?);
        let pages = person.all_pages(|after, _| calls::moves::patients(&from, &to, after));
        pages.await.map_err(|it| from_sdk(&it))
    }
}

/// Puts what stays on the main channel under the new hospital's endorsement.
async fn take_over_the_rest(registrar: &Person, patient: &Id) -> Outcome<()> {
    match retry(|| accept_transfer(registrar.contract(), patient)).await {
        // The patient has not changed hospital.
        Err(error) if error.is_refused(ABSENT.id) || error.is_refused(STATE.id) => Ok(()),
        result => result.map_err(|it| from_sdk(&it)),
    }
}

/// A hospital that has left may be known only by its MSP id.
fn msp_id(session: &Session, name: &str) -> Outcome<MspId> {
    let id = session.file().organisation(name).map_or(name, |it| it.msp_id.as_str());
    MspId::new(id).ok_or_else(|| Failure::new(Code::Argument, "not an organisation").at(name))
}

/// Prints each patient's result, and returns the first failure.
fn report(names: &Names, results: Vec<(Id, Outcome<&str>)>, output: Output) -> Outcome<()> {
    let (mut entries, mut rows) = (Vec::new(), Vec::new());
    for (id, result) in &results {
        let (word, cause) =
            result.as_ref().map_or_else(|it| ("failed", Some(it.cause())), |it| (*it, None));
        entries.push(json!({"patient": id, "result": word, "cause": cause}));
        rows.push([
            names.of(id),
            cause.map_or_else(|| word.to_owned(), |it| format!("{word}: {it}")),
        ]);
    }
    output.result(&json!({"schema": "carecord.home-moves/v1", "patients": entries}), || {
        table(["PATIENT", "RESULT"], rows)
    });
    results.into_iter().try_for_each(|(_, result)| result.map(drop))
}
