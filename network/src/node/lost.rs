//! An orderer that the members have given up for lost must not order on from where it was: with others like it that would be a second chain.

use carecord_proto::block;
use carecord_proto::common::{Block, ConfigUpdateEnvelope};
use carecord_proto::envelope::Opened;
use prost::Message;

use crate::base::node_config::NodeConfig;
use crate::clock::now_unix_s;
use crate::error::{Failure, Outcome};
use crate::host::quorum_recovery::Point;
use crate::state::NetworkDir;
use crate::state::host::all_kept;

/// Puts aside what a host's orderer has of channels that went on without it, as far as the host knows; answers its configuration
/// without their first blocks.
pub(super) fn forget(mut config: NodeConfig) -> Outcome<NodeConfig> {
    let root = config.root.as_ref().and_then(|_| config.data_dir.ancestors().nth(3));
    let Some(Ok(file)) = root.map(|root| NetworkDir::new(root)?.read()) else { return Ok(config) };
    for channel in file
        .channels
        .iter()
        .filter(|it| all_kept(&it.genesis_file).iter().any(|it| recovery_in(it).is_some()))
    {
        config.channels.retain(|it| *it != channel.genesis_file);
        let data = config.data_dir.join(&channel.name);
        if !channel.orderers.contains(&config.name) && data.exists() {
            let aside =
                config.data_dir.with_file_name(format!("lost-{}-{}", channel.name, now_unix_s()));
            carecord_files::rename(&data, &aside).map_err(|error| Failure::file(&data, &error))?;
            tracing::warn!(channel = channel.name, aside = %aside.display(), "the channel was recovered without this orderer; its old log is put aside");
        }
    }
    Ok(config)
}

fn recovery_in(path: &std::path::Path) -> Option<Point> {
    let block = Block::decode(std::fs::read(path).ok()?.as_slice()).ok()?;
    let signed = Opened::open(&block::config_envelope(&block).ok()??.last_update?).ok()?;
    Point::of(&ConfigUpdateEnvelope::decode(signed.payload.data).ok()?.config_update)
}
