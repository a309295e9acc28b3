//! What comes over HTTP: the orderer's multipart forms, and the CA's paths, queries, bodies and tokens. No socket is opened.

mod ca;

use std::convert::Infallible;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use bytes::Bytes;
use carecord_proto::block;
use carecord_proto::common::Block;
use futures::FutureExt;

use crate::borrowed::participation::{self, MAX_BODY_BYTES};
use crate::mutate::Shape::{Flat, Protobuf};
use crate::world::encoded;
use crate::{Target, Way};

/// A form means the same in whatever pieces it comes; no request is the server's fault, or served without authority.
pub const TARGET: Target = Target {
    name: "http_forms",
    ways: &[
        Way::new("form", Flat, form, form_seeds),
        Way::new("registrar's call", Protobuf, ca::by_registrar, ca::call_seeds),
        Way::new("stranger's authorization", Flat, ca::by_stranger, ca::stranger_seeds),
    ],
};

const PIECE_BYTES: usize = 7;

/// The first line is the content type.
fn form(input: &Bytes) -> Option<()> {
    let end = input.iter().position(|byte| *byte == b'\n')?;
    let kind = HeaderValue::from_bytes(&input[..end]).ok()?;
    let (headers, body) =
        (HeaderMap::from_iter([(header::CONTENT_TYPE, kind)]), input.slice(end + 1..));
    let pieces = body.chunks(PIECE_BYTES).map(|piece| Ok::<_, Infallible>(piece.to_vec()));
    let pieces = futures::stream::iter(pieces.collect::<Vec<_>>());
    let whole = posted(&headers, body.clone().into());
    assert_eq!(whole, posted(&headers, Body::from_stream(pieces)));
    whole.map(|_| assert!(body.len() <= MAX_BODY_BYTES))
}

fn posted(headers: &HeaderMap, body: Body) -> Option<Block> {
    let answer = participation::block(headers, body).now_or_never();
    let answer = answer.expect("a body that has ended is not waited for");
    answer.map_err(|status| assert_eq!(status, StatusCode::BAD_REQUEST)).ok()
}

fn form_seeds() -> Vec<Bytes> {
    let head = "multipart/form-data; boundary=border\n--border\r\n\
        Content-Disposition: form-data; name=\"config-block\"; filename=\"care.block\"\r\n\
        Content-Type: application/octet-stream\r\n\r\n";
    let block = encoded(&block::new(0, Bytes::new(), vec!["envelope".into()]));
    vec![[head.as_bytes(), &block, b"\r\n--border--\r\n"].concat().into()]
}
