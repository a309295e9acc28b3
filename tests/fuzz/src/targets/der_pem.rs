//! PEM, and DER of certificates, revocation lists, requests, keys and signatures; an MSP's configuration.

use bytes::Bytes;
use carecord_ca::Csr;
use carecord_msp::keystore::default_node_ous;
use carecord_msp::{
    Msp, MspVersion, Signer, SigningIdentity, TlsAuthorities, TlsCertificate, decode_pem,
    encode_pem, is_well_formed, signature,
};
use carecord_proto::msp::{FabricMspConfig, MspConfig, SerializedIdentity};
use x509_parser::parse_x509_certificate;

use crate::borrowed::config_yaml;
use crate::mutate::Shape::{Der, Flat, Protobuf};
use crate::mutate::der::{element, split};
use crate::world::channel::LEDGER;
use crate::world::identities::{CA, ECDSA, KEY, MEMBER, REQUEST, msp_config};
use crate::world::{NOW, encoded, taken, texts};
use crate::{Target, Way};

/// PEM survives writing and reading, validity is read as `x509-parser` reads it, and a key that is taken signs.
pub const TARGET: Target = Target {
    name: "der_pem",
    ways: &[
        Way::new("PEM", Flat, pem, || texts(&[CA, WITH_HEADERS])),
        Way::new("certificate", Der, certificate, || [MEMBER, OTHERS].map(blocks).concat()),
        Way::new("member", Der, member, || [MEMBER, OTHERS].map(unsigned).concat()),
        Way::new("authority", Der, authority, || [CA, OTHERS].map(unsigned).concat()),
        Way::new("revocation list", Der, revocations, || unsigned(REVOCATIONS)),
        Way::new("request", Der, request, || unsigned(REQUEST)),
        Way::new("private key", Der, private_key, || blocks(KEY)),
        Way::new("signature", Der, ecdsa, || vec![sign(MESSAGE)]),
        Way::new("MSP", Protobuf, |config| admits(config, MEMBER), || vec![msp_config("A").config]),
        Way::new("config.yaml", Flat, yaml, || vec![(config_yaml::node_ous("ca") + UNITS).into()]),
    ],
};

/// Certificates with other keys, name constraints and many extensions.
const OTHERS: &str = include_str!("../../seeds/others.pem");
const REVOCATIONS: &str = include_str!("../../seeds/crl.pem");
const WITH_HEADERS: &str =
    "text\n-----BEGIN A-----\r\nName: value\r\n\r\nYQ==\r\n-----END A-----\r\n";
const UNITS: &str = "OrganizationalUnitIdentifiers:\n  - Certificate: \"ca\" # comment\n";
const MESSAGE: &[u8] = b"message";
const CERTIFICATE: &str = "CERTIFICATE";
const SEQUENCE: u8 = 0x30;
const BIT_STRING: u8 = 0x03;
const ECDSA_WITH_SHA256: &[u8] = b"\x30\x0a\x06\x08\x2a\x86\x48\xce\x3d\x04\x03\x02";

fn pem(text: &Bytes) -> Option<()> {
    let block = decode_pem(text)?;
    assert!(block.rest.len() < text.len() && text.ends_with(block.rest));
    assert_eq!(blocks(&encode_pem(CERTIFICATE, &block.bytes)), [block.bytes]);
    Some(())
}

fn certificate(der: &Bytes) -> Option<()> {
    let pem = encode_pem(CERTIFICATE, der);
    taken(is_well_formed(&serialized(&pem)));
    taken(TlsCertificate::from_pem(pem.as_bytes())?)?.serial();
    admits(&encoded(&rooted_in(&pem)), &pem);
    Some(())
}

fn member(content: &Bytes) -> Option<()> {
    let config = FabricMspConfig { tls_root_certs: vec![CA.into()], ..rooted_in(CA) };
    admits(&encoded(&config), &signed(CERTIFICATE, content))
}

fn authority(content: &Bytes) -> Option<()> {
    let pem = signed(CERTIFICATE, content);
    let below = FabricMspConfig { intermediate_certs: vec![pem.clone().into()], ..rooted_in(CA) };
    admits(&encoded(&below), MEMBER);
    let root = FabricMspConfig { tls_root_certs: vec![pem.clone().into()], ..rooted_in(&pem) };
    admits(&encoded(&root), MEMBER)
}

fn revocations(content: &Bytes) -> Option<()> {
    let revocation_list = vec![signed("X509 CRL", content).into()];
    admits(&encoded(&FabricMspConfig { revocation_list, ..rooted_in(CA) }), MEMBER)
}

/// Sets an MSP up and asks it everything about a certificate.
fn admits(config: &Bytes, pem: &str) -> Option<()> {
    let certificate = taken(TlsCertificate::from_pem(pem.as_bytes())?)?;
    let msp = taken(Msp::new(&MspConfig { r#type: 0, config: config.clone() }, MspVersion::V3_0))?;
    taken(TlsAuthorities::of([&msp]).check(&certificate, NOW));
    let identity = taken(msp.identity(&serialized(pem)))?;
    taken(identity.validate());
    let _ = (identity.subject(), identity.attributes(), identity.is_node());
    if let Ok((_, theirs)) = parse_x509_certificate(identity.certificate_der()) {
        assert_eq!(identity.not_before(), theirs.validity().not_before.timestamp());
        assert_eq!(identity.expires_at(), theirs.validity().not_after.timestamp());
    }
    Some(())
}

fn request(content: &Bytes) -> Option<()> {
    Csr::read(&signed("CERTIFICATE REQUEST", content)).ok().map(drop)
}

fn private_key(der: &Bytes) -> Option<()> {
    let key = encode_pem("PRIVATE KEY", der);
    let signer = taken(SigningIdentity::from_pem("A", MEMBER.as_bytes(), key.as_bytes()))?;
    let signature = signer.sign(MESSAGE).expect("a key that was taken signs");
    assert!(ecdsa(&signature.into()).is_some(), "a key that was taken is the certificate's");
    Some(())
}

fn ecdsa(der: &Bytes) -> Option<()> {
    let peer = LEDGER.bundle().msps().identity(&ECDSA.serialized()).expect("a member");
    let (is_low, leniently) = (signature::is_low_s(der), taken(peer.verify(MESSAGE, der)));
    taken(peer.verify_strict(MESSAGE, der))?;
    assert!(is_low && leniently.is_some());
    assert!(peer.verify(b"another message", der).is_err());
    Some(())
}

fn yaml(text: &Bytes) -> Option<()> {
    let text = str::from_utf8(text).ok()?;
    let config = taken(config_yaml::read(text))?;
    assert_eq!(config_yaml::read(&format!("# comment\n{text}")), Ok(config));
    Some(())
}

fn rooted_in(pem: &str) -> FabricMspConfig {
    FabricMspConfig {
        name: "A".into(),
        root_certs: vec![pem.to_owned().into()],
        fabric_node_ous: Some(default_node_ous(b"")),
        ..FabricMspConfig::default()
    }
}

fn serialized(pem: &str) -> Bytes {
    encoded(&SerializedIdentity { mspid: "A".into(), id_bytes: pem.to_owned().into() })
}

/// Signs with the authority's key, so that a changed certificate is read beyond its signature.
fn signed(kind: &str, content: &[u8]) -> String {
    let body = element(SEQUENCE, content);
    let signature = element(BIT_STRING, &[&[0], &sign(&body)[..]].concat());
    encode_pem(kind, &element(SEQUENCE, &[&body, ECDSA_WITH_SHA256, &signature].concat()))
}

fn sign(message: &[u8]) -> Bytes {
    ECDSA.sign(message).expect("our key signs").into()
}

/// The content of what is signed in each block.
fn unsigned(pem: &str) -> Vec<Bytes> {
    let content = |der: &Bytes| Some(der.slice_ref(split(split(der)?.1)?.1));
    blocks(pem).iter().filter_map(content).collect()
}

fn blocks(pem: &str) -> Vec<Bytes> {
    let all = std::iter::successors(decode_pem(pem.as_bytes()), |block| decode_pem(block.rest));
    all.map(|block| block.bytes.into()).collect()
}
