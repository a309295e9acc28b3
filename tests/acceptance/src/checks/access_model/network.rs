//! The network of the histories: two hospitals and two insurers on the main channel, and each insurer in a circle with the first hospital.

use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use carecord::error::Outcome;
use carecord::output::Output;
use carecord::session::{Session, from_sdk, retry};
use carecord::state::UserEntry;
use carecord::wallet::Wallet;
use carecord::{chain, circles, people};
use carecord_ca::{KeyKind, Person};
use carecord_health::identity::RecoveryContacts;
use carecord_wait::{NotYet, until};
use futures::future::try_join_all;

use super::broken;
use super::cast::{Channel, Org, Who};
use super::generator::RECOVERIES_MAX;
use crate::Context;
use crate::homes::{self, Homes};
use crate::registered::register_on;
use crate::trial::{CHANNEL, Trial};

const TIMEOUT: Duration = Duration::from_secs(180);

pub(super) struct Network {
    pub(super) trial: Trial,
    /// The names of the channels, in the order of [`Channel::ALL`].
    channels: Vec<String>,
    homes: Option<Homes>,
}

/// The user name of a person in a history. The patient has one user for each key: `key` counts her recoveries.
pub(super) fn user_name(history: usize, who: Who, key: usize) -> String {
    match who {
        Who::Patient => format!("patient-{history}-key-{key}"),
        Who::LostKey => user_name(history, Who::Patient, key.saturating_sub(1)),
        _ => format!("{who:?}-{history}").to_lowercase(),
    }
}

impl Network {
    pub(super) async fn without_circles(context: &Context, name: &str) -> Outcome<Self> {
        let trial = Trial::without_homes(context, name, &topology()).await?;
        people::register_organisations(trial.session(), CHANNEL, &Org::HospitalA.name()).await?;
        Ok(Self { trial, channels: vec![CHANNEL.to_owned()], homes: context.homes })
    }

    pub(super) async fn up(context: &Context, name: &str) -> Outcome<Self> {
        let Self { mut trial, mut channels, .. } = Self::without_circles(context, name).await?;
        for clerk in Channel::CIRCLES.into_iter().filter_map(Channel::clerk) {
            let (insurer, hospital) = (clerk.org().name(), Org::HospitalA.name());
            let sides = [insurer.as_str(), hospital.as_str()];
            circles::found(trial.session(), CHANNEL, sides, Output::silent()).await?;
            trial.reopen()?;
            let circle = trial.session().file().circle(CHANNEL, sides);
            channels.push(circle.ok_or_else(|| broken("the circle was not created"))?.name.clone());
        }
        Ok(Self { trial, channels, homes: context.homes })
    }

    pub(super) fn session(&self) -> &Session {
        self.trial.session()
    }

    pub(super) fn dir(&self) -> &Path {
        self.trial.dir()
    }

    pub(super) fn channel(&self, channel: Channel) -> &str {
        &self.channels[channel as usize]
    }

    pub(super) fn user(&self, history: usize, who: Who, key: usize) -> Outcome<&UserEntry> {
        self.session().file().user(&user_name(history, who, key))
    }

    /// Enrols and registers the people of these histories.
    pub(super) async fn populate(&mut self, histories: &Range<usize>) -> Outcome<()> {
        for org in Org::ALL {
            let people = Vec::from_iter(histories.clone().flat_map(|it| people_of(it, org)));
            people::enrol_all(self.session().dir(), &org.name(), &people)?;
        }
        self.trial.reopen()?;
        Box::pin(self.open_home(histories)).await?;
        for channel in Channel::ALL {
            let cast = || Who::REGISTERED.into_iter().filter(move |who| channel.has(*who));
            let pairs = histories.clone().flat_map(|history| cast().map(move |who| (history, who)));
            let users: Outcome<Vec<_>> = pairs.map(|(it, who)| self.user(it, who, 0)).collect();
            register_on(self.session(), self.channel(channel), &users?).await?;
        }
        try_join_all(histories.clone().map(|history| self.prepare_recovery(history))).await?;
        self.settle().await
    }

    /// Gives the patients' hospital its home channel. The model stays the same, because no rule of access depends on that.
    ///
    /// With `All`, the specialist is a visitor. With `Mixed`, a clerk is, and patient and parent are on the two channels in
    /// all four combinations.
    async fn open_home(&mut self, histories: &Range<usize>) -> Outcome<()> {
        let witness = match self.homes {
            None => return Ok(()),
            Some(Homes::All) => Org::InsurerY,
            Some(Homes::Mixed) => {
                let patients =
                    histories.clone().filter(|it| it & 1 != 0).map(|it| (it, Who::Patient));
                let parents =
                    histories.clone().filter(|it| it & 2 != 0).map(|it| (it, Who::Parent));
                let earlier: Outcome<Vec<_>> =
                    patients.chain(parents).map(|(it, who)| self.user(it, who, 0)).collect();
                register_on(self.session(), CHANNEL, &earlier?).await?;
                Org::HospitalB
            }
        };
        let [hospital, first, second] = [Org::HospitalA, Org::InsurerX, witness].map(Org::name);
        homes::open(&mut self.trial, &hospital, [&first, &second]).await
    }

    /// Names the patient's recovery contacts, and gives her later keys her id.
    async fn prepare_recovery(&self, history: usize) -> Outcome<()> {
        let id = |who| Wallet::open(self.user(history, who, 0)?).map(|it| it.id().clone());
        for key in 1..=RECOVERIES_MAX {
            let successor = self.user(history, Who::Patient, key)?;
            Wallet::succeed(successor, &id(Who::Patient)?)?;
            Wallet::open(successor)?;
        }
        let contacts =
            RecoveryContacts { contacts: vec![id(Who::Doctor)?, id(Who::Colleague)?], needed: 2 };
        let patient = self.session().person(self.user(history, Who::Patient, 0)?, CHANNEL)?;
        retry(|| patient.set_recovery(&contacts)).await.map_err(|error| from_sdk(&error))
    }

    /// Waits until all peers have the same blocks on every channel.
    pub(super) async fn settle(&self) -> Outcome<()> {
        let channels = self.session().file().channels.iter();
        let settled = channels.map(|channel| chain::settle(self.session(), &channel.name));
        try_join_all(settled).await.map(drop)
    }

    /// Kills a peer with SIGKILL, starts it again, and waits until it serves its channels.
    pub(super) async fn crash(&self, org: Org) -> Outcome<()> {
        self.trial.kill(&[&org.peer()]).await?;
        self.trial.spawn(self.session().file().node(&org.peer())?)?;
        self.wait_for(org).await
    }

    pub(super) async fn wait_for(&self, org: Org) -> Outcome<()> {
        let node = self.session().file().node(&org.peer())?;
        until(TIMEOUT, || async {
            chain::height(self.session(), node, CHANNEL).await.map(drop).map_err(NotYet)
        })
        .await
    }

    /// The other members remove an organisation from the main channel. Its peer keeps running.
    pub(super) async fn remove(&mut self, org: Org) -> Outcome<()> {
        let file = |name: &str| self.dir().join(name).to_string_lossy().into_owned();
        let admin = |org: Org| format!("Admin@{}", org.name());
        let (update, home) = (file("removal"), admin(Org::HospitalA));
        let draft = ["org", "suspend", &org.name(), "--out", &update, "--as", &home];
        self.trial.run(&draft, TIMEOUT).await?;
        let mut signatures = Vec::new();
        for other in Org::ALL.into_iter().filter(|it| ![org, Org::HospitalA].contains(it)) {
            let signature = file(&format!("removal.{}", other.peer()));
            let approve = ["org", "approve", &update, "--out", &signature, "--as", &admin(other)];
            self.trial.run(&approve, TIMEOUT).await?;
            signatures.push(signature);
        }
        let submit = self.trial.carecord(&["org", "submit", "--as", &home, &update]);
        submit.args(signatures).succeed(TIMEOUT).await?;
        self.trial.reopen()?;
        self.settle().await
    }
}

/// The certificates that one history needs from an organisation.
fn people_of(history: usize, org: Org) -> impl Iterator<Item = Person> {
    let successors = (1..=RECOVERIES_MAX).map(|key| (Who::Patient, key));
    let all = Who::REGISTERED.into_iter().map(|who| (who, 0)).chain(successors);
    all.filter(move |(who, _)| who.org() == org).map(move |(who, key)| Person {
        name: user_name(history, who, key),
        role: Some(who.role_and_purpose().0.to_owned()),
        admin: false,
        key: KeyKind::P256,
    })
}

/// One orderer, and a peer for each organisation. A majority of the members endorses.
fn topology() -> String {
    let member = |name: &str, role: &str| {
        let node = name.to_lowercase();
        format!(
            "[[organisations]]\nname = \"{name}\"\nmsp_id = \"{name}MSP\"\ndomain = \"{node}.carecord.test\"\nrole = \"{role}\"\n\
             [[nodes]]\nname = \"{node}\"\norganisation = \"{name}\"\n"
        )
    };
    let user = |name: &str, org: Org, role: &str| {
        format!(
            "[[users]]\nname = \"{name}\"\norganisation = \"{}\"\nrole = \"{role}\"\n",
            org.name()
        )
    };
    let mut text = format!("name = \"carecord-access\"\n{}", member("Orderer", "orderer"));
    for org in Org::ALL {
        text += &member(&org.name(), "peer");
        text += &user(&org.registrar(), org, people::REGISTRAR);
    }
    // An organisation is an insurer if it has a clerk when it is registered.
    for org in [Org::InsurerX, Org::InsurerY] {
        text += &user(&format!("clerk-{}", org.peer()), org, "insurer");
    }
    text + &format!(
        "[[channels]]\nname = \"{CHANNEL}\"\norganisations = {:?}\norderers = [\"orderer\"]\n\
         batch = {{ max_messages = 500, max_bytes = 10485760, preferred_bytes = 2097152, timeout_ms = 200 }}\n\
         raft = {{ tick_ms = 100, election_ticks = 10, heartbeat_ticks = 1 }}\n\
         [[channels.chaincodes]]\nname = \"health\"\nversion = \"1.0\"\n",
        Org::ALL.map(Org::name)
    )
}
