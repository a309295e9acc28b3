//! Who would be locked out if the old roots were retired now.

use crate::admin::ca_client::{self, said};
use crate::admin::configuring::is_listed;
use crate::admin::trusted_roots::leaves::{self, Leaves};
use crate::admin::trusted_roots::record::Record;
use crate::base::ca_registrar;
use crate::base::certificates::{self, Certificate};
use crate::clock::now_unix_s;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{NetworkFile, NodeEntry, OrganisationEntry};

/// The directory's nodes and users that have an unexpired certificate from an old root, unless they are revoked.
pub(super) async fn local(
    session: &Session,
    organisation: &str,
    record: &Record,
) -> Outcome<Vec<String>> {
    let crls =
        Box::pin(crate::consortium::renewal::revocation_lists(session, organisation)).await?;
    let mut names = Vec::new();
    for holder in Leaves::all(session.file(), organisation)? {
        let certificates =
            holder.files().map(|it| leaves::read(it)).collect::<Outcome<Vec<_>>>()?;
        let is_revoked = certificates.iter().any(|it| crls.iter().any(|crl| is_listed(crl, it)));
        if !is_revoked
            && certificates.iter().any(|it| record.old.issued(it) && it.lasts_s(now_unix_s()) >= 0)
        {
            names.push(holder.name);
        }
    }
    Ok(names)
}

/// The organisation's peers on other hosts that do not answer with a certificate from the new TLS root.
pub(super) async fn peers(
    session: &Session,
    own: &OrganisationEntry,
    record: &Record,
) -> Outcome<Vec<String>> {
    let (file, directory) = (session.file(), own.msp_dir.join("tlscacerts"));
    let roots = certificates::below(&directory).map_err(|it| Failure::file(&directory, &it))?;
    let new_root = roots
        .into_iter()
        .find(|(_, it)| record.new.issued(it))
        .map(|(path, _)| path)
        .unwrap_or_default();
    // A session of its own has no connection that was verified with the old root.
    let (probing, mut addresses) = (Session::of(session.dir().clone(), file.clone()), Vec::new());
    for peer in file.peers().filter(|it| it.organisation == own.name && !it.is_here()) {
        let peer = NodeEntry { tls_ca_file: new_root.clone(), ..peer.clone() };
        if crate::chain::height(&probing, &peer, &file.channel(None)?.name).await.is_err() {
            addresses.push(format!("the peer at {}", peer.address));
        }
    }
    Ok(addresses)
}

/// The CA's identities that have a valid certificate from an old root, and none from a new one.
pub(super) fn enrolled(
    file: &NetworkFile,
    organisation: &str,
    record: &Record,
) -> Outcome<Vec<String>> {
    let Ok(ca) = ca_client::ca_of(file, organisation) else { return Ok(Vec::new()) };
    let (client, registrar) = (ca_client::client(ca)?, ca_client::registrar(ca)?);
    let (own, mut ids) = (ca_registrar::id(ca)?, Vec::new());
    for identity in client.identities(&registrar).map_err(said)? {
        let pems = client.unrevoked_certificates(&registrar, &identity.id).map_err(said)?;
        let mut valid = Certificate::of_pem(pems.join("\n").as_bytes());
        valid.retain(|it| it.lasts_s(now_unix_s()) >= 0);
        if identity.id != own
            && valid.iter().any(|it| record.old.issued(it))
            && !valid.iter().any(|it| record.new.issued(it))
        {
            ids.push(identity.id);
        }
    }
    Ok(ids)
}
