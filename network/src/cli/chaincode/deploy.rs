//! `carecord chaincode deploy`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use super::source;
use crate::admin::chaincodes::{self, Deployment, Package, Source};
use crate::cli::target::Chain;
use crate::error::Outcome;
use crate::output::Output;
use crate::session::Session;
use crate::state::ChannelEntry;

#[derive(Debug, Args)]
pub(in crate::cli) struct Deploy {
    #[command(flatten)]
    chain: Chain,
    /// Name of the chaincode.
    name: String,
    /// Version of the chaincode. Default: the committed version, or 1.0 for new chaincode. With --source, or a package
    /// that replaces such a version: the start of the package's hash.
    #[arg(long, value_name = "VERSION")]
    version: Option<String>,
    /// Endorsement policy: a channel policy's path or a policy expression. Default: the committed policy, or the
    /// channel's.
    #[arg(long)]
    policy: Option<String>,
    /// Whether an init call is required before any other call. Default: as committed, or false.
    #[arg(long, num_args = 0..=1, default_missing_value = "true", value_name = "YES")]
    init_required: Option<bool>,
    /// Private data collections file, in Fabric's JSON format. Default: the committed collections, or none.
    #[arg(long, value_name = "FILE")]
    collections: Option<PathBuf>,
    /// Package to install and run. Default: the package in use, or else the built-in chaincode of this name.
    #[arg(long, value_name = "FILE")]
    package: Option<PathBuf>,
    /// Directory of a Node.js, Go or Java chaincode project to package, install and run.
    #[arg(long, value_name = "DIR", conflicts_with = "package")]
    source: Option<PathBuf>,
    /// In a multi-host network: file for the definition that the other members approve. Default: NAME.definition.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Seconds to wait for the deployment, after the package is built and installed.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

/// Refuses a policy that names an organisation outside the channel.
pub(super) async fn check_policy(
    session: &Session,
    channel: &ChannelEntry,
    policy: Option<&str>,
) -> Outcome<()> {
    let Some(policy) = policy else { return Ok(()) };
    let member = channel.organisations.first().map_or("", String::as_str);
    chaincodes::refuse_strangers(session, channel, session.file().reader(member)?, policy).await
}

// === impl Deploy ===

impl Deploy {
    /// The package's hash as a version: for source, and where the committed version is an older package's hash.
    async fn hash_version(
        &self,
        session: &Session,
        channel: &ChannelEntry,
        package: Option<&Package>,
    ) -> Outcome<Option<String>> {
        let Some(package) = package.filter(|_| self.version.is_none()) else { return Ok(None) };
        let uses_hash = self.source.is_some()
            || chaincodes::packages_in_use(session, channel, &self.name)
                .await?
                .values()
                .any(|it| source::is_version_of(&it.version, &it.package_id));
        Ok(uses_hash.then(|| source::version(package)))
    }

    /// Refuses a name that is neither built in nor run by a package.
    async fn require_code(&self, session: &Session, channel: &ChannelEntry) -> Outcome<()> {
        let Err(unknown) = chaincodes::refuse_unknown(&self.name) else { return Ok(()) };
        let in_use = chaincodes::packages_in_use(session, channel, &self.name).await?;
        if in_use.is_empty() { Err(unknown) } else { Ok(()) }
    }

    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = self.chain.open()?;
        let channel = session.file().channel(self.chain.channel.as_deref())?;
        let out = self.out.clone().unwrap_or_else(|| format!("{}.definition", self.name).into());
        let package = match &self.source {
            Some(source) => Some(Source::scan(source)?.without(&out).package(&self.name)?),
            None => self.package.as_deref().map(Package::read).transpose()?,
        };
        let hash = self.hash_version(&session, channel, package.as_ref()).await?;
        if package.is_none() {
            self.require_code(&session, channel).await?;
        }
        check_policy(&session, channel, self.policy.as_deref()).await?;
        let wanted = Deployment {
            name: &self.name,
            version: self.version.as_deref().or(hash.as_deref()),
            policy: self.policy.as_deref(),
            init_required: self.init_required,
            collections: self.collections.as_deref().map(chaincodes::collections).transpose()?,
            package: package.as_ref(),
        };
        if session.file().is_host() {
            return super::agree::deploy(&session, channel, &wanted, &out, output).await;
        }
        let step = output.step("chaincode");
        let patience = Duration::from_secs(self.timeout);
        let deployed = chaincodes::deploy(&session, channel, &wanted, patience).await?;
        step.done(&self.name);
        let unreached = match &deployed.package_id {
            Some(id) if self.source.is_some() => {
                source::require_started(&session, channel, &self.name, id, output).await?;
                Vec::new()
            }
            Some(id) => source::start_problems(&session, channel, &self.name, id, output).await?,
            None => Vec::new(),
        };
        let value = json!({
            "schema": "carecord.chaincode-deployment/v1", "name": self.name,
            "channel": channel.name, "version": deployed.version, "sequence": deployed.sequence,
            "package_id": deployed.package_id, "changed": deployed.changed,
            "unreached": unreached,
        });
        output.result(&value, || {
            let what = if deployed.changed { "in force on" } else { "unchanged on" };
            let (version, sequence) = (&deployed.version, deployed.sequence);
            format!("{} {version}, sequence {sequence}: {what} {}", self.name, channel.name)
        });
        if !unreached.is_empty() {
            output.note("  it cannot be called until its program runs:");
            unreached.iter().for_each(|peer| output.note(&format!("  {peer}")));
        }
        source::note_init(&session, channel, &self.name, output).await;
        Ok(())
    }
}
