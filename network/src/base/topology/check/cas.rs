//! Rules for the `ca` sections, and for a test network.

use std::collections::BTreeMap;

use carecord_ca::rules::names;
use toml::Spanned;

use super::words::Seen;
use super::{Checker, DEFAULT_HOST, plain};
use crate::base::topology::settings::{CaSettings, Settings};
use crate::base::topology::{is_loopback, raw};
use crate::codes::Code;

impl Checker<'_> {
    /// `seen` has the names and addresses of the peers and orderers.
    pub(super) fn settings(&mut self, raw: &raw::Topology, seen: &mut Seen) -> Settings {
        if raw.test_network {
            self.only_loopback(&raw.nodes);
        }
        let mut cas = BTreeMap::new();
        for organisation in raw.organisations.iter().map(Spanned::get_ref) {
            if let Some(ca) = &organisation.ca {
                self.registrar(ca, raw.test_network);
                cas.insert(organisation.name.get_ref().clone(), self.ca(ca, seen));
            }
        }
        Settings { test_network: raw.test_network, cas, homes: self.homes(raw) }
    }

    fn ca(&mut self, ca: &raw::Ca, seen: &mut Seen) -> CaSettings {
        if let Some(name) = &ca.name {
            self.name(name, "node");
            self.unique(seen, "node", name.get_ref(), &name.span());
        }
        for affiliation in &ca.affiliations {
            self.name(affiliation, "CA affiliation");
        }
        CaSettings {
            name: ca.name.as_ref().map(|name| name.get_ref().clone()),
            port: self.port(ca.port.as_ref(), DEFAULT_HOST, seen),
            operations_port: self.port(ca.operations_port.as_ref(), DEFAULT_HOST, seen),
            affiliations: plain(&ca.affiliations),
            registrar: ca.registrar.as_ref().map(|it| it.get_ref().clone()),
            registrar_secret: ca.registrar_secret.as_ref().map(|it| it.get_ref().clone()),
        }
    }

    fn registrar(&mut self, ca: &raw::Ca, is_test_network: bool) {
        if let Some(id) = &ca.registrar
            && let Err(why) = names::check_new_id(id.get_ref())
        {
            self.problem(Code::TopologyName, &id.span(), why);
        }
        let Some(secret) = &ca.registrar_secret else { return };
        let text = secret.get_ref();
        if !is_test_network {
            let message = "`registrar_secret` needs `test_network = true`";
            self.problem(Code::TopologyName, &secret.span(), message.to_owned());
            self.hint("remove it. A random secret is written to the CA's file registrar.secret");
        } else if text.is_empty() || text.trim_end() != text {
            let message = "`registrar_secret` is empty, or ends with white space";
            self.problem(Code::TopologyName, &secret.span(), message.to_owned());
        }
    }

    fn only_loopback(&mut self, nodes: &[Spanned<raw::Node>]) {
        let hosts = nodes.iter().filter_map(|node| node.get_ref().host.as_ref());
        for host in hosts.filter(|host| !is_loopback(host.get_ref())) {
            let message =
                format!("a test network listens only on loopback, not on {:?}", host.get_ref());
            self.problem(Code::TopologyName, &host.span(), message);
            self.hint("use localhost, or replace `test_network = true` with `ca = true`");
        }
    }
}
