//! The current members of a channel. Shortages are judged against them, because a removed member never answers again.

use std::collections::BTreeSet;

use carecord_health::home;

use crate::Neighbour;
use crate::service::Inner;

impl Inner {
    /// Their MSP ids. A circle or a home channel can still list an organisation that the main channel has removed.
    pub(crate) fn members(&self, channel: &str) -> BTreeSet<String> {
        let listed = |channel: &str| {
            let bundle = self.ledger.bundle(channel)?;
            Some(BTreeSet::from_iter(bundle.application()?.msp_ids().map(str::to_owned)))
        };
        let mut members = listed(channel).unwrap_or_default();
        if let Some(of_main) = home::or_circle_parent(channel).and_then(listed) {
            members.retain(|member| of_main.contains(member));
        }
        members
    }

    /// The other peers of the current members.
    pub(crate) fn neighbours(&self, channel: &str) -> Vec<Neighbour> {
        let members = self.members(channel);
        let mut neighbours = self.ledger.neighbours(channel);
        neighbours.retain(|neighbour| members.contains(&neighbour.msp_id));
        neighbours
    }
}
