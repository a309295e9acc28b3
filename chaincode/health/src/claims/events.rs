//! The events of this contract.

use carecord_chaincode::{Argument, ContractError, Schema, json_object, parse_json};

use crate::{
    claims::model::Claim,
    ids::{Id, MspId},
    vocabulary::ClaimStatus,
};

/// A claim was handed in, adjudicated, appealed, or flagged: [`ClaimNews`].
pub const CLAIM_CHANGED: &str = "ClaimChanged";
/// A plan, enrolment, encounter or authorisation appeared or was decided: [`ThingChange`].
pub const CLAIM_PLAN_CHANGED: &str = "ClaimPlanChanged";
/// A remittance was made, or a payment plan appeared or moved on: [`ThingChange`].
pub const CLAIM_PAYMENT: &str = "ClaimPayment";

json_object! {
    /// A claim moved on.
    pub struct ClaimNews {
        /// The claim.
        pub claim: Id,
        /// On whom it is.
        pub insurer: MspId,
        /// Where it stands.
        pub status: ClaimStatus,
        /// How often it was adjudicated.
        pub round: u32,
    }
}

/// What [`ClaimNews`] has in common with the events in blocks of the first release; it reads both.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ClaimChange {
    /// The claim.
    pub claim: Id,
    /// Where it stands.
    pub status: ClaimStatus,
    /// How often it was adjudicated.
    pub round: u32,
}

impl Schema for ClaimChange {
    fn schema() -> serde_json::Value {
        ClaimNews::schema()
    }
}

impl Argument for ClaimChange {
    fn parse(raw: &[u8], name: &str) -> Result<Self, ContractError> {
        parse_json(raw, name)
    }
}

json_object! {
    /// Something appeared or changed; who is concerned reads it.
    pub struct ThingChange {
        /// Its id.
        pub id: Id,
    }
}

pub(super) fn change(claim: &Claim) -> ClaimNews {
    let Claim { id, insurer, status, round, .. } = claim;
    ClaimNews { claim: id.clone(), insurer: insurer.clone(), status: *status, round: *round }
}
