//! `questions`: the cohort at two hospitals of a running network.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord::state::replace_file;
use carecord_health::error::BUDGET;
use carecord_health::questions::{Pool, Question};
use carecord_sdk::health::Person;
use carecord_sdk::questions::Query;
use futures::{StreamExt, TryStreamExt, stream};

use super::cohort::{self, Plain, Row, Test};
use super::{attack, people, run};
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Context, Finding};

/// The first so many people are at the first hospital.
pub(super) const FIRST: usize = 300;
/// In thousandths: the budget of 10 pays for 40 questions, and 60 are asked.
const EPSILON: u32 = 250;
const AT_ONCE: usize = 32;
/// Obesity, by SNOMED CT.
const MEASURE: &str = "162864005";

pub(super) async fn asked(context: &Context) -> Outcome<Finding> {
    let (rows, mut trial) = (cohort::rows()?, Trial::up(context, "questions", DEMO).await?);
    let patients =
        people(&mut trial, &[("HospitalA", "a", FIRST), ("HospitalB", "b", rows.len() - FIRST)])
            .await?;
    let asker = trial.session().person(trial.session().file().user("researcher")?, CHANNEL)?;
    let pool = pool(&trial, &patients).await?;
    let exact = Plain {
        all: vec![Test::BornFrom(1935)],
        table: Some((vec![1960, 1990], Test::Has(MEASURE.to_owned()))),
    };
    let noisy = Plain {
        all: Vec::new(),
        table: Some((Vec::from_iter((1915..2020).step_by(10)), Test::AtLeast(2, 28.0))),
    };
    let once = trial.done(async || asker.ask_pool(&pool, &query(&exact), None).await).await?;
    let (paid, refused) = spend(&asker, &pool, &query(&noisy)).await?;
    answer(context, &trial, &rows, &patients).await?;
    let read = run(&trial, "question result --as researcher", &[once.id.as_str()]).await?;
    let told = read["groups"].as_array().into_iter().flatten().map(|it| it["count"].as_i64());
    let told = Vec::from_iter(
        told.zip(exact.counts(&rows)).filter_map(|(told, plain)| Some(told? == plain)),
    );
    let (found, theory) = deviation(&asker, &paid, &noisy.counts(&rows)).await?;
    let attacked = attack::attacked(context, &rows)?;
    let (equal, is_noisy) =
        (told.iter().filter(|it| **it).count(), (found / theory - 1.0).abs() < 0.08);
    let ok = equal == told.len()
        && equal >= 8
        && is_noisy
        && (paid.len(), refused) == (40, 20)
        && attacked.ok;
    let figure = format!(
        "{equal} of {} exact cells equal; noise of {found:.2} where theory has {theory:.2}; {} questions paid for, {refused} refused; {}",
        told.len(),
        paid.len(),
        attacked.figure
    );
    Ok(Finding { figure, ok, ..attacked })
}

pub(super) fn query(plain: &Plain) -> Query {
    plain.wording().try_into().expect("the cohort's questions can be read")
}

async fn pool(trial: &Trial, patients: &[Person]) -> Outcome<Pool> {
    run(trial, "question pool --hospital HospitalA --hospital HospitalB --budget 10 --exact --as researcher", &[]).await?;
    run(trial, "question agree --answerer doctor-a --as registrar-a", &[]).await?;
    let mut said = run(trial, "question agree --answerer doctor-b --as registrar-b", &[]).await?;
    let pool: Pool = serde_json::from_value(said["pool"].take())
        .map_err(|error| Failure::new(Code::Short, error))?;
    let joined =
        stream::iter(patients).map(|it| retry(|| it.join_pool(&pool.id))).buffer_unordered(AT_ONCE);
    joined.map_err(|error| from_sdk(&error)).try_collect::<Vec<_>>().await.map(|_| pool.clone())
}

/// Three at once, so that they race for what is left; answers those that were paid for, and how many were not.
async fn spend(asker: &Person, pool: &Pool, query: &Query) -> Outcome<(Vec<Question>, usize)> {
    let asked = stream::iter(0..60).map(|_| retry(|| asker.ask_pool(pool, query, Some(EPSILON))));
    let (mut paid, mut refused) = (Vec::new(), 0);
    for outcome in asked.buffer_unordered(3).collect::<Vec<_>>().await {
        match outcome {
            Err(error) if error.is_refused(BUDGET.id) => refused += 1,
            outcome => paid.push(outcome.map_err(|error| from_sdk(&error))?),
        }
    }
    Ok((paid, refused))
}

async fn answer(
    context: &Context,
    trial: &Trial,
    rows: &[Row],
    patients: &[Person],
) -> Outcome<()> {
    let charts =
        Vec::from_iter(rows.iter().zip(patients).map(|(row, it)| row.fhir(it.id().as_str())));
    carecord::chain::settle(trial.session(), CHANNEL).await?;
    for (doctor, charts) in [("doctor-a", &charts[..FIRST]), ("doctor-b", &charts[FIRST..])] {
        let file = context.work.join(format!("{doctor}.ndjson"));
        replace_file(&file, charts.concat().as_bytes())?;
        run(trial, "question answer --as", &[doctor, &file.display().to_string()]).await?;
    }
    Ok(())
}

/// Of all cells from the truth, and of the sum of two discrete Laplace draws.
async fn deviation(asker: &Person, questions: &[Question], truth: &[i64]) -> Outcome<(f64, f64)> {
    let mut squares = Vec::new();
    for question in questions {
        let totals = asker
            .question(&question.id)
            .await
            .and_then(|it| asker.totals(&it))
            .map_err(|error| from_sdk(&error))?;
        squares.extend(
            totals
                .into_iter()
                .flatten()
                .zip(truth)
                .map(|(told, plain)| (told - plain).pow(2) as f64),
        );
    }
    let decay = (-f64::from(EPSILON) / 2000.0).exp();
    Ok((
        (squares.iter().sum::<f64>() / squares.len() as f64).sqrt(),
        (2.0 * 2.0 * decay).sqrt() / (1.0 - decay),
    ))
}
