//! Circles as a folder knows them, and how a person comes to be in one (decision 31).
//!
//! A person has the same id, certificate and encryption key in a circle as on its parent, and is entered by their own registrar.

use carecord_health::circle;
use carecord_health::error as refusal;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::calls;
use carecord_sdk::health::{Person, register_person};
use carecord_sdk::{Error, NO_SUCH_FUNCTION};
use futures::future::join_all;
use tokio::sync::OnceCell;

use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::session::{Session, from_sdk, retry};
use crate::state::{ChannelEntry, NetworkFile, UserEntry};
use crate::wallet::{key_hash, known_id};

const INCOMPLETE: &str = "this answer is incomplete: the peer cannot open the ledger of a circle (CR-LED-002). \
    Its claims, grants and audit entries are missing. `carecord network status` names the circle";
pub(crate) const NOT_ENTERED: &str = "this answer may be incomplete: an account that is linked to this one \
    may have claims and grants in a circle that this one is not in (CR-CIR-003). The hospital's registrar \
    adds it with `carecord circle enter`";

/// What was read from several channels, except those whose ledger the peer cannot open, or that a patient has yet to enter.
pub(crate) struct Partial<T> {
    pub(crate) items: Vec<T>,
    /// Whether a channel is missing.
    pub(crate) is_incomplete: bool,
}

impl<T> Partial<T> {
    /// Joins the channels' answers, and warns if one is missing. Any other failure is returned.
    pub(crate) fn of(
        answers: Vec<Outcome<impl IntoIterator<Item = T>>>,
        output: Output,
    ) -> Outcome<Self> {
        let mut items = Vec::new();
        let mut is_damaged = false;
        let mut is_outside = false;
        for answer in answers {
            match answer {
                Err(failure) if failure.code() == Code::LedgerDamaged.text() => is_damaged = true,
                Err(failure) if is_not_entered(&failure) => is_outside = true,
                answer => items.extend(answer?),
            }
        }
        if is_damaged {
            output.warning(INCOMPLETE);
        }
        if is_outside {
            output.warning(NOT_ENTERED);
        }
        Ok(Self { items, is_incomplete: is_damaged || is_outside })
    }

    /// Fails if the user has named no id, because the only item that was read may not be the only one.
    pub(crate) fn require_id(&self, given: Option<&str>) -> Outcome<()> {
        if given.is_some() || !self.is_incomplete {
            return Ok(());
        }
        Err(Failure::new(Code::LedgerDamaged, "an id is needed while a circle cannot be read")
            .hint("nothing was changed. The `list` command of this group shows the ids"))
    }
}

impl NetworkFile {
    /// The circles of `parent` in which `organisation` is.
    pub fn circles<'a>(
        &'a self,
        parent: &'a str,
        organisation: &'a str,
    ) -> impl Iterator<Item = &'a ChannelEntry> {
        let of_parent =
            self.channels.iter().filter(move |it| circle::parent(&it.name) == Some(parent));
        of_parent.filter(move |it| it.organisations.iter().any(|member| member == organisation))
    }

    /// The circle of two organisations.
    pub fn circle<'a>(
        &'a self,
        parent: &'a str,
        [one, other]: [&'a str; 2],
    ) -> Option<&'a ChannelEntry> {
        self.circles(parent, one)
            .find(|it| one != other && it.organisations.iter().any(|member| member == other))
    }

    /// The name of the organisation with this MSP id.
    pub fn name_of(&self, msp_id: &str) -> Outcome<&str> {
        let mut all = self.organisations.iter().chain(&self.others.organisations);
        let unknown = || {
            Failure::missing(
                Missing::Name,
                format!("the network has no organisation with the MSP id {msp_id:?}"),
            )
        };
        Ok(&all.find(|it| it.msp_id == msp_id).ok_or_else(unknown)?.name)
    }
}

impl Session {
    /// The circles of `parent` in which `organisation` is. One that is still being made has nobody in it, and is left out.
    pub(crate) fn ready_circles<'a>(
        &'a self,
        parent: &'a str,
        organisation: &'a str,
    ) -> impl Iterator<Item = &'a ChannelEntry> {
        let is_made =
            |name: &str| self.file().chaincodes.iter().all(|it| it.channel != name || it.deployed);
        self.file().circles(parent, organisation).filter(move |it| is_made(&it.name))
    }

    /// `user` in each circle of `parent` in which they are entered, with its name.
    pub async fn in_circles(
        &self,
        user: &UserEntry,
        parent: &str,
    ) -> Outcome<Vec<(String, Person)>> {
        let mut asked = self.ask_circles(user, parent).await;
        asked.retain(|answer| !answer.as_ref().is_err_and(is_not_entered));
        asked.into_iter().filter_map(Result::transpose).collect()
    }

    /// The same, with an outcome for each circle. [`is_not_entered`] marks one in which a duplicate of the patient may be.
    pub(crate) async fn ask_circles(
        &self,
        user: &UserEntry,
        parent: &str,
    ) -> Vec<Outcome<Option<(String, Person)>>> {
        let duplicates = OnceCell::new();
        let asked = self.ready_circles(parent, &user.organisation).map(async |circle| {
            let person = self.person(user, &circle.name)?;
            let known = known_here(&person, user, person.id()).await?;
            if known.is_none() {
                let duplicates = duplicates.get_or_init(|| self.duplicates(user, parent)).await;
                let duplicates = duplicates.as_ref().map_err(Failure::clone)?;
                let has_entered = Box::pin(self.follow(duplicates, user, parent, &circle.name));
                return Ok(has_entered.await?.then(|| (circle.name.clone(), person)));
            }
            if known.as_ref().is_some_and(has_lost_key) {
                // While the circle cannot endorse, the next command tries again. Lists and revocations work without it.
                let _ = self.once(&circle.name, person.follow_recovery().await).await;
            }
            Ok(Some((circle.name.clone(), person)))
        });
        join_all(asked).await
    }

    /// The accounts that are linked to a patient's.
    async fn duplicates(&self, user: &UserEntry, parent: &str) -> Outcome<Vec<Id>> {
        if user.role.as_deref() != Some(Role::Patient.as_str()) {
            return Ok(Vec::new());
        }
        let person = self.person(user, parent)?;
        let ask = || person.call(calls::office::account(person.id()));
        // The patient is not registered, or the peer's release has no records office.
        let without_account = [refusal::PERSON.id, refusal::ABSENT.id, NO_SUCH_FUNCTION];
        match Box::pin(retry(ask)).await {
            Ok(account) => Ok(account.duplicates),
            Err(error) if without_account.iter().any(|code| error.is_refused(code)) => {
                Ok(Vec::new())
            }
            Err(error) => Err(from_sdk(&error)),
        }
    }

    /// Enters a patient in a circle if one of her duplicates is in it, because its bills and permits are now hers.
    async fn follow(
        &self,
        duplicates: &[Id],
        user: &UserEntry,
        parent: &str,
        circle: &str,
    ) -> Outcome<bool> {
        for duplicate in duplicates {
            let Ok(registrar) = self.file().registrar(&user.organisation) else {
                return Err(self.not_entered(circle, &user.organisation, duplicate));
            };
            if known_here(&self.person(registrar, circle)?, registrar, duplicate).await?.is_none() {
                continue;
            }
            let person = self.person(user, parent)?;
            let Some(subject) = known_here(&person, user, person.id()).await? else { break };
            self.enter(circle, &subject, user).await?;
            return Ok(true);
        }
        Ok(false)
    }

    /// Makes sure that `circle` knows `subject` of its parent; `by` asks. Who has keys in this folder gets their encryption key registered, too.
    pub async fn enter(
        &self,
        circle: &str,
        subject: &PublicSubject,
        by: &UserEntry,
    ) -> Outcome<()> {
        let home = self.file().name_of(subject.msp.as_str())?;
        let is_home = |user: &&UserEntry| user.organisation == home;
        let own = self
            .file()
            .users
            .iter()
            .filter(is_home)
            .filter(|user| known_id(user).as_ref() == Some(&subject.id))
            // After a recovery the directory has two users with this id.
            .find(|user| key_hash(user).is_ok_and(|key| key == subject.key_hash));
        let registrar = self.file().registrar(home).ok();
        let asking = registrar.or(own).unwrap_or(by);
        let known = known_here(&self.person(asking, circle)?, asking, &subject.id).await?;
        if known.is_none() {
            let registrar = self.person(
                registrar.ok_or_else(|| self.not_entered(circle, home, &subject.id))?,
                circle,
            )?;
            let register = || {
                register_person(registrar.contract(), &subject.id, &subject.key_hash, subject.role)
            };
            self.once(circle, retry(register).await).await?;
        }
        match own.filter(|_| known.is_none_or(|it| it.encryption_key.is_none())) {
            Some(user) => {
                let person = self.person(user, circle)?;
                let registered = match retry(|| person.register_key()).await {
                    // Another process of the same user has registered the key meanwhile.
                    Err(error) if error.is_refused(refusal::STATE.id) => Ok(()),
                    registered => registered,
                };
                self.once(circle, registered).await
            }
            None => Ok(()),
        }
    }

    async fn once(&self, circle: &str, done: Result<(), Error>) -> Outcome<()> {
        match done {
            Err(error) if !error.is_refused(refusal::TAKEN.id) => Err(from_sdk(&error)),
            _ => chain::settle(self, circle).await,
        }
    }

    fn not_entered(&self, circle: &str, home: &str, id: &Id) -> Failure {
        let members = self
            .file()
            .channel(Some(circle))
            .map(|it| it.organisations.clone())
            .unwrap_or_default();
        let other = members.iter().find(|it| *it != home).map_or("", String::as_str);
        Failure::new(
            Code::NotInCircle,
            format!("{} is not in the circle of {home} and {other} yet", self.names().of(id)),
        )
        .hint(format!("on the host of {home}: `carecord circle enter {id} --with {other}`"))
    }
}

/// Whether somebody must be entered in a circle by a registrar whose keys are elsewhere.
pub(crate) fn is_not_entered(failure: &Failure) -> bool {
    failure.code() == Code::NotInCircle.text()
}

/// Whether a circle still has the encryption key that was lost before a recovery on the main channel.
fn has_lost_key(subject: &PublicSubject) -> bool {
    subject.encryption_key.as_ref().is_some_and(|key| key.signer != subject.key_hash)
}

/// A registration, as the peer of `user`'s own organisation has it: no other learns about whom was asked.
pub(crate) async fn known_here(
    person: &Person,
    user: &UserEntry,
    id: &Id,
) -> Outcome<Option<PublicSubject>> {
    let ask = async || {
        let proposal = calls::identity::get(id).proposal(person.contract());
        proposal.organisations([&user.msp_id]).build()?.evaluate().await
    };
    match retry(ask).await {
        Ok(answer) => carecord_health::parse_result(&answer)
            .map_err(|error| Failure::new(Code::Argument, error)),
        Err(error)
            if [refusal::PERSON, refusal::ABSENT].iter().any(|it| error.is_refused(it.id)) =>
        {
            Ok(None)
        }
        Err(error) => Err(from_sdk(&error)),
    }
}
