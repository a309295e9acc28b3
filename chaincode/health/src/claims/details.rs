//! The private side of a claim, as it is stored in the member's account.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::{
    claims::{
        api::{ClaimSettlement, ClaimStep, FilingAnnex, MemberKey, OtherPayer, StatedDecision},
        counters::Counter,
        duplicates::Marker,
        opening::AuthorisedService,
        outcome::Outcome,
        pricing::{PricedLine, ServiceLine},
    },
    ids::{Commitment, Id},
};

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Details {
    pub number: Option<String>,
    pub currency: String,
    /// When the provider wrote the present version.
    pub created: Option<i64>,
    /// The hash of the present version's content.
    pub content: Option<Id>,
    /// The hashes of earlier versions.
    pub superseded: BTreeSet<Id>,
    /// Whether it began with a replacement under its own number, whose original can still arrive.
    pub awaits_original: bool,
    pub lines: Vec<ServiceLine>,
    /// The commitment of the lines that `lines` was made from.
    pub source: Option<Commitment>,
    pub other_payer: Option<OtherPayer>,
    pub annex: Option<FilingAnnex>,
    /// The identifiers of the billing provider. Empty under a plan without benefit rules.
    #[serde(default)]
    pub providers: Vec<String>,
    /// The salt of the plan's schedule, which opens its rules and prices.
    pub schedule_salt: Option<Id>,
    /// The claim whose number this original has reused.
    pub number_of: Option<Id>,
    /// The version that a clerk has released from its holds.
    pub released_version: Option<u32>,
    /// The plan's key for the member, which finds prior authorisations.
    pub plan_key: Option<MemberKey>,
    pub authorised: Vec<AuthorisedService>,
    pub filed_markers: BTreeSet<Marker>,
    pub decided_markers: BTreeSet<Marker>,
    #[serde(default)]
    pub covered_markers: BTreeSet<Marker>,
    #[serde(default)]
    pub stay_markers: BTreeSet<Marker>,
    /// The decision that counts in the accumulators. After a replacement it is still that of the earlier version.
    pub decision: Vec<PricedLine>,
    /// What the insurer's system stated, if `decision` is made from that. Other claims are stored as an older peer stores them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stated: Option<StatedDecision>,
    pub decision_currency: String,
    /// What the header commits to.
    pub outcome: Option<Outcome>,
    /// The last decision of `Adjudicate` that was adopted.
    pub adopted: Option<Outcome>,
    /// Whether it was ever denied, pended or cancelled. A decision that is adopted afterwards does not count.
    pub was_reversed: bool,
    /// Whether the member bears the charge of a denial.
    pub member_pays: bool,
    /// The member's share when it was put into an instalment plan.
    pub billed: Option<u64>,
    pub settlements: Vec<ClaimSettlement>,
    pub history: Vec<ClaimStep>,
}

impl Details {
    /// What the decision adds to each counter.
    pub(super) fn counts(&self) -> impl Iterator<Item = (Counter, u64)> {
        self.decision.iter().flat_map(PricedLine::counts)
    }

    /// Payments minus recoveries for each payee.
    pub(super) fn paid(&self) -> BTreeMap<Id, i64> {
        let mut paid = BTreeMap::new();
        for settlement in &self.settlements {
            *paid.entry(settlement.payee.clone()).or_default() += settlement.amount;
        }
        paid
    }

    pub(super) fn paid_to(&self, payee: &Id) -> i64 {
        self.paid().get(payee).copied().unwrap_or(0)
    }

    /// Notes that `Remit` has brought the payments to `payee` up to `total`.
    pub(super) fn note_remitted(&mut self, payee: &Id, total: u64) {
        let amount = total.cast_signed() - self.paid_to(payee);
        if amount != 0 {
            self.settlements.push(ClaimSettlement {
                remittance: None,
                payee: payee.clone(),
                amount,
                at: None,
            });
        }
    }
}
