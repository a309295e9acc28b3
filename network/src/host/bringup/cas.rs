//! A membership service for each organisation, issuing from the CAs that bring-up made.
//!
//! A step of its own behind `init`, so that a network that was made without gets one later, and a newcomer its own.

use std::path::{Path, PathBuf};

use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_ca::service::{CaConfig, KeyFiles, Limits, RegistrarConfig};
use carecord_ca::{Cost, Issued, Organisation, Validity, make_secret};

use super::credentials::{hosts, load};
use super::{ports, save};
use crate::admin::ca_client::failure;
use crate::base::ca_registrar;
use crate::base::node_config::{LogConfig, NodeConfig, OperationsTlsConfig, TlsConfig};
use crate::base::topology::{CaSettings, Settings, Topology};
use crate::error::Outcome;
use crate::output::Output;
use crate::state::host::host_of;
use crate::state::{
    NetworkDir, NetworkFile, NodeEntry, OperationsTls, OrganisationEntry, replace_file,
    replace_secret,
};

/// Role of the nodes.
pub(crate) const ROLE: &str = "ca";
const HOST: &str = "127.0.0.1";
const TLS_DAYS: u32 = 365;

/// Adds a CA for every organisation that has none.
pub fn add_all(dir: &NetworkDir, file: NetworkFile, output: Output) -> Outcome<NetworkFile> {
    let nodes_before = file.nodes.len();
    let file = with_all(dir, file, output)?;
    if file.nodes.len() > nodes_before {
        save(dir, &file)?;
    }
    Ok(file)
}

/// The same without writing `network.json`.
pub(super) fn with_all(
    dir: &NetworkDir,
    file: NetworkFile,
    output: Output,
) -> Outcome<NetworkFile> {
    let without: Vec<String> = file
        .organisations
        .iter()
        .filter(|organisation| !has_ca(&file, &organisation.name))
        .map(|organisation| organisation.name.clone())
        .collect();
    if without.is_empty() {
        return Ok(file);
    }
    // An imported host has neither a CA node nor a topology file.
    let text = (!file.is_host()).then(|| crate::state::read_text(&dir.topology())).transpose()?;
    let topology = text.and_then(|text| Topology::parse(&text).ok());
    let step = output.step("CAs");
    let mut file = file;
    for name in &without {
        let described = topology.as_ref().and_then(|topology| {
            topology.organisations.iter().find(|organisation| organisation.name == *name)
        });
        let roles = described.map_or_else(
            || carecord_ca::attributes::ROLES.map(str::to_owned).to_vec(),
            |organisation| organisation.roles.clone(),
        );
        file = with_one(dir, file, name, roles)?;
    }
    step.done(&format!("{} organisations have one", file.organisations.len()));
    Ok(file)
}

/// Whether the organisation runs a CA.
pub(crate) fn has_ca(file: &NetworkFile, organisation: &str) -> bool {
    file.nodes_of(ROLE).any(|node| node.organisation == organisation)
}

/// Adds a CA node for `organisation`, which may give `roles`; it is started like any node that does not run.
pub fn add(
    dir: &NetworkDir,
    file: NetworkFile,
    organisation: &str,
    roles: Vec<String>,
) -> Outcome<NetworkFile> {
    let file = with_one(dir, file, organisation, roles)?;
    save(dir, &file)?;
    Ok(file)
}

fn with_one(
    dir: &NetworkDir,
    mut file: NetworkFile,
    organisation: &str,
    roles: Vec<String>,
) -> Outcome<NetworkFile> {
    let entry = file.organisation(organisation)?.clone();
    let settings = Settings::read(&dir.topology());
    let own = settings.cas.get(organisation).cloned().unwrap_or_default();
    let name = own.name.clone().unwrap_or_else(|| {
        format!("ca-{}", entry.domain.split('.').next().unwrap_or(&entry.domain))
    });
    let name = match file.nodes.iter().any(|node| node.name == name) {
        false => name,
        true => format!("ca-{}", entry.domain),
    };
    let fixed = [own.port, own.operations_port];
    let addresses = ports::two(&file, (HOST, &name), fixed, &settings.ca_ports())?;
    let node = make(dir, &file, &entry, (&name, &addresses), roles)?;
    // Only an imported host gets its CA afterwards, and its applications were written for Fabric CA.
    let replaces_fabric_ca = settings.test_network || file.is_host();
    configure(&node, &own, replaces_fabric_ca)?;
    if settings.test_network {
        crate::host::test_network::use_known_secret(&node, own.registrar_secret.as_deref())?;
    }
    file.nodes.push(node);
    Ok(file)
}

fn configure(node: &NodeEntry, settings: &CaSettings, replaces_fabric_ca: bool) -> Outcome<()> {
    let mut config = NodeConfig::load(&node.config_file)?;
    for ca in &mut config.cas {
        ca.affiliations.clone_from(&settings.affiliations);
        if let Some((registrar, id)) = ca.registrar.as_mut().zip(settings.registrar.as_ref()) {
            registrar.id.clone_from(id);
        }
        if replaces_fabric_ca {
            ca.limits = Limits::of_fabric_ca();
        }
        ca.check().map_err(failure)?;
    }
    config.save(&node.config_file)
}

/// Writes the files of the CA node `name`, which has these addresses for clients and for operations.
pub(super) fn make(
    dir: &NetworkDir,
    file: &NetworkFile,
    organisation: &OrganisationEntry,
    (name, addresses): (&str, &(String, String)),
    roles: Vec<String>,
) -> Outcome<NodeEntry> {
    let tree = if organisation.role == "orderer" { Tree::Orderers } else { Tree::Peers };
    let folder = OrganisationFolder::new(&dir.organizations(), tree, &organisation.domain)
        .map_err(failure)?;
    let node = node_entry(dir, file, organisation, &folder, name, addresses)?;
    write_tls(dir, &folder, &node)?;
    write_secret(&ca_registrar::secret(&node))?;
    node_config(&node, organisation, &folder, roles).save(&node.config_file)?;
    Ok(node)
}

fn node_entry(
    dir: &NetworkDir,
    file: &NetworkFile,
    organisation: &OrganisationEntry,
    folder: &OrganisationFolder,
    name: &str,
    (address, operations_address): &(String, String),
) -> Outcome<NodeEntry> {
    let own = dir.node(name);
    let server_name = format!("ca.{}", organisation.domain);
    let tls = file.nodes.iter().any(|node| node.operations_tls.is_some());
    let admin = file.admin(&organisation.name)?;
    let operations_tls = tls.then(|| OperationsTls {
        ca_file: folder.tls_ca_certificate(),
        server_name: server_name.clone(),
        client_certificate_file: admin.tls_certificate_file.clone(),
        client_key_file: admin.tls_key_file.clone(),
    });
    Ok(NodeEntry {
        name: name.to_owned(),
        role: ROLE.to_owned(),
        organisation: organisation.name.clone(),
        msp_id: organisation.msp_id.clone(),
        address: address.clone(),
        local_address: None,
        cluster_address: None,
        operations_address: operations_address.clone(),
        operations_scheme: if tls { "https" } else { "http" }.to_owned(),
        operations_tls,
        tls_server_name: server_name,
        tls_ca_file: folder.tls_ca_certificate(),
        config_file: own.join("node.toml"),
        data_dir: own.join("data"),
        log_file: dir.log(name),
        pid_file: own.join("pid"),
        admin_address: None,
    })
}

fn node_config(
    node: &NodeEntry,
    organisation: &OrganisationEntry,
    folder: &OrganisationFolder,
    roles: Vec<String>,
) -> NodeConfig {
    let files = |certificate: PathBuf| KeyFiles {
        key: certificate.with_file_name("priv_sk"),
        certificate,
        chain: None,
    };
    let ca = CaConfig {
        name: node.name.clone(),
        data_dir: node.data_dir.clone(),
        signing: files(folder.ca_certificate()),
        tls: Some(files(folder.tls_ca_certificate())),
        passphrase_file: None,
        roles,
        affiliations: Vec::new(),
        registrar: Some(RegistrarConfig {
            id: ca_registrar::ID.to_owned(),
            secret_file: ca_registrar::secret(node),
        }),
        limits: Limits::default(),
        secret_cost: Cost::default(),
    };
    let tls = node.config_file.with_file_name("tls");
    let mut config = NodeConfig::of_ca(&node.name, &organisation.msp_id, &node.address, ca);
    config.msp_dir = organisation.msp_dir.clone();
    config.data_dir = node.data_dir.clone();
    config.operations_address = Some(node.operations_address.clone());
    config.operations_tls = node
        .operations_tls
        .as_ref()
        .map(|_| OperationsTlsConfig { client_roots: vec![folder.tls_ca_certificate()] });
    config.tls = TlsConfig {
        certificate: tls.join("server.crt"),
        key: tls.join("server.key"),
        roots: vec![folder.tls_ca_certificate()],
        require_client_certificate: false,
    };
    config.log = LogConfig::default();
    config
}

fn write_tls(dir: &NetworkDir, folder: &OrganisationFolder, node: &NodeEntry) -> Outcome<()> {
    let organisation = load(folder).map_err(failure)?;
    let issued = tls(&organisation, node, TLS_DAYS)?;
    let tls = dir.node(&node.name).join("tls");
    replace_file(&tls.join("server.crt"), issued.certificate_pem.as_bytes())?;
    replace_secret(&tls.join("server.key"), issued.key_pem.as_bytes())
}

/// A TLS certificate for the service of `node`.
pub(crate) fn tls(organisation: &Organisation, node: &NodeEntry, days: u32) -> Outcome<Issued> {
    let hosts = hosts(&node.tls_server_name, &node.name, [host_of(&node.address)]);
    let validity = Validity::days_from(super::now_unix_s(), days);
    organisation.tls(&node.tls_server_name, &hosts, validity).map_err(failure)
}

fn write_secret(path: &Path) -> Outcome<()> {
    replace_secret(path, make_secret().map_err(failure)?.as_bytes())
}
