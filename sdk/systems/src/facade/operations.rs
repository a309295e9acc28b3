//! The operation `$everything`.

use carecord_health::ids::Id;
use carecord_sdk::fhir::date::moments;

use super::Facade;
use super::answer::{Answer, refuse, searchset};
use super::door::Parameters;
use super::search::Paging;
use super::shelf::Reading;
use crate::chart::Item;

impl Facade {
    pub(super) async fn everything(
        &self,
        reading: &Reading<'_>,
        id: &str,
        given: &Parameters,
    ) -> Answer {
        let (paging, is_wanted) =
            (Paging::of(given, Paging::COUNT_MAX)?, wanted(given, &["_count", "_offset"])?);
        let chart = reading.chart(Id::new(id), &[]).await?;
        let mut all = Vec::from_iter(chart.items.values().filter(|it| is_wanted(it)));
        all.sort_by_key(|it| it.kind() != "Patient");
        let page = paging.page(&all);
        reading.tell(page.iter().copied()).await?;
        let links =
            paging.links(&format!("{}/Patient/{id}/$everything", self.base), given, all.len());
        let missing = reading.missing();
        let mut entries = Vec::from_iter(page.iter().map(|it| (*it, "match")));
        entries.extend(missing.iter().map(|it| (it, "outcome")));
        Ok(searchset(&self.base, all.len(), links, &entries))
    }
}

/// What `_type` and `_since` leave; any parameter but these and `others` is refused.
pub(super) fn wanted<'a>(
    given: &'a Parameters,
    others: &[&str],
) -> Answer<impl Fn(&Item) -> bool + use<'a>> {
    let is_known =
        |name: &str| ["_type", "_since", "_format"].contains(&name) || others.contains(&name);
    if given.0.iter().any(|(name, _)| !is_known(name)) {
        return Err(refuse(
            400,
            format!("this operation takes _type, _since, {}", others.join(", ")),
        ));
    }
    let kinds = Vec::from_iter(given.all("_type").flat_map(|it| it.split(',')));
    let since = given
        .get("_since")
        .map(|it| moments(&it.replace(' ', "+")))
        .transpose()
        .map_err(|_| refuse(400, "_since is not a date"))?;
    Ok(move |item: &Item| {
        (kinds.is_empty() || kinds.contains(&item.kind()))
            && since.is_none_or(|(since, _)| item.changed().max(item.stored()) >= since)
    })
}
