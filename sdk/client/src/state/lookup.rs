//! Nodes, people, organisations and channels by their names.

use carecord_channel::readers::Reader;
use carecord_health::vocabulary::Role;

use super::{ChannelEntry, NetworkFile, NodeEntry, OrganisationEntry, UserEntry};
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};

impl NetworkFile {
    /// The nodes of this folder, then those on other hosts.
    pub fn all_nodes(&self) -> impl Iterator<Item = &NodeEntry> {
        self.nodes.iter().chain(&self.others.nodes)
    }

    /// The node named `name`, here or on another host.
    pub fn node(&self, name: &str) -> Outcome<&NodeEntry> {
        self.all_nodes().find(|node| node.name == name).ok_or_else(|| self.no_node(name))
    }

    /// Nodes that share a short name are known by their full names, which the failure lists.
    fn no_node(&self, name: &str) -> Failure {
        let names = || self.all_nodes().map(|node| node.name.as_str());
        let is_full_name = |full: &&str| {
            self.organisations.iter().any(|it| *full == format!("{name}.{}", it.domain))
        };
        let namesakes = Vec::from_iter(names().filter(is_full_name));
        if namesakes.len() < 2 {
            return unknown("node", name, names());
        }
        Failure::new(Code::Argument, format!("several nodes have the name {name:?}"))
            .hint(format!("use one of {}", namesakes.join(", ")))
    }

    /// The node named `name`, for who needs its files or its process.
    pub fn own_node(&self, name: &str) -> Outcome<&NodeEntry> {
        self.node(name)?.here()
    }

    /// The person named `name`: plainly, or as `name@domain` or `name@Organisation`.
    pub fn user(&self, name: &str) -> Outcome<&UserEntry> {
        let plain = |user: &&UserEntry| user.name == name;
        let with_organisation = |user: &&UserEntry| {
            name.split_once('@').is_some_and(|(first, place)| {
                user.name == first
                    && self
                        .organisations
                        .iter()
                        .filter(|organisation| organisation.name == user.organisation)
                        .any(|organisation| {
                            organisation.name == place || organisation.domain == place
                        })
            })
        };
        let namesakes: Vec<&UserEntry> = self.users.iter().filter(plain).collect();
        match namesakes[..] {
            [user] => return Ok(user),
            [] => {}
            _ => {
                let names: Vec<String> =
                    namesakes.iter().map(|user| self.full_name(user)).collect();
                let cause = format!("several users have the name {name:?}");
                return Err(Failure::new(Code::Argument, cause)
                    .hint(format!("use one of {}", names.join(", "))));
            }
        }
        self.users.iter().find(with_organisation).ok_or_else(|| {
            let names: Vec<String> = self.users.iter().map(|user| self.full_name(user)).collect();
            unknown("user", name, names.iter().map(String::as_str))
        })
    }

    /// The name that means `user` and nobody else: `name@Organisation` where several have the name.
    pub fn full_name(&self, user: &UserEntry) -> String {
        let namesakes = self.users.iter().filter(|other| other.name == user.name).count();
        if namesakes < 2 {
            user.name.clone()
        } else {
            format!("{}@{}", user.name, user.organisation)
        }
    }

    /// The administrator of the organisation `name`.
    pub fn admin(&self, organisation: &str) -> Outcome<&UserEntry> {
        self.users
            .iter()
            .find(|user| user.admin && user.organisation == organisation)
            .ok_or_else(|| unknown("administrator of", organisation, std::iter::empty()))
    }

    /// Who registers the people of `organisation`.
    pub fn registrar(&self, organisation: &str) -> Outcome<&UserEntry> {
        let role = Role::Admin.as_str();
        let fits = |user: &&UserEntry| {
            user.organisation == organisation && user.role.as_deref() == Some(role)
        };
        self.users.iter().find(fits).ok_or_else(|| {
            Failure::missing(Missing::Registrar, format!("organisation {organisation} has no user with the role {role}"))
                .hint("add one to the topology, or `carecord identity register NAME --organisation ORG --role hospital-admin`")
        })
    }

    /// Who asks a node of `organisation` for what every member may read: its administrator, or whoever has keys here.
    pub fn reader(&self, organisation: &str) -> Outcome<&UserEntry> {
        self.admin(organisation).or_else(|failure| {
            let own = self.users.iter().min_by_key(|user| (!user.admin, user.reader().is_person()));
            own.filter(|_| self.is_host()).ok_or(failure)
        })
    }

    /// The organisation named `name`, here or on another host.
    pub fn organisation(&self, name: &str) -> Outcome<&OrganisationEntry> {
        let all = || self.organisations.iter().chain(&self.others.organisations);
        let names = || all().map(|organisation| organisation.name.as_str());
        all()
            .find(|organisation| organisation.name == name)
            .ok_or_else(|| unknown("organisation", name, names()))
    }

    /// The channel named `name`, or the first if none is named.
    pub fn channel(&self, name: Option<&str>) -> Outcome<&ChannelEntry> {
        let names = || self.channels.iter().map(|channel| channel.name.as_str());
        match name {
            None => self.channels.first().ok_or_else(|| {
                Failure::missing(
                    Missing::Channel,
                    "this network directory has not joined a channel yet",
                )
                .hint("join one with `carecord network join FILE`")
            }),
            Some(name) => self
                .channels
                .iter()
                .find(|channel| channel.name == name)
                .ok_or_else(|| unknown("channel", name, names())),
        }
    }

    /// The nodes of this folder that run as `role`.
    pub fn nodes_of<'a>(&'a self, role: &'a str) -> impl Iterator<Item = &'a NodeEntry> {
        self.nodes.iter().filter(move |node| node.role == role)
    }

    /// All peers, those of this folder first.
    pub fn peers(&self) -> impl Iterator<Item = &NodeEntry> {
        self.all_nodes().filter(|node| node.role == "peer")
    }

    /// The peers of a channel's members.
    pub fn peers_on<'a>(
        &'a self,
        channel: &'a ChannelEntry,
    ) -> impl Iterator<Item = &'a NodeEntry> {
        self.peers().filter(|node| channel.organisations.contains(&node.organisation))
    }

    /// The peers of an organisation, those of this directory first.
    pub fn peers_of<'a>(&'a self, organisation: &'a str) -> impl Iterator<Item = &'a NodeEntry> {
        self.peers().filter(move |node| node.organisation == organisation)
    }

    /// Whether an organisation has more than one peer.
    pub fn has_several_peers(&self, organisation: &str) -> bool {
        self.peers_of(organisation).count() > 1
    }

    /// The first peer of the organisation `name`.
    pub fn peer_of(&self, organisation: &str) -> Outcome<&NodeEntry> {
        self.peers().find(|node| node.organisation == organisation).ok_or_else(|| {
            unknown("peer of", organisation, self.peers().map(|node| node.organisation.as_str()))
        })
    }
}

impl UserEntry {
    /// Their column in the table of readers, as far as their certificate tells.
    pub fn reader(&self) -> Reader {
        if self.admin { Reader::Operator } else { Reader::of_role(self.role.as_deref()) }
    }
}

impl NodeEntry {
    /// Itself, unless it runs on another host.
    pub fn here(&self) -> Outcome<&Self> {
        if self.is_here() {
            return Ok(self);
        }
        let hint =
            format!("the operators of {} must run this on their own host", self.organisation);
        Err(Failure::new(Code::Argument, "the node runs on another host").at(&self.name).hint(hint))
    }
}

fn unknown<'a>(what: &str, name: &str, known: impl Iterator<Item = &'a str>) -> Failure {
    let known: Vec<&str> = known.collect();
    let failure = Failure::missing(Missing::Name, format!("the network has no {what} {name:?}"));
    if known.is_empty() {
        return failure;
    }
    let all = format!("known names: {}", known.join(", "));
    match nearest(name, &known) {
        Some(near) => failure.hint(format!("did you mean {near}? {all}")),
        None => failure.hint(all),
    }
}

/// The name that somebody who typed `name` most likely meant.
fn nearest<'a>(name: &str, known: &[&'a str]) -> Option<&'a str> {
    /// Least likeness, of 1, that is worth a question.
    const LIKENESS_MIN: f64 = 0.8;
    let likeness = |other: &str| {
        strsim::normalized_damerau_levenshtein(&name.to_lowercase(), &other.to_lowercase())
    };
    let near = known.iter().max_by(|a, b| likeness(a).total_cmp(&likeness(b)))?;
    (likeness(near) >= LIKENESS_MIN).then_some(near)
}
