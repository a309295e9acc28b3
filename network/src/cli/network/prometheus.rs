//! `carecord network prometheus`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::host::bringup::scrape;
use crate::output::Output;
use crate::state::NetworkDir;

#[derive(Debug, Args)]
pub(in crate::cli) struct Prometheus {
    #[command(flatten)]
    folder: Folder,
    /// Write a self-contained copy to this directory, for a Prometheus that cannot read the network directory.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

impl Prometheus {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        let file = dir.read()?;
        match &self.out {
            Some(out) => scrape::export(&dir, &file, out)?,
            None => scrape::write(&dir, &file)?,
        }
        let config = self.out.as_deref().unwrap_or_else(|| dir.root()).join(scrape::FILE);
        let value = json!({"schema": "carecord.prometheus/v1", "config_file": config});
        output.result(&value, || format!("wrote {} and its alert rules", config.display()));
        Ok(())
    }
}
