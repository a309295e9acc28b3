//! Group `health`: key wraps and content ids as packages of others compute them.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_proto::content;
use carecord_sdk::keys;
use carecord_sdk::seal::{Binding, DataKey};
use carecord_sdk::wrap::{self, EncryptionKey};
use serde_json::{Value, json};

use crate::program::Program;
use crate::suite::sources;
use crate::{Check, Context, Finding};

const PATIENCE: Duration = Duration::from_secs(600);
/// The PyPI package, at the version that the check was written with.
const PYHPKE: &str = "pyhpke==0.6.5";
const WRAPS: u64 = 100;
/// Lengths around one block, a chunk, the largest raw content, a full node of the tree and one level more.
const SIZES: &[usize] = &[
    0,
    1,
    255,
    256 << 10,
    (256 << 10) + 1,
    1 << 20,
    (1 << 20) + 1,
    (5 << 20) + 17,
    174 * (256 << 10),
    174 * (256 << 10) + 1,
];

/// The PyPI package, at the version that the checks were written with.
pub(super) const FHIR_RESOURCES: &str = "fhir.resources==8.3.0";

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "wraps-pyhpke",
        group: "health",
        goal: "100 wrapped keys open with the PyPI package pyhpke, and do not open with altered info or associated data",
        work: |context| Box::pin(wraps(context)),
    },
    Check {
        name: "content-ids",
        group: "health",
        goal: "Content ids equal those of the npm packages multiformats and ipfs-unixfs",
        work: |context| Box::pin(content_ids(context)),
    },
];

async fn wraps(context: &Context) -> Outcome<Finding> {
    let python = python("pyhpke", PYHPKE).await?;
    let file = context.work.join("wraps.json");
    let wraps = (0..WRAPS).map(one_wrap).collect::<Outcome<Vec<Value>>>()?;
    write(&file, &json!(wraps))?;
    let script = folder().join("open_wraps.py");
    let said = Program::new(python).args([&script, &file]).succeed(PATIENCE).await?;
    let answer = answer(&said.out)?;
    let count = |name: &str| answer[name].as_u64().unwrap_or_default();
    let (same, refused) = (count("same"), count("refused"));
    let ok = same == WRAPS && refused == 2 * WRAPS;
    Ok(Finding::new(format!("{same} wraps opened, {refused} altered ones refused"), ok))
}

/// A wrap, and what its reader needs to open it.
fn one_wrap(version: u64) -> Outcome<Value> {
    let failed = |error: &dyn std::fmt::Display| Failure::new(Code::Short, error.to_string());
    let key = DataKey::random().map_err(|error| failed(&error))?;
    let words = keys::Words::random().map_err(|error| failed(&error))?;
    let reader: EncryptionKey = keys::Keys::new(words.seed("")).encryption();
    let binding = Binding { record_id: "0123456789abcdef0123456789abcdef", version };
    let kid = format!("{version:032x}");
    let wrapped = wrap::wrap(&key, "dek", binding, &kid, reader.public());
    let wrapped = wrapped.map_err(|error| failed(&error))?;
    Ok(json!({
        "private": hex::encode(reader.to_bytes()),
        "kid": kid,
        "enc": hex::encode(&wrapped.enc),
        "ciphertext": hex::encode(&wrapped.ciphertext),
        "aad": hex::encode(binding.associated_data()),
        "key": hex::encode(key.as_bytes()),
    }))
}

async fn content_ids(context: &Context) -> Outcome<Finding> {
    let place = crate::run::cache().join("outside");
    std::fs::create_dir_all(&place).map_err(|error| Failure::new(Code::Short, error))?;
    for name in ["package.json", "package-lock.json", "content-ids.mjs"] {
        let copied = std::fs::copy(folder().join(name), place.join(name));
        copied.map_err(|error| Failure::new(Code::Short, error).at(name))?;
    }
    let npm = ["ci", "--silent", "--prefer-offline", "--no-audit", "--no-fund"];
    Program::new("npm").args(npm).within(&place).succeed(PATIENCE).await?;
    let file = context.work.join("content-ids.json");
    let contents: Vec<Value> = SIZES.iter().map(|size| one_id(*size)).collect();
    write(&file, &json!(contents))?;
    let script = place.join("content-ids.mjs");
    let said = Program::new("node").args([&script, &file]).succeed(PATIENCE).await?;
    let answer = answer(&said.out)?;
    let differ = answer["differ"].as_array().map_or(SIZES.len(), Vec::len);
    let compared = answer["compared"].as_u64().unwrap_or_default();
    let ok = differ == 0 && compared == SIZES.len() as u64;
    let finding = Finding::new(format!("{compared} content ids compared, {differ} differ"), ok);
    Ok(if ok { finding } else { finding.remark(answer.to_string()) })
}

fn one_id(size: usize) -> Value {
    let mut hasher = content::Hasher::default();
    for from in (0..size).step_by(1 << 20) {
        let piece: Vec<u8> =
            (from..size.min(from + (1 << 20))).map(|at| ((at * 31) >> 3) as u8).collect();
        hasher.update(&piece);
    }
    json!({"size": size, "id": hasher.finish()})
}

/// Python with one package of PyPI, as `module`, in an environment of the cache folder.
pub(super) async fn python(module: &str, package: &str) -> Outcome<PathBuf> {
    let folder = crate::run::cache().join(module);
    let python = folder.join("bin/python");
    // Checks run side by side, and only one may install the environment.
    let lock = std::fs::File::create(folder.with_added_extension("lock"));
    let _lock =
        lock.and_then(|it| it.lock().map(|()| it)).map_err(|it| Failure::file(&folder, &it))?;
    let has = Program::new(&python).args(["-c", &format!("import {module}")]).run(PATIENCE).await;
    if !has.is_ok_and(|said| said.ok) {
        let made = Program::new("python3").args(["-m", "venv"]).args([&folder]);
        made.succeed(PATIENCE)
            .await
            .map_err(|failure| failure.hint("it needs the packages python3 and python3-venv"))?;
        let install = ["-m", "pip", "install", "--quiet", package];
        Program::new(&python).args(install).succeed(PATIENCE).await?;
    }
    Ok(python)
}

/// Where the scripts lie that others' packages run.
pub(super) fn folder() -> PathBuf {
    sources().join("tests/compat/outside")
}

pub(super) fn write(file: &Path, value: &Value) -> Outcome<()> {
    carecord::state::replace_file(file, value.to_string().as_bytes())
}

/// What a script's last line says.
pub(super) fn answer(out: &str) -> Outcome<Value> {
    let line = out.lines().last().unwrap_or_default();
    serde_json::from_str(line).map_err(|error| Failure::new(Code::Short, error))
}
