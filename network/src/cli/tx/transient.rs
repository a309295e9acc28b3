//! Transient data from the command line and from files. No error repeats a value.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;

use carecord_comm::MAX_MESSAGE_BYTES;
use clap::Args;

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// The file name that means standard input.
const STDIN: &str = "-";

#[derive(Debug, Args)]
pub(super) struct Transient {
    /// Transient data, which the endorsers see and the ledger does not. Repeatable. For secrets use `--transient-file`.
    #[arg(long = "transient", value_name = "NAME=VALUE")]
    values: Vec<String>,
    /// Transient data with the exact bytes of a file, or of standard input for `-`. Repeatable.
    #[arg(long = "transient-file", value_name = "NAME=FILE")]
    files: Vec<String>,
}

impl Transient {
    /// All fields by name.
    pub(super) fn read(&self) -> Outcome<BTreeMap<&str, Vec<u8>>> {
        let values = pairs(&self.values, "--transient takes NAME=VALUE")?;
        let files = pairs(&self.files, "--transient-file takes NAME=FILE")?;
        if files.iter().filter(|(_, path)| *path == STDIN).count() > 1 {
            return Err(refused("only one transient field can be read from standard input"));
        }
        let values = values.into_iter().map(|(name, value)| (name, Ok(Vec::from(value))));
        let files = files.into_iter().map(|(name, path)| (name, content(path)));
        let mut fields = BTreeMap::new();
        for (name, value) in values.chain(files) {
            if fields.insert(name, value?).is_some() {
                return Err(refused(&format!("the transient field {name:?} is given twice")));
            }
        }
        Ok(fields)
    }
}

/// Fabric's `peer` tool takes a JSON map of base64 values, whose padding must not pass for the separator.
fn pairs<'a>(options: &'a [String], usage: &str) -> Outcome<Vec<(&'a str, &'a str)>> {
    let is_name = |name: &str| !name.is_empty() && !name.trim_start().starts_with('{');
    let pairs = options.iter().map(|option| option.split_once('=').filter(|pair| is_name(pair.0)));
    pairs.collect::<Option<_>>().ok_or_else(|| refused(usage))
}

fn content(path: &str) -> Outcome<Vec<u8>> {
    let (limit, mut bytes) = (MAX_MESSAGE_BYTES as u64 + 1, Vec::new());
    let read = match path {
        STDIN => std::io::stdin().take(limit).read_to_end(&mut bytes),
        _ => File::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes)),
    };
    if read.map_err(|error| Failure::file(path.as_ref(), &error))? > MAX_MESSAGE_BYTES {
        let cause = format!("a proposal may have {MAX_MESSAGE_BYTES} bytes");
        return Err(Failure::new(Code::Argument, cause).at(path));
    }
    Ok(bytes)
}

fn refused(cause: &str) -> Failure {
    Failure::new(Code::Argument, cause)
        .hint("give each field once, as in `--transient key=k1 --transient-file value=secret.json`")
}
