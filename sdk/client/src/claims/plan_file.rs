//! The plan file, which an insurer shares with its hospitals.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use carecord_health::claims::opening::MemberSecret;
use carecord_health::claims::{Enrolment, Plan};
use carecord_health::ids::{Id, MspId};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::Tariff;
use carecord_sdk::health::claims::Insurance;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;
use crate::state::{alone, read_text, replace_secret};

/// A plan with its fee schedule and its key. Every copy works for all members, however old it is.
#[derive(Clone, Serialize, Deserialize)]
pub struct PlanFile {
    #[serde(flatten)]
    pub(super) first: Part,
    /// The same plan in other hospitals' circles.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    more: Vec<Part>,
    #[serde(skip)]
    path: PathBuf,
}

/// The plan on one channel.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Part {
    pub(super) plan: Plan,
    pub(super) schedule: String,
    #[serde(with = "hex_key")]
    pub(super) tag_key: [u8; 32],
    /// The currency in which claims are billed.
    pub(super) billed: String,
    /// The decimals of its minor unit; 2 if absent.
    pub(super) decimals: Option<u8>,
    /// Written for earlier versions. The ledger is the authority on coverage.
    pub(super) members: BTreeMap<Id, Membership>,
    /// Absent if the plan is on the main channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) circle: Option<String>,
    /// Whether the insurer's own system decides its claims.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) external: bool,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Membership {
    pub(super) enrolment: Enrolment,
    pub(super) secret: MemberSecret,
}

impl PlanFile {
    /// Reads a file that any version has written.
    pub fn read(path: &Path) -> Outcome<Self> {
        let file = read_json(path).map_err(|failure| {
            failure.hint(
                "give the plan file that the insurer's `carecord claim plan --out FILE` wrote",
            )
        })?;
        Ok(Self { path: path.to_owned(), ..file })
    }

    pub(super) fn create(parts: Vec<Part>, path: &Path) -> Outcome<Self> {
        let mut parts = parts.into_iter();
        let first =
            parts.next().ok_or_else(|| Failure::new(Code::Argument, "no hospital is named"))?;
        let file = Self { first, more: parts.collect(), path: path.to_owned() };
        write_json(path, &file).map(|()| file)
    }

    /// The plan as each circle has registered it.
    pub fn plans(&self) -> Vec<&Plan> {
        self.parts().map(|part| &part.plan).collect()
    }

    /// The currency in which claims are billed.
    pub fn currency(&self) -> Currency {
        self.first.currency()
    }

    /// The code of the currency in which the plan pays: a token of the ledger, or else the billed currency.
    pub fn paid_in(&self) -> String {
        let own = self.first.plan.terms.currency;
        if own.is_on_ledger() { own.as_str().to_owned() } else { self.currency().code }
    }

    /// Whether the insurer's own system decides the plan's claims.
    pub fn is_external(&self) -> bool {
        self.first.external
    }

    /// What the FHIR reader needs to know of the plan.
    pub fn tariff(&self) -> Outcome<Tariff> {
        self.first.insurance().tariff(self.currency()).map_err(|error| from_sdk(&error))
    }

    pub(super) fn parts(&self) -> impl Iterator<Item = &Part> {
        std::iter::once(&self.first).chain(&self.more)
    }

    /// The plan's circle with a hospital. Absent if the plan is on the main channel.
    pub fn circle_of(&self, hospital: &MspId) -> Outcome<Option<&str>> {
        Ok(self.part_for(hospital)?.circle.as_deref())
    }

    /// The part under which `hospital` treats.
    pub(super) fn part_for(&self, hospital: &MspId) -> Outcome<&Part> {
        let serves = |part: &&Part| part.circle.is_none() || part.plan.network.contains(hospital);
        self.parts().find(serves).ok_or_else(|| {
            Failure::new(Code::NoCircle, format!("this plan has no circle with {hospital}"))
                .hint("the insurer includes a hospital with `carecord claim plan --hospital`. A patient of two hospitals is registered at each")
        })
    }

    /// Adds a member to the file on disk, and keeps what other processes have added.
    pub(super) fn add_member(&self, member: Membership) -> Outcome<()> {
        let _lock = alone(&self.path)?;
        let mut file = Self::read(&self.path)?;
        let mut parts = std::iter::once(&mut file.first).chain(&mut file.more);
        if let Some(part) = parts.find(|part| part.plan.id == member.enrolment.plan) {
            part.members.insert(member.enrolment.member.clone(), member);
        }
        write_json(&self.path, &file)
    }
}

impl Part {
    pub(super) fn insurance(&self) -> Insurance {
        let schedule = self.schedule.clone().into_bytes();
        Insurance { plan: self.plan.clone(), schedule, tag_key: self.tag_key }
    }

    pub(super) fn currency(&self) -> Currency {
        let mut currency = Currency::in_hundredths(&self.billed);
        currency.decimals = self.decimals.unwrap_or(currency.decimals);
        currency
    }
}

pub(super) fn read_json<T: DeserializeOwned>(path: &Path) -> Outcome<T> {
    serde_json::from_str(read_text(path)?.trim_start_matches('\u{feff}'))
        .map_err(|error| Failure::new(Code::Argument, error).at(path.display()))
}

pub(super) fn write_json(path: &Path, value: &impl Serialize) -> Outcome<()> {
    replace_secret(path, &serde_json::to_vec_pretty(value).expect("our own types are always JSON"))
}

mod hex_key {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    pub(super) fn serialize<S: Serializer>(key: &[u8; 32], to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&hex::encode(key))
    }

    pub(super) fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<[u8; 32], D::Error> {
        hex::FromHex::from_hex(String::deserialize(from)?)
            .map_err(|_| Error::custom("the plan's key is not 32 bytes in hexadecimal"))
    }
}
