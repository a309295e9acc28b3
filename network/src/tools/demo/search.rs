//! What a member can find in the blocks that its peer holds.

use std::collections::BTreeSet;

use carecord_proto::common::Block;
use prost::Message;

use crate::chain::{self, Range};
use crate::error::Outcome;
use crate::session::Session;

const ID_DIGITS: usize = 32;

/// Those of `ids` that occur in any block of the organisation's channels.
pub(super) async fn found_in_ledger<'a>(
    session: &Session,
    organisation: &String,
    ids: &BTreeSet<&'a str>,
) -> Outcome<BTreeSet<&'a str>> {
    let (peer, mut found) = (session.file().peer_of(organisation)?, BTreeSet::new());
    for channel in
        session.file().channels.iter().filter(|it| it.organisations.contains(organisation))
    {
        let search = |block: Block| {
            let bytes = block.encode_to_vec();
            let candidates =
                bytes.split(|it| !it.is_ascii_hexdigit()).flat_map(|it| it.windows(ID_DIGITS));
            found.extend(candidates.filter_map(|it| ids.get(str::from_utf8(it).ok()?).copied()));
            Ok(())
        };
        let last = chain::height(session, peer, &channel.name).await?.saturating_sub(1);
        chain::stream(session, peer, &channel.name, Range::Between(0, last), search).await?;
    }
    Ok(found)
}
