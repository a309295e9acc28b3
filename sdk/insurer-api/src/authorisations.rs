//! Prior authorisations under external plans.

use carecord_client::claims::Limits;
use carecord_client::claims::api::OpenAuthorisation;
use carecord_client::error::Outcome;
use carecord_health::vocabulary::Decision;
use carecord_sdk::fhir::date::instant;

use crate::api::answer_authorisation_request::Answer;
use crate::api::{self, Authorisation};
use crate::dispatch::Call;
use crate::errors::invalid;
use crate::values::{day_text, id, optional_day, page_size};

impl Call<'_> {
    pub(crate) async fn list_authorisations(
        self,
        request: &api::ListAuthorisationsRequest,
    ) -> Outcome<api::ListAuthorisationsResponse> {
        let client = self.clerk.client();
        let page =
            client.open_authorisations(&request.page_token, page_size(request.page_size)?).await?;
        let mut authorisations = Vec::new();
        for OpenAuthorisation { details, code, .. } in page.items {
            let member_id = client.member_number(&details.plan, &details.patient).await?;
            authorisations.push(Authorisation {
                id: details.authorisation.id.to_string(),
                plan: self.service.plans.with_id(&details.plan)?.name.clone(),
                hospital: details.authorisation.provider.to_string(),
                member_id: member_id.unwrap_or_default(),
                service: code.unwrap_or_default(),
                first_day: day_text(details.from),
                last_day: day_text(details.until),
                units: details.units,
                requested_at: instant(details.authorisation.asked),
            });
        }
        Ok(api::ListAuthorisationsResponse { authorisations, next_page_token: page.next })
    }

    pub(crate) async fn answer_authorisation(
        self,
        request: &api::AnswerAuthorisationRequest,
    ) -> Outcome<api::AnswerAuthorisationResponse> {
        let decision = match request.answer() {
            Answer::Unspecified => return Err(invalid("answer is missing")),
            Answer::Approve => Decision::Permit,
            Answer::Deny => Decision::Deny,
        };
        let limits = Limits {
            from: optional_day(&request.first_day, "first_day")?,
            until: optional_day(&request.last_day, "last_day")?,
            units: request.units,
        };
        let id = id(&request.authorisation_id, "authorisation_id")?;
        let is_new = self.clerk.client().answer_open_authorisation(&id, decision, limits).await?;
        Ok(api::AnswerAuthorisationResponse { replayed: !is_new })
    }
}
