//! One attempt at each read path, sent straight to a node.

use std::time::Duration;

use bytes::Bytes;
use carecord::chain::{self, Range};
use carecord::clock::now_unix_s;
use carecord::configuring;
use carecord::session::Session;
use carecord::state::{NodeEntry, UserEntry};
use carecord_comm::attestation::attestation_client::AttestationClient;
use carecord_comm::discovery::discovery_client::DiscoveryClient;
use carecord_comm::membership::membership_client::MembershipClient;
use carecord_comm::protos::snapshot_client::SnapshotClient;
use carecord_health::audit::Entry;
use carecord_proto::carecord::attestation::AttestRequest;
use carecord_proto::carecord::privdata::{Header, SignedRequest};
use carecord_proto::common::SignatureHeader;
use carecord_proto::discovery::{self, query, query_result};
use carecord_proto::protos::{self, ChaincodeEvent, deliver_response, filtered_transaction};
use carecord_proto::{block, hash::sha256};
use carecord_sdk::events::From;
use carecord_sdk::health::{Person, random_id};
use carecord_sdk::vault::{PeerAt, Vault};
use carecord_sdk::wrap::EncryptionKey;
use carecord_sdk::{Commit, Network};
use futures::TryStreamExt;
use prost::Message;
use serde_json::{Value, json};

use super::expected::{Kind, Path, concerns};
use super::scene::{Actor, HOSPITAL, Scene, Stage, subject_of};
use super::{Result, answered, portal, streams};

/// How long a stream is watched on which nothing may arrive.
const QUIET: Duration = Duration::from_millis(500);

/// One reader on one channel.
pub(super) struct Probe<'a> {
    scene: &'a Scene,
    session: &'a Session,
    actor: &'a Actor,
    user: &'a UserEntry,
    stage: &'a Stage,
    peer: &'a NodeEntry,
    network: Network,
}

impl<'a> Probe<'a> {
    pub(super) fn new(scene: &'a Scene, actor: &'a Actor, stage: &'a Stage) -> Result<Self> {
        let (session, user) = (&scene.session, &actor.user);
        let is_served = !actor.is_visitor() && (!stage.is_circle || actor.is_of_circle());
        let peer = session.file().peer_of(if is_served { &user.organisation } else { HOSPITAL })?;
        let network = session.gateway(user, Some(&peer.name))?.network(&stage.channel);
        Ok(Self { scene, session, actor, user, stage, peer, network })
    }

    /// Whether the reader gets what lies behind `path`.
    pub(super) async fn gets(&self, path: Path) -> Result<bool> {
        let Stage { entry, block, channel, .. } = self.stage;
        let orderer = self.session.file().nodes_of("orderer").next().ok_or("no orderer")?;
        match path {
            Path::DeliverBlock => self.block(self.peer, false).await,
            Path::Header => self.block(self.peer, true).await,
            Path::OrdererBlock => self.block(orderer, false).await,
            Path::OrdererHeader => self.block(orderer, true).await,
            Path::DeliverPrivateData => Ok(self.delivered(false).await?.is_some()),
            Path::FilteredBlock => Ok(self.delivered(true).await?.is_some()),
            Path::EventNamesInFilteredBlock => {
                Ok(self.delivered(true).await?.is_some_and(names_event))
            }
            Path::BlockByNumber => self.qscc("GetBlockByNumber", block.to_string()).await,
            Path::BlockByHash => self.qscc("GetBlockByHash", self.block_hash().await?).await,
            Path::BlockByTransaction => self.qscc("GetBlockByTxID", entry.tx.clone()).await,
            Path::ChainInfo => self.qscc("GetChainInfo", "").await,
            Path::OwnTransaction => self.qscc("GetTransactionByID", self.own_transaction()?).await,
            Path::OthersTransaction => self.qscc("GetTransactionByID", entry.tx.clone()).await,
            Path::OthersTransactionStatement => got(self.network.locate(&entry.tx).await),
            Path::BlockStatement | Path::Introduction => self.statement(path).await,
            Path::ConfigBlock => self.call(channel, "cscc", "GetConfigBlock", channel).await,
            Path::ChannelConfig => self.call(channel, "cscc", "GetChannelConfig", channel).await,
            Path::Definitions => {
                self.call(channel, "_lifecycle", "QueryChaincodeDefinitions", "").await
            }
            Path::ChannelList => self.call("", "cscc", "GetChannels", "").await,
            Path::InstalledPackages => {
                self.call("", "_lifecycle", "QueryInstalledChaincodes", "").await
            }
            Path::PendingSnapshots => self.snapshots().await,
            Path::ProofOfKnownEntry => self.proof(entry).await,
            Path::ProofOfGuessedEntry => {
                self.proof(&Entry { actor: random_id()?, ..entry.clone() }).await
            }
            Path::CommitStatus => got(Commit::new(self.network.clone(), &entry.tx).status().await),
            Path::OthersConflictCause => {
                let status = Commit::new(self.network.clone(), &self.scene.conflict).status().await;
                Ok(status?.cause.is_some())
            }
            Path::OwnHealthEvents => Ok(self.events().await?.0),
            Path::OthersHealthEvents => Ok(self.events().await?.1),
            Path::OtherChaincodeEvents => {
                got(self.network.chaincode_events("bench", From::default()).await)
            }
            Path::Discovery => self.discovery().await,
            Path::VaultCiphertext => self.ciphertext().await,
            Path::StaffList => self.directory(&json!({}), "doctor-a"),
            Path::StaffByName => self.directory(&json!({"search": "doctor-a"}), "doctor-a"),
            Path::CircleName => self.directory(&json!({}), &self.scene.stages[1].channel),
            Path::Applicants => {
                got(portal::ask(self.session, "applicants", Some(&json!({})), Some(self.user)))
            }
        }
    }

    /// The other patient's block, or its header.
    async fn block(&self, node: &NodeEntry, is_header: bool) -> Result<bool> {
        let (Self { session, user, .. }, Stage { channel, block, .. }) = (self, self.stage);
        let (range, mut envelopes) = (Range::Between(*block, *block), 0);
        let each = |found| {
            envelopes += block::envelopes(&found).len();
            Ok(())
        };
        let is_read = got(match is_header {
            true => chain::headers_as(session, node, user, channel, range, each).await,
            false => chain::stream_as(session, node, user, channel, range, each).await,
        })?;
        if is_header && envelopes > 0 {
            return Err("a header came with transactions".into());
        }
        Ok(is_read)
    }

    async fn delivered(&self, is_filtered: bool) -> Result<Option<deliver_response::Type>> {
        let (ends, from) =
            ((self.peer, self.user), (self.stage.channel.as_str(), self.stage.block));
        streams::next_block(&mut streams::deliver(self.session, ends, from, is_filtered).await?)
            .await
    }

    async fn block_hash(&self) -> Result<Vec<u8>> {
        let peer = self.session.file().peer_of(HOSPITAL)?;
        let found = chain::block(self.session, peer, &self.stage.channel, self.stage.block).await?;
        Ok(block::header_hash(&found.header.ok_or("no header")?).to_vec())
    }

    /// The one by which the reader registered their encryption key, or visited the home channel.
    fn own_transaction(&self) -> Result<String> {
        if let Some(visit) = self.actor.visit.as_ref().filter(|_| self.stage.is_home) {
            return Ok(visit.clone());
        }
        let is_own = |it: &&ChaincodeEvent| {
            it.event_name == "KeyRegistered" && subject_of(it) == self.actor.id
        };
        Ok(self
            .stage
            .events
            .iter()
            .find(is_own)
            .ok_or("no transaction of their own")?
            .tx_id
            .clone())
    }

    async fn qscc(&self, function: &'static str, argument: impl Into<Bytes>) -> Result<bool> {
        let args = vec![function.into(), self.stage.channel.clone().into(), argument.into()];
        self.propose(&self.stage.channel, "qscc", args).await
    }

    async fn call(
        &self,
        channel: &str,
        chaincode: &str,
        function: &'static str,
        argument: &str,
    ) -> Result<bool> {
        self.propose(channel, chaincode, vec![function.into(), argument.to_owned().into()]).await
    }

    async fn propose(&self, channel: &str, chaincode: &str, args: Vec<Bytes>) -> Result<bool> {
        let answer =
            configuring::call(self.session, self.peer, self.user, channel, chaincode, args);
        let Some(answer) = answered(answer.await)? else { return Ok(false) };
        let response = answer.response.unwrap_or_default();
        got(if response.status == 200 { Ok(()) } else { Err(response.message) })
    }

    /// A peer's signed statement about a block or about itself; the second request has only the header of the first.
    async fn statement(&self, path: Path) -> Result<bool> {
        let (signer, is_block) =
            (self.session.signer(self.user)?, matches!(path, Path::BlockStatement));
        let header = Header {
            call: if is_block { "Attest" } else { "Introduce" }.to_owned(),
            channel_id: self.stage.channel.clone(),
            identity: signer.serialized(),
            timestamp: now_unix_s(),
            ..Header::default()
        };
        let request = AttestRequest { header: Some(header), number: 0 }.encode_to_vec();
        let signed =
            SignedRequest { signature: signer.sign(&request)?.into(), request: request.into() };
        let connection = self.session.connect(self.peer, self.user)?;
        match is_block {
            true => got(AttestationClient::new(connection).attest(signed).await),
            false => got(MembershipClient::new(connection).introduce(signed).await),
        }
    }

    async fn snapshots(&self) -> Result<bool> {
        let signer = self.session.signer(self.user)?;
        let header = SignatureHeader { creator: signer.serialized(), ..SignatureHeader::default() };
        let channel_id = self.stage.channel.clone();
        let request =
            protos::SnapshotQuery { signature_header: Some(header), channel_id }.encode_to_vec();
        let signature = signer.sign(&request)?.into();
        let mut client = SnapshotClient::new(self.session.connect(self.peer, self.user)?);
        got(client
            .query_pendings(protos::SignedSnapshotRequest { request: request.into(), signature })
            .await)
    }

    async fn proof(&self, entry: &Entry) -> Result<bool> {
        let peers = self.session.peers(self.user, &self.stage.channel)?;
        let person = Person::new(random_id()?, &self.network, EncryptionKey::random(), peers);
        match person.prove(entry).await {
            Err(error) if error.to_string().contains("no such transaction or audit entry") => {
                Ok(false)
            }
            proof => got(proof),
        }
    }

    /// Whether a replay gives all events that concern the reader, and whether it gives any other.
    async fn events(&self) -> Result<(bool, bool)> {
        let from = From { block: Some(0), after_transaction: None };
        let Some(stream) = answered(self.network.chaincode_events("health", from).await)? else {
            return Ok((false, false));
        };
        let is_own = |event: &ChaincodeEvent| concerns(self.actor, self.stage, event);
        let own = Vec::from_iter(self.stage.events.iter().filter(|it| is_own(it)));
        let (mut stream, mut seen) = (Box::pin(stream), Vec::new());
        let must_get_any =
            matches!(self.actor.kind, Kind::Administrator | Kind::Registrar | Kind::NoRole);
        while own.last().map_or(must_get_any && seen.is_empty(), |last| !seen.contains(*last)) {
            seen.extend(streams::soon(stream.try_next()).await??.ok_or("the stream ended")?.events);
        }
        if let Ok(more) = tokio::time::timeout(QUIET, stream.try_next()).await {
            seen.extend(more?.into_iter().flat_map(|block| block.events));
        }
        Ok((own.iter().all(|it| seen.contains(it)), !seen.iter().all(is_own)))
    }

    async fn discovery(&self) -> Result<bool> {
        let signer = self.session.signer(self.user)?;
        let tls = pem::parse(std::fs::read(&self.user.tls_certificate_file)?)?;
        let authentication = Some(discovery::AuthInfo {
            client_identity: signer.serialized(),
            client_tls_cert_hash: sha256(&[tls.contents()]).to_vec().into(),
        });
        let query = Some(query::Query::ConfigQuery(discovery::ConfigQuery {}));
        let queries = vec![discovery::Query { channel: self.stage.channel.clone(), query }];
        let payload = discovery::Request { authentication, queries }.encode_to_vec();
        let signature = signer.sign(&payload)?.into();
        let mut client = DiscoveryClient::new(self.session.connect(self.peer, self.user)?);
        let answer =
            client.discover(discovery::SignedRequest { payload: payload.into(), signature });
        match answer
            .await?
            .into_inner()
            .results
            .pop()
            .and_then(|it| it.result)
            .ok_or("no result")?
        {
            query_result::Result::Error(error) => got(Err::<(), _>(error.content)),
            _ => Ok(true),
        }
    }

    async fn ciphertext(&self) -> Result<bool> {
        let node = self.session.file().peer_of(HOSPITAL)?;
        let peer = PeerAt {
            channel: self.session.connect(node, self.user)?,
            address: node.address.clone(),
        };
        let vault =
            Vault::new(&peer, &node.msp_id, &self.stage.channel, self.session.signer(self.user)?);
        got(vault.get(&self.stage.content).await)
    }

    fn directory(&self, question: &Value, name: &str) -> Result<bool> {
        let answer =
            answered(portal::ask(self.session, "directory", Some(question), Some(self.user)))?;
        Ok(answer.is_some_and(|answer| answer.to_string().contains(name)))
    }
}

fn got<T>(result: std::result::Result<T, impl std::fmt::Display>) -> Result<bool> {
    Ok(answered(result)?.is_some())
}

fn names_event(message: deliver_response::Type) -> bool {
    let deliver_response::Type::FilteredBlock(block) = message else { return false };
    block.filtered_transactions.into_iter().filter_map(|it| it.data).any(|data| {
        let filtered_transaction::Data::TransactionActions(actions) = data;
        !actions.chaincode_actions.is_empty()
    })
}
