//! What an organisation did on its channels since a backup, read from its own peer.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_ca::Revocation;
use carecord_channel::Bundle;
use carecord_client::restored::Marker;
use carecord_health::ids::Id;
use carecord_portal::restored::{RECORD_SIGN_OUTS, Revoked};
use carecord_proto::block;
use carecord_proto::common::Block;
use carecord_proto::msp::SerializedIdentity;
use carecord_proto::protos::{ChaincodeInvocationSpec, ChaincodeProposalPayload, TxValidationCode};
use carecord_proto::transaction::Opened;
use carecord_proto::wellformed::open_envelope;
use prost::Message;

use super::{is_main, is_marked, waiting};
use crate::admin::configuring;
use crate::base::certificates::Certificate;
use crate::chain::{self, Range};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::host::newest_kept;
use crate::state::{ChannelEntry, NodeEntry};

const UNCONFIRM: &str = "identity:UnconfirmPatient";

#[derive(Default)]
pub(super) struct Missed {
    /// The organisation's certificates that signed valid transactions, in PEM.
    pub(super) used: BTreeSet<String>,
    /// The entries of its CRLs, by serial number.
    pub(super) revoked: BTreeMap<String, Revocation>,
    /// The patients whose confirmation it withdrew.
    pub(super) unconfirmed: Vec<Id>,
    /// The digests of the sign-outs at its portal.
    pub(super) sign_outs: BTreeSet<String>,
}

impl Missed {
    /// Fails until the organisation's peer has caught up itself.
    pub(super) async fn read(session: &Session, msp_id: &str, marker: &Marker) -> Outcome<Self> {
        let (file, mut missed) = (session.file(), Self::default());
        for channel in file.channels.iter().filter(|it| is_main(&it.name)) {
            // An organisation that only orders has no peer, and its orderer has the CRLs too.
            let nodes = configuring::nodes_of(session, channel).into_iter();
            let own = nodes.filter(|it| it.msp_id == msp_id).min_by_key(|it| it.role != "peer");
            let Some(node) = own else { continue };
            if is_marked(node) {
                return Err(waiting(format!("{} has not caught up yet", node.name)));
            }
            missed.note_crls(&newest_kept(&channel.genesis_file)?.1, node)?;
            let from = marker.heights.get(&channel.name).copied().unwrap_or(0);
            missed.read_blocks(session, (node, channel), from).await?;
        }
        Ok(missed)
    }

    /// Why a certificate of a portal account is revoked, if it is.
    pub(super) fn revocation_of(&self, certificate: &Certificate) -> Option<Revoked> {
        let reason = self.revoked.get(certificate.serial.trim_start_matches('0'))?.reason;
        // Closing an account updates the reason only for certificates that have not expired.
        let is_open =
            reason == configuring::SUPERSEDED && certificate.not_after_unix_s >= now_unix_s();
        Some(if is_open { Revoked::LostDevice } else { Revoked::Account })
    }

    async fn read_blocks(
        &mut self,
        session: &Session,
        (node, channel): (&NodeEntry, &ChannelEntry),
        from: u64,
    ) -> Outcome<()> {
        let height = chain::height(session, node, &channel.name).await?;
        if from >= height {
            return Ok(());
        }
        let range = Range::Between(from, height - 1);
        match chain::stream(session, node, &channel.name, range, |it| self.note(&it, node)).await {
            // A peer that joined from a snapshot lacks the first blocks.
            Err(failure) if from == 0 && failure.code() == Code::NoBlock.text() => {
                let reader = session.file().reader(&node.organisation)?;
                self.note_crls(&configuring::current(session, channel, reader).await?.bundle, node)
            }
            read => read,
        }
    }

    fn note(&mut self, block: &Block, node: &NodeEntry) -> Outcome<()> {
        if block::is_config(block) {
            let bundle = Bundle::from_block(block)
                .map_err(|error| Failure::new(Code::Deliver, error).at(&node.name))?;
            return self.note_crls(&bundle, node);
        }
        let flagged = block::envelopes(block).iter().zip(block::flags(block));
        let valid = flagged
            .filter(|(_, flag)| node.role == "peer" && **flag == TxValidationCode::Valid as u8);
        for (creator, transaction) in valid.filter_map(|(envelope, _)| open(envelope)) {
            if creator.mspid == node.msp_id {
                self.used.extend(only_certificate(&creator.id_bytes));
                self.unconfirmed.extend(argument_of(UNCONFIRM, &transaction).and_then(Id::new));
                self.sign_outs.extend(sign_outs(&transaction).unwrap_or_default());
            }
        }
        Ok(())
    }

    fn note_crls(&mut self, bundle: &Bundle, node: &NodeEntry) -> Outcome<()> {
        let Some(root) = &bundle.config().channel_group else { return Ok(()) };
        let lists = configuring::lists(root, &node.organisation)?;
        self.revoked.extend(lists.iter().flat_map(|list| configuring::crl_entries(list)));
        Ok(())
    }
}

fn open(envelope: &Bytes) -> Option<(SerializedIdentity, Opened)> {
    let opened = Opened::open_payload(&open_envelope(envelope).ok()?.payload).ok()?;
    let creator = SerializedIdentity::decode(opened.envelope.signature_header.creator.clone());
    Some((creator.ok()?, opened))
}

/// With several PEM blocks it would be unclear which one the peer has validated.
fn only_certificate(pem: &[u8]) -> Option<String> {
    let text = str::from_utf8(pem).ok()?;
    (text.matches("-----BEGIN").count() == 1).then(|| text.to_owned())
}

fn sign_outs(transaction: &Opened) -> Option<Vec<String>> {
    serde_json::from_str(&argument_of(RECORD_SIGN_OUTS, transaction)?).ok()
}

/// The only argument, if the transaction calls this function of the health chaincode.
fn argument_of(function: &str, transaction: &Opened) -> Option<String> {
    transaction.action.chaincode_id.as_ref().filter(|it| it.name == carecord_health::NAME)?;
    let payload =
        ChaincodeProposalPayload::decode(transaction.endorsed.proposal_payload.clone()).ok()?;
    match &ChaincodeInvocationSpec::decode(payload.input).ok()?.chaincode_spec?.input?.args[..] {
        [called, argument] if called[..] == *function.as_bytes() => {
            String::from_utf8(argument.to_vec()).ok()
        }
        _ => None,
    }
}
