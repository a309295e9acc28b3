//! The patients whom a hospital's clinicians see in a period, for its downtime reader (decision 109).

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};

use crate::{
    appointments::{model::Match, store, words::MatchStatus},
    consent::downtime,
    ids::Id,
    page::{self, PAGE_MAX, Page},
};

/// An agenda is ordered by when its visits were booked. It is read from so many seconds before the period.
const BOOKED_BEFORE_SECONDS: i64 = 366 * 24 * 3600;

/// `ListExpected(from, until, after, limit)`: a page covers `limit` clinicians, and has any number of patients.
pub(crate) fn list(
    context: &mut Context<'_>,
    from: i64,
    until: i64,
    after: String,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    let org = downtime::designated_caller(context)?.msp;
    let limit = page::limit(limit)?;
    let is_clinician = |role: &[u8]| role == br#""practitioner""#;
    let mut clinicians =
        page::whole_where(context, "member", &[org.as_str()], is_clinician)?.concat();
    clinicians.retain(|clinician| *clinician > after);
    let next = clinicians.get(limit - 1).filter(|_| clinicians.len() > limit).cloned();
    let mut patients = BTreeSet::new();
    for clinician in clinicians.iter().take(limit) {
        let mut bookmark = store::time(from.saturating_sub(BOOKED_BEFORE_SECONDS));
        while !bookmark.is_empty() {
            let listed =
                page::index(context, "apagenda", &[clinician], &bookmark, PAGE_MAX as usize)?;
            for id in store::last_ids(&listed) {
                let visit = context.get::<Match>(&store::matched(&id))?;
                let counts =
                    |visit: &Match| takes_place(visit) && (from..until).contains(&visit.start);
                patients.extend(visit.filter(counts).map(|visit| visit.patient));
            }
            bookmark = listed.next;
        }
    }
    Ok(Page { items: patients.into_iter().collect(), next: next.unwrap_or_default() })
}

fn takes_place(visit: &Match) -> bool {
    use MatchStatus::{CheckedIn, Confirmed, Done, Running};
    matches!(visit.status, Confirmed | CheckedIn | Running | Done)
}
