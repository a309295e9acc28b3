//! Create and transaction. A request writes one record, so it happens whole or not at all.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::clock::{moment, now_unix_s};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::card::Card;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use super::Facade;
use super::answer::{Answer, Reply, etag, fhir, refuse, resource, with};
use super::door::{Asked, Parameters};
use super::scopes::Access;
use super::shelf::Reading;
use crate::chart::{Item, id_of};
use crate::resource::{about, card, is_not_for_patient, structure, target, text, word};
use crate::{ledger, random};

const ENTRIES_MAX: usize = 5_000;
/// For so long a patient who is admitted here lets the practitioner read.
const ADMITTED_S: i64 = 30 * 86_400;
pub(super) const SOURCE: &str = "FHIR";

#[derive(Deserialize)]
struct Transaction<'a> {
    #[serde(rename = "type")]
    kind: String,
    #[serde(borrow)]
    entry: Vec<New<'a>>,
}

/// A resource that is to be created.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct New<'a> {
    full_url: Option<String>,
    #[serde(borrow)]
    resource: &'a RawValue,
    #[serde(default)]
    request: Value,
}

impl Facade {
    pub(super) async fn create(&self, reading: &Reading<'_>, kind: &str, asked: &Asked) -> Answer {
        let (_alone, value) = (self.writing.lock().await, of_kind(kind, &asked.body)?);
        if let Some(query) = asked.header("if-none-exist") {
            reading.access.needs(kind, 's')?;
            let mut given = Parameters::of(query.rsplit('?').next().unwrap_or(query));
            given.0.extend(
                about(&value)
                    .first()
                    .filter(|it| it.starts_with("Patient/"))
                    .map(|it| ("patient".to_owned(), (*it).to_owned())),
            );
            let found = Self::found(reading, kind, &given).await?;
            match found.items.as_slice() {
                [] if found.is_complete => {}
                [] => {
                    let why =
                        "If-None-Exist cannot be decided; the same search says what is missing";
                    return Err(refuse(412, why));
                }
                [only] => return Ok(self.written(200, only)),
                _ => return Err(refuse(412, "several resources match If-None-Exist")),
            }
        }
        let resource = serde_json::from_str(&asked.body)
            .map_err(|_| refuse(400, "the request body is not JSON"))?;
        Ok(self.written(
            201,
            &self
                .store_new(reading, &[New { full_url: None, resource, request: Value::Null }])
                .await?[0],
        ))
    }

    pub(super) async fn transaction(&self, reading: &Reading<'_>, asked: &Asked) -> Answer {
        let bundle = serde_json::from_str::<Transaction<'_>>(&asked.body).ok();
        let bundle = bundle.filter(|it| {
            it.kind == "transaction"
                && (1..=ENTRIES_MAX).contains(&it.entry.len())
                && it.entry.iter().all(|entry| is_plain_create(&entry.request))
        });
        let bundle = bundle.ok_or_else(|| {
            refuse(
                400,
                format!("this server accepts a transaction of 1 to {ENTRIES_MAX} plain POSTs, without ifNoneExist, a query or an operation"),
            )
        })?;
        let mut urls = BTreeSet::new();
        if !bundle.entry.iter().flat_map(|it| &it.full_url).all(|it| urls.insert(it)) {
            return Err(refuse(
                400,
                "two entries have the same fullUrl, so references to it are ambiguous",
            ));
        }
        let _alone = self.writing.lock().await;
        let entry = |it: &Item| {
            let response = json!({"status": "201 Created", "location": format!("{}/_history/{}", it.name(), it.version()), "etag": etag(it)});
            text::entry(
                &json!({"fullUrl": format!("{}/{}", self.base, it.name()), "response": response}),
                &it.text,
            )
        };
        let entries =
            Vec::from_iter(self.store_new(reading, &bundle.entry).await?.iter().map(entry));
        Ok(fhir(200, text::bundle(json!({"type": "transaction-response"}), &entries)))
    }

    async fn store_new(&self, reading: &Reading<'_>, entries: &[New<'_>]) -> Answer<Vec<Item>> {
        let values =
            entries.iter().map(|it| sound(it.resource.get())).collect::<Answer<Vec<_>>>()?;
        values.iter().try_for_each(|it| reading.access.needs_for(it, 'c'))?;
        let (patient, me) = (self.whose(reading, entries, &values).await?, &self.shelf.me);
        let id = |value: &Value| {
            Ok(if value["resourceType"] == "Patient" {
                patient.to_string()
            } else {
                id_of(&patient, me.id(), &random()?)
            })
        };
        let ids = values.iter().map(id).collect::<Answer<Vec<_>>>()?;
        let names = entries.iter().zip(values.iter().zip(&ids));
        let names = BTreeMap::from_iter(names.filter_map(|(new, (value, id))| {
            Some((new.full_url.as_deref()?, format!("{}/{id}", word(value, "resourceType"))))
        }));
        let is_replaced = self.shelf.is_patient && ids.contains(&patient.to_string());
        let earlier = if is_replaced { self.version_of_patient(&patient).await? } else { 0 };
        let version = |id: &str| if id == patient.as_str() { earlier.saturating_add(1) } else { 1 };
        let items = Vec::from_iter(entries.iter().zip(&ids).map(|(new, id)| {
            stamped(new.resource.get(), id, version(id), |it| names.get(it).cloned())
        }));
        let content = match items.as_slice() {
            [only] => only.text.clone(),
            all => text::bundle(
                json!({"type": "collection"}),
                &Vec::from_iter(all.iter().map(|it| text::entry(&json!({}), &it.text))),
            ),
        };
        let (record, card) =
            (Id::new(random()?).expect("it has the form of an id"), card_of(&values));
        let stored =
            ledger(|| me.put_record((&record, &patient), None, content.as_bytes(), &card)).await;
        if stored.as_ref().is_err_and(|it| !it.is(carecord_health::error::ABSENT)) {
            // If it is there, nobody can open it. The failure is what counts.
            let _ = me.retract(&record).await;
        }
        Ok(stored.map(|_| items)?)
    }

    /// The highest version of the Patient that was written through this API, or 0. A new Patient gets the same id, and so continues its versions.
    async fn version_of_patient(&self, patient: &Id) -> Answer<u64> {
        let chart = self.shelf.reading(Access::User).chart(Some(patient.clone()), &[]).await?;
        let all = chart.registrations.iter().chain(&chart.older);
        let written = all.filter(|it| it.is_native && it.value["resourceType"] == "Patient");
        Ok(written.filter_map(|it| it.version().parse().ok()).max().unwrap_or(0))
    }

    /// The one patient of new resources; a Patient among them is admitted.
    async fn whose(
        &self,
        reading: &Reading<'_>,
        entries: &[New<'_>],
        values: &[Value],
    ) -> Answer<Id> {
        let new = Vec::from_iter(
            entries
                .iter()
                .zip(values)
                .filter(|(_, it)| it["resourceType"] == "Patient")
                .map(|(new, _)| new.full_url.as_deref()),
        );
        let named =
            Vec::from_iter(patients(values).into_iter().filter(|it| !new.contains(&Some(it))));
        let own =
            reading.access.patient().or_else(|| self.shelf.is_patient.then(|| self.shelf.me.id()));
        let is_vague = |it: &Value| {
            ["subject", "patient"]
                .iter()
                .filter_map(|name| it.get(name))
                .any(|it| !it["reference"].is_string())
        };
        let patient = match (new.len(), named.as_slice()) {
            _ if values.iter().any(is_vague) => None,
            (1, []) if own.is_none() => return self.admit().await,
            (0, [one]) => {
                Id::new(*one).filter(|it| reading.access.patient().is_none_or(|own| own == it))
            }
            (0, []) => own.cloned(),
            (1, []) if reading.access.patient().is_none() => own.cloned(),
            _ => None,
        };
        patient.ok_or_else(|| refuse(422, "a write must be about one patient whom the token covers, given as Patient/ID in subject or patient"))
    }

    async fn admit(&self) -> Answer<Id> {
        let (admit, session, user) = self.admitting.as_ref().ok_or_else(|| {
            refuse(405, "patients register themselves, unless the server runs with --admit")
        })?;
        let me = &self.shelf.me;
        let patient = admit(session, user, me.contract().network().name()).await?;
        ledger(|| patient.grant(me.id(), Purpose::Treatment, now_unix_s() + ADMITTED_S, None))
            .await?;
        Ok(patient.id().clone())
    }

    pub(super) fn written(&self, status: u16, item: &Item) -> Reply {
        with(
            resource(status, item),
            "location",
            &format!("{}/{}/_history/{}", self.base, item.name(), item.version()),
        )
    }
}

/// A resource with FHIR's structure.
pub(super) fn sound(text: &str) -> Answer<Value> {
    let value: Value = serde_json::from_str(text)
        .map_err(|_| refuse(400, "the request body is not JSON, or is nested too deeply"))?;
    structure::check(&value).map_err(|fault| refuse(422, fault))?;
    if is_not_for_patient(&value) {
        return Err(refuse(
            422,
            "the resource is labelled as not for the patient, who can read all of their records",
        ));
    }
    let document = carecord_sdk::fhir::read::Document::read(text.as_bytes())
        .map_err(|error| refuse(422, error))?;
    let is_plain =
        value["resourceType"] != "Bundle" && document.resources().all(|it| it.whole().is_ok());
    is_plain.then_some(value).ok_or_else(|| {
        refuse(422, "a resource must not repeat a field, and a Bundle must be posted to the base URL as a transaction")
    })
}

pub(super) fn of_kind(kind: &str, text: &str) -> Answer<Value> {
    Some(sound(text)?)
        .filter(|it| it["resourceType"] == kind)
        .ok_or_else(|| refuse(400, "the resource's type does not match the URL"))
}

/// Whom resources are about: a Patient's id, or a reference as it stands.
pub(super) fn patients<'a>(values: impl IntoIterator<Item = &'a Value>) -> BTreeSet<&'a str> {
    values
        .into_iter()
        .flat_map(about)
        .map(|it| target(it).and_then(|name| name.strip_prefix("Patient/")).unwrap_or(it))
        .collect()
}

pub(super) fn stamped(
    text: &str,
    id: &str,
    version: u64,
    lead: impl Fn(&str) -> Option<String>,
) -> Item {
    let mut meta = serde_json::from_str::<Value>(text)
        .ok()
        .map(|mut it| it["meta"].take())
        .unwrap_or_default();
    (meta["versionId"], meta["lastUpdated"]) =
        (version.to_string().into(), moment(now_unix_s()).into());
    let text =
        text::with_references(&text::with_fields(text, &[("id", id.into()), ("meta", meta)]), lead);
    Item { text: text.clone(), ..Item::made(serde_json::from_str(&text).unwrap_or_default()) }
}

pub(super) fn card_of(resources: &[Value]) -> Card {
    let head = ["Patient", "Encounter"]
        .iter()
        .find_map(|kind| resources.iter().find(|it| it["resourceType"] == *kind));
    card(head.unwrap_or(&resources[0]), true, SOURCE)
}

/// A POST can also be a search, an operation such as `$validate`, or a conditional create. None of them may simply be stored.
fn is_plain_create(request: &Value) -> bool {
    let url = request["url"].as_str().unwrap_or_default();
    request["method"] == "POST"
        && request.get("ifNoneExist").is_none()
        && !url.contains(['$', '?'])
        && !url.ends_with("_search")
}
