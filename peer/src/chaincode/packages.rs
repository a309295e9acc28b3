//! Chaincode packages on this peer: what an administrator has installed, whole and unchanged.
//!
//! Place in the flow: `_lifecycle` installs and lists them; an approval names one, and with it which code this peer runs
//! for a definition. A package is a gzipped tar of `metadata.json` and `code.tar.gz`; its id is its label and its hash.
//!
//! | type | `code.tar.gz` holds | runs here |
//! |---|---|---|
//! | `carecord` | `chaincode.json`, which names a chaincode that is built into the peer | yes |
//! | `ccaas` | `connection.json`, the address of a chaincode service | the peer dials it, at the first call |
//! | others | source code | if one of the [`super::builders`] accepts it |

mod archive;
mod content;
mod source;
mod store;
mod template;

pub(crate) use archive::Files;
pub(crate) use content::{Code, Own, released_service};
pub(crate) use source::{MAX_STATEDB_BYTES, STATEDB, unpack};
pub(crate) use store::{Installed, Packages, file_stem};

/// Fails with the reason if a peer with these `chaincode_values` could not load a package of a service or of source code.
pub fn check_package(
    package: &[u8],
    values: &std::collections::BTreeMap<String, serde_json::Value>,
) -> Result<(), String> {
    use content::Refused::{Malformed, Unsupported};
    let own = Own { built_in: Vec::new(), values: values.clone() };
    content::read(package, &own).map(drop).map_err(|(Malformed(why) | Unsupported(why))| why)
}
