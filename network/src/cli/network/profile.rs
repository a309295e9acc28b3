//! `carecord network profile`.

use clap::Args;

use crate::base::connection_profile;
use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::output::Output;
use crate::state::NetworkDir;

#[derive(Debug, Args)]
pub(in crate::cli) struct Profile {
    #[command(flatten)]
    folder: Folder,
    /// The application's organisation.
    organisation: String,
    /// Also list its channels with all peers and orderers, for an application that does not use service discovery.
    #[arg(long)]
    no_discovery: bool,
}

impl Profile {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let file = NetworkDir::new(&self.folder.dir)?.read()?;
        let own = file.organisation(&self.organisation)?;
        let profile = match self.no_discovery {
            true => connection_profile::without_discovery(&file, own)?,
            false => connection_profile::for_discovery(&file, own)?,
        };
        output.result(&profile, || connection_profile::yaml(&profile).trim_end().to_owned());
        Ok(())
    }
}
