//! Expiry that survives a wrong clock (decision 98).

use carecord_client::chain::{self, Range};
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};

use crate::Portal;
use crate::limits::HEALTH_TIMEOUT;

/// Whether something short-lived that ends at `until` is still in force.
///
/// An end that is much further away than its `lifetime` was set by a clock that was ahead, and counts as reached.
pub(crate) fn is_in_force(until: i64, lifetime: i64, now: i64) -> bool {
    (1..=2 * lifetime).contains(&until.saturating_sub(now))
}

/// The time of the main channel's newest block, or 0. A file is deleted only when this, too, has passed its end.
pub(crate) async fn ledger_time(portal: &Portal) -> Outcome<i64> {
    let view = portal.folder.view();
    let peer = view.session.file().peer_of(&portal.config.organisation)?;
    let mut time = None;
    let reading =
        chain::stream(&view.session, peer, &portal.config.channel, Range::Newest, |block| {
            time = chain::time_of(&block);
            Ok(())
        });
    let read = tokio::time::timeout(HEALTH_TIMEOUT, Box::pin(reading)).await;
    read.map_err(|_| Failure::new(Code::Deliver, "the peer did not respond in time"))??;
    Ok(time.unwrap_or(0))
}
