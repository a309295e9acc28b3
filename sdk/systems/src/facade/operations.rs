//! The operation `$everything`.

use carecord_health::ids::Id;

use super::Facade;
use super::answer::{Answer, searchset};
use super::door::Parameters;
use super::search::{COUNT_MAX, Paging};
use super::selection::{Selected, Selection};
use super::shelf::Reading;

const PARAMETERS: [&str; 9] =
    ["_type", "_since", "start", "end", "_count", "_offset", "_snapshot", "_format", "_pretty"];

impl Facade {
    pub(super) async fn everything(
        &self,
        reading: &Reading<'_>,
        id: &str,
        given: &Parameters,
    ) -> Answer {
        given.only(&PARAMETERS)?;
        let address = format!("{}/Patient/{id}/$everything", self.base);
        let (paging, selection) = (Paging::of(address, given, COUNT_MAX)?, Selection::read(given)?);
        let charts = [reading.chart(Id::new(id), &[]).await?];
        let Selected { mut items, omissions } = selection.of(&charts, reading);
        items.sort_by_key(|it| it.kind() != "Patient");
        let page = paging.page(&self.snapshots, &items, |it| it.name());
        reading.tell(page.iter().flat_map(|it| &it.entries).copied()).await?;
        let (page, outcome) = (page?, omissions.outcome());
        let mut entries = Vec::from_iter(page.entries.iter().map(|it| (*it, "match")));
        entries.extend(outcome.iter().map(|it| (it, "outcome")));
        Ok(searchset(&self.base, page.total, page.links, &entries))
    }
}
