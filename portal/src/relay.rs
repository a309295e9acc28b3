//! gRPC-Web in, gRPC out: signed bytes go to a peer as they are, and its answer comes back as it is.

mod places;
mod pool;
mod signer;

use std::convert::Infallible;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderValue, Request, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures::{StreamExt, TryFutureExt, stream};
use http_body_util::{BodyStream, Full};
use tonic::transport::Channel;
use tower::ServiceExt;

use crate::Portal;
use crate::devices::Token;
use crate::limits::{GATEWAY_PATIENCE, RELAYED_BYTES};
use crate::refusal::{Answer, Refusal};
use crate::visitor::Visitor;
use places::Slot;
pub(crate) use places::{Memory, Places};

/// What people's clients call; each takes only requests that are signed.
const RELAYED_CALLS: [(&str, &[&str]); 2] = [
    ("gateway.Gateway", &["Evaluate", "Endorse", "Submit", "CommitStatus"]),
    (
        "carecord.vault.Vault",
        &["Put", "Get", "PutWraps", "ReleaseWrap", "ReleaseShare", "Chart", "Cards"],
    ),
];
const WEB: [(header::HeaderName, &str); 1] = [(header::CONTENT_TYPE, "application/grpc-web+proto")];
const TRAILERS: u8 = 0x80;
const UNAVAILABLE: &str = "14";

/// A request is whole before it takes a place: who sends slowly holds up neither the portal nor a peer.
pub(crate) async fn relay(
    State(portal): State<Arc<Portal>>,
    Path((organisation, service, method)): Path<(String, String, String)>,
    visitor: Visitor,
    headers: HeaderMap,
    body: Body,
) -> Answer<Response> {
    let is_relayed =
        RELAYED_CALLS.iter().any(|it| it.0 == service && it.1.contains(&method.as_str()));
    let view = portal.folder.view();
    let peer = view.peers.get(&organisation).filter(|_| is_relayed);
    let peer = peer.ok_or(Refusal::Malformed("no such organisation or call"))?;
    let length = length(&headers)?;
    let (body, _memory) = portal.relayed.receive(visitor.address, body, length).await?;
    let signer = signer::key_of(&method, &body)
        .ok_or(Refusal::Malformed("the request has no readable certificate"))?;
    let token = Token::in_headers(&headers)?;
    // Only a user's own devices may use up their slots, and a device can be signed out while it waits for one.
    portal.devices.admit(&signer, token.as_ref())?;
    let tx_id = signer::transaction_of(&method, &body).unwrap_or_default();
    let place = portal.relayed.take(&method, &signer, tx_id).await?;
    portal.devices.admit(&signer, token.as_ref())?;
    let mut request = Request::post(format!("/{service}/{method}"));
    if service == RELAYED_CALLS[0].0 {
        request = request.header("grpc-timeout", GATEWAY_PATIENCE);
    }
    for name in [carecord_comm::AFTER, carecord_comm::AWAIT_COMMIT] {
        if let Some(value) = headers.get(name) {
            request = request.header(name, value);
        }
    }
    let request = request
        .header(header::CONTENT_TYPE, "application/grpc")
        .header(header::TE, "trailers")
        .body(Full::new(body))
        .map_err(|_| Refusal::Broken)?;
    let send = |connection: Channel| {
        let answer = connection.oneshot(request.clone().map(tonic::body::Body::new));
        answer.map_err(|error| tonic::Status::from_error(error.into())).and_then(unless_unavailable)
    };
    Ok(match peer.gateway.at_any_peer(send).await {
        Some(Ok(answer)) => in_web_frames(answer, place),
        Some(Err(status)) if std::error::Error::source(&status).is_none() => {
            in_web_frames(status.into_http(), place)
        }
        _ => (WEB, axum::Extension(crate::health::Failed), unreached()).into_response(),
    })
}

/// Turns a peer's `UNAVAILABLE` into an error, so that the SDK can decide to ask the next peer.
async fn unless_unavailable<B>(answer: Response<B>) -> Result<Response<B>, tonic::Status> {
    let status = tonic::Status::from_header_map(answer.headers());
    status.filter(|it| it.code() == tonic::Code::Unavailable).map_or(Ok(answer), Err)
}

/// For another request that is large.
pub(crate) async fn held(
    State(portal): State<Arc<Portal>>,
    visitor: Visitor,
    request: Request<Body>,
    next: Next,
) -> Answer<Response> {
    let (head, body) = request.into_parts();
    let length = length(&head.headers)?;
    let (body, _memory) = portal.relayed.receive(visitor.address, body, length).await?;
    Ok(next.run(Request::from_parts(head, Body::from(body))).await)
}

fn length(headers: &HeaderMap) -> Answer<u32> {
    let said =
        headers.get(header::CONTENT_LENGTH).and_then(|it| it.to_str().ok()?.parse::<u32>().ok());
    said.filter(|length| *length as usize <= RELAYED_BYTES)
        .ok_or(Refusal::Malformed("a request says its length, of at most 33 MiB"))
}

/// Messages as they come; headers and trailers together in a last frame.
fn in_web_frames(answer: Response<tonic::body::Body>, place: Slot) -> Response {
    let (head, body) = answer.into_parts();
    let open = Some((BodyStream::new(body), head.headers, place));
    let frames = stream::unfold(open, |open| async {
        let (mut body, mut headers, place) = open?;
        match body.next().await.map(|frame| frame.map(|frame| frame.into_data())) {
            Some(Ok(Ok(data))) => return Some((data, Some((body, headers, place)))),
            Some(Ok(Err(other))) => headers.extend(other.into_trailers().unwrap_or_default()),
            Some(Err(_)) => return None,
            None => {}
        }
        Some((trailers(&headers), None))
    });
    (WEB, Body::from_stream(frames.map(Ok::<_, Infallible>))).into_response()
}

fn unreached() -> Bytes {
    let said = [("grpc-status", UNAVAILABLE), ("grpc-message", "the peer cannot be reached")];
    let named = said
        .map(|(name, it)| (header::HeaderName::from_static(name), HeaderValue::from_static(it)));
    trailers(&HeaderMap::from_iter(named))
}

fn trailers(headers: &HeaderMap) -> Bytes {
    let lines = headers
        .iter()
        .map(|(name, it)| [name.as_ref(), &b":"[..], it.as_bytes(), b"\r\n"].concat());
    let lines = Vec::from_iter(lines.flatten());
    [&[TRAILERS], &(lines.len() as u32).to_be_bytes()[..], &lines].concat().into()
}
