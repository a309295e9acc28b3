//! An organisation as its card has it, and as a configuration has it: the two are compared.

use std::net::IpAddr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use carecord_channel::Bundle;
use carecord_channel::genesis::OrganizationSpec;
use carecord_msp::keystore;
use carecord_proto::etcdraft::Consenter;
use carecord_proto::hash::sha256;
use carecord_proto::msp::{FabricMspConfig, MspConfig};
use carecord_proto::protos::AnchorPeer;
use prost::Message;
use serde::{Deserialize, Serialize};

use crate::admin::configuring::organisation::APPLICATION;
use crate::admin::configuring::{consenters, port_of};
use crate::base::certificates::Certificate;
use crate::base::{documents, fingerprint_words};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::host::{self, address_of, host_of};
use crate::state::{NetworkFile, OrganisationEntry};

const HOST_BYTES_MAX: usize = 253;
/// Hexadecimal digits of a certificate's hash that a table shows.
const HASH_SHOWN: usize = 16;

/// All that a channel says of a member; nothing in it is secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// Its name in the channel.
    pub name: String,
    /// Its `MspConfig`, base64.
    msp: String,
    /// Where its peers are reached.
    pub peers: Vec<String>,
    /// Its orderer, if it has one.
    pub orderer: Option<Orderer>,
}

/// A member's orderer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Orderer {
    /// Where clients reach it.
    pub address: String,
    /// Where the other orderers do.
    pub cluster_address: String,
    /// Its TLS certificate, PEM.
    certificate: String,
}

/// Fails unless others can call `host`; with `on_one_machine` they are all on this one.
pub fn check_host(host: &str, on_one_machine: bool) -> Outcome<()> {
    let useless =
        |cause: String, hint: &str| Err(Failure::new(Code::UselessAddress, cause).hint(hint));
    let is_label = |label: &str| {
        !label.is_empty() && label.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
    };
    let is_number = |label: &str| label.bytes().all(|it| it.is_ascii_digit());
    match host.parse::<IpAddr>() {
        Ok(address) if address.is_unspecified() || address.is_multicast() => useless(
            format!("others cannot call {host}"),
            "name the host, and leave binding to --listen",
        ),
        _ if is_loopback(host) && !on_one_machine => useless(
            format!("others cannot call {host}: it is their own machine"),
            "name the host as they know it; to try it all on one machine, give --one-machine",
        ),
        Ok(IpAddr::V6(_)) => {
            useless(format!("{host} needs a name"), "give the host a DNS name, and --listen ::")
        }
        Err(_)
            if host.len() > HOST_BYTES_MAX
                || !host.split('.').all(is_label)
                || host.rsplit('.').take(1).all(is_number) =>
        {
            useless(
                format!("{host:?} is not a host name"),
                "write it like ledger.hospital.example, without https:// and without a port; --first-port chooses ports",
            )
        }
        _ => Ok(()),
    }
}

pub(crate) fn is_loopback(host: &str) -> bool {
    let name = host.to_ascii_lowercase();
    name == "localhost"
        || name.ends_with(".localhost")
        || host.parse().is_ok_and(|it: IpAddr| it.is_loopback())
}

impl Member {
    /// The organisation of a host's folder.
    pub(super) fn of_folder(file: &NetworkFile, own: &OrganisationEntry) -> Outcome<Self> {
        let msp = keystore::load_msp_config(&own.msp_dir, &own.msp_id);
        let msp =
            msp.map_err(|error| Failure::new(Code::Certificate, error).at(own.msp_dir.display()))?;
        let orderer = file.nodes_of("orderer").next();
        let orderer = orderer
            .map(|node| consenters::consenter(node).map(|it| Orderer::of(&node.address, &it)));
        Ok(Self {
            name: own.name.clone(),
            msp: documents::encoded(&msp.encode_to_vec()),
            peers: file.nodes_of("peer").map(|node| node.address.clone()).collect(),
            orderer: orderer.transpose()?,
        })
    }

    /// The members of a channel, by their names.
    pub fn all_of(bundle: &Bundle) -> Vec<Self> {
        let groups =
            bundle.config().channel_group.as_ref().and_then(|root| root.groups.get(APPLICATION));
        let orderers = host::orderers(bundle);
        let members = bundle.application().into_iter().flat_map(|it| &it.organizations).map(
            |(name, member)| {
                let msp = groups.and_then(|section| section.groups.get(name)?.values.get("MSP"));
                let orderer = orderers.iter().find(|(of, ..)| of == name);
                Self {
                    name: name.clone(),
                    msp: msp.map(|msp| documents::encoded(&msp.value)).unwrap_or_default(),
                    peers: member
                        .anchor_peers
                        .iter()
                        .map(|it| format!("{}:{}", it.host, it.port))
                        .collect(),
                    orderer: orderer.map(|(_, address, consenter)| Orderer::of(address, consenter)),
                }
            },
        );
        members.collect()
    }

    /// What its certificates are known by.
    pub fn msp_id(&self) -> String {
        self.fabric_msp().name
    }

    /// Its CA's certificate.
    pub(super) fn ca(&self) -> Option<Certificate> {
        Certificate::of_pem(self.fabric_msp().root_certs.first()?).into_iter().next()
    }

    /// The beginning of that certificate's hash.
    pub fn ca_hash(&self) -> String {
        self.ca().map(|ca| ca.fingerprint.chars().take(HASH_SHOWN).collect()).unwrap_or_default()
    }

    /// Everywhere it is called.
    pub fn addresses(&self) -> impl Iterator<Item = &String> {
        self.peers
            .iter()
            .chain(self.orderer.iter().flat_map(|it| [&it.address, &it.cluster_address]))
    }

    /// The name of its host.
    pub fn host(&self) -> &str {
        self.addresses().next().map_or("", |address| host_of(address))
    }

    /// The words of its card.
    pub fn words(&self) -> Outcome<String> {
        fingerprint_words::of(&sha256(
            &[&serde_json::to_vec(self).expect("texts have a JSON form")],
        ))
    }

    /// In words the first thing in which it is not as on `card`.
    pub(super) fn difference(&self, card: &Self) -> Option<String> {
        let orderer = |it: &Self| {
            it.orderer.as_ref().map_or_else(
                || "none".to_owned(),
                |it| format!("{} and {}", it.address, it.cluster_address),
            )
        };
        let parts: [(&str, fn(&Self) -> String); 4] = [
            ("CA", Self::ca_hash),
            ("MSP id", Self::msp_id),
            ("peer address", |it| it.peers.join(", ")),
            ("orderer address", orderer),
        ];
        let name = &self.name;
        let told = parts.iter().find(|(_, part)| part(self) != part(card));
        let told = told.map(|(what, part)| {
            format!("{name}'s {what} is {} here, {} on your card", part(self), part(card))
        });
        (self != card).then(|| {
            told.unwrap_or_else(|| format!("{name}'s certificates are not those of your card"))
        })
    }

    pub(super) fn msp_config(&self) -> MspConfig {
        MspConfig::decode(STANDARD.decode(&self.msp).unwrap_or_default().as_slice())
            .unwrap_or_default()
    }

    /// As one who transacts.
    pub(super) fn transacting(&self) -> Outcome<OrganizationSpec> {
        let anchor = |address: &String| {
            Ok(AnchorPeer { host: host_of(address).to_owned(), port: port_of(address)?.into() })
        };
        let anchors = self.peers.iter().map(anchor).collect::<Outcome<_>>()?;
        OrganizationSpec::application(&self.name, &self.msp_id(), self.msp_config(), anchors)
            .map_err(|error| self.unusable(error))
    }

    /// As one who orders, if it does.
    pub(crate) fn ordering(&self) -> Outcome<Option<(OrganizationSpec, Consenter)>> {
        let Some(Orderer { address, cluster_address, certificate }) = self.orderer.clone() else {
            return Ok(None);
        };
        let spec =
            OrganizationSpec::orderer(&self.name, &self.msp_id(), self.msp_config(), vec![address]);
        let consenter = Consenter {
            host: host_of(&cluster_address).to_owned(),
            port: port_of(&cluster_address)?.into(),
            client_tls_cert: certificate.clone().into(),
            server_tls_cert: certificate.into(),
        };
        Ok(Some((spec.map_err(|error| self.unusable(error))?, consenter)))
    }

    fn fabric_msp(&self) -> FabricMspConfig {
        FabricMspConfig::decode(self.msp_config().config).unwrap_or_default()
    }

    fn unusable(&self, error: carecord_channel::Error) -> Failure {
        Failure::new(Code::Unreadable, error).at(&self.name)
    }
}

impl Orderer {
    pub(crate) fn of(address: &str, consenter: &Consenter) -> Self {
        Self {
            address: address.to_owned(),
            cluster_address: address_of(consenter),
            certificate: String::from_utf8_lossy(&consenter.server_tls_cert).into_owned(),
        }
    }
}
