//! Read, vread and history of one resource.

use serde_json::json;

use super::answer::{Answer, Refusal, absent, etag, fhir, gone, refuse, resource};
use super::door::Parameters;
use super::omissions::Omissions;
use super::search::{COUNT_MAX, Paging};
use super::selection::since;
use super::shelf::Reading;
use super::{Facade, deletions};
use crate::chart::{Item, patient_of};
use crate::resource::text;

/// What a chart has under one name.
struct Versions {
    /// The newest first.
    all: Vec<Item>,
    deletion: Option<Item>,
    is_chart_complete: bool,
}

impl Facade {
    pub(super) async fn history(
        &self,
        reading: &Reading<'_>,
        (kind, id): (&str, &str),
        given: &Parameters,
    ) -> Answer {
        if given.get("_at").or_else(|| given.get("_list")).is_some() {
            return Err(refuse(400, "a history can be filtered only with _since"));
        }
        let (name, since) = (format!("{kind}/{id}"), since(given)?);
        let paging = Paging::of(format!("{}/{name}/_history", self.base), given, COUNT_MAX)?;
        let versions = Versions::of(reading, (kind, id)).await?;
        if versions.all.is_empty() && versions.deletion.is_none() {
            return reading.refused(versions.absent()).await;
        }
        let deletion = versions.deletion.iter().filter(|it| it.stored() >= since);
        let changes = versions.all.iter().filter(|it| it.changed().max(it.stored()) >= since);
        let all =
            Vec::from_iter(deletion.map(|it| (it, true)).chain(changes.map(|it| (it, false))));
        let page = paging.page(&self.snapshots, &all, |(it, is_deletion)| {
            format!("{is_deletion} {}", crate::digest(&[&it.text]))
        });
        reading.tell(all.iter().map(|(it, _)| *it)).await?;
        let (page, url) = (page?, format!("{}/{name}", self.base));
        let entry = |(item, is_deletion): &(&Item, bool)| {
            let mut fields = json!({"fullUrl": url, "request": {"method": "DELETE", "url": name}, "response": {"status": "204"}});
            if *is_deletion {
                return fields.to_string();
            }
            fields["request"]["method"] = "PUT".into();
            fields["response"] = json!({"status": "200", "etag": etag(item)});
            text::entry(&fields, &item.text)
        };
        let head = json!({"type": "history", "total": page.total, "link": page.links});
        Ok(fhir(200, text::bundle(head, &Vec::from_iter(page.entries.iter().map(entry)))))
    }
}

pub(super) async fn read(
    reading: &Reading<'_>,
    name: (&str, &str),
    version: Option<&str>,
) -> Answer {
    let versions = Versions::of(reading, name).await?;
    let found = match version {
        Some(version) => versions.all.iter().find(|it| it.version() == version),
        None => versions.all.first().filter(|_| versions.deletion.is_none()),
    };
    reading.tell(found).await?;
    match found {
        Some(item) => Ok(resource(200, item)),
        None if version.is_none() && versions.deletion.is_some() => Err(gone()),
        None => Err(versions.absent()),
    }
}

impl Versions {
    async fn of(reading: &Reading<'_>, (kind, id): (&str, &str)) -> Answer<Self> {
        reading.access.needs(kind, 'r')?;
        let (mut chart, name) =
            (reading.chart(patient_of(id), &[kind]).await?, format!("{kind}/{id}"));
        let is_readable = |it: &Item| reading.access.covers(&it.value, "r");
        let is_chart_complete = Omissions::of(reading, [&chart], &[kind]).is_empty();
        let deletion = (!chart.items.contains_key(&name))
            .then(|| deletions::of(reading, &chart).remove(&name))
            .flatten();
        let current = chart.items.remove(&name);
        let is_withheld = current.as_ref().is_some_and(|it| !is_readable(it));
        let all = current.into_iter().chain(chart.older.into_iter().filter(|it| it.name() == name));
        let all = all.filter(|it| !is_withheld && is_readable(it)).collect();
        Ok(Self { all, deletion, is_chart_complete })
    }

    fn absent(&self) -> Refusal {
        if self.is_chart_complete {
            return absent();
        }
        refuse(
            404,
            "the resource was not found, but the chart is incomplete: a search lists what is missing",
        )
    }
}
