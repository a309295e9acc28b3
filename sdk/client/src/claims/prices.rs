//! New prices within a plan.

use carecord_health::claims::PRICES_PER_VALUE;
use carecord_health::claims::terms::{Service, tag};
use carecord_sdk::fhir::claim::Tariff;
use carecord_sdk::health::calls::claims as calls;
use carecord_sdk::spreadsheet::PriceRow;

use super::api::DatedPrice;
use super::design::dated;
use super::{Client, Part};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

impl Client {
    /// Adds prices to the first plan. `from` is the first day of the rows that have none. It can be repeated.
    pub async fn set_prices(&self, rows: &[PriceRow], from: Option<i64>) -> Outcome<()> {
        let tariff = self.plan()?.tariff()?;
        for row in rows {
            if let Some((why, hint)) = objection(row, from, &tariff) {
                return Err(
                    Failure::new(Code::Argument, format!("row {} {why}", row.row)).hint(hint)
                );
            }
        }
        if rows.iter().any(|it| it.coinsurance_bps.is_some()) {
            self.warn("the column `coinsurance` is not applied, because new prices do not change benefits");
        }
        let prices = Vec::from_iter(rows.iter().map(|it| dated(it, from, &tariff.tag_key)));
        let batches = batches(prices);
        for part in self.plan()?.parts() {
            self.add_prices(part, &batches).await?;
        }
        Ok(())
    }

    pub(super) async fn add_prices(&self, part: &Part, batches: &[Vec<DatedPrice>]) -> Outcome<()> {
        for prices in batches {
            let call = calls::set_prices(&part.plan.id)
                .transient("schedule", part.schedule.clone())
                .transient_json("prices", prices);
            let call = self.among_plan(&part.plan.network, call)?;
            self.on(self.channel_of(part)).await?.send(call).await?;
        }
        Ok(())
    }
}

/// The prices of each transaction, of which there is at least one. All prices of a code change together.
pub(super) fn batches(mut prices: Vec<DatedPrice>) -> Vec<Vec<DatedPrice>> {
    prices.sort_by(|one, other| one.tag.cmp(&other.tag));
    let mut all = Vec::new();
    let mut batch = Vec::new();
    for of_code in prices.chunk_by(|one, next| one.tag == next.tag) {
        if batch.len() + of_code.len() > PRICES_PER_VALUE {
            all.push(std::mem::take(&mut batch));
        }
        batch.extend_from_slice(of_code);
    }
    all.push(batch);
    all
}

/// The cause and the hint. A row may repeat the terms that the plan has for its code.
fn objection(
    row: &PriceRow,
    from: Option<i64>,
    tariff: &Tariff,
) -> Option<(&'static str, &'static str)> {
    let fee = &row.fee;
    let find = |code: &String| tariff.schedule.service(&tag(&tariff.tag_key, code));
    let known = tariff.service_codes(&fee.code).iter().find_map(find);
    let has = |test: &dyn Fn(&Service) -> bool| known.is_some_and(test);
    if row.from.or(from).is_none() {
        Some(("has no first day", "give --from, or add the column `from`"))
    } else if !fee.code.contains('|') && find(&fee.code).is_none() {
        Some(("has no code system", "add the column `system`"))
    } else if (fee.copay > 0 && !has(&|it| it.copay == fee.copay))
        || (!fee.deductible && !has(&|it| !it.deductible))
        || (fee.authorisation && !has(&|it| it.authorisation))
        || (fee.excluded && !has(&|it| it.excluded))
    {
        Some(("changes more than a price", "other terms need a new plan. No price was changed"))
    } else {
        None
    }
}
