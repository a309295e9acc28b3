//! Bulk Data's `$export`. Nothing is kept between its steps: each file is made when it is fetched, of what may be read then.

use std::collections::BTreeMap;

use carecord_client::clock::{moment, now_unix_s};
use serde_json::json;

use super::Facade;
use super::answer::{Answer, fhir, plain_json, refuse, reply, with};
use super::door::{Asked, Parameters};
use super::operations::wanted;
use super::shelf::Reading;

const FORMAT: &str = "_outputFormat";
/// The type of the file that names the records which did not open.
const OUTCOME: &str = "OperationOutcome";

impl Facade {
    pub(super) fn begin_export(&self, asked: &Asked) -> Answer {
        let given = &asked.parameters;
        wanted(given, &[FORMAT]).map(drop)?;
        if given.get(FORMAT).is_some_and(|it| !it.ends_with("ndjson"))
            || asked.body.contains("\"parameter\"")
        {
            return Err(refuse(
                400,
                "an export is always NDJSON, and takes its parameters in the URL",
            ));
        }
        Ok(with(
            fhir(202, String::new()),
            "content-location",
            &format!("{}/$export/status?{given}", self.base),
        ))
    }

    pub(super) async fn manifest(&self, reading: &Reading<'_>, given: &Parameters) -> Answer {
        let (is_wanted, time) = (wanted(given, &[FORMAT])?, moment(now_unix_s()));
        let (charts, mut counts) =
            (reading.charts(None, &[]).await?, BTreeMap::<&str, usize>::new());
        charts
            .iter()
            .flat_map(|it| it.items.values())
            .filter(|it| is_wanted(it))
            .for_each(|it| *counts.entry(it.kind()).or_default() += 1);
        reading.tell([]).await?;
        let file = |(kind, count)| json!({"type": kind, "count": count, "url": format!("{}/$export/file?{}", self.base, given.with("_type", kind))});
        let (request, output) = (
            format!("{}/Patient/$export?{given}", self.base),
            Vec::from_iter(counts.into_iter().map(file)),
        );
        let error = Vec::from_iter(reading.missing().map(|_| file((OUTCOME, 1))));
        Ok(plain_json(
            200,
            &json!({"transactionTime": time, "request": request, "requiresAccessToken": true, "output": output, "error": error}),
        ))
    }

    pub(super) async fn exported(&self, reading: &Reading<'_>, given: &Parameters) -> Answer {
        let (is_wanted, charts) = (wanted(given, &[FORMAT])?, reading.charts(None, &[]).await?);
        let missing = reading.missing().filter(|_| given.get("_type") == Some(OUTCOME));
        let all = Vec::from_iter(
            charts
                .iter()
                .flat_map(|it| it.items.values())
                .filter(|it| is_wanted(it))
                .chain(&missing),
        );
        reading.tell(all.iter().copied()).await?;
        Ok(reply(
            200,
            "application/fhir+ndjson",
            all.iter().flat_map(|it| [it.text.as_str(), "\n"]).collect(),
        ))
    }
}
