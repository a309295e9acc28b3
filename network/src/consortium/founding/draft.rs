//! The first block out of cards. The same cards give the same block, in whatever order and whoever puts them together.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use carecord_channel::Bundle;
use carecord_channel::genesis::{ChannelLevel, ChannelSpec, edited_genesis_block};
use carecord_proto::common::{Block, ConfigGroup};
use carecord_proto::etcdraft::Consenter;
use carecord_proto::hash::sha256;

use super::member::is_loopback;
use super::{Card, Charter, Member};
use crate::admin::chaincodes;
use crate::admin::configuring::Current;
use crate::admin::configuring::consenters;
use crate::admin::configuring::organisation::{MEMBERS, ORDERER};
use crate::base::topology::Topology;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::state::host;

const NONCE_BYTES: usize = 24;

/// An orderer beside a member's first: the member's name, the address for clients, and the consenter.
pub(crate) type FurtherOrderer<'a> = (&'a str, &'a str, Consenter);

/// The charter of `channel` among the organisations whose cards lie at `paths`.
pub fn draft(paths: &[PathBuf], channel: &str, mut chaincodes: Vec<String>) -> Outcome<Charter> {
    carecord_channel::config::names::check_channel_id(channel).map_err(|error| {
        Failure::new(Code::Argument, error)
            .at("--channel")
            .hint("a channel name starts with a lower-case letter, followed by lower-case letters, digits, dots and dashes")
    })?;
    chaincodes.iter().try_for_each(|name| chaincodes::refuse_unknown(name))?;
    chaincodes.sort();
    chaincodes.dedup();
    let mut cards: Vec<(&Path, Card)> = Vec::new();
    for path in paths {
        let card = Card::read(path)?;
        for (other, known) in &cards {
            refuse_clash((&other.display(), &known.member), (&path.display(), &card.member))?;
        }
        cards.push((path, card));
    }
    let made = cards.iter().map(|(_, card)| card.made_unix_s).max().unwrap_or_default();
    let mut members = Vec::from_iter(cards.into_iter().map(|(_, card)| card.member));
    members.sort_by(|a, b| a.name.cmp(&b.name));
    if members.iter().all(|member| member.orderer.is_none()) {
        return Err(Failure::new(
            Code::TopologyMissing,
            "none of these organisations has an orderer",
        )
        .hint(
            "three of them should create their descriptors with `carecord org new … --orderer`",
        ));
    }
    of_members(channel, (&members, &[]), chaincodes, made)
}

/// The same of members that are known, sorted by name.
pub(crate) fn of_members(
    channel: &str,
    members: (&[Member], &[FurtherOrderer<'_>]),
    chaincodes: Vec<String>,
    made_unix_s: i64,
) -> Outcome<Charter> {
    let first = Current::first(first_block(channel, members, &chaincodes, made_unix_s)?)?;
    Ok(Charter::new(vec![first], chaincodes))
}

/// All orderers of a channel but the first of each member.
pub(crate) fn further_orderers(bundle: &Bundle) -> Vec<FurtherOrderer<'_>> {
    let mut members = BTreeSet::new();
    host::orderers(bundle).into_iter().filter(|(member, ..)| !members.insert(*member)).collect()
}

/// What the founders should know before they sign up to `members`.
pub fn remarks(members: &[Member]) -> Vec<String> {
    let orderers = members.iter().filter(|member| member.orderer.is_some()).count();
    let may_fail = orderers.saturating_sub(1) / 2;
    let mut remarks = vec![format!(
        "{} of {} members must agree to changes and endorse transactions; {may_fail} of {orderers} orderers may fail",
        members.len() / 2 + 1,
        members.len()
    )];
    if may_fail == 0 {
        remarks.push(format!(
            "warning: with {orderers} orderers none may fail. Three orderers tolerate one failure"
        ));
    } else if orderers % 2 == 0 {
        remarks.push(format!(
            "warning: {orderers} orderers let no more fail than {} do",
            orderers - 1
        ));
    }
    remarks
}

/// Fails if two cannot be on one channel; each comes with what it is called.
pub(super) fn refuse_clash(
    (one, a): (&dyn std::fmt::Display, &Member),
    (other, b): (&dyn std::fmt::Display, &Member),
) -> Outcome<()> {
    let marks = |member: &Member| {
        let domain = member.ca().map(|ca| ca.common_name.trim_start_matches("ca.").to_owned());
        let names = [
            ("name", member.name.clone()),
            ("MSP id", member.msp_id()),
            ("domain", domain.unwrap_or_default()),
        ];
        Vec::from_iter(
            names.into_iter().chain(member.addresses().map(|it| ("address", it.clone()))),
        )
    };
    let theirs = marks(b);
    let is_theirs = |(what, mark): &(&str, String)| {
        theirs.iter().any(|it| it.0 == *what && it.1.eq_ignore_ascii_case(mark))
    };
    if let Some((what, mark)) = marks(a).into_iter().find(is_theirs) {
        return Err(Failure::new(
            Code::CardsClash,
            format!("{one} and {other} both have the {what} {mark}"),
        )
        .hint("omit one of them, or have it create another descriptor in a new directory"));
    }
    if is_loopback(a.host()) != is_loopback(b.host()) {
        let cause = format!(
            "{one} is at {} and {other} at {}, so one cannot reach the other",
            a.host(),
            b.host()
        );
        return Err(Failure::new(Code::UselessAddress, cause)
            .hint("either all members use --one-machine, or none"));
    }
    Ok(())
}

/// With the settings of the demonstration network. The nonce is of the chaincodes, so that the words cover them too.
pub(super) fn first_block(
    channel: &str,
    (members, further): (&[Member], &[FurtherOrderer<'_>]),
    chaincodes: &[String],
    made_unix_s: i64,
) -> Outcome<Block> {
    let mut listed = Ok(());
    let block = edited_first_block(channel, members, chaincodes, made_unix_s, |root| {
        leave_ordering_to_members(root);
        listed = further.iter().try_for_each(|(member, address, consenter)| {
            consenters::list(root, member, address, consenter.clone())
        });
    });
    listed.and(block)
}

/// The same, with the policies that `edit` sets.
pub(crate) fn edited_first_block(
    channel: &str,
    members: &[Member],
    chaincodes: &[String],
    made_unix_s: i64,
    edit: impl FnOnce(&mut ConfigGroup),
) -> Outcome<Block> {
    let mut spec = ChannelSpec::new(channel);
    spec.level = ChannelLevel::V3_0;
    if let Some(demonstration) = Topology::load(None)?.0.channels.first() {
        bringup::genesis_settings(&mut spec, demonstration);
    }
    for member in members {
        spec.application.organizations.push(member.transacting()?);
        if let Some((organisation, consenter)) = member.ordering()? {
            spec.orderer.organizations.push(organisation);
            spec.orderer.consenters.push(consenter);
        }
    }
    let nonce = Bytes::copy_from_slice(&sha256(&[chaincodes.join(" ").as_bytes()])[..NONCE_BYTES]);
    edited_genesis_block(&spec, edit, nonce, made_unix_s)
        .map_err(|error| Failure::new(Code::Genesis, error))
}

/// Most members decide who orders, not most of those who do: these may be the very ones that are lost.
fn leave_ordering_to_members(root: &mut ConfigGroup) {
    let Some(section) = root.groups.get_mut(ORDERER) else { return };
    let of_values = section.values.values_mut().map(|it| &mut it.mod_policy);
    let of_policies = section.policies.values_mut().map(|it| &mut it.mod_policy);
    for policy in of_values.chain(of_policies).chain([&mut section.mod_policy]) {
        MEMBERS.clone_into(policy);
    }
}
