//! Pools: opened, agreed to, joined and left.

use std::collections::BTreeSet;

use carecord_client::chain::settle;
use carecord_client::commands::target::Caller;
use carecord_client::error::Outcome;
use carecord_client::output::{Output, table};
use carecord_client::session::{Session, from_sdk};
use carecord_client::wallet::Wallet;
use carecord_health::ids::MspId;
use carecord_health::questions::{NewPool, Pool};
use carecord_health::research::SMALLEST_MIN;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::{Person, name_answerer, random_id};
use clap::Args;
use serde_json::json;

use super::{epsilon, thousandths};
use crate::ledger;
use carecord_client::choosing::{Sought, meant};

#[derive(Debug, Args)]
pub(super) struct Open {
    #[command(flatten)]
    pub(super) caller: Caller,
    /// Participating hospital. Repeatable. At least two are needed in addition to your own organisation.
    #[arg(long = "hospital", required = true, value_name = "ORGANISATION")]
    hospitals: Vec<String>,
    /// Privacy budget: the total epsilon of all queries, at most 10. A smaller budget protects patients better.
    #[arg(long, default_value = "2", value_name = "EPSILON", value_parser = thousandths)]
    budget: u32,
    /// Minimum group size, at least 11. Smaller counts are suppressed.
    #[arg(long, default_value_t = SMALLEST_MIN)]
    smallest: u32,
    /// Allow one query without noise. A patient can join only one such cohort, ever.
    #[arg(long)]
    exact: bool,
}

/// Somebody at a pool.
#[derive(Debug, Args)]
pub(super) struct At {
    #[command(flatten)]
    pub(super) caller: Caller,
    /// Id of the cohort, or a unique prefix of it. Optional if there is only one.
    pool: Option<String>,
}

#[derive(Debug, Args)]
pub(super) struct Agree {
    #[command(flatten)]
    pub(super) at: At,
    /// The responder, a practitioner who runs `query answer`: a user name or an id.
    #[arg(long, visible_alias = "responder")]
    answerer: String,
}

impl At {
    /// A registrar has no registration, so none is asked for.
    pub(super) async fn open(&self) -> Outcome<(Session, Person, Pool)> {
        let (session, me, pools) = all(&self.caller).await?;
        Ok((
            session,
            me,
            meant(
                Sought::new("cohort", "query cohorts"),
                pools,
                |it| it.id.to_string(),
                self.pool.as_deref(),
            )?,
        ))
    }
}

async fn all(caller: &Caller) -> Outcome<(Session, Person, Vec<Pool>)> {
    let session = caller.open()?;
    let me = session.person(caller.user(&session)?, caller.chain.channel(&session)?)?;
    let pools = ledger(|| me.pools()).await?;
    Ok((session, me, pools))
}

pub(super) async fn open(step: &Open, output: Output) -> Outcome<()> {
    let session = step.caller.open()?;
    let (me, mut hospitals) = (step.caller.person(&session).await?, BTreeSet::new());
    for name in &step.hospitals {
        hospitals.extend(MspId::new(&session.file().organisation(name)?.msp_id));
    }
    let (id, hospitals) =
        (random_id().map_err(|error| from_sdk(&error))?, hospitals.into_iter().collect());
    let new =
        NewPool { id, hospitals, budget: step.budget, smallest: step.smallest, exact: step.exact };
    let pool = ledger(|| me.open_pool(&new)).await?;
    changed(
        (&session, &me),
        &pool,
        "is open; each hospital agrees with `carecord query agree`",
        output,
    )
    .await
}

pub(super) async fn agree(step: &Agree, output: Output) -> Outcome<()> {
    let (session, me, pool) = step.at.open().await?;
    let answerer = Wallet::id_of(&session, &step.answerer)?;
    let pool = ledger(|| name_answerer(me.contract(), &pool.id, &answerer)).await?;
    changed(
        (&session, &me),
        &pool,
        &format!("is answered by {} for this hospital", step.answerer),
        output,
    )
    .await
}

pub(super) async fn join(at: &At, output: Output) -> Outcome<()> {
    let (session, me, pool) = at.open().await?;
    ledger(|| me.join_pool(&pool.id)).await?;
    let exactly = if pool.exact { ", and once without noise" } else { "" };
    let said = format!(
        "counts you: {} may ask up to an epsilon of {}{exactly}",
        pool.org,
        epsilon(pool.budget)
    );
    changed((&session, &me), &pool, &said, output).await
}

pub(super) async fn leave(at: &At, output: Output) -> Outcome<()> {
    let (session, me, pool) = at.open().await?;
    ledger(|| me.leave_pool(&pool.id)).await?;
    changed((&session, &me), &pool, "counts you no more", output).await
}

pub(super) async fn list(caller: &Caller, output: Output) -> Outcome<()> {
    let (session, me, pools) = all(caller).await?;
    let joined = if caller.role(&session)? == Some(Role::Patient) {
        ledger(|| me.joined_pools()).await?
    } else {
        Vec::new()
    };
    let row = |pool: &Pool| {
        let hospitals = pool.hospitals.iter().map(|it| {
            format!("{}{}", it.org, if it.answerer.is_some() { "" } else { " (not agreed)" })
        });
        let exact = if !pool.exact {
            "no"
        } else if pool.exact_question.is_some() {
            "asked"
        } else {
            "once"
        };
        let (left, own) = (
            epsilon(pool.budget - pool.spent),
            if joined.contains(&pool.id) { "counts you" } else { "" },
        );
        let budget = format!("{left} of {}", epsilon(pool.budget));
        [
            pool.id.to_string(),
            pool.org.to_string(),
            Vec::from_iter(hospitals).join(", "),
            budget,
            exact.to_owned(),
            own.to_owned(),
        ]
    };
    let value = json!({"schema": "carecord.pools/v1", "pools": pools, "joined": joined});
    output.result(&value, || {
        table(["POOL", "ASKER", "HOSPITALS", "BUDGET LEFT", "EXACT", ""], pools.iter().map(row))
    });
    Ok(())
}

async fn changed(
    (session, me): (&Session, &Person),
    pool: &Pool,
    what: &str,
    output: Output,
) -> Outcome<()> {
    output.result(&json!({"schema": "carecord.pool/v1", "pool": pool}), || {
        format!("pool {} {what}", pool.id)
    });
    settled(session, me).await;
    Ok(())
}

/// The next command may build on this one. A peer that is away changes nothing about what was done.
pub(super) async fn settled(session: &Session, me: &Person) {
    let _ = settle(session, me.contract().network().name()).await;
}
