//! Creating a plan.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use carecord_health::claims::NewPlan;
use carecord_health::claims::opening::{Kind, seal};
use carecord_health::claims::terms::{
    AMOUNT_MAX, EXCLUDED_MAX, SERVICES_MAX, Schedule, Service, Terms, tag,
};
use carecord_health::ids::MspId;
use carecord_health::token::Currency;
use carecord_sdk::fhir::amount::Currency as Billed;
use carecord_sdk::fhir::code_systems::canonical;
use carecord_sdk::health::calls::claims as calls;
pub use carecord_sdk::spreadsheet::Fee as ScheduledService;

use super::api::PlanOptions;
use super::{Client, Found, Part, PlanFile, random_id};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// A plan to create.
pub struct PlanSpec {
    /// The names of the in-network organisations.
    pub hospitals: Vec<String>,
    /// The public terms.
    pub terms: Terms,
    /// The ISO 4217 currency in which claims are billed. See [`billed_currency`].
    pub billed: Option<String>,
    /// The fee schedule.
    pub services: Vec<ScheduledService>,
    /// The diagnoses that are not covered, as `system|code`.
    pub excluded_diagnoses: Vec<String>,
    /// The month and day on which the benefit year starts. The default is 1 January.
    pub year_starts: Option<(u32, u32)>,
    /// Whether the plan is on the client's channel instead of in a circle with each hospital.
    pub no_circle: bool,
}

impl Client {
    /// Registers a plan with each hospital and writes its file. `found` creates missing circles.
    pub async fn create_plan(
        &self,
        spec: &PlanSpec,
        out: &Path,
        found: Found,
    ) -> Outcome<PlanFile> {
        let billed = billed_currency(spec.terms.currency, spec.billed.as_deref())?;
        let mut tag_key = [0; 32];
        getrandom::fill(&mut tag_key).map_err(|error| Failure::new(Code::Argument, error))?;
        let (schedule, commitment) =
            seal(Kind::Schedule, &spec.schedule(&tag_key)?).expect("a schedule is JSON");
        let (year_start_month, year_start_day) = spec.year_starts.unzip();
        let options = PlanOptions {
            year_start_month,
            year_start_day,
            billed: Some(billed.code.clone()),
            decimals: Some(billed.decimals.into()),
        };
        let mut parts = Vec::new();
        for (there, network) in Box::pin(self.networks(spec, found)).await? {
            let new = NewPlan {
                id: random_id()?,
                terms: spec.terms.clone(),
                schedule: commitment.clone(),
                network,
            };
            parts.push(Part {
                plan: there.send(calls::register_plan(&new, Some(&options))).await?,
                schedule: String::from_utf8_lossy(&schedule).into_owned(),
                tag_key,
                billed: billed.code.clone(),
                decimals: Some(billed.decimals),
                members: BTreeMap::new(),
                circle: there.is_in_circle().then(|| there.channel.clone()),
            });
        }
        PlanFile::create(parts, out)
    }

    /// The plan's channels, each with its in-network hospitals.
    async fn networks(&self, spec: &PlanSpec, found: Found) -> Outcome<Vec<(Acting, Vec<MspId>)>> {
        let me = &self.me;
        let hospitals = spec.hospitals.iter().map(|name| Ok((me.msp_of(name)?, name.as_str())));
        let hospitals = hospitals.collect::<Outcome<BTreeMap<MspId, &str>>>()?;
        if spec.no_circle {
            return Ok(vec![(me.clone(), hospitals.into_keys().collect())]);
        }
        let mut all = Vec::new();
        for (hospital, name) in hospitals {
            all.push((me.between([&me.user.organisation, name], found).await?, vec![hospital]));
        }
        Ok(all)
    }
}

impl PlanSpec {
    /// The ledger gets only the schedule's commitment, so it cannot refuse a bad one before the first claim.
    fn schedule(&self, key: &[u8; 32]) -> Outcome<Schedule> {
        let refuse = |cause: String| {
            Err(Failure::new(Code::Argument, cause)
                .hint("correct the fee schedule. No plan was created"))
        };
        let mut services = BTreeMap::new();
        for fee in &self.services {
            let ScheduledService { ref code, allowed, copay, deductible, authorisation, excluded } =
                *fee;
            if allowed.max(copay) > AMOUNT_MAX {
                return refuse(format!("an amount of {code:?} exceeds {AMOUNT_MAX} minor units"));
            }
            let tag = tag(key, &canonical(code));
            let service =
                Service { tag: tag.clone(), allowed, copay, deductible, authorisation, excluded };
            if services.insert(tag, service).is_some() {
                return refuse(format!("the plan names a service twice: {code:?}"));
            }
        }
        let excluded =
            BTreeSet::from_iter(self.excluded_diagnoses.iter().map(|it| tag(key, &canonical(it))));
        if services.len() > SERVICES_MAX || excluded.len() > EXCLUDED_MAX {
            return refuse(format!(
                "a plan has at most {SERVICES_MAX} services and {EXCLUDED_MAX} excluded diagnoses"
            ));
        }
        Ok(Schedule {
            salt: random_id()?,
            services: services.into_values().collect(),
            excluded: Vec::from_iter(excluded),
        })
    }
}

/// The billing currency of a plan that pays in `own`. The default is USD for CARE, and otherwise `own`.
pub fn billed_currency(own: Currency, given: Option<&str>) -> Outcome<Billed> {
    let refused = |cause: String, hint| Err(Failure::new(Code::Argument, cause).hint(hint));
    let name = own.as_str();
    let given = given.unwrap_or_else(|| if own.is_on_ledger() { "USD" } else { name }).trim();
    match Billed::iso(given) {
        _ if own == Currency::Credit => refused(
            format!("the currency {name} is not transferable, so a plan cannot pay in it"),
            "use CARE, USD or EUR",
        ),
        Some(billed) if own.is_on_ledger() || billed.code == name => Ok(billed),
        Some(Billed { code, .. }) => refused(
            format!("a plan in the currency {name} would pay claims in {code} one for one"),
            "omit --for, or pay in CARE",
        ),
        None if given == name => Ok(Billed::in_hundredths(name)),
        None => refused(
            format!("--for {given:?} is not an ISO 4217 currency"),
            "use its three-letter code, such as USD, EUR or IDR",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plan_is_billed_in_a_currency_that_there_is_and_pays_no_euros_for_dollars() {
        for (own, given, expected) in [
            (Currency::Care, None, Some("USD")),
            (Currency::Euro, None, Some("EUR")),
            (Currency::Care, Some("idr"), Some("IDR")),
            (Currency::Care, Some("CARE"), Some("CARE")),
            (Currency::Care, Some("EURO"), None),
            (Currency::Euro, Some("USD"), None),
            (Currency::Credit, None, None),
        ] {
            assert_eq!(billed_currency(own, given).ok().map(|it| it.code).as_deref(), expected);
        }
    }
}
