//! What a host keeps of a channel's configuration: each block that it has verified, and the members' TLS CAs as files.

use std::path::Path;

use carecord_channel::Bundle;
use prost::Message;

use super::Current;
use crate::error::Outcome;
use crate::state::host::{kept_beside, tls_ca_file};
use crate::state::{alone, replace_file};

/// Keeps `current` beside the first block; the CAs first, so that whoever finds the block finds them.
pub fn keep(genesis_file: &Path, current: &Current) -> Outcome<()> {
    let _alone = alone(genesis_file)?;
    let bundle = &current.bundle;
    let members = bundle.application().into_iter().flat_map(|it| &it.organizations);
    let orderers = bundle.orderer().into_iter().flat_map(|it| &it.organizations);
    let all = members
        .map(|(name, it)| (name, &it.msp_id))
        .chain(orderers.map(|(name, it)| (name, &it.msp_id)));
    for (name, msp_id) in all {
        let (path, cas) = (tls_ca_file(genesis_file, name), tls_cas(bundle, msp_id).join(&b'\n'));
        if std::fs::read(&path).ok().is_none_or(|known| known != cas) {
            replace_file(&path, &cas)?;
        }
    }
    if current.number == 0 {
        return Ok(());
    }
    let path = kept_beside(genesis_file).join(format!("{}.block", current.number));
    replace_file(&path, &current.block.encode_to_vec())
}

/// The TLS CAs of an organisation, PEM.
pub fn tls_cas(bundle: &Bundle, msp_id: &str) -> Vec<Vec<u8>> {
    let Some(msp) = bundle.msps().msp(msp_id) else { return Vec::new() };
    msp.tls_root_certs().iter().chain(msp.tls_intermediate_certs()).map(|it| it.to_vec()).collect()
}
