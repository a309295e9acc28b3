//! `carecord org adopt`.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::json;

use crate::admin::chaincodes::{self, Approval, Definition, Package, Source};
use crate::admin::configuring;
use crate::cli::chaincode::source;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::{ChannelEntry, UserEntry};

#[derive(Debug, Args)]
pub(in crate::cli) struct Adopt {
    #[command(flatten)]
    folder: Folder,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
    /// Administrator of the approving organisation. Default: this host's administrator.
    #[arg(long = "as", env = "CARECORD_AS", value_name = "ADMIN")]
    user: Option<String>,
    /// Install and run this package file or source directory as the chaincode NAME. Repeat it for each chaincode that is
    /// not built in.
    #[arg(long = "package", value_name = "NAME=PATH", value_parser = named_path)]
    packages: Vec<(String, PathBuf)>,
    /// Seconds to wait for the approvals to be committed.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

/// The adopting organisation on one channel.
struct Member<'a> {
    session: &'a Session,
    channel: &'a ChannelEntry,
    admin: &'a UserEntry,
}

fn named_path(text: &str) -> Result<(String, PathBuf), &'static str> {
    let (name, path) = text.split_once('=').ok_or("expected NAME=PATH")?;
    Ok((name.to_owned(), path.into()))
}

// === impl Adopt ===

impl Adopt {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let channel = session.file().channel(self.channel.as_deref())?;
        let admin = host::signer(session.file(), self.user.as_deref())?;
        let patience = Duration::from_secs(self.timeout);
        let member = Member { session: &session, channel, admin };
        for (name, path) in &self.packages {
            let id = Box::pin(member.approve(name, path, patience)).await?;
            if path.is_dir() {
                source::require_started(&session, channel, name, &id, output).await?;
            }
        }
        let adopted = configuring::adopt(&session, channel, admin, patience).await?;
        let without_package = Box::pin(member.without_package()).await?;
        let value = json!({
            "schema": "carecord.adopted/v1", "channel": channel.name,
            "organisation": admin.organisation, "chaincodes": adopted,
            "without_package": without_package,
        });
        output.result(&value, || {
            format!(
                "{} agrees to {} on channel {}",
                admin.organisation,
                if adopted.is_empty() { "no chaincode".to_owned() } else { adopted.join(", ") },
                channel.name
            )
        });
        for name in without_package {
            output.warning(&format!(
                "{} cannot run {name} yet. Repeat this command with --package {name}=PATH",
                admin.organisation
            ));
        }
        Ok(())
    }
}

impl Member<'_> {
    /// Installs a package on the member's peers, approves the committed definition with it, and returns its id.
    async fn approve(&self, name: &str, path: &Path, patience: Duration) -> Outcome<String> {
        let Self { session, channel, admin } = *self;
        let (definition, organisation) = (self.committed(name).await?, &admin.organisation);
        let (package, mut id) = (package_for(&definition, path)?, String::new());
        for peer in session.file().nodes_of("peer").filter(|it| it.organisation == *organisation) {
            id = chaincodes::install(session, peer, admin, &package).await?;
        }
        let approval = Approval { definition: &definition, organisation, package_id: Some(&id) };
        chaincodes::approve(session, channel, &approval, Instant::now() + patience).await?;
        Ok(id)
    }

    async fn committed(&self, name: &str) -> Outcome<Definition> {
        let Self { session, channel, admin } = *self;
        let peer = session.file().peer_of(&admin.organisation)?;
        peer.here()?;
        let found = chaincodes::committed(session, peer, admin, &channel.name, name).await?;
        let found = found.ok_or_else(|| {
            Failure::new(
                Code::ChaincodeUndefined,
                format!("channel {} has no chaincode {name:?}", channel.name),
            )
            .hint("`carecord chaincode list` shows the committed chaincodes")
        })?;
        Ok(Definition {
            name: name.to_owned(),
            version: found.version,
            sequence: found.sequence,
            policy: found.validation_parameter,
            init_required: found.init_required,
            collections: found.collections.unwrap_or_default(),
        })
    }

    /// The channel's chaincodes for which the member has no code.
    async fn without_package(&self) -> Outcome<Vec<String>> {
        let Self { session, channel, admin } = *self;
        let (peer, mut names) = (session.file().peer_of(&admin.organisation)?, Vec::new());
        let all = chaincodes::committed_all(session, peer, admin, &channel.name).await?;
        for name in all.chaincode_definitions.into_iter().map(|it| it.name) {
            if !chaincodes::means_built_in(session, peer, channel, &name).await?
                && chaincodes::package_on(session, peer, channel, &name).await?.is_none()
            {
                names.push(name);
            }
        }
        Ok(names)
    }
}

/// A directory must be the deployed source, where the version shows which that is.
fn package_for(definition: &Definition, path: &Path) -> Outcome<Package> {
    if !path.is_dir() {
        return Package::read(path);
    }
    let Definition { name, version, .. } = definition;
    let package = Source::scan(path)?.package(name)?;
    if source::is_version_of_other(version, &package) {
        return Err(Failure::new(Code::ChaincodePackage, format!("this is not the source of {name} {version}"))
            .at(path.display())
            .hint("use an exact copy of the deployed directory. To run this code anyway, give a file from `carecord chaincode package`"));
    }
    Ok(package)
}
