//! Group `outside`: `osnadmin` with certificates as `cryptogen` makes them, which say nothing of their holders.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::{read_text, replace_file, replace_secret};
use carecord_ca::Validity;
use carecord_ca::layout::{OrganisationFolder, Tree};

use super::gateway_sdk::{TOPOLOGY, fabric_sdk_on};
use crate::trial::Trial;
use crate::{Check, Context, Finding};

const PATIENCE: Duration = Duration::from_secs(120);
/// Fewer means that tests were lost.
const TESTS_MIN: u64 = 3;
const ORDERERS: &str = "Orderer";
/// A channel that an administrator without the unit makes.
const CREATE: [&str; 7] =
    ["channel", "create", "cryptogen", "--orderer", "orderer1", "--member", "HospitalA"];

pub(super) const CHECKS: &[Check] = &[Check {
    name: "osnadmin-cryptogen",
    group: "outside",
    goal: "The osnadmin client of the independent crate fabric-sdk joins and removes channels with certificates that lack the \
           admin OU where node.toml allows it, and is refused elsewhere",
    work: |context| Box::pin(work(context)),
}];

async fn work(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "osnadmin-cryptogen", TOPOLOGY).await?;
    certify(&trial)?;
    let refused = trial.carecord(&CREATE).run(PATIENCE).await?;
    if refused.ok || !refused.err.contains("unit (OU) admin") {
        return Ok(Finding::new(
            format!("not refused by default: {}", refused.last_words()),
            false,
        ));
    }
    trial.run(&["network", "down"], PATIENCE).await?;
    for node in trial.session().file().nodes_of("orderer") {
        let text = read_text(&node.config_file)?;
        let text = format!("any_certificate_administers = true\n{text}");
        replace_file(&node.config_file, text.as_bytes())?;
    }
    trial.restart().await?;
    fabric_sdk_on(context, &trial, &["--test", "osnadmin"], TESTS_MIN).await
}

/// Gives the orderers' administrator a TLS certificate with a name and nothing else.
fn certify(trial: &Trial) -> Outcome<()> {
    let failed = |error: carecord_ca::Error| Failure::new(Code::Short, error);
    let file = trial.session().file();
    let (entry, admin) = (file.organisation(ORDERERS)?, file.admin(ORDERERS)?);
    let root = trial.dir().join("organizations");
    let folder = OrganisationFolder::new(&root, Tree::Orderers, &entry.domain).map_err(failed)?;
    let validity = Validity::days_from(carecord::bringup::now_unix_s(), 1);
    let name = format!("Admin@{}", entry.domain);
    let issued = folder.load().and_then(|own| own.tls(&name, &[], validity)).map_err(failed)?;
    replace_file(&admin.tls_certificate_file, issued.certificate_pem.as_bytes())?;
    replace_secret(&admin.tls_key_file, issued.key_pem.as_bytes())
}
