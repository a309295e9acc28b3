//! `carecord org new` where there is no network yet: keys, nodes and a card.

use std::net::{IpAddr, Ipv4Addr};

use carecord_health::vocabulary::OrgKind;
use clap::Args;
use serde_json::json;

use super::New;
use crate::base::topology::User;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::consortium::founding::{Card, check_host};
use crate::error::{Failure, Outcome};
use crate::host::bringup::host::{self, FIRST_PORT, PORTS, Place, Plan};
use crate::output::Output;
use crate::session::Session;
use crate::state::{NetworkDir, NetworkFile, read_text, replace_file};

const LABEL_MAX: usize = 63;
/// Leaves room for a node's name.
const DOMAIN_MAX: usize = 180;

#[derive(Debug, Default, PartialEq, Args)]
#[command(next_help_heading = "On a host of its own")]
pub(super) struct OwnHost {
    /// Also run an orderer.
    #[arg(long)]
    orderer: bool,
    /// Kind of organisation. Default: hospital.
    #[arg(long, value_parser = ["hospital", "insurer", "research"])]
    kind: Option<String>,
    /// IP address on which the nodes listen. Default: all IPv4 addresses.
    #[arg(long, value_name = "IP")]
    listen: Option<IpAddr>,
    /// First of the eight consecutive ports that the host uses. Default: 7050.
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..=i64::from(u16::MAX - PORTS)))]
    first_port: Option<u16>,
    /// All members run on this machine, for a trial. This allows --host 127.0.0.1.
    #[arg(long)]
    one_machine: bool,
}

impl OwnHost {
    /// Fails if one of these options is given for a network's folder.
    pub(super) fn refuse(&self, file: &NetworkFile) -> Outcome<()> {
        if *self == Self::default() {
            return Ok(());
        }
        crate::cli::host::required(file, "for a host of its own, name a new directory with --dir")
    }
}

impl New {
    /// Makes the host, unless it is made, and hands out its card.
    pub(super) fn on_own_host(&self, dir: &NetworkDir, output: Output) -> Outcome<()> {
        let kind =
            self.own.kind.as_deref().and_then(OrgKind::parse_word).unwrap_or(OrgKind::Hospital);
        if !dir.has_network() {
            let issue = |file: &NetworkFile| {
                Card::issue(&Session::of(dir.clone(), file.clone()), &self.name, kind)
            };
            host::make(dir, &self.plan(kind)?, issue)?;
        }
        let path = Card::own_file(dir);
        let other = || {
            Failure::new(Code::OldFolder, "the directory already holds another host or a user")
                .at(dir.root().display())
        };
        let Card { member, kind: made, .. } =
            path.exists().then(|| Card::read(&path)).ok_or_else(other)??;
        let is_same = member.name == self.name
            && self.host.as_ref().is_none_or(|host| {
                (host.as_str(), self.own.orderer, kind)
                    == (member.host(), member.orderer.is_some(), made)
            });
        if !is_same {
            let (name, host) = (&member.name, member.host());
            return Err(other().hint(format!("it holds {name} at {host}. If that was a mistake and it has not joined a network, remove the directory")));
        }
        replace_file(&self.out, read_text(&path)?.as_bytes())?;
        let words = member.words()?;
        let value = json!({"schema": "carecord.host/v1", "name": member.name, "msp_id": member.msp_id(), "card": self.out, "words": words});
        output.result(&value, || {
            let nodes = if member.orderer.is_some() { "a peer and an orderer" } else { "and a peer" };
            format!(
                "{} has its CAs, an administrator, a registrar, {nodes} in {}; no key leaves this machine\n\
                 {} holds no secret: send it to whoever drafts the network, or invites you\nthe card's words: {words}",
                member.name,
                dir.root().display(),
                self.out.display()
            )
        });
        Ok(())
    }

    fn plan(&self, kind: OrgKind) -> Outcome<Plan> {
        let host = self.host.clone().unwrap_or_default();
        check_host(&host, self.own.one_machine)?;
        let (organisation, mut users) = self.described()?;
        carecord_channel::config::names::check_key(&organisation.msp_id)
            .map_err(|error| Failure::new(Code::Argument, error).at("--msp-id"))?;
        refuse_unfit_domain(&organisation.domain)?;
        if users.iter().all(|user| user.role.as_deref() != Some(enrolment::REGISTRAR)) {
            users.insert(0, self.user(&format!("registrar:{}", enrolment::REGISTRAR))?);
        }
        refuse_unfit(&users, kind)?;
        let peer = match &self.peers[..] {
            [] => "peer",
            [name] if !["orderer", "ca"].contains(&name.as_str()) => name,
            _ => {
                return Err(Failure::new(
                    Code::Argument,
                    "a host has exactly one peer, which must not be named orderer or ca",
                ));
            }
        };
        let all = if self.own.one_machine { Ipv4Addr::LOCALHOST } else { Ipv4Addr::UNSPECIFIED };
        let place = Place {
            host,
            listen: self.own.listen.unwrap_or_else(|| all.into()),
            first_port: self.own.first_port.unwrap_or(FIRST_PORT),
        };
        Ok(Plan { organisation, users, peer: peer.to_owned(), orders: self.own.orderer, place })
    }
}

/// Certificates name the nodes below it.
fn refuse_unfit_domain(domain: &str) -> Outcome<()> {
    let is_label = |label: &str| {
        (1..=LABEL_MAX).contains(&label.len()) && !label.starts_with('-') && !label.ends_with('-')
    };
    let is_number =
        domain.rsplit('.').take(1).all(|last| last.bytes().all(|it| it.is_ascii_digit()));
    match domain.split('.').all(is_label) && !is_number && domain.len() <= DOMAIN_MAX {
        true => Ok(()),
        false => Err(Failure::new(Code::Argument, format!("{domain:?} is not a valid domain"))
            .hint("name one with --domain, like hospital.example")),
    }
}

/// What the ledger would refuse at the end of joining is refused now.
fn refuse_unfit(users: &[User], kind: OrgKind) -> Outcome<()> {
    for (at, user) in users.iter().enumerate() {
        enrolment::check_name(&user.name)?;
        enrolment::check_fit(user.role.as_deref().unwrap_or_default(), kind)?;
        if user.name == "Admin" || users[..at].iter().any(|other| other.name == user.name) {
            return Err(Failure::new(
                Code::Argument,
                format!("there is a user {:?} already", user.name),
            )
            .hint("choose another name"));
        }
    }
    Ok(())
}
