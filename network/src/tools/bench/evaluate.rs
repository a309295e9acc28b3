//! Reading random keys out of many.

use carecord_chaincode::bench::{FILL_MAX, FILL_VALUE_BYTES, fill_key};

use super::load::End;
use super::submit::unique_keys;
use super::{Call, EVALUATE, Plan, Report, Target, load};
use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::replace_file;

/// Transactions under way while keys are loaded, each of which writes [`FILL_MAX`] keys.
const LOADING_IN_FLIGHT: usize = 8;
/// The same for a chaincode that writes one key per transaction.
const WRITES_IN_FLIGHT_MAX: usize = 256;
/// Keys loaded between two notes of how far it is, so that a broken run goes on where it was.
const LOADING_STRIDE: u64 = 25_000;
/// What all keys begin with.
const PREFIX: &str = "key-";

/// Loads what is missing of `keys` keys, then evaluates for as long as `plan` says and reports.
pub async fn evaluate(
    session: &Session,
    plan: &Plan,
    keys: u64,
    output: Output,
) -> Outcome<Report> {
    read_built_in(&Target::network(session, plan)?, plan, keys, output).await
}

pub(crate) async fn read_built_in(
    target: &Target<'_>,
    plan: &Plan,
    keys: u64,
    output: Output,
) -> Outcome<Report> {
    load_keys(target, plan, keys, output).await?;
    read(target, plan, "get", || fill_key(PREFIX, rand::random_range(0..keys.max(1)))).await
}

/// Writes new keys with `write`, one per transaction, and reads them with `function`.
pub(crate) async fn read_written(
    target: &Target<'_>,
    plan: &Plan,
    keys: u64,
    (write, function): (Call<'_>, &str),
    output: Output,
) -> Outcome<Report> {
    let (key, step) = (unique_keys(), output.step("keys"));
    let tally = load::run_count(plan.in_flight.min(WRITES_IN_FLIGHT_MAX), keys, |number| {
        target.commit(write.proposal(target.client(number), &key(number), FILL_VALUE_BYTES))
    })
    .await;
    require_all(&tally, keys)?;
    step.done(&format!("{keys} keys are loaded"));
    read(target, plan, function, || key(rand::random_range(0..keys.max(1)))).await
}

async fn read(
    target: &Target<'_>,
    plan: &Plan,
    function: &str,
    key: impl Fn() -> String,
) -> Outcome<Report> {
    if let Some(session) = target.session {
        // Whichever peer is asked has all keys.
        chain::settle(session, &plan.channel).await?;
    }
    let before = target.cost();
    let tally = load::run(plan.in_flight, plan.seconds, |number| {
        let key = key();
        async move { target.client(number).evaluate(function, [key]).await.map(|_| End::Done) }
    })
    .await;
    Ok(Report::new(EVALUATE, plan, tally, before.until(&target.cost())))
}

async fn load_keys(target: &Target<'_>, plan: &Plan, keys: u64, output: Output) -> Outcome<()> {
    let marker =
        target.session.map(|it| it.dir().root().join(format!("bench-keys-{}", plan.channel)));
    let mut loaded = marker
        .as_ref()
        .and_then(|it| std::fs::read_to_string(it).ok())
        .and_then(|text| text.trim().parse::<u64>().ok())
        .unwrap_or_default();
    if loaded >= keys {
        return Ok(());
    }
    let step = output.step("keys");
    let each = u64::from(FILL_MAX);
    while loaded < keys {
        let count = LOADING_STRIDE.min(keys - loaded);
        let fills = count.div_ceil(each);
        let tally = load::run_count(LOADING_IN_FLIGHT, fills, |number| {
            let from = number * each;
            let args = [
                PREFIX.to_owned(),
                (loaded + from).to_string(),
                each.min(count - from).to_string(),
            ];
            target.commit(target.client(number).proposal("fill").arguments(args))
        })
        .await;
        require_all(&tally, fills)?;
        loaded += count;
        marker.iter().try_for_each(|it| replace_file(it, loaded.to_string().as_bytes()))?;
        step.progress(&format!("{loaded} of {keys}"));
    }
    step.done(&format!("{keys} keys are loaded"));
    Ok(())
}

fn require_all(tally: &load::Tally, writes: u64) -> Outcome<()> {
    let missing = writes - tally.latencies_us.len() as u64;
    if missing == 0 {
        return Ok(());
    }
    let kind = tally.errors.keys().next().map_or("the gateway is overloaded", String::as_str);
    Err(Failure::new(
        Code::Benchmark,
        format!("{missing} of {writes} writes of keys failed: {kind}"),
    ))
}
