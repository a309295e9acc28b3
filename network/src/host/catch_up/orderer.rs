//! A channel's only orderer has no other orderer to fetch from. It takes the blocks that it lacks from the members' peers.

use std::path::Path;
use std::sync::Arc;

use carecord_blocks::verify::BlockVerifier;
use carecord_channel::Bundle;
use carecord_orderer::Import;
use carecord_proto::block;

use super::{CatchUp, require_peers};
use crate::admin::{configuring, member_status};
use crate::base::node_config::NodeConfig;
use crate::chain::{self, Range};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::host::newest_kept;
use crate::state::{ChannelEntry, NodeEntry};

impl CatchUp {
    /// Runs before the orderer opens its data. Ordering from the backup's last block would fork the chain.
    pub(crate) async fn orderer(&self, config: &NodeConfig) {
        self.until_done(|marker| async move {
            let Some(session) = self.session()?.filter(|it| it.file().is_host()) else {
                return Ok(());
            };
            for channel in &session.file().channels {
                if channel.orderers != [config.name.as_str()] {
                    continue;
                }
                let heights = member_status::heights(&session, channel).await;
                if !marker.is_resumed {
                    require_peers(&session, channel, &heights)?;
                }
                if let Some(highest) = heights.into_iter().max_by_key(|it| it.1) {
                    import(&session, channel, highest, &config.data_dir).await?;
                }
            }
            Ok(())
        })
        .await;
    }
}

async fn import(
    session: &Session,
    channel: &ChannelEntry,
    (source, height): (&NodeEntry, u64),
    data: &Path,
) -> Outcome<()> {
    let failed = |error: carecord_orderer::Error| Failure::node(&channel.name, &error);
    let unverified = |cause: String| Failure::new(Code::ConfigUnverified, cause).at(&source.name);
    let mut import =
        Import::open(data, &channel.name, &configuring::genesis(channel)?).map_err(failed)?;
    if import.height() >= height {
        return Ok(());
    }
    let known = match import.height() {
        1 => Bundle::from_block(&configuring::genesis(channel)?)
            .map_err(|it| unverified(it.to_string()))?,
        _ => newest_kept(&channel.genesis_file)?.1,
    };
    let mut verifier = BlockVerifier::new(Arc::new(known));
    let missing = Range::Between(import.height(), height - 1);
    chain::stream(session, source, &channel.name, missing, |next| {
        verifier.verify_signatures(&next).map_err(|it| unverified(it.to_string()))?;
        if block::is_config(&next) {
            let bundle = Bundle::from_block(&next).map_err(|it| unverified(it.to_string()))?;
            verifier = BlockVerifier::new(Arc::new(bundle));
        }
        import.push(next).map_err(failed)
    })
    .await?;
    import.finish().map_err(failed)
}
