//! A signing certificate and its key exchanged so that neither a crash nor a reader in between finds nothing.

use carecord_ca::Issued;
use carecord_ca::layout::MemberFolder;

use crate::admin::ca_client::failure as ca_failure;
use crate::error::Outcome;

/// Puts a signing certificate and its key in force; at every moment a key is there for the certificate.
pub fn signing(member: &MemberFolder, issued: &Issued) -> Outcome<()> {
    member.replace_identity(issued).map_err(ca_failure)
}
