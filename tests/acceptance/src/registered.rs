//! The people of a check, as the ledger knows them.

use carecord::chain;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::people;
use carecord::session::{Session, from_sdk};
use carecord::state::UserEntry;
use carecord_ca::attributes::PATIENT;
use carecord_ca::{KeyKind, Person as NewPerson};
use carecord_sdk::Error;
use carecord_sdk::health::Person;

use crate::trial::CHANNEL;

/// Registers the channel's organisations and `users`; answers the users in the same order.
pub(super) async fn register(session: &Session, users: &[&UserEntry]) -> Outcome<Vec<Person>> {
    register_on(session, CHANNEL, users).await
}

/// The same on another channel.
pub(super) async fn register_on(
    session: &Session,
    channel: &str,
    users: &[&UserEntry],
) -> Outcome<Vec<Person>> {
    for organisation in &session.file().channel(Some(channel))?.organisations {
        people::register_organisation(session, channel, organisation).await?;
    }
    chain::settle(session, channel).await?;
    for registered in people::register(session, channel, users).await {
        registered?;
    }
    chain::settle(session, channel).await?;
    users.iter().map(|user| session.person(user, channel)).collect()
}

/// The same for users by their names.
pub(super) async fn registered<const N: usize>(
    session: &Session,
    names: [&str; N],
) -> Outcome<[Person; N]> {
    let users = names.map(|name| session.file().user(name));
    let users: Vec<&UserEntry> = users.into_iter().collect::<Outcome<_>>()?;
    let people = register(session, &users).await?.try_into();
    Ok(people.ok().expect("one person for each name"))
}

/// A call that must be refused with this code, or text, and was; answers it.
pub(super) async fn refused<T>(
    code: &str,
    call: impl Future<Output = Result<T, Error>>,
) -> Outcome<String> {
    match call.await {
        Err(error) if error.to_string().contains(code) => Ok(code.to_owned()),
        Err(error) => Err(from_sdk(&error)),
        Ok(_) => Err(Failure::new(Code::Short, format!("it was not refused with {code}"))),
    }
}

/// Gives `count` new patients of a hospital their certificates; they are named `PREFIX-0001` and so on.
pub(super) fn enrol(
    session: &Session,
    (hospital, prefix): (&str, &str),
    count: usize,
) -> Outcome<Vec<UserEntry>> {
    let person = |number| NewPerson {
        name: format!("{prefix}-{number:04}"),
        role: Some(PATIENT.to_owned()),
        admin: false,
        key: KeyKind::P256,
    };
    people::enrol_all(session.dir(), hospital, &Vec::from_iter((1..=count).map(person)))
}
