//! The resources of one visit.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Number, Value, json};

use super::{Ehr, term};
use crate::tools::demo::portal::data::{Concept, Condition, Doctor, Medication, Test, Visit};
use crate::tools::demo::portal::pdf;

struct Encounter<'a> {
    ehr: &'a Ehr<'a>,
    visit: &'a Visit,
    doctor: &'a Doctor,
    id: String,
    date: String,
}

impl Ehr<'_> {
    /// The Encounter, its Practitioner, and everything that was recorded in it.
    pub(in crate::tools::demo::portal) fn visit(&self, visit: &Visit) -> Vec<Value> {
        let it = Encounter {
            ehr: self,
            visit,
            doctor: &self.catalogue.doctors[&visit.doctor],
            id: format!("{}-{}", self.number, visit.days_ago),
            date: self.calendar.date(visit.days_ago),
        };
        let mut resources =
            vec![it.document(("11506-3", "Visit note"), "text/plain; charset=utf-8", &visit.note)];
        resources.extend(visit.letter.iter().map(|text| it.letter(text)));
        resources.extend(visit.results.iter().map(|(test, value)| it.result(test, value)));
        resources.extend(visit.pressure.iter().map(|values| it.pressure(values)));
        resources.extend(visit.conditions.iter().map(|condition| it.condition(condition)));
        resources.extend(visit.medications.iter().map(|medication| it.prescription(medication)));
        resources.extend(visit.vaccines.iter().map(|vaccine| it.immunization(vaccine)));
        for (index, resource) in resources.iter_mut().enumerate() {
            resource["id"] = json!(format!("{}-{index}", it.id));
        }
        [vec![it.resource(), it.practitioner()], resources].concat()
    }
}

impl Encounter<'_> {
    fn resource(&self) -> Value {
        let (class, display) =
            if self.visit.emergency { ("EMER", "emergency") } else { ("AMB", "ambulatory") };
        json!({
            "resourceType": "Encounter", "id": self.id, "status": "finished",
            "class": {"system": "http://terminology.hl7.org/CodeSystem/v3-ActCode", "code": class, "display": display},
            "type": [{"text": self.visit.title}], "subject": self.ehr.subject(),
            "participant": [{"individual": self.author()}],
            "period": {"start": self.date, "end": self.date},
            "serviceProvider": {"display": self.ehr.hospital.name},
        })
    }

    fn practitioner(&self) -> Value {
        json!({
            "resourceType": "Practitioner", "id": self.visit.doctor,
            "name": [{"prefix": ["Dr."], "given": [self.doctor.given], "family": self.doctor.family}],
        })
    }

    fn document(&self, (code, title): (&str, &str), media_type: &str, content: &str) -> Value {
        json!({
            "resourceType": "DocumentReference", "status": "current", "docStatus": "final",
            "type": loinc(code, title), "subject": self.ehr.subject(),
            "date": self.time(), "author": [self.author()],
            "content": [{"attachment": {"contentType": media_type, "title": title, "data": STANDARD.encode(content)}}],
            "context": {"encounter": [self.reference()]},
        })
    }

    fn letter(&self, text: &str) -> Value {
        let (date, doctor) = (&self.date, self.doctor.name());
        let text = format!("{date}\n\n{text}\n{doctor}\n\nThis letter is synthetic demo data.");
        self.document(
            ("11488-4", "Clinic letter"),
            "application/pdf",
            &pdf::letter(&self.ehr.hospital.name, &text),
        )
    }

    fn result(&self, test: &str, value: &Number) -> Value {
        let test = &self.ehr.catalogue.tests[test];
        self.observation(&test.category, measurement(test, value))
    }

    fn pressure(&self, [systolic, diastolic]: &[Number; 2]) -> Value {
        let tests = &self.ehr.catalogue.tests;
        let parts = [
            measurement(&tests["systolic"], systolic),
            measurement(&tests["diastolic"], diastolic),
        ];
        self.observation(
            "vital-signs",
            json!({"code": loinc("85354-9", "Blood pressure"), "component": parts}),
        )
    }

    fn observation(&self, category: &str, mut measured: Value) -> Value {
        measured["resourceType"] = json!("Observation");
        measured["status"] = json!("final");
        measured["category"] = json!([term("observation-category", category)]);
        measured["subject"] = self.ehr.subject();
        measured["encounter"] = self.reference();
        measured["effectiveDateTime"] = json!(self.time());
        measured
    }

    fn condition(&self, Condition { is, ended }: &Condition) -> Value {
        let status = if ended.is_some() { "resolved" } else { "active" };
        json!({
            "resourceType": "Condition", "code": is.0,
            "clinicalStatus": term("condition-clinical", status),
            "verificationStatus": term("condition-ver-status", "confirmed"),
            "category": [term("condition-category", "problem-list-item")],
            "subject": self.ehr.subject(), "encounter": self.reference(),
            "recordedDate": self.date, "recorder": self.author(),
            "abatementDateTime": ended.map(|days| self.ehr.calendar.date(days)),
        })
    }

    fn prescription(&self, medication: &Medication) -> Value {
        let Medication { drug, dose, reason, ended, stopped_because } = medication;
        let status = match (ended, stopped_because) {
            (None, _) => "active",
            (Some(_), None) => "completed",
            (Some(_), Some(_)) => "stopped",
        };
        let end = ended.map(|days| self.ehr.calendar.date(days));
        let timing =
            end.map(|end| json!({"repeat": {"boundsPeriod": {"start": self.date, "end": end}}}));
        json!({
            "resourceType": "MedicationRequest", "intent": "order", "status": status,
            "statusReason": stopped_because.as_ref().map(|text| json!({"text": text})),
            "medicationCodeableConcept": drug.0, "reasonCode": [{"text": reason}],
            "subject": self.ehr.subject(), "encounter": self.reference(),
            "authoredOn": self.date, "requester": self.author(),
            "dosageInstruction": [{"text": dose, "timing": timing}],
        })
    }

    fn immunization(&self, vaccine: &Concept) -> Value {
        json!({
            "resourceType": "Immunization", "status": "completed", "vaccineCode": vaccine.0,
            "patient": self.ehr.subject(), "encounter": self.reference(),
            "occurrenceDateTime": self.date, "performer": [{"actor": self.author()}],
        })
    }

    fn reference(&self) -> Value {
        json!({"reference": format!("Encounter/{}", self.id)})
    }

    fn author(&self) -> Value {
        json!({"reference": format!("Practitioner/{}", self.visit.doctor), "display": self.doctor.name()})
    }

    /// A time that has the same date in almost every time zone.
    fn time(&self) -> String {
        format!("{}T10:30:00Z", self.date)
    }
}

/// The code, value, range and flag of an Observation or of one of its components.
fn measurement(test: &Test, value: &Number) -> Value {
    let label = test.label.as_ref().unwrap_or(&test.unit);
    let quantity = |value: &Number| json!({"value": value, "unit": label, "system": "http://unitsofmeasure.org", "code": test.unit});
    let mut measured =
        json!({"code": loinc(&test.loinc, &test.name), "valueQuantity": quantity(value)});
    if test.low.is_some() || test.high.is_some() {
        let [low, high] = [&test.low, &test.high].map(|limit| limit.as_ref().map(quantity));
        measured["referenceRange"] = json!([{"low": low, "high": high}]);
        measured["interpretation"] =
            json!([term("v3-ObservationInterpretation", flag(test, value))]);
    }
    measured
}

fn flag(test: &Test, value: &Number) -> &'static str {
    match (&test.low, &test.high, &test.critical) {
        (_, _, Some(critical)) if value.as_f64() >= critical.as_f64() => "HH",
        (_, Some(high), _) if value.as_f64() > high.as_f64() => "H",
        (Some(low), _, _) if value.as_f64() < low.as_f64() => "L",
        _ => "N",
    }
}

fn loinc(code: &str, name: &str) -> Value {
    json!({"coding": [{"system": "http://loinc.org", "code": code}], "text": name})
}
