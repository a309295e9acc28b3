//! `carecord identity revoke`.

mod portal;

use std::path::PathBuf;

use carecord_ca::client::CertificateName;
use clap::Args;
use serde_json::json;

use super::at_ca::AtCa;
use crate::admin::ca_client::said;
use crate::codes::Code;
use crate::consortium::portals::PortalAccount;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::{NetworkDir, replace_file};

#[derive(Debug, Args)]
pub(in crate::cli) struct Revoke {
    #[command(flatten)]
    at: AtCa,
    /// Enrolment id whose certificates are all revoked, so that it cannot enrol again. Or the id or staff name of a
    /// portal account, which needs no --ca.
    id: Option<String>,
    /// Serial number of a single certificate to revoke, in hexadecimal.
    #[arg(long, requires = "aki", conflicts_with = "id")]
    serial: Option<String>,
    /// Authority key identifier of that certificate, in hexadecimal.
    #[arg(long, requires = "serial")]
    aki: Option<String>,
    /// Revocation reason from RFC 5280, such as keycompromise.
    #[arg(long, default_value = "unspecified")]
    reason: String,
    /// File to write the new CRL to.
    #[arg(long, value_name = "FILE")]
    crl: Option<PathBuf>,
    /// Keep a portal account open, and revoke only the certificates of the devices that its user has signed out as lost.
    #[arg(long, requires = "id", conflicts_with = "serial")]
    lost_devices: bool,
}

// === impl Revoke ===

impl Revoke {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        self.revoke(output).await?;
        if self.id.is_some() && self.at.url.is_none() && !self.lost_devices {
            crate::host::catch_up::warn_of_unknown_certificates(&self.at.folder.dir, output);
        }
        Ok(())
    }

    async fn revoke(&self, output: Output) -> Outcome<()> {
        let Some(account) = self.portal_account()? else {
            if self.lost_devices {
                return Err(Failure::new(Code::Argument, "no portal account has this id or name")
                    .hint("--lost-devices is only for users who signed up at a portal"));
            }
            return self.at_ca(output);
        };
        let session = Session::open(&self.at.folder.dir)?;
        portal::revoke(&session, &account, self.lost_devices, self.crl.as_deref(), output).await
    }

    /// The account at a portal of the network directory, if the arguments name one.
    fn portal_account(&self) -> Outcome<Option<PortalAccount>> {
        if self.at.url.is_some() {
            return Ok(None);
        }
        let (dir, organisation) = (NetworkDir::new(&self.at.folder.dir)?, self.at.ca.as_deref());
        match (&self.id, &self.serial) {
            (Some(id), _) => PortalAccount::named(&dir, organisation, id),
            (None, Some(serial)) => PortalAccount::with_serial(&dir, organisation, serial),
            (None, None) => Ok(None),
        }
    }

    fn at_ca(&self, output: Output) -> Outcome<()> {
        let (client, registrar) = (self.at.client()?, self.at.registrar()?);
        let wanted = self.crl.is_some();
        let done = match (&self.id, &self.serial, &self.aki) {
            (Some(id), ..) => client.revoke_identity(&registrar, id, &self.reason, wanted),
            (None, Some(serial), Some(aki)) => {
                let name = CertificateName { serial: serial.clone(), aki: aki.clone() };
                client.revoke_certificate(&registrar, &name, &self.reason, wanted)
            }
            _ => {
                return Err(Failure::new(Code::Argument, "no identity or certificate is named")
                    .hint("name an enrolment id, or a certificate with --serial and --aki"));
            }
        };
        let done = done.map_err(said)?;
        if let (Some(path), Some(list)) = (&self.crl, done.crl_pem().map_err(said)?) {
            replace_file(path, list.as_bytes())?;
        }
        let certificates = done.certificates.unwrap_or_default();
        let value = json!({
            "schema": "carecord.revocation/v1", "certificates": certificates, "crl_file": self.crl,
        });
        output.result(&value, || {
            let count = certificates.len();
            let list = match &self.crl {
                Some(path) => format!("; the new list is in {}", path.display()),
                None => String::new(),
            };
            format!("{count} certificates are revoked{list}\na channel refuses them once its configuration has the list")
        });
        Ok(())
    }
}
