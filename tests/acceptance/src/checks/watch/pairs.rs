//! TLS pairs that an operator should not have put into a node's files.

use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::node::config::NodeConfig;
use carecord::state::{NodeEntry, read_text};
use carecord::{pairs, renewal};
use carecord_ca::{Issued, Validity};

use crate::trial::Trial;

const HOUR_S: i64 = 3_600;
const LONG_S: i64 = 100 * 86_400;
/// An organisation of the demonstration network whose nodes get no such pair.
const OTHER: &str = "Research";

#[derive(Clone, Copy, Debug)]
pub(super) enum Pair {
    /// With the node's names, by another member's CA.
    Foreign,
    Nameless,
    /// A good certificate with another one's key.
    Mismatched,
    /// A good one that ends in so many seconds.
    Lasting(i64),
}

impl Pair {
    pub(super) fn put(self, trial: &Trial, node: &NodeEntry) -> Outcome<()> {
        let names = [&node.tls_server_name, &node.name, "127.0.0.1"].map(str::to_owned);
        let issue = |by: &str, hosts: &[String], lasts_s| {
            let now = now_unix_s();
            let validity = Validity { not_before: now - HOUR_S, not_after: now + lasts_s };
            let (_, authority) = renewal::organisation(trial.session(), by)?;
            let issued = authority.tls(&node.tls_server_name, hosts, validity);
            issued.map_err(|error| Failure::new(Code::Short, error))
        };
        let own = |lasts_s| issue(&node.organisation, &names, lasts_s);
        let issued = match self {
            Self::Foreign => issue(OTHER, &names, LONG_S)?,
            Self::Nameless => issue(&node.organisation, &[], LONG_S)?,
            Self::Mismatched => Issued { key_pem: own(LONG_S)?.key_pem, ..own(LONG_S)? },
            Self::Lasting(seconds) => own(seconds)?,
        };
        put(node, &issued)
    }
}

pub(super) fn put(node: &NodeEntry, issued: &Issued) -> Outcome<()> {
    let tls = NodeConfig::load(&node.config_file)?.tls;
    pairs::put(&tls.certificate, &tls.key, issued)
}

/// What the node's files hold.
pub(super) fn of(node: &NodeEntry) -> Outcome<Issued> {
    let tls = NodeConfig::load(&node.config_file)?.tls;
    Ok(Issued {
        certificate_pem: read_text(&tls.certificate)?,
        key_pem: read_text(&tls.key)?.into(),
    })
}
