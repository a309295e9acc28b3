//! How far this host's clock is from the other members' clocks.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;

use crate::admin::member_status;
use crate::session::Session;

/// By how many seconds this host's clock is ahead. `None` if no other organisation's host answers.
///
/// The nodes named in `skipped` are not asked.
pub(super) async fn offset_seconds(
    session: &Session,
    own: Option<&str>,
    skipped: &BTreeSet<String>,
) -> Option<f64> {
    let nodes = session.file().others.nodes.iter().filter(|node| !skipped.contains(&node.name));
    let others = nodes.filter(|node| node.role != "ca" && Some(node.organisation.as_str()) != own);
    let asking = others.map(async |node| {
        let ahead_ms = member_status::probe(session, node).await.ok()?.clock_ahead_ms?;
        Some((node.organisation.as_str(), ahead_ms))
    });
    // Each organisation counts once, however many nodes it has.
    let ahead_ms = BTreeMap::from_iter(join_all(asking).await.into_iter().flatten());
    offset_ms(ahead_ms.into_values().collect()).map(|offset| offset as f64 / 1_000.0)
}

/// The distance from the median of all clocks, this host's included. So one wrong clock shows only at its own host.
///
/// Where the members are evenly divided, nobody knows which half is right, and both see the difference.
fn offset_ms(mut others_ahead_ms: Vec<i64>) -> Option<i64> {
    if others_ahead_ms.is_empty() {
        return None;
    }
    others_ahead_ms.push(0);
    others_ahead_ms.sort_unstable();
    let count = others_ahead_ms.len();
    let middle = [others_ahead_ms[(count - 1) / 2], others_ahead_ms[count / 2]];
    middle.into_iter().max_by_key(|ahead| ahead.unsigned_abs()).map(i64::saturating_neg)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_host_with_the_wrong_clock_sees_an_offset() {
        assert_eq!(offset_ms(vec![-90_000, -90_010]), Some(90_000), "this host is ahead");
        assert_eq!(offset_ms(vec![90_000, -10]), Some(0), "another host is ahead");
        assert_eq!(offset_ms(vec![90_000, 5, -10]), Some(-5));
        assert_eq!(offset_ms(vec![90_000]), Some(-90_000), "one of two is wrong");
        assert_eq!(offset_ms(Vec::new()), None);
    }
}
