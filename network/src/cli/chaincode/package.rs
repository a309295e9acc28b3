//! `carecord chaincode package` and `install`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use crate::admin::chaincodes::{self, Content, Package, Source};
use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::replace_file;

#[derive(Debug, Args)]
pub(in crate::cli) struct Make {
    /// Name of a chaincode that is built into Carecord's peers, such as `health`.
    #[arg(required_unless_present_any = ["service", "source"], conflicts_with = "service")]
    name: Option<String>,
    /// Directory of a Node.js, Go or Java chaincode project.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["name", "service", "tls_root"])]
    source: Option<PathBuf>,
    /// Address at which peers connect to external chaincode (chaincode as a service).
    #[arg(long, value_name = "HOST:PORT")]
    service: Option<String>,
    /// PEM file with the root certificates of the chaincode service's TLS. Default: no TLS.
    #[arg(long, value_name = "FILE", requires = "service")]
    tls_root: Option<PathBuf>,
    /// META-INF directory whose `statedb/couchdb` holds indexes for rich queries. --source uses the project's own.
    #[arg(long, value_name = "DIR", conflicts_with = "source")]
    meta_inf: Option<PathBuf>,
    /// Label of the package. It is the first part of the package id.
    #[arg(long)]
    label: String,
    /// File to write the package to.
    #[arg(long, value_name = "FILE")]
    to: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Install {
    #[command(flatten)]
    folder: Folder,
    /// Package file, from `carecord chaincode package` or from Fabric's tools.
    package: PathBuf,
    /// Organisation on whose peers the package is installed. Default: all that have peers.
    #[arg(long, alias = "organization", value_name = "NAME")]
    organisation: Option<String>,
}

// === impl Make ===

impl Make {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let content = match (self.service, self.name) {
            (Some(address), _) => {
                let read = |path: &PathBuf| crate::state::read_text(path);
                Content::Service { address, root: self.tls_root.as_ref().map(read).transpose()? }
            }
            (None, name) => Content::BuiltIn(name.unwrap_or_default()),
        };
        let package = match (&self.source, &self.meta_inf) {
            (Some(source), _) => Source::scan(source)?.without(&self.to).package(&self.label)?,
            (None, Some(meta_inf)) => Package::with_indexes(&self.label, &content, meta_inf)?,
            (None, None) => Package::new(&self.label, &content)?,
        };
        replace_file(&self.to, &package.bytes)?;
        let id = package.id(&self.label);
        let value = json!({
            "schema": "carecord.chaincode-package/v1",
            "package_id": id,
            "file": self.to,
        });
        output.result(&value, || id.clone());
        Ok(())
    }
}

// === impl Install ===

impl Install {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let file = session.file();
        if let Some(name) = &self.organisation {
            file.peer_of(name)?.here()?;
        }
        let package = Package::read(&self.package)?;
        let asked = |name: &str| self.organisation.as_ref().is_none_or(|only| only == name);
        let mut rows = Vec::new();
        for peer in file.nodes_of("peer").filter(|peer| asked(&peer.organisation)) {
            let admin = file.admin(&peer.organisation)?;
            let id = chaincodes::install(&session, peer, admin, &package).await?;
            rows.push((peer.name.clone(), id));
        }
        let installed: Vec<_> =
            rows.iter().map(|(peer, id)| json!({"peer": peer, "package_id": id})).collect();
        let value = json!({"schema": "carecord.chaincode-installed/v1", "installed": installed});
        output.result(&value, || {
            let rows = rows.iter().map(|(peer, id)| [peer.clone(), id.clone()]);
            table(["PEER", "PACKAGE"], rows)
        });
        Ok(())
    }
}
