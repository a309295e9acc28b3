//! Whether a channel's records can be stored and opened. This file does no I/O.
//!
//! A transaction that fails says no, whatever the nodes say. One that commits does not say yes for every record, because each has
//! its own key-share holders. So enough nodes must be serving too.

use std::collections::BTreeSet;

use carecord_proto::carecord::vault::Shortage;
use serde::Serialize;

/// A record opens with two key shares, or with one if its channel has only one organisation.
const SHARES_NEEDED: usize = 2;

/// One peer or orderer.
#[derive(Clone)]
pub(super) struct Node {
    pub(super) name: String,
    pub(super) organisation: String,
    /// Nodes with the same value fail together.
    pub(super) machine: String,
    pub(super) is_orderer: bool,
    pub(super) serves: bool,
    /// Why writes cannot rely on a peer that serves.
    pub(super) write_obstacle: Option<String>,
    /// The step at which a peer's probe transaction has failed.
    pub(super) failed_probe: Option<&'static str>,
}

/// A channel with records, as it was found.
#[derive(Clone)]
pub(super) struct Channel {
    pub(super) name: String,
    /// The hospital, if it is a home channel.
    pub(super) hospital: Option<String>,
    pub(super) nodes: Vec<Node>,
    /// Those of the main channel, without which a home channel or a circle stops.
    pub(super) main_orderers: Option<Vec<Node>>,
    /// What other holders' vaults report.
    pub(super) shortages: Vec<Shortage>,
}

/// The verdict on one channel.
#[derive(Serialize)]
pub(super) struct Availability {
    pub(super) channel: String,
    /// Whether every record can be stored and opened.
    pub(super) available: bool,
    /// Why not.
    pub(super) cause: Option<String>,
    /// Whether they can at least be opened.
    pub(super) opens: bool,
    /// Whether it would still be available after the failure of any one machine, other than the organisation's own.
    pub(super) survives_failure: bool,
    /// The nodes that do not serve the channel.
    pub(super) down: Vec<String>,
    /// Organisations without a serving peer.
    pub(super) holders_down: usize,
}

impl Channel {
    /// A witness has no records of its own on a home channel.
    pub(super) fn is_used_by(&self, own: Option<&str>) -> bool {
        own.zip(self.hospital.as_deref()).is_none_or(|(own, hospital)| own == hospital)
    }

    /// How many peers judge this channel for their users.
    pub(super) fn users_peers(&self) -> u32 {
        let judges = |node: &&Node| !node.is_orderer && self.is_used_by(Some(&node.organisation));
        u32::try_from(self.nodes.iter().filter(judges).count()).unwrap_or(u32::MAX)
    }

    pub(super) fn is_served_by(&self, name: &str) -> bool {
        self.nodes.iter().any(|node| node.name == name && node.serves)
    }

    pub(super) fn note_failed_probe(&mut self, peer: &str, step: &'static str) {
        for node in self.nodes.iter_mut().filter(|node| node.name == peer) {
            node.failed_probe = Some(step);
        }
    }

    /// The verdict for a directory. A single directory has no `own`, and speaks for the users of all its organisations.
    pub(super) fn judge_for_all(&self, own: Option<&str>) -> Availability {
        let verdict = self.judge(own);
        if own.is_some() || !verdict.available {
            return verdict;
        }
        let writable = self.without(|node| node.write_obstacle.is_some());
        let stranded = writable.holders(false).into_iter().find(|name| self.is_used_by(Some(name)));
        stranded.map_or(verdict, |organisation| self.judge(Some(organisation)))
    }

    /// The verdict for the users of `own`, who need one of its peers. Without `own`, for whoever has a peer.
    pub(super) fn judge(&self, own: Option<&str>) -> Availability {
        let writable = self.without(|it| it.write_obstacle.is_some());
        let all = || writable.nodes.iter().chain(writable.main_orderers.iter().flatten());
        let others = all().filter(|it| it.serves && Some(it.organisation.as_str()) != own);
        let machines = BTreeSet::from_iter(others.map(|it| it.machine.as_str()));
        let obstacle = self.obstacle(own);
        let opens = obstacle.is_none();
        let cause = obstacle.or_else(|| writable.obstacle(own).map(|_| self.write_obstacles()));
        let survives =
            |machine: &&str| writable.without(|it| it.machine == *machine).obstacle(own).is_none();
        Availability {
            channel: self.name.clone(),
            available: cause.is_none(),
            opens,
            survives_failure: cause.is_none() && machines.iter().all(survives),
            down: writable.nodes.iter().filter(|it| !it.serves).map(|it| it.name.clone()).collect(),
            holders_down: writable.holders(false).len(),
            cause,
        }
    }

    fn write_obstacles(&self) -> String {
        let named = |it: &Node| Some(format!("{}: {}", it.name, it.write_obstacle.as_ref()?));
        format!(
            "they open, but cannot be stored safely ({})",
            Vec::from_iter(self.nodes.iter().filter_map(named)).join("; ")
        )
    }

    pub(super) fn without(&self, fails: impl Fn(&Node) -> bool) -> Self {
        let mut after = self.clone();
        for node in after.nodes.iter_mut().chain(after.main_orderers.iter_mut().flatten()) {
            node.serves &= !fails(node);
        }
        after
    }

    /// One serving orderer does not prove a quorum, because it notices the loss of its leader only after a while.
    fn obstacle(&self, own: Option<&str>) -> Option<String> {
        let orders = |nodes: &[Node]| {
            let orderers = || nodes.iter().filter(|it| it.is_orderer);
            2 * orderers().filter(|it| it.serves).count() > orderers().count()
        };
        let (up, down) = (self.holders(true), self.holders(false));
        if let Some(own) = own.filter(|it| down.contains(it)) {
            Some(format!("no peer of {own} serves it"))
        } else if !orders(&self.nodes) {
            Some("too few of its orderers answer and have a leader".to_owned())
        } else if !self.main_orderers.as_deref().is_none_or(orders) {
            Some("too few of the main channel's orderers answer and have a leader".to_owned())
        } else if down.len() > 1 || up.len() < SHARES_NEEDED.min(up.len() + down.len()) {
            // On a main channel, any two organisations hold two of some record's three shares.
            Some(format!("the key shares at {} are needed", Vec::from_iter(down).join(" and ")))
        } else {
            self.failed_probes(own)
        }
    }

    /// Names a peer at which transactions fail, if its users have no other to fail over to.
    fn failed_probes(&self, own: Option<&str>) -> Option<String> {
        let peers = || self.nodes.iter().filter(|node| node.serves && !node.is_orderer);
        for peer in peers().filter(|peer| own.is_none_or(|own| own == peer.organisation)) {
            let Some(step) = peer.failed_probe else { continue };
            let mut siblings = peers().filter(|other| other.organisation == peer.organisation);
            if siblings.all(|sibling| sibling.failed_probe.is_some()) {
                let name = &peer.name;
                return Some(format!(
                    "transactions fail at {name}, in the step `{step}`. Its log has the cause"
                ));
            }
        }
        None
    }

    /// The organisations that have a serving peer, or those that have none.
    fn holders(&self, serving: bool) -> BTreeSet<&str> {
        let peers = || self.nodes.iter().filter(|it| !it.is_orderer);
        let up =
            BTreeSet::from_iter(peers().filter(|it| it.serves).map(|it| it.organisation.as_str()));
        peers().map(|it| it.organisation.as_str()).filter(|it| up.contains(it) == serving).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is a machine: its organisation's letter, and `p` and `o` for a peer and an orderer. `-` marks it as down,
    /// `!` as full, and `?` as one whose probe has failed.
    fn nodes(machines: &str) -> Vec<Node> {
        let of_machine = |(at, word): (usize, &str)| {
            let node = |role| Node {
                name: format!("{word}{role}"),
                organisation: word[..1].to_owned(),
                machine: at.to_string(),
                is_orderer: role == 'o',
                serves: !word.ends_with('-'),
                write_obstacle: (role == 'p' && word.ends_with('!')).then(|| "full".to_owned()),
                failed_probe: (role == 'p' && word.ends_with('?')).then_some("order"),
            };
            Vec::from_iter(word.chars().filter(char::is_ascii_lowercase).map(node))
        };
        machines.split(' ').enumerate().flat_map(of_machine).collect()
    }

    #[test]
    fn what_each_outage_means_for_the_users_of_a() {
        for (machines, main, expected) in [
            ("Apo", None, (true, true)),
            ("Apo Bpo Cpo", None, (true, true)),
            ("Apo Bpo Cpo-", None, (true, false)),
            ("Apo Bp- Cp-", None, (false, false)),
            ("Apo Bpo Cpo Dp- Ep-", None, (false, false)),
            ("Ap- Bpo Cpo Dpo", None, (false, false)),
            ("Ap- Bpo Cpo Dpo Ap", None, (true, true)),
            ("Apo Bp Cp Bo- Co-", None, (false, false)),
            ("Apo Bpo", None, (true, false)),
            ("Apo Bp-", None, (false, false)),
            ("Apo Bp- Bp", None, (true, false)),
            ("Ap Bp Cp Do-", None, (false, false)),
            ("Apo Bpo Cpo!", None, (true, false)),
            ("Apo Bpo! Cpo!", None, (false, false)),
            ("Apo! Bpo Cpo", None, (false, false)),
            ("Apo? Bpo Cpo", None, (false, false)),
            ("Apo? Bpo Cpo Ap", None, (true, true)),
            ("Apo? Bpo Cpo Ap-", None, (false, false)),
            ("Apo Bpo? Cpo", None, (true, true)),
            ("Apo Bpo Cpo", Some("Ao Bo Co"), (true, true)),
            ("Apo Bpo Cpo", Some("Ao Bo"), (true, false)),
            ("Apo Bpo Cpo", Some("Ao- Bo-"), (false, false)),
        ] {
            let channel = Channel {
                name: String::new(),
                hospital: None,
                nodes: nodes(machines),
                main_orderers: main.map(nodes),
                shortages: Vec::new(),
            };
            let Availability { available, opens, survives_failure, .. } = channel.judge(Some("A"));
            assert_eq!(opens, available || machines.contains('!'), "{machines}");
            assert_eq!((available, survives_failure), expected, "{machines}, main {main:?}");
        }
    }

    #[test]
    fn a_single_directory_is_available_only_if_every_user_of_the_channel_has_a_peer() {
        for (machines, hospital, cause) in [
            ("Apo Bpo Cpo", None, None),
            ("Ap- Bpo Cpo", None, Some("no peer of A serves it")),
            ("Ap- Bpo Cpo Ap", None, None),
            ("Ap- Bpo Cpo", Some("A"), Some("no peer of A serves it")),
            ("Ap- Bpo Cpo", Some("B"), None),
        ] {
            let channel = Channel {
                name: String::new(),
                hospital: hospital.map(str::to_owned),
                nodes: nodes(machines),
                main_orderers: None,
                shortages: Vec::new(),
            };
            let verdict = channel.judge_for_all(None);
            assert_eq!(verdict.cause.as_deref(), cause, "{machines}, home of {hospital:?}");
            assert_eq!(verdict.available, cause.is_none());
        }
    }
}
