//! Creating home channels, and keeping them in step with the main channel (decisions 70 and 74).
//!
//! Place in the flow: `carecord home` records a decision on the main channel. That command and every holder's peer then take
//! the steps that follow from it: `local` in a single directory, and `host` among hosts.

mod agreement;
pub(crate) mod certify;
pub(crate) mod config;
pub(crate) mod declared;
mod host;
mod ledger;
mod local;
pub(crate) mod members;
mod removal;
pub(crate) mod shares;
pub(crate) mod status;
pub(crate) mod watch;

use std::fs::{File, TryLockError};
use std::time::Duration;

use carecord_health::home;
use carecord_health::homes::WITNESSES;
use carecord_health::vocabulary::OrgKind;
use carecord_wait::{Deadline, NotYet, until};

use crate::base::waiting::until_told;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
pub(crate) use agreement::Agreement;
pub(crate) use ledger::Main;
pub(crate) use removal::refuse_lost_records;

const PATIENCE: Duration = Duration::from_secs(60);

/// Creates and opens a hospital's home channel in a single directory. Idempotent.
pub(crate) async fn create(
    session: &Session,
    main: &str,
    hospital: &str,
    witnesses: &[String],
) -> Outcome<()> {
    let main = Main { session, name: main };
    Box::pin(local::create(main, &holders(main, hospital, witnesses)?)).await
}

/// The hospital and its witnesses, if they can hold a home channel.
fn holders(main: Main<'_>, hospital: &str, witnesses: &[String]) -> Outcome<Vec<String>> {
    let (file, refuse) = (main.session.file(), |cause: String| Failure::new(Code::Argument, cause));
    if home::or_circle_parent(main.name).is_some() {
        return Err(refuse("only a main channel can have home channels".to_owned()));
    }
    if enrolment::kind(main.session, &file.organisation(hospital)?.name)? != OrgKind::Hospital {
        return Err(refuse(format!("{hospital} is not a hospital")));
    }
    let mut holders = witnesses.to_vec();
    holders.sort();
    holders.dedup();
    if holders.len() != WITNESSES || holders.iter().any(|it| it == hospital) {
        return Err(refuse("a home channel needs two other organisations as witnesses".to_owned())
            .hint("name them with --witness FIRST,SECOND"));
    }
    holders.insert(0, hospital.to_owned());
    let members = &file.channel(Some(main.name))?.organisations;
    if let Some(other) = holders.iter().find(|it| !members.contains(it)) {
        return Err(refuse(format!("{other} is not a member of channel {}", main.name))
            .hint(format!("its members are {}", members.join(", "))));
    }
    Ok(holders)
}

fn other_witnesses(hospital: &str) -> Failure {
    Failure::new(
        Code::Argument,
        format!("{hospital} already has a home channel with other witnesses"),
    )
    .hint("`carecord home list` shows them, and `carecord home replace-witness` changes one")
}

/// Keeps the directory's other commands and peers from changing home channels until the result is dropped.
pub(crate) async fn lock(session: &Session) -> Outcome<File> {
    let path = session.dir().genesis("homes").with_extension("lock");
    let file = File::create(&path).map_err(|error| Failure::file(&path, &error))?;
    let try_lock = || async {
        file.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => {
                NotYet(waiting("another command changes the home channels".to_owned()))
            }
            TryLockError::Error(error) => Failure::file(&path, &error).into(),
        })
    };
    until(Deadline::NEVER, try_lock).await?;
    Ok(file)
}

/// Repeats `step` until it succeeds, and says what it waits for.
pub(crate) async fn repeat<F: Future<Output = Outcome<()>>>(
    timeout: Duration,
    output: Output,
    step: impl Fn() -> F,
) -> Outcome<()> {
    until_told(timeout, output, "run the same command again to resume", || async {
        step().await.map_err(|failure| {
            let is_final =
                [Code::DiskFull, Code::Genesis].iter().any(|code| failure.code() == code.text());
            if is_final { failure.into() } else { NotYet(failure) }
        })
    })
    .await
}

fn waiting(cause: String) -> Failure {
    Failure::new(Code::Waiting, cause)
}
