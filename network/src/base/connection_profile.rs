//! Connection profiles, from which Fabric's SDKs learn an organisation's addresses and TLS roots.
//!
//! Place in the flow: they are derived from `network.json`, and rewritten whenever nodes or roots change.

pub(crate) mod read;
mod yaml;

use carecord_ca::layout::full_node_name;
use serde_json::{Value, json};

use crate::error::Outcome;
use crate::state::{NetworkDir, NetworkFile, NodeEntry, OrganisationEntry, alone, host, read_text};

pub(crate) use yaml::text as yaml;

/// How long an SDK waits for an endorsement, in seconds.
const ENDORSER_TIMEOUT_S: &str = "300";

/// Writes the profile of each organisation that has nodes in the directory, beside its MSP directory.
pub(crate) fn write(file: &NetworkFile) -> Outcome<()> {
    let has_nodes =
        |it: &&OrganisationEntry| file.nodes.iter().any(|node| node.organisation == it.name);
    for own in file.organisations.iter().filter(has_nodes) {
        let name = label(file, own).to_lowercase();
        let path = |ending| own.msp_dir.with_file_name(format!("connection-{name}.{ending}"));
        let _lock = alone(&own.tls_ca_file)?;
        let profile = for_discovery(file, own)?;
        crate::base::documents::write_changed(&path("json"), &format!("{profile:#}\n"))?;
        crate::base::documents::write_changed(&path("yaml"), &yaml(&profile))?;
    }
    Ok(())
}

/// Like [`write()`], from the directory's present state.
pub(crate) fn refresh(dir: &NetworkDir) -> Outcome<()> {
    write(&dir.read()?)
}

/// Lists the organisation's CA and peers, or its orderers if it has no peer. Service discovery finds the other nodes.
pub(crate) fn for_discovery(file: &NetworkFile, own: &OrganisationEntry) -> Outcome<Value> {
    let has_peers = file.peer_of(&own.name).is_ok();
    let nodes = file.all_nodes().filter(|node| node.organisation == own.name);
    profile(file, own, nodes.filter(|node| node.role != "orderer" || !has_peers))
}

/// Lists the organisation's channels with all their peers and orderers, for a client that does not use service discovery.
pub(crate) fn without_discovery(file: &NetworkFile, own: &OrganisationEntry) -> Outcome<Value> {
    let mut nodes = Vec::from_iter(file.all_nodes().filter(|node| node.organisation == own.name));
    let mut channels = json!({});
    for channel in file.channels.iter().filter(|it| it.organisations.contains(&own.name)) {
        let orderers =
            channel.orderers.iter().map(|name| file.node(name)).collect::<Outcome<Vec<_>>>()?;
        let names = Vec::from_iter(orderers.iter().map(|node| key(file, node)));
        channels[&channel.name] = json!({"orderers": names, "peers": {}});
        for peer in file.peers_on(channel) {
            let is_own = peer.organisation == own.name;
            channels[&channel.name]["peers"][key(file, peer)] = json!({
                "endorsingPeer": true, "chaincodeQuery": is_own, "ledgerQuery": is_own, "eventSource": is_own,
            });
        }
        nodes.extend(file.peers_on(channel).chain(orderers));
    }
    let mut profile = profile(file, own, file.all_nodes().filter(|node| nodes.contains(node)))?;
    profile["channels"] = channels;
    Ok(profile)
}

/// The organisation's name in profiles. One that is named after its MSP id, such as `Org1MSP`, is `Org1` there.
pub(crate) fn label<'a>(file: &NetworkFile, organisation: &'a OrganisationEntry) -> &'a str {
    let OrganisationEntry { name, msp_id, .. } = organisation;
    let is_free = |short: &&str| !short.is_empty() && file.organisation(short).is_err();
    name.strip_suffix("MSP").filter(|_| name == msp_id).filter(is_free).unwrap_or(name)
}

fn profile<'a>(
    file: &NetworkFile,
    own: &OrganisationEntry,
    nodes: impl Iterator<Item = &'a NodeEntry>,
) -> Outcome<Value> {
    let mut profile = json!({
        "name": format!("{}-{}", file.name, label(file, own).to_lowercase()),
        "version": "1.0.0",
        "client": {
            "organization": label(file, own),
            "connection": {"timeout": {"peer": {"endorser": ENDORSER_TIMEOUT_S}}},
        },
    });
    for node in nodes {
        let (section, entry) = match node.role.as_str() {
            "ca" => ("certificateAuthorities", ca(file, node)?),
            "orderer" => ("orderers", endpoint(node)?),
            _ => ("peers", endpoint(node)?),
        };
        let name = key(file, node);
        profile[section][&name] = entry;
        let organisation = label(file, file.organisation(&node.organisation)?);
        let member = &mut profile["organizations"][organisation];
        if member.is_null() {
            *member = json!({"mspid": node.msp_id, "peers": []});
        }
        match &mut member[section] {
            Value::Array(names) => names.push(name.into()),
            absent => *absent = json!([name]),
        }
    }
    Ok(profile)
}

/// A node's name in profiles. A node on another host is known only by its address.
fn key(file: &NetworkFile, node: &NodeEntry) -> String {
    match file.organisation(&node.organisation) {
        Ok(own) if node.role == "ca" => full_node_name("ca", &own.domain),
        Ok(own) if node.is_here() => full_node_name(&node.name, &own.domain),
        _ => node.address.clone(),
    }
}

fn endpoint(node: &NodeEntry) -> Outcome<Value> {
    let name = &node.tls_server_name;
    Ok(json!({
        "url": format!("grpcs://{}", node.address),
        "tlsCACerts": {"pem": read_text(&node.tls_ca_file)?},
        "grpcOptions": {"ssl-target-name-override": name, "hostnameOverride": name},
    }))
}

fn ca(file: &NetworkFile, node: &NodeEntry) -> Outcome<Value> {
    // New roots of a CA on another host arrive through the channel.
    let listed = file.channels.first().filter(|_| !node.is_here());
    let listed = listed.map(|it| host::tls_ca_file(&it.genesis_file, &node.organisation));
    let roots = listed.as_ref().filter(|it| it.exists()).unwrap_or(&node.tls_ca_file);
    let mut entry = json!({
        "url": format!("https://{}", node.address),
        "tlsCACerts": {"pem": [read_text(roots)?]},
        "httpOptions": {"verify": true},
    });
    if node.is_here() {
        entry["caName"] = json!(node.name);
    }
    Ok(entry)
}
