//! The steps that a provider can take now, so that every copy is challenged once an epoch, paid for, and replaced when lost.
//!
//! The list covers all objects of the channel. A challenge needs two other organisations, so the three providers of an object
//! could not prove anything on their own while one of them is down.

use carecord_chaincode::{Context, ContractError};

use crate::{
    ids::Id,
    model::Subject,
    page::{self, PAGE_MAX, Page},
    person,
    storage::{
        challenge::{self, STEP_SECONDS},
        model::{Challenge, Object, Proven, Quota, Replica, StorageTask},
        objects::{self, FAILED_MAX},
        providers,
        quota::GRACE_EPOCHS,
        store,
        words::{ChallengeStatus, ReplicaStatus, StorageAction},
    },
    store::padded,
};

/// How long a challenge may wait for its draw or reveal before another organisation opens its own.
const STALLED_SECONDS: i64 = 600;
/// How many past epochs are searched for unpaid rent.
const UNPAID_EPOCHS_MAX: u32 = PAGE_MAX;

/// An action, and the challenge that it continues.
type Step = (StorageAction, Option<Id>);

/// `ListTasks(after, limit)`. A page covers `limit` objects, so it can be empty before the list ends.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<StorageTask>, ContractError> {
    let caller = person::caller(context)?;
    let listed = page::index(context, "stobject", &[], &after, page::limit(limit)?)?;
    let mut items = Vec::new();
    for id in listed.items.iter().flatten().filter_map(|id| Id::new(id.as_str())) {
        let Some(object) = objects::find(context, &id)? else { continue };
        items.extend(of_object(context, &caller, &object)?);
    }
    Ok(Page { items, next: listed.next })
}

fn of_object(
    context: &mut Context<'_>,
    caller: &Subject,
    object: &Object,
) -> Result<Vec<StorageTask>, ContractError> {
    let (id, today) = (&object.placed.id, store::epoch(context.now()));
    let task = |(action, challenge): Step, provider: &Id, epoch| StorageTask {
        action,
        object: id.clone(),
        provider: provider.clone(),
        challenge,
        epoch,
    };
    let quota = objects::quota_of(context, object)?;
    if today >= quota.until + GRACE_EPOCHS {
        let own = object.replicas.iter().filter(|it| it.provider == caller.id);
        return Ok(own.map(|it| task((StorageAction::Drop, None), &it.provider, today)).collect());
    }
    let unpaid = oldest_unpaid(context, id, &caller.id, &quota)?;
    let mut tasks =
        Vec::from_iter(unpaid.map(|epoch| task((StorageAction::Settle, None), &caller.id, epoch)));
    if today >= quota.until || is_gone(object) {
        return Ok(tasks);
    }
    let mut repair = None;
    for replica in &object.replicas {
        let provider =
            providers::find(context, &replica.provider)?.ok_or_else(providers::absent)?;
        if provider.org != caller.msp {
            let step = challenge_step(context, caller, id, replica)?;
            tasks.extend(step.map(|step| task(step, &provider.id, today)));
        }
        if objects::is_lost(replica, Some(&provider), context.now()) {
            repair = Some(task((StorageAction::Repair, None), &provider.id, today));
        }
    }
    tasks.extend(repair);
    Ok(tasks)
}

/// Whether no provider has the content any more, as after an erasure. Further challenges would only cost them reputation.
fn is_gone(object: &Object) -> bool {
    let mut kept = object.replicas.iter().filter(|it| it.status == ReplicaStatus::Kept).peekable();
    kept.peek().is_some() && kept.all(|it| it.failed >= FAILED_MAX)
}

/// Rent is collected oldest first, so the search ends at the latest epoch that is paid.
fn oldest_unpaid(
    context: &mut Context<'_>,
    object: &Id,
    provider: &Id,
    quota: &Quota,
) -> Result<Option<u64>, ContractError> {
    let end = store::epoch(context.now()).min(quota.until);
    let after = padded(end.saturating_sub(u64::from(UNPAID_EPOCHS_MAX) + 1));
    let copy = [object.as_str(), provider.as_str()];
    let listed = page::index(context, "stproven", &copy, &after, UNPAID_EPOCHS_MAX as usize)?;
    let epochs = listed.items.iter().flatten().filter_map(|it| it.parse::<u64>().ok());
    let mut oldest = None;
    for epoch in epochs.filter(|it| *it < end).rev() {
        match context.get::<Proven>(&store::proven(object, provider, epoch))? {
            Some(proven) if !proven.paid => oldest = Some(epoch),
            _ => break,
        }
    }
    Ok(oldest)
}

/// What the caller contributes next to the proof of another organisation's copy.
fn challenge_step(
    context: &mut Context<'_>,
    caller: &Subject,
    object: &Id,
    replica: &Replica,
) -> Result<Option<Step>, ContractError> {
    let (now, today) = (context.now(), store::epoch(context.now()));
    let open = challenge::all_under_way(context, object, &replica.provider)?;
    let step = |action, fits: &dyn Fn(&Challenge) -> bool| {
        open.iter().find(|it| fits(it)).map(|it| (action, Some(it.opened.id.clone())))
    };
    if let Some(lapse) = step(StorageAction::Lapse, &|it| it.due <= now) {
        return Ok(Some(lapse));
    }
    if replica.status != ReplicaStatus::Kept
        || today < replica.payable
        || open.iter().any(|it| it.status == ChallengeStatus::Asked)
        || context.bytes(&store::proven(object, &replica.provider, today))?.is_some()
    {
        return Ok(None);
    }
    let reveal = step(StorageAction::Reveal, &|it| {
        it.status == ChallengeStatus::Drawn && it.challenger == caller.id
    });
    let draw =
        step(StorageAction::Draw, &|it| it.status == ChallengeStatus::Open && it.org != caller.msp);
    let is_stalled = |it: &Challenge| now >= it.due - STEP_SECONDS + STALLED_SECONDS;
    let may_open = open.iter().all(|it| it.org != caller.msp && is_stalled(it));
    Ok(reveal.or(draw).or_else(|| may_open.then_some((StorageAction::Challenge, None))))
}
