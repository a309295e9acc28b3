//! `carecord cert check`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use super::shown;
use crate::base::certificates::{self, Certificate};
use crate::base::node_config::NodeConfig;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::consortium::renewal;
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Output, shell_word, table};
use crate::session::{Session, unusable};

#[derive(Debug, Args)]
pub(in crate::cli) struct Check {
    /// Directory of a network, an organisation, a node or an MSP.
    #[arg(long, env = "CARECORD_DIR", default_value = "carecord-network", value_name = "DIR")]
    dir: PathBuf,
    /// Fail if a certificate expires within this time, in days or hours, such as 30d or 12h.
    #[arg(long, default_value = "30d", value_parser = duration_s, value_name = "TIME")]
    within: i64,
}

// === impl Check ===

impl Check {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        self.require_those_of_nodes()?;
        let mut found =
            certificates::below(&self.dir).map_err(|error| Failure::file(&self.dir, &error))?;
        // What was replaced may end: nobody shows it any more.
        found.retain(|(path, _)| !renewal::is_replaced(path));
        if found.is_empty() {
            return Err(Failure::new(Code::Argument, "there is no certificate in this directory")
                .at(self.dir.display())
                .exit(Exit::NotFound));
        }
        found.sort_by_key(|(_, certificate)| certificate.not_after_unix_s);
        let now = now_unix_s();
        let ends = |certificate: &Certificate| certificate.lasts_s(now) < self.within;
        let revoked = self.revoked_certificates(ends).await;
        found.retain(|(_, it)| !revoked.contains(&it.fingerprint));
        let ending = found.iter().filter(|(_, certificate)| ends(certificate)).count();
        let rows: Vec<_> = found
            .iter()
            .map(|(path, certificate)| {
                json!({
                    "file": path,
                    "ends": ends(certificate),
                    "lasts_s": certificate.lasts_s(now),
                    "certificate": certificate,
                })
            })
            .collect();
        let result = json!({
            "schema": "carecord.certificates/v1",
            "within_s": self.within,
            "ending": ending,
            "certificates": rows,
        });
        output.result(&result, || {
            if ending == 0 {
                return format!("none of {} certificates expires within this time", found.len());
            }
            let due = found.iter().filter(|(_, certificate)| ends(certificate));
            let rows = due.map(|(path, certificate)| {
                [
                    shown(certificate.not_after_unix_s, certificate.lasts_s(now)),
                    certificate.common_name.clone(),
                    path.strip_prefix(&self.dir).unwrap_or(path).display().to_string(),
                ]
            });
            table(["UNTIL", "SUBJECT", "FILE"], rows)
        });
        if ending == 0 {
            return Ok(());
        }
        let total = found.len();
        let cause =
            format!("{ending} of {total} certificates have expired or will within this time");
        let dir = shell_word(&self.dir);
        let hint = format!(
            "`carecord cert renew --dir {dir} --all` renews the nodes' certificates, `--user NAME` a user's, and `--due` all that are due"
        );
        Err(Failure::new(Code::Expiring, cause).at(dir).hint(hint))
    }

    /// A search of the directory would overlook a missing or damaged certificate, without which its node cannot start.
    fn require_those_of_nodes(&self) -> Outcome<()> {
        let Ok(session) = Session::open(&self.dir) else { return Ok(()) };
        for node in &session.file().nodes {
            let Ok(config) = NodeConfig::load(&node.config_file) else { continue };
            let cause = format!("the certificate of {} is missing or damaged", node.name);
            if Certificate::in_file(&config.tls.certificate).is_empty() {
                return Err(unusable(&config.tls.certificate, cause));
            }
            let signing = config.msp_dir.join("signcerts");
            if node.role != "ca" && certificates::below(&signing).unwrap_or_default().is_empty() {
                return Err(unusable(&signing, cause));
            }
        }
        Ok(())
    }

    /// The fingerprints of revoked users' certificates, which are meant to expire. Nodes are asked only if a user's certificate `ends`.
    async fn revoked_certificates(&self, ends: impl Fn(&Certificate) -> bool) -> Vec<String> {
        let Ok(session) = Session::open(&self.dir) else { return Vec::new() };
        let users = session.file().users.iter();
        let due = Vec::from_iter(users.filter(|it| Certificate::of_user(it).iter().any(&ends)));
        let revoked = renewal::revoked_among(&session, &due).await.unwrap_or_default();
        revoked.into_iter().flat_map(Certificate::of_user).map(|it| it.fingerprint).collect()
    }
}

/// `30d` or `12h` in seconds.
fn duration_s(text: &str) -> Result<i64, String> {
    let units = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];
    let parsed = units.iter().find_map(|(unit, seconds)| {
        let number: u32 = text.strip_suffix(*unit)?.parse().ok()?;
        Some(i64::from(number) * seconds)
    });
    parsed.ok_or_else(|| "expected a number followed by d, h, m or s".to_owned())
}

#[cfg(test)]
mod tests {
    use super::duration_s;

    #[test]
    fn times_have_a_number_and_a_unit() {
        for (text, seconds) in [("30d", 2_592_000), ("12h", 43_200), ("0d", 0), ("5m", 300)] {
            assert_eq!(duration_s(text), Ok(seconds), "{text}");
        }
        for text in ["", "d", "-1d", "30", "1y", "99999999999d", "1é"] {
            assert!(duration_s(text).is_err(), "{text}");
        }
    }
}
