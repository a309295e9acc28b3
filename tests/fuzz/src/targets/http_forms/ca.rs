//! Calls to a CA of our own, with good tokens around any path and body.

use std::cell::RefCell;
use std::path::Path;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use carecord_ca::server::{Call, Server};
use carecord_ca::service::{Ca, CaConfig};
use carecord_ca::token;
use prost::Message;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::world::identities::{CA, ECDSA, KEY, MEMBER, REQUEST};
use crate::world::{NOW, decoded, encoded};

/// Lines of method, path and body.
const CALLS: &str = include_str!("../../../seeds/ca-calls.txt");
const METHODS: [&str; 5] = ["GET", "POST", "PUT", "DELETE", "HEAD"];
/// The one refusal that the CA gives status 500 on purpose.
const MEANT_500: &str = "Failed to find requested attributes";
const SECRET: &str = "the registrar's secret";
const STRANGERS_CALL: token::Request<'_> =
    token::Request { method: "GET", uri: "/identities", body: b"" };

thread_local! {
    /// Kept until a call may have changed it, so that no input depends on those before it.
    static UNCHANGED: RefCell<Option<Office>> = const { RefCell::new(None) };
}

#[derive(Message)]
struct Asked {
    #[prost(uint32, tag = "1")]
    method: u32,
    #[prost(string, tag = "2")]
    uri: String,
    #[prost(bytes = "vec", tag = "3")]
    body: Vec<u8>,
}

/// A CA with an enrolled registrar and one more identity.
struct Office {
    server: Server,
    registrar_pem: String,
    _dir: TempDir,
}

pub(super) fn by_registrar(input: &Bytes) -> Option<()> {
    let Asked { method, uri, body } = &decoded(input)?;
    let method = *METHODS.get(*method as usize)?;
    let office = UNCHANGED.take().unwrap_or_else(Office::open);
    let result = office.as_registrar(token::Request { method, uri, body });
    if result.is_some() && method != "GET" {
        office.as_registrar(token::Request { method: "GET", uri: "/affiliations", body: b"" });
    } else {
        UNCHANGED.set(Some(office));
    }
    result.map(drop)
}

pub(super) fn by_stranger(header: &Bytes) -> Option<()> {
    let header = String::from_utf8_lossy(header);
    let office = UNCHANGED.take().unwrap_or_else(Office::open);
    let body = json!({"certificate_request": REQUEST}).to_string();
    for request in [STRANGERS_CALL, post("/enroll", &body)] {
        assert_eq!(office.answer(request, &header), None, "a stranger was served");
    }
    UNCHANGED.set(Some(office));
    token::verify(&header, STRANGERS_CALL, true).ok().map(drop)
}

impl Office {
    fn open() -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let ca = Ca::open(&config(dir.path()), Arc::new(|| NOW)).expect("a good CA");
        let server = Server::new(vec![Arc::new(ca)]).expect("one CA");
        let mut office = Self { server, registrar_pem: String::new(), _dir: dir };
        office.registrar_pem = office.enrol().expect("the registrar enrols");
        let nurse = post("/register", r#"{"id":"nurse","affiliation":"ward.night"}"#);
        office.as_registrar(nurse).expect("the registrar registers");
        office
    }

    fn enrol(&self) -> Option<String> {
        let body = json!({"certificate_request": REQUEST}).to_string();
        let enrolled = self.as_registrar(post("/enroll", &body))?;
        String::from_utf8(STANDARD.decode(enrolled["Cert"].as_str()?).ok()?).ok()
    }

    fn as_registrar(&self, request: token::Request<'_>) -> Option<Value> {
        let header = match request.uri.contains("/enroll") {
            true => basic("admin", SECRET),
            false => token::make(&*ECDSA, &self.registrar_pem, request).expect("our key signs"),
        };
        self.answer(request, &header)
    }

    fn answer(&self, request: token::Request<'_>, authorization: &str) -> Option<Value> {
        let answer = self.server.answer(&Call {
            method: request.method.into(),
            uri: request.uri.into(),
            authorization: Some(authorization.into()),
            body: request.body.into(),
        });
        let is_meant = answer.result.as_ref().is_err_and(|why| why.message.starts_with(MEANT_500));
        assert!(answer.status() < 500 || is_meant, "the server takes the blame: {answer:?}");
        let said: Value = serde_json::from_slice(&answer.body()).expect("an answer is JSON");
        assert_eq!(said["success"], answer.status() < 300);
        answer.result.ok()
    }
}

fn config(dir: &Path) -> CaConfig {
    let file = |name: &str, text: &str| {
        std::fs::write(dir.join(name), text).expect("a folder of our own");
        dir.join(name)
    };
    let keys = json!({"certificate": file("ca.pem", CA), "key": file("key.pem", KEY)});
    let config = json!({
        "name": "ca", "data_dir": dir.join("data"), "signing": keys, "tls": keys,
        "roles": ["patient", "practitioner"], "affiliations": ["ward.night", "lab"],
        "registrar": {"id": "admin", "secret_file": file("secret", SECRET)},
        "limits": {
            "allow_remove_identities": true, "allow_remove_affiliations": true,
            "refuse_replay": false, "old_tokens": true,
        },
        "secret_cost": {"memory_kib": 8, "passes": 1},
    });
    serde_json::from_value(config).expect("a CA's settings")
}

fn post<'a>(uri: &'a str, body: &'a str) -> token::Request<'a> {
    token::Request { method: "POST", uri, body: body.as_bytes() }
}

fn basic(id: &str, secret: &str) -> String {
    format!("Basic {}", STANDARD.encode(format!("{id}:{secret}")))
}

pub(super) fn call_seeds() -> Vec<Bytes> {
    let seed = |line: &str| {
        let (method, rest) = line.split_once(' ')?;
        let (uri, body) = rest.split_once(' ').unwrap_or((rest, ""));
        let method = METHODS.iter().position(|known| *known == method)? as u32;
        let body = body.replace("REQUEST", &json!(REQUEST).to_string()).into();
        Some(encoded(&Asked { method, uri: uri.into(), body }))
    };
    CALLS.lines().map(|line| seed(line).expect("method, path and body")).collect()
}

pub(super) fn stranger_seeds() -> Vec<Bytes> {
    let token = token::make(&*ECDSA, MEMBER, STRANGERS_CALL).expect("our key signs");
    vec![token.into(), basic("nobody", "guess").into()]
}
