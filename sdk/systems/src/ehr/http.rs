//! Requests to one server: with its token, within limits, and again where that may help.

pub(super) mod gzip;
mod refusal;
#[cfg(test)]
pub(super) mod test_server;
#[cfg(test)]
mod tests;
mod transport;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use clap::Args;
use hyper::header::{self, HeaderValue};
use hyper::{Request, Response, StatusCode, http::request::Builder};
use url::Url;

use super::login::{Credentials, Login};
use super::spool::Spool;
use super::unusable;
pub(super) use refusal::{Refusal, reason_of, request_of};
use transport::{Arrival, Fault, Purpose, Transport};

const TRIES: u32 = 5;
/// A server that asks for a longer wait is left to the next round.
const WAIT_MAX: Duration = Duration::from_secs(120);
const FIRST_PAUSE: Duration = Duration::from_millis(100);

/// How a server is reached.
#[derive(Debug, Args)]
#[command(next_help_heading = "Reaching a server")]
pub(super) struct Access {
    #[command(flatten)]
    pub(super) credentials: Credentials,
    /// CA certificate that verifies the server's TLS certificate, in addition to the system's trust store.
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Allow plain http:// to another machine. Health data then travels unencrypted.
    #[arg(long)]
    allow_http: bool,
    /// Another host that serves the status or the files of a bulk export, and may receive the access token. Repeatable.
    #[arg(long = "file-host", value_name = "HOST[:PORT]", value_parser = file_host)]
    file_hosts: Vec<Url>,
    /// Seconds to wait for each response. For a file of a bulk export, seconds to wait for more of it.
    #[arg(long, default_value_t = 60, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..=3600))]
    timeout: u64,
}

pub(super) struct Http {
    /// Without a slash at its end.
    pub(super) base: String,
    base_url: Url,
    file_hosts: Vec<Url>,
    transport: Transport,
    pub(super) login: Login,
}

impl Http {
    pub(super) fn new(base: &str, access: &Access) -> Outcome<Self> {
        let timeout = Duration::from_secs(access.timeout);
        let transport = Transport::new(access.ca.as_deref(), access.allow_http, timeout)?;
        let base_url = transport
            .checked(base)
            .map_err(|it| Failure::new(Code::Argument, it.cause()).hint(it.what_to_do()))?;
        let (file_hosts, login) = (access.file_hosts.clone(), Login::new(&access.credentials)?);
        Ok(Self { base: base.to_owned(), base_url, file_hosts, transport, login })
    }

    /// Like [`Self::attempt`], but a 401 or 403 is a failure.
    pub(super) async fn ask(
        &self,
        request: impl Fn() -> Builder,
        address: &str,
    ) -> Outcome<Response<Bytes>> {
        let answer = self.attempt(request, address).await?;
        match Refusal::of(&answer).filter(Refusal::is_denial) {
            Some(denial) => Err(denial.failure()),
            None => Ok(answer),
        }
    }

    /// Asks the server itself, at an address or a path below its base: no other host gets the token, or a patient's id.
    pub(super) async fn attempt(
        &self,
        request: impl Fn() -> Builder,
        address: &str,
    ) -> Outcome<Response<Bytes>> {
        let url = self.resolve(address)?;
        if url.origin() != self.base_url.origin() {
            return Err(unusable("the server links to another host")
                .hint("give the server's base URL as it appears in its own links"));
        }
        self.with_token(built(request(), Bytes::new())?, &url, Purpose::Api).await
    }

    /// Asks without a token; again while the server is busy or away. `request` builds each attempt anew, with its body.
    pub(super) async fn send(
        &self,
        request: impl Fn() -> Outcome<(Builder, Bytes)>,
        address: &str,
    ) -> Outcome<Response<Bytes>> {
        let url = self.transport.checked(address)?;
        let request = || request().and_then(|(head, body)| built(head, body));
        self.with_retries(request, &url, Purpose::Api).await
    }

    /// Asks once at the status URL of an export. The caller decides when to ask again.
    pub(super) async fn status(&self, request: Builder, address: &str) -> Outcome<Response<Bytes>> {
        let url = self.resolve(address)?;
        self.check_token_host(&url)?;
        self.with_token(built(request, Bytes::new())?, &url, Purpose::Status).await
    }

    /// Fetches a file of an export into a spool. A host that gets no token may be any host.
    pub(super) async fn download(
        &self,
        address: &str,
        needs_token: bool,
        spool: &Arc<Spool>,
    ) -> Outcome<Response<Bytes>> {
        let url = self.resolve(address)?;
        let request = Request::get("/").header(header::ACCEPT, "application/fhir+ndjson");
        let request = built(request.extension(Arc::clone(spool)), Bytes::new())?;
        if !needs_token {
            let answer = self.with_retries(|| Ok(request.clone()), &url, Purpose::File).await?;
            // Some servers say that their files need no token, and then ask for it.
            if !is_denial(answer.status()) || self.check_token_host(&url).is_err() {
                return Ok(answer);
            }
        }
        self.check_token_host(&url)?;
        self.with_token(request, &url, Purpose::File).await
    }

    async fn with_token(
        &self,
        mut request: Request<Bytes>,
        url: &Url,
        purpose: Purpose,
    ) -> Outcome<Response<Bytes>> {
        let mut refused = None;
        loop {
            let token = self.login.token(self, refused.as_deref()).await?;
            if let Some(token) = &token {
                request.headers_mut().insert(header::AUTHORIZATION, bearer(token)?);
            }
            let answer = self.with_retries(|| Ok(request.clone()), url, purpose).await?;
            if answer.status() != StatusCode::UNAUTHORIZED || token.is_none() {
                return Ok(answer);
            }
            if refused.is_some() {
                self.login.note_useless_renewal(refused.as_deref()).await;
                return Ok(answer);
            }
            refused = token;
        }
    }

    async fn with_retries(
        &self,
        request: impl Fn() -> Outcome<Request<Bytes>>,
        url: &Url,
        purpose: Purpose,
    ) -> Outcome<Response<Bytes>> {
        let unreachable = |cause: String| {
            Failure::new(Code::EhrUnreachable, cause).at(url.host_str().unwrap_or_default())
        };
        let mut tries = 0;
        loop {
            tries += 1;
            let request = &request()?;
            let name = refusal::Name::new(request.method(), url, &self.base_url);
            let (cause, wait) = match Box::pin(self.transport.exchange(request, url, purpose)).await
            {
                Ok(mut answer) => {
                    answer.extensions_mut().insert(name.clone());
                    let is_busy = matches!(answer.status().as_u16(), 429 | 502..=504)
                        || (purpose == Purpose::File && answer.status().is_server_error());
                    match Refusal::of(&answer).filter(|_| is_busy && purpose != Purpose::Status) {
                        Some(busy) => (busy.to_string(), retry_after(&answer)),
                        None => return Ok(answer),
                    }
                }
                Err(Fault::Connection(cause)) => (format!("{name}: {cause}"), None),
                Err(Fault::Timeout(waited)) => {
                    let cause = format!("{name}: no response within {} s", waited.as_secs());
                    return Err(unreachable(cause).hint("allow more time with --timeout"));
                }
                Err(Fault::Unusable(cause)) => return Err(unusable(format!("{name}: {cause}"))),
            };
            match wait.unwrap_or(FIRST_PAUSE * (1 << tries)) {
                wait if tries < TRIES && wait <= WAIT_MAX => tokio::time::sleep(wait).await,
                _ => return Err(unreachable(cause)),
            }
        }
    }

    /// A URL from the server, which may be relative to its base or to its root.
    fn resolve(&self, address: &str) -> Outcome<Url> {
        // Servers write these as they were meant, and not as addresses have them.
        let address = address.replace('|', "%7C").replace(' ', "%20");
        let root = self.base_url.origin().ascii_serialization();
        let url = self.transport.checked(&match address.split('?').next().unwrap_or_default() {
            whole if whole.contains("://") => address,
            rooted if rooted.starts_with('/') => format!("{root}{address}"),
            _ => format!("{}/{address}", self.base),
        })?;
        if transport::is_downgrade(&self.base_url, &url) && !self.transport.allows_http {
            return Err(unusable("the server uses TLS, but links to a URL that does not"));
        }
        Ok(url)
    }

    fn check_token_host(&self, url: &Url) -> Outcome<()> {
        if [&self.base_url].into_iter().chain(&self.file_hosts).any(|it| is_same_host(it, url)) {
            return Ok(());
        }
        let host = &url[url::Position::BeforeHost..url::Position::AfterPort];
        let cause = format!(
            "the export is on another host, which needs the access token: allow it with --file-host {host}"
        );
        Err(Failure::new(Code::EhrLogin, cause)
            .hint("allow the host only if it belongs to the EHR's operator"))
    }
}

/// A GET of FHIR as JSON.
pub(super) fn get() -> Builder {
    Request::get("/").header(header::ACCEPT, "application/fhir+json")
}

/// Whether a redirect led to another origin, whose status says nothing about the server's resources.
pub(super) fn is_from_elsewhere(answer: &Response<Bytes>) -> bool {
    answer.extensions().get::<Arrival>() == Some(&Arrival::OtherOrigin)
}

/// The server's clock, seconds since 1970; this machine's if it does not tell.
pub(super) fn clock(answer: &Response<Bytes>) -> i64 {
    let told = text_of(answer, "date").and_then(|it| httpdate::parse_http_date(it).ok());
    told.unwrap_or_else(SystemTime::now)
        .duration_since(UNIX_EPOCH)
        .map_or(0, |it| it.as_secs() as i64)
}

pub(super) fn retry_after(answer: &Response<Bytes>) -> Option<Duration> {
    let said = text_of(answer, "retry-after")?;
    let until = || {
        httpdate::parse_http_date(said)
            .ok()?
            .duration_since(UNIX_EPOCH + Duration::from_secs(clock(answer) as u64))
            .ok()
    };
    said.parse().ok().map(Duration::from_secs).or_else(until)
}

pub(super) fn text_of<'a>(answer: &'a Response<Bytes>, header: &str) -> Option<&'a str> {
    answer.headers().get(header)?.to_str().ok()
}

fn is_denial(status: StatusCode) -> bool {
    matches!(status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN)
}

/// Whether `url` has the host and port of `allowed`. No port stands for the default port of the scheme.
fn is_same_host(allowed: &Url, url: &Url) -> bool {
    allowed.host() == url.host() && allowed.port() == url.port()
}

fn file_host(text: &str) -> Result<Url, &'static str> {
    let scheme = if text.contains("://") { "" } else { "https://" };
    let url = Url::parse(&format!("{scheme}{text}")).ok();
    url.filter(|it| it.path() == "/" && it.username().is_empty() && !text.contains('*'))
        .ok_or("expected one host name without a path, such as files.example.org")
}

fn bearer(token: &str) -> Outcome<HeaderValue> {
    let mut value = HeaderValue::try_from(format!("Bearer {token}"))
        .map_err(|_| Failure::new(Code::EhrLogin, "the token contains invalid characters"))?;
    value.set_sensitive(true);
    Ok(value)
}

fn built(request: Builder, body: Bytes) -> Outcome<Request<Bytes>> {
    request.body(body).map_err(|_| unusable("a header of the request contains invalid characters"))
}
