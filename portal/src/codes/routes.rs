//! The requests that send a one-time code to a phone and check it.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use carecord_client::clock::now_unix_s;
use serde::Deserialize;
use serde_json::{Value, json};

use super::delivery::Delivery;
use super::phone;
use super::sms::{Message, Outbox};
use crate::Portal;
use crate::refusal::{Answer, Refusal};
use crate::signed::Plain;
use crate::visitor::Visitor;

const NO_COUNTRY: Refusal = Refusal::Malformed("the country is not a two-letter ISO 3166 code");
const NO_NUMBER: Refusal =
    Refusal::Malformed("this is not a phone number; try it with + and the country code");
const NUMBER_REFUSED: Refusal = Refusal::Malformed(
    "the text message provider refuses this number: it is wrong, or has opted out with STOP",
);

#[derive(Deserialize)]
pub(crate) struct Register {
    phone: String,
    /// For a number in local format.
    country: Option<String>,
    language: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct Verify {
    registration_reference_id: String,
    otp: String,
}

/// It does not check whether the number is known, so neither the response nor its timing reveals that.
pub(crate) async fn register(
    State(portal): State<Arc<Portal>>,
    visitor: Visitor,
    Plain(asked): Plain<Register>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let country = asked.country.filter(|it| !it.is_empty()).or_else(|| portal.sms().country());
        let country = country.map(|it| phone::country(&it).ok_or(NO_COUNTRY)).transpose()?;
        let phone = phone::in_e164(&asked.phone, country).ok_or(NO_NUMBER)?;
        let number = portal.members.number(&phone);
        let (reference, code) = portal.codes.lock().issue(number, visitor.address, now_unix_s())?;
        let delivery = portal.send_text(&phone, asked.language.as_deref(), Message::Code(&code));
        let refusal = match delivery {
            // A code that may have reached the phone must work, and counts against its number.
            Delivery::Sent | Delivery::Unconfirmed(_) => {
                return Ok(Json(json!({"registration_reference_id": reference, "phone": phone})));
            }
            Delivery::NumberRefused => NUMBER_REFUSED,
            Delivery::Failed(_) => Refusal::Broken,
        };
        portal.codes.lock().take_back(&reference);
        Err(refusal)
    };
    portal.at_work(work).await
}

/// A number that cannot have another account yet is refused here, before anybody writes a recovery phrase down.
pub(crate) async fn verify(
    State(portal): State<Arc<Portal>>,
    Plain(Verify { registration_reference_id, otp }): Plain<Verify>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let (reference, number) =
            portal.codes.lock().verify(&registration_reference_id, &otp, now_unix_s())?;
        portal.members.check_quota(&number)?;
        let is_known = portal.members.accounts_of(&number) > 0;
        Ok(Json(json!({"signup_reference_id": reference, "known": is_known})))
    };
    portal.at_work(work).await
}

pub(crate) async fn outbox(
    State(portal): State<Arc<Portal>>,
    visitor: Visitor,
) -> Answer<Json<Outbox>> {
    visitor.local().map(|()| Json(portal.outbox.lock().clone()))
}
