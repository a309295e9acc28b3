//! What a visiting organisation gets from a home channel when it uses the SDK and not the commands.

use carecord::chain::{self, Range};
use carecord::codes::Code;
use carecord::error::{Exit, Failure, Outcome};
use carecord::session::{Session, from_sdk};
use carecord::state::{UserEntry, read_credential};
use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_comm::discovery::discovery_client::DiscoveryClient;
use carecord_health::{NAME, home};
use carecord_proto::discovery::{self, query, query_result};
use carecord_proto::hash::sha256;
use prost::Message;

use super::scenario::Scenario;
use crate::trial::CHANNEL;

/// Asks for blocks, events and discovery as each identity of D, and returns the number of refusals.
///
/// A witness's administrator must get all of them, which shows that the requests are well-formed.
pub(super) async fn ledger_access(session: &Session) -> Outcome<usize> {
    let file = session.file();
    if served(session, file.admin("B")?).await?.contains(&false) {
        return Err(failed("a witness's administrator was refused"));
    }
    let mut refused = 0;
    for user in [
        &peer_identity(session, "D")?,
        file.admin("D")?,
        file.registrar("D")?,
        file.user("doctor-D")?,
    ] {
        let served = served(session, user).await?;
        if served.contains(&true) {
            return Err(failed(format!(
                "blocks at a peer and an orderer, events, discovery: {served:?}"
            ))
            .at(&user.name));
        }
        refused += served.len();
    }
    Ok(refused)
}

/// Has a visitor's calls endorsed, and looks in the transactions for ids that the visitor should not learn.
pub(super) async fn read_sets(scenario: &Scenario) -> Outcome<usize> {
    let session = scenario.town.trial.session();
    let doctor = session.person(session.file().user("doctor-D")?, &channel())?;
    let secrets = scenario.words("$HIDDEN $OTHER_RECORD $OTHER_GRANT $DOCTOR_B")?;
    let mut list = scenario.words("records:ListForMe TREAT")?;
    list.extend([String::new(), "100".to_owned()]);
    let calls = [
        list,
        scenario.words("records:Open $RECORD TREAT")?,
        scenario.words("records:Browse $ANN TREAT")?,
        scenario.words("records:Browse $OTHER TREAT")?,
    ];
    for call in &calls {
        let proposal = doctor.contract().proposal(&call[0]).arguments(call[1..].to_vec());
        let signed = async { proposal.build()?.endorse().await?.signed() };
        let payload = signed.await.map_err(|error| from_sdk(&error))?.payload;
        let text = String::from_utf8_lossy(&payload);
        if !text.contains(&call[1]) || secrets.iter().any(|id| text.contains(id)) {
            return Err(
                failed("the transaction lacks its argument, or shows a foreign id").at(&call[0])
            );
        }
    }
    Ok(calls.len())
}

async fn served(session: &Session, user: &UserEntry) -> Outcome<Vec<bool>> {
    let (channel, mut answers) = (channel(), Vec::new());
    for name in ["a", "orderer1"] {
        let node = session.file().node(name)?;
        answers
            .push(chain::stream_as(session, node, user, &channel, Range::Newest, |_| Ok(())).await);
    }
    let network = session.gateway(user, Some("a"))?.network(&channel);
    let events = network.chaincode_events(NAME, Default::default()).await;
    answers.push(events.map(drop).map_err(|error| from_sdk(&error)));
    answers.push(discover(session, user).await);
    let is_served = |answer: Outcome<()>| match answer {
        Err(failure) if failure.kind() == Exit::Denied => Ok(false),
        answer => answer.map(|()| true),
    };
    answers.into_iter().map(is_served).collect()
}

async fn discover(session: &Session, user: &UserEntry) -> Outcome<()> {
    let signer = session.signer(user)?;
    let tls = pem::parse(read_credential(&user.tls_certificate_file)?).map_err(failed)?;
    let authentication = Some(discovery::AuthInfo {
        client_identity: signer.serialized(),
        client_tls_cert_hash: sha256(&[tls.contents()]).to_vec().into(),
    });
    let query = Some(query::Query::ConfigQuery(discovery::ConfigQuery {}));
    let queries = vec![discovery::Query { channel: channel(), query }];
    let payload = discovery::Request { authentication, queries }.encode_to_vec();
    let signature = signer.sign(&payload).map_err(failed)?.into();
    let mut client = DiscoveryClient::new(session.connect(session.file().node("a")?, user)?);
    let answer =
        client.discover(discovery::SignedRequest { payload: payload.into(), signature }).await;
    match answer.map_err(failed)?.into_inner().results.pop().and_then(|it| it.result) {
        Some(query_result::Result::Error(error)) => Err(Failure::new(Code::Refused, error.content)),
        _ => Ok(()),
    }
}

/// The signing identity of an organisation's peer.
pub(super) fn peer_identity(session: &Session, name: &str) -> Outcome<UserEntry> {
    let domain = &session.file().organisation(name)?.domain;
    let organisation = OrganisationFolder::new(&session.dir().organizations(), Tree::Peers, domain);
    let peer = organisation.and_then(|it| it.node(&name.to_lowercase())).map_err(failed)?;
    Ok(UserEntry {
        name: name.to_lowercase(),
        certificate_file: peer.certificate(),
        key_file: peer.key(),
        ..session.file().admin(name)?.clone()
    })
}

pub(super) fn channel() -> String {
    home::name(CHANNEL, "AMSP")
}

pub(super) fn failed(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, cause)
}
