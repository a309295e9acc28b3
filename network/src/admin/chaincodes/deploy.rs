//! All steps in one: install, approve for every organisation whose administrator is here, commit, wait.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use carecord_proto::lifecycle::QueryChaincodeDefinitionResult;
use carecord_proto::protos::CollectionConfigPackage;
use carecord_wait::{NotYet, holds, until};

use super::calls::{self, Approval};
use super::definition::Definition;
use super::in_use::kept_packages;
use super::package::Package;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{ChaincodeEntry, ChannelEntry};

/// What is to be in force; what is not given stays as it is, or takes its default the first time.
pub struct Deployment<'a> {
    /// The chaincode.
    pub name: &'a str,
    /// Its version.
    pub version: Option<&'a str>,
    /// Who must endorse: the path of a channel policy, or an expression.
    pub policy: Option<&'a str>,
    /// Whether the first call must be an init call.
    pub init_required: Option<bool>,
    /// Static collections.
    pub collections: Option<CollectionConfigPackage>,
    /// The package to run; none: the packages in use, or else the built-in chaincode of this name.
    pub package: Option<&'a Package>,
}

/// What came of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Deployed {
    /// The number of the definition in force.
    pub sequence: i64,
    /// Its version.
    pub version: String,
    /// The package that every organisation approved.
    pub package_id: Option<String>,
    /// Whether anything changed.
    pub changed: bool,
}

/// Brings a definition into force on `channel` and waits until every peer of it knows.
pub async fn deploy(
    session: &Session,
    channel: &ChannelEntry,
    wanted: &Deployment<'_>,
    patience: Duration,
) -> Outcome<Deployed> {
    let (definition, same) = wanted.next(session, channel).await?;
    let package_id = match wanted.package {
        Some(package) => Some(install_everywhere(session, channel, package).await?),
        None => None,
    };
    let is_switched = match &package_id {
        Some(id) if same => !runs(session, channel, &definition, id).await?,
        _ => false,
    };
    let kept = wanted.kept(session, channel).await?;
    // Builds have the peers' own time limit.
    let deadline = Instant::now() + patience;
    let approvals = channel.organisations.iter().map(|organisation| {
        let package_id =
            package_id.as_deref().or_else(|| kept.get(organisation).map(String::as_str));
        let approval = Approval { definition: &definition, organisation, package_id };
        approve(session, channel, approval, deadline)
    });
    futures::future::try_join_all(approvals).await?;
    if !same {
        calls::commit(session, channel, &definition, &channel.organisations, deadline)
            .await
            .map_err(|failure| failed(channel, wanted.name, "commit", &failure))?;
    }
    settle(session, channel, &definition, deadline).await?;
    note(session, channel, wanted.policy, &definition)?;
    let Definition { sequence, version, .. } = definition;
    Ok(Deployed { sequence, version, package_id, changed: !same || is_switched })
}

/// Whether all local peers already run this package for the definition.
async fn runs(
    session: &Session,
    channel: &ChannelEntry,
    definition: &Definition,
    package_id: &str,
) -> Outcome<bool> {
    let reference = format!("{}/{}:{}", channel.name, definition.name, definition.version);
    for peer in session.file().peers_on(channel).filter(|peer| peer.is_here()) {
        let all =
            calls::installed(session, peer, session.file().admin(&peer.organisation)?).await?;
        if !all.iter().any(|it| it.package_id == package_id && it.runs.contains(&reference)) {
            return Ok(false);
        }
    }
    Ok(true)
}

async fn approve(
    session: &Session,
    channel: &ChannelEntry,
    approval: Approval<'_>,
    deadline: Instant,
) -> Outcome<()> {
    let (name, what) =
        (&approval.definition.name, format!("approval of {}", approval.organisation));
    let approved = calls::approve(session, channel, &approval, deadline).await;
    approved.map_err(|failure| failed(channel, name, &what, &failure))
}

// === impl Deployment ===

impl<'a> Deployment<'a> {
    /// Of a chaincode that a network is made with.
    pub fn of(chaincode: &'a ChaincodeEntry) -> Self {
        Self {
            name: &chaincode.name,
            version: Some(&chaincode.version),
            policy: Some(&chaincode.endorsement),
            init_required: None,
            collections: None,
            package: None,
        }
    }

    /// The packages that organisations approve again, because no other is given.
    pub(super) async fn kept(
        &self,
        session: &Session,
        channel: &ChannelEntry,
    ) -> Outcome<BTreeMap<String, String>> {
        if self.package.is_some() || in_force(session, channel, self.name).await?.is_none() {
            return Ok(BTreeMap::new());
        }
        kept_packages(session, channel, self.name, &channel.organisations).await
    }

    /// Its definition, and whether that is the one in force.
    pub(super) async fn next(
        &self,
        session: &Session,
        channel: &ChannelEntry,
    ) -> Outcome<(Definition, bool)> {
        let current = in_force(session, channel, self.name).await?;
        let mut definition = self.definition(current.as_ref())?;
        let same = current.as_ref().is_some_and(|current| is_same(current, &definition));
        definition.sequence -= i64::from(same);
        Ok((definition, same))
    }

    /// The next definition after the one in force.
    fn definition(&self, current: Option<&QueryChaincodeDefinitionResult>) -> Outcome<Definition> {
        let version = self.version.map(str::to_owned);
        let policy = match (self.policy, current) {
            (None, Some(current)) => current.validation_parameter.clone(),
            (policy, _) => super::policy(policy.unwrap_or(carecord_channel::ENDORSEMENT))?,
        };
        Ok(Definition {
            name: self.name.to_owned(),
            version: version
                .or_else(|| current.map(|it| it.version.clone()))
                .unwrap_or_else(|| "1.0".to_owned()),
            sequence: current.map_or(1, |it| it.sequence + 1),
            policy,
            init_required: self
                .init_required
                .unwrap_or_else(|| current.is_some_and(|it| it.init_required)),
            collections: self
                .collections
                .clone()
                .or_else(|| current.and_then(|it| it.collections.clone()))
                .unwrap_or_default(),
        })
    }
}

pub(super) fn is_same(current: &QueryChaincodeDefinitionResult, next: &Definition) -> bool {
    current.version == next.version
        && current.validation_parameter == next.policy
        && current.init_required == next.init_required
        && current.collections.clone().unwrap_or_default() == next.collections
}

pub(super) async fn in_force(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
) -> Outcome<Option<QueryChaincodeDefinitionResult>> {
    let member = channel.organisations.first().map_or("", String::as_str);
    let (peer, admin) = (session.file().peer_of(member)?, session.file().reader(member)?);
    calls::committed(session, peer, admin, &channel.name, name).await
}

pub(super) async fn install_everywhere(
    session: &Session,
    channel: &ChannelEntry,
    package: &Package,
) -> Outcome<String> {
    let mut installs = Vec::new();
    for peer in session.file().peers_on(channel).filter(|peer| peer.is_here()) {
        installs.push(calls::install(
            session,
            peer,
            session.file().admin(&peer.organisation)?,
            package,
        ));
    }
    let ids: Outcome<Vec<_>> = futures::future::join_all(installs).await.into_iter().collect();
    Ok(ids?.pop().unwrap_or_default())
}

/// Waits until this folder's peers of the channel have the definition: a call that comes next then meets it everywhere.
pub(super) async fn settle(
    session: &Session,
    channel: &ChannelEntry,
    definition: &Definition,
    deadline: Instant,
) -> Outcome<()> {
    for peer in session.file().peers_on(channel).filter(|peer| peer.is_here()) {
        let admin = session.file().admin(&peer.organisation)?;
        until(deadline, || async {
            let found =
                calls::committed(session, peer, admin, &channel.name, &definition.name).await;
            let is_applied =
                found.map_err(NotYet)?.is_some_and(|found| found.sequence >= definition.sequence);
            let cause = "the definition is committed, but this peer has not applied it in time";
            holds(is_applied, || Failure::new(Code::ChaincodeRefused, cause).at(&peer.name))
        })
        .await?;
    }
    Ok(())
}

/// Keeps in the network's file what is deployed, for the commands that list it.
pub(super) fn note(
    session: &Session,
    channel: &ChannelEntry,
    policy: Option<&str>,
    definition: &Definition,
) -> Outcome<()> {
    let mut file = session.dir().read()?;
    let entries: BTreeMap<_, _> = file
        .chaincodes
        .iter()
        .enumerate()
        .map(|(index, entry)| ((entry.channel.clone(), entry.name.clone()), index))
        .collect();
    let known = entries.get(&(channel.name.clone(), definition.name.clone()));
    match known.and_then(|index| file.chaincodes.get_mut(*index)) {
        Some(entry) => {
            entry.version.clone_from(&definition.version);
            entry.deployed = true;
            if let Some(policy) = policy {
                policy.clone_into(&mut entry.endorsement);
            }
        }
        None => file.chaincodes.push(ChaincodeEntry {
            name: definition.name.clone(),
            version: definition.version.clone(),
            channel: channel.name.clone(),
            endorsement: policy.unwrap_or(carecord_channel::ENDORSEMENT).to_owned(),
            deployed: true,
        }),
    }
    session.dir().write(&file)
}

fn failed(channel: &ChannelEntry, name: &str, what: &str, failure: &Failure) -> Failure {
    Failure::new(Code::Deploy, format!("{what} failed: {failure}"))
        .at(format!("chaincode {name} on channel {}", channel.name))
        .hint("fix the cause and run the command again. Completed steps are not repeated")
}
