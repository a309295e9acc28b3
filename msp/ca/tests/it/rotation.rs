//! A CA's files during a root rotation, and the extension of expired certificates.

use std::fs;

use carecord_ca::{NodeRole, Validity, sealed_key};
use carecord_msp::{Signer, SigningIdentity};

use crate::support::{Fixture, MSP_ID, NOW};

const YEAR_S: i64 = 365 * 86_400;

fn serial(certificate: &str) -> Vec<u8> {
    let block = pem::parse(certificate).unwrap();
    x509_parser::parse_x509_certificate(block.contents()).unwrap().1.raw_serial().to_vec()
}

#[test]
fn the_active_key_selects_the_issuing_root() {
    let Fixture { organisation, folder, root: _root } = Fixture::new();
    let old = organisation.ca().certificate_pem();
    let [new, _] = folder.stage_successors(Some("unused"), Validity::days_from(NOW, 3650)).unwrap();
    let [keys, _] = folder.root_keys();
    assert!(!sealed_key::is_sealed(&fs::read_to_string(&keys.next).unwrap()));
    let loaded = || {
        Vec::from_iter(
            folder.load().unwrap().signing_cas().map(|it| it.certificate_pem().to_owned()),
        )
    };

    fs::write(folder.ca_certificate(), [old, &new].concat()).unwrap();
    assert_eq!(loaded(), [old]);
    fs::copy(&keys.active, &keys.previous).unwrap();
    fs::rename(&keys.next, &keys.active).unwrap();
    assert_eq!(loaded(), [&new, old]);
}

#[test]
fn an_extended_certificate_keeps_its_serial_and_outlasts_an_expired_root() {
    let fixture = Fixture::new();
    let issue =
        |at| fixture.organisation.node("peer", NodeRole::Peer, Validity::days_from(at, 365));
    let (issued, late) = (issue(NOW).unwrap(), NOW + 12 * YEAR_S);
    assert!(issue(late).is_err());

    let ca = fixture.organisation.ca().issuing().unwrap();
    let extended = ca.extend(&issued.certificate_pem, late).unwrap().unwrap();
    assert_eq!(serial(&extended), serial(&issued.certificate_pem));
    let signer = SigningIdentity::from_pem(MSP_ID, extended.as_bytes(), issued.key_pem.as_bytes());
    let identity = fixture.msp().identity(&signer.unwrap().serialized()).unwrap();
    identity.validate().unwrap();
    assert_eq!(identity.expires_at(), late);
}

#[test]
fn only_the_cas_own_end_entity_certificates_are_extended() {
    let (own, namesake) = (Fixture::new(), Fixture::new());
    let foreign = namesake.organisation.node("peer", NodeRole::Admin, Validity::days_from(NOW, 1));
    let ca = own.organisation.ca().issuing().unwrap();
    for pem in [foreign.unwrap().certificate_pem.as_str(), ca.certificate_pem(), "text"] {
        assert_eq!(ca.extend(pem, NOW + YEAR_S).unwrap(), None);
    }
}
