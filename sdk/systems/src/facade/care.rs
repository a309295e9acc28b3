//! The operations that read a whole chart for a clinician: `$chart`, `$summary` and `$warnings`.

use carecord_health::ids::Id;
use serde_json::{Value, json};

use super::Facade;
use super::answer::{Answer, absent, fhir, plain_json, refuse, searchset};
use super::door::Asked;
use super::scopes::Access;
use super::shelf::Reading;
use super::writing::sound;
use crate::care::model::Model;
use crate::care::{summary::summary, warnings};
use crate::chart::{Chart, Item};
use crate::resource::{about, items, target};

impl Facade {
    pub(super) async fn chart(&self, reading: &Reading<'_>, id: &str) -> Answer {
        Ok(plain_json(200, &json!(Model::of(&whole(reading, id).await?))))
    }

    pub(super) async fn summary(&self, reading: &Reading<'_>, id: &str) -> Answer {
        let (chart, uuid) = (whole(reading, id).await?, uuid::Uuid::new_v4().to_string());
        Ok(fhir(200, summary(&chart, &self.base, &uuid)))
    }

    /// Checks an order that is not placed yet. Nothing is stored.
    pub(super) async fn warnings(&self, reading: &Reading<'_>, id: &str, asked: &Asked) -> Answer {
        reading.access.needs("DetectedIssue", 'r')?;
        if reading.access.patient().is_some_and(|own| own.as_str() != id) {
            return Err(absent());
        }
        let order = order(&asked.body)?;
        // The check reads all that the user may read, so that its answer does not depend on the app's other scopes.
        let reading = self.shelf.reading(Access::User);
        let chart = reading.chart(Id::new(id), &[]).await?;
        if about(&order.value).iter().any(|it| target(it) != Some(&format!("Patient/{id}"))) {
            return reading.refused(refuse(400, "the order is for another patient")).await;
        }
        let Some(checked) = warnings::against(&chart, &order) else {
            let refusal = refuse(422, "the order has no code or name of a drug, test or procedure");
            return reading.refused(refusal).await;
        };
        reading.tell(&checked.warnings).await?;
        let issue =
            |it: &String| json!({"severity": "warning", "code": "incomplete", "diagnostics": it});
        let issues = Vec::from_iter(checked.caveats.iter().map(issue));
        let outcome = (!issues.is_empty()).then(|| {
            Item::made(json!({"resourceType": "OperationOutcome", "id": "unread", "issue": issues}))
        });
        let found = checked.warnings.iter().map(|it| (it, "match"));
        let entries = Vec::from_iter(found.chain(outcome.iter().map(|it| (it, "outcome"))));
        let link =
            json!([{"relation": "self", "url": format!("{}/Patient/{id}/$warnings", self.base)}]);
        Ok(searchset(&self.base, checked.warnings.len(), link, &entries))
    }
}

/// A chart whose every record is logged as read. The reader needs all types: a summary of some would say that there is no allergy.
async fn whole(reading: &Reading<'_>, id: &str) -> Answer<Chart> {
    reading.access.needs("*", 'r')?;
    let chart = reading.chart(Id::new(id), &[]).await?;
    reading.tell(chart.items.values().chain(&chart.registrations)).await?;
    Ok(chart)
}

/// The order in a request: the body itself, or the one resource in its Parameters.
fn order(body: &str) -> Answer<Item> {
    let given: Value = serde_json::from_str(body).unwrap_or_default();
    let wrapped =
        Vec::from_iter(items(&given["parameter"]).iter().filter_map(|it| it.get("resource")));
    let mut order = match wrapped.as_slice() {
        [only] if given["resourceType"] == "Parameters" => sound(&only.to_string())?,
        _ => sound(body)?,
    };
    if !matches!(order["resourceType"].as_str(), Some("MedicationRequest" | "ServiceRequest")) {
        return Err(refuse(
            400,
            "send one MedicationRequest or ServiceRequest, by itself or in Parameters",
        ));
    }
    order["id"] = order.get("id").cloned().unwrap_or_else(|| json!("draft"));
    Ok(Item::made(order))
}
