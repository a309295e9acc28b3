//! A member's accumulators. They are one value, so two concurrent decisions for a member conflict.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::{Context, ContractError, codes};
use serde::{Deserialize, Serialize};

use crate::{
    calendar, circle,
    claims::{
        account::Account,
        api::{PlanOptions, YearUsage},
        carry,
        coverage::Covers,
        keys,
        model::Sums,
        plan_options,
        pricing::Used,
    },
    ids::Id,
    page, policy, store,
};

/// Most rows of usage from other accounts in one call.
pub const ELSEWHERE_MAX: usize = 10_000;

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Usage {
    years: Vec<Year>,
    pub elsewhere: Vec<YearUsage>,
    pub elsewhere_as_of: Option<i64>,
    /// The currency of each plan's claims. Plans of earlier releases do not store it.
    pub currencies: BTreeMap<Id, String>,
    /// How many decisions of `Adjudicate` are adopted, by the state key of their [`Sums`].
    pub adopted: BTreeMap<String, u64>,
    /// The state keys of the sums whose missing decisions an adjustment stands for.
    pub waived: BTreeSet<String>,
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Year {
    start: i64,
    currency: String,
    pub claims: Used,
    pub deductible_adjustment: i64,
    pub out_of_pocket_adjustment: i64,
}

impl Usage {
    pub(super) fn load(
        context: &mut Context<'_>,
        account: &Account,
    ) -> Result<Self, ContractError> {
        Ok(account.get(context, &account.address(None, &["usage"]))?.unwrap_or_default())
    }

    pub(super) fn store(&self, account: &mut Account) -> Result<(), ContractError> {
        account.put(account.address(None, &["usage"]), self)
    }

    pub(super) fn year(&mut self, start: i64, currency: &str) -> &mut Year {
        let found = self.years.iter().position(|it| it.start == start && it.currency == currency);
        let position = found.unwrap_or_else(|| {
            self.years.push(Year { start, currency: currency.to_owned(), ..Year::default() });
            self.years.len() - 1
        });
        &mut self.years[position]
    }

    /// The currency of a plan's claims. Before the first one, it is that of the member's other claims.
    pub(super) fn currency_of(&self, plan: &Id) -> Option<String> {
        let other = self
            .years
            .last()
            .map(|it| &it.currency)
            .or_else(|| self.elsewhere.last().map(|it| &it.currency));
        self.currencies.get(plan).or(other).cloned()
    }

    /// What this account has used, with adjustments.
    pub(super) fn own(&self) -> Vec<YearUsage> {
        let row = |year: &Year| YearUsage {
            year_start: year.start,
            currency: year.currency.clone(),
            deductible: year.claims.deductible.saturating_add_signed(year.deductible_adjustment),
            out_of_pocket: year
                .claims
                .out_of_pocket
                .saturating_add_signed(year.out_of_pocket_adjustment),
        };
        self.years.iter().map(row).collect()
    }

    /// What the member has used in a benefit year, here and elsewhere.
    pub(super) fn used(
        &self,
        context: &mut Context<'_>,
        covers: &Covers,
        start: i64,
        currency: &str,
    ) -> Result<Used, ContractError> {
        let elsewhere = match total(&self.elsewhere, start, currency) {
            Some(linked) => linked,
            None => carried(context, covers, calendar::year(start))?,
        };
        Ok(total(&self.own(), start, currency).unwrap_or_default().plus(elsewhere))
    }

    pub(super) fn set_elsewhere(
        &mut self,
        rows: &[YearUsage],
        now: i64,
    ) -> Result<(), ContractError> {
        if rows.len() > ELSEWHERE_MAX {
            return Err(codes::VALUE
                .because(format!("at most {ELSEWHERE_MAX} rows are accepted"))
                .at("/elsewhere"));
        }
        let mut sums = BTreeMap::<(i64, &str), Used>::new();
        for row in rows {
            PlanOptions::default().check_currency(&row.currency, "/elsewhere")?;
            let sum = sums.entry((row.year_start, &row.currency)).or_default();
            *sum = sum.plus(Used { deductible: row.deductible, out_of_pocket: row.out_of_pocket });
        }
        let row = |((year_start, currency), sum): ((i64, &str), Used)| YearUsage {
            year_start,
            currency: currency.to_owned(),
            deductible: sum.deductible,
            out_of_pocket: sum.out_of_pocket,
        };
        self.elsewhere = sums.into_iter().map(row).collect();
        self.elsewhere_as_of = Some(now);
        Ok(())
    }

    /// The state keys of the sums that count decisions which this account lacks, in one benefit year or in all.
    pub(super) fn unadopted(
        &self,
        context: &mut Context<'_>,
        covers: &Covers,
        start: Option<i64>,
    ) -> Result<Vec<String>, ContractError> {
        let mut missing = Vec::new();
        for cover in &covers.0 {
            let years: Vec<i64> = match start {
                Some(start) => (calendar::year(start)
                    ..=calendar::year(plan_options::year_end(start)))
                    .collect(),
                None => page::whole(context, keys::SUMS, &[cover.id.as_str()])?
                    .iter()
                    .flatten()
                    .filter_map(|it| it.parse().ok())
                    .collect(),
            };
            for key in years.into_iter().map(|year| keys::sums(&cover.id, year)) {
                let decided = context.get::<Sums>(&key)?.map_or(0, |it| it.count);
                if decided > self.adopted.get(&key).copied().unwrap_or(0)
                    && !self.waived.contains(&key)
                {
                    missing.push(key);
                }
            }
        }
        Ok(missing)
    }
}

/// Notes in public that the account's accumulators differ from those that `Adjudicate` keeps.
pub(super) fn mark_counted(
    context: &mut Context<'_>,
    account: &Account,
) -> Result<(), ContractError> {
    let key = keys::counted(&account.insurer, &account.patient);
    if context.bytes(&key)?.is_none() {
        context.put_bytes(&key, store::MARK)?;
        policy::protect(context, &account.insurer, &[key])?;
    }
    Ok(())
}

fn total(rows: &[YearUsage], start: i64, currency: &str) -> Option<Used> {
    let row = rows.iter().find(|it| it.year_start == start && it.currency == currency)?;
    Some(Used { deductible: row.deductible, out_of_pocket: row.out_of_pocket })
}

/// What insurer and member have agreed with `CarrySums`. Each agreement is a total, so the largest counts.
fn carried(context: &mut Context<'_>, covers: &Covers, year: i64) -> Result<Used, ContractError> {
    let mut most = Used::default();
    if circle::parent(context.channel_id()).is_some() {
        for cover in &covers.0 {
            if let Some(agreed) = carry::stored(context, &cover.id)?.in_force(year) {
                most.deductible = most.deductible.max(agreed.deductible);
                most.out_of_pocket = most.out_of_pocket.max(agreed.out_of_pocket);
            }
        }
    }
    Ok(most)
}
