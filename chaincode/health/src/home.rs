//! The names of home channels (decision 70). A name tells the main channel, and follows from the hospital's MSP id.

use carecord_chaincode::{Context, ContractError};
use sha2::{Digest, Sha256};

use crate::{circle, ids::Id};

const MARK: &str = "-home-";

/// The name of a hospital's home channel.
pub fn name(main: &str, hospital_msp_id: &str) -> String {
    format!("{main}{MARK}{}", hex::encode(&Sha256::digest(hospital_msp_id)[..16]))
}

/// The main channel, if `channel` is a home channel.
pub fn parent(channel: &str) -> Option<&str> {
    let (main, hash) = channel.rsplit_once(MARK)?;
    Id::new(hash).map(|_| main)
}

/// The main channel, if `channel` is a home channel or a circle.
pub fn or_circle_parent(channel: &str) -> Option<&str> {
    parent(channel).or_else(|| circle::parent(channel))
}

/// Whether the call runs on a home channel.
pub(crate) fn is_at_home(context: &Context<'_>) -> bool {
    parent(context.channel_id()).is_some()
}

/// Runs `read` on the main channel, whichever channel the call is on.
pub(crate) fn on_main<T>(
    context: &mut Context<'_>,
    read: impl FnOnce(&mut Context<'_>) -> Result<T, ContractError>,
) -> Result<T, ContractError> {
    match or_circle_parent(context.channel_id()).map(str::to_owned) {
        Some(main) => context.on_channel(&main, read),
        None => read(context),
    }
}
