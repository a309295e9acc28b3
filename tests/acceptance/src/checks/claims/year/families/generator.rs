//! Draws a plan, its prices and a year of claims from a seed.

use std::collections::BTreeSet;
use std::ops::Range;

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::model::{
    Category, Claim, FAMILIES, Limit, Line, Outside, Plan, Price, Round, Scenario, Section,
    Sharing, Sum, YEAR_STARTS,
};

const ROUNDS: i64 = 4;
/// The last round reaches into the next benefit year.
const ROUND_DAYS: i64 = 100;
const DRAWS_PER_ROUND: usize = 12;
/// Care begins only on every fifth day and is shorter, so that no stays overlap.
const SLOT_DAYS: i64 = 5;
const INPATIENT: &str = "21";
/// A claim type, a place of service, and the CPT codes that are billed there.
const SETTINGS: [(&str, &str, &[u32]); 6] = [
    ("professional", "11", &[99202, 99213, 99215, 99395, 73560]),
    ("professional", "12", &[97110, 97112, 97116, 97140]),
    ("institutional", "22", &[73560, 70551, 15780, 97110, 99213]),
    ("institutional", "23", &[99284, 73560, 70551]),
    ("institutional", INPATIENT, &[99223, 27447, 70551]),
    ("pharmacy", "01", &[90686, 90715, 90750]),
];

struct Draw {
    random: StdRng,
    /// The newest version of each claim.
    claims: Vec<Claim>,
    /// The member, day and code of each line so far. None is billed twice.
    billed: BTreeSet<(usize, i64, u32)>,
}

pub(super) fn generate(seed: u64) -> Scenario {
    let random = StdRng::seed_from_u64(seed);
    let mut draw = Draw { random, claims: Vec::new(), billed: BTreeSet::new() };
    let (plan, prices) = (draw.plan(), draw.prices(None));
    Scenario { plan, prices, rounds: (0..ROUNDS).map(|it| draw.round(it)).collect() }
}

impl Draw {
    fn maybe(&mut self, chance: f64, range: Range<i64>) -> Option<i64> {
        self.random.random_bool(chance).then(|| self.random.random_range(range))
    }

    fn one_of<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.random.random_range(0..all.len())]
    }

    fn plan(&mut self) -> Plan {
        let (percent, outside_percent) = (self.one_of(&[10, 20, 25, 30]), self.maybe(0.8, 30..51));
        let mut limits = Vec::new();
        let outside_chance = outside_percent.map_or(0.0, |_| 0.6);
        for (of, chance, range) in [
            (Sum::Deductible(Section::General), 1.0, 10_000..40_000),
            (Sum::OutOfPocket(Section::General), 0.8, 80_000..100_000),
            (Sum::Deductible(Section::Drugs), 0.6, 2_000..8_000),
            (Sum::OutOfPocket(Section::Drugs), 0.4, 16_000..20_000),
            (Sum::Deductible(Section::Outside), outside_chance, 10_000..20_000),
            (Sum::OutOfPocket(Section::Outside), outside_chance, 40_000..50_000),
            (Sum::Coinsurance, 0.3, 5_000..25_000),
        ] {
            let Some(amount) = self.maybe(chance, range) else { continue };
            let both = [(false, amount), (true, self.random.random_range(amount + 1..2 * amount))];
            let chosen = self.one_of(&[&both[..], &both[..], &both[..1], &both[1..]]);
            limits.extend(chosen.iter().map(|&(is_family, amount)| Limit {
                of,
                is_family,
                amount,
            }));
        }
        for (of, range) in [
            (Sum::Visits("Therapy"), 1..3),
            (Sum::Units("Therapy"), 3..10),
            (Sum::Benefit("Therapy"), 10_000..50_000),
        ] {
            limits.extend(self.maybe(0.35, range).map(|amount| Limit {
                of,
                is_family: false,
                amount,
            }));
        }
        Plan {
            percent,
            outside_percent,
            limits,
            categories: self.categories(outside_percent.is_some()),
        }
    }

    fn categories(&mut self, covers_outside: bool) -> Vec<Category> {
        let mut new = |name, units: &[_]| self.category(name, units, covers_outside);
        let (short, long) = ([None, Some("visit"), Some("item")], [Some("day"), Some("stay")]);
        let free = Some(Sharing { deductible: false, copay: Some(0), percent: None });
        let plain = Category::default();
        vec![
            Category { name: "Cosmetic", codes: Some((15780, 15783)), ..plain },
            Category { name: "Preventive", codes: Some((99381, 99397)), inside: free, ..plain },
            Category { place: Some("23"), outside: Outside::Emergency, ..new("Emergency", &short) },
            Category { place: Some(INPATIENT), ..new("Hospital", &long) },
            Category { claim_type: Some("pharmacy"), is_drug: true, ..new("Drugs", &short) },
            Category { codes: Some((99202, 99215)), place: Some("11"), ..new("Office", &short) },
            Category { codes: Some((97110, 97140)), ..new("Therapy", &short) },
            Category { codes: Some((70551, 70553)), ..new("Imaging", &short) },
        ]
    }

    fn category(
        &mut self,
        name: &'static str,
        units: &[Option<&'static str>],
        covers_outside: bool,
    ) -> Category {
        let (copay, percent) = (self.maybe(0.7, 500..7_000), self.maybe(0.4, 5..41));
        let deductible = self.random.random();
        let own = Sharing {
            deductible: self.random.random(),
            copay: copay.map(|it| 2 * it),
            percent: Some(45),
        };
        let outside =
            self.one_of(&[Outside::Usual, Outside::Usual, Outside::Own(own), Outside::Excluded]);
        let copay_per = self.one_of(units).filter(|_| copay.is_some());
        Category {
            name,
            inside: Some(Sharing { deductible, copay, percent }),
            outside: if covers_outside { outside } else { Outside::Usual },
            copay_per,
            copay_days_max: self.maybe(0.5, 1..4).filter(|_| copay_per == Some("day")),
            copay_first: copay.is_some() && deductible && self.random.random(),
            coinsurance_bounds: self
                .maybe(0.4, 500..2_500)
                .filter(|_| percent.is_some())
                .map(|it| (it, 2 * it)),
            ..Category::default()
        }
    }

    /// The first price list, or changes that take effect in the round that begins on `start`.
    fn prices(&mut self, start: Option<i64>) -> Vec<Price> {
        let mut prices = Vec::new();
        for &code in BTreeSet::from_iter(SETTINGS.iter().flat_map(|it| it.2)) {
            for (modifier, chance) in [(None, start.map_or(1.0, |_| 0.4)), (Some("26"), 0.2)] {
                let Some(allowed) = self.maybe(chance, 2_000..25_000) else { continue };
                // Many prices begin or end on a day of care, or next to one.
                let from = start.map(|it| self.day(it) + self.one_of(&[0, 1]));
                let until = from
                    .zip(self.maybe(0.3, 1..12))
                    // A claim is held after the price of its modifier has ended.
                    .filter(|_| modifier.is_none())
                    .map(|(day, slots)| day + slots * SLOT_DAYS - 1);
                prices.push(Price { code, modifier, from, until, allowed });
            }
        }
        prices
    }

    fn day(&mut self, start: i64) -> i64 {
        start + SLOT_DAYS * self.random.random_range(0..ROUND_DAYS / SLOT_DAYS)
    }

    fn round(&mut self, round: i64) -> Round {
        let start = YEAR_STARTS[0] + round * ROUND_DAYS;
        let claims = (0..DRAWS_PER_ROUND).filter_map(|_| self.filing(start)).collect();
        Round { today: start + ROUND_DAYS, prices: self.prices(Some(start)), claims }
    }

    fn filing(&mut self, start: i64) -> Option<Claim> {
        let at = self.random.random_range(0..=self.claims.len());
        let earlier = self.claims.get(at).filter(|it| !it.lines.is_empty()).cloned();
        match (self.random.random_range(0..10), earlier) {
            (kind @ 0..=1, Some(mut claim)) => {
                claim.lines.truncate(if kind == 0 { 0 } else { self.random.random_range(1..3) });
                claim
                    .lines
                    .iter_mut()
                    .for_each(|it| it.unit_charge = self.random.random_range(1_000..30_000));
                self.claims[at] = claim.clone();
                Some(claim)
            }
            // A second claim for the same visit.
            (2..=3, Some(claim)) if claim.nights == 0 => self.with_new_lines(claim),
            _ => self.new_care(start),
        }
    }

    fn new_care(&mut self, start: i64) -> Option<Claim> {
        let (claim_type, place, _) = self.one_of(&SETTINGS);
        let (member, day) = (self.random.random_range(0..FAMILIES.len()), self.day(start));
        if self.claims.iter().any(|it| (it.member, it.day) == (member, day)) {
            return None;
        }
        let nights = if place == INPATIENT { self.random.random_range(1..SLOT_DAYS) } else { 0 };
        let (is_outside, lines) = (self.random.random_bool(0.3), Vec::new());
        self.with_new_lines(Claim {
            number: 0,
            member,
            is_outside,
            claim_type,
            place,
            day,
            nights,
            lines,
        })
    }

    fn with_new_lines(&mut self, care: Claim) -> Option<Claim> {
        let (.., codes) = SETTINGS.iter().find(|it| it.1 == care.place)?;
        let mut claim = Claim { number: self.claims.len(), lines: Vec::new(), ..care };
        for _ in 0..self.random.random_range(1..=3) {
            let line = Line {
                code: self.one_of(codes),
                modifier: self.one_of(&[None, None, Some("26"), Some("59")]),
                units: self.one_of(&[1, 1, 2, 3]),
                unit_charge: self.random.random_range(1_000..30_000),
            };
            if self.billed.insert((claim.member, claim.day, line.code)) {
                claim.lines.push(line);
            }
        }
        claim.lines.first()?;
        self.claims.push(claim.clone());
        Some(claim)
    }
}
