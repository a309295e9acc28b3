//! Files that travel between hosts: JSON with a form's name, read with care for what people send in their place.

use std::io::Read;
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, replace_file};

/// Some thousand configuration blocks.
const BYTES_MAX: u64 = 256 << 20;
/// Forms that are taken for each other, and what they are called.
const KINDS: [(&str, &str); 6] = [
    ("carecord.card", "an organisation's card"),
    ("carecord.charter", "a network file"),
    ("carecord.invitation", "a person's invitation"),
    ("carecord.config-update", "an update that waits for signatures"),
    ("carecord.peer-export", "an export for a further peer"),
    ("carecord.definition", "a chaincode's definition"),
];

/// Reads a file of the form `schema`.
pub(crate) fn read<T: DeserializeOwned>(path: &Path, schema: &str) -> Outcome<T> {
    let text = text(path)?;
    let value: Value = serde_json::from_str(&text).map_err(|error| match error.is_eof() {
        true => unreadable(path, "the file is truncated").at(format!(
            "{}:{}",
            path.display(),
            error.line()
        )),
        false => unreadable(path, format!("this is not {} ({error})", kind(schema))),
    })?;
    let found = value["schema"].as_str().unwrap_or_default();
    if found == schema {
        return serde_json::from_value(value).map_err(|error| unreadable(path, error));
    }
    if kind(found) != kind(schema) {
        return Err(unreadable(path, format!("this is {}, not {}", kind(found), kind(schema)))
            .hint("`--help` says which file the command takes"));
    }
    Err(unreadable(
        path,
        format!("the file has the format {found:?}, but this version reads {schema}"),
    )
    .hint(
        "all members need the same version of carecord for this. `carecord --version` shows yours",
    ))
}

/// Whether the file says that it is of the kind of `schema`, in whatever version and state.
pub(crate) fn is_kind_of(path: &Path, schema: &str) -> Outcome<bool> {
    Ok(text(path)?.contains(family(schema)))
}

/// Writes `content` under the name of its form.
pub(crate) fn write(path: &Path, schema: &str, content: &impl Serialize) -> Outcome<()> {
    #[derive(Serialize)]
    struct Paper<'a, T> {
        schema: &'a str,
        #[serde(flatten)]
        content: T,
    }
    let text =
        serde_json::to_string_pretty(&Paper { schema, content }).expect("texts have a JSON form");
    replace_file(path, (text + "\n").as_bytes())
}

pub(crate) fn encoded(bytes: &[u8]) -> String {
    STANDARD.encode(bytes)
}

pub(crate) fn decoded(path: &Path, text: &str) -> Outcome<Vec<u8>> {
    STANDARD.decode(text).map_err(|error| unreadable(path, format!("the file is damaged: {error}")))
}

pub(crate) fn unreadable(path: &Path, cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Unreadable, cause)
        .at(path.display())
        .hint("have it sent again, as an attachment")
}

/// Without the mark that some editors put first, in UTF-8 or as Windows' shell writes it.
fn text(path: &Path) -> Outcome<String> {
    let secret = |what: &str| {
        let hint = "never share it. Send the descriptor (.card) that `carecord org new` wrote";
        Failure::new(Code::PrivateKey, what).at(path.display()).hint(hint)
    };
    if path.is_dir() {
        return Err(secret(
            "this is a directory, and an organisation's directory holds private keys",
        ));
    }
    let mut bytes = Vec::new();
    let read =
        std::fs::File::open(path).and_then(|file| file.take(BYTES_MAX + 1).read_to_end(&mut bytes));
    if read.map_err(|error| Failure::file(path, &error))? as u64 > BYTES_MAX {
        return Err(unreadable(path, format!("it has more than {} MiB", BYTES_MAX >> 20)));
    }
    let text = match bytes.strip_prefix(b"\xff\xfe") {
        Some(wide) => String::from_utf16_lossy(&Vec::from_iter(
            wide.as_chunks().0.iter().map(|it| u16::from_le_bytes(*it)),
        )),
        None => String::from_utf8_lossy(&bytes).trim_start_matches('\u{feff}').to_owned(),
    };
    if text.contains("PRIVATE KEY-----") {
        Err(secret("this file holds a private key"))
    } else {
        Ok(text)
    }
}

fn family(schema: &str) -> &str {
    schema.split('/').next().unwrap_or_default()
}

fn kind(schema: &str) -> &'static str {
    KINDS.iter().find(|(name, _)| *name == family(schema)).map_or("another file", |(_, kind)| kind)
}

/// Where a host keeps the card of its own organisation.
pub(crate) fn own_card(dir: &NetworkDir) -> PathBuf {
    dir.root().join("own.card")
}

/// Leaves a file alone that already has this text.
pub(crate) fn write_changed(path: &Path, text: &str) -> Outcome<()> {
    if std::fs::read_to_string(path).is_ok_and(|it| it == text) {
        return Ok(());
    }
    replace_file(path, text.as_bytes())
}
