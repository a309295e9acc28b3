//! A home channel's consenters are the orderers that its holders announce. They need not order the main channel.

use bytes::Bytes;
use carecord_channel::{Bundle, HOLDERS};
use carecord_health::homes::{Home, HomeNotice};
use carecord_proto::common::ConfigGroup;
use prost::Message;

use super::Holder;
use crate::admin::configuring::organisation::ORDERER;
use crate::admin::configuring::{Current, consenters};
use crate::admin::participation;
use crate::base::node_config::NodeConfig;
use crate::base::supervisor;
use crate::codes::Code;
use crate::consortium::founding::{Member, Orderer};
use crate::consortium::further_host::is_original;
use crate::consortium::homes::config::{govern, section, update};
use crate::consortium::homes::{Main, PATIENCE, waiting};
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::session::{Session, takes_connections};
use crate::state::{NodeEntry, host};

/// The name of an orderer that a host gets for its home channels.
const NEW_ORDERER: &str = "orderer";

/// This host's orderer, if this is the organisation's first host.
pub(super) fn own(main: Main<'_>) -> Outcome<Option<&NodeEntry>> {
    Ok(is_first_host(main)?.then(|| main.session.file().nodes_of("orderer").next()).flatten())
}

fn is_first_host(main: Main<'_>) -> Outcome<bool> {
    let file = main.session.file();
    let members =
        Member::all_of(&host::newest_kept(&file.channel(Some(main.name))?.genesis_file)?.1);
    Ok(file
        .nodes_of("peer")
        .any(|own| members.iter().any(|it| it.peers.first() == Some(&own.address))))
}

/// Gives this host an orderer if it has none, and starts it. Returns its announcement.
pub(in crate::consortium::homes) fn provide(main: Main<'_>, output: Output) -> Outcome<Orderer> {
    if !is_first_host(main)? {
        return Err(Failure::new(Code::OtherForm, "this is not the organisation's first host")
            .hint("run the command there. Further hosts follow by themselves"));
    }
    let (dir, name) = (main.session.dir(), own(main)?.map_or(NEW_ORDERER, |it| &it.name));
    bringup::host::add_orderer(dir, name)?;
    let file = dir.read()?;
    let node = file.own_node(name)?;
    if !takes_connections(node) {
        bringup::start_node(&file, node, PATIENCE, output)?;
    }
    describe(node)
}

/// With the next TLS certificate, if one waits for the channels to name it.
fn describe(node: &NodeEntry) -> Outcome<Orderer> {
    let mut consenter = consenters::consenter(node)?;
    let next = NodeConfig::load(&node.config_file)?.tls.next();
    if let Some(certificate) = std::fs::read(&next.certificate).ok().filter(|_| next.key.exists()) {
        consenter.server_tls_cert = certificate.into();
    }
    Ok(Orderer::of(&node.address, &consenter))
}

/// Deletes an orderer's copy of the channel.
pub(super) fn discard(session: &Session, node: &NodeEntry, home: &Home) -> Outcome<()> {
    if participation::is_on(session, node, &home.channel)? {
        participation::remove(session, node, &home.channel)?;
    }
    Ok(())
}

impl Holder<'_> {
    /// `Some(None)` while a holder has withdrawn its orderer.
    pub(super) fn announced(&self, msp_id: &str) -> Option<Option<Orderer>> {
        self.notices.of(msp_id, HomeNotice::ORDERER)
    }

    /// Announces or withdraws this host's orderer. Returns whether that is news.
    pub(super) async fn announce(&self, orders: bool) -> Outcome<bool> {
        let Some(node) = own(self.main)? else { return Ok(false) };
        let orderer = orders.then(|| describe(node)).transpose()?;
        if self.announced(&self.admin.msp_id).as_ref() == Some(&orderer) {
            return Ok(false);
        }
        self.main.post(self.home, HomeNotice::ORDERER, &orderer).await.map(|()| true)
    }

    /// Announces this host's orderer, and joins it to the channel. One that was withdrawn waits until the others have removed it.
    pub(super) async fn tend_orderer(&self, current: &Current) -> Outcome<()> {
        let is_listed =
            host::orderers(&current.bundle).iter().any(|it| it.0 == self.admin.organisation);
        let (session, Some(node)) = (self.main.session, own(self.main)?) else {
            return self.replace_lost_orderer(is_listed).await;
        };
        if !is_listed {
            discard(session, node, self.home)?;
        } else if !participation::is_on(session, node, &current.channel)? {
            participation::join(session, node, &current.block.encode_to_vec())?;
        }
        let is_withdrawn = self.announced(&self.admin.msp_id) == Some(None);
        let must_leave = is_listed && is_withdrawn;
        let is_news = self.announce(!must_leave).await?;
        if is_news || must_leave || !is_listed || self.standing(node)?.relation != "consenter" {
            return Err(waiting("this host's orderer is not a current consenter yet".to_owned()));
        }
        Ok(())
    }

    /// A host that was restored from before it became a witness has lost its orderer. That one is withdrawn before a new one starts.
    async fn replace_lost_orderer(&self, is_listed: bool) -> Outcome<()> {
        let (session, announced) = (self.main.session, self.announced(&self.admin.msp_id));
        if announced.is_none() || !is_first_host(self.main)? || !is_original(session.file()) {
            return Ok(());
        }
        if announced != Some(None) {
            self.main.post(self.home, HomeNotice::ORDERER, &None::<Orderer>).await?;
        } else if !is_listed {
            let is_supervised =
                session.file().nodes_of("peer").any(|it| supervisor::manages(&it.pid_file));
            match is_supervised {
                // The supervisor starts it, and `network status` says so until then.
                true => bringup::host::add_orderer(session.dir(), NEW_ORDERER)?,
                false => drop(provide(self.main, Output::silent())?),
            }
        }
        Err(waiting("this host's lost orderer is being replaced".to_owned()))
    }

    fn standing(&self, node: &NodeEntry) -> Outcome<participation::Standing> {
        participation::standing(self.main.session, node, &self.home.channel)
    }

    /// One update for each consenter that differs, because Raft changes one at a time. Removals come first.
    ///
    /// An unusable announcement is skipped, so that one holder cannot stop the others' updates.
    pub(super) fn orderer_updates(&self, home: &Bundle, holders: &[String]) -> Vec<Bytes> {
        let present = host::orderers(home);
        let mut wanted = Member::all_of(home);
        wanted.retain_mut(|it| {
            it.orderer = self.announced(&it.msp_id()).flatten();
            holders.contains(&it.name) && it.orderer.is_some()
        });
        let gone = present.iter().filter(|old| wanted.iter().all(|it| it.name != old.0));
        // Adding an orderer that is down could cost the channel its quorum.
        let named =
            wanted.iter().filter(|it| present.iter().any(|old| old.0 == it.name) || runs(it));
        let changes =
            gone.map(|it| (it.0, None)).chain(named.map(|it| (it.name.as_str(), Some(it))));
        changes
            .filter_map(|(name, new)| update(home, |root| set(root, home, name, new)).ok()?)
            .collect()
    }
}

fn runs(member: &Member) -> bool {
    let address = member.orderer.as_ref().map(|it| it.cluster_address.clone()).unwrap_or_default();
    takes_connections(&NodeEntry { address, ..NodeEntry::default() })
}

/// Adds, replaces or removes one organisation's orderer.
fn set(root: &mut ConfigGroup, home: &Bundle, name: &str, new: Option<&Member>) -> Outcome<()> {
    let old = host::orderers(home).into_iter().find(|it| it.0 == name).map(|it| it.2);
    let (spec, consenter) = new.map(Member::ordering).transpose()?.flatten().unzip();
    let groups = &mut section(root, ORDERER).groups;
    groups.remove(name);
    if let Some(mut group) = spec.map(|it| it.group()) {
        govern(&mut group, HOLDERS);
        groups.insert(name.to_owned(), group);
    }
    consenters::edit(root, |all| {
        let at = all.iter().position(|it| Some(it) == old.as_ref());
        all.splice(at.map_or(all.len()..all.len(), |at| at..at + 1), consenter);
        Ok(())
    })
}
