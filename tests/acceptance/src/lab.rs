//! Test hosts on one machine. Each has its own network, processes and disk, and sees no other's; no packet leaves the check's namespace.
//!
//! On a host, `/srv` is its disk and `/mnt` the post, which all can read. The check itself sees all disks, and reaches every host
//! on a line that never breaks.

mod host;
mod script;
mod switch;
mod writers;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::Session;
use carecord::state::{NodeEntry, replace_file};
use carecord::{chain, members};
use carecord_wait::{holds, until};
use serde_json::Value;

use crate::chains::{self, Verdict};
use crate::load::Acknowledged;
use crate::program::{Program, Said};
use crate::trial::CHANNEL;
use crate::{Context, Finding, namespace};
use host::Host;
pub(super) use host::NETWORK_DIR;
pub(super) use switch::Line;
use switch::Switch;
pub(super) use writers::Writers;

/// All there are; each is called `ledger.NAME.example`.
pub(super) const HOSTS: [&str; 10] = [
    "hospital-a",
    "hospital-b",
    "insurer",
    "research",
    "clinic",
    "laptop",
    SECOND_HOST,
    "hospital-b2",
    "hospital-c",
    "hospital-c2",
];
/// Of hospital A. It stays empty unless a check adds a peer there.
pub(super) const SECOND_HOST: &str = "hospital-a2";
const PATIENCE: Duration = Duration::from_secs(90);

/// The hosts, which end with it.
pub(super) struct Lab {
    root: PathBuf,
    binary: PathBuf,
    hosts: BTreeMap<&'static str, Host>,
    switch: Switch,
    /// The twelve words that somebody has read out last.
    words: String,
}

/// What `work` finds as the check `name`, in namespaces in which it can make a lab.
pub(super) async fn apart(
    context: &Context,
    name: &str,
    work: impl Future<Output = Outcome<Finding>>,
) -> Outcome<Finding> {
    match namespace::refused("test hosts", host::PROBE).await {
        Some(left_out) => Ok(left_out),
        None => namespace::apart(context, name, work).await,
    }
}

impl Lab {
    /// Switches all hosts on, with empty disks.
    pub(super) async fn up(context: &Context) -> Outcome<Self> {
        let (root, binary) = (context.work.join("lab"), context.binary.clone());
        let switch = Switch::start().map_err(|error| Failure::new(Code::Short, error))?;
        let mut lab = Self { root, binary, hosts: BTreeMap::new(), switch, words: String::new() };
        let own_names = lab.root.join("names-of-the-check");
        replace_file(&own_names, switch::names(switch::service_address).as_bytes())?;
        replace_file(&lab.root.join("names"), switch::names(switch::address).as_bytes())?;
        let bind = Program::new("mount").args(["--bind"]).args([own_names]).args(["/etc/hosts"]);
        bind.succeed(PATIENCE).await?;
        for name in HOSTS {
            lab.hosts.insert(name, Host::on(&lab.root, name, &lab.binary).await?);
        }
        Ok(lab)
    }

    /// The host burns down, and a new machine gets its name.
    pub(super) async fn lose(&mut self, name: &'static str) -> Outcome<()> {
        if let Some(host) = self.hosts.remove(name) {
            host.off().await?;
        }
        let disk = self.disk(name);
        // The disk may be a mount point.
        Program::new("find")
            .args([&disk])
            .args(["-mindepth", "1", "-delete"])
            .succeed(PATIENCE)
            .await?;
        self.hosts.insert(name, Host::on(&self.root, name, &self.binary).await?);
        Ok(())
    }

    /// The program that hosts get when they are next lost.
    pub(super) fn install(&mut self, binary: PathBuf) {
        self.binary = binary;
    }

    /// What the line of a host does from now on.
    pub(super) fn set(&self, name: &str, line: Line) {
        self.switch.set(switch::port_of(name), line);
    }

    /// Makes the hosts resolve one host's name to an address of the check, and returns that address. `None` ends this.
    pub(super) async fn divert(&self, name: Option<&str>) -> Outcome<std::net::Ipv4Addr> {
        let (address, path) = (switch::own_address(0), self.root.join("names"));
        for (port, host) in HOSTS.iter().enumerate().skip(1) {
            self.run(
                host,
                &format!("ip route replace {address} via {}", switch::own_address(port)),
            )
            .await?;
        }
        let diverted = name.map(switch::port_of);
        let names =
            switch::names(
                |port| if Some(port) == diverted { address } else { switch::address(port) },
            );
        // The hosts have mounted this very file, so it must not be replaced.
        std::fs::write(&path, names).map(|()| address).map_err(|it| Failure::file(&path, &it))
    }

    pub(super) fn disk(&self, name: &str) -> PathBuf {
        self.root.join("disks").join(name)
    }

    pub(super) fn post(&self) -> PathBuf {
        self.root.join("post")
    }

    /// Runs shell commands on a host; they must succeed.
    pub(super) async fn run(&self, name: &str, script: &str) -> Outcome<Said> {
        self.shell(name, script)?.succeed(PATIENCE).await.map_err(|failure| {
            Failure::new(Code::Short, format!("{script}\n{}", failure.cause())).at(name)
        })
    }

    /// What a command of ours answers on a host.
    pub(super) async fn ask(&self, name: &str, arguments: &str) -> Outcome<Value> {
        let said = self.run(name, &format!("carecord {arguments} -o json")).await?;
        serde_json::from_str(&said.out).map_err(|error| Failure::new(Code::Short, error))
    }

    /// Holds the chains of all nodes of the hosts `names` against each other and against `promises`, once they are equally long.
    pub(super) async fn judge(
        &self,
        names: &[&str],
        promises: &[Acknowledged],
    ) -> Outcome<Verdict> {
        let mut sessions = Vec::new();
        for name in names {
            // Any command makes a host learn who the members are.
            self.run(name, "carecord network show").await?;
            sessions.push(Session::open(&self.disk(name).join(NETWORK_DIR))?);
        }
        // Each is read with the keys of the next: a host calls its own nodes at 127.0.0.1.
        let mut nodes: Vec<(&Session, &NodeEntry)> = Vec::new();
        for (own, reader) in sessions.iter().zip(sessions.iter().cycle().skip(1)) {
            let all = members::nodes(reader, reader.file().channel(Some(CHANNEL))?).into_iter();
            nodes
                .extend(all.filter(|it| it.organisation == own.file().name).map(|it| (reader, it)));
        }
        level(&nodes).await?;
        let mut read = Vec::new();
        for (session, node) in nodes {
            read.push(chains::read(session, node).await?);
        }
        Ok(Verdict::new(&read, promises))
    }

    pub(super) fn shell(&self, name: &str, script: &str) -> Outcome<Program> {
        let host = self
            .hosts
            .get(name)
            .ok_or_else(|| Failure::new(Code::Short, "no such host").at(name))?;
        Ok(host.shell(script, &self.words))
    }
}

async fn level(nodes: &[(&Session, &NodeEntry)]) -> Outcome<()> {
    until(PATIENCE, || async {
        let mut heights = Vec::new();
        for (session, node) in nodes {
            heights.push((&node.name, chain::height(session, node, CHANNEL).await.ok()));
        }
        let are_level =
            heights.iter().all(|(_, height)| height.is_some() && *height == heights[0].1);
        holds(are_level, || Failure::new(Code::Short, format!("heights differ: {heights:?}")))
    })
    .await
}
