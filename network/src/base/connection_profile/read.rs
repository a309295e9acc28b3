//! Finds a gateway peer in a JSON connection profile, whether Fabric's tools or Carecord have written it.

use std::path::Path;

use serde_json::Value;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::read_text;

/// A peer, and the organisation of the profile's client.
#[derive(Debug)]
pub(crate) struct GatewayPeer {
    pub(crate) msp_id: String,
    pub(crate) url: String,
    /// In PEM. `None` for a `grpc://` URL.
    pub(crate) tls_roots: Option<Vec<String>>,
    pub(crate) server_name: Option<String>,
}

/// The peer with this name, or the first one of the client's organisation.
pub(crate) fn gateway_peer(file: &Path, name: Option<&str>) -> Outcome<GatewayPeer> {
    let profile: Value = serde_json::from_str(&read_text(file)?)
        .map_err(|error| unusable(file, &format!("is not JSON: {error}")))?;
    let text = |value: &Value, what: &str| {
        value.as_str().map(str::to_owned).ok_or_else(|| unusable(file, &format!("has no {what}")))
    };
    let (own, organisation) = own_organisation(&profile).ok_or_else(|| {
        unusable(file, "has no client.organization that names one of its organizations")
    })?;
    let name = match name {
        Some(name) => name.to_owned(),
        None => text(&organisation["peers"][0], &format!("peer of {own}"))?,
    };
    let peer = &profile["peers"][&name];
    let url = text(&peer["url"], &format!("URL for the peer {name}"))?;
    let option = |key: &str| peer["grpcOptions"][key].as_str().map(without_port);
    let uses_tls = !url.starts_with("grpc://");
    Ok(GatewayPeer {
        msp_id: text(&organisation["mspid"], &format!("mspid for {own}"))?,
        url,
        tls_roots: uses_tls.then(|| tls_roots(file, &peer["tlsCACerts"])).transpose()?,
        server_name: option("ssl-target-name-override").or_else(|| option("hostnameOverride")),
    })
}

/// The organisation that `client.organization` names, ignoring case if none matches exactly. Without that field, the only one.
fn own_organisation(profile: &Value) -> Option<(&String, &Value)> {
    let all = profile["organizations"].as_object()?;
    let named = profile["client"]["organization"].as_str();
    let exact = named.and_then(|name| all.get_key_value(name));
    let mut similar =
        all.iter().filter(|(key, _)| named.is_none_or(|it| it.eq_ignore_ascii_case(key)));
    exact.or_else(|| similar.next().filter(|_| similar.next().is_none()))
}

fn without_port(name: &str) -> String {
    let host = match name.rsplit_once(':') {
        Some((host, _)) if host.ends_with(']') || !host.contains(':') => host,
        _ => name,
    };
    host.trim_matches(['[', ']']).to_owned()
}

/// A relative path starts at the profile's directory, or at the working directory if the file is only there.
fn tls_roots(file: &Path, entry: &Value) -> Outcome<Vec<String>> {
    match (&entry["pem"], entry["path"].as_str()) {
        (Value::String(pem), _) => Ok(vec![pem.clone()]),
        (Value::Array(all), _) => {
            Ok(all.iter().filter_map(Value::as_str).map(str::to_owned).collect())
        }
        (_, Some(path)) => {
            let beside = file.with_file_name(path);
            let found = [beside.as_path(), Path::new(path)].into_iter().find(|it| it.exists());
            Ok(vec![read_text(found.unwrap_or(beside.as_path()))?])
        }
        _ => Err(unusable(file, "has no tlsCACerts for the peer")),
    }
}

fn unusable(file: &Path, flaw: &str) -> Failure {
    Failure::new(Code::Argument, format!("the connection profile {flaw}"))
        .at(file.display())
        .hint("give an organisation's profile in JSON, such as connection-org1.json. --node takes a name from its `peers`")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_organisation_is_found_unless_it_is_ambiguous() {
        let own = |named: Option<&str>, all: &Value| {
            let profile = json!({"client": {"organization": named}, "organizations": all});
            own_organisation(&profile).map(|(name, _)| name.clone())
        };
        let (one, two) = (json!({"Org1": {}}), json!({"Org1": {}, "ORG1": {}}));
        for (named, all) in [(None, &one), (Some("org1"), &one), (Some("Org1"), &two)] {
            assert_eq!(own(named, all).as_deref(), Some("Org1"));
        }
        for (named, all) in [(None, &two), (Some("org1"), &two), (Some("Org2"), &one)] {
            assert_eq!(own(named, all), None);
        }
    }

    #[test]
    fn a_server_name_loses_its_port() {
        assert_eq!(["peer", "peer:7051"].map(without_port), ["peer"; 2]);
        assert_eq!(["::1", "[::1]", "[::1]:7051"].map(without_port), ["::1"; 3]);
    }

    #[test]
    fn roots_are_read_beside_the_profile_and_then_from_the_working_directory() {
        let dir = tempfile::tempdir().unwrap();
        let roots = || tls_roots(&dir.path().join("profile.json"), &json!({"path": "Cargo.toml"}));
        assert_eq!(roots().unwrap(), [std::fs::read_to_string("Cargo.toml").unwrap()]);
        std::fs::write(dir.path().join("Cargo.toml"), "root").unwrap();
        assert_eq!(roots().unwrap(), ["root"]);
    }

    #[test]
    fn each_form_of_a_peer_is_read_and_an_incomplete_one_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("profile.json");
        let profile = json!({
            "client": {"organization": "Org1"},
            "organizations": {"Org1": {"mspid": "Org1MSP", "peers": ["inline"]}},
            "peers": {
                "inline": {"url": "grpcs://a:1", "tlsCACerts": {"pem": "root"}, "grpcOptions": {"hostnameOverride": "b"}},
                "list": {"url": "grpcs://a:1", "tlsCACerts": {"pem": ["root"]}},
                "file": {"url": "grpcs://a:1", "tlsCACerts": {"path": "ca.pem"}},
                "plain": {"url": "grpc://a:1"},
                "rootless": {"url": "grpcs://a:1"},
            },
        });
        std::fs::write(&file, profile.to_string()).unwrap();
        std::fs::write(dir.path().join("ca.pem"), "root").unwrap();
        let first = gateway_peer(&file, None).unwrap();
        assert_eq!((first.msp_id.as_str(), first.server_name.as_deref()), ("Org1MSP", Some("b")));
        let peer = |name| gateway_peer(&file, Some(name));
        for name in ["inline", "list", "file"] {
            assert_eq!(peer(name).unwrap().tls_roots.unwrap(), ["root"]);
        }
        assert_eq!(peer("plain").unwrap().tls_roots, None);
        assert!(peer("rootless").unwrap_err().cause().contains("no tlsCACerts"));
        assert!(peer("other").unwrap_err().cause().contains("no URL for the peer other"));
    }
}
