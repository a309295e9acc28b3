//! `rotation.json` in an organisation's directory. It exists only during a rotation, and holds no secret.

use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::base::certificates::Certificate;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{read_text, replace_file};

/// The last step that was started.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Phase {
    Adding,
    Added,
    Active,
    Retiring,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum Schema {
    #[serde(rename = "carecord.root-rotation/v1")]
    V1,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) schema: Schema,
    pub(crate) phase: Phase,
    /// When the phase began.
    pub(crate) since_unix_s: i64,
    pub(crate) old: Roots,
    pub(crate) new: Roots,
}

/// Root certificates, PEM.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Roots {
    pub(crate) signing: Vec<String>,
    pub(crate) tls: Vec<String>,
}

impl Phase {
    /// The state in words, and the subcommand that comes next.
    pub(crate) fn describe(phase: Option<Self>) -> (&'static str, &'static str) {
        match phase {
            None => ("no root rotation is in progress", "add"),
            Some(Self::Adding) => ("the new roots are not listed everywhere yet", "add"),
            Some(Self::Added) => {
                ("the new roots are trusted, and the old roots still issue", "activate")
            }
            Some(Self::Active) => {
                ("the new roots issue, and the old roots are still trusted", "retire")
            }
            Some(Self::Retiring) => ("the old roots are not removed everywhere yet", "retire"),
        }
    }
}

impl Record {
    /// Whether a channel with these signing roots has reached this phase, or a later one.
    pub(crate) fn is_reached(&self, listed: &[bytes::Bytes]) -> bool {
        let is_new = Vec::from_iter(listed.iter().map(|it| contains(&self.new.signing, it)));
        match self.phase {
            Phase::Adding | Phase::Added => is_new.contains(&true),
            Phase::Active => is_new.first() == Some(&true),
            Phase::Retiring => is_new == [true],
        }
    }

    pub(crate) fn read(path: &Path) -> Outcome<Option<Self>> {
        if !path.exists() {
            return Ok(None);
        }
        serde_json::from_str(&read_text(path)?).map(Some).map_err(|error| {
            Failure::new(Code::NetworkFile, error)
                .at(path.display())
                .hint("restore it from a backup")
        })
    }

    pub(crate) fn write(&self, path: &Path) -> Outcome<()> {
        replace_file(path, &serde_json::to_vec_pretty(self).expect("texts have a JSON form"))
    }

    pub(crate) fn at(&self, phase: Phase) -> Self {
        Self { phase, ..self.clone() }
    }

    /// The roots that are trusted in this phase, the issuing ones first.
    pub(crate) fn trusted(&self) -> Roots {
        match self.phase {
            Phase::Adding | Phase::Added => self.old.and(&self.new),
            Phase::Active => self.new.and(&self.old),
            Phase::Retiring => self.new.clone(),
        }
    }
}

impl Roots {
    pub(crate) fn of([signing, tls]: [&str; 2]) -> Self {
        let single = |pem: &str| vec![format!("{}\n", pem.trim().replace('\r', ""))];
        Self { signing: single(signing), tls: single(tls) }
    }

    pub(crate) fn and(&self, other: &Self) -> Self {
        Self {
            signing: [&self.signing[..], &other.signing].concat(),
            tls: [&self.tls[..], &other.tls].concat(),
        }
    }

    /// Whether the certificate names one of these roots as its issuer. Each generation of a root has its own name.
    pub(crate) fn issued(&self, certificate: &Certificate) -> bool {
        let roots = self.signing.iter().chain(&self.tls);
        roots
            .flat_map(|pem| Certificate::of_pem(pem.as_bytes()))
            .any(|root| root.subject == certificate.issuer)
    }
}

/// Whether one of `pems` is the same certificate as `pem`, whatever its line endings.
pub(crate) fn contains(pems: &[impl AsRef<[u8]>], pem: impl AsRef<[u8]>) -> bool {
    let wanted = Certificate::of_pem(pem.as_ref());
    pems.iter().any(|it| Certificate::of_pem(it.as_ref()) == wanted)
}
