//! Arguments that say which network, channel, node and person a command is about.

use std::path::PathBuf;

use carecord_health::consent::decision::purposes_of;
use carecord_health::ids::Id;
use carecord_health::vocabulary::{Purpose, Role};
use carecord_sdk::health::{Found, Person, calls};
use carecord_sdk::{Contract, Network};
use clap::Args;

use crate::circles::Partial;
use crate::codes::Code;
use crate::error::{Failure, Outcome, Symptom};
use crate::output::{Output, shell_word};
use crate::session::{Session, from_sdk, issuer, takes_connections};
use crate::state::{NodeEntry, UserEntry, read_credential};

/// Which network.
#[derive(Debug, Clone, Args)]
pub struct Folder {
    /// Network directory.
    #[arg(long, env = "CARECORD_DIR", default_value = "carecord-network", value_name = "DIR")]
    pub dir: PathBuf,
}

/// Which chain: a channel at a node.
#[derive(Debug, Clone, Args)]
pub struct Chain {
    /// Of which network.
    #[command(flatten)]
    pub folder: Folder,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    pub channel: Option<String>,
    /// Node to connect to. Default: the first peer that responds.
    #[arg(long, env = "CARECORD_NODE")]
    pub node: Option<String>,
}

/// Which person at which gateway.
#[derive(Debug, Clone, Args)]
pub struct Caller {
    /// Where.
    #[command(flatten)]
    pub chain: Chain,
    /// User to act as. `carecord identity list` shows the users.
    #[arg(long = "as", env = "CARECORD_AS", value_name = "USER")]
    pub user: String,
}

// === impl Chain ===

impl Chain {
    /// Opens the network's folder.
    pub fn open(&self) -> Outcome<Session> {
        let mut session = Session::open(&self.folder.dir)?;
        session.node.clone_from(&self.node);
        Ok(session)
    }

    /// The channel that is named, or the first.
    pub fn channel<'a>(&self, session: &'a Session) -> Outcome<&'a str> {
        Ok(&session.file().channel(self.channel.as_deref())?.name)
    }

    /// The node that is named, or one that serves the channel.
    pub fn node<'a>(&self, session: &'a Session) -> Outcome<&'a NodeEntry> {
        let file = session.file();
        if let Some(name) = &self.node {
            return file.node(name);
        }
        let members = &file.channel(self.channel.as_deref())?.organisations;
        let mut peers = members.iter().filter_map(|member| file.peer_of(member).ok());
        match peers.find(|peer| takes_connections(peer)) {
            Some(peer) => Ok(peer),
            // None: the first one, so that the failure names it.
            None => file.peer_of(members.first().map_or("", String::as_str)),
        }
    }

    /// Like [`Self::node`], and the default also skips unresponsive peers.
    pub async fn responsive_node<'a>(&self, session: &'a Session) -> Outcome<&'a NodeEntry> {
        if self.node.is_some() {
            return self.node(session);
        }
        let file = session.file();
        let members = &file.channel(self.channel.as_deref())?.organisations;
        let peers = Vec::from_iter(members.iter().filter_map(|member| file.peer_of(member).ok()));
        session.first_responsive(peers).await.map_or_else(|| self.node(session), Ok)
    }

    /// Says at which peers a gateway that could not be reached may be.
    pub fn placed<T>(&self, result: Outcome<T>) -> Outcome<T> {
        result.map_err(|failure| {
            if failure.code() != Code::GatewayUnreachable.text() || failure.has_place() {
                return failure;
            }
            match self.deaf_peers() {
                Ok(names) if !names.is_empty() => failure.at(names.join(", ")),
                _ => failure,
            }
        })
    }

    /// Peers of the channel that take no connection.
    fn deaf_peers(&self) -> Outcome<Vec<String>> {
        let session = self.open()?;
        let members = &session.file().channel(self.channel.as_deref())?.organisations;
        let peers = session.file().peers();
        let deaf = peers
            .filter(|node| members.contains(&node.organisation))
            .filter(|node| !takes_connections(node));
        Ok(deaf.map(|node| format!("{} at {}", node.name, node.address)).collect())
    }
}

// === impl Caller ===

impl Caller {
    /// Opens the network's folder.
    pub fn open(&self) -> Outcome<Session> {
        self.chain.open()
    }

    /// Who calls.
    pub fn user<'a>(&self, session: &'a Session) -> Outcome<&'a UserEntry> {
        session.file().user(&self.user)
    }

    /// The role for which the caller was enrolled, if the health contracts know it.
    pub fn role(&self, session: &Session) -> Outcome<Option<Role>> {
        Ok(self.user(session)?.role.as_deref().and_then(Role::parse_word))
    }

    /// The channel as the caller reaches it.
    pub fn network(&self, session: &Session) -> Outcome<Network> {
        let gateway = session.gateway(self.user(session)?, self.chain.node.as_deref())?;
        Ok(gateway.network(self.chain.channel(session)?))
    }

    /// The caller, who must be registered: else every later refusal would name another cause.
    pub async fn person(&self, session: &Session) -> Outcome<Person> {
        Ok(self.look_up(session, None, None).await?.0)
    }

    /// The same, with what [`Person::look_up`] finds for somebody who is registered. The default patient is the caller.
    pub(super) async fn look_up(
        &self,
        session: &Session,
        patient: Option<&Id>,
        record: Option<&Id>,
    ) -> Outcome<(Person, Option<Found>)> {
        let user = self.user(session)?;
        session.prefer_current_peers(user, self.chain.channel(session)?).await?;
        let person = session.person(user, self.chain.channel(session)?)?;
        let known = person.look_up(patient.unwrap_or_else(|| person.id()), record).await;
        // Administrators have no registration. The command's own call then says which roles it is for.
        if known.as_ref().is_err_and(|error| error.is_refused(carecord_chaincode::codes::ROLE.id)) {
            return Ok((person, None));
        }
        let found = known.map_err(|error| {
            let failure = from_sdk(&error);
            if !failure.shows(Symptom::Unregistered) {
                return failure;
            }
            let name = session.file().full_name(user);
            let dir = shell_word(session.dir().root());
            failure.at(&name).hint(format!(
                "register the person first: `carecord identity register --dir {dir} {name}`"
            ))
        })?;
        Ok((person, Some(found)))
    }

    /// Like [`Caller::person`], but it also fails if a patient's hospital cannot serve their home channel.
    pub(super) async fn served_at_home(&self, session: &Session) -> Outcome<Person> {
        let person = self.person(session).await?;
        let at_home = person.at_own_home().await.map_err(|error| from_sdk(&error))?;
        if at_home.channel_name() != person.channel_name() {
            // After a move, the certificate can be that of an earlier hospital.
            let homes = person.homes().await.map_err(|error| from_sdk(&error))?;
            let home = homes.iter().find(|it| it.channel == at_home.channel_name());
            let hospital = home.map(|it| it.hospital.as_str());
            let proposal =
                calls::identity::me().proposal(at_home.contract()).organisations(hospital);
            async { proposal.build()?.evaluate().await }.await.map_err(|error| from_sdk(&error))?;
        }
        Ok(person)
    }

    /// The caller on the channel, and then in each circle in which they are entered; each with its channel.
    pub async fn everywhere(&self, session: &Session) -> Outcome<Vec<(String, Person)>> {
        Ok(self.places(session, None).await?.items)
    }

    /// The same. With `warn`, a circle with a damaged ledger is skipped with a warning.
    pub(super) async fn places(
        &self,
        session: &Session,
        warn: Option<Output>,
    ) -> Outcome<Partial<(String, Person)>> {
        self.places_beside(self.person(session).await?, session, warn).await
    }

    /// The same for a caller who is already known on the channel.
    pub(super) async fn places_beside(
        &self,
        here: Person,
        session: &Session,
        warn: Option<Output>,
    ) -> Outcome<Partial<(String, Person)>> {
        let user = self.user(session)?;
        let channel = here.channel_name().to_owned();
        let mut places = match warn {
            Some(output) => Partial::of(session.ask_circles(user, &channel).await, output)?,
            None => {
                Partial { items: session.in_circles(user, &channel).await?, is_incomplete: false }
            }
        };
        places.items.insert(0, (channel, here));
        Ok(places)
    }

    /// The caller at another member's gateway on a main channel, if one answers and knows them, and no node was named.
    pub(super) async fn at_another_member(&self, session: &Session) -> Option<Person> {
        let channel = self.chain.channel(session).ok().filter(|_| self.chain.node.is_none());
        let channel = channel.filter(|it| carecord_health::circle::parent(it).is_none())?;
        let person = session.person(self.user(session).ok()?, channel).ok()?;
        let person = person.through_other_members().ok()?;
        person.call(calls::identity::me()).await.ok()?;
        Some(person)
    }

    /// Says at which peers a gateway that could not be reached may be, and why this caller is refused.
    pub fn placed<T>(&self, result: Outcome<T>) -> Outcome<T> {
        self.chain.placed(result).map_err(|failure| {
            let failure = self.named(failure);
            let Some(reason) = self.reason(&failure) else { return failure };
            failure.hint(reason)
        })
    }

    /// Names the nodes whose addresses a gateway gave.
    fn named(&self, failure: Failure) -> Failure {
        let Ok(session) = self.open() else { return failure };
        let nodes = session.file().all_nodes();
        nodes.fold(failure, |failure, node| failure.naming(&node.name, &node.address))
    }

    /// What the network's folder tells of the cause that the failure itself leaves open.
    fn reason(&self, failure: &Failure) -> Option<String> {
        let session = self.open().ok()?;
        let user = self.user(&session).ok()?;
        if failure.shows(Symptom::ChannelDenied) {
            return session.own_fault(user, self.chain.channel(&session).ok()?);
        }
        if !failure.shows(Symptom::UntrustedCertificate) {
            return None;
        }
        let node = match &self.chain.node {
            Some(name) => session.file().node(name).ok()?,
            None => session.file().peer_of(&user.organisation).ok()?,
        };
        let trusted = issuer(&read_credential(&node.tls_ca_file).ok()?)?;
        Some(format!(
            "{} at {} must show a certificate of {trusted} ({}) for the name {}: is network.json about this node, and \
             the CA file its organisation's? If the roots were rotated while this directory was unused, see `carecord network refresh --help`",
            node.name,
            node.address,
            node.tls_ca_file.display(),
            node.tls_server_name
        ))
    }

    /// A chaincode as the caller reaches it.
    pub fn contract(&self, session: &Session, chaincode: &str) -> Outcome<Contract> {
        Ok(self.network(session)?.contract(chaincode))
    }
}

/// For which purpose.
#[derive(Debug, Clone, Args)]
pub struct Purposeful {
    /// Purpose of use: TREAT, ETREAT, HPAYMT, HOPERAT, HRESCH or PATRQT. Default: the usual purpose of the reader's
    /// role.
    #[arg(long, env = "CARECORD_PURPOSE")]
    purpose: Option<String>,
}

// === impl Purposeful ===

impl Purposeful {
    /// The purpose of a grant to somebody of this role: one for which they can read at all.
    pub fn granted_to(&self, reader: Role) -> Outcome<Purpose> {
        let (purpose, usable) = (self.purpose(Some(reader))?, purposes_of(reader));
        if usable.contains(&purpose) {
            return Ok(purpose);
        }
        let words: Vec<&str> = usable.iter().map(|purpose| purpose.as_str()).collect();
        let cause = format!(
            "the role {} cannot read records for the purpose {}",
            reader.as_str(),
            purpose.as_str()
        );
        Err(Failure::new(Code::Argument, cause).hint(match (reader, words.is_empty()) {
            (Role::Auditor | Role::Regulator, _) => {
                "an auditor can be allowed to read the audit log: `carecord audit allow`".to_owned()
            }
            (_, true) => "users with this role cannot read records".to_owned(),
            _ => format!("it reads for {}", words.join(", ")),
        }))
    }

    /// The first purpose that a reader of this role can act for.
    pub(super) fn usual(reader: Option<Role>) -> Purpose {
        let usual = reader.and_then(|role| match role {
            Role::Auditor => Some(Purpose::Operations),
            _ => purposes_of(role).first().copied(),
        });
        usual.unwrap_or(Purpose::Treatment)
    }

    /// The purpose that was named, or else the first one that a reader of this role can act for.
    pub fn purpose(&self, reader: Option<Role>) -> Outcome<Purpose> {
        let Some(word) = &self.purpose else {
            return Ok(Self::usual(reader));
        };
        Purpose::parse_word(word).ok_or_else(|| {
            let words: Vec<&str> = Purpose::ALL.iter().map(|purpose| purpose.as_str()).collect();
            Failure::new(Code::Argument, format!("{word:?} is not a purpose of use"))
                .hint(format!("use one of {}", words.join(", ")))
        })
    }
}
