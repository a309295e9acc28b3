//! Finds the channel that has a patient or a record, and joins lists across home channels (decision 70).
//!
//! If the network directory lists no home channel, nothing here makes a call.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use carecord_health::home;
use carecord_health::homes::Home;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::Error;
use carecord_sdk::health::{Person, calls};
use futures::StreamExt;
use futures::future::join_all;
use futures::stream::FuturesUnordered;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk, retry};
use crate::state::{ChannelEntry, NetworkFile, UserEntry};

/// The roles that work on other organisations' home channels.
const VISITORS: [Role; 4] = [Role::Practitioner, Role::Auditor, Role::Regulator, Role::Admin];

/// A staff member on every open home channel.
#[derive(Default)]
pub struct Homes {
    /// Each with the name of its hospital.
    all: Vec<(String, Person)>,
    /// The hospitals whose channels did not answer, each with the cause.
    missing: Mutex<BTreeMap<String, String>>,
}

impl NetworkFile {
    /// The home channels of `main`. The organisations of each are its holders, the hospital first.
    pub fn homes<'a>(&'a self, main: &'a str) -> impl Iterator<Item = &'a ChannelEntry> {
        self.channels.iter().filter(move |it| home::parent(&it.name) == Some(main))
    }

    /// The home channel of a patient's hospital. A patient from before its creation is not on it.
    pub fn hospital_home(&self, main: &str, user: &UserEntry) -> Option<&ChannelEntry> {
        let name = home::name(main, &user.msp_id);
        self.channels.iter().find(|it| it.name == name && role(user) == Some(Role::Patient))
    }
}

impl Session {
    /// `user` on the channel that has a patient's care. `on_main` is `user` on the main channel.
    ///
    /// The user's own peer answers this, so no other organisation learns who was looked up.
    pub async fn for_patient(
        &self,
        user: &UserEntry,
        on_main: &Person,
        patient: &Id,
    ) -> Outcome<Person> {
        let main = channel_of(on_main);
        if self.file().homes(main).next().is_none() {
            return Ok(on_main.clone());
        }
        let channel = retry(|| on_main.call(calls::homes::channel_of(patient))).await;
        match channel.map_err(|error| from_sdk(&error))? {
            channel if channel == main => Ok(on_main.clone().main_channel_only()),
            channel => self.person(user, &channel),
        }
    }

    /// A patient on the channel that has their own care. Anybody else stays on the main channel.
    pub async fn at_own_home(&self, user: &UserEntry, on_main: Person) -> Outcome<Person> {
        if self.file().hospital_home(channel_of(&on_main), user).is_none() {
            return Ok(on_main);
        }
        let person = Box::pin(self.for_patient(user, &on_main, on_main.id())).await?;
        // If the hospital cannot serve the channel, failing here lets a revocation turn to the witnesses.
        person.call(calls::identity::me()).await.map_err(|error| from_sdk(&error))?;
        Ok(person)
    }

    /// A patient of a home channel at its witnesses' gateways, if one of them answers.
    pub(crate) async fn at_witnesses(&self, user: &UserEntry, main: &str) -> Option<Person> {
        let home = self.file().hospital_home(main, user)?;
        let person = self.person(user, &home.name).ok()?.through_other_members().ok()?;
        person.call(calls::identity::me()).await.ok().map(|_| person)
    }

    /// The open home channels, as the main channel lists them.
    pub async fn open_homes(&self, on_main: &Person) -> Outcome<Vec<Home>> {
        if self.file().homes(channel_of(on_main)).next().is_none() {
            return Ok(Vec::new());
        }
        retry(|| on_main.call(calls::homes::list())).await.map_err(|error| from_sdk(&error))
    }

    /// `user` on every home channel, if their role works there. The lists of `on_main` then cover only the main channel.
    pub async fn homes(&self, user: &UserEntry, on_main: &mut Person) -> Outcome<Homes> {
        let mut homes = Homes::default();
        if !role(user).is_some_and(|role| VISITORS.contains(&role)) {
            return Ok(homes);
        }
        for Home { channel, hospital, .. } in self.open_homes(on_main).await? {
            *on_main = on_main.clone().main_channel_only();
            let name = self.file().name_of(hospital.as_str()).unwrap_or(hospital.as_str());
            match self.person(user, &channel) {
                Ok(person) => homes.all.push((name.to_owned(), person)),
                Err(failure) => homes.note_missing(name, &failure),
            }
        }
        Ok(homes)
    }
}

impl Homes {
    /// The answers of all home channels that give one. [`Homes::complete`] reports the others.
    pub async fn each<T>(
        &self,
        ask: impl AsyncFn(&Person) -> Result<T, Error>,
    ) -> Vec<(&Person, T)> {
        let answers = join_all(self.all.iter().map(|home| self.answer(home, &ask))).await;
        answers.into_iter().flatten().collect()
    }

    /// Fails if a home channel did not answer, and names it.
    pub fn complete(&self) -> Outcome<()> {
        let missing = self.missing.lock().unwrap_or_else(PoisonError::into_inner);
        if missing.is_empty() {
            return Ok(());
        }
        let each = missing
            .iter()
            .map(|(name, cause)| format!("the home channel of {name} did not answer ({cause})"));
        let cause = format!("the result is incomplete: {}", Vec::from_iter(each).join("; "));
        Err(Failure::new(Code::GatewayUnreachable, cause)
            .hint("repeat the command later. A record on another channel can still be opened by its full id"))
    }

    /// The home channel that has a record, if one has it.
    ///
    /// The id goes first to the channels on which the user has a grant, and only then to the others.
    pub async fn with_record(&self, on_main: &Person, record: &Id) -> Outcome<Option<&Person>> {
        let has_it = async |person: &Person| person.call(calls::homes::has_record(record)).await;
        if self.is_empty() || retry(|| has_it(on_main)).await.map_err(|error| from_sdk(&error))? {
            return Ok(None);
        }
        let if_granted = async |person: &Person| match person.grants_for_me().await {
            Ok(grants) if !grants.is_empty() => has_it(person).await,
            _ => Ok(false),
        };
        match self.find(if_granted).await {
            Ok(Some(person)) => Ok(Some(person)),
            _ => self.find(has_it).await,
        }
    }

    /// The first home channel that passes `test`. If none does, it is an error that one did not answer.
    pub async fn find(
        &self,
        test: impl AsyncFn(&Person) -> Result<bool, Error>,
    ) -> Outcome<Option<&Person>> {
        let mut answers =
            FuturesUnordered::from_iter(self.all.iter().map(|it| self.answer(it, &test)));
        while let Some(answer) = answers.next().await {
            if let Some((person, true)) = answer {
                return Ok(Some(person));
            }
        }
        self.complete().map(|()| None)
    }

    /// Whether the user has no home channel to ask.
    pub fn is_empty(&self) -> bool {
        self.all.is_empty() && self.complete().is_ok()
    }

    async fn answer<'a, T>(
        &self,
        (hospital, person): &'a (String, Person),
        ask: &impl AsyncFn(&Person) -> Result<T, Error>,
    ) -> Option<(&'a Person, T)> {
        let answer = retry(|| ask(person)).await;
        Some((person, answer.inspect_err(|it| self.note_missing(hospital, &from_sdk(it))).ok()?))
    }

    fn note_missing(&self, hospital: &str, failure: &Failure) {
        let mut missing = self.missing.lock().unwrap_or_else(PoisonError::into_inner);
        missing.insert(hospital.to_owned(), failure.cause().to_owned());
    }
}

/// The channel on which a person acts.
pub fn channel_of(person: &Person) -> &str {
    person.contract().network().name()
}

fn role(user: &UserEntry) -> Option<Role> {
    user.role.as_deref().and_then(Role::parse_word)
}
