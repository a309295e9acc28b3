//! Who issues a node's new certificates: the organisation's CA, so that they stand in its log, or whoever has its keys.

use carecord_ca::client::{Credential, read_msp};
use carecord_ca::layout::{MemberFolder, OrganisationFolder};
use carecord_ca::{Issued, NodeRole, Validity};
use carecord_msp::SigningIdentity;
use carecord_msp::keystore::pkcs11::Token;

use super::at_ca::{self, Asked};
use super::{ORDERER, failed, folder_of, hosts, organisation};
use crate::base::certificates::Certificate;
use crate::base::hsm;
use crate::clock::now_unix_s;
use crate::error::Outcome;
use crate::session::Session;
use crate::state::NodeEntry;

/// Who issued.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Issuer {
    /// The CA's process, in whose log the certificates stand.
    Ca,
    /// This command, with the CA's keys.
    Keys,
}

/// New certificates of a node or person.
pub(super) struct New {
    pub(super) signing: Issued,
    pub(super) tls: Issued,
    pub(super) from: Issuer,
}

// === impl Issuer ===

impl Issuer {
    /// What is told of a node that has new certificates.
    pub fn said(self) -> &'static str {
        match self {
            Self::Ca => "new certificates of its CA are in force",
            Self::Keys => "new certificates are in force",
        }
    }
}

/// New certificates for a node, and where they belong.
pub(super) async fn of(
    session: &Session,
    node: &NodeEntry,
    days: Option<u32>,
) -> Outcome<(MemberFolder, New)> {
    let folder = folder_of(session, &node.organisation)?;
    let member = folder.node(&node.name).map_err(failed)?;
    let hosts = hosts(node)?;
    let Some(ca) = at_ca::required(session, &node.organisation)? else {
        return with_keys(session, node, &hosts, days.unwrap_or(crate::base::certificates::DAYS));
    };
    at_ca::refuse_days(&ca, &node.name, days)?;
    let token = token_for(&folder, &member)?;
    let asked = Asked {
        id: member.full_name().to_owned(),
        kind: role_of(node).ou().to_owned(),
        attributes: Vec::new(),
        current: read_msp(&member.msp()).ok().filter(|pair| is_own(pair, &member)),
        hosts,
        keep_key: false,
        token_key: token.map(|it| hsm::generate(&it, member.full_name())).transpose()?,
        tls_key: None,
    };
    let (signing, tls) = at_ca::apart(move || asked.both(&ca)).await?;
    Ok((member, New { signing, tls, from: Issuer::Ca }))
}

/// Whether a node's files hold a whole pair of its own: by anybody else's the CA would renew that one's.
fn is_own(pair: &Credential, member: &MemberFolder) -> bool {
    let (certificate, key) = (pair.certificate_pem.as_bytes(), pair.key_pem.as_bytes());
    SigningIdentity::from_pem("", certificate, key).is_ok()
        && Certificate::of_pem(certificate)
            .first()
            .is_some_and(|it| it.common_name == member.full_name())
}

/// A node's new key is generated in the token of its current key, or else in that of its CA.
fn token_for(folder: &OrganisationFolder, member: &MemberFolder) -> Outcome<Option<Token>> {
    let [ca, _] = folder.root_keys();
    let uri = hsm::uri_in(&member.key()).or_else(|| hsm::uri_in(&ca.active));
    hsm::token_for(uri.as_deref().as_slice())
}

fn role_of(node: &NodeEntry) -> NodeRole {
    if node.role == ORDERER { NodeRole::Orderer } else { NodeRole::Peer }
}

fn with_keys(
    session: &Session,
    node: &NodeEntry,
    hosts: &[String],
    days: u32,
) -> Outcome<(MemberFolder, New)> {
    let (folder, authority) = organisation(session, &node.organisation)?;
    let member = folder.node(&node.name).map_err(failed)?;
    let validity = Validity::days_from(now_unix_s(), days);
    let token = token_for(&folder, &member)?;
    let signing = authority.node_in(token.as_ref(), member.full_name(), role_of(node), validity);
    let signing = signing.map_err(failed)?;
    let tls = authority.tls(member.full_name(), hosts, validity).map_err(failed)?;
    Ok((member, New { signing, tls, from: Issuer::Keys }))
}
