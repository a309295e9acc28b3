//! The readers, and another patient's data on the main channel and in a bilateral channel.

use std::path::{Path, PathBuf};
use std::process::Command;

use carecord::session::{Session, retry};
use carecord::state::UserEntry;
use carecord::wallet::{Wallet, key_hash, known_id};
use carecord::{chain, people};
use carecord_ca::{KeyKind, Person as NewPerson};
use carecord_health::audit::Entry;
use carecord_health::error::TAKEN;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_proto::protos::ChaincodeEvent;
use carecord_sdk::events::From;
use carecord_sdk::health::register_person;
use futures::TryStreamExt;
use serde_json::Value;

use super::expected::Kind;
use super::{Result, home, portal};

pub(super) const MAIN: &str = "care";
pub(super) const HOSPITAL: &str = "HospitalA";
/// The patient whose data nobody else may see.
const OTHER: &str = "other-patient";

/// Name, organisation and role of a reader that the demonstration network does not have.
pub(super) type Newcomer = (&'static str, &'static str, Option<&'static str>, Kind);

const NEWCOMERS: [Newcomer; 5] = [
    ("no-role", HOSPITAL, None, Kind::NoRole),
    ("unregistered-doctor", HOSPITAL, Some("practitioner"), Kind::Staff),
    ("suspended-doctor", HOSPITAL, Some("practitioner"), Kind::Suspended),
    ("suspended-patient", HOSPITAL, Some("patient"), Kind::Suspended),
    ("suspended-clerk", "Insurer", Some("insurer"), Kind::Suspended),
];
const DEMO_USERS: [(&str, Kind); 6] = [
    ("Admin@HospitalA", Kind::Administrator),
    ("registrar-a", Kind::Registrar),
    ("doctor-a", Kind::Staff),
    ("insurer-clerk", Kind::Staff),
    ("researcher", Kind::Staff),
    ("alice", Kind::Patient),
];

pub(super) struct Actor {
    pub(super) user: UserEntry,
    pub(super) kind: Kind,
    /// If they are registered on the main channel.
    pub(super) id: Option<Id>,
    /// Whether they are registered in the bilateral channel.
    pub(super) is_entered: bool,
    /// Their transaction on the home channel.
    pub(super) visit: Option<String>,
}

/// One channel.
pub(super) struct Stage {
    pub(super) label: &'static str,
    pub(super) channel: String,
    pub(super) is_circle: bool,
    pub(super) is_home: bool,
    /// Whom the other patient gave a grant here, its audit entry, and its block.
    pub(super) grantee: &'static str,
    pub(super) entry: Entry,
    pub(super) block: u64,
    /// The other patient's ciphertext.
    pub(super) content: String,
    /// All health events, as an administrator gets them.
    pub(super) events: Vec<ChaincodeEvent>,
}

pub(super) struct Scene {
    binary: PathBuf,
    pub(super) session: Session,
    pub(super) cast: Vec<Actor>,
    pub(super) stages: Vec<Stage>,
    /// A transaction of the other patient that lost a conflict.
    pub(super) conflict: String,
}

impl Actor {
    pub(super) fn is_of_circle(&self) -> bool {
        [HOSPITAL, "Insurer"].contains(&self.user.organisation.as_str())
    }

    pub(super) fn is_visitor(&self) -> bool {
        self.user.organisation == home::VISITOR
    }
}

impl Scene {
    pub(super) async fn set(
        binary: &Path,
        dir: &Path,
        more_staff: &[&'static str],
        before_home: Option<&[&str]>,
    ) -> Result<Self> {
        let more = more_staff.iter().map(|role| (*role, HOSPITAL, Some(*role), Kind::Staff));
        let mut newcomers = Vec::from_iter(NEWCOMERS.into_iter().chain(more));
        let mut readers = DEMO_USERS.to_vec();
        if before_home.is_some() {
            newcomers.extend(home::NEWCOMERS);
            readers.extend(home::DEMO_USERS);
        }
        let session = Session::open(dir)?;
        let other = (OTHER, HOSPITAL, Some("patient"), Kind::Patient);
        for &(name, organisation, role, _) in newcomers.iter().chain([&other]) {
            let (name, role) = (name.to_owned(), role.map(str::to_owned));
            let person = NewPerson { name, role, admin: false, key: KeyKind::P256 };
            people::enrol_all(session.dir(), organisation, &[person])?;
        }
        let (cast, stages, conflict) = Default::default();
        let mut scene = Self { binary: binary.into(), session, cast, stages, conflict };
        for name in [OTHER, "doctor-a", "insurer-clerk"] {
            scene.command(&format!("identity register {name}"))?;
        }
        scene.new_plan()?;
        scene.session = Session::open(dir)?;
        scene.others_data().await?;
        if let Some(earlier) = before_home {
            scene.open_home(earlier).await?;
        }
        // The readers come after it, so that a stream has passed it when their own events arrive.
        for (name, kind) in readers.into_iter().chain(newcomers.iter().map(|it| (it.0, it.3))) {
            let actor = scene.actor(name, kind).await?;
            scene.cast.push(actor);
        }
        scene.cast.push(portal::sign_up(&scene.session).await?);
        if before_home.is_some() {
            scene.cast.push(scene.visiting_peer()?);
            scene.visit_home().await?;
        }
        scene.settle().await?;
        Ok(scene)
    }

    /// Runs a command of the program, given as one line.
    pub(super) fn command(&self, line: &str) -> Result<()> {
        let dir = self.session.dir().root();
        let mut command = Command::new(&self.binary);
        command.args(line.split_whitespace()).env("CARECORD_DIR", dir).current_dir(dir);
        let output = command.output()?;
        let said = String::from_utf8_lossy(&output.stderr);
        if output.status.success() { Ok(()) } else { Err(format!("{line}: {said}").into()) }
    }

    /// A plan in the bilateral channel, which the first call creates.
    pub(super) fn new_plan(&self) -> Result<()> {
        let file = format!("plan-{}.json", self.cast.len());
        self.command(&format!("claim plan --hospital {HOSPITAL} --out {file} --as insurer-clerk"))
    }

    pub(super) async fn settle(&self) -> Result<()> {
        for channel in &self.session.file().channels {
            chain::settle(&self.session, &channel.name).await?;
        }
        Ok(())
    }

    /// Has a patient give a grant on a channel, and add a record.
    pub(super) async fn stage(
        &self,
        label: &'static str,
        channel: &str,
        patient: &str,
    ) -> Result<Stage> {
        let (session, user) = (&self.session, self.session.file().user(patient)?);
        let is_home = carecord_health::home::parent(channel).is_some();
        let is_circle = channel != MAIN && !is_home;
        let (grantee, purpose) =
            if is_circle { ("insurer-clerk", "HPAYMT") } else { ("doctor-a", "TREAT") };
        self.command(&format!("consent grant --to {grantee} --purpose {purpose} --as {patient}"))?;
        let entry = session.person(user, channel)?.my_audit().await?.pop().ok_or("no entry")?;
        let (block, _) = session.gateway(user, None)?.network(channel).locate(&entry.tx).await?;
        let person = session.person(user, MAIN)?;
        let content = retry(|| person.add_record(person.id(), b"notes")).await?.cid.to_string();
        let (channel, events) = (channel.to_owned(), Vec::new());
        Ok(Stage { label, channel, is_circle, is_home, grantee, entry, block, content, events })
    }

    async fn others_data(&mut self) -> Result<()> {
        let (session, file) = (&self.session, self.session.file());
        let circle = file.circle(MAIN, [HOSPITAL, "Insurer"]).ok_or("no circle was made")?;
        let user = file.user(OTHER)?;
        for (label, channel) in [("the main channel", MAIN), ("the circle", circle.name.as_str())] {
            let stage = self.stage(label, channel, OTHER).await?;
            self.stages.push(stage);
        }
        let bench = session.gateway(user, None)?.network(MAIN).contract("bench");
        for account in ["from", "to"] {
            bench.submit("put", [account, "10"]).await?;
        }
        self.settle().await?;
        let transfer = || bench.proposal("transfer").arguments(["from", "to", "1"]).build();
        for transaction in [transfer()?.endorse().await?, transfer()?.endorse().await?] {
            transaction.tx_id().clone_into(&mut self.conflict);
            transaction.submit().await?.status().await?;
        }
        Ok(())
    }

    /// Registers a reader on both channels, if they are a person who is meant to be registered.
    async fn actor(&self, name: &str, kind: Kind) -> Result<Actor> {
        let (session, user) = (&self.session, self.session.file().user(name)?.clone());
        let mut actor = Actor { user, kind, id: None, is_entered: false, visit: None };
        let is_person = matches!(kind, Kind::Staff | Kind::Patient | Kind::Suspended);
        if !is_person || ["unregistered-doctor", "issuer"].contains(&name) {
            return Ok(actor);
        }
        if self.stages.iter().all(|stage| stage.grantee != name) {
            if actor.user.role.as_deref() == Some("patient") {
                self.register_without_key(&actor.user).await?;
            }
            self.command(&format!("identity register {name}"))?;
        }
        let id = known_id(&actor.user).ok_or("a registered person has no id")?;
        if actor.is_of_circle() {
            let subject = session.person(&actor.user, MAIN)?.subject(&id).await?;
            session.enter(&self.stages[1].channel, &subject, &actor.user).await?;
            actor.is_entered = true;
        }
        Ok(Actor { id: Some(id), ..actor })
    }

    /// The patient then registers their key themselves, and so has a transaction of their own on the main channel.
    async fn register_without_key(&self, patient: &UserEntry) -> Result<()> {
        let registrar = self.session.file().registrar(&patient.organisation)?;
        let contract = self.session.gateway(registrar, None)?.network(MAIN).contract("health");
        let (wallet, key) = (Wallet::open(patient)?, key_hash(patient)?);
        match retry(|| register_person(&contract, wallet.id(), &key, Role::Patient)).await {
            Err(error) if !error.is_refused(TAKEN.id) => Err(error.into()),
            _ => self.settle().await,
        }
    }

    /// Reads the health events of each channel, up to those of the newest block.
    pub(super) async fn record_events(&mut self) -> Result<()> {
        let (session, file) = (&self.session, self.session.file());
        let gateway = session.gateway(file.admin(HOSPITAL)?, None)?;
        for stage in &mut self.stages {
            let height = chain::height(session, file.peer_of(HOSPITAL)?, &stage.channel).await?;
            let from = From { block: Some(0), after_transaction: None };
            let stream = gateway.network(&stage.channel).chaincode_events("health", from).await?;
            let mut stream = Box::pin(stream);
            while let Some(found) = super::streams::soon(stream.try_next()).await?? {
                stage.events.extend(found.events);
                if found.block + 1 >= height {
                    break;
                }
            }
        }
        Ok(())
    }
}

/// Whom an event about a registration, a key or a suspension concerns.
pub(super) fn subject_of(event: &ChaincodeEvent) -> Option<Id> {
    let payload: Value = serde_json::from_slice(&event.payload).ok()?;
    Id::new(payload["subject"].as_str()?)
}
