//! The settings of a service, under the variable names that Fabric's samples use.

use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use tokio::net::TcpListener;

use crate::Error;

const ADDRESS: &str = "CHAINCODE_SERVER_ADDRESS";
const ID: &str = "CHAINCODE_ID";
const ID_ALIAS: &str = "CORE_CHAINCODE_ID_NAME";
const TLS_DISABLED: &str = "CHAINCODE_TLS_DISABLED";
const TLS_CERT: &str = "CHAINCODE_TLS_CERT";
const TLS_KEY: &str = "CHAINCODE_TLS_KEY";
const CLIENT_CA: &str = "CHAINCODE_CLIENT_CA_CERT";
const METRICS_ADDRESS: &str = "CHAINCODE_METRICS_ADDRESS";

/// Returns the value of a variable, if it has one.
type Lookup<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Where a service listens, and as which package.
pub struct Settings {
    pub(crate) address: String,
    pub(crate) package_id: String,
    pub(crate) tls: Option<ServerTls>,
}

impl Settings {
    /// A service at `address` (`host:port`). Without `tls`, arguments and private data travel in plain text.
    pub fn new(address: &str, package_id: &str, tls: Option<ServerTls>) -> Self {
        Self { address: address.to_owned(), package_id: package_id.to_owned(), tls }
    }

    /// Reads `CHAINCODE_SERVER_ADDRESS` and `CHAINCODE_ID`, and the PEM files in `CHAINCODE_TLS_CERT`, `CHAINCODE_TLS_KEY` and,
    /// optionally, `CHAINCODE_CLIENT_CA_CERT`. Plain text needs `CHAINCODE_TLS_DISABLED=true`.
    pub fn from_environment() -> Result<Self, Error> {
        Self::read(&variable)
    }

    fn read(lookup: Lookup<'_>) -> Result<Self, Error> {
        let address = lookup(ADDRESS)
            .ok_or_else(|| wrong(ADDRESS, "set it to the host:port to listen on"))?;
        let package_id = lookup(ID).or_else(|| lookup(ID_ALIAS)).ok_or_else(|| {
            wrong(ID, "set it to the id that `carecord chaincode package` prints")
        })?;
        let has_files = [TLS_CERT, TLS_KEY, CLIENT_CA].iter().any(|name| lookup(name).is_some());
        let tls = match lookup(TLS_DISABLED).as_deref() {
            Some("true") if has_files => {
                return Err(wrong(TLS_DISABLED, "it is true, but TLS files are given as well"));
            }
            Some("true") => None,
            None | Some("false") => Some(tls(lookup)?),
            Some(_) => return Err(wrong(TLS_DISABLED, "it must be true or false")),
        };
        Ok(Self { address, package_id, tls })
    }
}

/// Listens on `CHAINCODE_METRICS_ADDRESS`, if that is set.
pub(crate) async fn metrics_listener() -> Result<Option<TcpListener>, Error> {
    let Some(address) = variable(METRICS_ADDRESS) else { return Ok(None) };
    match TcpListener::bind(&address).await {
        Ok(listener) => Ok(Some(listener)),
        Err(error) => Err(wrong(METRICS_ADDRESS, format!("cannot listen on {address}: {error}"))),
    }
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

fn tls(lookup: Lookup<'_>) -> Result<ServerTls, Error> {
    let required = |variable: &'static str| {
        let hint = format!("set it to a PEM file, or set {TLS_DISABLED}=true for plain text");
        file(lookup, variable)?.ok_or_else(|| wrong(variable, hint))
    };
    let identity = TlsIdentity::from_pem(&required(TLS_CERT)?, &required(TLS_KEY)?)
        .map_err(|error| wrong(TLS_CERT, format!("it cannot be used with {TLS_KEY}: {error}")))?;
    let roots = file(lookup, CLIENT_CA)?;
    let client_auth = if roots.is_some() { ClientAuth::Require } else { ClientAuth::Off };
    Ok(ServerTls::new(identity, client_auth, roots.as_slice())?)
}

/// The error omits the value, which may be a key that was given in place of a path.
fn file(lookup: Lookup<'_>, variable: &'static str) -> Result<Option<Vec<u8>>, Error> {
    let read = lookup(variable).map(std::fs::read).transpose();
    read.map_err(|error| wrong(variable, format!("the file cannot be read: {error}")))
}

fn wrong(variable: &'static str, problem: impl Into<String>) -> Error {
    Error::Setting { variable, problem: problem.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The variable that is reported as wrong, if any.
    fn blamed(more: &[(&str, &str)]) -> Option<&'static str> {
        let all = [&[(ADDRESS, "127.0.0.1:0"), (ID_ALIAS, "a:1")][..], more].concat();
        match Settings::read(&|name| all.iter().find(|it| it.0 == name).map(|it| it.1.to_owned())) {
            Ok(_) => None,
            Err(Error::Setting { variable, .. }) => Some(variable),
            Err(other) => panic!("{other}"),
        }
    }

    #[test]
    fn plain_text_is_served_only_on_an_unambiguous_request() {
        assert_eq!(blamed(&[(TLS_DISABLED, "true")]), None);
        assert_eq!(blamed(&[]), Some(TLS_CERT));
        assert_eq!(blamed(&[(TLS_CERT, "missing.pem")]), Some(TLS_CERT));
        assert_eq!(blamed(&[(TLS_DISABLED, "no")]), Some(TLS_DISABLED));
        assert_eq!(blamed(&[(TLS_DISABLED, "true"), (CLIENT_CA, "ca.pem")]), Some(TLS_DISABLED));
    }
}
