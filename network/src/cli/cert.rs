//! `carecord cert`: how long certificates last, what they say, and new ones in their place.

mod check;
mod recover;
mod renew;
mod revoke;
mod root;
mod show;

use clap::Subcommand;

use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(super) enum Cert {
    /// List the certificates in a directory that expire soon, and fail if there are any. JSON output also lists the others.
    Check(check::Check),
    /// Show the contents of a certificate file.
    Show(show::Show),
    /// Renew certificates of nodes and users while the network runs.
    Renew(renew::Renew),
    /// Revoke certificates on the channels. Their holders lose all rights, and their open streams are closed.
    Revoke(revoke::Revoke),
    /// Extend expired certificates offline, so that the network can start and renew them.
    Recover(recover::Recover),
    /// Rotate an organisation's root CAs while the network runs.
    #[command(subcommand)]
    Root(root::Root),
}

// === impl Cert ===

impl Cert {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Check(command) => command.run(output).await,
            Self::Recover(command) => command.run(output),
            Self::Root(command) => command.run(output).await,
            Self::Show(command) => command.run(output),
            Self::Renew(command) => command.run(output).await,
            Self::Revoke(command) => command.run(output).await,
        }
    }
}

/// An end of life for people: a day, and how far off it is.
fn shown(not_after_unix_s: i64, lasts_s: i64) -> String {
    let day = time::OffsetDateTime::from_unix_timestamp(not_after_unix_s)
        .map_or_else(|_| not_after_unix_s.to_string(), |moment| moment.date().to_string());
    match lasts_s {
        ..0 => format!("{day} (expired)"),
        0..172_800 => format!("{day} ({} h)", lasts_s / 3_600),
        _ => format!("{day} ({} d)", lasts_s / 86_400),
    }
}
