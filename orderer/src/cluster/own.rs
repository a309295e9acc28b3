//! The certificates by which other orderers may know this one.
//!
//! While a certificate is being exchanged, a channel's configuration names the old one until the block that changes it,
//! each orderer in its own time. So this node keeps all it has the keys of, and shows what its own configuration names
//! first and another where that is refused. Certificates are matched by their keys, so a renewed one replaces its predecessor.

use std::collections::BTreeMap;
use std::sync::Arc;

use carecord_comm::{ClientTls, HandshakeClock, ServerTls, TlsIdentity};
use parking_lot::RwLock;

use super::certificate::{is_current, public_key};
use crate::Error;

/// Certificates kept beside those that files hold: those that a channel may still name.
const KEPT: usize = 4;

/// This node's cluster certificates and whom it trusts.
#[derive(Debug)]
pub struct OwnCertificates(RwLock<Held>);

#[derive(Debug)]
struct Held {
    /// The most wanted first; each stays what it is, unlike those of the listeners.
    identities: Vec<Arc<One>>,
    /// Those of this node's files.
    roots: Vec<Vec<u8>>,
    /// Those of the organisations of each channel.
    of_channels: BTreeMap<String, Vec<Vec<u8>>>,
    /// Listeners, which trust the organisations of the channels too.
    listeners: Vec<ServerTls>,
    clock: HandshakeClock,
}

#[derive(Debug)]
struct One {
    der: Vec<u8>,
    key: Vec<u8>,
    identity: TlsIdentity,
    tls: ClientTls,
}

// === impl OwnCertificates ===

impl OwnCertificates {
    /// Certificates in the order in which they are wanted, and PEM texts of the roots of all orderers.
    pub fn new(
        identities: &[TlsIdentity],
        roots: Vec<Vec<u8>>,
        clock: HandshakeClock,
    ) -> Result<Self, Error> {
        let identities = made(identities, &roots, clock)?;
        let (of_channels, listeners) = (BTreeMap::new(), Vec::new());
        Ok(Self(RwLock::new(Held { identities, roots, of_channels, listeners, clock })))
    }

    /// Takes other certificates and roots; those before stay known behind them, in case a channel names them still.
    pub fn replace(&self, identities: &[TlsIdentity], roots: Vec<Vec<u8>>) -> Result<(), Error> {
        let mut held = self.0.write();
        let mut all = identities.to_vec();
        for before in &held.identities {
            let is_renewed = all.iter().any(|it| public_key(&it.leaf_der()) == before.key);
            if all.len() < identities.len() + KEPT && !is_renewed {
                all.push(before.identity.clone());
            }
        }
        held.identities = made(&all, &held.trusted(&roots), held.clock)?;
        held.roots = roots;
        Ok(())
    }

    /// A listener of this node, to which whoever is on a channel may come.
    pub fn listens(&self, listener: ServerTls) {
        self.0.write().listeners.push(listener);
    }

    /// Trusts the TLS roots of a channel's organisations from now on, at the listeners and at nodes that are dialled; those
    /// who have left the channel are no longer trusted for it. Returns whether the set of trusted roots has changed.
    pub(crate) fn trust(&self, channel: &str, roots: Vec<Vec<u8>>) -> Result<bool, Error> {
        let mut held = self.0.write();
        if held.of_channels.get(channel) == Some(&roots) {
            return Ok(false);
        }
        let before = held.trusted(&held.roots);
        held.of_channels.insert(channel.to_owned(), roots.clone());
        let all: Vec<_> = held.identities.iter().map(|one| one.identity.clone()).collect();
        held.identities = made(&all, &held.trusted(&held.roots), held.clock)?;
        for listener in &held.listeners {
            listener.trust(channel, roots.clone())?;
        }
        Ok(held.trusted(&held.roots) != before)
    }

    /// Whether this node has the key of this certificate.
    pub(crate) fn has(&self, der: &[u8]) -> bool {
        let key = public_key(der);
        self.0.read().identities.iter().any(|one| one.key == key)
    }

    /// TLS for the `attempt`th try to reach somebody who knows this node by `named`, and what it shows.
    pub(crate) fn for_attempt(&self, named: &[u8], attempt: usize) -> Option<(Vec<u8>, ClientTls)> {
        let (held, key) = (self.0.read(), public_key(named));
        let mut order: Vec<_> = held.identities.iter().collect();
        order.sort_by_key(|one| one.key != key);
        // Orderers of earlier releases accept only the very certificate that the configuration names.
        let renewed =
            order.first().filter(|it| it.key == key && it.der != named && is_current(named));
        let choices = order.len() + usize::from(renewed.is_some());
        if let Some(one) = order.get(attempt % choices.max(1)) {
            return Some((one.der.clone(), one.tls.clone()));
        }
        let identity = renewed?.identity.with_leaf(named);
        let tls = ClientTls::with_clock(&held.trusted(&held.roots), Some(identity), held.clock);
        Some((named.to_vec(), tls.ok()?))
    }

    /// How many certificates there are to try at most: this node's, and the one that the configuration names.
    pub(crate) fn count(&self) -> usize {
        self.0.read().identities.len() + 1
    }
}

// === impl Held ===

impl Held {
    /// The roots of files and of channels, each once.
    fn trusted(&self, files: &[Vec<u8>]) -> Vec<Vec<u8>> {
        let mut all: Vec<_> =
            files.iter().chain(self.of_channels.values().flatten()).cloned().collect();
        all.sort();
        all.dedup();
        all
    }
}

fn made(
    identities: &[TlsIdentity],
    roots: &[Vec<u8>],
    clock: HandshakeClock,
) -> Result<Vec<Arc<One>>, Error> {
    let mut all: Vec<Arc<One>> = Vec::new();
    for identity in identities {
        let der = identity.leaf_der();
        if all.iter().any(|one| one.der == der) {
            continue;
        }
        let frozen = identity.frozen();
        let tls = ClientTls::with_clock(roots, Some(frozen.clone()), clock)?;
        all.push(Arc::new(One { key: public_key(&der).to_vec(), der, identity: frozen, tls }));
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use carecord_ca::{Content, Issuing, Organisation, Purpose, Validity};
    use carecord_proto::etcdraft::Consenter;

    use super::*;
    use crate::cluster::Members;

    const VALID: Validity = Validity { not_before: 1_600_000_000, not_after: 4_000_000_000 };
    const EXPIRED: Validity = Validity { not_after: 1_700_000_000, ..VALID };

    /// A certificate (DER) that a channel lists, and a node that has renewed it.
    fn renewed(validity: Validity) -> (Vec<u8>, OwnCertificates) {
        let cas = Organisation::create("a.test", None, VALID).unwrap();
        let hosts = vec!["orderer".to_owned()];
        let old = cas.tls("orderer", &hosts, validity).unwrap();
        let pair =
            |pem: &str| TlsIdentity::from_pem(pem.as_bytes(), old.key_pem.as_bytes()).unwrap();
        let listed = pair(&old.certificate_pem).leaf_der();
        let content = Content {
            common_name: "orderer".to_owned(),
            units: Vec::new(),
            anonymous: false,
            public_key: public_key(&listed).to_vec(),
            hosts,
            attributes: None,
            purpose: Purpose::Tls { server: true },
            validity: VALID,
        };
        let ca = Issuing::new(cas.tls_ca().certificate_pem(), "", cas.tls_ca().key_pem()).unwrap();
        let clock = HandshakeClock::default();
        let own = OwnCertificates::new(&[pair(&old.certificate_pem)], Vec::new(), clock).unwrap();
        own.replace(&[pair(&ca.sign(&content).unwrap().pem)], Vec::new()).unwrap();
        (listed, own)
    }

    #[test]
    fn a_consenter_is_known_by_its_key() {
        let ((listed, own), (namesake, _)) = (renewed(EXPIRED), renewed(VALID));
        let pem = bytes::Bytes::from(carecord_msp::encode_pem("CERTIFICATE", &listed));
        let consenter = Consenter {
            client_tls_cert: pem.clone(),
            server_tls_cert: pem,
            ..Consenter::default()
        };
        let members = Members::new(&[consenter], &[]).unwrap();
        assert!(members.by_certificate(&own.for_attempt(&listed, 0).unwrap().0).is_some());
        assert!(members.by_certificate(&namesake).is_none());
        assert!(own.has(&listed) && !own.has(&namesake));
    }

    #[test]
    fn the_listed_certificate_is_the_second_choice_until_it_expires() {
        for (validity, expected) in [(VALID, [false, true]), (EXPIRED, [false, false])] {
            let (listed, own) = renewed(validity);
            assert_eq!(
                [0, 1].map(|it| own.for_attempt(&listed, it).unwrap().0 == listed),
                expected
            );
        }
    }
}
