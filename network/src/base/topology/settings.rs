//! The settings of a topology file that still apply after the network is created.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::Path;

use super::{check, raw};

#[derive(Debug, Default)]
pub(crate) struct Settings {
    /// Whether the network stands in for Fabric's test network.
    pub(crate) test_network: bool,
    /// By the name of the organisation.
    pub(crate) cas: BTreeMap<String, CaSettings>,
    pub(crate) homes: Vec<DeclaredHome>,
}

/// A `channels.homes` section.
#[derive(Debug)]
pub(crate) struct DeclaredHome {
    pub(crate) main: String,
    pub(crate) hospital: String,
    pub(crate) witnesses: Vec<String>,
}

/// An organisation's `ca` section.
#[derive(Debug, Clone, Default)]
pub(crate) struct CaSettings {
    pub(crate) name: Option<String>,
    pub(crate) port: Option<u16>,
    pub(crate) operations_port: Option<u16>,
    pub(crate) affiliations: Vec<String>,
    pub(crate) registrar: Option<String>,
    /// Only on a test network, where it is public.
    pub(crate) registrar_secret: Option<String>,
}

impl Settings {
    /// The defaults, unless `text` is a valid topology.
    pub(crate) fn parse(text: &str) -> Self {
        let checked = raw::parse(text).ok().and_then(|raw| check::check(raw, text).ok());
        checked.map(|(_, settings)| settings).unwrap_or_default()
    }

    /// The defaults for a host directory, which has no topology file.
    pub(crate) fn read(path: &Path) -> Self {
        Self::parse(&crate::state::read_utf8(path).unwrap_or_default())
    }

    /// The ports that are fixed for CAs.
    pub(crate) fn ca_ports(&self) -> Vec<u16> {
        self.cas.values().flat_map(|ca| [ca.port, ca.operations_port]).flatten().collect()
    }
}

/// Whether a test network may listen on `host`.
pub(crate) fn is_loopback(host: &str) -> bool {
    host == "localhost"
        || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok_and(|it| it.is_loopback())
}
