//! Has a holder's vault recover its key shares and ciphertexts from the two other holders.

use std::time::Duration;

use carecord_health::homes::Home;
use carecord_health::ids::MspId;
use carecord_sdk::health::calls;
use carecord_sdk::vault::{PeerAt, Vault};
use serde::Serialize;

use super::{Main, repeat};
use crate::admin::member_status;
use crate::chain;
use crate::error::Outcome;
use crate::output::Output;
use crate::session::{Session, from_sdk};

/// How long a holder that has just restarted gets to catch up before it agrees to a replacement.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(30);

/// The result for one vault and one home channel.
#[derive(Serialize)]
pub(crate) struct Repaired {
    pub(crate) hospital: String,
    pub(crate) holder: String,
    /// Key shares and cards that it stored.
    pub(crate) recovered: u64,
    /// Key shares and ciphertexts that the other two could not supply.
    pub(crate) missing: u64,
}

/// Repairs this directory's vaults, for one hospital's home channel or for all.
pub(crate) async fn repair_all(main: Main<'_>, hospital: Option<&str>) -> Outcome<Vec<Repaired>> {
    let homes = match hospital {
        Some(hospital) => vec![main.home(hospital).await?],
        None => {
            // A channel of which a holder has left the consortium has no two others to ask.
            let members = &main.session.file().channel(Some(main.name))?.organisations;
            let is_whole =
                |home: &Home| home.holders().all(|it| members.contains(&main.name_of(it)));
            main.homes().await?.into_iter().filter(is_whole).collect()
        }
    };
    let mut all = Vec::new();
    for home in homes.iter().filter(|it| it.is_open()) {
        for own in &main.session.file().organisations {
            let is_joining = home.joining.as_ref().is_some_and(|it| it.as_str() == own.msp_id);
            if home.is_held_by(&own.msp_id) && !is_joining {
                all.push(repair(main, home, &own.name).await);
            }
        }
    }
    all.into_iter().collect()
}

/// A new witness also reports the result on the main channel, which ends the replacement.
pub(super) async fn repair(main: Main<'_>, home: &Home, holder: &str) -> Outcome<Repaired> {
    let (mut recovered, mut missing) = recover(main.session, &home.channel, holder).await?;
    if missing > 0 {
        // A client may have been in the middle of storing or deleting its shares.
        let again = recover(main.session, &home.channel, holder).await?;
        (recovered, missing) = (recovered + again.0, again.1);
    }
    let own = main.msp_id(holder)?;
    let is_news = missing == 0 || home.joining.as_ref() == Some(&own);
    if is_news && has_unreleased(home, own.as_str()) {
        main.call(holder, calls::homes::finish_replacement(&home.hospital, missing)).await?;
    }
    let (hospital, holder) = (main.name_of(&home.hospital), holder.to_owned());
    Ok(Repaired { hospital, holder, recovered, missing })
}

/// Repeats a failed repair for a while, but only if the witness that leaves answers. It may be gone for good.
pub(super) async fn repair_before_replacing(
    main: Main<'_>,
    home: &Home,
    holder: &str,
    old: &MspId,
) -> Outcome<()> {
    let entry = main.session.file().channel(Some(&home.channel))?;
    let serving = member_status::heights(main.session, entry).await;
    let can_help = serving.iter().any(|(it, _)| it.role == "peer" && it.msp_id == old.as_str());
    let timeout = if can_help { CATCH_UP_TIMEOUT } else { Duration::ZERO };
    repeat(timeout, Output::silent(), || async { repair(main, home, holder).await.map(drop) }).await
}

/// Whether a former witness still keeps its copies for this successor.
pub(super) fn has_unreleased(home: &Home, successor: &str) -> bool {
    home.former.iter().any(|it| it.successor.as_str() == successor && !it.released)
}

async fn recover(session: &Session, channel: &str, holder: &str) -> Outcome<(u64, u64)> {
    let (peer, admin) = (session.file().peer_of(holder)?, session.file().admin(holder)?);
    let at = PeerAt { channel: session.connect(peer, admin)?, address: peer.address.clone() };
    // A vault takes shares only for the records that its ledger has.
    chain::settle(session, channel).await?;
    let vault = Vault::new(&at, &peer.msp_id, channel, session.signer(admin)?);
    let (mut cursor, mut recovered, mut missing) = (String::new(), 0, 0);
    loop {
        let page = Box::pin(vault.recover_page(&cursor)).await.map_err(|it| from_sdk(&it))?;
        (recovered, missing) = (recovered + page.recovered, missing + page.missing);
        if page.cursor.is_empty() {
            return Ok((recovered, missing));
        }
        cursor = page.cursor;
    }
}
