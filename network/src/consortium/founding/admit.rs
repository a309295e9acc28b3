//! A latecomer's card in an update, and what those who sign any update are told of who comes and goes.

use carecord_channel::Bundle;
use carecord_proto::common::{Config, ConfigGroup};

use super::Member;
use super::draft::refuse_clash;
use crate::admin::configuring::organisation::{self, APPLICATION, ORDERER};
use crate::admin::configuring::{Current, consenters};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::host::address_of;

/// Lets `newcomer` in, to order too if it has an orderer; who has left comes back only `again`. `history` ends with what is in force.
pub fn admit(
    root: &mut ConfigGroup,
    newcomer: &Member,
    history: &[Current],
    again: bool,
) -> Outcome<()> {
    for member in history.last().map(|it| Member::all_of(&it.bundle)).unwrap_or_default() {
        refuse_clash((&format!("the member {}", member.name), &member), (&"the card", newcomer))?;
    }
    if !again {
        refuse_who_left(newcomer, history)
            .map_err(|it| it.hint("to readmit it with the same keys, add --again"))?;
    }
    organisation::admit(root, &newcomer.name, newcomer.transacting()?.group())?;
    let_order(root, newcomer)
}

/// Makes the orderer of `member` a consenter, if it has one.
pub(crate) fn let_order(root: &mut ConfigGroup, member: &Member) -> Outcome<()> {
    let Some((spec, consenter)) = member.ordering()? else { return Ok(()) };
    root.groups
        .entry(ORDERER.to_owned())
        .or_default()
        .groups
        .insert(member.name.clone(), spec.group());
    consenters::edit(root, |all| {
        all.push(consenter);
        Ok(())
    })
}

/// Fails if the CA of `member` was on the channel, and is no more.
pub(super) fn refuse_who_left(member: &Member, history: &[Current]) -> Outcome<()> {
    let has =
        |it: &Current| Member::all_of(&it.bundle).iter().any(|other| other.ca() == member.ca());
    let Some(without) = history.iter().rposition(has).and_then(|last| history.get(last + 1)) else {
        return Ok(());
    };
    let cause =
        format!("{} has left channel {} in block {}", member.name, without.channel, without.number);
    Err(Failure::new(Code::HasLeft, cause).hint("the members have to invite it again"))
}

/// Lines that say whose keys an update lets in, and who begins or ceases to order.
pub fn news(before: &Current, after: &Config) -> Vec<String> {
    let Ok(next) = Bundle::compile(&before.channel, after) else { return Vec::new() };
    let known = Member::all_of(&before.bundle);
    let newcomers = Member::all_of(&next)
        .into_iter()
        .filter(|it| known.iter().all(|other| other.name != it.name));
    let mut lines = Vec::from_iter(newcomers.flat_map(|member| introduction(&member, after)));
    let consenters = |bundle: &Bundle| {
        Vec::from_iter(
            bundle
                .orderer()
                .and_then(|it| it.raft())
                .unwrap_or_default()
                .consenters
                .iter()
                .map(address_of),
        )
    };
    let (old, new) = (consenters(&before.bundle), consenters(&next));
    lines.extend(
        old.iter()
            .filter(|it| !new.contains(it))
            .map(|it| format!("the orderer at {it:?} orders no more")),
    );
    lines.extend(
        new.iter()
            .filter(|it| !old.contains(it))
            .map(|it| format!("the orderer at {it:?} orders from now on")),
    );
    let is_renewed = |it: &&Member| {
        known.iter().any(|was| {
            was.name == it.name
                && was.orderer.is_some()
                && it.orderer.is_some()
                && was.orderer != it.orderer
        })
    };
    lines.extend(
        Member::all_of(&next)
            .iter()
            .filter(is_renewed)
            .map(|it| format!("the orderer of {} has another certificate or address", it.name)),
    );
    lines
}

/// A card's words only for what is a card and nothing more.
fn introduction(member: &Member, config: &Config) -> [String; 2] {
    let group = |section: &str| {
        config.channel_group.as_ref()?.groups.get(section)?.groups.get(&member.name).cloned()
    };
    let ordering = member.ordering().ok().flatten().map(|(spec, _)| spec.group());
    let is_card = group(APPLICATION) == member.transacting().ok().map(|it| it.group())
        && group(ORDERER) == ordering;
    let ca = member.ca().map(|ca| ca.subject).unwrap_or_default();
    [
        format!(
            "{} ({:?}) at {:?} has the CA {ca:?}, SHA-256 {}",
            member.name,
            member.msp_id(),
            member.host(),
            member.ca_hash()
        ),
        match member.words().ok().filter(|_| is_card) {
            Some(words) => {
                format!("ask {} for the words of its card; they must be: {words}", member.name)
            }
            None => "its definition is not as a card makes it: read its policies before you sign"
                .to_owned(),
        },
    ]
}
