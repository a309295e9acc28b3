//! A newcomer agrees to the chaincodes that a channel runs already: without that its own peers do not run them.

use std::time::{Duration, Instant};

use carecord_proto::lifecycle::{
    ApproveChaincodeDefinitionForMyOrgArgs, ChaincodeSource, QueryChaincodeDefinitionsArgs,
    QueryChaincodeDefinitionsResult, chaincode_source,
    query_chaincode_definitions_result::ChaincodeDefinition,
};
use carecord_sdk::{Error, Network};
use carecord_wait::{NotYet, until};
use prost::Message;

use crate::admin::chaincodes;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk, is_passing};
use crate::state::{ChannelEntry, UserEntry};

const LIFECYCLE: &str = "_lifecycle";
const QUERY: &str = "QueryChaincodeDefinitions";
const APPROVE: &str = "ApproveChaincodeDefinitionForMyOrg";

/// Approves, for the organisation of `admin`, every definition that the channel has committed; returns what was approved.
///
/// Chaincodes of our own are part of every peer, so no package is named. A channel's own chaincode that has the name of
/// one of them is skipped, because that approval would run ours in its place.
pub async fn adopt(
    session: &Session,
    channel: &ChannelEntry,
    admin: &UserEntry,
    patience: Duration,
) -> Outcome<Vec<String>> {
    let network = session.gateway(admin, None)?.network(&channel.name);
    let deadline = Instant::now() + patience;
    let found = definitions(&network).await?;
    let mut names = Vec::new();
    for definition in found.chaincode_definitions {
        let shown = format!("{} {}", definition.name, definition.version);
        let peer = session.file().peer_of(&admin.organisation)?;
        let in_force =
            chaincodes::committed(session, peer, admin, &channel.name, &definition.name).await?;
        // An approval that stands may name a package.
        if in_force.is_none_or(|it| it.approvals.get(&admin.msp_id) != Some(&true)) {
            if chaincodes::refuse_unknown(&definition.name).is_ok()
                && !chaincodes::means_built_in(session, peer, channel, &definition.name).await?
            {
                continue;
            }
            approve(&network, admin, definition, deadline).await?;
        }
        names.push(shown);
    }
    Ok(names)
}

async fn approve(
    network: &Network,
    admin: &UserEntry,
    definition: ChaincodeDefinition,
    deadline: Instant,
) -> Outcome<()> {
    let args = ApproveChaincodeDefinitionForMyOrgArgs {
        sequence: definition.sequence,
        name: definition.name,
        version: definition.version,
        endorsement_plugin: definition.endorsement_plugin,
        validation_plugin: definition.validation_plugin,
        validation_parameter: definition.validation_parameter,
        collections: definition.collections,
        init_required: definition.init_required,
        source: Some(ChaincodeSource {
            r#type: Some(chaincode_source::Type::Unavailable(chaincode_source::Unavailable {})),
        }),
    };
    until(deadline, || async {
        match once(network, admin, args.encode_to_vec()).await {
            Ok(()) => Ok(()),
            Err(error) if chaincodes::is_approved_before(&error.to_string()) => Ok(()),
            Err(error) if is_passing(&error) => Err(NotYet(from_sdk(&error))),
            Err(error) => Err(from_sdk(&error).into()),
        }
    })
    .await
}

async fn once(network: &Network, admin: &UserEntry, args: Vec<u8>) -> Result<(), Error> {
    network
        .contract(LIFECYCLE)
        .proposal(APPROVE)
        .arguments([args])
        .organisations([admin.msp_id.clone()])
        .build()?
        .endorse()
        .await?
        .submit()
        .await?
        .wait_valid()
        .await
        .map(|_| ())
}

/// The chaincodes that are defined on a channel, from any peer that answers.
pub(crate) async fn definitions(network: &Network) -> Outcome<QueryChaincodeDefinitionsResult> {
    let query = QueryChaincodeDefinitionsArgs {}.encode_to_vec();
    let answer = network
        .contract(LIFECYCLE)
        .evaluate(QUERY, [query])
        .await
        .map_err(|error| from_sdk(&error))?;
    QueryChaincodeDefinitionsResult::decode(answer).map_err(|error| {
        Failure::new(Code::Deploy, format!("the answer to {QUERY} cannot be read: {error}"))
    })
}
