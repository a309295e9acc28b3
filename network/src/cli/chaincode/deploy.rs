//! `carecord chaincode deploy`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::chaincodes::{self, Deployment, Package};
use crate::cli::target::Chain;
use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Args)]
pub(in crate::cli) struct Deploy {
    #[command(flatten)]
    chain: Chain,
    /// Name of the chaincode.
    name: String,
    /// Version of the chaincode. Default: the committed version, or 1.0 for new chaincode.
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
    /// Package to install and run. Default: the built-in chaincode of this name.
    #[arg(long, value_name = "FILE")]
    package: Option<PathBuf>,
    /// In a multi-host network: file for the definition that the other members approve. Default: NAME.definition.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Seconds to wait for the deployment.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

// === impl Deploy ===

impl Deploy {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = self.chain.open()?;
        let channel = session.file().channel(self.chain.channel.as_deref())?;
        let package = self.package.as_deref().map(Package::read).transpose()?;
        if package.is_none() {
            chaincodes::refuse_unknown(&self.name)?;
        }
        if let Some(policy) = &self.policy {
            let member = channel.organisations.first().map_or("", String::as_str);
            let reader = session.file().reader(member)?;
            chaincodes::refuse_strangers(&session, channel, reader, policy).await?;
        }
        let wanted = Deployment {
            name: &self.name,
            version: self.version.as_deref(),
            policy: self.policy.as_deref(),
            init_required: self.init_required,
            collections: self.collections.as_deref().map(chaincodes::collections).transpose()?,
            package: package.as_ref(),
        };
        if session.file().is_host() {
            let out =
                self.out.clone().unwrap_or_else(|| format!("{}.definition", self.name).into());
            return super::agree::deploy(&session, channel, &wanted, &out, output).await;
        }
        let step = output.step("chaincode");
        let patience = Duration::from_secs(self.timeout);
        let deployed = chaincodes::deploy(&session, channel, &wanted, patience).await?;
        step.done(&self.name);
        let unreached = match package {
            Some(_) => chaincodes::unreached(&session, channel, &self.name).await,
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
            output.note("  it cannot be called yet; start its program:");
            unreached.iter().for_each(|peer| output.note(&format!("  {peer}")));
        }
        Ok(())
    }
}
