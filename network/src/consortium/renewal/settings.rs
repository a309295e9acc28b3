//! `renewal.toml`, the optional settings of automatic renewal for a whole network directory.

use serde::Deserialize;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::read_text;

const FILE: &str = "renewal.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Settings {
    /// Whether nodes and commands renew certificates without being asked.
    pub(crate) automatic: bool,
    /// Nodes and users whose certificates are left to expire.
    pub(crate) except: Vec<String>,
}

impl Default for Settings {
    fn default() -> Self {
        Self { automatic: true, except: Vec::new() }
    }
}

impl Settings {
    /// Rejects an unknown name, because a misspelt exception would extend somebody's access.
    pub(crate) fn load(session: &Session) -> Outcome<Self> {
        let (file, path) = (session.file(), session.dir().root().join(FILE));
        if !path.exists() {
            return Ok(Self::default());
        }
        let invalid = |cause: &str| {
            Failure::new(Code::Renew, cause)
                .at(path.display())
                .hint("correct the file. No certificate is renewed automatically until then")
        };
        let mut settings: Self =
            toml::from_str(&read_text(&path)?).map_err(|error| invalid(error.message()))?;
        for name in settings.except.iter_mut().filter(|name| file.own_node(name).is_err()) {
            *name = file.full_name(file.user(name).map_err(|failure| invalid(failure.cause()))?);
        }
        Ok(settings)
    }
}
