//! A host as the file names it: `NAME`, or `NAME:FIRST_PORT`.

use std::fmt;
use std::str::FromStr;

use serde::Deserialize;

use crate::consortium::founding::{check_host, is_loopback};
use crate::host::bringup::host::{FIRST_PORT, PORTS};

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Host {
    pub(crate) name: String,
    pub(crate) first_port: u16,
}

impl Host {
    /// A peer has its host's second port.
    pub(crate) fn of_peer(address: &str) -> Self {
        let (name, port) = address.rsplit_once(':').unwrap_or((address, ""));
        Self {
            name: name.to_owned(),
            first_port: port.parse::<u16>().unwrap_or(0).saturating_sub(1),
        }
    }

    pub(crate) fn peer_address(&self) -> String {
        format!("{}:{}", self.name, self.first_port + 1)
    }

    /// The port after those of the nodes. `consortium apply` listens there while it runs.
    pub(crate) fn exchange_port(&self) -> u16 {
        self.first_port + PORTS
    }

    pub(crate) fn is_loopback(&self) -> bool {
        is_loopback(&self.name)
    }

    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let is_same_machine = self.name.eq_ignore_ascii_case(&other.name)
            || self.is_loopback() && other.is_loopback();
        is_same_machine && self.first_port.abs_diff(other.first_port) <= PORTS
    }
}

impl FromStr for Host {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, port) =
            text.split_once(':').map_or((text, Some(FIRST_PORT)), |it| (it.0, it.1.parse().ok()));
        let port =
            port.filter(|it| (1..=u16::MAX - PORTS).contains(it) && check_host(name, true).is_ok());
        let first_port = port.ok_or_else(|| {
            format!("{text:?} is not a DNS name or IPv4 address, with an optional :FIRST_PORT")
        })?;
        Ok(Self { name: name.to_owned(), first_port })
    }
}

impl TryFrom<String> for Host {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.first_port {
            FIRST_PORT => f.write_str(&self.name),
            port => write!(f, "{}:{port}", self.name),
        }
    }
}
