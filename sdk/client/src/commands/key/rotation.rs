//! `carecord key rotate`: the next encryption key takes the present one's place, on every channel and in the wallet.

use std::time::Duration;

use carecord_sdk::wrap::EncryptionKey;
use carecord_wait::{holds, until};

use crate::codes::Code;
use crate::commands::acting::{Acting, Nothing};
use crate::commands::consent::left_out;
use crate::commands::office::staff::follow_rotation;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::{from_sdk, retry};
use crate::state::NetworkDir;
use crate::wallet::Wallet;

/// How long a rotation waits for the backup of its new key.
const BACKUP_TIMEOUT: Duration = Duration::from_secs(3_600);
/// How often, and how long each time, a record is waited for that has no keys yet.
const WAITS: u32 = 5;
const WAIT: Duration = Duration::from_secs(1);

pub(super) async fn rotate(me: &Acting, _: Nothing) -> Outcome<()> {
    let _alone = Wallet::alone(&me.user)?;
    // With the key that holds now: another exchange may have come between.
    let me = &Acting { person: me.session.person(&me.user, &me.channel)?, ..me.clone() };
    let next = Wallet::next(&me.user)?;
    back_up_new_keys(me.session.dir(), me.output).await?;
    if Wallet::open(&me.user)?.has(&next) {
        me.note("finishing an interrupted rotation; to get another key afterwards, run this again");
    }
    let places = me.everywhere().await?;
    for there in &places {
        seal_to_present(there, &next).await?;
    }
    exchange(me, &places, &next).await?;
    request_backup(me)?;
    me.show("key", &me.session.person(&me.user, &me.channel)?.kid());
    me.note("this is your new key. Before you rotate it again, everybody who shares records with you must run `carecord key rewrap`");
    Ok(())
}

/// Registers `next` in each of `places` that lacks it, and wraps the user's records for it.
pub(super) async fn exchange(me: &Acting, places: &[Acting], next: &EncryptionKey) -> Outcome<()> {
    // Circles first: they need both their members, and whatever is refused there leaves the channel's key as it is.
    for there in places.iter().rev() {
        there.change(async |person| person.rotate_key(next.clone()).await).await?;
    }
    Wallet::use_next(&me.user)?;
    for there in places {
        let person = me.session.person(&me.user, &there.channel)?;
        for record in retry(|| person.reseal()).await.map_err(|error| from_sdk(&error))? {
            me.note(&left_out(&record));
        }
    }
    Box::pin(follow_rotation(me)).await?;
    Wallet::exchange(&me.user)
}

/// Records are now wrapped for a key that no backup has.
pub(super) fn request_backup(me: &Acting) -> Outcome<()> {
    let dir = me.session.dir();
    if dir.backup_schedule().exists() {
        return dir.note_new_key();
    }
    me.note("back up this directory now. Earlier backups lack the new key, and your records do not open without it");
    Ok(())
}

/// If the directory has a backup schedule, this returns when a backup has the keys that are in the directory now.
pub async fn back_up_new_keys(dir: &NetworkDir, output: Output) -> Outcome<()> {
    if !dir.backup_schedule().exists() {
        return Ok(());
    }
    dir.note_new_key()?;
    output.note("waiting for a backup of the new key");
    let late = || {
        Failure::new(Code::Waiting, "no scheduled backup has the new key yet").hint(
            "it is not in use. Repeat the command when `carecord network status` shows the backup",
        )
    };
    until(BACKUP_TIMEOUT, || async { holds(!dir.backup_lacks_key(), late) }).await
}

/// Vaults keep what is sealed to the last two keys: nothing may be left that only the former one opens.
pub(super) async fn seal_to_present(me: &Acting, next: &EncryptionKey) -> Outcome<()> {
    // Who was entered in a circle by a registrar has no key there yet.
    me.enter(me.own_id()).await?;
    let mut waits = 0..WAITS;
    let closed = loop {
        let closed = me.ask(async |person| person.reseal_before(next).await).await?;
        if closed.is_empty() || waits.next().is_none() {
            break closed;
        }
        // Its keys may be on their way.
        tokio::time::sleep(WAIT).await;
    };
    let Some(record) = closed.first() else { return Ok(()) };
    let cause = format!(
        "you have no key to record {record}, and a rotation would lose the remaining chance to open it"
    );
    Err(Failure::new(Code::Seal, cause).hint(
        "its author can run `carecord key rewrap`. If nobody can open it, retract it with `carecord record retract`",
    ))
}
