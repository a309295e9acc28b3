//! One request to an address that an operator has named: the hook for codes, or a portal that is verified.

use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

use carecord_proto::outside::{Class, OutsideFailure};
use reqwest::redirect::{Action, Attempt, Policy};
use reqwest::{Certificate, Client, header};

/// How long a connection, or the next bytes of a response, may take.
const PATIENCE: Duration = Duration::from_secs(5);
/// How long a provider may take to confirm a message. Providers' own clients wait as long.
const POST_PATIENCE: Duration = Duration::from_secs(30);
const REQUEST_TIME_MAX: Duration = Duration::from_secs(60);
/// The limit applies after decompression.
const ANSWER_BYTES_MAX: usize = 4 << 20;
const REDIRECTS_MAX: usize = 5;

/// An `http` or `https` address.
#[derive(Debug)]
pub struct Url(reqwest::Url);

/// The headers and body of a POST request.
pub(crate) struct Post {
    pub(crate) headers: header::HeaderMap,
    pub(crate) body: String,
}

/// A response with any status.
pub(crate) struct Response {
    pub(crate) status: u16,
    pub(crate) body: Vec<u8>,
}

impl Response {
    /// `None` for a success.
    pub(crate) fn failure(&self) -> Option<OutsideFailure> {
        (!(200..300).contains(&self.status)).then(|| OutsideFailure::of_status(self.status))
    }
}

impl Url {
    /// Reads one.
    pub fn parse(text: &str) -> io::Result<Self> {
        let url =
            reqwest::Url::parse(text).ok().filter(|it| matches!(it.scheme(), "http" | "https"));
        url.map(Self).ok_or_else(|| io::Error::other("an address begins with http:// or https://"))
    }

    /// The body of a success: of a GET, or of a POST of `json`. Servers show a certificate of `ca`, or of one of the system's.
    ///
    /// The call blocks. It follows redirects within the origin, and uses the proxy that the environment names.
    pub fn ask(&self, ca: Option<&Path>, json: Option<&str>) -> io::Result<Vec<u8>> {
        let kind = (header::CONTENT_TYPE, header::HeaderValue::from_static("application/json"));
        let headers = header::HeaderMap::from_iter([kind]);
        let post = json.map(|json| Post { headers, body: json.to_owned() });
        let response = self.send(ca, post).map_err(io::Error::other)?;
        match response.failure() {
            Some(failure) => Err(io::Error::other(failure)),
            None => Ok(response.body),
        }
    }

    /// Whether it has a user or a password, which are sent as HTTP Basic authentication.
    pub(crate) fn has_credentials(&self) -> bool {
        !self.0.username().is_empty() || self.0.password().is_some()
    }

    /// Whether a request is encrypted, or stays on this machine.
    pub(crate) fn is_confidential(&self) -> bool {
        self.0.scheme() == "https" || self.is_loopback()
    }

    /// Like [`Self::ask`], with any headers and body. A response with an error status is returned too.
    pub(crate) fn send(
        &self,
        ca: Option<&Path>,
        post: Option<Post>,
    ) -> Result<Response, OutsideFailure> {
        // The caller's thread may belong to a runtime, and such a thread cannot run a second one.
        let not_sent = |error: io::Error| Class::Temporary.because(error);
        std::thread::scope(|scope| {
            let asking = std::thread::Builder::new().spawn_scoped(scope, || {
                let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
                runtime.map_err(not_sent)?.block_on(self.exchange(ca, post))
            });
            asking
                .map_err(not_sent)?
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    }

    async fn exchange(
        &self,
        ca: Option<&Path>,
        post: Option<Post>,
    ) -> Result<Response, OutsideFailure> {
        let client = self.client(ca, post.is_some()).map_err(|it| Class::Permanent.because(it))?;
        let url = self.0.clone();
        let request = match post {
            Some(Post { headers, body }) => client.post(url).headers(headers).body(body),
            None => client.get(url),
        };
        let answer = request.send().await.map_err(unanswered)?;
        let status = answer.status();
        let body = match read_body(answer).await {
            // The status alone shows that the request failed.
            Err(_) if !status.is_success() => Vec::new(),
            read => read?,
        };
        Ok(Response { status: status.as_u16(), body })
    }

    fn client(&self, ca: Option<&Path>, is_post: bool) -> io::Result<Client> {
        let builder = || {
            let builder = Client::builder()
                .redirect(Policy::custom(move |attempt| redirect(attempt, is_post)))
                .connect_timeout(PATIENCE)
                .read_timeout(if is_post { POST_PATIENCE } else { PATIENCE })
                .timeout(REQUEST_TIME_MAX);
            if self.is_loopback() { builder.no_proxy() } else { builder }
        };
        let is_tls = self.0.scheme() == "https";
        let roots = ca.filter(|_| is_tls).map(certificates).transpose()?.unwrap_or_default();
        // The build with the system's roots fails on a machine that has no trust store.
        match is_tls.then(|| builder().tls_certs_merge(roots.clone()).build()) {
            Some(Ok(client)) => Ok(client),
            _ => builder().tls_certs_only(roots).build().map_err(first_cause),
        }
    }

    fn is_loopback(&self) -> bool {
        let host = self.0.host_str().unwrap_or_default().trim_matches(['[', ']']);
        host == "localhost" || host.parse().is_ok_and(|it: IpAddr| it.to_canonical().is_loopback())
    }
}

async fn read_body(mut answer: reqwest::Response) -> Result<Vec<u8>, OutsideFailure> {
    let mut body = Vec::new();
    while let Some(chunk) = answer.chunk().await.map_err(unanswered)? {
        if body.len() + chunk.len() > ANSWER_BYTES_MAX {
            let limit = ANSWER_BYTES_MAX >> 20;
            return Err(Class::Unknown.because(format!("its response is larger than {limit} MiB")));
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

/// A one-time code must not reach another origin. After a 301, 302 or 303 a POST would arrive without its body.
fn redirect(attempt: Attempt<'_>, is_post: bool) -> Action {
    let is_same_origin = attempt.previous().iter().all(|it| it.origin() == attempt.url().origin());
    let keeps_body = !is_post || matches!(attempt.status().as_u16(), 307 | 308);
    match is_same_origin && keeps_body && attempt.previous().len() <= REDIRECTS_MAX {
        true => attempt.follow(),
        false => attempt.stop(),
    }
}

pub(crate) fn certificates(file: &Path) -> io::Result<Vec<Certificate>> {
    let found = Certificate::from_pem_bundle(&carecord_client::state::read_at_most(
        file,
        ANSWER_BYTES_MAX as u64,
    )?)
    .ok()
    .filter(|it| !it.is_empty());
    found.ok_or_else(|| io::Error::other(format!("{} has no PEM certificate", file.display())))
}

/// Once there is a connection, the server may have received the request.
fn unanswered(error: reqwest::Error) -> OutsideFailure {
    let class = if error.is_connect() { Class::Temporary } else { Class::Unknown };
    class.because(first_cause(error))
}

/// Without the URL, which may hold the hook's key.
fn first_cause(error: reqwest::Error) -> io::Error {
    let error: &(dyn std::error::Error + 'static) = &error.without_url();
    let first = std::iter::successors(Some(error), |it| it.source()).last().unwrap_or(error);
    io::Error::other(first.to_string())
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use axum::Router;
    use axum::http::StatusCode;
    use axum::routing::any;

    use super::*;

    async fn serve(routes: Router) -> String {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let origin = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(axum::serve(listener, routes).into_future());
        origin
    }

    fn moved(routes: Router, path: &str, status: StatusCode, to: &str) -> Router {
        let headers = [(header::LOCATION, to.to_owned())];
        routes.route(path, any(move || std::future::ready((status, headers.clone()))))
    }

    fn packed(size: usize) -> ([(header::HeaderName, &'static str); 1], Vec<u8>) {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(&vec![b'a'; size]).unwrap();
        ([(header::CONTENT_ENCODING, "gzip")], encoder.finish().unwrap())
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_code_arrives_whole_at_its_origin_or_the_request_fails() {
        let echo = || Router::new().route("/echo", any(|body: String| async { body }));
        let other = format!("{}/echo", serve(echo()).await);
        let routes = moved(echo(), "/kept", StatusCode::TEMPORARY_REDIRECT, "/echo");
        let routes = moved(routes, "/found", StatusCode::FOUND, "/echo");
        let origin = serve(moved(routes, "/away", StatusCode::TEMPORARY_REDIRECT, &other)).await;
        let ask = |path: &str, json| {
            let answer = Url::parse(&format!("{origin}{path}")).unwrap().ask(None, json);
            answer.map_or_else(|it| it.to_string(), |it| String::from_utf8(it).unwrap())
        };
        assert_eq!(ask("/kept", Some("{}")), "{}");
        assert_eq!(ask("/found", None), "");
        assert_eq!(ask("/found", Some("{}")), "it answers with status 302");
        assert_eq!(ask("/away", Some("{}")), "it answers with status 307");
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn gzip_is_unpacked_up_to_the_limit() {
        let routes = Router::new()
            .route("/small", any(|| async { packed(3) }))
            .route("/large", any(|| async { packed(ANSWER_BYTES_MAX + 1) }));
        let origin = serve(routes).await;
        let ask = |path: &str| Url::parse(&format!("{origin}{path}")).unwrap().ask(None, None);
        assert_eq!(ask("/small").unwrap(), b"aaa");
        assert!(ask("/large").unwrap_err().to_string().contains("larger than 4 MiB"));
    }
}
