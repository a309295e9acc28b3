//! The operations that read a whole chart for a clinician: `$summary` and `$warnings`.

use carecord_client::clock::now_unix_s;
use carecord_health::ids::Id;
use serde_json::json;

use super::Facade;
use super::answer::{Answer, fhir, refuse, searchset};
use super::door::Asked;
use super::shelf::Reading;
use super::writing::sound;
use crate::care::{summary::summary, warnings};
use crate::chart::Item;
use crate::resource::{about, target};

impl Facade {
    /// Only for who may read all types: a summary of some would say that there is no allergy.
    pub(super) async fn summary(&self, reading: &Reading<'_>, id: &str) -> Answer {
        reading.access.needs("*", 'r')?;
        let chart = reading.chart(Id::new(id), &[]).await?;
        let (document, shown) =
            summary(&chart, &self.base, (&uuid::Uuid::new_v4().to_string(), now_unix_s()));
        reading.tell(shown.iter().chain(&chart.registrations)).await?;
        Ok(fhir(200, document))
    }

    /// Against an order that is not given yet; nothing is stored.
    pub(super) async fn warnings(&self, reading: &Reading<'_>, id: &str, asked: &Asked) -> Answer {
        reading.access.needs("*", 'r')?;
        let mut order = sound(&asked.body)?;
        if !matches!(order["resourceType"].as_str(), Some("MedicationRequest" | "ServiceRequest")) {
            return Err(refuse(400, "an order must be a MedicationRequest or a ServiceRequest"));
        }
        order["id"] = order.get("id").cloned().unwrap_or_else(|| json!("draft"));
        let chart = reading.chart(Id::new(id), &[]).await?;
        if about(&order).iter().any(|it| target(it) != Some(&format!("Patient/{id}"))) {
            return reading.refused(refuse(400, "the order is for another patient")).await;
        }
        let order = Item::made(order);
        if !warnings::is_comparable(&chart, &order) {
            return reading
                .refused(refuse(422, "the order has no test code, and no drug code or name"))
                .await;
        }
        let mut found = warnings::against(&chart, &order, now_unix_s());
        reading.tell(&found).await?;
        let (total, unread) = (
            found.len(),
            format!("{} records could not be read as FHIR, and were not looked at", chart.unread),
        );
        let issue = json!([{"severity": "warning", "code": "incomplete", "diagnostics": unread}]);
        found.extend((chart.unread > 0).then(|| {
            Item::made(json!({"resourceType": "OperationOutcome", "id": "unread", "issue": issue}))
        }));
        let entries = found
            .iter()
            .enumerate()
            .map(|(at, it)| (it, if at < total { "match" } else { "outcome" }));
        let link =
            json!([{"relation": "self", "url": format!("{}/Patient/{id}/$warnings", self.base)}]);
        Ok(searchset(&self.base, total, link, &Vec::from_iter(entries)))
    }
}
