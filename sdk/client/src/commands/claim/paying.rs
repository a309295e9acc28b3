//! The insurer pays what is decided. The ledger pays each decision once, however many workers try.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::claims::outcome::Outcome as Decision;
use carecord_health::claims::{Claim, Remittance};
use carecord_health::error::STATE;
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::ClaimStatus;
use carecord_sdk::health::claims::Decided;
use carecord_sdk::health::random_id;

use super::deciding::Desk;
use super::insurer::BooksAt;
use super::papers::PlanPaper;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;

/// Claims of one payment.
const AT_ONCE: usize = carecord_health::claims::CLAIMS_MAX;

/// A decision that is due, and what was paid for the claim before its last appeal.
type Due = (Decided, Option<Decision>);

/// What came of it.
#[derive(Default)]
struct Paid {
    payments: Vec<Remittance>,
    /// Why something was not paid; the last reason.
    unpaid: Option<Failure>,
    /// Whether another worker paid for a claim that was to be paid here with others.
    overtaken: bool,
    /// Hospitals whose peers do not answer: their other claims wait.
    away: BTreeSet<MspId>,
}

pub(super) async fn remit(me: &Acting, step: BooksAt) -> Outcome<()> {
    let (mut payments, mut unpaid, mut flagged) = (Vec::new(), None, 0);
    for part in PlanPaper::read(&step.plan)?.parts() {
        let mut desk = Desk::open(me, &part, &step).await?;
        loop {
            let claims = desk.claims().await?;
            let paid = pay(&mut desk, &claims).await?;
            payments.extend(paid.payments);
            if !paid.overtaken {
                unpaid = paid.unpaid.or(unpaid);
                flagged += claims.iter().filter(|claim| !claim.flags.is_empty()).count();
                break;
            }
        }
    }
    if let Some(failure) = unpaid.filter(|_| payments.is_empty()) {
        return Err(failure);
    }
    if flagged > 0 {
        me.note(&format!(
            "{flagged} claims have flags and are not paid: see `carecord claim list`, then `carecord claim clear`"
        ));
    }
    let columns =
        [("PAYMENT", "/id"), ("TO", "/practitioner"), ("TOTAL", "/total"), ("WHEN", "/at")];
    me.list("payments", &payments, columns);
    Ok(())
}

/// Pays each practitioner; one who cannot be paid keeps no other from it, nor does a hospital whose peer is away.
async fn pay(desk: &mut Desk, claims: &[Claim]) -> Outcome<Paid> {
    let mut paid = Paid::default();
    let payees = payees(desk, claims, &mut paid).await;
    let me = &desk.me;
    for due in payees.values().flat_map(|due| due.chunks(AT_ONCE)) {
        let Claim { practitioner, provider, .. } = &due[0].0.claim;
        if paid.away.contains(provider) {
            continue;
        }
        let failure = match send(desk, random_id().map_err(|error| from_sdk(&error))?, due).await {
            Ok(payment) => {
                paid.payments.extend(payment);
                continue;
            }
            Err(failure) => failure,
        };
        if !failure.is_of_network() && is_overtaken(me, due).await? {
            paid.overtaken = true;
            continue;
        }
        paid.fail(me, &me.session.names().of(practitioner), provider, failure);
    }
    Ok(paid)
}

/// One payment to one practitioner. It leaves out claims whose record was withdrawn, and is `None` if all were.
pub(crate) async fn send(desk: &Desk, id: Id, due: &[Due]) -> Outcome<Option<Remittance>> {
    let (me, mut due) = (&desk.me, due.to_vec());
    while !due.is_empty() {
        let (decided, before): (Vec<Decided>, Vec<Option<Decision>>) = due.iter().cloned().unzip();
        let before: Vec<Decision> = before.into_iter().flatten().collect();
        if desk.insurance.plan.terms.currency.is_on_ledger() {
            me.cover(owed(&due)).await?;
        }
        let sent =
            me.change(async |it| it.remit_as(id.clone(), &decided, &before, None).await).await;
        let Err(failure) = sent else { return sent.map(Some) };
        let Some(index) = refused_claim(&failure).filter(|index| *index < due.len()) else {
            return Err(failure);
        };
        me.output.warning(&format!(
            "claim {} is not paid: {}",
            due.remove(index).0.claim.id,
            failure.cause()
        ));
    }
    Ok(None)
}

/// The position of the one claim for which the ledger refused a payment.
fn refused_claim(failure: &Failure) -> Option<usize> {
    let pointer = failure.pointer().filter(|_| failure.is(STATE))?;
    pointer.strip_prefix("/remittance/claims/")?.parse().ok()
}

// === impl Paid ===

impl Paid {
    fn fail(&mut self, me: &Acting, what: &str, provider: &MspId, failure: Failure) {
        me.note(&format!("{what} is not paid: {} {}", failure.code(), failure.cause()));
        if failure.is_of_network() {
            self.away.insert(provider.clone());
        }
        self.unpaid = Some(failure);
    }
}

/// What is due to whom.
async fn payees(desk: &mut Desk, claims: &[Claim], paid: &mut Paid) -> BTreeMap<Id, Vec<Due>> {
    let mut payees: BTreeMap<Id, Vec<Due>> = BTreeMap::new();
    for claim in claims.iter().filter(|claim| is_due(claim)) {
        if paid.away.contains(&claim.provider) {
            continue;
        }
        let (decided, before) = match desk.due(claim).await {
            Err(failure) => {
                paid.fail(&desk.me, &format!("claim {}", claim.id), &claim.provider, failure);
                continue;
            }
            Ok(due) => due,
        };
        if before.as_ref().is_some_and(|it| it.totals.insurer > decided.outcome.totals.insurer) {
            let id = &claim.id;
            desk.me.note(&format!("claim {id} was paid with more than it is decided for now"));
            continue;
        }
        payees.entry(claim.practitioner.clone()).or_default().push((decided, before));
    }
    payees
}

fn owed(due: &[Due]) -> u128 {
    let rest = |(decided, before): &Due| {
        decided
            .outcome
            .totals
            .insurer
            .saturating_sub(before.as_ref().map_or(0, |it| it.totals.insurer))
    };
    due.iter().map(rest).map(u128::from).sum()
}

pub(crate) fn is_due(claim: &Claim) -> bool {
    let decided = claim.status == ClaimStatus::Adjudicated && claim.flags.is_empty();
    decided && claim.remitted != claim.outcome
}

/// Whether a claim is no longer due as it was.
async fn is_overtaken(me: &Acting, due: &[Due]) -> Outcome<bool> {
    for (Decided { claim, .. }, _) in due {
        let now = me.ask(async |person| person.claim(&claim.id).await).await?;
        if !is_due(&now) || now.outcome != claim.outcome {
            return Ok(true);
        }
    }
    Ok(false)
}
