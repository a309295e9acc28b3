//! Envelopes and all their layers: transactions, proposals, requests for blocks, and blocks.

use bytes::Bytes;
use carecord_blocks::deliver::{Binding, Request, Session, View};
use carecord_blocks::verify::{BlockVerifier, check_structure};
use carecord_channel::SignedData;
use carecord_ledger::state::StateView;
use carecord_ledger::validator::decide;
use carecord_proto::common::{Block, ConfigEnvelope, Envelope, SignatureHeader};
use carecord_proto::orderer::{SeekInfo, SeekPosition, SeekSpecified, seek_position::Type};
use carecord_proto::protos::{SignedProposal, TxValidationCode as Code};
use carecord_proto::{block, envelope, proposal, transaction, wellformed};

use crate::mutate::Shape::Protobuf;
use crate::world::channel::{CHANNEL, LEDGER, next_block, ordered};
use crate::world::transactions::{self, CHAINCODE, TIME};
use crate::world::{NOW, decoded, encoded, taken};
use crate::{Target, Way};

/// Every transaction gets a code, and the different readers of one message agree.
pub const TARGET: Target = Target {
    name: "envelopes",
    ways: &[
        Way::new("signed payload", Protobuf, payload, || {
            vec![transactions::payload(CHAINCODE, "seed", transactions::everything().public)]
        }),
        Way::new("proposal", Protobuf, proposed, || {
            vec![transactions::proposal(CHAINCODE, "seed")]
        }),
        Way::new("request for blocks", Protobuf, seek, seek_seeds),
        Way::new("block", Protobuf, whole_block, block_seeds),
    ],
};

const SESSION_STEPS: usize = 8;
const CERTIFICATE_HASH: &str = "hash";

fn payload(payload: &Bytes) -> Option<()> {
    let opened = taken(transaction::Opened::open_payload(payload));
    let block = next_block(&LEDGER, &transactions::signed(payload.clone()));
    let decided = decide(&LEDGER.prefetch(&block), StateView::new(LEDGER.engine()));
    let is_valid = decided.expect("a transaction gets a code").codes == [Code::Valid];
    (is_valid && !block::is_config(&block)).then_some(())?;
    let opened = opened.expect("clients can open what is valid");
    assert_eq!(opened.envelope.channel_header.tx_id, opened.envelope.expected_tx_id());
    assert_eq!(opened.envelope.channel_header.channel_id, CHANNEL);
    assert!(opened.event().is_ok());
    Some(())
}

fn proposed(bytes: &Bytes) -> Option<()> {
    let signed = SignedProposal { proposal_bytes: bytes.clone(), signature: "signature".into() };
    let routed = taken(proposal::Target::of(&signed));
    let opened = taken(proposal::Opened::open(&signed))?;
    let _ = (opened.args(), opened.is_init());
    if let Some(routed) = routed {
        assert_eq!(routed.channel_id, opened.channel_id());
        assert_eq!(routed.has_transient, !opened.transient().is_empty());
    }
    taken(opened.check())?;
    let SignatureHeader { creator, nonce } = &opened.signature_header;
    assert_eq!(opened.tx_id(), envelope::tx_id(nonce, creator));
    Some(())
}

fn seek(payload: &Bytes) -> Option<()> {
    let envelope = Envelope { payload: payload.clone(), signature: "signature".into() };
    taken(SignedData::of_envelope(&envelope));
    let view = View { height: 5, config_sequence: 0, errored: false, now_unix_ms: NOW * 1_000 };
    let binding = Binding::Certificate(Some(CERTIFICATE_HASH.as_bytes()));
    let request = Request::open(&envelope, view.now_unix_ms, binding).ok()?;
    let mut session = Session::start(request, view, None, |_| Ok(())).ok()?;
    let first = session.next_number();
    for _ in 0..SESSION_STEPS {
        session.step(view, |_| Ok(()));
    }
    assert!(session.next_number() <= first.max(view.height), "sent a block that is not there");
    Some(())
}

fn seek_seeds() -> Vec<Bytes> {
    let at = |kind| Some(SeekPosition { r#type: Some(kind) });
    let number = |number| Type::Specified(SeekSpecified { number });
    let seed = |start| {
        let header = envelope::SeekHeader {
            channel_id: CHANNEL.into(),
            creator: "creator".into(),
            nonce: "nonce".into(),
            timestamp: TIME,
            tls_cert_hash: CERTIFICATE_HASH.into(),
        };
        let seek =
            SeekInfo { start: at(start), stop: at(number(9)), behavior: 1, ..Default::default() };
        envelope::seek_payload(header, &seek)
    };
    [number(1), Type::Newest(Default::default())].map(seed).to_vec()
}

fn whole_block(bytes: &Bytes) -> Option<()> {
    let mut block: Block = decoded(bytes)?;
    if let (Some(header), Some(data)) = (&mut block.header, &block.data) {
        header.data_hash = block::data_hash(data).to_vec().into();
    }
    taken(block::consenter_metadata(&block));
    taken(block::last_config(&block));
    taken(block::config_envelope(&block));
    taken(BlockVerifier::new(LEDGER.bundle()).verify_signatures(&block));
    let _ = (block::flags(&block), block::commit_hash(&block), LEDGER.prefetch(&block));
    taken(check_structure(&block, CHANNEL, block::number(&block), None))?;
    let first = wellformed::open_envelope(&block::envelopes(&block)[0]).expect("it is well formed");
    // A first transaction that cannot be read is left to the validator.
    assert_eq!(envelope::Opened::open(&first).ok()?.channel_header.channel_id, CHANNEL);
    assert!(block::channel_id(&block).is_ok(), "the validator reads what others cannot");
    Some(())
}

fn block_seeds() -> Vec<Bytes> {
    let config = envelope::genesis(CHANNEL, &ConfigEnvelope::default(), "nonce".into(), NOW);
    let seed = |envelope: Bytes| {
        let mut block = ordered(next_block(&LEDGER, &envelope));
        block::set_commit_hash(&mut block, &[1; 32]);
        encoded(&block)
    };
    [encoded(&config), transactions::NEXT.clone()].map(seed).to_vec()
}
