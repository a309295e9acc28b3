//! An asker who knows all about everybody but one fact of one person, and tries to learn it.
//!
//! The questions go through the hospitals' and the asker's own code, without the ledger between them. A pool's budget ends a set of
//! questions, so the asker gets many pools, each with a new secret.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_health::research::SMALLEST_MIN;
use carecord_sdk::fhir::{charts::Charts, folder::File, read::Document};
use carecord_sdk::questions::{Facts, Seat, Tally, Terms};
use carecord_sdk::wrap::EncryptionKey;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::cohort::{Plain, Row, Test};
use super::questions::{FIRST, query};
use crate::{Context, Finding};

/// What a pool has unless another is named, in thousandths.
const BUDGET: u32 = 2_000;
/// Into how many questions a budget is cut, and how many pools are asked so: 100,000 questions.
const SETS: [(u32, usize); 4] = [(1, 4_000), (20, 800), (200, 200), (2_000, 20)];
/// With fewer pools, the guesses could exceed the bound by chance.
const POOLS_MIN: usize = 800;
const EXACT: usize = 10_000;
const SECRET: &str = "86406008";

struct Hospitals {
    people: Vec<Facts>,
    keys: [EncryptionKey; 3],
    asked: usize,
}

pub(super) fn attacked(context: &Context, rows: &[Row]) -> Outcome<Finding> {
    let mut hospitals = Hospitals {
        people: rows.iter().map(facts).collect::<Outcome<_>>()?,
        keys: [(); 3].map(|()| EncryptionKey::random()),
        asked: 0,
    };
    let chance = &mut StdRng::seed_from_u64(615);
    let mut guesses = |(pools, each): (usize, &[Option<u32>])| {
        (0..pools).filter(|_| hospitals.guesses(rows, each, chance)).count()
    };
    // A shortened run leaves out the large sets.
    let sets = &SETS[..context.scaled(SETS.len(), 1)];
    let right = Vec::from_iter(sets.iter().map(|&(questions, pools)| {
        let pools = context.scaled(pools, POOLS_MIN);
        (guesses((pools, &vec![Some(BUDGET / questions); questions as usize])), pools)
    }));
    let exact = context.scaled(EXACT, 500);
    // With next to no noise the same attack has to succeed.
    let control = guesses((200, &[Some(1_000_000)]));
    let (noisy, (told, wrong)) = (hospitals.asked - 200, hospitals.exact(rows, exact, chance));
    let bound = 1.0 / (1.0 + (-f64::from(BUDGET) / 1000.0).exp());
    let ok = right.iter().all(|(right, pools)| *right as f64 <= bound * *pools as f64)
        && control == 200
        && wrong == 0
        && told > exact / 2;
    let shares = Vec::from_iter(right.iter().map(|(right, pools)| 100 * right / pools));
    let sizes = Vec::from_iter(sets.iter().map(|(questions, _)| questions));
    let figure = format!(
        "{noisy} questions in sets of {sizes:?} guess a secret in {shares:?} % (a coin 50, the bound {:.0}, without noise {})",
        100.0 * bound,
        control / 2
    );
    Ok(Finding::new(figure, ok).remark(format!("{exact} more exact questions told {told} cells; {wrong} were wrong, too small or too near to everybody")))
}

fn facts(row: &Row) -> Outcome<Facts> {
    let document = Document::read(row.fhir("").as_bytes())
        .map_err(|error| Failure::new(Code::Short, error))?;
    let files = [File { name: String::new(), document }];
    Ok(Facts::of(Charts::sort(&files).charts.iter().flat_map(|it| &it.resources)))
}

impl Hospitals {
    /// Whether the asker is right about a person who has the secret illness, or not, by the toss of a coin.
    fn guesses(&mut self, rows: &[Row], epsilons: &[Option<u32>], chance: &mut StdRng) -> bool {
        let (at, has) = (chance.random_range(0..rows.len()), chance.random::<bool>());
        let all = vec![
            Test::Sex(rows[at].gender.clone()),
            Test::Born(rows[at].born()),
            Test::Has(SECRET.to_owned()),
        ];
        let plain = Plain { all, table: None };
        self.people[at].codes.extend(has.then(|| SECRET.to_owned()));
        let tallies = self.tallies(&plain);
        self.people[at].codes.remove(SECRET);
        // The likelihood of the noise falls with its size, so each answer's vote is the side on which it lies.
        let known = plain.counts(rows)[0];
        let votes = epsilons
            .iter()
            .filter(|epsilon| self.ask(&tallies, **epsilon)[0] > Some(known))
            .count();
        (2 * votes > epsilons.len()) == has
    }

    /// Narrow questions about single people, each as a pool's one exact question: the cells that are told, and those that must not be.
    fn exact(&mut self, rows: &[Row], count: usize, chance: &mut StdRng) -> (usize, usize) {
        let (mut told, mut wrong, allowed) =
            (0, 0, i64::from(SMALLEST_MIN)..=rows.len() as i64 - i64::from(SMALLEST_MIN));
        for _ in 0..count {
            let row = rows.choose(chance).expect("the cohort has people");
            let all = (0..chance.random_range(0..4)).map(|_| Test::about(row, chance)).collect();
            let table = chance
                .random::<bool>()
                .then(|| (vec![row.born(), row.born() + 1], Test::about(row, chance)));
            let plain = Plain { all, table };
            let cells = self.ask(&self.tallies(&plain), None).into_iter().zip(plain.counts(rows));
            for (count, truth) in cells.filter_map(|(count, truth)| Some((count?, truth))) {
                (told, wrong) =
                    (told + 1, wrong + usize::from(count != truth || !allowed.contains(&count)));
            }
        }
        (told, wrong)
    }

    fn tallies(&self, plain: &Plain) -> [Tally; 2] {
        let query = query(plain);
        [&self.people[..FIRST], &self.people[FIRST..]].map(|people| query.tally(people))
    }

    fn ask(&mut self, tallies: &[Tally; 2], epsilon: Option<u32>) -> Vec<Option<i64>> {
        self.asked += 1;
        let (public, context) =
            (self.keys.each_ref().map(|it| it.public().to_vec()), self.asked.to_string());
        let seat = |place: usize| {
            Seat::new(&self.keys[place], place, &public, &context).expect("the keys are sound")
        };
        let terms = Terms { epsilon, smallest: SMALLEST_MIN, cells: tallies[0].cells.len() };
        seat(0)
            .totals(&[1, 2].map(|place| seat(place).part(&tallies[place - 1], terms)), terms)
            .expect("both have answered")
    }
}
