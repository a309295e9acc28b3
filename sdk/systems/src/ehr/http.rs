//! Requests to one server: with its token, within limits, and again where that may help.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use clap::Args;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::{Request, Response, StatusCode, Uri, header, http::request::Builder};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::{Client, connect::HttpConnector};
use hyper_util::rt::TokioExecutor;
use rustls::pki_types::{CertificateDer, pem::PemObject};

use super::login::{Credentials, Login};
use super::unusable;

const ANSWER_BYTES_MAX: usize = carecord_sdk::fhir::read::FILE_BYTES_MAX;
const TRIES: u32 = 5;
/// A server that asks for a longer wait is left to the next round.
const WAIT_MAX: Duration = Duration::from_secs(120);
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const SYSTEM_ROOTS: &str = "/etc/ssl/certs/ca-certificates.crt";

/// How a server is reached.
#[derive(Debug, Args)]
#[command(next_help_heading = "Reaching a server")]
pub(super) struct Access {
    #[command(flatten)]
    credentials: Credentials,
    /// CA certificate that verifies the server's TLS certificate. Default: the system's trust store.
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Allow plain http:// to another machine. Health data then travels unencrypted.
    #[arg(long)]
    allow_http: bool,
    /// Seconds to wait for each response.
    #[arg(long, default_value_t = 60, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..=3600))]
    timeout: u64,
}

pub(super) struct Http {
    /// Without a slash at its end.
    pub(super) base: String,
    client: Client<HttpsConnector<HttpConnector>, Full<Bytes>>,
    login: Login,
    allows_http: bool,
    patience: Duration,
}

impl Http {
    pub(super) fn new(base: &str, access: &Access) -> Outcome<Self> {
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(tls(access)?)
            .https_or_http()
            .enable_http1()
            .build();
        let http = Self {
            base: base.to_owned(),
            client: Client::builder(TokioExecutor::new()).build(connector),
            login: Login::new(&access.credentials)?,
            allows_http: access.allow_http,
            patience: Duration::from_secs(access.timeout),
        };
        http.safe(base)
            .map_err(|it| Failure::new(Code::Argument, it.cause()).hint(it.what_to_do()))
            .map(|_| http)
    }

    /// Asks the server itself, at an address or a path below its base: no other host gets the token, or a patient's id.
    pub(super) async fn ask(
        &self,
        request: impl Fn() -> Builder,
        address: &str,
    ) -> Outcome<Response<Bytes>> {
        let (address, base) = (self.safe(&self.absolute(address))?, self.safe(&self.base)?);
        if origin(&address) != origin(&base) {
            return Err(unusable("the server links to another host")
                .hint("give the server's base URL as it appears in its own links"));
        }
        let mut refused = None;
        loop {
            let token = self.login.token(self, refused.as_deref()).await?;
            let signed = || {
                token.iter().fold(request(), |it, token| {
                    it.header(header::AUTHORIZATION, format!("Bearer {token}"))
                })
            };
            let answer = self.send(signed, &address.to_string(), Bytes::new()).await?;
            match answer.status() {
                StatusCode::UNAUTHORIZED if refused.is_none() && token.is_some() => refused = token,
                StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => {
                    let failure = Failure::new(
                        Code::EhrLogin,
                        format!("the server responded with {}", answer.status()),
                    );
                    return Err(failure.hint(
                        "give --client-id and --key, or --token-file, with read permission",
                    ));
                }
                _ => return Ok(answer),
            }
        }
    }

    /// Asks without a token; again while the server is busy or away.
    pub(super) async fn send(
        &self,
        request: impl Fn() -> Builder,
        address: &str,
        body: Bytes,
    ) -> Outcome<Response<Bytes>> {
        let address = self.safe(address)?;
        let unreachable = |cause: String| {
            Failure::new(Code::EhrUnreachable, cause).at(address.host().unwrap_or_default())
        };
        for tries in 1.. {
            let request = request().uri(&address).body(Full::new(body.clone()));
            let request = request.map_err(|_| {
                Failure::new(Code::EhrLogin, "the token contains invalid characters")
            })?;
            let answer = tokio::time::timeout(self.patience, self.once(request)).await;
            let slow = |_| {
                unreachable(format!("no response within {} s", self.patience.as_secs()))
                    .hint("allow more time with --timeout")
            };
            let (cause, wait) = match answer.map_err(slow)?? {
                Ok(answer) if !matches!(answer.status().as_u16(), 429 | 502..=504) => {
                    return Ok(answer);
                }
                Ok(busy) => {
                    (format!("the server responded with {}", busy.status()), retry_after(&busy))
                }
                Err(broken) => (broken, None),
            };
            match wait.unwrap_or(FIRST_PAUSE * (1 << tries)) {
                wait if tries < TRIES && wait <= WAIT_MAX => tokio::time::sleep(wait).await,
                _ => return Err(unreachable(cause)),
            }
        }
        unreachable!("the tries are counted")
    }

    /// The answer, or why the connection broke.
    async fn once(
        &self,
        request: Request<Full<Bytes>>,
    ) -> Outcome<Result<Response<Bytes>, String>> {
        let (head, body) = match self.client.request(request).await {
            Ok(answer) => answer.into_parts(),
            Err(error) => return Ok(Err(first_cause(&error))),
        };
        match Limited::new(body, ANSWER_BYTES_MAX).collect().await {
            Ok(body) => Ok(Ok(Response::from_parts(head, body.to_bytes()))),
            Err(error) if error.is::<LengthLimitError>() => {
                Err(unusable(format!("a response is larger than {} MiB", ANSWER_BYTES_MAX >> 20)))
            }
            Err(error) => Ok(Err(first_cause(&*error))),
        }
    }

    fn absolute(&self, address: &str) -> String {
        // Servers write these as they were meant, and not as addresses have them.
        let address = address.replace('|', "%7C").replace(' ', "%20");
        let path = self.base.match_indices('/').nth(2).map_or(self.base.len(), |(at, _)| at);
        match address.split('?').next().unwrap_or_default() {
            whole if whole.contains("://") => address,
            rooted if rooted.starts_with('/') => format!("{}{address}", &self.base[..path]),
            _ => format!("{}/{address}", self.base),
        }
    }

    /// An address to which health data may go.
    fn safe(&self, address: &str) -> Outcome<Uri> {
        let uri = address
            .parse::<Uri>()
            .ok()
            .filter(|it| it.authority().is_some_and(|it| !it.as_str().contains('@')));
        let uri = uri.ok_or_else(|| unusable("the URL is invalid, or contains a password"))?;
        let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let is_here =
            host == "localhost" || host.parse().is_ok_and(|it: std::net::IpAddr| it.is_loopback());
        match uri.scheme_str() {
            Some("https") => Ok(uri),
            Some("http") if is_here || self.allows_http => Ok(uri),
            _ => Err(unusable("the URL does not use TLS")
                .hint("use https://, or --allow-http on a network that you trust")),
        }
    }
}

/// A GET of FHIR as JSON.
pub(super) fn get() -> Builder {
    Request::get("/").header(header::ACCEPT, "application/fhir+json")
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

fn origin(uri: &Uri) -> (Option<&str>, Option<String>, u16) {
    let usual = if uri.scheme_str() == Some("https") { 443 } else { 80 };
    (uri.scheme_str(), uri.host().map(str::to_lowercase), uri.port_u16().unwrap_or(usual))
}

fn first_cause(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(Some(error), |it| it.source()).last().unwrap_or(error).to_string()
}

fn tls(access: &Access) -> Outcome<rustls::ClientConfig> {
    let pem = match &access.ca {
        Some(file) => std::fs::read(file).map_err(|error| Failure::file(file, &error))?,
        None => std::fs::read(SYSTEM_ROOTS).unwrap_or_default(),
    };
    let mut roots = rustls::RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::pem_slice_iter(&pem).flatten());
    if let Some(file) = access.ca.as_ref().filter(|_| roots.is_empty()) {
        return Err(Failure::new(Code::Certificate, "this file contains no PEM certificate")
            .at(file.display()));
    }
    let builder = rustls::ClientConfig::builder_with_provider(Arc::new(
        rustls::crypto::aws_lc_rs::default_provider(),
    ));
    let builder =
        builder.with_safe_default_protocol_versions().expect("the provider has the usual versions");
    Ok(builder.with_root_certificates(roots).with_no_client_auth())
}
