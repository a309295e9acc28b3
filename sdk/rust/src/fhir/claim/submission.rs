//! A claim with everything that identifies it or affects its payment.

use serde::{Deserialize, Serialize};

use super::{Invoice, Service};

/// What a claim asks of the insurer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intent {
    /// It is an original claim, a replacement or a void.
    Payment,
    /// It requests prior authorisation.
    Authorisation,
    /// It is not sent to the insurer, for this reason.
    Skip(&'static str),
}

/// How a claim relates to an earlier one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// It refers to no earlier claim. It still replaces one with the same number.
    #[default]
    Original,
    /// It replaces an earlier claim.
    Replace,
    /// It voids an earlier claim.
    Void,
}

/// Who is to be paid.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Payee {
    /// The billing provider.
    #[default]
    Provider,
    /// The member.
    Subscriber,
}

/// An original claim, a replacement or a void. Its codes are in the clear, so it is never sent to a peer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Submission {
    /// The provider's claim number: an identifier's value, else the resource id, else a hash of the services.
    pub number: String,
    /// Whether the number comes from an identifier.
    pub has_identifier: bool,
    /// Other names by which a later claim may refer to this one, such as `Claim/17`.
    pub aliases: Vec<String>,
    /// How it relates to an earlier claim.
    pub action: Action,
    /// The names of the claim that it replaces or voids, the most reliable first. Empty if that claim has the same number.
    pub replaces: Vec<String>,
    /// When the provider created it, in seconds since 1970.
    pub created: Option<i64>,
    /// Its lines. Empty for a void.
    pub services: Vec<ServiceLine>,
    /// What earlier payers decided, if this is a secondary claim.
    pub other_payer: Option<OtherPayment>,
    /// Who is to be paid.
    pub payee: Payee,
    /// The identifiers, references and names of the billing provider.
    pub providers: Vec<String>,
    /// Its code in FHIR's `claim-type` system.
    pub claim_type: Option<String>,
}

/// One line of a claim.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceLine {
    /// The item's `sequence`. A detail that is adjudicated separately repeats it.
    pub sequence: u32,
    /// Each `system|code` of the service, the standard spelling first.
    pub codes: Vec<String>,
    /// Each modifier as `system|code`, sorted. Sites have the prefix `bodySite:` or `subSite:`.
    #[serde(default)]
    pub modifiers: Vec<String>,
    /// Each diagnosis as `system|code`.
    #[serde(default)]
    pub diagnoses: Vec<String>,
    /// The first day of service, in days since 1970.
    pub from: i64,
    /// The last day of service, in days since 1970.
    pub until: i64,
    /// The number of units.
    pub units: u32,
    /// The charge for all units, in minor units.
    pub charge: u64,
}

/// What earlier payers decided, in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OtherPayment {
    /// The sum of their benefits.
    pub paid: u64,
    /// What the patient still owes, if the last of them states it.
    pub remaining: Option<u64>,
}

/// A service for which prior authorisation is requested.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestedService {
    /// The code, as the plan spells it.
    pub code: String,
    /// The first day, in days since 1970.
    pub from: Option<i64>,
    /// The last day, in days since 1970.
    pub until: Option<i64>,
    /// The number of units.
    pub units: u32,
}

/// The number of a claim that has neither an identifier nor an id.
pub(super) fn content_number(services: &[ServiceLine]) -> String {
    let line = |ServiceLine { codes, modifiers, from, until, units, charge, .. }: &ServiceLine| {
        serde_json::json!([codes.first(), modifiers, from, until, units, charge])
    };
    let content = serde_json::Value::from_iter(services.iter().map(line)).to_string();
    format!("sha256:{}", hex::encode(&carecord_proto::hash::sha256(&[content.as_bytes()])[..16]))
}

impl ServiceLine {
    /// As billers write it, such as `27447-LT`.
    pub fn as_billed(&self) -> String {
        let codes = self.codes.iter().take(1).chain(&self.modifiers);
        Vec::from_iter(codes.filter_map(|code| code.rsplit('|').next())).join("-")
    }
}

impl Submission {
    /// The services without their own dates and modifiers.
    pub fn invoice(&self) -> Invoice {
        let service = |ServiceLine { codes, diagnoses, charge, units, .. }| Service {
            codes,
            diagnoses,
            charge,
            units,
        };
        Invoice {
            id: self.number.clone(),
            from: self.services.iter().map(|it| it.from).min().unwrap_or_default(),
            until: self.services.iter().map(|it| it.until).max().unwrap_or_default(),
            services: self.services.iter().cloned().map(service).collect(),
        }
    }
}

impl From<&Invoice> for Submission {
    fn from(invoice: &Invoice) -> Self {
        let Invoice { id, from, until, services } = invoice.clone();
        let line = |(sequence, Service { codes, diagnoses, charge, units })| {
            let modifiers = Vec::new();
            ServiceLine { sequence, codes, modifiers, diagnoses, from, until, units, charge }
        };
        let services = Vec::from_iter((1..).zip(services).map(line));
        let number = if id.is_empty() { content_number(&services) } else { id };
        Self { number, services, ..Self::default() }
    }
}
