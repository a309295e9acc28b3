//! Transferring accumulators with the member's signature. Earlier versions decide by these; this one links the accounts.

use std::collections::BTreeSet;

use carecord_health::calendar;
use carecord_health::claims::Carry;
use carecord_health::claims::terms::Terms;
use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_sdk::health::calls::claims as calls;

use super::Client;
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};

impl Client {
    /// Links the pseudonyms, and proposes to each circle what was used in the others.
    pub async fn carry(&self, patients: &[Id], year: i64) -> Outcome<Vec<Carry>> {
        let (mut own, mut circles) = (Vec::new(), BTreeSet::new());
        for patient in patients {
            let (part, there) = self.at_home_of(patient).await?;
            let enrolment = self.require_cover(&there, patient).await?.id;
            if !there.is_in_circle() || !circles.insert(there.channel.clone()) {
                return Err(Failure::new(
                    Code::Argument,
                    "accumulators can be transferred only between different circles",
                )
                .hint("name the member once for each hospital, or use `carecord claim link`"));
            }
            let years = self.account(patient).await?.years;
            let used = years
                .iter()
                .find(|it| calendar::year(it.year_start) == year && it.currency == part.billed);
            let (deductible, out_of_pocket) =
                used.map_or((0, 0), |it| (it.deductible, it.out_of_pocket));
            own.push((there, Carry { enrolment, year, deductible, out_of_pocket }));
        }
        count_once(&self.plan()?.first.plan.terms, own.iter_mut().map(|(_, sums)| sums));
        let mut proposed = Vec::new();
        for (there, here) in &own {
            let elsewhere =
                |of: fn(&Carry) -> u64| own.iter().map(|(_, it)| of(it)).sum::<u64>() - of(here);
            let sums = Carry {
                deductible: elsewhere(|it| it.deductible),
                out_of_pocket: elsewhere(|it| it.out_of_pocket),
                ..here.clone()
            };
            there.send(calls::carry_sums(&sums)).await?;
            proposed.push(sums);
        }
        self.link(patients).await.map(|()| proposed)
    }

    /// Signs those of the proposed accumulators that are the calling member's.
    pub async fn sign(&self, proposed: &[Carry]) -> Outcome<Vec<Carry>> {
        let mut signed = Vec::new();
        for there in self.channels().await?.iter().filter(|it| it.is_in_circle()) {
            for sums in proposed {
                let carried = match there.query(calls::carried(&sums.enrolment)).await {
                    Err(failure) if failure.is(ABSENT) => continue,
                    carried => carried?,
                };
                if carried.in_force(sums.year) != Some(sums) {
                    there.send(calls::carry_sums(sums)).await?;
                }
                signed.push(sums.clone());
            }
        }
        if signed.is_empty() {
            let cause = "none of the accumulators in this file belongs to one of your enrolments";
            return Err(Failure::missing(Missing::Enrolment, cause));
        }
        Ok(signed)
    }
}

/// Caps the total at the plan's limits. Otherwise two circles that both charged the deductible would both refund it.
fn count_once<'a>(terms: &Terms, own: impl Iterator<Item = &'a mut Carry>) {
    let (mut deductible, mut most) =
        (terms.deductible, terms.out_of_pocket_max.unwrap_or(u64::MAX));
    for sums in own {
        let beyond = sums.deductible.saturating_sub(deductible);
        sums.out_of_pocket = sums.out_of_pocket.saturating_sub(beyond).min(most);
        sums.deductible = (sums.deductible - beyond).min(sums.out_of_pocket);
        (deductible, most) = (deductible - sums.deductible, most - sums.out_of_pocket);
    }
}
