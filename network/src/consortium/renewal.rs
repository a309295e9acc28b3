//! New certificates in place of those that are in force, while the network runs.
//!
//! ```text
//! peer:    signing and TLS files ─▶ it reads them again
//! orderer: signing files ─▶ next TLS pair ─▶ the channels name it instead of the old one ─▶ it becomes the pair in force
//! ```
//!
//! At each step the files and the configuration in force fit together, so a node may start again at any moment, and a run
//! that was cut short is begun anew.
//!
//! Automatic renewal keeps all keys, so it only replaces certificate files: see [`due`].
//!
//! Place in the flow: `carecord cert renew`, and a thread in every node.

mod at_ca;
mod authority;
pub(crate) mod automatic;
mod consenter;
mod crl;
mod files;
mod holder;
mod host;
mod issuers;
mod issuing;
mod leaf;
mod pass;
mod person;
mod replaced;
mod revoked;
pub(crate) mod settings;
mod taken;
#[cfg(test)]
mod tests;

use carecord_ca::Organisation;
use carecord_ca::layout::{MemberFolder, OrganisationFolder};

use crate::admin::ca_client::failure as ca_failure;
use crate::base::certificates::Certificate;
use crate::base::node_config::NodeConfig;
use crate::base::tls_pairs;
use crate::base::topology::OrganisationRole;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup::{load_cas, tls_hosts};
use crate::session::Session;
use crate::state::NodeEntry;

pub use consenter::exchange;
pub(crate) use consenter::{
    administrators as ordering_administrators, healthy as wait_for_orderers,
};
pub(crate) use crl::{InForce, inherit_crls, put_in_force, refresh_crls};
pub use files::signing;
pub use holder::Holder;
pub use host::propose;
pub use issuing::Issuer;
pub use pass::{due, lock};
pub(crate) use pass::{is_on, revocation_lists};
pub use person::user;
pub(crate) use person::{new_key, new_tls, same_key};
pub use replaced::is_replaced;
pub use revoked::{Revoked, revoke};
pub(crate) use revoked::{has_revoked_tls, mark_revoked, revoked_among, unlisted_tls};
pub(crate) use settings::Settings;

pub use crate::base::certificates::DAYS;
pub use crate::base::certificates::renewal_date::renews_at;

const ORDERER: &str = "orderer";
const CA: &str = "ca";

/// What a renewal brought.
#[derive(Debug, Clone, Copy)]
pub struct Renewed {
    /// Last second of the new certificates.
    pub unix_s: i64,
    /// Who issued them.
    pub from: Issuer,
}

/// Gives a node a new signing and a new TLS certificate, of its organisation's CA if that runs, else made with the CA's
/// keys in the folder; a CA gets a TLS certificate only.
pub async fn node(session: &Session, node: &NodeEntry, days: Option<u32>) -> Outcome<Renewed> {
    if node.role == CA {
        return authority::renew(session, node, days).await;
    }
    let orders = session.file().channels.iter().any(|it| it.orderers.contains(&node.name));
    if orders && session.file().is_host() {
        return host::finish(session, node).await;
    }
    if node.role == ORDERER {
        // Before anything is changed: what would be refused after the new signing certificate is refused now.
        consenter::all_vote(session, node).await?;
    }
    let before = taken::counts(node);
    let (member, new) = sign_anew(session, node, days).await?;
    if node.role == ORDERER {
        consenter::renew(session, node, &member, &new.tls).await?;
    } else {
        tls_pairs::put(&member.tls_certificate(), &member.tls_key(), &new.tls)?;
        taken::wait(node, "tls", before.tls).await?;
    }
    let ends = [&new.signing, &new.tls].map(|issued| until(&issued.certificate_pem));
    Ok(Renewed { unix_s: ends.into_iter().min().unwrap_or_default(), from: new.from })
}

/// Has both certificates issued, and puts the one for signing in force.
async fn sign_anew(
    session: &Session,
    node: &NodeEntry,
    days: Option<u32>,
) -> Outcome<(MemberFolder, issuing::New)> {
    let (member, new) = issuing::of(session, node, days).await?;
    let before = taken::counts(node);
    files::signing(&member, &new.signing)?;
    taken::wait(node, "identity", before.identity).await?;
    Ok((member, new))
}

/// The last second of a certificate.
fn until(pem: &str) -> i64 {
    let own = Certificate::of_pem(pem.as_bytes()).into_iter().next();
    own.map(|own| own.not_after_unix_s).unwrap_or_default()
}

/// The folder of an organisation and its CAs, whose keys must be in it.
pub fn organisation(session: &Session, name: &str) -> Outcome<(OrganisationFolder, Organisation)> {
    let folder = folder_of(session, name)?;
    let authority = load_cas(&folder).map_err(|error| match error {
        carecord_ca::Error::File { .. } => Failure::new(Code::Renew, error).at(name).hint(
            "the keys of the organisation's CAs are not in this directory. Enrol again at its CA",
        ),
        other => ca_failure(other),
    })?;
    Ok((folder, authority))
}

/// The folder of an organisation; what lies in it was not looked at.
pub(crate) fn folder_of(session: &Session, name: &str) -> Outcome<OrganisationFolder> {
    let entry = session.file().organisation(name)?;
    let role = match entry.role.as_str() {
        ORDERER => OrganisationRole::Orderer,
        _ => OrganisationRole::Peer,
    };
    let tree = crate::host::bringup::tree_of(role);
    OrganisationFolder::new(&session.dir().organizations(), tree, &entry.domain).map_err(failed)
}

/// What a node's next TLS certificate answers for: the names and addresses of its configuration, and those that were added to
/// the certificate in its file, if that is its own.
fn hosts(node: &NodeEntry) -> Outcome<Vec<String>> {
    let config = NodeConfig::load(&node.config_file)?;
    let present = config.own_hosts().filter(|hosts| hosts.contains(&node.tls_server_name));
    let addresses = node.addresses().filter_map(|address| address.rsplit_once(':'));
    let further = addresses.map(|(host, _)| host.trim_matches(['[', ']']));
    let further = further.chain(present.iter().flatten().map(String::as_str));
    Ok(tls_hosts(&node.tls_server_name, &node.name, further))
}

fn failed(error: carecord_ca::Error) -> Failure {
    if crate::base::hsm::is_cause(&error) {
        return crate::base::hsm::failure(error);
    }
    Failure::new(Code::Renew, error)
}
