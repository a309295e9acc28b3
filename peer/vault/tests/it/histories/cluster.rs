//! The three vaults of a history, with their ledger and their users.

use std::cell::{Cell, RefCell};
use std::path::PathBuf;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use carecord_health::ids::Id;
use carecord_msp::Signer;
use carecord_proto::vault_name;
use carecord_sealing::EncryptionKey;
use carecord_vault::limits::REPAIR_PAUSE;
use carecord_vault::{Background, Contents, Limits, Store};
use tempfile::TempDir;
use tonic::transport::Channel;

use super::Dice;
use super::machine::{Simulated, Timeline, Trace};
use crate::world::starting::Parts;
use crate::world::{CHANNEL, Person, Running, Ward};

pub(super) const VAULTS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// Any two of the three shares give a key.
    ThreeOrganisations,
    /// Both shares are needed, as in a circle. The hospital has two vaults.
    TwoWithAReplica,
}

/// What all histories of a shape begin with.
pub(super) struct Cast {
    ward: Ward,
    pub(super) patient: Person,
    pub(super) doctor: Person,
    /// For each vault.
    pub(super) organisations: [&'static str; VAULTS],
    signers: [Arc<dyn Signer>; VAULTS],
    keys: [EncryptionKey; VAULTS],
}

/// What a peer tells its vault of a block.
pub(super) enum Event {
    Added(Id),
    Erased,
}

/// A vault's process.
pub(super) struct Process {
    pub(super) running: Running,
    pub(super) background: Background,
    machine: Arc<Simulated>,
    /// How many events it has been told.
    told: Cell<usize>,
}

pub(super) struct Cluster {
    pub(super) shape: Shape,
    pub(super) cast: &'static Cast,
    pub(super) ward: Ward,
    pub(super) timeline: Arc<Timeline>,
    /// `None` while it is down.
    pub(super) processes: [RefCell<Option<Process>>; VAULTS],
    /// The clients' connections.
    pub(super) connections: [Channel; VAULTS],
    events: RefCell<Vec<Event>>,
    dice: RefCell<Dice>,
    pub(super) directory: TempDir,
}

impl Cast {
    fn new(organisations: [&'static str; VAULTS]) -> Self {
        let mut members = organisations.to_vec();
        members.dedup();
        let ward = Ward::among(&members[1..]);
        let keys = Vec::from_iter(members.iter().map(|_| EncryptionKey::random()));
        for (member, key) in members.iter().zip(&keys) {
            ward.register_vault_key(member, key);
        }
        let key_of = |org| keys[members.iter().position(|member| *member == org).unwrap()].clone();
        Self {
            patient: ward.person("patient"),
            doctor: ward.person("practitioner"),
            organisations,
            signers: organisations.map(|org| ward.peer_of(org)),
            keys: organisations.map(key_of),
            ward,
        }
    }
}

pub(super) fn address(vault: usize) -> String {
    format!("vault-{vault}:7051")
}

impl Cluster {
    pub(super) fn start(shape: Shape, dice: Dice) -> Self {
        static THREE: LazyLock<Cast> =
            LazyLock::new(|| Cast::new(["WardMSP", "ClinicMSP", "LabMSP"]));
        static TWO: LazyLock<Cast> =
            LazyLock::new(|| Cast::new(["WardMSP", "WardMSP", "ClinicMSP"]));
        let cast: &Cast = if shape == Shape::ThreeOrganisations { &THREE } else { &TWO };
        let ward = cast.ward.fork();
        let cluster = Self {
            shape,
            cast,
            connections: std::array::from_fn(|vault| ward.network.connect(None, &address(vault))),
            ward,
            timeline: Arc::new(Timeline::new()),
            processes: Default::default(),
            events: RefCell::default(),
            dice: RefCell::new(dice),
            // Histories never cut the power, and would spend most of their time in waiting for a real disk.
            directory: tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).unwrap(),
        };
        (0..VAULTS).for_each(|vault| cluster.start_vault(vault));
        cluster
    }

    pub(super) fn data_of(&self, vault: usize) -> PathBuf {
        self.directory.path().join(format!("vault-{vault}"))
    }

    pub(super) fn name_of(&self, vault: usize) -> String {
        vault_name(self.cast.organisations[vault], &address(vault))
    }

    /// Starts a vault as its peer does.
    pub(super) fn start_vault(&self, vault: usize) {
        let Cast { organisations, signers, keys, .. } = self.cast;
        let data = self.data_of(vault);
        let machine =
            Arc::new(Simulated::new(&self.timeline, vault, self.dice.borrow_mut().split()));
        let running = self.ward.serve(Parts {
            name: self.name_of(vault),
            address: address(vault),
            signer: Arc::clone(&signers[vault]),
            custodian: keys[vault].clone(),
            contents: Contents::open(&data.join("contents")).unwrap(),
            store: Store::open(&data.join("wraps"), self.timeline.moment().0)
                .unwrap()
                .on(machine.clone()),
            limits: Limits { free_bytes: 0, ..Limits::default() },
        });
        for other in (0..VAULTS).filter(|other| *other != vault) {
            running.meet(organisations[other], &address(other));
        }
        running.service.allow_refreshes();
        running.service.check_channel(CHANNEL);
        let background = running.service.start(REPAIR_PAUSE);
        let told = Cell::new(self.events.borrow().len());
        self.processes[vault].replace(Some(Process { running, background, machine, told }));
    }

    /// Ends a vault between two steps of its disk, and returns when its stores are closed.
    pub(super) async fn kill(&self, vault: usize) {
        let Process { running, background, machine, .. } = self.processes[vault].take().unwrap();
        machine.switch_off();
        drop(background);
        running.stop().await;
        // The store has the only other reference.
        while Arc::strong_count(&machine) > 1 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    pub(super) async fn finish(self) -> Trace {
        let trace = self.timeline.trace.lock().clone();
        for vault in (0..VAULTS).filter(|vault| self.processes[*vault].borrow().is_some()) {
            self.kill(vault).await;
        }
        trace
    }

    /// Returns the transaction's id.
    pub(super) fn commit(&self, by: &Person, args: &[&str], event: Option<Event>) -> String {
        let (now, _) = self.timeline.moment();
        self.timeline.note(args[0]);
        self.ward.reaches(now);
        self.events.borrow_mut().extend(event);
        self.ward.submit_at(now, &by.identity, args)
    }

    /// Tells the vaults of new blocks each second, as their peers do. It never returns.
    pub(super) async fn deliver_blocks(&self) {
        loop {
            tokio::time::sleep(Duration::from_secs(1)).await;
            self.deliver_new_blocks();
        }
    }

    pub(super) fn deliver_new_blocks(&self) {
        let events = self.events.borrow();
        for process in &self.processes {
            let process = process.borrow();
            let Some(Process { running, told, .. }) = process.as_ref() else { continue };
            if running.view.is_behind() {
                continue;
            }
            for event in &events[told.replace(events.len())..] {
                match event {
                    Event::Added(record) => running.service.expect_record(CHANNEL, record.clone()),
                    Event::Erased => running.service.sweep_soon(),
                }
            }
        }
    }
}
