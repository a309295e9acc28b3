//! `carecord org new`: one more organisation in a network's folder, or one on a host of its own.

mod host;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::bringup;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::configtx;
use crate::configuring::organisation;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::people;
use crate::state::{NetworkDir, NetworkFile};
use crate::topology::{Node, Organisation, OrganisationRole, Topology, User};

#[derive(Debug, Args)]
pub(in crate::cli) struct New {
    #[command(flatten)]
    folder: Folder,
    /// Name of the organisation.
    name: String,
    /// What its certificates are known by; the name and "MSP" if not given.
    #[arg(long)]
    msp_id: Option<String>,
    /// What its nodes and people are named by; on a host of its own its name in small letters if not given.
    #[arg(long)]
    domain: Option<String>,
    /// Two letters for its certificates.
    #[arg(long)]
    country: Option<String>,
    /// Name of a peer; in a network's folder it may be given again.
    #[arg(long = "peer", value_name = "NAME")]
    peers: Vec<String>,
    /// The name by which others call its machine; in a network's folder 127.0.0.1 if not given.
    #[arg(long)]
    host: Option<String>,
    #[command(flatten)]
    own: host::OwnHost,
    /// A person and the role; may be given again.
    #[arg(long = "user", value_name = "NAME:ROLE")]
    users: Vec<String>,
    /// Where its card or its definition goes: what the members need to let it in.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Seconds to wait for its peers.
    #[arg(long, default_value_t = 30, value_name = "SECONDS")]
    timeout: u64,
}

// === impl New ===

impl New {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        if !dir.has_network() && self.host.is_some() || dir.read().is_ok_and(|file| file.is_host())
        {
            return self.on_own_host(&dir, output);
        }
        let file = dir.read().map_err(|failure| match dir.has_network() {
            true => failure,
            false => failure.hint("on a machine of its own, give --host, the name by which others call it; else name the network's folder with --dir"),
        })?;
        let newcomer = self.newcomer(&file)?;
        let file = bringup::add_organisation(&dir, &newcomer)?;
        let entry = file.organisation(&self.name)?;
        let definition = organisation::to_json(&organisation::definition(&file, entry)?)?;
        crate::state::replace_file(&self.out, configtx::text(&definition).as_bytes())?;
        let own = NetworkFile {
            nodes: file
                .nodes
                .iter()
                .filter(|node| node.organisation == self.name)
                .cloned()
                .collect(),
            ..file.clone()
        };
        bringup::start(&own, Duration::from_secs(self.timeout), output)?;
        let users: Vec<&str> = file
            .users
            .iter()
            .filter(|user| user.organisation == self.name)
            .map(|user| user.name.as_str())
            .collect();
        let value = json!({
            "schema": "carecord.organisation/v1", "name": entry.name, "msp_id": entry.msp_id,
            "nodes": own.nodes, "users": users, "definition": self.out,
        });
        output.result(&value, || {
            format!(
                "{} ({}) is made, with {} and the people {}\nits definition is {}: `carecord org invite {} …` lets it in",
                entry.name,
                entry.msp_id,
                self.peers.join(", "),
                users.join(", "),
                self.out.display(),
                self.out.display()
            )
        });
        Ok(())
    }

    /// The newcomer as a topology of its own.
    fn newcomer(&self, file: &NetworkFile) -> Outcome<Topology> {
        self.own.refuse(file)?;
        if self.peers.is_empty() || self.domain.is_none() {
            return Err(Failure::new(
                Code::Argument,
                "an organisation in a network's folder needs --domain and --peer",
            ));
        }
        let (organisation, users) = self.described()?;
        let node = |name: &String| Node {
            name: name.clone(),
            organisation: self.name.clone(),
            role: OrganisationRole::Peer,
            host: self.host.clone().unwrap_or_else(|| "127.0.0.1".to_owned()),
            port: None,
            cluster_port: None,
            operations_port: None,
            admin_port: None,
        };
        Ok(Topology {
            name: file.name.clone(),
            operations_tls: file.nodes.iter().any(|node| node.operations_tls.is_some()),
            ca: false,
            organisations: vec![organisation],
            nodes: self.peers.iter().map(node).collect(),
            channels: Vec::new(),
            users,
        })
    }

    fn described(&self) -> Outcome<(Organisation, Vec<User>)> {
        let organisation = Organisation {
            name: self.name.clone(),
            msp_id: self.msp_id.clone().unwrap_or_else(|| format!("{}MSP", self.name)),
            domain: self.domain.clone().unwrap_or_else(|| self.name.to_lowercase()),
            country: self.country.clone(),
            role: OrganisationRole::Peer,
            roles: carecord_ca::attributes::ROLES.map(str::to_owned).to_vec(),
        };
        for name in self.peers.iter().chain([&self.name, &organisation.domain]) {
            carecord_channel::config::names::check_key(name)
                .map_err(|error| Failure::new(Code::Argument, error).at(name))?;
        }
        Ok((organisation, self.users.iter().map(|text| self.user(text)).collect::<Outcome<_>>()?))
    }

    fn user(&self, text: &str) -> Outcome<User> {
        let (name, role) = text.split_once(':').ok_or_else(|| {
            Failure::new(Code::Argument, format!("{text:?} does not say a name and a role"))
                .hint("write it like --user pharmacist:practitioner")
        })?;
        people::check_role(role)?;
        Ok(User {
            name: name.to_owned(),
            organisation: self.name.clone(),
            role: Some(role.to_owned()),
            key: Default::default(),
        })
    }
}
