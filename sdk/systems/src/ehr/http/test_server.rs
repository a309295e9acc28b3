//! A server on this machine whose answers a test gives.

use std::convert::Infallible;
use std::io::Write;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use clap::Parser;
use http_body_util::{BodyExt, Full};
use hyper::{Request, Response, body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;

use super::{Access, Http};

/// A request that arrived.
#[derive(Clone, Debug)]
pub(in crate::ehr) struct Seen {
    pub(in crate::ehr) method: String,
    /// With the query.
    pub(in crate::ehr) path: String,
    pub(in crate::ehr) authorization: Option<String>,
    pub(in crate::ehr) body: String,
}

pub(in crate::ehr) struct TestServer {
    pub(in crate::ehr) origin: String,
    seen: Arc<Mutex<Vec<Seen>>>,
}

impl TestServer {
    /// `answer` gets the request, and how often its method and path were asked for before.
    pub(in crate::ehr) async fn start(
        answer: impl Fn(&Seen, usize) -> Response<Bytes> + Send + Sync + 'static,
    ) -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let origin = format!("http://{}", listener.local_addr().unwrap());
        let (seen, answer) = (Arc::new(Mutex::new(Vec::<Seen>::new())), Arc::new(answer));
        let log = seen.clone();
        let service = service_fn(move |request: Request<Incoming>| {
            let (log, answer) = (log.clone(), answer.clone());
            async move {
                let seen = received(request).await;
                let mut log = log.lock().unwrap();
                let is_same = |it: &&Seen| it.path == seen.path && it.method == seen.method;
                let response = answer(&seen, log.iter().filter(is_same).count());
                log.push(seen);
                Ok::<_, Infallible>(response.map(Full::new))
            }
        });
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let stream = TokioIo::new(stream);
                tokio::spawn(http1::Builder::new().serve_connection(stream, service.clone()));
            }
        });
        Self { origin, seen }
    }

    pub(in crate::ehr) fn seen(&self) -> Vec<Seen> {
        self.seen.lock().unwrap().clone()
    }

    /// Each request's path, and whether it had an `Authorization` header.
    pub(in crate::ehr) fn paths(&self) -> Vec<String> {
        let mark = |it: &Seen| if it.authorization.is_some() { " with token" } else { "" };
        self.seen().iter().map(|it| format!("{}{}", it.path, mark(it))).collect()
    }

    /// A client for the base `/fhir`, with these command-line options.
    pub(in crate::ehr) fn client(&self, options: &[&str]) -> Http {
        Http::new(&format!("{}/fhir", self.origin), &access(options)).unwrap()
    }

    /// The same, with the bearer token `secret`.
    pub(in crate::ehr) fn client_with_token(&self, options: &[&str]) -> (Http, impl Sized + use<>) {
        let file = file("secret\n");
        (self.client(&[&["--token-file", file.path().to_str().unwrap()], options].concat()), file)
    }
}

async fn received(request: Request<Incoming>) -> Seen {
    let (head, body) = request.into_parts();
    Seen {
        method: head.method.to_string(),
        path: head.uri.to_string(),
        authorization: head.headers.get("authorization").map(|it| it.to_str().unwrap().into()),
        body: String::from_utf8(body.collect().await.unwrap().to_bytes().into()).unwrap(),
    }
}

pub(in crate::ehr) fn access(options: &[&str]) -> Access {
    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        access: Access,
    }
    Line::try_parse_from([&["sync"], options].concat()).unwrap().access
}

pub(in crate::ehr) fn reply(
    status: u16,
    headers: &[(&str, &str)],
    body: impl Into<Bytes>,
) -> Response<Bytes> {
    let head = headers.iter().fold(Response::builder(), |it, (name, text)| it.header(*name, *text));
    head.status(status).body(body.into()).unwrap()
}

pub(in crate::ehr) fn file(content: &str) -> tempfile::NamedTempFile {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(content.as_bytes()).unwrap();
    file
}

pub(in crate::ehr) fn gzip(bytes: impl AsRef<[u8]>) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes.as_ref()).unwrap();
    encoder.finish().unwrap()
}
