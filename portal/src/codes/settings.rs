//! The `[sms]` table of `portal.toml`: how to call the text message provider at `code_hook`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::phone;
use super::template::{Values, as_form, fill, fill_all};
use crate::http::Url;

/// The placeholders of a request body, apart from the operator's own secrets.
pub(super) const PLACEHOLDERS: [&str; 5] = ["to", "to_digits", "text", "code", "language"];

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Settings {
    /// For phone numbers in local format.
    pub(super) country: Option<String>,
    /// HTTP Basic authentication.
    pub(super) username: Option<Secret>,
    pub(super) password: Option<Secret>,
    pub(super) headers: BTreeMap<String, Secret>,
    /// Further placeholders, for providers that want credentials in the body.
    pub(super) secrets: BTreeMap<String, Secret>,
    pub(super) format: Format,
    body: Option<Map<String, Value>>,
    /// By language.
    pub(super) texts: BTreeMap<String, Texts>,
    pub(super) notifications_a_day: Option<usize>,
    /// Texts in an error response by which the provider says that the recipient's number is the cause.
    pub(super) number_refusals: Vec<String>,
}

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Format {
    #[default]
    Json,
    Form,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Texts {
    pub(super) code: Option<String>,
    pub(super) notification: Option<String>,
}

#[derive(Deserialize)]
#[serde(untagged, deny_unknown_fields)]
#[serde(expecting = "expected a string, or a table with either `file` or `env`")]
pub(super) enum Secret {
    Text(String),
    File {
        file: PathBuf,
        #[serde(default)]
        prefix: String,
    },
    Variable {
        env: String,
        #[serde(default)]
        prefix: String,
    },
}

impl Secret {
    /// Errors name the source and never the value.
    pub(super) fn read(&self, home: &Path) -> Result<String, String> {
        let (source, prefix, value) = match self {
            Self::Text(text) => return Ok(text.clone()),
            Self::File { file, prefix } => {
                let path = home.join(file);
                (
                    format!("the file {}", path.display()),
                    prefix,
                    carecord_client::state::read_text(&path).ok(),
                )
            }
            Self::Variable { env, prefix } => {
                (format!("the environment variable {env}"), prefix, std::env::var(env).ok())
            }
        };
        match value.as_deref().map(|it| it.trim_start_matches('\u{feff}').trim()) {
            None | Some("") => Err(format!("{source} is missing, unreadable or empty")),
            Some(value) => Ok(format!("{prefix}{value}")),
        }
    }
}

impl Settings {
    /// Checks all that needs no secret, because commands other than the portal itself may not have those.
    pub(crate) fn check(&self, hook: Option<&Url>) -> Result<(), String> {
        if self.country.as_deref().is_some_and(|it| phone::country(it).is_none()) {
            return Err("sms.country is not a two-letter ISO 3166 code, such as GB".to_owned());
        }
        if self.number_refusals.iter().any(|text| text.trim().is_empty()) {
            return Err("sms.number_refusals has an empty text, which every error contains".into());
        }
        self.check_credentials(hook)?;
        self.check_body().map_err(|cause| format!("sms.body: {cause}"))?;
        self.texts.iter().try_for_each(|(language, texts)| {
            texts.check(language).map_err(|cause| format!("sms.texts.{language}: {cause}"))
        })
    }

    pub(super) fn uses(&self, placeholder: &str) -> bool {
        self.template().to_string().contains(&format!("{{{{{placeholder}}}}}"))
    }

    /// The request body with these values.
    pub(super) fn body(&self, values: &Values<'_>) -> Result<String, String> {
        let mut body = self.template();
        fill_all(&mut body, values)?;
        match self.format {
            Format::Json => Ok(body.to_string()),
            Format::Form => as_form(&body),
        }
    }

    fn template(&self) -> Value {
        self.body.clone().map_or_else(|| json!({"to": "{{to}}", "code": "{{code}}"}), Value::Object)
    }

    fn check_credentials(&self, hook: Option<&Url>) -> Result<(), &'static str> {
        if self.username.is_some() != self.password.is_some() {
            return Err("sms.username and sms.password must be given together");
        }
        let may_have_secrets =
            self.password.is_some() || !self.secrets.is_empty() || !self.headers.is_empty();
        let logins = [
            self.password.is_some(),
            self.headers.keys().any(|it| it.eq_ignore_ascii_case("authorization")),
            hook.is_some_and(Url::has_credentials),
        ];
        match hook {
            None if may_have_secrets || self.body.is_some() => {
                Err("[sms] needs the provider's URL in code_hook, above the first table")
            }
            Some(url) if may_have_secrets && !url.is_confidential() => {
                Err("code_hook must use https, because [sms] has credentials or headers")
            }
            _ if logins.into_iter().filter(|it| *it).count() > 1 => Err(
                "give only one of sms.password, an Authorization header, and a user in code_hook",
            ),
            _ => Ok(()),
        }
    }

    fn check_body(&self) -> Result<(), String> {
        if let Some(name) = PLACEHOLDERS.iter().find(|it| self.secrets.contains_key(**it)) {
            return Err(format!("a secret cannot be named {name}"));
        }
        let names = self.secrets.keys().map(String::as_str).chain(PLACEHOLDERS);
        self.body(&names.map(|name| (name, "")).collect())?;
        for [usual, other] in [["to", "to_digits"], ["text", "code"]] {
            if !self.uses(usual) && !self.uses(other) {
                return Err(format!("it needs {{{{{usual}}}}} or {{{{{other}}}}}"));
            }
        }
        Ok(())
    }
}

impl Texts {
    fn check(&self, language: &str) -> Result<(), String> {
        if !language.bytes().all(|it| it.is_ascii_lowercase()) {
            return Err("name the language in lower case and without a region".to_owned());
        }
        if let Some(text) = &self.code
            && fill(text, &Values::from([("code", "")]))? == *text
        {
            return Err("code needs the placeholder {{code}}".to_owned());
        }
        if self.notification.as_ref().is_some_and(|it| it.trim().is_empty() || it.contains("{{")) {
            return Err("notification must be a text without placeholders".to_owned());
        }
        Ok(())
    }
}
