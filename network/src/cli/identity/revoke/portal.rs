//! `carecord identity revoke` for somebody who signed up at a portal.

use std::cell::RefCell;
use std::path::Path;

use bytes::Bytes;
use serde_json::json;

use crate::admin::configuring;
use crate::clock::now_unix_s;
use crate::consortium::portals::PortalAccount;
use crate::consortium::renewal;
use crate::consortium::renewal::{InForce, put_in_force};
use crate::error::Outcome;
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::replace_file;

/// Closes the account, then lists its certificates in every channel of its organisation. It can be repeated.
///
/// With `only_lost_devices`, the account stays open and keeps its current certificate.
pub(super) async fn revoke(
    session: &Session,
    account: &PortalAccount,
    only_lost_devices: bool,
    crl_file: Option<&Path>,
    output: Output,
) -> Outcome<()> {
    let organisation = account.organisation();
    let admin = session.file().admin(organisation)?;
    let (_, authority) = renewal::organisation(session, organisation)?;
    // The reason tells a restored portal whether the account is still open.
    let (certificates, reason, state) = match only_lost_devices {
        true => (account.of_lost_devices()?, configuring::SUPERSEDED, "stays open"),
        false => (account.close()?, configuring::UNSPECIFIED, "is closed"),
    };
    let newest = RefCell::new(Bytes::new());
    let mut done = InForce::default();
    // An applicant whom nobody has admitted has no certificate.
    if !certificates.is_empty() {
        let updating = put_in_force(session, admin, &[], |root| {
            let before = configuring::lists(root, organisation)?;
            let list = configuring::revocation_list_with_reason(
                &authority,
                (certificates.as_slice(), reason),
                &before,
                now_unix_s(),
            );
            let list = Bytes::from(list?);
            newest.replace(list.clone());
            Ok(list)
        });
        done = Box::pin(updating).await.map_err(|failure| {
            failure.hint(format!("the portal account {state}, but a channel may still accept its certificate; repeat the command"))
        })?;
    }
    let channels = &done.channels;
    let crl_file = crl_file.filter(|_| !channels.is_empty());
    crl_file.map(|path| replace_file(path, &newest.borrow())).transpose()?;
    let value = json!({
        "schema": "carecord.revocation/v1",
        "certificates": Vec::from_iter(certificates.iter().map(|it| json!({"Serial": it.serial}))),
        "crl_file": crl_file,
        "portal": organisation,
        "channels": Vec::from_iter(channels.iter().map(|(channel, block)| json!({"channel": channel, "block": block}))),
        "stopped_nodes": done.stopped_nodes,
    });
    output.result(&value, || {
        let rows = channels.iter().map(|(channel, block)| [channel.clone(), block.to_string()]);
        format!(
            "the account at the portal of {organisation} {state}; certificates revoked: {}\n{}",
            certificates.len(),
            table(["CHANNEL", "IN FORCE FROM BLOCK"], rows)
        )
    });
    done.warn_of_stopped_nodes(output);
    Ok(())
}
