//! A configuration update of a channel, followed by those that its home channels need.

use carecord_proto::common::ConfigGroup;

use crate::admin::configuring::{Change, Changed, change_one};
use crate::codes::Code;
use crate::error::Outcome;
use crate::session::Session;

/// Reads the configuration, edits it, signs and submits the update, and waits until it is in force.
///
/// The channel's home channels then get its new membership.
pub async fn change(
    session: &Session,
    change: &Change<'_>,
    edit: impl FnOnce(&mut ConfigGroup) -> Outcome<()>,
) -> Outcome<Changed> {
    let changed = change_one(session, change, edit).await?;
    crate::consortium::homes::members::follow(session, change.channel).await;
    Ok(changed)
}

/// Like [`change`], and repeats the edit once if another update came first. Nodes refresh an MSP's CRL at any time.
pub(crate) async fn change_or_retry(
    session: &Session,
    wanted: &Change<'_>,
    edit: impl Fn(&mut ConfigGroup) -> Outcome<()>,
) -> Outcome<Changed> {
    match Box::pin(change(session, wanted, &edit)).await {
        Err(failure) if failure.code() == Code::ConfigConflict.text() => {
            Box::pin(change(session, wanted, &edit)).await
        }
        outcome => outcome,
    }
}
