//! The certificate files of an organisation's nodes and users in a network directory.

use std::path::{Path, PathBuf};

use crate::base::certificates::{self, Certificate};
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkFile, read_credential};

/// One node or user.
pub(crate) struct Leaves {
    pub(crate) name: String,
    pub(crate) msp_dir: PathBuf,
    /// A CA node has none.
    signing: Option<PathBuf>,
    pub(crate) tls: PathBuf,
    /// An orderer's staged TLS certificate.
    next_tls: Option<PathBuf>,
}

impl Leaves {
    pub(crate) fn all(file: &NetworkFile, organisation: &str) -> Outcome<Vec<Self>> {
        let mut all = Vec::new();
        for node in file.nodes.iter().filter(|it| it.organisation == organisation) {
            let config = NodeConfig::load(&node.config_file)?;
            let signing =
                certificates::below(&config.msp_dir.join("signcerts")).unwrap_or_default();
            all.push(Self {
                name: node.name.clone(),
                signing: signing.into_iter().next().map(|(path, _)| path),
                next_tls: Some(config.tls.next().certificate).filter(|it| it.exists()),
                tls: config.tls.certificate,
                msp_dir: config.msp_dir,
            });
        }
        // A user's files may have been moved to their own machine.
        for user in file
            .users
            .iter()
            .filter(|it| it.organisation == organisation && it.certificate_file.exists())
        {
            let Some(msp_dir) = user.certificate_file.ancestors().nth(2) else { continue };
            all.push(Self {
                name: file.full_name(user),
                msp_dir: msp_dir.to_owned(),
                signing: Some(user.certificate_file.clone()),
                tls: user.tls_certificate_file.clone(),
                next_tls: None,
            });
        }
        Ok(all)
    }

    pub(crate) fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.signing.iter().chain([&self.tls]).chain(&self.next_tls)
    }
}

/// The first certificate in a file.
pub(crate) fn read(path: &Path) -> Outcome<Certificate> {
    Certificate::of_pem(&read_credential(path)?).into_iter().next().ok_or_else(|| {
        Failure::new(Code::Certificate, "there is no certificate in this file").at(path.display())
    })
}
