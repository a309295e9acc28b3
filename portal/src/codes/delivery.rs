//! What a text message provider's response means, and the outage that lasts until it accepts a message again.

use std::path::PathBuf;

use carecord_client::state::{read_text, remove_if_present, replace_secret};
use carecord_proto::outside::{Class, OutsideFailure};
use parking_lot::Mutex;
use serde::Deserialize;

use crate::http::Response;

/// Twilio's error codes for a recipient who is invalid, is no mobile phone, or has opted out.
const RECIPIENT_CODES: [u16; 8] = [21211, 21217, 21265, 21266, 21268, 21610, 21614, 21635];
/// Twilio's error codes for a country that the account or its sender does not serve.
const COUNTRY_CODES: [u16; 2] = [21408, 21612];

/// The result of one attempt to send a message.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Sent,
    /// The provider says that this number cannot get messages.
    NumberRefused,
    /// The provider did not confirm the message, but may have sent it.
    Unconfirmed(String),
    /// The message was not sent, and nothing shows that its number is the cause.
    Failed(String),
}

/// What tells a refusal of the recipient from one of the sender.
pub(super) struct Recipient<'a> {
    /// Whether the number is known to be outside the portal's own country, which the account must serve.
    pub(super) is_abroad: bool,
    /// The operator's `number_refusals`.
    pub(super) refusals: &'a [String],
}

#[derive(Deserialize)]
struct TwilioError {
    code: u16,
}

/// Why the last message did not go out. It is stored, because a restart does not repair the provider.
pub(crate) struct Outage {
    file: PathBuf,
    reason: Mutex<Option<String>>,
}

impl Delivery {
    /// An HTTP status alone never blames the number: providers also answer 400 for a wrong sender or account.
    pub(super) fn of(answer: Result<Response, OutsideFailure>, recipient: &Recipient<'_>) -> Self {
        let response = match answer {
            Ok(response) => response,
            Err(failure) => return Self::of_failure(failure),
        };
        let Some(mut failure) = response.failure() else { return Self::Sent };
        let code = serde_json::from_slice::<TwilioError>(&response.body).ok();
        let code = code.map(|error| error.code);
        if failure.class == Class::Permanent && recipient.is_blamed(code, &response.body) {
            return Self::NumberRefused;
        }
        // The rest of the body can quote the number, so it stays out of the log.
        if let Some(code) = code {
            failure.reason = format!("{} and error code {code}", failure.reason);
        }
        Self::of_failure(failure)
    }

    fn of_failure(failure: OutsideFailure) -> Self {
        match failure.class {
            Class::Unknown => Self::Unconfirmed(failure.reason),
            Class::Permanent | Class::Temporary => Self::Failed(failure.reason),
        }
    }
}

impl Recipient<'_> {
    fn is_blamed(&self, code: Option<u16>, body: &[u8]) -> bool {
        let is_named_by_code = code.is_some_and(|code| {
            RECIPIENT_CODES.contains(&code) || self.is_abroad && COUNTRY_CODES.contains(&code)
        });
        let body = String::from_utf8_lossy(body);
        is_named_by_code || self.refusals.iter().any(|text| body.contains(text))
    }
}

impl Outage {
    pub(super) fn open(file: PathBuf) -> Self {
        let reason = Mutex::new(read_text(&file).ok());
        Self { file, reason }
    }

    pub(super) fn reason(&self) -> Option<String> {
        self.reason.lock().clone()
    }

    /// Only a message that was sent ends an outage. A provider may check the number before the sender.
    pub(super) fn note(&self, delivery: &Delivery) {
        let reason = match delivery {
            Delivery::Sent => None,
            Delivery::NumberRefused => return,
            Delivery::Unconfirmed(reason) | Delivery::Failed(reason) => Some(reason.clone()),
        };
        let mut known = self.reason.lock();
        if *known == reason {
            return;
        }
        let stored = if let Some(reason) = &reason {
            tracing::error!(%reason, "the provider at code_hook does not take text messages");
            replace_secret(&self.file, reason.as_bytes())
        } else {
            tracing::info!("the provider at code_hook takes text messages again");
            remove_if_present(&self.file)
        };
        if let Err(failure) = stored {
            tracing::warn!(%failure, "cannot store the state of the text message provider");
        }
        *known = reason;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn delivery(status: u16, body: &str, is_abroad: bool) -> Delivery {
        let recipient = Recipient { is_abroad, refusals: &["BAD_RECIPIENT".to_owned()] };
        Delivery::of(Ok(Response { status, body: body.into() }), &recipient)
    }

    #[test]
    fn the_number_is_blamed_only_if_the_response_says_so() {
        for (status, body, is_abroad, is_blamed) in [
            (400, r#"{"code": 21211}"#, false, true),
            (400, r#"{"code": 21610}"#, false, true),
            (400, r#"{"code": 21408}"#, true, true),
            (422, r#"{"error": "BAD_RECIPIENT"}"#, false, true),
            (400, r#"{"code": 21408}"#, false, false),
            (400, r#"{"code": 21606}"#, true, false),
            (400, r#"{"code": 21212}"#, false, false),
            (400, r#"{"code": 21608}"#, false, false),
            (401, r#"{"code": 20003}"#, false, false),
            (400, "<html>Bad Request</html>", false, false),
            (410, "", false, false),
            (422, "{}", false, false),
            (503, "BAD_RECIPIENT", false, false),
        ] {
            match delivery(status, body, is_abroad) {
                Delivery::NumberRefused => assert!(is_blamed, "{status} {body}"),
                Delivery::Failed(_) => assert!(!is_blamed, "{status} {body}"),
                other => panic!("{status} {body}: {other:?}"),
            }
        }
        assert_eq!(delivery(201, "", false), Delivery::Sent);
        assert!(matches!(delivery(504, "", false), Delivery::Unconfirmed(_)));
    }

    #[test]
    fn an_outage_outlasts_a_restart_and_a_refused_number_and_quotes_no_number() {
        let home = tempfile::tempdir().unwrap();
        let restarted = || Outage::open(home.path().join("outage"));
        let body = r#"{"code": 21606, "message": "cannot send to +447700900100"}"#;
        restarted().note(&delivery(400, body, false));
        restarted().note(&Delivery::NumberRefused);
        let reason = restarted().reason();
        assert_eq!(reason.as_deref(), Some("it answers with status 400 and error code 21606"));
        restarted().note(&Delivery::Sent);
        assert_eq!(restarted().reason(), None);
    }
}
