//! The files from which nodes and clients take their own organisation's roots.

pub(crate) mod leaves;
pub(crate) mod record;

use std::collections::BTreeSet;
use std::path::Path;

use bytes::Bytes;
use carecord_proto::hash::sha256;

use crate::admin::ca_client::ca_of;
use crate::admin::configuring::msps;
use crate::admin::trusted_roots::leaves::Leaves;
use crate::admin::trusted_roots::record::{Roots, contains};
use crate::base::certificates;
use crate::base::documents::write_changed;
use crate::base::tls_pairs;
use crate::error::{Failure, Outcome};
use crate::state::{
    NetworkFile, OrganisationEntry, alone, host, read_text, remove_if_present, replace_file,
};

/// Begins the file name of a root that was added beside the original one.
const ADDED: &str = "root-";
/// The test network's name for the TLS root in an organisation's MSP directory.
pub(crate) const ROOT_LINK: &str = "tlscacerts/ca.crt";

/// In a directory whose CA is on another machine, trusts the roots that the channel lists for its organisation.
pub(crate) fn follow_channel(file: &NetworkFile) -> Outcome<()> {
    let Some(own) = file.organisations.first() else { return Ok(()) };
    if !ca_of(file, &own.name).is_ok_and(|ca| !ca.is_here()) {
        return Ok(());
    }
    let _lock = alone(&own.msp_dir.join("config.yaml"))?;
    let (_, bundle) = host::newest_kept(&file.channel(None)?.genesis_file)?;
    let listed = msps::all(&bundle).into_iter().find(|it| it.name == own.msp_id);
    let Some(msp) = listed.filter(msps::has_only_roots) else { return Ok(()) };
    let texts = |pems: &[Bytes]| {
        Vec::from_iter(pems.iter().map(|it| format!("{}\n", String::from_utf8_lossy(it).trim())))
    };
    install(file, own, &Roots { signing: texts(&msp.root_certs), tls: texts(&msp.tls_root_certs) })
}

/// Makes the organisation's nodes and users in this directory trust exactly `roots`.
pub(crate) fn install(file: &NetworkFile, own: &OrganisationEntry, roots: &Roots) -> Outcome<()> {
    let (mut msps, mut bundles) =
        (BTreeSet::from([own.msp_dir.clone()]), BTreeSet::from([own.tls_ca_file.clone()]));
    for holder in Leaves::all(file, &own.name)? {
        bundles.insert(holder.tls.with_file_name("ca.crt"));
        msps.insert(holder.msp_dir);
    }
    for msp in msps {
        if roots.signing.len() > 1 {
            unpin_roles(&msp.join("config.yaml"))?;
        }
        set_directory(&msp.join("cacerts"), &roots.signing)?;
        set_directory(&msp.join("tlscacerts"), &roots.tls)?;
    }
    bundles
        .iter()
        .filter(|it| it.exists())
        .try_for_each(|path| write_changed(path, &roots.tls.concat()))
}

/// A NodeOU can be tied to only one CA certificate. Without that line, it accepts every root of the MSP.
pub(crate) fn unpin_roles(config: &Path) -> Outcome<()> {
    if !config.exists() {
        return Ok(());
    }
    let text = read_text(config)?;
    let lines =
        text.split_inclusive('\n').filter(|it| !it.trim_start().starts_with("Certificate:"));
    write_changed(config, &String::from_iter(lines))
}

/// Leaves one file for each root. A successor takes over the file name of a retired root, which other files may refer to.
fn set_directory(directory: &Path, roots: &[String]) -> Outcome<()> {
    if !directory.exists() {
        return Ok(());
    }
    let (mut present, mut retired, mut added) = (Vec::new(), Vec::new(), Vec::new());
    for (path, _) in certificates::below(directory).map_err(|it| Failure::file(directory, &it))? {
        if is_root_link(&path) || carecord_files::is_draft(&path) {
            continue;
        }
        let pem = read_text(&path)?;
        if !contains(roots, &pem) {
            retired.push(path);
        } else if path.file_name().is_some_and(|it| it.to_string_lossy().starts_with(ADDED)) {
            added.push(path);
        }
        present.push(pem);
    }
    for root in roots.iter().filter(|root| !contains(&present, root)) {
        let path =
            directory.join(format!("{ADDED}{}.pem", hex::encode(&sha256(&[root.as_bytes()])[..8])));
        replace_file(&path, root.as_bytes())?;
        added.push(path);
    }
    retired.iter().try_for_each(|path| match added.pop() {
        Some(successor) => tls_pairs::rename(&successor, path),
        None => remove_if_present(path),
    })
}

/// Whether `path` is only a second name for the TLS roots, which a rotation leaves in place.
fn is_root_link(path: &Path) -> bool {
    path.ends_with(ROOT_LINK) && path.is_symlink()
}
