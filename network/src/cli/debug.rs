//! `carecord debug`: a bundle for support, and the search for what must not be on a disk.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::json;

use crate::cli::target::Folder;
use crate::error::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::state::NetworkDir;
use crate::tools::scan::{self, Options, Terms};
use crate::tools::support;

#[derive(Debug, Subcommand)]
pub(super) enum Debug {
    /// Archive logs, configuration, versions and metrics for support, without keys, names or health data.
    Bundle(Bundle),
    /// Scan all nodes' directories for names, addresses, ids and keys, in plain and encoded forms.
    Scan(Scan),
    /// Test the scan: plant a marker in a copy of every store, and check that the scan finds it.
    Canary {
        /// Directory of a stopped network.
        #[arg(long, value_name = "DIR", env = "CARECORD_DIR")]
        dir: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(super) struct Scan {
    /// Network directory.
    #[arg(long, value_name = "DIR", env = "CARECORD_DIR")]
    dir: PathBuf,
    #[command(flatten)]
    sought: Sought,
    /// Print the values that were found. Without this option the report is safe to share.
    #[arg(long)]
    show: bool,
}

#[derive(Debug, Args)]
pub(super) struct Bundle {
    #[command(flatten)]
    folder: Folder,
    /// File to write the archive to.
    #[arg(long, value_name = "FILE", default_value = "carecord-bundle.tar.gz")]
    out: PathBuf,
    #[command(flatten)]
    sought: Sought,
}

/// What a scan looks for.
#[derive(Debug, Args)]
struct Sought {
    /// File of terms to search for, one per line, as `class: text`.
    #[arg(long, value_name = "FILE")]
    terms: Vec<PathBuf>,
    /// Directory of FHIR R4 bundles whose patients' details are searched for.
    #[arg(long, value_name = "DIR")]
    fhir: Vec<PathBuf>,
    /// File of data keys to search for, one per line, in hexadecimal.
    #[arg(long, value_name = "FILE")]
    keys: Vec<PathBuf>,
}

// === impl Debug ===

impl Debug {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Bundle(bundle) => bundle.run(output),
            Self::Scan(scan) => scan.run(output),
            Self::Canary { dir } => {
                let proof = scan::canary::prove(&NetworkDir::new(&dir)?)?;
                output.result(&proof, || {
                    format!(
                        "all {} canaries found, in {} tables, {} record logs and the files",
                        proof.planted, proof.tables, proof.record_logs
                    )
                });
                Ok(())
            }
        }
    }
}

impl Bundle {
    fn run(self, output: Output) -> Outcome<()> {
        let file = NetworkDir::new(&self.folder.dir)?.read()?;
        let files = support::bundle(&file, self.sought.terms()?, &self.out)?;
        let value = json!({"schema": "carecord.bundled/v1", "out": self.out, "files": files});
        output.result(&value, || {
            format!(
                "{} has {} files of text; the scan found nothing in them",
                self.out.display(),
                files.len()
            )
        });
        Ok(())
    }
}

impl Sought {
    fn terms(&self) -> Outcome<Terms> {
        let mut terms = Terms::new();
        for path in &self.terms {
            terms.add_term_file(path)?;
        }
        for path in &self.fhir {
            terms.add_bundles(path)?;
        }
        for path in &self.keys {
            terms.add_key_file(path)?;
        }
        Ok(terms)
    }
}

impl Scan {
    fn run(self, output: Output) -> Outcome<()> {
        let terms = self.sought.terms()?;
        let options = Options { show: self.show, ..Options::default() };
        let report = scan::network(&NetworkDir::new(&self.dir)?, &terms, options)?;
        output.result(&report, || report.table());
        let failed = |code, reason: String, hint| {
            Err(Failure::foreign(code, Exit::Failed, reason).at(self.dir.display()).hint(hint))
        };
        if !report.clean {
            let reason = format!("{} places hold what must not be there", report.hits_total);
            return failed(
                scan::LEAK,
                reason,
                "the report lists the files. Add --show to print the values too",
            );
        }
        if !report.complete {
            let hint = "stop the network with `carecord network down` and scan again";
            return failed(scan::BLIND, "the scan could not read everything".to_owned(), hint);
        }
        Ok(())
    }
}
