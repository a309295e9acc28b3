//! FHIR's addresses, and the reading of single resources.

use hyper::Method;
use serde_json::json;

use super::Facade;
use super::answer::{Answer, absent, etag, fhir, refuse, resource};
use super::door::{Asked, Parameters};
use super::scopes::Access;
use super::shelf::Reading;
use crate::chart::{Item, patient_of};
use crate::resource::structure::is_kind;
use crate::resource::text;

impl Facade {
    pub(super) async fn route(
        &self,
        method: &Method,
        path: &[&str],
        asked: &Asked,
        access: Access,
    ) -> Answer {
        let (reading, given) = (&self.shelf.reading(access), &asked.parameters);
        let wanted = given.get("_format").or_else(|| asked.header("accept")).unwrap_or("json");
        if !wanted.contains("json") && !wanted.contains("*/") && !wanted.contains("/*") {
            return Err(refuse(406, "this server supports only JSON"));
        }
        match (method, path) {
            (&Method::POST, []) => self.transaction(reading, asked).await,
            (&Method::GET | &Method::POST, ["$export"] | ["Patient", "$export"]) => {
                self.begin_export(asked)
            }
            (&Method::GET, ["$export", "status"]) => self.manifest(reading, given).await,
            (&Method::DELETE, ["$export", "status"]) => Ok(fhir(202, String::new())),
            (&Method::GET, ["$export", "file"]) => self.exported(reading, given).await,
            (_, [kind, ..]) if !is_kind(kind) => Err(refuse(404, "this is not a resource type")),
            (&Method::GET | &Method::POST, ["Patient", id, "$everything"]) => {
                self.everything(reading, id, given).await
            }
            (&Method::GET | &Method::POST, ["Patient", id, "$summary"]) => {
                self.summary(reading, id).await
            }
            (&Method::POST, ["Patient", id, "$warnings"]) => {
                self.warnings(reading, id, asked).await
            }
            (&Method::GET, [kind]) | (&Method::POST, [kind, "_search"]) => {
                self.search(reading, kind, given).await
            }
            (&Method::GET, ["Patient", id, kind]) if is_kind(kind) => {
                self.search(
                    reading,
                    kind,
                    &Parameters(
                        [&given.0[..], &[("patient".to_owned(), (*id).to_owned())]].concat(),
                    ),
                )
                .await
            }
            (&Method::GET, [kind, id]) => read(reading, (kind, id), None).await,
            (&Method::GET, [kind, id, "_history", version]) => {
                read(reading, (kind, id), Some(version)).await
            }
            (&Method::GET, [kind, id, "_history"]) => self.history(reading, (kind, id)).await,
            (&Method::POST, [kind]) => self.create(reading, kind, asked).await,
            (&Method::PUT, [kind, id]) => self.update(reading, (kind, id), asked).await,
            (&Method::DELETE, [kind, id]) => self.delete(reading, (kind, id)).await,
            _ => Err(refuse(
                405,
                format!("this server does not support this request: see {}/metadata", self.base),
            )),
        }
    }

    async fn history(&self, reading: &Reading<'_>, (kind, id): (&str, &str)) -> Answer {
        let (current, older) = versions(reading, (kind, id)).await?;
        let all = Vec::from_iter(current.iter().chain(&older));
        reading.tell(all.iter().copied()).await?;
        let entry = |it: &&Item| {
            let (request, response) = (
                json!({"method": "PUT", "url": it.name()}),
                json!({"status": "200", "etag": etag(it)}),
            );
            text::entry(
                &json!({"fullUrl": format!("{}/{}", self.base, it.name()), "request": request, "response": response}),
                &it.text,
            )
        };
        let bundle = text::bundle(
            json!({"type": "history", "total": all.len()}),
            &Vec::from_iter(all.iter().map(entry)),
        );
        if all.is_empty() { Err(absent()) } else { Ok(fhir(200, bundle)) }
    }
}

async fn read(reading: &Reading<'_>, name: (&str, &str), version: Option<&str>) -> Answer {
    let (current, older) = versions(reading, name).await?;
    let found = match version {
        Some(version) => current.iter().chain(&older).find(|it| it.version() == version),
        None => current.as_ref(),
    };
    reading.tell(found).await?;
    match found {
        Some(item) => Ok(resource(200, item)),
        None if version.is_none() && !older.is_empty() => {
            Err(refuse(410, "this resource is deleted"))
        }
        None => Err(absent()),
    }
}

async fn versions(
    reading: &Reading<'_>,
    (kind, id): (&str, &str),
) -> Answer<(Option<Item>, Vec<Item>)> {
    reading.access.needs(kind, 'r')?;
    let (mut chart, name) = (reading.chart(patient_of(id), &[kind]).await?, format!("{kind}/{id}"));
    chart.older.retain(|it| it.name() == name);
    Ok((chart.items.remove(&name), chart.older))
}
