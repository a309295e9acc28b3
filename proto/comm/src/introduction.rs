//! What a node tells of itself in its answer to a probe: its clock and its version.
//!
//! Place in the flow: members cannot reach each other's operations services, so `carecord network status` asks this way.

use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use tonic::{Status, body::Body, codegen::http, transport::Channel};

use crate::presence::probe;

/// Milliseconds since 1970.
const CLOCK: &str = "carecord-clock";
const VERSION: &str = "carecord-version";
const VERSION_BYTES_MAX: usize = 64;

static OWN_VERSION: OnceLock<http::HeaderValue> = OnceLock::new();

/// What a probe has shown. Nodes of others, and ours of the first release, tell neither clock nor version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Introduction {
    /// There and back, on a connection that stands.
    pub round_trip: Duration,
    /// How far its clock is ahead of ours, in milliseconds.
    pub clock_ahead_ms: Option<i64>,
    /// Its version.
    pub version: Option<String>,
}

impl Introduction {
    /// Lets all servers of this process tell `version` from now on.
    pub fn tell_version(version: &str) {
        if let Ok(version) = version.parse() {
            let _ = OWN_VERSION.set(version);
        }
    }

    /// Asks the node at the other end; it waits for as long as its caller does.
    pub async fn of(connection: Channel) -> Result<Self, tonic::transport::Error> {
        probe(connection.clone()).await?;
        let begun = Instant::now();
        let answer = probe(connection).await?;
        let (round_trip, now) = (begun.elapsed(), SystemTime::now());
        let told = |name| answer.headers().get(name)?.to_str().ok();
        let clock = told(CLOCK).and_then(|clock| clock.parse::<i64>().ok());
        Ok(Self {
            round_trip,
            clock_ahead_ms: clock.map(|clock| clock.saturating_sub(unix_ms(now - round_trip / 2))),
            version: told(VERSION).filter(|it| it.len() <= VERSION_BYTES_MAX).map(str::to_owned),
        })
    }
}

/// The answer to a probe.
pub(crate) fn answer() -> http::Response<Body> {
    let mut answer = Status::unimplemented("").into_http();
    let headers = answer.headers_mut();
    headers.insert(CLOCK, unix_ms(SystemTime::now()).into());
    if let Some(version) = OWN_VERSION.get() {
        headers.insert(VERSION, version.clone());
    }
    answer
}

fn unix_ms(moment: SystemTime) -> i64 {
    let since = moment.duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
}
