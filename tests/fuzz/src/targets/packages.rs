//! Chaincode packages: gzip, tar, the JSON files inside and their templates. No address in them is dialled.

use std::sync::LazyLock;

use bytes::Bytes;
use serde_json::json;

use crate::borrowed::packages::{self, Code, Own};
use crate::mutate::Shape::{Flat, Json};
use crate::world::identities::{CA, KEY, MEMBER};
use crate::world::texts;
use crate::{Target, Way};

/// A label can be a file's name, a service has a port, and only templates are changed by filling in.
pub const TARGET: Target = Target {
    name: "packages",
    ways: &[
        Way::new("package", Flat, |bytes| read(bytes), || vec![gzip(&built_in(BUILT_IN)).into()]),
        Way::new("archive", Flat, |tar| read(&gzip(&summed(tar))), archive_seeds),
        Way::new("metadata", Json, |json| read(&gzip(&built_in(json))), || vec![BUILT_IN.into()]),
        Way::new("connection", Json, connection, connection_seeds),
        Way::new("template", Flat, template, || texts(&["a {{- .host -}} :{{.ports.first}}"])),
    ],
};

const BUILT_IN: &[u8] = br#"{"type":"carecord","label":"health_1.0"}"#;
const SERVICE: &[u8] = br#"{"type":"ccaas","label":"notes"}"#;
const TAR_BLOCK: usize = 512;

static OWN: LazyLock<Own> = LazyLock::new(|| {
    let values = json!({"host": "notes.fuzz.test", "ports": {"first": 9999}, "ca": CA, "list": []});
    Own { built_in: vec!["health".into()], values: serde_json::from_value(values).expect("a map") }
});

fn read(package: &[u8]) -> Option<()> {
    let (label, code) = packages::read(package, &OWN)?;
    assert!(!label.is_empty() && !label.starts_with('.') && !label.contains(['/', ':', '\0']));
    match code {
        Code::BuiltIn(name) => assert!(OWN.built_in.contains(&name)),
        Code::Source(kind) => assert!(kind != "ccaas" && kind != "carecord"),
        Code::Service(endpoint) => {
            let (_, port) = endpoint.address.rsplit_once(':').expect("an address has a port");
            assert!(port.parse::<u16>().is_ok(), "{port:?} is no port");
        }
    }
    Some(())
}

fn connection(json: &Bytes) -> Option<()> {
    read(&gzip(&outer(SERVICE, ("connection.json", json))))
}

fn connection_seeds() -> Vec<Bytes> {
    let plain = json!({"address": "[2001:db8::1]:9999", "dial_timeout": "10s"});
    let secured = json!({
        "address": "{{.host}}:{{.ports.first}}", "tls_required": true, "root_cert": "{{.ca}}",
        "client_auth_required": true, "client_key": KEY, "client_cert": MEMBER,
    });
    [plain, secured].map(|json| json.to_string().into()).to_vec()
}

fn template(text: &Bytes) -> Option<()> {
    let text = str::from_utf8(text).ok()?;
    let filled = packages::fill(text, &OWN);
    assert!(text.contains("{{") || filled.as_deref() == Some(text));
    assert!(!filled?.contains("{{"), "a template is left");
    Some(())
}

fn archive_seeds() -> Vec<Bytes> {
    vec![built_in(BUILT_IN).into(), tar(&[(&"long".repeat(40), b"12 path=abc\n")]).into()]
}

fn built_in(metadata: &[u8]) -> Vec<u8> {
    outer(metadata, ("chaincode.json", br#"{"name":"health"}"#))
}

fn outer(metadata: &[u8], file: (&str, &[u8])) -> Vec<u8> {
    tar(&[("metadata.json", metadata), ("code.tar.gz", &gzip(&tar(&[file])))])
}

fn tar(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut archive = tar::Builder::new(Vec::new());
    for (name, content) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        archive.append_data(&mut header, name, *content).expect("writing to memory");
    }
    archive.into_inner().expect("writing to memory")
}

/// The archive with a good checksum in all that looks like a header.
fn summed(archive: &[u8]) -> Vec<u8> {
    let mut archive = archive.to_vec();
    for block in archive.as_chunks_mut::<TAR_BLOCK>().0 {
        let mut header = tar::Header::from_byte_slice(block).clone();
        if header.as_gnu().is_some() || header.as_ustar().is_some() {
            header.set_cksum();
            block.copy_from_slice(header.as_bytes());
        }
    }
    archive
}

/// One stored block of less than 64 KiB: a compressor would take more time than the parser.
fn gzip(bytes: &[u8]) -> Vec<u8> {
    const HEAD: &[u8] = b"\x1f\x8b\x08\0\0\0\0\0\0\xff\x01";
    let length = bytes.len() as u16;
    let lengths = [length, !length].map(u16::to_le_bytes);
    let tail = [crc32fast::hash(bytes), length.into()].map(u32::to_le_bytes);
    [HEAD, lengths.as_flattened(), bytes, tail.as_flattened()].concat()
}
