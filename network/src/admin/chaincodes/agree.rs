//! A definition among hosts: each organisation approves for itself, and whoever completes the majority commits.

use std::path::Path;
use std::time::Instant;

use bytes::Bytes;
use carecord_channel::policy::Need;
use carecord_proto::common::{MspPrincipal, MspRole};
use carecord_proto::lifecycle::CommitChaincodeDefinitionArgs;
use prost::Message;
use serde::{Deserialize, Serialize};

use super::calls::{self, Approval};
use super::deploy::{self, Deployment};
use super::{Definition, collection_names, policy_text};
use crate::base::documents;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::ChannelEntry;
use crate::state::host::newest_kept;

const SCHEMA: &str = "carecord.definition/v1";

/// A definition on its way to the other members, `NAME.definition`.
#[derive(Debug, Clone, PartialEq)]
pub struct Proposed {
    /// Its channel.
    pub channel: String,
    /// What is to be in force.
    pub definition: Definition,
    /// The package that the proposer runs; none: what is built into the peers.
    pub package_id: Option<String>,
}

#[derive(Serialize, Deserialize)]
struct File {
    channel: String,
    package_id: Option<String>,
    /// The arguments of its commit, base64.
    definition: String,
}

/// What `wanted` leads to; its package is installed on this host's peers.
pub async fn propose(
    session: &Session,
    channel: &ChannelEntry,
    wanted: &Deployment<'_>,
) -> Outcome<Proposed> {
    let (definition, _) = wanted.next(session, channel).await?;
    with_package(session, channel, wanted, definition).await
}

async fn with_package(
    session: &Session,
    channel: &ChannelEntry,
    wanted: &Deployment<'_>,
    definition: Definition,
) -> Outcome<Proposed> {
    let package_id = match wanted.package {
        Some(package) => Some(deploy::install_everywhere(session, channel, package).await?),
        None => wanted.kept(session, channel).await?.into_values().next(),
    };
    Ok(Proposed { channel: channel.name.clone(), definition, package_id })
}

/// Approves for the own organisation, and commits if enough have. Answers who else could approve; nobody if it is in force.
pub async fn agree(
    session: &Session,
    proposed: &Proposed,
    deadline: Instant,
) -> Outcome<Vec<String>> {
    let (file, definition) = (session.file(), &proposed.definition);
    let (channel, admin) = (file.channel(Some(&proposed.channel))?, file.reader("")?);
    let peer = file.peer_of(&admin.organisation)?;
    let approval = Approval {
        definition,
        organisation: &admin.organisation,
        package_id: proposed.package_id.as_deref(),
    };
    calls::approve(session, channel, &approval, deadline).await?;
    let approvals = calls::readiness(session, peer, admin, &channel.name, definition).await;
    if !proposed.is_in_force(session, channel).await? {
        let approvals = approvals?;
        let has_approved = |msp_id: &str| approvals.get(msp_id) == Some(&true);
        let is_ready =
            |name: &String| file.organisation(name).is_ok_and(|it| has_approved(&it.msp_id));
        let (ready, missing): (Vec<_>, Vec<_>) =
            channel.organisations.iter().cloned().partition(is_ready);
        let policy = newest_kept(&channel.genesis_file)?.1.lifecycle_endorsement();
        if !missing.is_empty()
            && !Need::of(&policy, &msp_id_of).is_met(&|msp_id| has_approved(msp_id).into())
        {
            return Ok(missing);
        }
        calls::commit(session, channel, definition, &ready, deadline).await?;
    }
    deploy::settle(session, channel, definition, deadline).await?;
    deploy::note(session, channel, Some(&policy_text(&definition.policy)), definition)?;
    Ok(Vec::new())
}

/// The same for a chaincode that the founders begin with, unless the channel has some definition of it by now.
pub async fn found(
    session: &Session,
    channel: &ChannelEntry,
    wanted: &Deployment<'_>,
    deadline: Instant,
) -> Outcome<Vec<String>> {
    let (definition, _) = wanted.next(session, channel).await?;
    if definition.sequence != 1 {
        return Ok(Vec::new());
    }
    agree(session, &with_package(session, channel, wanted, definition).await?, deadline).await
}

fn msp_id_of(principal: &MspPrincipal) -> Option<String> {
    MspRole::decode(principal.principal.clone()).ok().map(|role| role.msp_identifier)
}

// === impl Proposed ===

impl Proposed {
    /// Reads its file.
    pub fn read(path: &Path) -> Outcome<Self> {
        let File { channel, package_id, definition } = documents::read(path, SCHEMA)?;
        let args = CommitChaincodeDefinitionArgs::decode(Bytes::from(documents::decoded(
            path,
            &definition,
        )?));
        let args = args.map_err(|error| documents::unreadable(path, error))?;
        let definition = Definition {
            name: args.name,
            version: args.version,
            sequence: args.sequence,
            policy: args.validation_parameter,
            init_required: args.init_required,
            collections: args.collections.unwrap_or_default(),
        };
        Ok(Self { channel, definition, package_id })
    }

    /// Writes its file.
    pub fn write(&self, path: &Path) -> Outcome<()> {
        let definition = documents::encoded(&self.definition.commit().encode_to_vec());
        documents::write(
            path,
            SCHEMA,
            &File {
                channel: self.channel.clone(),
                package_id: self.package_id.clone(),
                definition,
            },
        )
    }

    /// One line for each thing in which it differs from what is in force.
    pub async fn changes(&self, session: &Session) -> Outcome<Vec<String>> {
        let new = &self.definition;
        let old =
            deploy::in_force(session, session.file().channel(Some(&self.channel))?, &new.name)
                .await?
                .unwrap_or_default();
        let collections = old.collections.unwrap_or_default();
        let mut lines = Vec::new();
        for (what, old, new) in [
            ("version", old.version, new.version.clone()),
            ("policy", policy_text(&old.validation_parameter), policy_text(&new.policy)),
            ("first call is init", old.init_required.to_string(), new.init_required.to_string()),
        ] {
            lines.extend((old != new).then(|| format!("~ {what}: {old:?} -> {new:?}")));
        }
        let names = [&collections, &new.collections].map(collection_names);
        lines.extend(
            (collections != new.collections).then(|| {
                format!("~ collections or their settings: {:?} -> {:?}", names[0], names[1])
            }),
        );
        Ok(lines)
    }

    /// Fails if another definition has taken its number.
    async fn is_in_force(&self, session: &Session, channel: &ChannelEntry) -> Outcome<bool> {
        let own = &self.definition;
        match deploy::in_force(session, channel, &own.name)
            .await?
            .filter(|it| it.sequence >= own.sequence)
        {
            None => Ok(false),
            Some(found) if deploy::is_same(&found, own) => Ok(true),
            Some(_) => Err(Failure::new(
                Code::ChaincodeNotReady,
                "another definition was committed in the meantime",
            )
            .at(&own.name)
            .hint("`carecord chaincode list` shows it. Deploy again if it still needs to change")),
        }
    }
}
