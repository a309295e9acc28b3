//! Moving claims that `Submit` and `Adjudicate` wrote into the member's account.

use carecord_chaincode::json_object;

use crate::{
    claims::{opening::AuthorisedService, outcome::Outcome},
    ids::Id,
};

json_object! {
    /// What a client knows about a claim that is not adopted. Values that match no commitment are ignored.
    pub struct ClaimEvidence {
        /// The claim.
        pub claim: Id,
        /// The exact text of `lines` in its record, if that can be opened.
        pub lines: Option<String>,
        /// The services of its prior authorisations.
        pub authorised: Vec<AuthorisedService>,
        /// Its decisions, as far as the client has kept them.
        pub outcomes: Vec<Outcome>,
        /// Candidates for the salts of its outcomes: one for each round and decision key.
        pub salts: Vec<Id>,
    }
}

json_object! {
    /// The values that open a claim's commitments.
    pub struct ClaimAdoption {
        /// The claim.
        pub claim: Id,
        /// The currency in which it is billed.
        pub currency: String,
        /// The exact text of its lines.
        pub lines: Option<String>,
        /// The services of its prior authorisations.
        pub authorised: Vec<AuthorisedService>,
        /// The decisions that its header commits to.
        pub outcomes: Vec<Outcome>,
        /// The calendar year in which it was counted.
        pub year: Option<i64>,
    }
}

json_object! {
    /// The claims that can be adopted.
    pub struct ReplayResult {
        /// Pass each to `Adopt`.
        pub adoptions: Vec<ClaimAdoption>,
        /// Claims for which the evidence is not enough.
        pub lost: Vec<Id>,
    }
}
