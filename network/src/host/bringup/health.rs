//! Asking a node's operations service.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use carecord_comm::http::{Request, Service};
use carecord_comm::{HttpsClient, TlsIdentity};
use serde::Deserialize;

use crate::admin::member_status::socket_failure;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::unusable;
use crate::state::{NodeEntry, OperationsTls, read_credential};

const TIMEOUT: Duration = Duration::from_secs(2);
/// A portal's health check itself waits for the ledger.
const SERVICE_TIMEOUT: Duration = Duration::from_secs(8);
/// Metrics of a busy node are some 100 KB.
const ANSWER_BYTES_MAX: usize = 16 << 20;
/// What a node tells everybody.
const HEALTH: &str = "/healthz";
/// The component of `/healthz` that `carecord node health --live` reads.
pub(crate) const LIVENESS: &str = "liveness";

/// GET of `path` at the operations service of `node`, with the client certificate that it asks for: status and body.
pub fn get(node: &NodeEntry, path: &str) -> io::Result<(u16, String)> {
    let shows = node.operations_tls.as_ref();
    ask(node, path, shows)
}

/// Whether the node says that it is healthy; if not, why.
pub(crate) fn healthy(node: &NodeEntry) -> Result<(), String> {
    verdict(ask(node, HEALTH, None))
}

/// The failure of a peer that runs without some of its channels, if that is the `reason` why it is unhealthy.
pub(crate) fn degraded(reason: &str) -> Option<Failure> {
    let cause = reason.strip_prefix(Code::LedgerDamaged.text())?;
    Some(Failure::new(Code::LedgerDamaged, cause.trim()).hint(
        "the peer is running with its other channels. `carecord explain CR-LED-002` describes the repair",
    ))
}

/// How a restored node begins its `reason` for being unhealthy. Fabric's format for health checks has no field for a code.
pub(crate) const CATCHING_UP: &str = "catching up after a restore";

pub(crate) fn is_catching_up(reason: &str) -> bool {
    reason.contains(CATCHING_UP)
}

/// Whether the node answers its health check, and does not say that it is stuck. It may be unhealthy in other ways.
pub(crate) fn live(node: &NodeEntry) -> Result<(), String> {
    let (_, body) = ask(node, HEALTH, None).map_err(|error| socket_failure(&error))?;
    let stuck = failed_checks(&body).into_iter().find(|check| check.component == LIVENESS);
    stuck.map_or(Ok(()), |check| Err(check.reason))
}

/// Whether the portal or synchronisation with this operations address is healthy; if not, why.
pub(crate) fn service_healthy(address: SocketAddr) -> Result<(), String> {
    verdict(get_text(&address.to_string(), None, SERVICE_TIMEOUT, HEALTH))
}

fn verdict(answer: io::Result<(u16, String)>) -> Result<(), String> {
    match answer {
        Ok((200, _)) => Ok(()),
        Ok((status, body)) => {
            Err(reason(&body)
                .unwrap_or_else(|| format!("{HEALTH} answers {status} {}", body.trim())))
        }
        Err(error) => Err(socket_failure(&error)),
    }
}

/// Shows the client certificate of `shows`, if any.
fn ask(node: &NodeEntry, path: &str, shows: Option<&OperationsTls>) -> io::Result<(u16, String)> {
    let address = &node.operations_address;
    let Some(tls) = &node.operations_tls else { return get_text(address, None, TIMEOUT, path) };
    let client = client(tls, shows).map_err(io::Error::other)?;
    get_text(address, Some((&client, &tls.server_name)), TIMEOUT, path)
}

fn get_text(
    address: &str,
    tls: Option<(&HttpsClient, &str)>,
    timeout: Duration,
    path: &str,
) -> io::Result<(u16, String)> {
    let service = Service {
        address,
        tls,
        connect_timeout: timeout,
        timeout,
        body_bytes_max: ANSWER_BYTES_MAX,
    };
    let response = service.send(&Request::new("GET", path))?;
    Ok((response.status, String::from_utf8_lossy(&response.body).into_owned()))
}

fn client(tls: &OperationsTls, shows: Option<&OperationsTls>) -> Outcome<HttpsClient> {
    let roots = [read_credential(&tls.ca_file)?];
    let identity = match shows {
        None => None,
        Some(shows) => {
            let certificate = read_credential(&shows.client_certificate_file)?;
            let key = read_credential(&shows.client_key_file)?;
            let identity = TlsIdentity::from_pem(&certificate, &key);
            Some(identity.map_err(|error| unusable(&shows.client_certificate_file, error))?)
        }
    };
    HttpsClient::new(&roots, identity).map_err(|error| unusable(&tls.ca_file, error))
}

#[derive(Deserialize)]
struct Health {
    failed_checks: Vec<FailedCheck>,
}

#[derive(Deserialize)]
struct FailedCheck {
    component: String,
    reason: String,
}

/// The checks that failed, out of the body of `/healthz`.
fn failed_checks(body: &str) -> Vec<FailedCheck> {
    serde_json::from_str(body).map_or_else(|_| Vec::new(), |health: Health| health.failed_checks)
}

fn reason(body: &str) -> Option<String> {
    let reasons = Vec::from_iter(failed_checks(body).into_iter().map(|check| check.reason));
    (!reasons.is_empty()).then(|| reasons.join("; "))
}
