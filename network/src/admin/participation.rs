//! The client's end of an orderer's administration: Fabric's channel participation, and leadership, which is ours.
//!
//! Place in the flow: `carecord channel` and `orderer` call it. The service takes administrators of the orderer's own
//! organisation, known by their TLS certificate, so this shows that of the organisation's `Admin`.

use std::io::ErrorKind;
use std::time::Duration;

use carecord_comm::HttpsClient;
use carecord_comm::http::{Request, Response, Service};
use carecord_orderer::Consenters;
use serde::Deserialize;
use serde_json::Value;

use crate::codes::Code;
use crate::error::{Failure, Outcome, Symptom};
use crate::session::{Session, issuer};
use crate::state::{NodeEntry, UserEntry, read_credential};

const CHANNELS: &str = "/participation/v1/channels";
const OURS: &str = "/carecord/v1/channels";
const BOUNDARY: &str = "carecord-form-boundary-7d1b";
const TIMEOUT: Duration = Duration::from_secs(30);
/// Longest answer that is read.
const ANSWER_BYTES_MAX: usize = 16 << 20;

/// How an orderer stands to a channel.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Standing {
    /// `consenter`, `follower`, `other`.
    #[serde(rename = "consensusRelation")]
    pub relation: String,
    /// `active`, `onboarding`, `inactive`, `failed`.
    pub status: String,
    /// Blocks that it has.
    pub height: u64,
}

/// How `node` stands to `channel`.
pub fn standing(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<Standing> {
    let response = get(session, node, &format!("{CHANNELS}/{channel}"))?;
    let body = expect(response, node, 200)?;
    serde_json::from_slice(&body).map_err(|error| unreadable(node, &error))
}

/// Whether `node` is on `channel`, in whatever state.
pub fn is_on(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<bool> {
    let response = get(session, node, &format!("{CHANNELS}/{channel}"))?;
    match response.status {
        404 => Ok(false),
        _ => expect(response, node, 200).map(|_| true),
    }
}

/// Whether `node` answers at all: asked of each before the first of several is changed.
pub fn answers(session: &Session, node: &NodeEntry) -> Outcome<()> {
    expect(get(session, node, CHANNELS)?, node, 200).map(|_| ())
}

/// Hands `node` the block by which it joins a channel: the first one, or a later configuration block.
pub fn join(session: &Session, node: &NodeEntry, block: &[u8]) -> Outcome<()> {
    let head = format!(
        "--{BOUNDARY}\r\nContent-Disposition: form-data; name=\"config-block\"; filename=\"config.block\"\r\n\
         Content-Type: application/octet-stream\r\n\r\n"
    );
    let body = [head.as_bytes(), block, format!("\r\n--{BOUNDARY}--\r\n").as_bytes()].concat();
    let kind = format!("multipart/form-data; boundary={BOUNDARY}");
    let headers = vec![("Content-Type", kind.as_str())];
    let request = Request { method: "POST", path: CHANNELS, headers, body: &body };
    expect(call(session, node, &request)?, node, 201).map(|_| ())
}

/// Takes `node` off `channel`, with its data of it.
pub fn remove(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<()> {
    let path = format!("{CHANNELS}/{channel}");
    expect(call(session, node, &Request::new("DELETE", &path))?, node, 204).map(|_| ())
}

/// The consenters of `channel` as `node` sees them: Raft ids, addresses, who leads.
pub fn consenters(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<Consenters> {
    let response = get(session, node, &format!("{OURS}/{channel}/consenters"))?;
    let body = expect(response, node, 200)?;
    serde_json::from_slice(&body).map_err(|error| unreadable(node, &error))
}

/// Asks `node`, which leads `channel`, to hand leadership to the consenter with this Raft id.
pub fn transfer_leader(session: &Session, node: &NodeEntry, channel: &str, to: u64) -> Outcome<()> {
    let body = serde_json::json!({ "to": to }).to_string();
    let request = Request {
        method: "POST",
        path: &format!("{OURS}/{channel}/leader"),
        headers: vec![("Content-Type", "application/json")],
        body: body.as_bytes(),
    };
    let response = call(session, node, &request)?;
    match response.status {
        200..=204 => Ok(()),
        _ => expect(response, node, 200).map(|_| ()),
    }
}

fn get(session: &Session, node: &NodeEntry, path: &str) -> Outcome<Response> {
    call(session, node, &Request::new("GET", path))
}

fn call(session: &Session, node: &NodeEntry, request: &Request<'_>) -> Outcome<Response> {
    if node.role != "orderer" {
        let cause = "the node is not an orderer";
        return Err(Failure::new(Code::ConfigMember, cause)
            .at(&node.name)
            .hint("`carecord orderer list` shows the consenters"));
    }
    let address = node.here()?.admin_address.as_ref().ok_or_else(|| {
        Failure::new(Code::Participation, "the node has no administration service")
            .at(&node.name)
            .hint("networks created by an older version have none. Add `admin_address` to its node.toml and to network.json")
    })?;
    let admin = session.file().admin(&node.organisation)?;
    let certificate = read_credential(&admin.tls_certificate_file)?;
    let unusable = |error: carecord_comm::Error| {
        Failure::new(Code::Certificate, error).at(admin.tls_certificate_file.display())
    };
    let identity = crate::base::tls_pairs::load(&admin.tls_certificate_file, &admin.tls_key_file)?
        .map_err(|pair| unusable(pair.error))?;
    let roots = [read_credential(&node.tls_ca_file)?];
    let client = HttpsClient::new(&roots, Some(identity)).map_err(unusable)?;
    let failed = |error: std::io::Error| {
        let hint = match error.kind() {
            ErrorKind::PermissionDenied => fitting(node, admin, &certificate),
            _ => "`carecord network status` shows whether the orderer runs".to_owned(),
        };
        Failure::new(Code::Participation, crate::admin::member_status::socket_failure(&error))
            .at(format!("{} at {address}", node.name))
            .hint(hint)
    };
    let service = Service {
        address,
        tls: Some((&client, &node.tls_server_name)),
        connect_timeout: TIMEOUT,
        timeout: TIMEOUT,
        body_bytes_max: ANSWER_BYTES_MAX,
    };
    service.send(request).map_err(failed)
}

/// What was shown and what would have been right, where an orderer breaks off over a client's certificate.
fn fitting(node: &NodeEntry, admin: &UserEntry, certificate: &[u8]) -> String {
    let shown = issuer(certificate).unwrap_or_else(|| "somebody unknown".to_owned());
    let asked = read_credential(&node.tls_ca_file).ok().and_then(|ca| issuer(&ca));
    let asked = asked.unwrap_or_else(|| "its organisation's TLS CA".to_owned());
    let file = admin.tls_certificate_file.display();
    format!("the orderer accepts clients of {asked}, but {file} was issued by {shown}")
}

fn unreadable(node: &NodeEntry, error: &serde_json::Error) -> Failure {
    Failure::new(Code::Participation, format!("the answer cannot be read: {error}")).at(&node.name)
}

/// The body, if the status is the one expected; else what the service says.
fn expect(response: Response, node: &NodeEntry, status: u16) -> Outcome<Vec<u8>> {
    if response.status == status {
        return Ok(response.body);
    }
    let said = serde_json::from_slice::<Value>(&response.body).ok();
    let said = said.as_ref().and_then(|said| said["error"].as_str()).unwrap_or_default();
    let cause = format!("the orderer answers {}: {said}", response.status);
    let known = [
        ("channel already exists", Symptom::AlreadyJoined),
        ("none of its consenters has this node's TLS certificate", Symptom::NotAConsenter),
    ];
    let symptom =
        known.into_iter().find(|(text, _)| said.contains(text)).map(|(_, symptom)| symptom);
    Err(Failure::new(Code::Participation, cause).at(&node.name).showing(symptom))
}
