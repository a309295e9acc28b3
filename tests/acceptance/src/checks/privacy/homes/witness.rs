//! Both witnesses of A's home channel are replaced: C by D, and B by E. Then A is removed from the consortium.

use bytes::Bytes;
use carecord::chain::{self, Range};
use carecord::codes::Code;
use carecord::configuring::{self, Change, broadcast, organisation::APPLICATION};
use carecord::error::{Exit, Outcome};
use carecord::session::{Session, from_sdk};
use carecord::state::read_text;
use carecord_health::NAME;
use carecord_proto::common::{ChannelHeader, ConfigGroup, Envelope, Payload};
use carecord_proto::kvrwset::{KvWrite, KvrwSet};
use carecord_proto::protos::{
    ChaincodeAction, ChaincodeActionPayload, Endorsement, ProposalResponsePayload, Transaction,
};
use carecord_proto::rwset::{NsReadWriteSet, TxReadWriteSet};
use prost::Message;

use super::probes::{channel, failed, peer_identity};
use super::scenario::Scenario;
use super::{Town, shares, topology};
use crate::suite::sources;
use crate::{Context, Finding, disk};

const STEPS: &str = "tests/acceptance/src/checks/privacy/homes/witness.txt";
/// Who endorses a change of a key from before the replacements, and whether that is enough.
const ENDORSERS: [(&[&str], bool); 5] = [
    (&["A"], false),
    (&["A", "C"], false),
    (&["D", "E"], false),
    (&["A", "D"], true),
    (&["A", "E"], true),
];
/// A record on the main channel may have its key shares at A and B.
const HOSPITAL_LEAVES: &str = "org leave --as Admin@A --out a.update => CR-CFG-004
    org suspend A --as Admin@C --out a.update
    org approve a.update --as Admin@D --out a.d
    org approve a.update --as Admin@E --out a.e
    org submit a.update a.d a.e --as Admin@C --allow-record-loss
    home list => +moved";

pub(in crate::checks::privacy) async fn check(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C", "D", "E"], &[], &["orderer1"]);
    let mut scenario = Scenario::new(Town::of(context, "home-witness", &topology).await?)?;
    scenario.play(include_str!("setup.txt")).await?;
    for line in read_text(&sources().join(STEPS))?.lines() {
        match line.strip_prefix("@refreshed ") {
            Some(rest) => shares::refreshed(&mut scenario, rest).await?,
            None => scenario.play(line).await?,
        }
    }
    scenario.town.trial.reopen()?;
    for (endorsers, expected) in ENDORSERS {
        if Box::pin(is_valid(&scenario, endorsers)).await? != expected {
            return Err(failed(format!(
                "a transaction endorsed by {endorsers:?} should be valid: {expected}"
            )));
        }
    }
    if has_on_disk(&scenario, "c")? != [false; 2] || has_on_disk(&scenario, "d")? != [true; 2] {
        return Err(failed(
            "only the new witness should have the old ciphertext and the later block",
        ));
    }
    Box::pin(witnesses_cannot_replace_the_hospital(scenario.town.trial.session())).await?;
    scenario.play(HOSPITAL_LEAVES).await?;
    for (organisation, expected) in [("A", false), ("B", false), ("C", false), ("E", true)] {
        if gets_blocks(scenario.town.trial.session(), organisation).await? != expected {
            return Err(failed(format!("{organisation} should get blocks: {expected}")));
        }
    }
    let (steps, sets) = (scenario.steps, ENDORSERS.len());
    Ok(Finding::new(format!("{steps} commands and {sets} sets of endorsers as expected"), true))
}

async fn witnesses_cannot_replace_the_hospital(session: &Session) -> Outcome<()> {
    fn group<'a>(parent: &'a mut ConfigGroup, name: &str) -> &'a mut ConfigGroup {
        parent.groups.entry(name.to_owned()).or_default()
    }
    let edits: [fn(&mut ConfigGroup); 3] = [
        |members| members.groups.retain(|name, _| name != "A"),
        |members| {
            members.policies.entry("Admins".into()).or_default().mod_policy = "Writers".into()
        },
        |members| {
            group(members, "A").values.entry("MSP".into()).or_default().mod_policy =
                "Writers".into()
        },
    ];
    let (channel, signers) =
        (&channel(), &[session.file().admin("D")?, session.file().admin("E")?]);
    let change =
        Change { channel, signers, nodes: &[], patience: std::time::Duration::ZERO, force: true };
    for edit in edits {
        let changed = configuring::change(session, &change, |root| {
            edit(group(root, APPLICATION));
            Ok(())
        });
        match Box::pin(changed).await {
            Err(failure) if failure.code() == Code::ConfigSignatures.text() => {}
            other => {
                return Err(failed(format!("an update by two witnesses ended with {other:?}")));
            }
        }
    }
    Ok(())
}

/// Whether a peer has a ciphertext from before the first replacement, and the id of a later record.
fn has_on_disk(scenario: &Scenario, node: &str) -> Outcome<[bool; 2]> {
    let files = disk::files(&scenario.town.trial.session().file().node(node)?.data_dir)?;
    let ids = scenario.words("$CID $LATER")?;
    Ok([
        files.iter().any(|(path, _)| path.to_string_lossy().contains(&ids[0])),
        files.iter().any(|(_, bytes)| String::from_utf8_lossy(bytes).contains(&ids[1])),
    ])
}

async fn gets_blocks(session: &Session, organisation: &str) -> Outcome<bool> {
    let (orderer, peer) = (session.file().node("orderer1")?, peer_identity(session, organisation)?);
    match chain::stream_as(session, orderer, &peer, &channel(), Range::Newest, |_| Ok(())).await {
        Err(failure) if failure.kind() == Exit::Denied => Ok(false),
        answer => answer.map(|()| true),
    }
}

/// Submits a transaction that writes only one key, which has a key-level policy.
async fn is_valid(scenario: &Scenario, endorsers: &[&str]) -> Outcome<bool> {
    let (session, ids) = (scenario.town.trial.session(), scenario.words("$LATER TREAT $SPARE")?);
    let user = session.file().user("doctor-D")?;
    let network = session.gateway(user, None)?.network(&channel());
    let proposal = network.contract(NAME).proposal("records:Open").arguments(ids[..2].to_vec());
    let signed = async { proposal.build()?.endorse().await?.signed() };
    let mut payload: Payload = decode(&signed.await.map_err(|it| from_sdk(&it))?.payload)?;
    payload.data =
        rewritten(session, &payload.data, format!("\0consenthashes\0{}\0", ids[2]), endorsers)?;
    let header: ChannelHeader = decode(&payload.header.clone().unwrap_or_default().channel_header)?;
    let payload = encode(&payload);
    let signature = session.signer(user)?.sign(&payload).map_err(failed)?.into();
    broadcast(session, session.file().node("orderer1")?, user, &Envelope { payload, signature })
        .await?;
    match carecord_sdk::Commit::new(network, &header.tx_id).wait_valid().await {
        Err(error @ carecord_sdk::Error::Gateway { .. }) => Err(from_sdk(&error)),
        outcome => Ok(outcome.is_ok()),
    }
}

fn rewritten(session: &Session, data: &Bytes, key: String, endorsers: &[&str]) -> Outcome<Bytes> {
    let mut transaction: Transaction = decode(data)?;
    let mut payload: ChaincodeActionPayload = decode(&transaction.actions[0].payload)?;
    let endorsed = payload.action.get_or_insert_default();
    let mut response: ProposalResponsePayload = decode(&endorsed.proposal_response_payload)?;
    let writes = vec![KvWrite { key, value: "[]".into(), is_delete: false }];
    let (namespace, rwset) = (NAME.to_owned(), encode(&KvrwSet { writes, ..Default::default() }));
    let ns_rwset = vec![NsReadWriteSet { namespace, rwset, ..Default::default() }];
    let results = encode(&TxReadWriteSet { ns_rwset, ..Default::default() });
    response.extension =
        encode(&ChaincodeAction { results, events: Bytes::new(), ..decode(&response.extension)? });
    (endorsed.proposal_response_payload, endorsed.endorsements) = (encode(&response), Vec::new());
    for organisation in endorsers {
        let signer = session.signer(&peer_identity(session, organisation)?)?;
        let endorser = signer.serialized();
        let signature =
            signer.sign(&[&endorsed.proposal_response_payload[..], &endorser[..]].concat());
        endorsed
            .endorsements
            .push(Endorsement { endorser, signature: signature.map_err(failed)?.into() });
    }
    transaction.actions[0].payload = encode(&payload);
    Ok(encode(&transaction))
}

fn decode<T: Message + Default>(bytes: &Bytes) -> Outcome<T> {
    T::decode(bytes.clone()).map_err(failed)
}

fn encode(message: &impl Message) -> Bytes {
    message.encode_to_vec().into()
}
