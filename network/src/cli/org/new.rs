//! `carecord org new`: one more organisation in a network's folder, or one on a host of its own.

mod host;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::admin::configtx;
use crate::admin::configuring::organisation;
use crate::base::topology::{Node, Organisation, OrganisationRole, Topology, User};
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::state::{NetworkDir, NetworkFile};

#[derive(Debug, Args)]
pub(in crate::cli) struct New {
    #[command(flatten)]
    folder: Folder,
    /// Name of the organisation.
    name: String,
    /// MSP id. Default: the name followed by "MSP".
    #[arg(long)]
    msp_id: Option<String>,
    /// Domain in the names of its nodes and users. Default on its own host: the name in lower case.
    #[arg(long)]
    domain: Option<String>,
    /// Two-letter country code, used in the certificates.
    #[arg(long)]
    country: Option<String>,
    /// Name of a peer. Repeatable in an existing network directory.
    #[arg(long = "peer", value_name = "NAME")]
    peers: Vec<String>,
    /// Host name by which other members reach this machine. Default in an existing network directory: 127.0.0.1.
    #[arg(long)]
    host: Option<String>,
    #[command(flatten)]
    own: host::OwnHost,
    /// User to create, with their role. Repeatable.
    #[arg(long = "user", value_name = "NAME:ROLE")]
    users: Vec<String>,
    /// File to write the organisation's descriptor or definition to. The members need it to admit the organisation.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Seconds to wait for the organisation's peers to start.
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
            false => failure.hint("on its own machine, give --host with the name by which others reach it. Otherwise name the network directory with --dir"),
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
                Vec::from_iter(own.nodes.iter().map(|node| node.name.as_str())).join(", "),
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
                "an organisation in an existing network directory needs --domain and --peer",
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
            Failure::new(Code::Argument, format!("{text:?} is not of the form NAME:ROLE"))
                .hint("write it like --user pharmacist:practitioner")
        })?;
        enrolment::check_role(role)?;
        Ok(User {
            name: name.to_owned(),
            organisation: self.name.clone(),
            role: Some(role.to_owned()),
            key: Default::default(),
        })
    }
}
