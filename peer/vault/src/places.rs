//! Where the copies of a content are to lie.
//!
//! If the record's owner or its author has placed the content with contract `storage`, its providers' organisations keep the
//! copies and no others: the contract chose them by region, jurisdiction and reputation, and `storage:Repair` replaces one that
//! is lost. Otherwise [`order`] decides, and an organisation that cannot be reached is passed over.

use carecord_health::access;
use carecord_health::telemetry::vaults;

use crate::Neighbour;
use crate::copies::{COPIES, Kept, order};
use crate::service::Inner;

/// The places of a content, seen from a vault that has it.
pub(crate) struct Places {
    /// The other organisations' vaults in their order, as far as this peer knows a way to them.
    pub(crate) others: Vec<Neighbour>,
    /// How many organisations are to keep it.
    pub(crate) wanted: usize,
    /// Whether this vault is one of them.
    pub(crate) is_here: bool,
    /// Whether it is one of them while every organisation is reachable, so that it fetches a copy that it lacks.
    pub(crate) is_due_here: bool,
    /// Whether it is the first of them.
    pub(crate) is_first: bool,
    /// Whether this vault keeps it in any case: it is the home of the record, or one of the providers was removed.
    pub(crate) is_home: bool,
}

// === impl Inner ===

impl Inner {
    /// The places of a content; `None` if the ledger does not know what names it.
    pub(crate) fn places(&self, kept: &Kept) -> Option<Places> {
        let state = self.state(&kept.channel);
        let home =
            access::home(&state, &kept.record).or_else(|| vaults::home(&state, &kept.record))?;
        Some(self.places_with(kept, home.as_str()))
    }

    /// The other vaults that will keep an upload once a user of this organisation has committed its record.
    pub(crate) fn places_of_upload(&self, kept: &Kept) -> Vec<Neighbour> {
        self.places_with(kept, self.ledger.signer().msp_id()).others
    }

    fn places_with(&self, kept: &Kept, home: &str) -> Places {
        let state = self.state(&kept.channel);
        let own = self.ledger.signer().msp_id().to_owned();
        let neighbours = self.neighbours(&kept.channel);
        let members = self.members(&kept.channel);
        let mut is_home = home == own;
        let placed = access::keepers(&state, &kept.record, kept.version);
        let placed = placed.map(|orgs| orgs.iter().map(ToString::to_string).collect::<Vec<_>>());
        let (ordered, wanted, is_here) = match placed {
            Some(mut orgs) => {
                // Until a removed provider is replaced, every copy that exists is needed.
                is_home |= orgs.iter().any(|org| !members.contains(org));
                orgs.retain(|org| members.contains(org));
                let (wanted, is_here) = (orgs.len(), orgs.contains(&own));
                (orgs, wanted, is_here)
            }
            None => {
                let mut names: Vec<&str> =
                    neighbours.iter().map(|one| one.msp_id.as_str()).collect();
                names.push(&own);
                let ordered = order(kept.cid.as_str(), home, &names);
                // A circle has only two members, and its contents lack nothing with two copies.
                let wanted = if members.is_empty() { COPIES } else { COPIES.min(members.len()) };
                (ordered.into_iter().map(str::to_owned).collect(), wanted, true)
            }
        };
        let is_due_here = ordered.iter().take(wanted).any(|org| *org == own);
        let is_first = ordered.first() == Some(&own);
        let vaults_of = |org: String| neighbours.iter().filter(move |one| one.msp_id == org);
        let others =
            ordered.into_iter().filter(|org| *org != own).flat_map(vaults_of).cloned().collect();
        Places { others, wanted, is_here, is_due_here, is_first, is_home }
    }
}
