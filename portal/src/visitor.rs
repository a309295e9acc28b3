//! Who is at the door, and what every answer tells their browser.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use axum::extract::{FromRequestParts, Request};
use axum::http::request::Parts;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderValue, Method, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use crate::files::policy;
use crate::refusal::{Answer, Refusal};
use crate::{Config, Portal};

const ALWAYS: [(&str, &str); 6] = [
    ("x-content-type-options", "nosniff"),
    ("referrer-policy", "no-referrer"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    ("permissions-policy", "camera=(self), microphone=(), geolocation=()"),
    ("strict-transport-security", "max-age=31536000"),
];

const TO_ANY_SITE: [(&str, &str); 3] = [
    ("access-control-allow-origin", "*"),
    ("access-control-allow-headers", "content-type"),
    ("cross-origin-resource-policy", "cross-origin"),
];

const NOT_LOCAL: Refusal = Refusal::Forbidden("this is for the portal's own machine");

/// Headers by which proxies make themselves known.
const OF_A_PROXY: [&str; 6] =
    ["x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", "forwarded", "via"];

/// Where a request comes from.
pub(crate) struct Visitor {
    /// Of IPv6 the /64 network.
    pub(crate) address: IpAddr,
    /// Whether it is a browser of this machine that has asked for this machine by name. Never behind a proxy.
    pub(crate) is_local: bool,
    /// Whether nothing in the request says otherwise. A proxy that adds no header makes this true for everybody.
    may_be_local: bool,
}

impl FromRequestParts<Arc<Portal>> for Visitor {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, portal: &Arc<Portal>) -> Answer<Self> {
        let peer = parts.extensions.get::<SocketAddr>().ok_or(Refusal::Broken)?;
        Ok(Self::of(peer.ip(), &parts.headers, &portal.config))
    }
}

impl Visitor {
    fn of(peer: IpAddr, headers: &HeaderMap, config: &Config) -> Self {
        let last = |name| headers.get_all(name).iter().next_back().and_then(|it| it.to_str().ok());
        let forwarded = last("x-forwarded-for");
        let named =
            forwarded.filter(|_| config.behind_proxy).and_then(|all| all.rsplit(',').next());
        let address = match named.and_then(forwarded_address).unwrap_or(peer).to_canonical() {
            IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
            address => address,
        };
        let host = last("host").and_then(|host| host.parse::<Authority>().ok());
        let is_named = host.is_some_and(|it| {
            ["localhost", "127.0.0.1", "[::1]", &config.host()].contains(&it.host())
        });
        let may_be_local = (peer.to_canonical().is_loopback() || peer == config.listen.ip())
            && !OF_A_PROXY.iter().any(|name| headers.contains_key(*name))
            && is_named;
        Self { address, is_local: may_be_local && !config.is_proxied(), may_be_local }
    }

    /// For what is protected by nothing else.
    pub(crate) fn local(&self) -> Answer<()> {
        self.is_local.then_some(()).ok_or(NOT_LOCAL)
    }

    /// For a request that also has to carry a secret.
    pub(crate) fn not_remote(&self) -> Answer<()> {
        self.may_be_local.then_some(()).ok_or(NOT_LOCAL)
    }
}

/// Some proxies, such as Azure Application Gateway, add the client's port.
fn forwarded_address(entry: &str) -> Option<IpAddr> {
    let entry = entry.trim();
    let with_port = entry.parse::<SocketAddr>().map(|it| it.ip());
    with_port.or_else(|_| entry.trim_matches(['[', ']']).parse::<IpAddr>()).ok()
}

/// Other sites may link to the portal's own pages, and do nothing else with them.
pub(crate) async fn guard(request: Request, next: Next) -> Response {
    let site = request.headers().get("sec-fetch-site");
    let is_foreign = request.method() == Method::POST && site.is_some_and(|it| it != "same-origin");
    let answer = match is_foreign {
        true => Refusal::Forbidden("the request comes from another site").into_response(),
        false => next.run(request).await,
    };
    guarded(answer, &[])
}

/// Trust lists and shared links are for other people's programs and pages.
pub(crate) async fn welcome(request: Request, next: Next) -> Response {
    let is_preflight = request.method() == Method::OPTIONS;
    guarded(if is_preflight { ().into_response() } else { next.run(request).await }, &TO_ANY_SITE)
}

fn guarded(mut answer: Response, more: &[(&'static str, &'static str)]) -> Response {
    let headers = answer.headers_mut();
    for (name, value) in ALWAYS.iter().chain(more) {
        headers.insert(*name, HeaderValue::from_static(value));
    }
    headers.entry(header::CONTENT_SECURITY_POLICY).or_insert_with(|| policy("none"));
    headers.entry(header::CACHE_CONTROL).or_insert_with(|| HeaderValue::from_static("no-store"));
    answer
}

#[cfg(test)]
mod tests {
    use super::*;

    fn visitor(headers: &[(&'static str, &'static str)], behind_proxy: bool) -> Visitor {
        let named = headers.iter().map(|(name, it)| (name.parse().unwrap(), it.parse().unwrap()));
        let config = Config::new("A", "care", ([127, 0, 0, 1], 80).into());
        let config = Config { behind_proxy, name: Some("portal.example".into()), ..config };
        Visitor::of([127, 0, 0, 1].into(), &named.collect(), &config)
    }

    #[test]
    fn neither_a_proxy_nor_a_foreign_name_that_leads_here_makes_a_visitor_local() {
        assert!(visitor(&[("host", "localhost:80")], false).is_local);
        assert!(visitor(&[("host", "portal.example")], false).is_local);
        assert!(!visitor(&[("host", "portal.example")], true).is_local);
        assert!(!visitor(&[("host", "rebound.example")], false).is_local);
        assert!(
            !visitor(&[("host", "localhost"), ("x-forwarded-for", "192.0.2.1")], false).is_local
        );
    }

    #[test]
    fn behind_a_proxy_that_adds_no_header_nobody_is_local() {
        for host in ["localhost", "127.0.0.1:80", "[::1]"] {
            assert_eq!(visitor(&[("host", host)], true).local(), Err(NOT_LOCAL));
        }
        for name in OF_A_PROXY {
            assert!(!visitor(&[("host", "localhost"), (name, "x")], false).is_local, "{name}");
        }
    }

    #[test]
    fn only_what_the_own_proxy_says_of_an_address_counts() {
        let said = [("x-forwarded-for", "198.51.100.1, 2001:db8::7")];
        assert_eq!(visitor(&said, true).address.to_string(), "2001:db8::");
        assert_eq!(visitor(&said, false).address.to_string(), "127.0.0.1");
    }
}
