//! `carecord chaincode builders`.

use std::path::PathBuf;

use carecord_peer::Builder;
use clap::{Args, Subcommand};
use serde_json::json;

use crate::base::node_config::NodeConfig;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::Session;

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum Builders {
    /// Let local peers build and run source chaincode. Running peers need no restart.
    Enable(Enable),
    /// Disable chaincode builders on local peers, and stop the chaincode that they run.
    Disable(Disable),
    /// List the chaincode builders that are enabled on local peers.
    List(Peers),
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Peers {
    #[command(flatten)]
    folder: Folder,
    /// Name of one peer. Default: all peers in the network directory.
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Enable {
    #[command(flatten)]
    peers: Peers,
    /// Builders to enable: `node`, `go` or `java`, or a name of your choice with --path.
    #[arg(required = true, value_name = "BUILDER")]
    names: Vec<String>,
    /// Directory of an external builder that was written for Fabric.
    #[arg(long, value_name = "DIR")]
    path: Option<PathBuf>,
    /// Confine builds and chaincode with bubblewrap. Default: as configured, or false.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "YES")]
    sandbox: Option<bool>,
    /// Environment variable of the peer to pass to the builder and its chaincode. Can be repeated.
    #[arg(long, value_name = "VARIABLE")]
    propagate: Vec<String>,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Disable {
    #[command(flatten)]
    peers: Peers,
    /// Builders to disable.
    #[arg(required = true, value_name = "BUILDER")]
    names: Vec<String>,
}

/// A peer's configuration file and its content.
type Configured = (PathBuf, NodeConfig);

impl Builders {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let peers = match self {
            Self::Enable(command) => save(command.apply(output)?)?,
            Self::Disable(command) => save(command.apply()?)?,
            Self::List(peers) => peers.load()?,
        };
        show(&peers, output);
        Ok(())
    }
}

impl Peers {
    fn load(&self) -> Outcome<Vec<Configured>> {
        let session = Session::open(&self.folder.dir)?;
        let only = self.node.as_deref().map(|name| session.file().own_node(name)).transpose()?;
        let peers = session.file().nodes_of("peer");
        let peers = peers
            .filter(|peer| only.is_none_or(|only| only.name == peer.name))
            .map(|peer| Ok((peer.config_file.clone(), NodeConfig::load(&peer.config_file)?)))
            .collect::<Outcome<Vec<_>>>()?;
        match peers.is_empty() {
            true => Err(Failure::new(Code::Argument, "only peers have chaincode builders")),
            false => Ok(peers),
        }
    }
}

impl Enable {
    fn apply(&self, output: Output) -> Outcome<Vec<Configured>> {
        let mut peers = self.peers.load()?;
        for (_, NodeConfig { chaincode_builders: builders, .. }) in &mut peers {
            for name in &self.names {
                if builders.iter().all(|it| it.name != *name) {
                    builders.push(Builder { name: name.clone(), ..Builder::default() });
                }
            }
            let mut named = builders.iter_mut().filter(|it| self.names.contains(&it.name));
            named.try_for_each(|builder| self.update(builder))?;
        }
        if all(&peers).any(|(_, builder)| !builder.sandbox) {
            output.note("without --sandbox, installed chaincode runs as the peer's user and can read its keys and data");
        }
        Ok(peers)
    }

    /// Settings that the command does not give are kept.
    fn update(&self, builder: &mut Builder) -> Outcome<()> {
        if let Some(path) = &self.path {
            builder.path = Some(path.canonicalize().map_err(|error| Failure::file(path, &error))?);
        }
        builder.sandbox = self.sandbox.unwrap_or(builder.sandbox);
        for variable in &self.propagate {
            if !builder.propagate_environment.contains(variable) {
                builder.propagate_environment.push(variable.clone());
            }
        }
        builder.check().map_err(|cause| Failure::new(Code::Argument, cause))
    }
}

impl Disable {
    fn apply(&self) -> Outcome<Vec<Configured>> {
        let mut peers = self.peers.load()?;
        let is_unknown = |name: &&String| all(&peers).all(|(_, it)| it.name != **name);
        if let Some(name) = self.names.iter().find(is_unknown) {
            return Err(Failure::new(Code::Argument, format!("builder '{name}' is not enabled"))
                .hint("nothing was changed. `carecord chaincode builders list` shows the names"));
        }
        for (_, config) in &mut peers {
            config.chaincode_builders.retain(|builder| !self.names.contains(&builder.name));
        }
        Ok(peers)
    }
}

fn save(peers: Vec<Configured>) -> Outcome<Vec<Configured>> {
    peers.iter().try_for_each(|(path, config)| config.save(path))?;
    Ok(peers)
}

/// Every builder, with its peer's name.
fn all(peers: &[Configured]) -> impl Iterator<Item = (&String, &Builder)> {
    peers.iter().flat_map(|(_, it)| it.chaincode_builders.iter().map(|builder| (&it.name, builder)))
}

fn show(peers: &[Configured], output: Output) {
    let builders = all(peers).map(
        |(peer, it)| json!({"peer": peer, "name": it.name, "path": it.path, "sandbox": it.sandbox}),
    );
    let builders = Vec::from_iter(builders);
    let value = json!({"schema": "carecord.chaincode-builders/v1", "builders": builders});
    output.result(&value, || {
        let rows = all(peers).map(|(peer, it)| {
            let path = it
                .path
                .as_ref()
                .map_or_else(|| "shipped".to_owned(), |it| it.display().to_string());
            [peer.clone(), it.name.clone(), path, if it.sandbox { "yes" } else { "no" }.to_owned()]
        });
        table(["PEER", "BUILDER", "PATH", "SANDBOX"], rows)
    });
}
