//! As whom a benchmark calls, and which gateway.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use carecord_comm::{ClientTls, Endpoint, TlsIdentity, dial};
use carecord_msp::keystore::load_signing_identity;
use carecord_sdk::Gateway;
use clap::Args;

use super::{Load, answered, print};
use crate::base::connection_profile::read::{GatewayPeer, gateway_peer};
use crate::error::Outcome;
use crate::output::Output;
use crate::session::unusable;
use crate::state::read_text;
use crate::tools::bench::{Plan, Report, Target};

const PLAINTEXT: &str = "the profile's grpc:// URL turns TLS off. If the peer uses TLS, write grpcs:// and give tlsCACerts. `carecord explain CR-CLI-006` lists other causes";

#[derive(Debug, Args)]
pub(in crate::cli) struct Clients {
    /// Use clients with every supported key type in turn, not only P-256.
    #[arg(long, conflicts_with = "profile")]
    mixed_keys: bool,
    /// Call a Fabric or Carecord gateway from this JSON connection profile, with Fabric's standard calls. Needs no network directory.
    #[arg(long, value_name = "FILE", requires_all = ["msp", "channel"])]
    profile: Option<PathBuf>,
    /// MSP directory of the user who calls that gateway.
    #[arg(long, value_name = "DIR", requires = "profile")]
    msp: Option<PathBuf>,
    /// Directory with client.crt and client.key, if that gateway requires mutual TLS.
    #[arg(long, value_name = "DIR", requires = "profile")]
    client_tls: Option<PathBuf>,
}

impl Clients {
    /// Connects, runs a measurement and prints its report.
    pub(super) async fn measure(
        &self,
        load: &Load,
        chaincode: Option<&str>,
        output: Output,
        run: impl AsyncFnOnce(&Target<'_>, &Plan) -> Outcome<Report>,
    ) -> Outcome<()> {
        let (session, plan);
        let mut is_plaintext = false;
        let mut target = if let (Some(profile), Some(msp), Some(channel)) =
            (&self.profile, &self.msp, &load.chain.channel)
        {
            plan = load.plan(channel)?;
            let peer = gateway_peer(profile, plan.node.as_deref())?;
            is_plaintext = peer.tls_roots.is_none();
            Target::gateway(self.gateway(profile, msp, peer)?, &plan)
        } else {
            session = load.chain.open()?;
            plan =
                Plan { mixed_keys: self.mixed_keys, ..load.plan(load.chain.channel(&session)?)? };
            Target::network(&session, &plan)?
        };
        if let Some(name) = chaincode {
            target.use_chaincode(name);
        }
        let outcome = Box::pin(run(&target, &plan)).await.and_then(|report| {
            print(&report, self.profile.is_none(), output);
            answered(&report, output)
        });
        outcome.map_err(|failure| if is_plaintext { failure.hint(PLAINTEXT) } else { failure })
    }

    fn gateway(&self, profile: &Path, msp: &Path, peer: GatewayPeer) -> Outcome<Gateway> {
        let signer = load_signing_identity(msp, &peer.msp_id).map_err(|it| unusable(msp, it))?;
        let identity = self.client_tls.as_deref().map(tls_identity).transpose()?;
        let tls = peer.tls_roots.map(|roots| ClientTls::new(&roots, identity)).transpose();
        let channel = tls.and_then(|tls| {
            dial(&Endpoint { address: peer.url, tls, server_name: peer.server_name })
        });
        Ok(Gateway::new(channel.map_err(|it| unusable(profile, it))?, Arc::new(signer)))
    }
}

fn tls_identity(dir: &Path) -> Outcome<TlsIdentity> {
    let (chain, key) = (read_text(&dir.join("client.crt"))?, read_text(&dir.join("client.key"))?);
    TlsIdentity::from_pem(chain.as_bytes(), key.as_bytes()).map_err(|it| unusable(dir, it))
}
