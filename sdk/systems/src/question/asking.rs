//! The asker's side: a question, and its sums.

use carecord_client::choosing::{Sought, meant};
use carecord_client::codes::Code;
use carecord_client::commands::target::Caller;
use carecord_client::error::{Failure, Outcome};
use carecord_client::output::{Output, table};
use carecord_client::session::from_sdk;
use carecord_health::questions::{Answered, Question};
use carecord_sdk::questions::{Query, Terms, Wording};
use clap::Args;
use serde::Serialize;
use serde_json::json;

use super::pools::{At, settled};
use super::{epsilon, thousandths};
use crate::ledger;

#[derive(Debug, Args)]
pub(super) struct Ask {
    #[command(flatten)]
    pub(super) at: At,
    /// Criterion for who is counted: sex=female, born>=1950, has=CODE, lacks=CODE, or a test's newest value with its
    /// UCUM unit, as in '4548-4>=6.5 %'. Repeatable.
    #[arg(long = "where", value_name = "CRITERION")]
    all: Vec<String>,
    /// Grouping: sex, born=1940,1960,1980, or '39156-5=25,30 kg/m2'. Repeat it for a cross table.
    #[arg(long, value_name = "GROUPING")]
    by: Vec<String>,
    /// Quality measure: count how many in each group meet this criterion.
    #[arg(long, value_name = "CRITERION")]
    measure: Option<String>,
    /// Epsilon to spend from the privacy budget. A larger value adds less noise.
    #[arg(long, required_unless_present = "exact", value_parser = thousandths)]
    epsilon: Option<u32>,
    /// Use the cohort's one query without noise. It needs a --where that excludes some patients: a query that matches
    /// everyone gets no result.
    #[arg(long, conflicts_with = "epsilon", requires = "all")]
    exact: bool,
}

#[derive(Debug, Args)]
pub(super) struct Read {
    #[command(flatten)]
    pub(super) caller: Caller,
    /// Id of the query, or a unique prefix of it. Optional if you have submitted only one.
    question: Option<String>,
}

#[derive(Serialize)]
struct Group<'a> {
    group: Vec<&'a str>,
    /// None if it is too small to be told.
    count: Option<i64>,
}

pub(super) async fn ask(step: &Ask, output: Output) -> Outcome<()> {
    let query = Query::try_from(Wording {
        all: step.all.clone(),
        by: step.by.clone(),
        measure: step.measure.clone(),
    });
    let query = query.map_err(|why| {
        Failure::new(Code::Argument, why)
            .hint("nothing was spent. `carecord query ask --help` shows the syntax. A test's value needs its unit")
    })?;
    let (session, me, pool) = step.at.open().await?;
    let question = ledger(|| me.ask_pool(&pool, &query, step.epsilon)).await?;
    let value = json!({"schema": "carecord.question/v1", "question": question.id, "error": error(&question)});
    output.result(&value, || format!("question {} is asked; {}", question.id, accuracy(&question)));
    settled(&session, &me).await;
    Ok(())
}

pub(super) async fn read(step: &Read, output: Output) -> Outcome<()> {
    let me = step.caller.person(&step.caller.open()?).await?;
    let id = meant(
        Sought::new("query of yours", "query result"),
        ledger(|| me.my_questions()).await?,
        ToString::to_string,
        step.question.as_deref(),
    )?;
    let answered = ledger(|| me.question(&id)).await?;
    let (question, failed) = (whole(&answered)?, |error| from_sdk(&error));
    let (query, totals) =
        (me.query_of(question).map_err(failed)?, me.totals(&answered).map_err(failed)?);
    let group = |(group, total): (_, Option<i64>)| Group {
        group,
        count: total.filter(|it| *it >= question.smallest.into()),
    };
    let groups = Vec::from_iter(query.labels().into_iter().zip(totals).map(group));
    let value = json!({
        "schema": "carecord.answer/v1", "question": id, "wording": query.wording(), "epsilon": question.epsilon.map(epsilon),
        "error": error(question), "groups": groups,
    });
    output.result(&value, || {
        let Wording { all, by, measure } = query.wording();
        let said = [("where", &all[..]), ("by", by), ("measure", measure.as_slice())];
        let said = String::from_iter(
            said.iter()
                .flat_map(|(word, texts)| texts.iter().map(move |it| format!("{word} {it}\n"))),
        );
        said + &if measure.is_some() { measured(&groups) } else { counted(&groups) }
    });
    output.note(&format!(
        "{}; - is a group that is too small to be told, or too near to everybody",
        accuracy(question)
    ));
    Ok(())
}

fn whole(Answered { question, parts }: &Answered) -> Outcome<&Question> {
    let missing =
        question.parties.iter().skip(1).filter(|party| parts.iter().all(|it| it.org != party.org));
    match Vec::from_iter(missing.map(|it| it.org.as_str())).join(", ") {
        nobody if nobody.is_empty() => Ok(question),
        missing => {
            Err(Failure::new(Code::Unanswered, format!("the question is waiting for {missing}"))
                .hint("each of them must run `carecord query answer`"))
        }
    }
}

/// The standard deviation of each count's noise.
fn error(question: &Question) -> f64 {
    let Some(thousandths) = question.epsilon else { return 0.0 };
    let decay =
        (-f64::from(thousandths) / 1000.0 / Terms::from(question).sensitivity() as f64).exp();
    (2.0 * decay * (question.parties.len() - 1) as f64).sqrt() / (1.0 - decay)
}

fn accuracy(question: &Question) -> String {
    match question.epsilon {
        Some(_) => {
            format!("each count has noise with a standard deviation of {:.1}", error(question))
        }
        None => "its counts are exact".to_owned(),
    }
}

fn counted(groups: &[Group<'_>]) -> String {
    table(["GROUP", "PEOPLE"], groups.iter().map(|it| [named(&it.group), shown(it.count)]))
}

fn measured(groups: &[Group<'_>]) -> String {
    let row = |[met, unmet]: &[Group<'_>; 2]| {
        let share = met
            .count
            .zip(unmet.count)
            .and_then(|(met, unmet)| met.checked_mul(100)?.checked_div(met.checked_add(unmet)?));
        [
            named(&met.group[..met.group.len() - 1]),
            shown(met.count),
            shown(unmet.count),
            shown(share),
        ]
    };
    table(["GROUP", "MET", "NOT MET", "PERCENT"], groups.as_chunks().0.iter().map(row))
}

fn named(group: &[&str]) -> String {
    if group.is_empty() { "all".to_owned() } else { group.join(", ") }
}

fn shown(number: Option<i64>) -> String {
    number.map_or_else(|| "-".to_owned(), |it| it.to_string())
}
