//! The shell's part in a readmission.

use std::collections::BTreeMap;

use carecord_consensus::NodeId;
use carecord_consensus::readmission::{LogEnd, Readmission};
use rand::RngExt;

use super::{Lie, What, World};
use crate::disk::Disk;

impl World {
    /// A node dies and gets an older disk. Its votes still count as promises, and it stays down until it is readmitted.
    pub(crate) fn lose_data(&mut self, id: NodeId, disk: Disk) {
        self.kill(id);
        let peer = self.peers.get_mut(&id).unwrap();
        peer.promises.truncated(1);
        (peer.disk, peer.retired) = (disk, true);
    }

    /// One round, with time passing between the answers. Returns whether the node has started.
    pub(crate) fn readmit(&mut self, id: NodeId) -> bool {
        let mut reports = BTreeMap::new();
        for other in self.consenters().into_iter().filter(|it| *it != id) {
            let pause = self.rng.random_range(0..50);
            self.run(pause);
            for due in self.due.values_mut().filter(|it| it.node == other) {
                if matches!(due.what, What::Message { from, .. } if from == id) {
                    due.life = Some(u64::MAX);
                }
            }
            let core = self.peers.get_mut(&other).unwrap().core.as_mut();
            reports.extend(core.and_then(|it| it.fence(id)).map(|report| (other, report)));
        }
        let Some(granted) = Readmission::of(id, &reports) else { return false };
        let log = self.peers[&id].disk.replay(&self.genesis, self.setting.nodes as usize).unwrap();
        self.append(id, granted.records(id, &log));
        let peer = self.peers.get_mut(&id).unwrap();
        peer.vote_floor =
            if self.setting.lie == Lie::NoVoteFloor { LogEnd::default() } else { granted.floor };
        peer.retired = false;
        self.start(id);
        true
    }
}
