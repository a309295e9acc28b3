//! A hospital's side: it counts in its own system those who have joined, and hands in its part under masks.

use std::collections::BTreeMap;
use std::path::PathBuf;

use carecord_client::codes::Code;
use carecord_client::commands::target::Caller;
use carecord_client::error::{Failure, Outcome};
use carecord_client::output::Output;
use carecord_client::session::from_sdk;
use carecord_health::ids::Id;
use carecord_health::questions::Question;
use carecord_sdk::health::Person;
use carecord_sdk::questions::Query;
use clap::Args;
use serde_json::json;

use super::census::{CLINICAL_TYPES, Census};
use super::journal::Journal;
use super::pools::settled;
use crate::ehr::Ehr;
use crate::ledger;

#[derive(Debug, Args)]
pub(super) struct Answer {
    #[command(flatten)]
    pub(super) caller: Caller,
    /// Answer even if the source has data for fewer than half of the patients who opted in, or lacks a patient who
    /// is mapped to it.
    #[arg(long)]
    few: bool,
    /// Resource type of which the EHR keeps no data, so that a refused search for it loses nothing. Repeatable.
    #[arg(long, value_name = "TYPE", value_parser = CLINICAL_TYPES)]
    unused: Vec<String>,
    /// Directory that keeps the counts of each answer, so that a repeated attempt sends the same ones. Default: questions
    /// in the network directory.
    #[arg(long, value_name = "DIR")]
    journal: Option<PathBuf>,
    #[command(flatten)]
    ehr: Ehr,
}

pub(super) async fn answer(step: &Answer, output: Output) -> Outcome<()> {
    let session = step.caller.open()?;
    let (me, links) =
        (step.caller.person(&session).await?, step.ehr.links(&session, &step.caller)?);
    let (source, mut answered) = (step.ehr.open().await?, Vec::new());
    let folder = step.journal.clone().unwrap_or_else(|| session.dir().root().join("questions"));
    let journal = Journal::new(&folder, me.id());
    let mut refusal = None;
    for (pool, questions) in waiting(&me, output).await? {
        let members = ledger(|| me.pool_members(&pool)).await?;
        let census = Box::pin(Census::read(&source, &members, &links)).await?;
        census.check_members(&source, &links, step.few).await?;
        let people = &census.people;
        if 2 * people.len() < members.len() && !step.few {
            let cause = format!(
                "the source has only {} of the {} people who have joined pool {pool}",
                people.len(),
                members.len()
            );
            return Err(Failure::new(Code::PatientsWait, cause)
                .hint("a query can be answered only once. Give the right source and --patients, or add --few if the source is complete"));
        }
        output.note(&format!(
            "pool {pool}: the source has {} of the {} people who have joined",
            people.len(),
            members.len()
        ));
        for (question, query) in questions {
            if let Err(failure) = census.check_data(&query, &step.unused) {
                output.note(&format!("question {} is not answered", question.id));
                refusal.get_or_insert(failure);
                continue;
            }
            let counted = query.tally(people);
            let tally = journal.first(&question.id, &counted)?;
            if tally != counted {
                let id = &question.id;
                output.note(&format!(
                    "question {id}: the data has changed since an earlier attempt, whose counts are sent again"
                ));
            }
            ledger(|| me.answer_question(&question, &tally)).await?;
            let absent = census.absent_types(&query, &step.unused);
            if !absent.is_empty() && !people.is_empty() {
                let (id, types) = (&question.id, absent.join(", "));
                output.note(&format!(
                    "question {id}: counted without {types}, of which the source has none"
                ));
            }
            let narrowed = census.narrowed_types(&query);
            for kind in &narrowed {
                output.warning(&format!(
                    "question {}: {kind} resources in unusual categories were not counted. --via bulk reads all",
                    question.id
                ));
            }
            answered.push(json!({
                "question": question.id, "wording": query.wording(), "absentTypes": absent,
                "narrowedTypes": narrowed,
            }));
        }
    }
    output.result(&json!({"schema": "carecord.answers/v1", "answered": answered}), || {
        format!("questions answered: {}", answered.len())
    });
    settled(&session, &me).await;
    refusal.map_or(Ok(()), Err)
}

/// By pool. One that cannot be read keeps no other from its answer.
async fn waiting(me: &Person, output: Output) -> Outcome<BTreeMap<Id, Vec<(Question, Query)>>> {
    let mut waiting = BTreeMap::<_, Vec<_>>::new();
    for id in ledger(|| me.my_questions()).await? {
        let asked = ledger(|| me.question(&id)).await?;
        let own = asked.question.parties.iter().skip(1).find(|it| it.subject == *me.id());
        if own.is_none_or(|own| asked.parts.iter().any(|it| it.org == own.org)) {
            continue;
        }
        match me.query_of(&asked.question) {
            Ok(query) => waiting
                .entry(asked.question.pool.clone())
                .or_default()
                .push((asked.question, query)),
            Err(error) => {
                output.note(&format!("question {id} is skipped: {}", from_sdk(&error).cause()))
            }
        }
    }
    Ok(waiting)
}
