//! `carecord configtx`: what Fabric's `configtxlator` does.

use std::io::Write;
use std::path::{Path, PathBuf};

use carecord_proto::common::Config;
use clap::{Args, Subcommand};
use prost::Message;

use crate::admin::configtx;
use crate::admin::configuring::compute_update;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::replace_file;

/// Stands for standard input or output.
const STANDARD: &str = "-";

#[derive(Debug, Subcommand)]
pub(super) enum Configtx {
    /// Decode a protobuf message to JSON.
    Decode(Convert),
    /// Encode JSON as a protobuf message.
    Encode(Convert),
    /// Compute the update between two channel configurations.
    ComputeUpdate {
        /// Name of the channel.
        #[arg(short = 'C', long)]
        channel: String,
        /// File with the current configuration (common.Config), as protobuf or JSON.
        #[arg(long, value_name = "FILE")]
        original: PathBuf,
        /// File with the desired configuration.
        #[arg(long, value_name = "FILE")]
        updated: PathBuf,
        /// File to write the common.ConfigUpdate to, or `-` for standard output.
        #[arg(long, value_name = "FILE", default_value = STANDARD)]
        out: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(super) struct Convert {
    /// Message type, such as common.Block, common.Config, common.ConfigUpdate or common.Envelope.
    #[arg(long = "type", value_name = "TYPE")]
    name: String,
    /// File to read, or `-` for standard input.
    #[arg(default_value = STANDARD)]
    input: PathBuf,
    /// File to write, or `-` for standard output.
    #[arg(long, value_name = "FILE", default_value = STANDARD)]
    out: PathBuf,
}

// === impl Configtx ===

impl Configtx {
    pub(super) fn run(self) -> Outcome<()> {
        match self {
            Self::Decode(convert) => {
                let json = configtx::decode(&convert.name, &read(&convert.input)?)
                    .map_err(|failure| failure.at(convert.input.display()))?;
                write(&convert.out, configtx::text(&json).as_bytes())
            }
            Self::Encode(convert) => {
                let json = json(&convert.input, &read(&convert.input)?)?;
                let bytes = configtx::encode(&convert.name, &json)
                    .map_err(|failure| failure.at(convert.input.display()))?;
                write(&convert.out, &bytes)
            }
            Self::ComputeUpdate { channel, original, updated, out } => {
                let update = compute_update(&channel, &config(&original)?, &config(&updated)?)?;
                write(&out, &update)
            }
        }
    }
}

/// A configuration from a file: JSON, or the message itself.
pub(super) fn config(path: &Path) -> Outcome<Config> {
    let bytes = read(path)?;
    let first = bytes.iter().find(|byte| !byte.is_ascii_whitespace());
    if first == Some(&b'{') {
        return configtx::from_json("common.Config", &json(path, &bytes)?)
            .map_err(|failure| failure.at(path.display()));
    }
    Config::decode(bytes.as_slice())
        .map_err(|error| Failure::new(Code::ConfigFile, error).at(path.display()))
}

pub(super) fn json(path: &Path, bytes: &[u8]) -> Outcome<serde_json::Value> {
    serde_json::from_slice(bytes)
        .map_err(|error| Failure::new(Code::ConfigFile, error).at(path.display()))
}

fn read(path: &Path) -> Outcome<Vec<u8>> {
    if path != Path::new(STANDARD) {
        return crate::state::read_file(path);
    }
    crate::state::read_stream(std::io::stdin(), crate::state::INPUT_BYTES_MAX)
        .map_err(|error| Failure::file(path, &error))
}

/// Writes a file whole or not at all.
pub(super) fn write(path: &Path, bytes: &[u8]) -> Outcome<()> {
    if path != Path::new(STANDARD) {
        return replace_file(path, bytes);
    }
    std::io::stdout().lock().write_all(bytes).map_err(|error| Failure::file(path, &error))
}
