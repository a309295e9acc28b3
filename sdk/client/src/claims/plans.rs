//! Creating a plan.

use std::collections::BTreeMap;
use std::path::Path;

use carecord_health::claims::NewPlan;
use carecord_health::claims::opening::{Kind, seal};
use carecord_health::claims::terms::Terms;
use carecord_health::ids::MspId;
use carecord_health::token::Currency;
use carecord_sdk::fhir::amount::Currency as Billed;
use carecord_sdk::health::calls::claims as calls;
pub use carecord_sdk::spreadsheet::Fee as ScheduledService;

use super::{BlindedPlan, Client, Found, Part, PlanDesign, PlanFile, random_id};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// A plan to create.
#[derive(Clone)]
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
        Box::pin(self.register(&PlanDesign::new(spec.clone(), billed, None), out, found)).await
    }

    /// The same for a plan with benefit categories or a price list.
    pub async fn register(
        &self,
        design: &PlanDesign,
        out: &Path,
        found: Found,
    ) -> Outcome<PlanFile> {
        let PlanDesign { spec, billed, .. } = design;
        let mut tag_key = [0; 32];
        getrandom::fill(&mut tag_key).map_err(|error| Failure::new(Code::Argument, error))?;
        let BlindedPlan { options, schedule, rules, prices, .. } = design.blind(&tag_key)?;
        let (schedule, commitment) = seal(Kind::Schedule, &schedule).expect("a schedule is JSON");
        let prices = super::prices::batches(prices);
        let mut parts = Vec::new();
        for (there, network) in Box::pin(self.networks(spec, found)).await? {
            let new = NewPlan {
                id: random_id()?,
                terms: spec.terms.clone(),
                schedule: commitment.clone(),
                network,
            };
            let mut call = match design.external {
                true => calls::register_external_plan(&new, &options),
                false => calls::register_plan(&new, Some(&options)),
            };
            if let Some(rules) = &rules {
                call = call.transient("schedule", schedule.clone()).transient_json("rules", rules);
                call = self.among_plan(&new.network, call.transient_json("prices", &prices[0]))?;
            }
            let part = Part {
                plan: there.send(call).await?,
                schedule: String::from_utf8_lossy(&schedule).into_owned(),
                tag_key,
                billed: billed.code.clone(),
                decimals: Some(billed.decimals),
                members: BTreeMap::new(),
                circle: there.is_in_circle().then(|| there.channel.clone()),
                external: design.external,
            };
            self.add_prices(&part, &prices[1..]).await?;
            parts.push(part);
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
