//! Member lists and fee schedules in CSV.

use std::collections::BTreeSet;

use bytes::Bytes;
use carecord_health::claims::terms::AMOUNT_MAX;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::spreadsheet;

use crate::world::taken;

pub(super) const MEMBERS: &str = include_str!("../../../seeds/members.csv");
pub(super) const FEES: &str = include_str!("../../../seeds/fees.csv");

pub(super) fn members(file: &Bytes) -> Option<()> {
    let rows = taken(spreadsheet::members(file, None))?;
    let rows = Vec::from_iter(rows.into_iter().filter_map(taken));
    for row in &rows {
        assert!(!row.patient.is_empty() && !row.patient.contains(char::is_control));
        assert!(row.from.zip(row.until).is_none_or(|(from, until)| from <= until));
    }
    rows.first().map(drop)
}

pub(super) fn fees(file: &Bytes) -> Option<()> {
    let fees = taken(spreadsheet::fee_schedule(file, &Currency::in_hundredths("USD")))?;
    assert!(fees.iter().all(|it| it.allowed.max(it.copay) <= AMOUNT_MAX));
    assert_eq!(BTreeSet::from_iter(fees.iter().map(|it| &it.code)).len(), fees.len());
    Some(())
}
