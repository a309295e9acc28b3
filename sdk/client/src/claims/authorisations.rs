//! Prior authorisation: the hospital's request, the insurer's answer, and withdrawal.

use std::path::Path;

use carecord_health::claims::member_keys::{authorised_service, member_key};
use carecord_health::claims::opening::{Kind, seal};
use carecord_health::claims::terms::tag;
use carecord_health::error::{ABSENT, OPENING, STATE};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Decision;
use carecord_sdk::health::calls::claims as calls;
use carecord_sdk::health::claims::Asked;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::api::{AuthorisationAnswer, AuthorisationDetails, AuthorisationRequest};
use super::keys::WithKeys;
use super::plan_file::{read_json, write_json};
use super::{Client, random_id};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};

/// The period and quantity of an authorisation. An answer keeps the request's values by default.
#[derive(Clone, Copy, Debug, Default)]
pub struct Limits {
    /// The first day. A request starts today by default.
    pub from: Option<i64>,
    /// The last day.
    pub until: Option<i64>,
    /// The number of units. A request without one has no limit.
    pub units: Option<u32>,
}

/// A request as the insurer receives it. The ledger does not have the code.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RequestFile {
    /// The service, as `system|code`.
    pub code: String,
    /// The request on the ledger, and the value that opens its commitment.
    pub asked: Asked,
}

impl RequestFile {
    /// Reads a file with one request or a list.
    pub fn read(path: &Path) -> Outcome<Vec<Self>> {
        let content: Value = read_json(path)?;
        serde_json::from_value(if content.is_array() { content } else { json!([content]) })
            .map_err(|error| Failure::new(Code::Argument, error).at(path.display()))
    }

    /// Writes a file that only its owner can read.
    pub fn write(all: &[Self], path: &Path) -> Outcome<()> {
        if let [one] = all { write_json(path, one) } else { write_json(path, &all) }
    }
}

impl Client {
    /// Requests authorisation of a service under the first plan, as a practitioner.
    pub async fn request_authorisation(
        &self,
        patient: &Id,
        code: &str,
        Limits { from, until, units }: Limits,
    ) -> Outcome<RequestFile> {
        let (part, there) = self.at_hospital(&self.me.own_msp()?).await?;
        self.require_cover(&there, patient).await?;
        let scheduled = self.plan()?.tariff()?.codes_to_authorise(code);
        let code = scheduled
            .iter()
            .find(|it| *it == code)
            .or_else(|| scheduled.first())
            .map_or(code, String::as_str);
        let (id, key) = (random_id()?, member_key(&part.tag_key, &there.channel, patient));
        let service = authorised_service(&key, &id, &tag(&part.tag_key, code));
        let request = AuthorisationRequest {
            id,
            plan: part.plan.id.clone(),
            patient: patient.clone(),
            service: seal(Kind::Authorisation, &service).expect("a service is JSON").1,
            from,
            until,
            units,
        };
        let mut call = calls::request_authorisation(&request);
        if part.external {
            let sealed = part.seal_codes(&request.id, &[code.to_owned()])?;
            call = call.transient_json("code", &sealed);
        }
        let authorisation = there.send(call).await?.authorisation;
        Ok(RequestFile { code: code.to_owned(), asked: Asked { authorisation, service } })
    }

    /// Approves or denies a request, as a clerk. The same answer can be repeated.
    pub async fn answer_authorisation(
        &self,
        request: &RequestFile,
        decision: Decision,
        Limits { from, until, units }: Limits,
    ) -> Outcome<AuthorisationDetails> {
        let RequestFile { code, asked: Asked { authorisation, service } } = request;
        let (part, there) = self.at_hospital(&authorisation.provider).await?;
        let id = &authorisation.id;
        let stored = Asked {
            authorisation: there.query(calls::authorisation(id)).await?,
            service: service.clone(),
        };
        if service.tag != tag(&part.tag_key, code) || !stored.is_open() {
            let cause = "the service named in this request file differs from the one on the ledger";
            return Err(Failure::new(Code::Argument, cause)
                .hint("check the plan file, or have the hospital send a new request with `carecord claim ask`"));
        }
        let answer = AuthorisationAnswer { id: id.clone(), decision, from, until, units };
        match there.send(calls::answer_authorisation(&answer)).await {
            Err(failure) if failure.is(STATE) => {
                let known = answered(&there, &part.plan.id, &stored).await?;
                let known = known.filter(|it| is_repeated(&answer, it)).ok_or(failure)?;
                if decision == Decision::Permit && until.is_some() && until != known.until {
                    self.warn(format!(
                        "authorisation {id} was approved before, and keeps its last day"
                    ));
                }
                Ok(known)
            }
            answered => answered,
        }
    }

    /// A member's authorisations. They show the units used if the caller has a key to the account.
    pub async fn authorisations(&self, patient: &Id) -> Outcome<Vec<AuthorisationDetails>> {
        let mut all = Vec::new();
        for there in self.channels().await? {
            let page = |after: &str, limit| calls::authorisations(patient, after, limit);
            let public = match there.query_all(page).await {
                Err(failure) if failure.is(ABSENT) => continue,
                Ok(none) if none.is_empty() => continue,
                public => public?,
            };
            let keys = self.find_keys(&there, patient).await?;
            all.extend(
                match there.query_all(|after, limit| page(after, limit).keys(&keys)).await {
                    Err(failure) if failure.is(OPENING) => public,
                    with_units => with_units?,
                },
            );
        }
        all.retain(|it| self.lists(&it.plan));
        all.sort_by_key(|it| it.authorisation.asked);
        Ok(all)
    }

    /// Ends an authorisation before the day `from`, which is today by default. Decided claims stay as they are.
    pub async fn withdraw_authorisation(
        &self,
        id: &Id,
        from: Option<i64>,
    ) -> Outcome<AuthorisationDetails> {
        let Some((there, _)) = self.locate(calls::authorisation(id)).await? else {
            return Err(Failure::missing(
                Missing::PriorAuthorisation,
                format!("you have no authorisation {id}"),
            )
            .hint("`carecord claim authorisations` lists a member's"));
        };
        there.send(calls::withdraw_authorisation(id, from)).await
    }
}

async fn answered(
    there: &Acting,
    plan: &Id,
    Asked { authorisation, .. }: &Asked,
) -> Outcome<Option<AuthorisationDetails>> {
    let members = there.query_all(|after, limit| calls::members(plan, after, limit)).await?;
    let Some(cover) = members.iter().find(|it| it.id == authorisation.enrolment) else {
        return Ok(None);
    };
    let all =
        there.query_all(|after, limit| calls::authorisations(&cover.member, after, limit)).await?;
    Ok(all.into_iter().find(|it| it.authorisation.id == authorisation.id))
}

/// The last day is not compared, because commands count it from the day on which they run.
fn is_repeated(answer: &AuthorisationAnswer, known: &AuthorisationDetails) -> bool {
    known.authorisation.decision == Some(answer.decision)
        && known.withdrawn.is_none()
        && answer.from.or(known.from) == known.from
        && answer.units.or(known.units) == known.units
}
