//! The home channels that a network's topology file declares.

use super::Main;
use crate::base::topology::{DeclaredHome, Settings};
use crate::error::Outcome;
use crate::host::bringup::Unserved;
use crate::output::Output;
use crate::session::Session;
use crate::state::NetworkDir;

/// Creates those that are not open yet. An open one is left as it is, because its witnesses may have been replaced.
pub(crate) async fn create(dir: &NetworkDir, unserved: &[Unserved], output: Output) -> Outcome<()> {
    for DeclaredHome { main, hospital, witnesses } in missing(dir, unserved).await? {
        let step = output.step("home channel");
        super::create(&Session::open(dir.root())?, &main, &hospital, &witnesses).await?;
        step.done(&format!("{hospital}, with the witnesses {}", witnesses.join(" and ")));
    }
    Ok(())
}

/// Whether a running network lacks one, because its first start was interrupted.
pub(crate) async fn is_unfinished(dir: &NetworkDir) -> bool {
    missing(dir, &[]).await.is_ok_and(|homes| !homes.is_empty())
}

async fn missing(dir: &NetworkDir, unserved: &[Unserved]) -> Outcome<Vec<DeclaredHome>> {
    let mut missing = Vec::new();
    let declared = Settings::read(&dir.topology()).homes.into_iter();
    for home in declared.filter(|home| unserved.iter().all(|it| it.channel != home.main)) {
        let session = Session::open(dir.root())?;
        let main = Main { session: &session, name: &home.main };
        let hospital = main.msp_id(&home.hospital)?;
        if !main.homes().await?.iter().any(|it| it.hospital == hospital && it.is_open()) {
            missing.push(home);
        }
    }
    Ok(missing)
}
