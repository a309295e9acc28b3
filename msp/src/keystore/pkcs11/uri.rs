//! The subset of RFC 7512 that names a token and a key. Errors never quote a URI, because it might contain a PIN.

use std::collections::BTreeMap;
use std::path::Path;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, percent_encode};

use super::failed;
use crate::Error;

const SCHEME: &str = "pkcs11:";
const PATH_ATTRIBUTES: [&str; 5] = ["token", "serial", "object", "id", "type"];
const QUERY_ATTRIBUTES: [&str; 2] = ["module-path", "pin-source"];
const PATH_ESCAPES: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');
const QUERY_ESCAPES: &AsciiSet = &PATH_ESCAPES.remove(b'/');

/// A token, with the library that drives it and the file that holds its PIN.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Token {
    pub(super) label: String,
    pub(super) serial: Option<String>,
    pub(super) module: String,
    pin_file: String,
}

/// The attributes that select a key pair in a token.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Object {
    pub(super) label: Option<Vec<u8>>,
    pub(super) id: Option<Vec<u8>>,
}

struct Attributes<'a>(BTreeMap<&'a str, Vec<u8>>);

/// Whether the content of a key file is a PKCS#11 URI.
pub fn is_uri(key_file: impl AsRef<[u8]>) -> bool {
    key_file.as_ref().trim_ascii_start().starts_with(SCHEME.as_bytes())
}

impl Token {
    /// Reads the URI of a token, or of a key in it.
    pub fn parse(uri: &str) -> Result<Self, Error> {
        parse(uri).map(|(token, _)| token)
    }

    /// The file that holds the user PIN.
    pub fn pin_file(&self) -> &Path {
        Path::new(&self.pin_file)
    }
}

pub(super) fn parse(uri: &str) -> Result<(Token, Object), Error> {
    let rest = uri.trim().strip_prefix(SCHEME);
    let rest = rest.ok_or_else(|| failed("the URI must start with `pkcs11:`"))?;
    if rest.contains("pin-value") {
        return Err(failed("the URI must not contain the PIN: name its file with `pin-source`"));
    }
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let mut path = Attributes::read(path, ';', &PATH_ATTRIBUTES)?;
    let mut query = Attributes::read(query, '&', &QUERY_ATTRIBUTES)?;
    if path.text("type")?.is_some_and(|it| it != "private") {
        return Err(failed("the URI's `type` must be `private`"));
    }
    let token = Token {
        label: path.text("token")?.ok_or_else(|| failed("the URI needs `token`"))?,
        serial: path.text("serial")?,
        module: query.file("module-path")?,
        pin_file: query.file("pin-source")?,
    };
    Ok((token, Object { label: path.0.remove("object"), id: path.0.remove("id") }))
}

pub(super) fn format(token: &Token, object: &Object) -> String {
    let named =
        |name: &str, value: &[u8]| format!("{name}={}", percent_encode(value, PATH_ESCAPES));
    let escaped = |id: &[u8]| String::from_iter(id.iter().map(|byte| format!("%{byte:02X}")));
    let mut path = vec![named("token", token.label.as_bytes())];
    path.extend(token.serial.as_deref().map(|it| named("serial", it.as_bytes())));
    path.extend(object.label.as_deref().map(|it| named("object", it)));
    path.extend(object.id.as_deref().map(|it| format!("id={}", escaped(it))));
    let module = percent_encode(token.module.as_bytes(), QUERY_ESCAPES);
    let pin = percent_encode(token.pin_file.as_bytes(), QUERY_ESCAPES);
    format!("{SCHEME}{};type=private?module-path={module}&pin-source=file:{pin}", path.join(";"))
}

impl<'a> Attributes<'a> {
    fn read(text: &'a str, separator: char, known: &[&str]) -> Result<Self, Error> {
        let mut all: BTreeMap<&str, Vec<u8>> = BTreeMap::new();
        for pair in text.split_terminator(separator) {
            let Some((name, value)) = pair.split_once('=').filter(|it| known.contains(&it.0))
            else {
                let known = known.join(", ");
                return Err(failed(format!("an attribute of the URI is none of {known}")));
            };
            if value.is_empty() || all.insert(name, percent_decode_str(value).collect()).is_some() {
                return Err(failed(format!("the URI's `{name}` is empty or repeated")));
            }
        }
        Ok(Self(all))
    }

    fn text(&mut self, name: &str) -> Result<Option<String>, Error> {
        let text = self.0.remove(name).map(String::from_utf8).transpose();
        text.map_err(|_| failed(format!("the URI's `{name}` is not UTF-8")))
    }

    fn file(&mut self, name: &str) -> Result<String, Error> {
        let text = self.text(name)?.unwrap_or_default();
        let path = text.trim_start_matches("file://").trim_start_matches("file:");
        if !Path::new(path).is_absolute() {
            return Err(failed(format!("the URI needs `{name}` with an absolute path")));
        }
        Ok(path.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const QUERY: &str = "module-path=/lib/a%26b.so&pin-source=file:/etc/pin";

    #[test]
    fn reserved_characters_survive_a_round_trip() {
        let uri = format!(
            "pkcs11:token=a%20%3B%3F;serial=7;object=ca.a;id=%00%41%FF;type=private?{QUERY}"
        );
        let (token, object) = parse(&format!("{uri}\n")).unwrap();
        assert_eq!((token.label.as_str(), token.module.as_str()), ("a ;?", "/lib/a&b.so"));
        assert_eq!(token.pin_file(), Path::new("/etc/pin"));
        assert_eq!(object.id, Some(vec![0, 0x41, 0xff]));
        assert_eq!(format(&token, &object), uri);
    }

    #[test]
    fn a_bad_uri_is_refused_without_being_quoted() {
        for uri in [
            "s3cret".to_owned(),
            format!("pkcs11:?{QUERY}"),
            format!("pkcs11:token=a?{QUERY}&pin-value=s3cret"),
            format!("pkcs11:token=a?{QUERY};pin-value=s3cret"),
            format!("pkcs11:token=a;s3cret?{QUERY}"),
            format!("pkcs11:token=a;token=b?{QUERY}"),
            format!("pkcs11:token=a;type=cert?{QUERY}"),
            format!("pkcs11:token=%FF?{QUERY}"),
            "pkcs11:token=a?module-path=/a.so&pin-source=s3cret".to_owned(),
            "pkcs11:token=a?module-path=a.so&pin-source=/pin".to_owned(),
        ] {
            assert!(!parse(&uri).unwrap_err().to_string().contains("s3cret"), "{uri}");
        }
    }
}
