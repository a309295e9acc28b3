//! `portal.toml`.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_text, replace_file};
use carecord_health::passport::Address;
use serde::{Deserialize, Serialize};

use crate::billing::Billing;
use crate::codes::settings::Settings;
use crate::help::Help;
use crate::http::Url;

const CODES_A_DAY: usize = 2_000;

/// What an operator says of a portal.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// Organisation that runs the portal.
    pub organisation: String,
    /// Channel on which its users are registered.
    pub channel: String,
    /// IP address and port on which the portal listens.
    pub listen: SocketAddr,
    /// Host name in the portal's TLS certificate, used in links.
    pub name: Option<String>,
    /// Public URL of the portal, if it differs from its own name and port. Health credentials and shared links contain
    /// it permanently.
    pub address: Option<Address>,
    /// Whether a reverse proxy terminates TLS and appends the visitor's address to `X-Forwarded-For`. Sign-ups then
    /// need `code_hook`. Default: `false`.
    #[serde(default)]
    pub behind_proxy: bool,
    /// Webhook that delivers one-time codes, called with `POST {"to", "code"}` or as the `[sms]` table says. Without
    /// it, the codes are shown on a page that only this machine can open.
    pub code_hook: Option<String>,
    /// CA certificate that verifies an `https` webhook. Default: the system's trust store.
    pub code_hook_ca: Option<PathBuf>,
    /// Maximum one-time codes per day, for all phone numbers together. Default: `2000`.
    #[serde(default = "codes_a_day")]
    pub codes_a_day: usize,
    /// Contacts in the network directory who are staff of other organisations. The portal's users can see their names.
    #[serde(default)]
    pub colleagues: Vec<String>,
    /// The portal's own TLS certificate.
    pub tls: Option<Tls>,
}

/// The tables that are no fields of the public type, so that its fields stay as released and the secrets in the crate.
#[derive(Default)]
pub(crate) struct Tables {
    pub(crate) sms: Settings,
    pub(crate) billing: Option<Billing>,
    pub(crate) help: Option<Help>,
}

/// A certificate that browsers trust, and its key; PEM.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Tls {
    /// Certificate that browsers trust, followed by its chain, in PEM.
    pub certificate: PathBuf,
    /// Its private key, in PEM.
    pub key: PathBuf,
}

impl Config {
    /// Of a portal for trying out.
    pub fn new(organisation: &str, channel: &str, listen: SocketAddr) -> Self {
        Self {
            organisation: organisation.to_owned(),
            channel: channel.to_owned(),
            listen,
            name: None,
            address: None,
            behind_proxy: false,
            code_hook: None,
            code_hook_ca: None,
            codes_a_day: CODES_A_DAY,
            colleagues: Vec::new(),
            tls: None,
        }
    }

    /// Reads it; paths count from its folder.
    pub fn load(path: &Path) -> Outcome<Self> {
        Self::read(path).map(|(config, _)| config)
    }

    /// The same, with its further tables.
    pub(crate) fn read(path: &Path) -> Outcome<(Self, Tables)> {
        let wrong = |cause: String| Failure::new(Code::NodeConfig, cause).at(path.display());
        let (mut config, tables) = parse(&read_text(path)?).map_err(wrong)?;
        if config.code_hook.as_ref().is_some_and(|it| it.contains("{{")) {
            return Err(wrong("code_hook cannot have placeholders; use [sms.body]".to_owned()));
        }
        let hook = config.code_hook.as_deref().map(Url::parse).transpose();
        let hook = hook.map_err(|error| wrong(format!("code_hook: {error}")))?;
        tables.sms.check(hook.as_ref()).map_err(wrong)?;
        config.check_listen().map_err(|failure| failure.at(path.display()))?;
        if config.behind_proxy && config.address.is_none() {
            return Err(wrong("behind a proxy it does not know what people call it".to_owned())
                .hint("add address = \"https://portal.hospital.example\""));
        }
        let tls = config.tls.iter_mut().flat_map(|tls| [&mut tls.certificate, &mut tls.key]);
        for file in tls.chain(&mut config.code_hook_ca) {
            *file = path.with_file_name("").join(&file);
        }
        Ok((config, tables))
    }

    /// The same configuration with another `listen` address.
    pub fn listening_on(self, listen: SocketAddr) -> Outcome<Self> {
        let config = Self { listen, ..self };
        config.check_listen().map(|()| config)
    }

    fn check_listen(&self) -> Outcome<()> {
        if self.tls.is_some() || self.behind_proxy || self.listen.ip().is_loopback() {
            return Ok(());
        }
        Err(Failure::new(Code::NodeConfig, "browsers of other machines make keys only under TLS")
            .hint("give it a [tls] section, or set behind_proxy"))
    }

    /// Writes it.
    pub fn save(&self, path: &Path) -> Outcome<()> {
        replace_file(path, toml::to_string(self).expect("it is plain data").as_bytes())
    }

    /// Where a browser of this machine finds it.
    pub fn url(&self) -> String {
        let scheme = if self.tls.is_some() { "https" } else { "http" };
        format!("{scheme}://{}:{}", self.host(), self.listen.port())
    }

    /// Whether visitors come through a proxy: the operator says so, or browsers use TLS that this portal does not serve.
    pub(crate) fn is_proxied(&self) -> bool {
        let is_public = self.address.as_ref().is_some_and(|it| it.as_str().starts_with("https:"));
        self.behind_proxy || (is_public && self.tls.is_none())
    }

    /// Where everybody else does.
    pub(crate) fn address(&self) -> String {
        let own = || self.url().to_lowercase().trim_end_matches(":443").to_owned();
        self.address.as_ref().map_or_else(own, Address::to_string)
    }

    /// What a browser of this machine calls it.
    pub(crate) fn host(&self) -> String {
        match (self.name.as_ref().filter(|_| !self.behind_proxy), self.listen.ip()) {
            (Some(name), _) => name.clone(),
            (None, ip) if ip.is_unspecified() => "localhost".to_owned(),
            (None, IpAddr::V6(ip)) => format!("[{ip}]"),
            (None, ip) => ip.to_string(),
        }
    }
}

/// Errors do not quote the line, which may hold a password.
fn parse(text: &str) -> Result<(Config, Tables), String> {
    let mut table: toml::Table = toml::from_str(text).map_err(|error| {
        let before = error.span().and_then(|it| text.get(..it.start)).unwrap_or_default();
        format!("line {}: {}", before.split('\n').count(), error.message())
    })?;
    let one_line = |error: toml::de::Error| error.to_string().trim().replace('\n', " ");
    let sms = table.remove("sms").map(Settings::deserialize).transpose();
    let sms = sms.map_err(|error| format!("[sms]: {}", without_value(&one_line(error))))?;
    let billing = |table| Ok(Billing::deserialize(table).map_err(one_line)?.checked()?);
    let billing = table.remove("billing").map(billing).transpose();
    let billing = billing.map_err(|error: String| format!("[billing]: {error}"))?;
    let help = |table| Ok(Help::deserialize(table).map_err(one_line)?.checked()?);
    let help = table.remove("help").map(help).transpose();
    let help = help.map_err(|error: String| format!("[help]: {error}"))?;
    let config = Config::deserialize(toml::Value::Table(table)).map_err(one_line)?;
    Ok((config, Tables { sms: sms.unwrap_or_default(), billing, help }))
}

/// A type error quotes the string that was found.
fn without_value(error: &str) -> String {
    match (error.split_once(" \""), error.rsplit_once('"')) {
        (Some((before, _)), Some((_, after))) => format!("{before}{after}"),
        _ => error.to_owned(),
    }
}

fn codes_a_day() -> usize {
    CODES_A_DAY
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_portal_without_tls_listens_on_this_machine_only() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let loaded = |listen: &str| {
            Config::new("A", "care", listen.parse().unwrap()).save(file.path()).unwrap();
            Config::load(file.path())
        };
        assert_eq!(loaded("127.0.0.1:8080").unwrap().url(), "http://127.0.0.1:8080");
        assert!(loaded("0.0.0.0:8080").unwrap_err().cause().contains("only under TLS"));
    }
}
