//! The membership services of a network as commands use them: where an organisation's is, and its registrar.

use carecord_ca::client::{Client, ClientError, Credential, EnrollOptions, Enrollment, MspNames};
use carecord_ca::client::{read_msp, write_msp};

use crate::base::ca_registrar;
use crate::base::certificates::Certificate;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Exit, Failure, Outcome};
use crate::state::{NetworkFile, NodeEntry, read_credential, read_text};

/// Fabric-CA's number for a proof that does not hold.
const AUTHENTICATION: u64 = 20;

/// The CA that `organisation` runs.
pub fn ca_of<'a>(file: &'a NetworkFile, organisation: &str) -> Outcome<&'a NodeEntry> {
    file.organisation(organisation)?;
    let mut cas = file.all_nodes().filter(|node| node.role == "ca");
    cas.find(|node| node.organisation == organisation).ok_or_else(|| {
        if file.is_host() {
            return Failure::new(Code::NoCa, format!("{organisation} runs no CA on this host"))
                .hint("run the command on that organisation's first host");
        }
        Failure::new(Code::NoCa, format!("organisation {organisation} runs no CA"))
            .hint("`carecord network up --ca` gives every organisation one")
    })
}

/// A client of the CA `node`.
pub fn client(node: &NodeEntry) -> Outcome<Client> {
    let roots = [read_credential(&node.tls_ca_file)?];
    Client::new(node.dialled(), &node.tls_server_name, &roots, None).map_err(said)
}

/// The first registrar of the CA `node`, enrolled when it is first needed and again before its certificate ends.
pub fn registrar(node: &NodeEntry) -> Outcome<Credential> {
    let folder = ca_registrar::msp(node.here()?);
    // Nodes and commands share the directory, whose certificate and key are not replaced in one step.
    let _lock =
        std::fs::File::open(ca_registrar::secret(node)).and_then(|file| file.lock().map(|()| file));
    if let Ok(credential) = read_msp(&folder)
        && let Some(own) = Certificate::of_pem(credential.certificate_pem.as_bytes()).first()
        && (own.not_before_unix_s..crate::base::certificates::renewal_date::renews_at(own))
            .contains(&now_unix_s())
    {
        return Ok(credential);
    }
    let enrolled = enrol_registrar(node)?;
    write_msp(&folder, &enrolled, &MspNames { ca: node.name.clone(), tls: false })
        .map_err(failure)?;
    Ok(enrolled.credential)
}

/// Enrols the bootstrap registrar of a local CA with its secret.
pub(crate) fn enrol_registrar(node: &NodeEntry) -> Outcome<Enrollment> {
    let (id, secret) = (ca_registrar::id(node)?, read_text(&ca_registrar::secret(node))?);
    client(node)?.enroll(&id, secret.trim_end(), &EnrollOptions::default()).map_err(said)
}

/// A refusal or failure of a CA as the user sees it.
pub fn said(error: ClientError) -> Failure {
    match &error {
        ClientError::Unreachable { .. } => Failure::new(Code::CaUnreachable, error)
            .hint("`carecord network status` shows whether the CA is running"),
        ClientError::Answer(_) => Failure::new(Code::CaUnreachable, error).exit(Exit::Failed),
        ClientError::Refused { code: AUTHENTICATION, .. } => Failure::new(Code::CaRefused, error)
            .hint("the id or secret is wrong, the secret is used up, or the certificate is revoked or expired. The CA's log has the reason"),
        ClientError::Refused { code: 71, .. } => Failure::new(Code::CaRefused, error)
            .hint("the registrar may not assign this type, affiliation, attribute or role, or it does not exist. The CA's log has the reason"),
        ClientError::Refused { .. } => Failure::new(Code::CaRefused, error),
        ClientError::Credential(_) => Failure::new(Code::Certificate, error),
    }
}

/// A failure of the service as its operator sees it.
pub(crate) fn failure(error: carecord_ca::Error) -> Failure {
    use carecord_ca::Error;
    match error {
        Error::File { path, source } => Failure::file(&path, &source),
        Error::Store(reason) => Failure::new(Code::CaStore, reason).hint(
            "check whether another process is using it. If it is damaged, restore the CA's data from a backup",
        ),
        _ if crate::base::hsm::is_cause(&error) => crate::base::hsm::failure(error),
        Error::Config { .. } => Failure::new(Code::CaConfig, error),
        Error::Authority { ref reason, .. } if reason.contains("passphrase") => {
            Failure::new(Code::CaPassphrase, error).hint(format!(
                "set {} or passphrase_file to the passphrase that the key was encrypted under",
                carecord_ca::service::PASSPHRASE_VARIABLE
            ))
        }
        other => Failure::new(Code::Authority, other),
    }
}
