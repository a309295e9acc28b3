//! What the hosts of a home channel's holders tell each other, through the main channel (decision 74). No notice is about a patient.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use super::{model::Home, registry};
use crate::{error, ids::MspId, person, store::build};

json_object! {
    /// A holder's latest notice on one topic.
    pub struct HomeNotice {
        /// The holder.
        pub org: MspId,
        /// `orderer`, `genesis` or `signatures`.
        pub topic: String,
        /// JSON, which the contract does not interpret.
        pub text: String,
    }
}

impl HomeNotice {
    /// The holder's orderer.
    pub const ORDERER: &str = "orderer";
    /// What the genesis block is derived from. The hospital posts it once.
    pub const GENESIS: &str = "genesis";
    /// The holder's signatures over the configuration updates that are due.
    pub const SIGNATURES: &str = "signatures";

    /// The state keys of all current holders' notices.
    pub fn keys(home: &Home) -> Vec<String> {
        home.holders().flat_map(|org| TOPICS.map(|it| key(&home.channel, org, it))).collect()
    }
}

const TOPICS: [&str; 3] = [HomeNotice::ORDERER, HomeNotice::GENESIS, HomeNotice::SIGNATURES];

/// `Post(hospital, topic, text)`.
pub(crate) fn post(
    context: &mut Context<'_>,
    hospital: MspId,
    topic: String,
    text: String,
) -> Result<(), ContractError> {
    let (org, home) = (person::admin_org(context)?.msp, registry::get(context, &hospital)?);
    if !home.is_held_by(org.as_str()) {
        return Err(registry::not_proposed());
    }
    if !TOPICS.contains(&topic.as_str()) {
        return Err(codes::VALUE.because("not a topic").at("/topic"));
    }
    if topic == HomeNotice::GENESIS && (org != hospital || has_genesis(context, &home)?) {
        return Err(
            error::STATE.because("only the hospital posts the genesis block, and only once")
        );
    }
    context.put(&key(&home.channel, &org, &topic), &HomeNotice { org, topic, text })
}

/// `Notices(hospital)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    hospital: MspId,
) -> Result<Vec<HomeNotice>, ContractError> {
    let keys = HomeNotice::keys(&registry::get(context, &hospital)?);
    keys.iter().filter_map(|key| context.get(key).transpose()).collect()
}

pub(super) fn has_genesis(context: &mut Context<'_>, home: &Home) -> Result<bool, ContractError> {
    Ok(context.bytes(&key(&home.channel, &home.hospital, HomeNotice::GENESIS))?.is_some())
}

/// Deletes an organisation's notices, which stand for its consent.
pub(super) fn clear(
    context: &mut Context<'_>,
    channel: &str,
    org: &MspId,
) -> Result<(), ContractError> {
    TOPICS.iter().try_for_each(|topic| context.delete(&key(channel, org, topic)))
}

fn key(channel: &str, org: &MspId, topic: &str) -> String {
    build("homenotice", &[channel, org.as_str(), topic])
}
