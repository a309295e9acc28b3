//! Questions: each is paid for before anybody answers, and answered once.

use carecord_chaincode::{Context, ContractError, codes};

use super::model::{
    Answered, CELLS_MAX, Masked, NewQuestion, Part, Pool, QUESTION_CHANGED, Question,
    QuestionChange, QuestionParty, SEALED_BYTES_MAX,
};
use super::pools;
use crate::{
    error::{ABSENT, BUDGET, STATE, TAKEN},
    ids::{Id, MspId},
    model::Subject,
    page::Page,
    person, policy,
    store::{MARK, build},
};

/// `Ask(question)`.
pub(crate) fn ask(context: &mut Context<'_>, new: NewQuestion) -> Result<Question, ContractError> {
    let asker = person::caller(context)?;
    let mut pool = Some(pools::find(context, &new.pool)?)
        .filter(|it| it.org == asker.msp)
        .ok_or_else(pools::absent)?;
    if context.bytes(&key(&new.id))?.is_some() {
        return Err(TAKEN.because("the question's id is taken").at("/question/id"));
    }
    let parties = parties(context, asker, &pool)?;
    check(&new, parties.len())?;
    pay(&mut pool, &new)?;
    context.put(&pools::key(&pool.id), &pool)?;
    let NewQuestion { id, epsilon, cells, sealed, .. } = new;
    let (smallest, asked) = (pool.smallest, context.now());
    let question = Question { id, pool: pool.id, parties, epsilon, smallest, cells, sealed, asked };
    context.put(&key(&question.id), &question)?;
    policy::protect_jointly(context, &[key(&question.id)])?;
    for party in &question.parties {
        context.put_bytes(&key_of(&party.subject, &question.id), MARK)?;
    }
    context.event(QUESTION_CHANGED, &QuestionChange { question: question.id.clone() })?;
    Ok(question)
}

fn parties(
    context: &mut Context<'_>,
    asker: Subject,
    pool: &Pool,
) -> Result<Vec<QuestionParty>, ContractError> {
    let mut people = vec![(asker.msp.clone(), Some(asker))];
    for hospital in &pool.hospitals {
        let named = hospital.answerer.as_ref().map(|id| person::find(context, id)).transpose()?;
        people.push((hospital.org.clone(), named.flatten().filter(|it| it.active)));
    }
    let party = |(org, person): (MspId, Option<Subject>)| {
        let keyed = person
            .and_then(|it| Some((it.id, it.encryption_key.filter(|key| key.revoked.is_none())?)));
        let (subject, key) = keyed.ok_or_else(|| {
            STATE.because(format!("{org} has named nobody with a key for this pool"))
        })?;
        Ok(QuestionParty { org, subject, key })
    };
    people.into_iter().map(party).collect()
}

fn check(new: &NewQuestion, parties: usize) -> Result<(), ContractError> {
    let keys = &new.sealed.keys;
    let (reason, field) = if !(1..=CELLS_MAX).contains(&new.cells) {
        (format!("a question counts 1 to {CELLS_MAX} groups"), "cells")
    } else if new.epsilon == Some(0) {
        ("a question with noise costs a thousandth at least".to_owned(), "epsilon")
    } else if new.sealed.text.as_str().len() > 2 * SEALED_BYTES_MAX {
        (format!("a question has at most {SEALED_BYTES_MAX} bytes"), "sealed/text")
    } else if keys.len() != parties || keys.iter().any(|key| key.as_str().len() != 64) {
        (
            "a question has a key of 32 bytes for its asker and for each hospital".to_owned(),
            "sealed/keys",
        )
    } else {
        return Ok(());
    };
    Err(codes::VALUE.because(reason).at(format!("/question/{field}")))
}

fn pay(pool: &mut Pool, new: &NewQuestion) -> Result<(), ContractError> {
    let left = pool.budget - pool.spent;
    match new.epsilon {
        Some(epsilon) if epsilon <= left => pool.spent += epsilon,
        Some(epsilon) => {
            return Err(BUDGET.because(format!(
                "the question costs {epsilon} thousandths, and {left} are left"
            )));
        }
        None if pool.exact && pool.exact_question.is_none() => {
            pool.exact_question = Some(new.id.clone())
        }
        None => return Err(BUDGET.because("the pool allows no exact question, or has had its one")),
    }
    Ok(())
}

/// `Answer(questionId, numbers)`.
pub(crate) fn answer(
    context: &mut Context<'_>,
    id: Id,
    numbers: Masked,
) -> Result<(), ContractError> {
    let (caller, question) = (person::caller(context)?, find(context, &id)?);
    let place = question.parties.iter().rposition(|it| it.subject == caller.id);
    let place = place.filter(|place| *place > 0).ok_or_else(absent)?;
    let (first, second) = (question.numbers_of(place), question.numbers_with_nonce_of(place));
    if ![first, second].contains(&(numbers.as_str().len() / 16)) {
        let reason = format!("this part has {first} numbers, or {second} with a nonce");
        return Err(codes::VALUE.because(reason).at("/numbers"));
    }
    let (key, part) = (part_key(&id, &caller.msp), Part { org: caller.msp.clone(), numbers });
    if context.bytes(&key)?.is_some() {
        return Err(TAKEN.because("the hospital has answered already"));
    }
    check_format(context, &question, &part)?;
    context.put(&key, &part)?;
    policy::protect(context, &caller.msp, &[key])?;
    if question.parties[0].subject != caller.id {
        context.delete(&key_of(&caller.id, &id))?;
    }
    context.event(QUESTION_CHANGED, &QuestionChange { question: id })
}

/// Exact parts of different formats cannot be summed, and an exact question cannot be asked again.
fn check_format(
    context: &mut Context<'_>,
    question: &Question,
    part: &Part,
) -> Result<(), ContractError> {
    let differs = |other: &Part| question.has_nonce(other) != question.has_nonce(part);
    if question.epsilon.is_none() && parts(context, question)?.iter().any(differs) {
        let reason = "another hospital has answered in another format: answer again with the current version of carecord";
        return Err(codes::VALUE.because(reason).at("/numbers"));
    }
    Ok(())
}

/// `Get(questionId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<Answered, ContractError> {
    let (caller, question) = (person::caller(context)?, find(context, &id)?);
    question.parties.iter().find(|it| it.subject == caller.id).ok_or_else(absent)?;
    Ok(Answered { parts: parts(context, &question)?, question })
}

fn parts(context: &mut Context<'_>, question: &Question) -> Result<Vec<Part>, ContractError> {
    let mut parts = Vec::new();
    for party in &question.parties[1..] {
        parts.extend(context.get::<Part>(&part_key(&question.id, &party.org))?);
    }
    Ok(parts)
}

/// `Mine(after, limit)`.
pub(crate) fn mine(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    let caller = person::caller(context)?;
    pools::ids(context, "questionof", &[caller.id.as_str()], &after, limit)
}

fn find(context: &mut Context<'_>, id: &Id) -> Result<Question, ContractError> {
    context.get(&key(id))?.ok_or_else(absent)
}

fn absent() -> ContractError {
    ABSENT.because("no such question, or none that concerns the caller")
}

fn key(id: &Id) -> String {
    build("question", &[id.as_str()])
}

fn part_key(id: &Id, hospital: &MspId) -> String {
    build("questionpart", &[id.as_str(), hospital.as_str()])
}

fn key_of(person: &Id, id: &Id) -> String {
    build("questionof", &[person.as_str(), id.as_str()])
}
