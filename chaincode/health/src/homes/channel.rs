//! The channel of a call, and reads of the main channel from any other.

use carecord_chaincode::{Context, ContractError};

use crate::home;

/// Whether the call runs on a home channel.
pub(crate) fn is_at_home(context: &Context<'_>) -> bool {
    home::parent(context.channel_id()).is_some()
}

/// Runs `read` on the main channel, whichever channel the call is on.
pub(crate) fn on_main<T>(
    context: &mut Context<'_>,
    read: impl FnOnce(&mut Context<'_>) -> Result<T, ContractError>,
) -> Result<T, ContractError> {
    match home::or_circle_parent(context.channel_id()).map(str::to_owned) {
        Some(main) => context.on_channel(&main, read),
        None => read(context),
    }
}
