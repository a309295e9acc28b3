//! Explanations of decisions, and the encrypted records that have the codes.

use std::collections::BTreeSet;

use carecord_health::claims::Claim;
use carecord_health::error::OPENING;
use carecord_health::ids::Id;
use carecord_health::vocabulary::{Purpose, Role};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::ServiceLine;
use carecord_sdk::health::calls::claims as calls;
use carecord_sdk::health::claims::{OpenedBill, RecordDetails, WholeClaim};
use serde::Serialize;

use super::api::{ClaimBreakdown, ClaimExplanation, MemberKeys};
use super::keys::WithKeys;
use super::{Client, Located, Part};
use crate::acting::Acting;
use crate::error::{Exit, Failure, Outcome};

/// Most decrypted records that a client keeps.
const OPENED_MAX: usize = 256;
/// Most records of one member that are tried in search of the key.
const RECORDS_MAX: usize = 20;

/// A decision with the codes of its lines.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Explained {
    /// The amounts and reasons.
    #[serde(flatten)]
    pub explanation: ClaimExplanation,
    /// One for each line. Empty if the caller cannot open the claim's record.
    pub services: Vec<ServiceLine>,
    /// The FHIR claim type.
    pub claim_type: Option<String>,
    /// The billing currency with its decimal places.
    #[serde(skip)]
    pub currency: Currency,
}

impl Client {
    /// A claim's amounts and reasons. Without the plan file, the key comes from the wallet or a claim's record.
    pub async fn explanation(&self, located: &Located) -> Outcome<ClaimExplanation> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        let call = calls::explanation(&claim.id).keys(&self.claim_keys(&there, claim).await?);
        self.query_adopted(&there, &claim.patient, call).await.map_err(with_key_hint)
    }

    /// The same with the codes. It opens the claim's record, which the member's audit log shows.
    pub async fn explain(&self, located: &Located) -> Outcome<Explained> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        let details = self.details(&there, claim).await?;
        let explanation = self.explanation(located).await?;
        let details = details.filter(|_| explanation.entry.claim.record == claim.record);
        if details.is_none() {
            self.warn("the codes are not shown, because you cannot open the claim's record");
        }
        let RecordDetails { services, claim_type, decimals, .. } = details.unwrap_or_default();
        let code = &explanation.currency;
        let mut currency = Currency::iso(code).unwrap_or_else(|| Currency::in_hundredths(code));
        currency.decimals = decimals.unwrap_or(currency.decimals);
        let currency = self.part(&claim.plan).map_or(currency, Part::currency);
        Ok(Explained { explanation, services, claim_type, currency })
    }

    /// The benefit category of each line, and what the member has paid at the desk.
    pub async fn breakdown(&self, located: &Located) -> Outcome<ClaimBreakdown> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        let call = calls::breakdown(&claim.id).keys(&self.claim_keys(&there, claim).await?);
        there.query(call).await.map_err(with_key_hint)
    }

    /// Opens a claim's record for payment, and checks its codes against the blinded ones on the ledger.
    pub async fn open(&self, located: &Located) -> Outcome<OpenedBill> {
        Ok(self.open_whole(located).await?.bill)
    }

    /// The same with everything else that the hospital sent.
    pub async fn open_whole(&self, located: &Located) -> Outcome<WholeClaim> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        self.whole(&there, self.part(&claim.plan)?, claim).await
    }

    /// The same, or `None` if the record is erased or hidden, or the clerk has no consent or no key.
    pub async fn open_whole_if_permitted(&self, located: &Located) -> Outcome<Option<WholeClaim>> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        self.whole_if_permitted(&there, self.part(&claim.plan)?, claim).await
    }

    async fn whole(&self, there: &Acting, part: &Part, claim: &Claim) -> Outcome<WholeClaim> {
        let is_same = |(record, whole): &&(Id, WholeClaim)| {
            *record == claim.record && whole.bill.lines.commitment() == claim.lines
        };
        if let Some((_, whole)) = self.shared().opened.iter().find(is_same) {
            return Ok(whole.clone());
        }
        let insurance = part.insurance();
        let whole = Box::pin(there.ask(async |it| it.open_whole(&insurance, claim).await)).await?;
        let mut shared = self.shared();
        shared.opened.push_front((claim.record.clone(), whole.clone()));
        shared.opened.truncate(OPENED_MAX);
        Ok(whole)
    }

    pub(super) async fn open_if_permitted(
        &self,
        there: &Acting,
        part: &Part,
        claim: &Claim,
    ) -> Outcome<Option<OpenedBill>> {
        Ok(self.whole_if_permitted(there, part, claim).await?.map(|whole| whole.bill))
    }

    pub(super) async fn whole_if_permitted(
        &self,
        there: &Acting,
        part: &Part,
        claim: &Claim,
    ) -> Outcome<Option<WholeClaim>> {
        match may_open(there, claim, Purpose::Payment).await? {
            true => unless_denied(self.whole(there, part, claim).await),
            false => Ok(None),
        }
    }

    pub(super) async fn claim_keys(&self, there: &Acting, claim: &Claim) -> Outcome<MemberKeys> {
        match self.part(&claim.plan) {
            Ok(part) => self.keys_under(there, &claim.patient, &[part]),
            Err(_) => self.find_keys(there, &claim.patient).await,
        }
    }

    /// Keys to a member's account: from a plan file, the caller's wallet, or a claim's record. They may all fail.
    pub(super) async fn find_keys(&self, there: &Acting, patient: &Id) -> Outcome<MemberKeys> {
        let plans = self.plans_of(there, patient).await?;
        let mut keys = self.keys_under(there, patient, &plans)?;
        let is_clerk = self.has_role(Role::Insurer);
        if !plans.is_empty()
            || is_clerk && there.query(calls::account(patient).keys(&keys)).await.is_ok()
        {
            return Ok(keys);
        }
        let mut entries = there.entries_of(patient).await?;
        entries.sort_by_key(|it| {
            std::cmp::Reverse((it.claim.practitioner == *there.own_id(), it.received_micros))
        });
        // On the main channel, a member can have accounts with several insurers.
        for insurer in BTreeSet::from_iter(entries.iter().map(|it| &it.claim.insurer)) {
            if let Some(key) = there.saved_member_key(insurer, patient) {
                keys.keys.push(key);
                continue;
            }
            let account = (there.channel.clone(), insurer.clone(), patient.clone());
            let theirs = entries.iter().filter(|it| it.claim.insurer == *insurer);
            for entry in Vec::from_iter(theirs.take(RECORDS_MAX)) {
                if !self.shared().record_keys.contains_key(&account) {
                    self.details(there, &entry.claim).await?;
                }
            }
            keys.keys.extend(self.shared().record_keys.get(&account).cloned());
        }
        Ok(keys)
    }

    /// Reads a claim's record if the caller may, and remembers the key in it.
    async fn details(&self, there: &Acting, claim: &Claim) -> Outcome<Option<RecordDetails>> {
        let purposes: &[Purpose] = match self.has_role(Role::Patient) {
            true => &[Purpose::PatientRequest],
            false if self.has_role(Role::Insurer) => &[Purpose::Payment],
            false => &[Purpose::Payment, Purpose::Treatment],
        };
        for purpose in purposes {
            if !may_open(there, claim, *purpose).await? {
                continue;
            }
            let open = there.ask(async |it| it.open_record(&claim.record, *purpose).await);
            let Some(opened) = unless_denied(Box::pin(open).await)? else { break };
            let Ok(details) = RecordDetails::read(&opened.content) else { break };
            let account = (there.channel.clone(), claim.insurer.clone(), claim.patient.clone());
            self.shared().record_keys.extend(details.key.clone().map(|key| (account, key)));
            return Ok(Some(details));
        }
        Ok(None)
    }
}

/// Asking first keeps denied attempts out of the member's audit log.
async fn may_open(there: &Acting, claim: &Claim, purpose: Purpose) -> Outcome<bool> {
    let answer = Box::pin(there.ask(async |it| it.may_open(&claim.record, purpose).await)).await;
    Ok(unless_denied(answer)?.unwrap_or(false))
}

/// The error code of a record that is acknowledged as lost.
const LOST: &str = "CR-VLT-029";

fn unless_denied<T>(result: Outcome<T>) -> Outcome<Option<T>> {
    match result {
        Err(failure) if failure.is_refusal() || failure.kind() == Exit::Denied => Ok(None),
        Err(failure) if failure.code() == LOST => Ok(None),
        result => result.map(Some),
    }
}

pub(super) fn with_key_hint(failure: Failure) -> Failure {
    match failure.is(OPENING) {
        true => failure.hint("give the claim's plan file with --plan. A member needs the record of one claim that version 0.3.0 or later has filed, and otherwise asks the hospital or the insurer"),
        false => failure,
    }
}
