//! Writes everything in a host directory except the ledgers. `network.json` comes last, and marks the import as finished.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;

use carecord_ca::layout::MemberFolder;
use carecord_ca::{Organisation, Person, Validity};
use carecord_health::vocabulary::OrgKind;
use prost::Message;

use super::credentials::{Credentials, NodeCredentials, server_name};
use super::identity::{Identity, KeyPair};
use super::source::Source;
use super::{Host, channels, failure};
use crate::admin::ca_client::failure as ca_failure;
use crate::admin::configuring::{self, port_of};
use crate::base::node_config::{NodeConfig, OperationsTlsConfig};
use crate::base::topology::OrganisationRole as Role;
use crate::consortium::founding::Card;
use crate::error::{Failure, Outcome};
use crate::host::bringup::{self, CA_DAYS, now_unix_s};
use crate::session::Session;
use crate::state::{
    ChannelEntry, NetworkDir, NetworkFile, NodeEntry, OperationsTls, OrganisationEntry, host,
    replace_file,
};

struct Writer<'a> {
    dir: &'a NetworkDir,
    msp_id: &'a str,
    credentials: &'a Credentials,
    file: NetworkFile,
    /// The ports that are given out. Hosts of one plan may share a machine.
    ports: &'a mut Vec<u16>,
    /// The CAs whose clients may use the operations and participation services.
    client_roots: Vec<PathBuf>,
}

pub(super) fn data_dir(dir: &NetworkDir, node: &Source) -> PathBuf {
    dir.node(&node.plan.name).join("data")
}

pub(super) fn write(host: &Host, credentials: &Credentials, ports: &mut Vec<u16>) -> Outcome<()> {
    let (dir, Credentials { authorities, folder, .. }) = (&host.dir, credentials);
    authorities.write(folder)?;
    authorities.write_tls_cas(&folder.msp(), &credentials.domain)?;
    credentials.nodes.iter().take(1).try_for_each(|it| it.identity.write_public(&folder.msp()))?;

    let file = network_file(host, credentials, write_channels(host)?);
    let client_roots = vec![folder.tls_ca_certificate()];
    let mut writer =
        Writer { dir, msp_id: &host.plan.msp_id, credentials, file, ports, client_roots };
    writer.add_users()?;
    for (node, own) in host.nodes.iter().zip(&credentials.nodes) {
        writer.add_node(node, own)?;
    }
    let session = Session::of(dir.clone(), dir.completed(writer.file)?);
    Card::issue(&session, &authorities.name, host.plan.kind.unwrap_or(OrgKind::Hospital))?;
    write_renewal_settings(dir, session.file())?;
    carecord_files::sync_tree(dir.root()).map_err(|error| Failure::file(dir.root(), &error))?;
    bringup::save(dir, session.file())
}

/// A renewed certificate can have another subject, and chaincode often identifies an owner by the subject.
fn write_renewal_settings(dir: &NetworkDir, file: &NetworkFile) -> Outcome<()> {
    let users = file.users.iter().filter(|user| !user.admin);
    let except = toml::Value::from(Vec::from_iter(users.map(|user| user.name.as_str())));
    let text =
        format!("# Users imported from Fabric keep their certificates.\nexcept = {except}\n");
    replace_file(&dir.root().join("renewal.toml"), text.as_bytes())
}

fn write_channels(host: &Host) -> Outcome<Vec<ChannelEntry>> {
    let mut entries = Vec::new();
    for (name, chain) in channels::longest(std::slice::from_ref(host)) {
        let genesis_file = host.dir.genesis(name);
        replace_file(&genesis_file, &chain.genesis()?.encode_to_vec())?;
        for block in chain.configs.values() {
            configuring::keep(&genesis_file, &chain.config(block)?)?;
        }
        let (organisations, orderers) = Default::default();
        entries.push(ChannelEntry { name: name.to_owned(), organisations, orderers, genesis_file });
    }
    Ok(entries)
}

fn network_file(
    host: &Host,
    credentials: &Credentials,
    channels: Vec<ChannelEntry>,
) -> NetworkFile {
    let own = OrganisationEntry {
        name: credentials.authorities.name.clone(),
        msp_id: host.plan.msp_id.clone(),
        domain: credentials.domain.clone(),
        role: host.plan.role().word().to_owned(),
        msp_dir: credentials.folder.msp(),
        tls_ca_file: credentials.folder.tls_ca_certificate(),
    };
    NetworkFile {
        schema: host::SCHEMA.to_owned(),
        name: own.name.clone(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        created_unix_s: now_unix_s(),
        organisations: vec![own],
        nodes: Vec::new(),
        users: Vec::new(),
        channels,
        chaincodes: Vec::new(),
        others: Default::default(),
    }
}

impl Writer<'_> {
    /// Users get new TLS client certificates: Fabric CA issues none by default, and those of `cryptogen` lack the OU `admin`.
    /// Without the organisation's CA keys they come from a CA that only this host trusts, and whose key is not stored.
    fn add_users(&mut self) -> Outcome<()> {
        let Credentials { authorities, folder, domain, users, .. } = self.credentials;
        let validity = Validity::days_from(now_unix_s(), CA_DAYS);
        let local;
        let issuer = if let Some(issuer) = &authorities.issuer {
            issuer
        } else {
            local = Organisation::create(&format!("local.{domain}"), None, validity)
                .map_err(ca_failure)?;
            let path = folder.msp().with_file_name("local-tlsca.pem");
            replace_file(&path, local.tls_ca().certificate_pem().as_bytes())?;
            self.client_roots.push(path);
            &local
        };
        for (name, identity) in users {
            let member = folder.user(name).map_err(ca_failure)?;
            let person = Person {
                name: name.clone(),
                role: None,
                admin: identity.is_admin,
                key: identity.key_kind(),
            };
            let tls =
                issuer.person_tls(&person, member.full_name(), validity).map_err(ca_failure)?;
            let tls = KeyPair {
                key: tls.key_pem.as_bytes().to_vec().into(),
                certificate: tls.certificate_pem.into_bytes(),
            };
            self.write_member(&member, identity, &tls)?;
            let tls_ca = folder.tls_ca_certificate();
            self.file.users.push(bringup::user_entry(
                &authorities.name,
                self.msp_id,
                tls_ca,
                &person,
                &member,
            ));
        }
        Ok(())
    }

    fn write_member(
        &self,
        member: &MemberFolder,
        identity: &Identity,
        tls: &KeyPair,
    ) -> Outcome<()> {
        let Credentials { authorities, domain, .. } = self.credentials;
        identity.write(member)?;
        authorities.write_tls_cas(&member.msp(), domain)?;
        replace_file(&member.tls_ca(), &authorities.tls_cas().join(&b'\n'))?;
        tls.write(&member.tls_certificate(), &member.tls_key())
    }

    fn add_node(&mut self, node: &Source, own: &NodeCredentials) -> Outcome<()> {
        let plan = &node.plan;
        let member = self.credentials.folder.node(&plan.name).map_err(ca_failure)?;
        self.write_member(&member, &own.identity, &own.tls)?;
        let listen = plan.listen.unwrap_or((Ipv4Addr::UNSPECIFIED, port_of(&plan.address)?).into());
        let (operations, admin) =
            bringup::two_addresses(&self.file, ("127.0.0.1", &plan.name), [None; 2], self.ports)?;
        self.ports.extend([port_of(&operations)?, port_of(&admin)?]);
        let admin = plan.admin_address.map_or(admin, |it| it.to_string());
        let entry = NodeEntry {
            local_address: Some(SocketAddr::new(local(listen.ip()), listen.port()).to_string()),
            cluster_address: own.consenter.clone().filter(|it| *it != plan.address),
            operations_address: plan.operations_address.map_or(operations, |it| it.to_string()),
            admin_address: (node.role == Role::Orderer).then_some(admin),
            ..self.entry(node)?
        };
        let config = self.config(node, &entry, &member, listen)?;
        config.check()?;
        config.save(&entry.config_file)?;
        self.file.nodes.push(entry);
        Ok(())
    }

    fn entry(&self, node: &Source) -> Outcome<NodeEntry> {
        let (plan, organisation) = (&node.plan, &self.credentials.authorities.name);
        let (home, admin) = (self.dir.node(&plan.name), self.file.admin(organisation)?);
        Ok(NodeEntry {
            name: plan.name.clone(),
            role: node.role.word().to_owned(),
            organisation: organisation.clone(),
            msp_id: self.msp_id.to_owned(),
            address: plan.address.clone(),
            operations_scheme: "https".to_owned(),
            operations_tls: Some(OperationsTls {
                ca_file: admin.tls_ca_file.clone(),
                server_name: server_name(&plan.address).to_owned(),
                client_certificate_file: admin.tls_certificate_file.clone(),
                client_key_file: admin.tls_key_file.clone(),
            }),
            tls_server_name: server_name(&plan.address).to_owned(),
            tls_ca_file: admin.tls_ca_file.clone(),
            config_file: home.join("node.toml"),
            data_dir: data_dir(self.dir, node),
            log_file: self.dir.log(&plan.name),
            pid_file: home.join("pid"),
            ..NodeEntry::default()
        })
    }

    fn config(
        &self,
        node: &Source,
        entry: &NodeEntry,
        member: &MemberFolder,
        listen: SocketAddr,
    ) -> Outcome<NodeConfig> {
        // Deserialising gives every other setting the default that `node.toml` has.
        let required = serde_json::json!({
            "name": entry.name, "role": entry.role, "root": "../..", "msp_id": entry.msp_id,
            "msp_dir": member.msp(), "data_dir": entry.data_dir, "address": entry.address,
            "tls": {"certificate": member.tls_certificate(), "key": member.tls_key(), "roots": self.client_roots},
        });
        let mut config: NodeConfig = serde_json::from_value(required).map_err(failure::plan)?;
        config.listen = Some(listen.to_string());
        config.tls.require_client_certificate = node.plan.require_client_certificate;
        config.operations_address = Some(entry.operations_address.clone());
        config.operations_tls =
            Some(OperationsTlsConfig { client_roots: self.client_roots.clone() });
        if node.role == Role::Peer {
            config.channels = node.chains.iter().map(|it| self.dir.genesis(&it.channel)).collect();
            config.chaincode_values.clone_from(&node.plan.chaincode_values);
            config.couchdb_bookmarks = node.used_couchdb();
            return Ok(config);
        }
        config.admin_address.clone_from(&entry.admin_address);
        config.admin_client_roots.clone_from(&self.client_roots);
        if let Some(address) = &entry.cluster_address {
            let port = port_of(address)?;
            let port = if port == port_of(&entry.address)? { listen.port() } else { port };
            config.cluster_listen = Some(SocketAddr::new(listen.ip(), port).to_string());
            config.cluster_address = Some(address.clone());
        }
        Ok(config)
    }
}

/// Where this machine reaches a node that listens on `address`.
fn local(address: IpAddr) -> IpAddr {
    match address {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        one => one,
    }
}
