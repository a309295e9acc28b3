//! Payees, remittances and overpayments.

use carecord_chaincode::json_object;

use crate::{
    claims::{
        api::decision::{ClaimAmounts, ClaimState, LineReason},
        model::Remittance,
    },
    ids::{Id, MspId},
};

json_object! {
    /// Who is paid for a hospital's claims.
    pub struct ProviderPayee {
        /// The billing provider's identifier on claims. Absent for the hospital's default.
        pub provider: Option<String>,
        /// A practitioner of the hospital. Absent to remove the entry.
        pub payee: Option<Id>,
    }
}

json_object! {
    /// A request to settle claims of one plan and one hospital with one payee.
    pub struct ClaimPayment {
        /// The id of the remittance, chosen by the client.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// Who is paid.
        pub payee: Id,
        /// The claims.
        pub claims: Vec<Id>,
        /// The bank reference, for a currency that is not on the ledger.
        pub reference: Option<String>,
        /// Other plans whose overpayments to this payee are also offset.
        pub offset_plans: Vec<Id>,
    }
}

json_object! {
    /// A remittance with its offsets. `total = sum of the claims - offset + carriedForward`.
    pub struct RemittanceDetails {
        /// The payment. Its `practitioner` is the payee.
        pub remittance: Remittance,
        /// The plan.
        pub plan: Id,
        /// The hospital.
        pub provider: MspId,
        /// The members whose keys `RemittanceAdvice` needs.
        pub patients: Vec<Id>,
        /// The bank reference.
        pub reference: Option<String>,
        /// Earlier overpayments that were deducted, in minor units.
        pub offset: u64,
        /// Recoveries that exceed this payment and are still owed, in minor units.
        pub carried_forward: u64,
    }
}

json_object! {
    /// One claim in a remittance, as it was decided then.
    pub struct RemittanceLine {
        /// The claim.
        pub claim: Id,
        /// The member.
        pub patient: Id,
        /// The provider's claim number.
        pub number: Option<String>,
        /// Its state.
        pub state: ClaimState,
        /// Its decision.
        pub totals: ClaimAmounts,
        /// The reasons of all its lines.
        pub reasons: Vec<LineReason>,
        /// What the payee had received for it, in minor units.
        pub paid_before: u64,
        /// What this remittance pays for it, in minor units. A recovery is negative.
        pub amount: i64,
    }
}

json_object! {
    /// A remittance with the amount of each claim.
    pub struct RemittanceAdvice {
        /// The remittance.
        pub details: RemittanceDetails,
        /// Its claims.
        pub lines: Vec<RemittanceLine>,
        /// Claims without a line, because no key opens them or `Remit` paid them.
        pub missing: Vec<Id>,
    }
}

json_object! {
    /// What a payee owes the insurer under one plan.
    pub struct Overpayment {
        /// The plan.
        pub plan: Id,
        /// The insurer.
        pub insurer: MspId,
        /// Who owes it.
        pub payee: Id,
        /// The balance, in minor units.
        pub amount: u64,
    }
}

json_object! {
    /// Money that a payee has returned.
    pub struct OverpaymentRefund {
        /// Chosen by the client. A refund is recorded once.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// Who returned it.
        pub payee: Id,
        /// The amount, in minor units.
        pub amount: u64,
        /// The bank reference.
        pub reference: Option<String>,
    }
}

json_object! {
    /// How corrected claims have changed an instalment plan.
    pub struct InstalmentCredit {
        /// By how much the plan's total has fallen, in minor units.
        pub reduction: u64,
        /// What the member has paid beyond the new total, in minor units.
        pub refund_due: u64,
    }
}
