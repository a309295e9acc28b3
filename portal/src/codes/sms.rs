//! Sends text messages through the operator's provider, or into the outbox if there is none.

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_proto::outside::Class;
use reqwest::header::{self, HeaderMap, HeaderName, HeaderValue};
use serde_json::{Value, json};

use super::delivery::{Delivery, Outage, Recipient};
use super::phone;
use super::settings::{Format, PLACEHOLDERS, Settings};
use super::template::Values;
use crate::http::{Post, Url, certificates};
use crate::{Config, Portal};

/// The latest messages of a portal that has no provider, the newest first.
pub(crate) type Outbox = VecDeque<Value>;
/// In the portal's directory, while the provider does not take messages.
const OUTAGE_FILE: &str = "sms-outage";
const OUTBOX_MAX: usize = 500;
const NOTIFICATIONS_A_DAY: usize = 10_000;
const DEFAULT_LANGUAGE: &str = "en";

#[derive(Clone, Copy)]
pub(crate) enum Message<'a> {
    Code(&'a str),
    Notification,
}

/// The settings, with their secrets read, and the state of the provider.
pub(crate) struct Sms {
    settings: Settings,
    headers: HeaderMap,
    secrets: BTreeMap<String, String>,
    outage: Outage,
}

impl Sms {
    pub(crate) fn open(home: &Path, config: &Config, settings: Settings) -> Outcome<Self> {
        let path = home.join("portal.toml");
        let wrong = |cause: String| Failure::new(Code::NodeConfig, cause).at(path.display());
        if let Config { code_hook: Some(hook), code_hook_ca: Some(ca), .. } = config
            && hook.starts_with("https:")
        {
            certificates(ca).map_err(|error| wrong(format!("code_hook_ca: {error}")))?;
        }
        Self::new(settings, home).map_err(|it| wrong(format!("[sms]: {it}")))
    }

    fn new(settings: Settings, home: &Path) -> Result<Self, String> {
        let mut secrets = BTreeMap::new();
        for (name, secret) in &settings.secrets {
            secrets.insert(name.clone(), secret.read(home)?);
        }
        let outage = Outage::open(home.join(OUTAGE_FILE));
        Ok(Self { headers: headers(&settings, home)?, secrets, settings, outage })
    }

    /// The default for phone numbers in local format.
    pub(crate) fn country(&self) -> Option<String> {
        self.settings.country.as_deref().map(str::to_ascii_uppercase)
    }

    pub(crate) fn notifications_a_day(&self) -> usize {
        self.settings.notifications_a_day.unwrap_or(NOTIFICATIONS_A_DAY)
    }

    /// The language that is used for a tag such as `de-AT`, and the text in it.
    fn text(&self, tag: Option<&str>, message: Message<'_>) -> (String, &str) {
        let wanted = tag.and_then(|it| it.split(['-', '_']).next()).unwrap_or_default();
        let in_language = |language: String| {
            let own = self.settings.texts.get(&language).and_then(|texts| match message {
                Message::Code(_) => texts.code.as_deref(),
                Message::Notification => texts.notification.as_deref(),
            });
            let text = own.or_else(|| built_in(&language, message))?;
            Some((language, text))
        };
        let languages = [wanted, DEFAULT_LANGUAGE].map(str::to_ascii_lowercase);
        languages.into_iter().find_map(in_language).unwrap_or_default()
    }

    fn recipient(&self, number: &str) -> Recipient<'_> {
        let own_country = self.settings.country.as_deref().and_then(phone::country);
        Recipient {
            is_abroad: own_country.is_some_and(|country| phone::is_abroad(number, country)),
            refusals: &self.settings.number_refusals,
        }
    }

    fn request(&self, values: [&str; PLACEHOLDERS.len()]) -> std::io::Result<Post> {
        let secrets = self.secrets.iter().map(|(name, it)| (name.as_str(), it.as_str()));
        let values = Values::from_iter(secrets.chain(PLACEHOLDERS.into_iter().zip(values)));
        let body = self.settings.body(&values).map_err(std::io::Error::other)?;
        Ok(Post { headers: self.headers.clone(), body })
    }
}

impl Portal {
    /// A hook that takes only codes cannot deliver notifications.
    pub(crate) fn can_notify(&self) -> bool {
        let settings = &self.sms().settings;
        let takes_text = match self.config.code_hook {
            Some(_) => settings.uses("text") && !settings.uses("code"),
            None => !self.config.is_proxied(),
        };
        takes_text && self.sms().notifications_a_day() > 0
    }

    /// Why text messages do not go out, from a failed one until the next that is sent.
    pub(crate) fn text_outage(&self) -> Option<String> {
        self.config.code_hook.as_ref().and_then(|_| self.sms().outage.reason())
    }

    /// Blocks until the provider has answered.
    pub(crate) fn send_text(
        &self,
        to: &str,
        language: Option<&str>,
        message: Message<'_>,
    ) -> Delivery {
        let (language, text) = self.sms().text(language, message);
        let code = if let Message::Code(code) = message { Some(code) } else { None };
        let text = text.replace("{{code}}", code.unwrap_or_default());
        let Some(hook) = &self.config.code_hook else {
            let mut outbox = self.outbox.lock();
            outbox.push_front(json!({"to": to, "code": code, "text": text}));
            outbox.truncate(OUTBOX_MAX);
            return Delivery::Sent;
        };
        let values = [to, to.trim_start_matches('+'), &text, code.unwrap_or_default(), &language];
        let ca = self.config.code_hook_ca.as_deref();
        let sent = self.sms().request(values).and_then(|post| Ok((Url::parse(hook)?, post)));
        let sent = sent.map_err(|error| Class::Permanent.because(error));
        let answer = sent.and_then(|(url, post)| url.send(ca, Some(post)));
        let delivery = Delivery::of(answer, &self.sms().recipient(to));
        self.sms().outage.note(&delivery);
        delivery
    }
}

/// Each text fits one SMS in the GSM alphabet. None names the hospital, because a locked phone may show it.
fn built_in(language: &str, message: Message<'_>) -> Option<&'static str> {
    Some(match (language, message) {
        ("en", Message::Code(_)) => {
            "{{code}} is your Carecord code. It is valid for 5 minutes. Do not share it with anyone."
        }
        ("de", Message::Code(_)) => {
            "{{code}} ist Ihr Carecord-Code. Er ist 5 Minuten gültig. Geben Sie ihn nicht weiter."
        }
        ("en", Message::Notification) => {
            "Carecord: There is something new in your portal. You can turn these messages off on your Account page."
        }
        ("de", Message::Notification) => {
            "Carecord: In Ihrem Portal gibt es etwas Neues. Sie können diese SMS auf der Seite Konto abbestellen."
        }
        _ => return None,
    })
}

fn headers(settings: &Settings, home: &Path) -> Result<HeaderMap, String> {
    let content_type = match settings.format {
        Format::Json => "application/json",
        Format::Form => "application/x-www-form-urlencoded",
    };
    let mut all = vec![("content-type", content_type.to_owned())];
    if let (Some(username), Some(password)) = (&settings.username, &settings.password) {
        let login = format!("{}:{}", username.read(home)?, password.read(home)?);
        all.push(("authorization", format!("Basic {}", STANDARD.encode(login))));
    }
    for (name, value) in &settings.headers {
        all.push((name.as_str(), value.read(home)?));
    }
    let mut headers = HeaderMap::new();
    for (name, value) in all {
        let framing = [header::CONTENT_LENGTH, header::TRANSFER_ENCODING];
        let parsed = HeaderName::try_from(name).ok().filter(|it| !framing.contains(it));
        let (Some(parsed), Ok(mut value)) = (parsed, HeaderValue::try_from(value)) else {
            return Err(format!("the header {name:?} has a name or a value that is not allowed"));
        };
        value.set_sensitive(true);
        headers.insert(parsed, value);
    }
    Ok(headers)
}
