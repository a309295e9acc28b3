//! Pools: who opens one, which hospitals agree, and who is counted.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError, codes};

use super::model::{BUDGET_MAX, HOSPITALS_MAX, NewPool, Pool, PoolHospital};
use crate::{
    audit::{self, Act},
    error::{ABSENT, BUDGET, STATE, TAKEN},
    ids::{Id, MspId},
    model::Org,
    page::{self, Page},
    person, policy,
    research::SMALLEST_MIN,
    state_keys,
    store::{MARK, build},
    vocabulary::{OrgKind, Role},
};

/// What each cohort had spent when a patient left it, in thousandths.
type SpentByCohort = BTreeMap<Id, u32>;

/// `OpenPool(pool)`.
pub(crate) fn open(context: &mut Context<'_>, new: NewPool) -> Result<Pool, ContractError> {
    let org = person::caller(context)?.msp;
    check(&new, &org)?;
    for msp in &new.hospitals {
        let known: Option<Org> = context.get(&state_keys::identity::org(msp))?;
        if known.is_none_or(|it| it.kind != OrgKind::Hospital) {
            return Err(ABSENT
                .because("an organisation is no registered hospital")
                .at("/pool/hospitals"));
        }
    }
    if context.bytes(&key(&new.id))?.is_some() {
        return Err(TAKEN.because("the pool's id is taken").at("/pool/id"));
    }
    let NewPool { id, hospitals, budget, smallest, exact } = new;
    let hospitals = hospitals.into_iter().map(|org| PoolHospital { org, answerer: None }).collect();
    let pool = Pool { id, org, hospitals, budget, spent: 0, smallest, exact, exact_question: None };
    context.put(&key(&pool.id), &pool)?;
    policy::protect_jointly(context, &[key(&pool.id)])?;
    Ok(pool)
}

fn check(new: &NewPool, asker: &MspId) -> Result<(), ContractError> {
    let NewPool { hospitals, .. } = new;
    let (reason, field) = if hospitals.len() > HOSPITALS_MAX
        || !hospitals.is_sorted_by(|a, b| a < b)
    {
        (format!("a pool has at most {HOSPITALS_MAX} hospitals, sorted, each once"), "hospitals")
    } else if hospitals.iter().filter(|it| *it != asker).count() < 2 {
        let reason = "a sum hides a hospital's part only among two others than the asker";
        return Err(STATE.because(reason).at("/pool/hospitals"));
    } else if new.exact && hospitals.contains(asker) {
        (
            "a hospital that counts could take the lock off small groups, and gets no exact answer"
                .to_owned(),
            "exact",
        )
    } else if new.budget > BUDGET_MAX {
        (format!("a budget is at most {BUDGET_MAX} thousandths"), "budget")
    } else if new.smallest < SMALLEST_MIN {
        (format!("groups below {SMALLEST_MIN} are never told"), "smallest")
    } else {
        return Ok(());
    };
    Err(codes::VALUE.because(reason).at(format!("/pool/{field}")))
}

/// `NameAnswerer(poolId, subjectId)`.
pub(crate) fn name(context: &mut Context<'_>, id: Id, subject: Id) -> Result<Pool, ContractError> {
    let (org, mut pool) = (person::admin_org(context)?.msp, find(context, &id)?);
    let own = pool.hospitals.iter_mut().find(|it| it.org == org).ok_or_else(absent)?;
    let answerer = person::find(context, &subject)?;
    if answerer.is_none_or(|it| it.msp != org || it.role != Role::Practitioner || !it.active) {
        return Err(ABSENT
            .because("no such practitioner of the caller's hospital")
            .at("/subjectId"));
    }
    own.answerer = Some(subject);
    context.put(&key(&id), &pool)?;
    Ok(pool)
}

/// `Join(poolId)`. Two exact answers could be subtracted from each other, so nobody is ever in more than one.
pub(crate) fn join(context: &mut Context<'_>, id: Id) -> Result<Pool, ContractError> {
    let (patient, pool) = (person::caller(context)?, find(context, &id)?);
    pool.hospitals.iter().find(|it| it.org == patient.msp).ok_or_else(absent)?;
    let mut keys = membership(&id, &patient.msp, &patient.id).to_vec();
    if context.bytes(&keys[0])?.is_some() {
        return Err(TAKEN.because("the patient is counted in this pool already"));
    }
    check_total_budget(context, &patient.id, &pool)?;
    context.put(&keys[0], &patient.msp)?;
    context.put_bytes(&keys[1], MARK)?;
    if pool.exact {
        let once = build("countedexactly", &[patient.id.as_str()]);
        if context.get::<Id>(&once)?.is_some_and(|other| other != id) {
            return Err(STATE.because("the patient has been in another pool with an exact answer"));
        }
        context.put(&once, &id)?;
        keys.push(once);
    }
    policy::protect(context, &patient.msp, &keys)?;
    audit::record(context, &patient, Act::Grant, &id, Some(&patient))?;
    Ok(pool)
}

/// Epsilons add up over a person's cohorts. A current cohort counts with its whole budget, so no later query can exceed the limit.
fn check_total_budget(
    context: &mut Context<'_>,
    patient: &Id,
    joining: &Pool,
) -> Result<(), ContractError> {
    let mut epsilons: SpentByCohort = context.get(&left_key(patient))?.unwrap_or_default();
    let current = page::whole(context, "countedin", &[patient.as_str()])?;
    for id in current.into_iter().flatten().filter_map(Id::new) {
        let budget = find(context, &id)?.budget;
        epsilons.insert(id, budget);
    }
    epsilons.insert(joining.id.clone(), joining.budget);
    let total = epsilons.into_values().fold(0, u32::saturating_add);
    if total > BUDGET_MAX {
        return Err(BUDGET.because(format!(
            "the patient's cohorts would have a total epsilon of {total} thousandths, and the limit for one person is {BUDGET_MAX}"
        )));
    }
    Ok(())
}

/// `Leave(poolId)`. What the cohort has spent so far keeps counting against the patient's limit.
pub(crate) fn leave(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let [joined, _] = membership(&id, &patient.msp, &patient.id);
    let hospital: MspId = context.get(&joined)?.ok_or_else(absent)?;
    membership(&id, &hospital, &patient.id).iter().try_for_each(|key| context.delete(key))?;
    let left = left_key(&patient.id);
    let mut spent: SpentByCohort = context.get(&left)?.unwrap_or_default();
    spent.insert(id.clone(), find(context, &id)?.spent);
    spent.retain(|_, epsilon| *epsilon > 0);
    context.put(&left, &spent)?;
    policy::protect_jointly(context, &[left])?;
    audit::record(context, &patient, Act::Revoke, &id, Some(&patient))
}

/// `Pools(after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Pool>, ContractError> {
    let Page { items, next } = ids(context, "pool", &[], &after, limit)?;
    Ok(Page { items: items.iter().map(|id| find(context, id)).collect::<Result<_, _>>()?, next })
}

/// `Joined(after, limit)`.
pub(crate) fn joined(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    let patient = person::caller(context)?;
    ids(context, "countedin", &[patient.id.as_str()], &after, limit)
}

/// `Members(poolId, after, limit)`.
pub(crate) fn members(
    context: &mut Context<'_>,
    id: Id,
    after: String,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    let (caller, pool) = (person::caller(context)?, find(context, &id)?);
    pool.hospitals.iter().find(|it| it.answerer.as_ref() == Some(&caller.id)).ok_or_else(absent)?;
    ids(context, "counted", &[id.as_str(), caller.msp.as_str()], &after, limit)
}

/// A page of the ids with which the keys under a prefix end.
pub(super) fn ids(
    context: &mut Context<'_>,
    table: &str,
    prefix: &[&str],
    after: &str,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    let Page { items, next } = page::index(context, table, prefix, after, page::limit(limit)?)?;
    Ok(Page { items: items.into_iter().flatten().filter_map(Id::new).collect(), next })
}

pub(super) fn find(context: &mut Context<'_>, id: &Id) -> Result<Pool, ContractError> {
    context.get(&key(id))?.ok_or_else(absent)
}

pub(super) fn absent() -> ContractError {
    ABSENT.because("no such pool, or none that concerns the caller")
}

pub(super) fn key(id: &Id) -> String {
    build("pool", &[id.as_str()])
}

fn left_key(patient: &Id) -> String {
    build("countedbefore", &[patient.as_str()])
}

fn membership(pool: &Id, hospital: &MspId, patient: &Id) -> [String; 2] {
    let (pool, patient) = (pool.as_str(), patient.as_str());
    [build("countedin", &[patient, pool]), build("counted", &[pool, hospital.as_str(), patient])]
}
