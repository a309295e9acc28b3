//! One request of HTTP/1.0 to an address that an operator has named: the hook for codes, or a portal that is verified.

use std::io::{self, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::path::Path;
use std::time::Duration;

use axum::http::Uri;
use carecord_comm::HttpsClient;

const PATIENCE: Duration = Duration::from_secs(5);
const ANSWER_BYTES_MAX: u64 = 4 << 20;
const SYSTEM_ROOTS: &str = "/etc/ssl/certs/ca-certificates.crt";

/// An `http` or `https` address.
#[derive(Debug)]
pub struct Url(Uri);

impl Url {
    /// Reads one.
    pub fn parse(text: &str) -> io::Result<Self> {
        let uri = text
            .parse::<Uri>()
            .ok()
            .filter(|uri| matches!(uri.scheme_str(), Some("http" | "https")));
        uri.map(Self).ok_or_else(|| io::Error::other("an address begins with http:// or https://"))
    }

    /// The body of a success: of a GET, or of a POST of `json`. Servers show a certificate of `ca`, or of one of the system's.
    pub fn ask(&self, ca: Option<&Path>, json: Option<&str>) -> io::Result<Vec<u8>> {
        let (host, is_tls) =
            (self.0.host().unwrap_or_default(), self.0.scheme_str() == Some("https"));
        let (host, port) = (
            host.trim_matches(['[', ']']),
            self.0.port_u16().unwrap_or(if is_tls { 443 } else { 80 }),
        );
        let mut reached = Err(io::ErrorKind::AddrNotAvailable.into());
        for address in (host, port).to_socket_addrs()? {
            reached =
                reached.or_else(|_: io::Error| TcpStream::connect_timeout(&address, PATIENCE));
        }
        let stream = reached?;
        stream.set_read_timeout(Some(PATIENCE))?;
        stream.set_write_timeout(Some(PATIENCE))?;
        if !is_tls {
            return exchange(stream, &self.request(json));
        }
        let roots = [std::fs::read(ca.unwrap_or_else(|| Path::new(SYSTEM_ROOTS)))?];
        let client = HttpsClient::new(&roots, None).map_err(io::Error::other)?;
        exchange(client.connect(stream, host)?, &self.request(json))
    }

    fn request(&self, json: Option<&str>) -> String {
        let path = self.0.path_and_query().map_or("/", |it| it.as_str());
        let head = format!(
            "{path} HTTP/1.0\r\nHost: {}\r\n",
            self.0.authority().map_or("", |it| it.as_str())
        );
        match json {
            None => format!("GET {head}\r\n"),
            Some(json) => format!(
                "POST {head}Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{json}",
                json.len()
            ),
        }
    }
}

fn exchange(mut stream: impl Read + Write, request: &str) -> io::Result<Vec<u8>> {
    stream.write_all(request.as_bytes())?;
    let mut answer = Vec::new();
    match stream.take(ANSWER_BYTES_MAX).read_to_end(&mut answer) {
        // Many servers end TLS without a word.
        Err(error) if error.kind() != io::ErrorKind::UnexpectedEof => return Err(error),
        _ => {}
    }
    let body =
        answer.windows(4).position(|it| it == b"\r\n\r\n").map(|at| answer.split_off(at + 4));
    match (String::from_utf8_lossy(&answer).split(' ').nth(1), body) {
        (Some(status), Some(body)) if status.starts_with('2') => Ok(body),
        (Some(status), Some(_)) => {
            Err(io::Error::other(format!("it answers with status {status:.3}")))
        }
        _ => Err(io::Error::other("it answers no HTTP")),
    }
}
