//! The text of attachments: notes and letters in plain text, HTML, XML or RTF, in the character set that they declare.

mod rtf;

use data_encoding::BASE64_NOPAD;
use encoding_rs::{Encoding, WINDOWS_1252};
use serde_json::Value;

use super::markup;
use crate::fhir::tables::{ATTACHMENT_ELEMENTS, HEAD_BYTES};

/// Why an attachment has no text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Unreadable {
    /// It has only a URL, or no content at all.
    #[error("its content is not stored in the record")]
    Absent,
    /// It is an image, a PDF or another binary format.
    #[error("its format is not text")]
    Format,
    /// Its data is not base64, or its character set is unknown.
    #[error("its content cannot be decoded")]
    Encoding,
}

/// The attachments anywhere in a resource. A Binary counts as one, also when it is contained.
pub fn all(resource: &Value) -> Vec<&Value> {
    let mut found = Vec::new();
    collect(resource, false, &mut found);
    found
}

fn collect<'a>(value: &'a Value, is_attachment: bool, found: &mut Vec<&'a Value>) {
    match value {
        Value::Array(items) => items.iter().for_each(|it| collect(it, is_attachment, found)),
        Value::Object(_) if is_attachment || value["resourceType"] == "Binary" => found.push(value),
        Value::Object(fields) => {
            for (name, field) in fields {
                let is_attachment = ATTACHMENT_ELEMENTS.contains(&name.as_str())
                    || name.ends_with("Attachment")
                    || (name == "content" && value["resourceType"] == "Media");
                collect(field, is_attachment, found);
            }
        }
        _ => {}
    }
}

/// The text of an Attachment or a Binary, without markup.
pub fn text(attachment: &Value) -> Result<String, Unreadable> {
    let data = attachment["data"].as_str().ok_or(Unreadable::Absent)?;
    let standard = data.bytes().filter_map(|byte| match byte {
        b'-' => Some(b'+'),
        b'_' => Some(b'/'),
        _ => (byte != b'=' && !byte.is_ascii_whitespace()).then_some(byte),
    });
    let bytes = BASE64_NOPAD.decode(&Vec::from_iter(standard)).map_err(|_| Unreadable::Encoding)?;
    text_of_bytes(&bytes, attachment["contentType"].as_str().unwrap_or_default())
}

/// The text of a file. Servers often give a wrong `content_type` or none, so the content has the last word.
pub(super) fn text_of_bytes(bytes: &[u8], content_type: &str) -> Result<String, Unreadable> {
    let content_type = content_type.trim().to_ascii_lowercase();
    let is_media = ["image/", "audio/", "video/"].iter().any(|it| content_type.starts_with(it));
    if is_media || bytes.trim_ascii_start().starts_with(b"%PDF") {
        return Err(Unreadable::Format);
    }
    if bytes.trim_ascii_start().starts_with(b"{\\rtf") {
        return Ok(rtf::text(bytes));
    }
    let text = decoded(bytes, &content_type)?;
    let is_binary = text.contains(|it| matches!(it, '\0'..='\u{8}'));
    // A CDA document can be a wrapper around an encoded PDF.
    if is_binary || (text.contains("nonXMLBody") && text.contains("B64")) {
        return Err(Unreadable::Format);
    }
    let start = String::from_iter(text.trim_start().chars().take(5)).to_ascii_lowercase();
    let is_markup = ["html", "/xml", "+xml"].iter().any(|it| content_type.contains(it))
        || ["<?xml", "<!doc", "<html"].contains(&start.as_str());
    Ok(if is_markup { markup::text(&text) } else { text })
}

/// A byte order mark counts first, then the declared character set. Without either, text that is not UTF-8 is Windows-1252.
fn decoded(bytes: &[u8], content_type: &str) -> Result<String, Unreadable> {
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(HEAD_BYTES)]).to_ascii_lowercase();
    let in_head = || label(&head, "encoding=").or_else(|| label(&head, "charset="));
    let label = label(content_type, "charset=")
        .or_else(|| in_head().filter(|it| head.trim_start().starts_with('<') && *it != "utf-16"));
    let declared = label.map(|it| Encoding::for_label_no_replacement(it.as_bytes()));
    let utf8 = std::str::from_utf8(bytes).ok();
    // Text that was converted to UTF-8 often keeps its old declaration.
    let is_converted = |it: &'static Encoding| it.is_single_byte() && utf8.is_some();
    let encoding = match (declared, utf8) {
        (Some(Some(it)), _) if it != encoding_rs::UTF_8 && !is_converted(it) => it,
        (_, Some(_)) => encoding_rs::UTF_8,
        (Some(None), None) => return Err(Unreadable::Encoding),
        (_, None) => WINDOWS_1252,
    };
    Ok(encoding.decode(bytes).0.into_owned())
}

fn label<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    let value = text.split_once(name)?.1.trim_start_matches(['"', '\'', ' ']);
    value.split(['"', '\'', ';', ' ', '>', '/']).next()
}

#[cfg(test)]
mod tests {
    use data_encoding::BASE64_MIME;
    use serde_json::json;

    use super::*;

    fn read(content_type: &str, bytes: &[u8]) -> Result<String, Unreadable> {
        text(&json!({"contentType": content_type, "data": BASE64_MIME.encode(bytes)}))
    }

    #[test]
    fn a_letter_is_read_in_its_format_and_character_set() {
        for (content_type, bytes, expected) in [
            ("text/plain", "Ödem <b>".as_bytes(), "Ödem <b>"),
            ("text/plain", b"\xd6dem", "Ödem"),
            ("Text/Plain; charset=\"ISO-8859-1\"", "Ödem".as_bytes(), "Ödem"),
            ("text/plain;charset=windows-1251", b"\xee\xf2\xe5\xea", "отек"),
            ("text/plain; charset=utf-16le", b"o\0k\0", "ok"),
            ("application/octet-stream", b"\xfe\xff\0\xd6\0l", "Öl"),
            ("text/html", b"<meta charset=koi8-r><p>\xcf\xd4</p>2<br>5", "от\n2\n5"),
            ("", b"<?xml version='1.0' encoding='ISO-8859-2'?><a>\xb3</a>", "ł"),
            (
                "application/rtf",
                br"{\rtf1{\fonttbl{\f0 Arial;}}\f0 hyper\b th\'e9rmie\par 2}",
                "hyperthérmie\n2",
            ),
            ("text/rtf", br"{\rtf1{\*\x y}{\pict 00ff}\uc1\u8805?5 \{a\}\cell b}", "≥5 {a}\tb"),
            ("text/rtf", br"{\rtf1{\fonttbl{\f1\fcharset204 A;}}{\f1\'ee}\'ee}", "оî"),
        ] {
            assert_eq!(read(content_type, bytes).as_deref(), Ok(expected), "{content_type}");
        }
    }

    #[test]
    fn an_attachment_without_text_says_why() {
        let wrapper = b"<nonXMLBody><text representation='B64'>JVBERi0=</text></nonXMLBody>";
        assert_eq!(read("text/plain", b"%PDF-1.7"), Err(Unreadable::Format));
        assert_eq!(read("application/msword", b"PK\x03\x04"), Err(Unreadable::Format));
        assert_eq!(read("text/xml", wrapper), Err(Unreadable::Format));
        assert_eq!(read("text/plain; charset=cp037", b"\xc1\xc2"), Err(Unreadable::Encoding));
        assert_eq!(text(&json!({"data": "not base64!"})), Err(Unreadable::Encoding));
        assert_eq!(text(&json!({"url": "Binary/1"})), Err(Unreadable::Absent));
    }

    #[test]
    fn attachments_are_found_at_any_depth_and_sampled_data_is_none() {
        let report = json!({
            "presentedForm": [{"title": "a"}], "valueSampledData": {"data": "1 2"},
            "contained": [{"resourceType": "Binary"}, {"resourceType": "Media", "content": {}}],
            "payload": [{"contentAttachment": {}}],
        });
        assert_eq!(all(&report).len(), 4);
    }
}
