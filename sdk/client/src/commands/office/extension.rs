//! The extension under which another person's file is saved.
//!
//! It comes from the content, never from its author. Markup is named as text, so that opening it
//! runs no script. `vectors/untrusted.json` holds JavaScript's `formats/file-names.js` to the same results.

/// How much of a file decides its extension.
pub(super) const HEAD_BYTES: u64 = 512;

/// The bytes by which a type is recognised, with their offsets.
type Signature = &'static [(usize, &'static [u8])];

const SIGNATURES: [(&str, Signature); 16] = [
    ("pdf", &[(0, b"%PDF")]),
    ("png", &[(0, b"\x89PNG")]),
    ("jpg", &[(0, b"\xff\xd8\xff")]),
    ("dcm", &[(128, b"DICM")]),
    ("webp", &[(0, b"RIFF"), (8, b"WEBP")]),
    ("gif", &[(0, b"GIF8")]),
    ("bmp", &[(0, b"BM"), (6, b"\0\0\0\0")]),
    ("avif", &[(4, b"ftypavif")]),
    ("heic", &[(4, b"ftyphei")]),
    ("heic", &[(4, b"ftypmif1")]),
    ("tiff", &[(0, b"II*\0")]),
    ("tiff", &[(0, b"MM\0*")]),
    ("zip", &[(0, b"PK\x03\x04")]),
    ("rtf", &[(0, b"{\\rtf")]),
    // UTF-16, by its byte order mark.
    ("txt", &[(0, b"\xff\xfe")]),
    ("txt", &[(0, b"\xfe\xff")]),
];

/// The extension for a file that begins with `head`.
pub(super) fn extension(head: &[u8]) -> &'static str {
    let has = |(offset, bytes): &(usize, &[u8])| {
        head.get(*offset..).is_some_and(|rest| rest.starts_with(bytes))
    };
    match SIGNATURES.iter().find(|(_, signature)| signature.iter().all(has)) {
        Some((extension, _)) => extension,
        None if head.contains(&0) => "bin",
        None if head.trim_ascii_start().starts_with(b"{") => "json",
        None => "txt",
    }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn extensions_match_the_shared_vectors() {
        let vectors: Value =
            serde_json::from_str(include_str!("../../../vectors/untrusted.json")).unwrap();
        for case in vectors["files"].as_array().unwrap() {
            let latin1 = case["head"].as_str().unwrap().chars();
            let head = Vec::from_iter(latin1.map(|byte| u8::try_from(byte).unwrap()));
            assert_eq!(extension(&head), case["extension"], "{case}");
        }
    }
}
