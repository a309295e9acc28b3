//! From a method's name to its handler. A request that has the field `idempotency_key` is a write, and goes through the journal.

use carecord_client::error::Outcome;
use carecord_client::insurer::Insurer;
use carecord_proto::hash::sha256;
use prost::Message;
use prost_reflect::{DynamicMessage, MethodDescriptor, Value};

use crate::errors::{invalid, too_large};
use crate::journal::Answer;
use crate::service::Service;

/// Longest idempotency key.
const KEY_BYTES_MAX: usize = 255;

/// One request of one clerk.
#[derive(Clone, Copy)]
pub(crate) struct Call<'a> {
    pub service: &'a Service,
    pub clerk: &'a Insurer,
}

impl Service {
    pub(crate) async fn dispatch(
        &self,
        clerk: &Insurer,
        method: &MethodDescriptor,
        request: &DynamicMessage,
    ) -> Outcome<DynamicMessage> {
        // The encoding is canonical: no request has a map, so a repeat in JSON or in gRPC has the same bytes.
        let bytes = request.encode_to_vec();
        let work = Box::pin(Call { service: self, clerk }.handle(method.name(), &bytes));
        let key = request.get_field_by_name("idempotency_key");
        let answer = match key.as_deref().and_then(Value::as_str) {
            None => Answer::New(work.await?),
            Some("") => return Err(invalid("idempotency_key is missing")),
            Some(key) if key.len() > KEY_BYTES_MAX => {
                return Err(too_large(format!(
                    "idempotency_key has at most {KEY_BYTES_MAX} bytes"
                )));
            }
            Some(key) => {
                self.journal.once(key, sha256(&[method.name().as_bytes(), &bytes]), work).await?
            }
        };
        let (Answer::New(bytes) | Answer::Replayed(bytes)) = &answer;
        let mut message =
            DynamicMessage::decode(method.output(), &**bytes).expect("a handler has encoded it");
        if let Answer::Replayed(_) = answer {
            message.set_field_by_name("replayed", Value::Bool(true));
        }
        Ok(message)
    }
}

impl Call<'_> {
    async fn handle(self, method: &str, request: &[u8]) -> Outcome<Vec<u8>> {
        match method {
            "SetMember" => self.run(request, Self::set_member).await,
            "GetMember" => self.run(request, Self::get_member).await,
            "ListAuthorisations" => self.run(request, Self::list_authorisations).await,
            "AnswerAuthorisation" => self.run(request, Self::answer_authorisation).await,
            "ListClaims" => self.run(request, Self::list_claims).await,
            "GetClaim" => self.run(request, Self::get_claim).await,
            "DecideClaim" => self.run(request, Self::decide_claim).await,
            "ChangeClaim" => self.run(request, Self::change_claim).await,
            "RecordPayments" => self.run(request, Self::record_payments).await,
            "ListPayments" => self.run(request, Self::list_payments).await,
            "GetPayment" => self.run(request, Self::get_payment).await,
            "MarkPaymentSent" => self.run(request, Self::mark_payment_sent).await,
            "ListEvents" => self.run(request, Self::list_events).await,
            _ => unreachable!("each method of insurer.proto has a handler"),
        }
    }

    /// Every handler can be repeated from its start, so retries are here and nowhere else.
    async fn run<Request: Message + Default, Response: Message>(
        self,
        request: &[u8],
        handler: impl AsyncFn(Self, &Request) -> Outcome<Response>,
    ) -> Outcome<Vec<u8>> {
        let request = Request::decode(request).expect("its descriptor has read it");
        Ok(self.clerk.retrying(|| handler(self, &request)).await?.encode_to_vec())
    }
}
