//! Setting up a further host. Every step is idempotent.

use std::time::Duration;

use carecord_wait::NotYet;

use super::{Export, anchors, is_original, own_peer, problems, replicas};
use crate::admin::{configuring, member_status};
use crate::base::topology::User;
use crate::base::waiting::until_told;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::consortium::founding::{self, Charter};
use crate::error::{Failure, Outcome};
use crate::host::bringup::host::{self, Place, Plan};
use crate::host::verdict::maintained_channels;
use crate::output::Output;
use crate::session::Session;
use crate::state::host::newest_kept;
use crate::state::{NetworkDir, NetworkFile, alone};

/// A peer that is to be added on this machine.
pub(crate) struct Addition {
    pub(crate) export: Export,
    pub(crate) place: Place,
    /// How long the ledger and the vault may take to catch up.
    pub(crate) timeout: Duration,
}

/// Creates the host in `dir`, starts its peer, and waits until that can stand in for the others.
pub(crate) async fn add(dir: &NetworkDir, addition: &Addition, output: Output) -> Outcome<()> {
    let charters = addition.export.charters()?;
    if dir.has_network() {
        addition.update(dir, &charters)?;
    } else {
        addition.create(dir)?;
    }
    for charter in &charters {
        let _alone = alone(&dir.network_file())?;
        if dir.read()?.channel(Some(charter.channel())).is_err() {
            crate::host::bringup::save(dir, &founding::place(dir, dir.read()?, charter)?)?;
        }
    }
    founding::start_on(dir, &charters, output).await?;
    let hint = "the peer keeps running. Run the same command again to resume";
    let step = || async { Box::pin(catch_up(dir, &addition.place)).await.map_err(NotYet) };
    until_told(addition.timeout, output, hint, step).await
}

impl Addition {
    fn create(&self, dir: &NetworkDir) -> Outcome<()> {
        let organisation = self.export.organisation();
        let registrar = User {
            name: "registrar".to_owned(),
            organisation: organisation.name.clone(),
            role: Some(enrolment::REGISTRAR.to_owned()),
            key: Default::default(),
        };
        let (peer, place) = ("peer".to_owned(), self.place.clone());
        let plan = Plan { organisation, users: vec![registrar], peer, orders: false, place };
        self.refuse_taken_address()?;
        let finish = |file: &NetworkFile| self.export.install_custodian_key(own_peer(file)?);
        host::make_further(dir, &plan, || self.export.install_files(dir), finish)
    }

    /// Clients would use an empty peer at once if the channel listed its address already.
    fn refuse_taken_address(&self) -> Outcome<()> {
        let (address, charters) = (self.place.peer_address(), self.export.charters()?);
        let mut members = charters.iter().flat_map(Charter::members);
        let Some(member) = members.find(|it| it.peers.contains(&address)) else { return Ok(()) };
        Err(Failure::new(Code::Argument, format!("{} already has a peer at {address}", member.name))
            .hint("name this machine with --host. To replace a lost host, run `carecord peer remove` first, and export again"))
    }

    /// Takes over the CAs of a later export, as a root rotation needs. An export from before the newest configuration changes nothing.
    fn update(&self, dir: &NetworkDir, charters: &[Charter]) -> Outcome<()> {
        let file = dir.read()?;
        let peer = own_peer(&file)?;
        let is_same = peer.address == self.place.peer_address() && self.export.is_of(peer);
        if !is_same || is_original(&file) {
            let cause = format!("the directory already holds the host at {}", peer.address);
            return Err(Failure::new(Code::OldFolder, cause)
                .at(dir.root().display())
                .hint("run this on the new machine, with an empty directory"));
        }
        let Ok(main) = file.channel(None) else { return Ok(()) };
        let known = carecord_proto::block::number(&newest_kept(&main.genesis_file)?.0);
        let exported = charters.first().and_then(|it| it.history().last());
        if exported.is_some_and(|it| it.number >= known) {
            self.export.install_files(dir)?;
        }
        Ok(())
    }
}

/// Fails with what is still missing. The peer is announced only when its ledgers are current.
pub(crate) async fn catch_up(dir: &NetworkDir, place: &Place) -> Outcome<()> {
    let (session, address) = (Session::open(dir.root())?, place.peer_address());
    let file = session.file();
    for channel in maintained_channels(&session).await {
        if let Some(lack) = member_status::lack_of_orderers(&session, channel).await {
            return Err(Failure::new(Code::Waiting, lack));
        }
        founding::caught_up(&session, channel, file.reader("")?).await?;
    }
    crate::consortium::homes::members::join_all(&session).await?;
    anchors::announce(&session, &address).await?;
    configuring::follow(&session).await;
    let all = replicas(&session).await?;
    problems(&all).map_or(Ok(()), |it| Err(Failure::new(Code::Waiting, it)))
}
