//! New keys for the users whose wallets are on the host.

use std::path::PathBuf;

use carecord_ca::{Issued, Organisation};
use carecord_client::commands::key::{Successor, back_up_new_keys, replace_keys};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::admin::ca_client::failure as ca_failure;
use crate::admin::trusted_roots::leaves;
use crate::admin::trusted_roots::record::Roots;
use crate::base::certificates::DAYS;
use crate::base::tls_pairs;
use crate::codes::Code;
use crate::consortium::renewal;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::{UserEntry, read_file, remove_if_present, replace_secret};
use crate::wallet::{self, Wallet};

/// A user's next certificate and key. They are in the wallet, and in a backup, before the ledger learns of them.
#[derive(Serialize, Deserialize)]
struct Staged {
    certificate: String,
    key: String,
}

pub(super) async fn replace(
    session: &Session,
    organisation: &str,
    old: &Roots,
    output: Output,
) -> Outcome<()> {
    let (_, authority) = renewal::organisation(session, organisation)?;
    let mut waiting = Vec::new();
    for user in session.file().users.iter().filter(|user| user.certificate_file.exists()) {
        if !staged_file(user).exists() && old.issued(&leaves::read(&user.certificate_file)?) {
            stage(&authority, user)?;
        }
        if staged_file(user).exists() {
            if wallet::known_id(user).is_some() {
                Wallet::next(user)?;
            }
            waiting.push(user);
        }
    }
    if waiting.is_empty() {
        return Ok(());
    }
    back_up_new_keys(session.dir(), output).await?;

    let step = output.step("users");
    let mut failures = Vec::new();
    for (done, user) in waiting.iter().enumerate() {
        step.progress(&format!("{done} of {} have new keys", waiting.len()));
        // One user's failure must not leave the others' copied keys in force.
        if let Err(failure) = Box::pin(move_on(session, &authority, user, output)).await {
            failures.push(failure.at(&user.name));
        }
    }
    failures.into_iter().next().map_or(Ok(()), Err)
}

fn stage(authority: &Organisation, user: &UserEntry) -> Outcome<()> {
    let issued = renewal::new_key(authority, user)?;
    let staged =
        Staged { certificate: issued.certificate_pem.clone(), key: issued.key_pem.to_string() };
    let json = Zeroizing::new(serde_json::to_vec(&staged).expect("strings have a JSON form"));
    replace_secret(&staged_file(user), &json)
}

async fn move_on(
    session: &Session,
    authority: &Organisation,
    user: &UserEntry,
    output: Output,
) -> Outcome<()> {
    let path = staged_file(user);
    let staged: Staged = serde_json::from_slice(&Zeroizing::new(read_file(&path)?))
        .map_err(|error| Failure::new(Code::Certificate, error).at(path.display()))?;
    let install = || {
        let tls = renewal::new_tls(authority, user, DAYS)?;
        tls_pairs::put(&user.tls_certificate_file, &user.tls_key_file, &tls)?;
        let signing = Issued {
            certificate_pem: staged.certificate.clone(),
            key_pem: staged.key.clone().into(),
        };
        carecord_ca::layout::replace_identity(&user.certificate_file, &user.key_file, &signing)
            .map_err(ca_failure)
    };
    let successor = Successor { certificate: &staged.certificate, key: &staged.key };
    replace_keys(session.dir(), user, &successor, install, output).await?;
    remove_if_present(&path)
}

fn staged_file(user: &UserEntry) -> PathBuf {
    wallet::folder(user).join("signing.next")
}
