//! Remembers a restore for as long as certificates can be valid that the directory has forgotten.

use std::path::Path;

use crate::clock::{moment, now_unix_s};
use crate::error::Outcome;
use crate::output::Output;
use crate::state::{read_text, replace_file};

/// In the network directory. It holds a time in Unix seconds.
const FILE: &str = "last-restore";
const REMEMBERED_S: i64 = crate::base::certificates::DAYS as i64 * 86_400;

pub(super) fn record(dir: &Path) -> Outcome<()> {
    replace_file(&dir.join(FILE), now_unix_s().to_string().as_bytes())
}

/// Tells an operator who revokes a user that the revocation may miss a certificate.
pub(crate) fn warn_of_unknown_certificates(dir: &Path, output: Output) {
    let restored = read_text(&dir.join(FILE)).ok().and_then(|it| it.trim().parse::<i64>().ok());
    if let Some(restored) = restored.filter(|it| now_unix_s().saturating_sub(*it) < REMEMBERED_S) {
        output.warning(&format!(
            "this directory was restored at {}. A certificate that the user got after the backup may be unknown here, and stay valid. \
             To be sure, also run `carecord identity suspend USER --as REGISTRAR`",
            moment(restored)
        ));
    }
}
