//! Tells a peer that has nothing to report from one that has stopped answering or receiving blocks.
//!
//! Silence alone is no reason to leave a peer. A new stream starts at the last event, so its peer would read every block since
//! then again, and the cost of a listener would grow with the time since its last event.

use std::time::Duration;

use tokio::time::sleep;

/// Returns when peer 0 does not answer, or lacks blocks that another peer had at the check before.
///
/// `height` asks one of the `peers` for the height of the channel. Each check asks peer 0 and one other.
pub(super) async fn until_stale<F: Future<Output = Option<u64>>>(
    peers: usize,
    height: impl Fn(usize) -> F,
    pause: Duration,
) {
    let mut others = (1..peers).cycle();
    let mut expected = 0;
    loop {
        sleep(pause).await;
        if height(0).await.is_none_or(|own| own < expected) {
            return;
        }
        if let Some(other) = others.next() {
            expected = height(other).await.unwrap_or_default();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// The number of checks after which the first peer is left. A peer stops answering after its last height.
    async fn checks_until_left(heights: &[&[u64]]) -> usize {
        let checks = Cell::new(0);
        let height = |peer: usize| {
            checks.set(checks.get() + usize::from(peer == 0));
            std::future::ready(heights[peer].get(checks.get() - 1).copied())
        };
        until_stale(heights.len(), height, Duration::ZERO).await;
        checks.get()
    }

    #[tokio::test]
    async fn a_peer_of_a_quiet_channel_is_kept_for_as_long_as_it_answers() {
        assert_eq!(checks_until_left(&[&[5; 20], &[5; 20], &[]]).await, 21);
        assert_eq!(checks_until_left(&[&[5; 20]]).await, 21);
    }

    #[tokio::test]
    async fn a_peer_is_left_when_it_stays_behind_another_but_not_for_a_block_on_its_way() {
        assert_eq!(checks_until_left(&[&[5, 5, 5, 5], &[5, 6, 6, 6]]).await, 3);
        assert_eq!(checks_until_left(&[&[5, 5, 5, 5], &[], &[6, 6, 6, 6]]).await, 3);
        assert_eq!(checks_until_left(&[&[5, 6, 7, 8], &[6, 7, 8, 9]]).await, 5);
    }
}
