//! The files that Fabric's test network has when it is started with CAs instead of `cryptogen`.

use std::path::{Path, PathBuf};

use carecord_ca::client::{MspNames, write_msp};
use serde_json::json;

use crate::admin::ca_client;
use crate::admin::ca_client::failure as ca_failure;
use crate::admin::trusted_roots::ROOT_LINK;
use crate::base::connection_profile;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, NetworkFile, replace_file};

/// The MSP directory of the CA's administrator, relative to the organisation's directory.
const ADMIN_MSP: &str = "ca-admin/msp";

/// Adds that variant's file names. They are symbolic links, so they follow renewals and root rotations.
pub(crate) fn link_files(dir: &NetworkDir, file: &NetworkFile) -> Outcome<()> {
    for own in &file.organisations {
        let mut name = connection_profile::label(file, own).to_owned();
        if let Some(initial) = name.get_mut(..1) {
            initial.make_ascii_lowercase();
        }
        let server = dir.organizations().join("fabric-ca").join(name);
        link(&server.join("ca-cert.pem"), &own.tls_ca_file)?;
        link(&server.join("tls-cert.pem"), &own.tls_ca_file)?;
        link(&own.msp_dir.join(ROOT_LINK), &own.tls_ca_file)?;
        // Tutorials copy this file to MSP directories in which the root has another file name.
        crate::admin::trusted_roots::unpin_roles(&own.msp_dir.join("config.yaml"))?;
    }
    let certificates = file.users.iter().map(|user| &user.certificate_file);
    certificates
        .filter(|it| it.exists())
        .try_for_each(|it| link(&it.with_file_name("cert.pem"), it))
}

/// Makes each organisation's directory a home of `fabric-ca-client`, in which the registrar is enrolled. The CAs must be running.
pub(crate) fn enrol_admins(file: &NetworkFile) -> Outcome<()> {
    for ca in file.nodes_of("ca") {
        let msp_dir = &file.organisation(&ca.organisation)?.msp_dir;
        let enrolled = ca_client::enrol_registrar(ca)?;
        let names = MspNames { ca: ca.name.clone(), tls: false };
        write_msp(&msp_dir.with_file_name(ADMIN_MSP), &enrolled, &names).map_err(ca_failure)?;
        let config = json!({
            "url": format!("https://{}", ca.address),
            "mspdir": ADMIN_MSP,
            "tls": {"certfiles": [ca.tls_ca_file]},
        });
        let path = msp_dir.with_file_name("fabric-ca-client-config.yaml");
        replace_file(&path, connection_profile::yaml(&config).as_bytes())?;
    }
    Ok(())
}

/// Creates a link, unless `path` exists. It is relative, so it also works where the tree is mounted in a container.
fn link(path: &Path, target: &Path) -> Outcome<()> {
    let Some(parent) = path.parent().filter(|_| path.symlink_metadata().is_err()) else {
        return Ok(());
    };
    let shared = parent.iter().zip(target).take_while(|(one, other)| one == other).count();
    let mut relative = PathBuf::from_iter(parent.iter().skip(shared).map(|_| ".."));
    relative.extend(target.iter().skip(shared));
    carecord_files::create_directory(parent)
        .and_then(|()| std::os::unix::fs::symlink(relative, path))
        .and_then(|()| carecord_files::sync_directory(parent))
        .map_err(|error| Failure::file(path, &error))
}
