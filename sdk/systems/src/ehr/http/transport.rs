//! One exchange with a server: TLS, proxies, redirects, gzip, and the limits on size and time.

use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use hyper::header::{self, HeaderValue};
use hyper::{Method, Request, Response, StatusCode};
use reqwest::{Certificate, Client, redirect::Policy};
use tokio::time::timeout;
use url::{Host, Url};

use super::{gzip, is_denial};
use crate::ehr::spool::Spool;
use crate::ehr::unusable;

/// The limit applies after decompression.
const ANSWER_BYTES_MAX: usize = carecord_sdk::fhir::read::FILE_BYTES_MAX;
const SLOT_BYTES: usize = 1 << 20;
const REDIRECTS_MAX: usize = 10;
/// How long a file of an export may take while its bytes keep arriving.
const DOWNLOAD_TIME_MAX: Duration = Duration::from_secs(2 * 3600);

pub(super) struct Transport {
    roots: Vec<Certificate>,
    /// For this machine, which is never reached through a proxy.
    direct: OnceLock<Result<Client, String>>,
    /// For other machines, through the proxy that the environment names.
    proxied: OnceLock<Result<Client, String>>,
    timeout: Duration,
    pub(super) allows_http: bool,
    pub(super) bytes_max: usize,
}

/// What a request is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The FHIR API or the token endpoint.
    Api,
    /// The status of an export.
    Status,
    /// A file of an export.
    File,
}

/// Where the redirects of a request ended. Each response carries this as an extension.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Arrival {
    SameOrigin,
    OtherOrigin,
}

/// Why there is no response.
pub(super) enum Fault {
    /// The connection failed or broke. Another attempt may succeed.
    Connection(String),
    Timeout(Duration),
    Unusable(String),
}

impl Transport {
    pub(super) fn new(ca: Option<&Path>, allows_http: bool, timeout: Duration) -> Outcome<Self> {
        Ok(Self {
            roots: ca.map(certificates).transpose()?.unwrap_or_default(),
            direct: OnceLock::new(),
            proxied: OnceLock::new(),
            timeout,
            allows_http,
            bytes_max: ANSWER_BYTES_MAX,
        })
    }

    /// A URL to which health data may go.
    pub(super) fn checked(&self, address: &str) -> Outcome<Url> {
        let url = Url::parse(address).ok();
        let url = url.filter(|it| it.username().is_empty() && it.password().is_none());
        let url = url.ok_or_else(|| unusable("the URL is invalid, or contains a password"))?;
        match url.scheme() {
            "https" => Ok(url),
            "http" if is_loopback(&url) || self.allows_http => Ok(url),
            _ => Err(unusable("the URL does not use TLS")
                .hint("use https://, or --allow-http on a network that you trust")),
        }
    }

    /// Sends the request, follows its redirects, and reads the whole response.
    pub(super) async fn exchange(
        &self,
        request: &Request<Bytes>,
        url: &Url,
        purpose: Purpose,
    ) -> Result<Response<Bytes>, Fault> {
        let limit = if purpose == Purpose::File { DOWNLOAD_TIME_MAX } else { self.timeout };
        let followed = timeout(limit, self.follow(request, url, purpose)).await;
        followed.map_err(|_| Fault::Timeout(limit))?
    }

    /// The `Authorization` header never leaves the origin of `first`.
    async fn follow(
        &self,
        request: &Request<Bytes>,
        first: &Url,
        purpose: Purpose,
    ) -> Result<Response<Bytes>, Fault> {
        let (mut url, mut has_left) = (first.clone(), false);
        for hop in 0..=REDIRECTS_MAX {
            // A file is usually redirected to a signed URL, and object stores reject a token beside a signature.
            let with_token = !has_left && (hop == 0 || purpose != Purpose::File);
            let mut answer = self.hop(request, &url, with_token).await?;
            let has_token = request.headers().contains_key(header::AUTHORIZATION);
            if has_token && !with_token && !has_left && is_denial(answer.status()) {
                answer = self.hop(request, &url, true).await?;
            }
            let Some(next) = self.redirect(request.method(), &url, &answer)? else {
                let arrival = if has_left { Arrival::OtherOrigin } else { Arrival::SameOrigin };
                return match request.extensions().get::<Arc<Spool>>() {
                    Some(spool) if answer.status().is_success() => self.spool(answer, spool).await,
                    _ => self.read(answer, arrival).await,
                };
            };
            has_left |= next.origin() != first.origin();
            url = next;
        }
        Err(Fault::Unusable(format!("the server redirects more than {REDIRECTS_MAX} times")))
    }

    async fn hop(
        &self,
        request: &Request<Bytes>,
        url: &Url,
        with_token: bool,
    ) -> Result<reqwest::Response, Fault> {
        let mut headers = request.headers().clone();
        headers.insert(header::ACCEPT_ENCODING, HeaderValue::from_static("gzip"));
        if !with_token {
            headers.remove(header::AUTHORIZATION);
        }
        let mut call =
            self.client(url)?.request(request.method().clone(), url.clone()).headers(headers);
        if !request.body().is_empty() {
            call = call.body(request.body().clone());
        }
        self.in_time(call.send()).await
    }

    /// Where the response redirects to, if it does.
    fn redirect(
        &self,
        method: &Method,
        from: &Url,
        answer: &reqwest::Response,
    ) -> Result<Option<Url>, Fault> {
        let (status, location) = (answer.status(), answer.headers().get(header::LOCATION));
        let Some(location) = location.filter(|_| matches!(status.as_u16(), 301..=303 | 307 | 308))
        else {
            return Ok(None);
        };
        let refused = |why: &str| Fault::Unusable(format!("the redirect is not followed: {why}"));
        let to = from.join(&String::from_utf8_lossy(location.as_bytes()));
        let to = to.map_err(|_| refused("its URL is invalid"))?;
        if is_downgrade(from, &to) {
            return Err(refused("it leads from https to http"));
        }
        if is_loopback(&to) && !is_loopback(from) {
            return Err(refused("it leads from another machine to this one"));
        }
        // The body of a POST holds credentials.
        if method != Method::GET
            && (to.origin() != from.origin() || status == StatusCode::SEE_OTHER)
        {
            return Err(refused("only a GET is repeated at another host"));
        }
        self.checked(to.as_str()).map(Some).map_err(|it| refused(it.cause()))
    }

    async fn read(
        &self,
        mut answer: reqwest::Response,
        arrival: Arrival,
    ) -> Result<Response<Bytes>, Fault> {
        let mut body = Vec::new();
        while let Some(chunk) = self.in_time(answer.chunk()).await? {
            if body.len() + chunk.len() > self.bytes_max {
                let limit = self.bytes_max >> 20;
                return Err(Fault::Unusable(format!("the response is larger than {limit} MiB")));
            }
            body.extend_from_slice(&chunk);
        }
        if answer.headers().contains_key(header::CONTENT_ENCODING) && gzip::is_packed(&body) {
            body = gzip::unpacked(&body, self.bytes_max).map_err(Fault::Unusable)?;
        }
        let mut response = Response::new(Bytes::from(body));
        *response.status_mut() = answer.status();
        *response.headers_mut() = std::mem::take(answer.headers_mut());
        response.extensions_mut().insert(arrival);
        Ok(response)
    }

    /// The response has its slots as an extension, in place of a body.
    async fn spool(
        &self,
        mut answer: reqwest::Response,
        spool: &Spool,
    ) -> Result<Response<Bytes>, Fault> {
        let push = |bytes: &[u8]| spool.push(bytes).map_err(|it| Fault::Unusable(it.to_string()));
        let (mut slots, mut pending) = (Vec::new(), Vec::new());
        while let Some(chunk) = self.in_time(answer.chunk()).await? {
            pending.extend_from_slice(&chunk);
            if pending.len() >= SLOT_BYTES {
                slots.push(push(&pending)?);
                pending.clear();
            }
        }
        slots.push(push(&pending)?);
        let mut response = Response::new(Bytes::new());
        *response.status_mut() = answer.status();
        response.extensions_mut().insert(slots);
        Ok(response)
    }

    async fn in_time<T>(&self, step: impl Future<Output = reqwest::Result<T>>) -> Result<T, Fault> {
        let done = timeout(self.timeout, step).await.map_err(|_| Fault::Timeout(self.timeout))?;
        done.map_err(|error| Fault::Connection(first_cause(error)))
    }

    fn client(&self, url: &Url) -> Result<&Client, Fault> {
        let is_direct = is_loopback(url);
        let builder = || {
            let builder = Client::builder()
                .redirect(Policy::none())
                .no_gzip()
                .user_agent(concat!("carecord/", env!("CARGO_PKG_VERSION")));
            if is_direct { builder.no_proxy() } else { builder }
        };
        let client = if is_direct { &self.direct } else { &self.proxied }.get_or_init(|| {
            // The first build fails on a machine that has no trust store.
            let with_system_roots = builder().tls_certs_merge(self.roots.clone()).build();
            with_system_roots
                .or_else(|_| builder().tls_certs_only(self.roots.clone()).build())
                .map_err(first_cause)
        });
        client.as_ref().map_err(|cause| Fault::Unusable(format!("TLS cannot be set up: {cause}")))
    }
}

pub(super) fn is_downgrade(from: &Url, to: &Url) -> bool {
    from.scheme() == "https" && to.scheme() != "https"
}

fn is_loopback(url: &Url) -> bool {
    match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.to_canonical().is_loopback(),
        None => false,
    }
}

/// Without the URL, which may hold a signature or a patient's identifier.
fn first_cause(error: reqwest::Error) -> String {
    let error: &(dyn std::error::Error + 'static) = &error.without_url();
    std::iter::successors(Some(error), |it| it.source()).last().unwrap_or(error).to_string()
}

fn certificates(file: &Path) -> Outcome<Vec<Certificate>> {
    let pem = carecord_client::state::read_file(file)?;
    Certificate::from_pem_bundle(&pem).ok().filter(|it| !it.is_empty()).ok_or_else(|| {
        Failure::new(Code::Certificate, "this file contains no PEM certificate").at(file.display())
    })
}
