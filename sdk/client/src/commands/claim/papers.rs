//! What insurer and hospital keep beside the ledger, as files: the plan with its members, and requests.

use std::collections::BTreeMap;
use std::path::Path;

use carecord_health::claims::opening::MemberSecret;
use carecord_health::claims::{Enrolment, Plan};
use carecord_health::ids::{Id, MspId};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::Tariff;
use carecord_sdk::health::claims::{Asked, Insurance, Membership};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Missing, Outcome};
use crate::session::from_sdk;
use crate::state::{read_text, replace_secret};

/// A plan with its schedule, its key and its members; whoever has it can tell codes from tags.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PlanPaper {
    plan: Plan,
    schedule: String,
    tag_key: String,
    /// Currency of the bundles that the plan pays.
    billed: String,
    /// Of its minor unit; a file that does not say counts in hundredths.
    decimals: Option<u8>,
    members: BTreeMap<Id, MemberPaper>,
    /// Where the plan lies; without one, on the channel that a command names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    circle: Option<String>,
    /// The same plan in other hospitals' circles.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    more: Vec<PlanPaper>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct MemberPaper {
    enrolment: Enrolment,
    secret: MemberSecret,
}

/// A hospital's request to authorise a service, as the insurer gets it.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct AskedPaper {
    /// `system|code`.
    pub(super) code: String,
    pub(super) asked: Asked,
}

// === impl PlanPaper ===

impl PlanPaper {
    pub(super) fn new(insurance: &Insurance, billed: Currency, at: &Acting) -> Self {
        Self {
            billed: billed.code,
            decimals: Some(billed.decimals),
            plan: insurance.plan.clone(),
            schedule: String::from_utf8_lossy(&insurance.schedule).into_owned(),
            tag_key: hex::encode(insurance.tag_key),
            members: BTreeMap::new(),
            circle: at.is_in_circle().then(|| at.channel.clone()),
            more: Vec::new(),
        }
    }

    /// One paper of several circles' own.
    pub(super) fn of_parts(parts: Vec<Self>) -> Option<Self> {
        let mut parts = parts.into_iter();
        let first = parts.next()?;
        Some(Self { more: parts.collect(), ..first })
    }

    /// Its part for each circle.
    pub(crate) fn parts(mut self) -> Vec<Self> {
        let more = std::mem::take(&mut self.more);
        [self].into_iter().chain(more).collect()
    }

    /// The part under which `hospital` treats.
    pub(super) fn part_for(&mut self, hospital: &MspId) -> Outcome<&mut Self> {
        if self.circle.is_none() || self.plan.network.contains(hospital) {
            return Ok(self);
        }
        self.more.iter_mut().find(|part| part.plan.network.contains(hospital)).ok_or_else(|| {
            Failure::new(Code::NoCircle, format!("this plan has no circle with {hospital}"))
                .hint("the insurer includes a hospital with `carecord claim plan --hospital`. A patient of two hospitals is registered at each")
        })
    }

    /// `me` where this part lies, and entered there.
    pub(super) async fn desk_of(&self, me: &Acting) -> Outcome<Acting> {
        let channel = self.circle.as_deref();
        if me.is_in_circle() && channel != Some(&me.channel) {
            return Err(Failure::new(
                Code::Argument,
                format!("this plan is not on channel {}", me.channel),
            )
            .hint("nothing was sent. Omit --channel: the plan file names the plan's channel"));
        }
        let Some(circle) = channel else { return Ok(me.clone()) };
        me.session.file().channel(Some(circle)).map_err(|_| {
            Failure::new(Code::NoCircle, "this network directory has not joined the plan's circle")
                .hint("join it with `carecord circle join FILE`, using the insurer's file")
        })?;
        let there = me.on(circle)?;
        there.enter(me.own_id()).await.map(|()| there)
    }

    /// The part of the file `path` for the hospital of `me`, and they where it lies.
    pub(super) async fn at_hospital(path: &Path, me: &Acting) -> Outcome<(Self, Acting)> {
        let part = Self::read(path)?.part_for(&me.msp_of(&me.user.organisation)?)?.clone();
        let there = part.desk_of(me).await?;
        Ok((part, there))
    }

    pub(crate) fn read(path: &Path) -> Outcome<Self> {
        read(path)
    }

    pub(super) fn write(&self, path: &Path) -> Outcome<()> {
        write(path, self)
    }

    pub(super) fn insurance(&self) -> Outcome<Insurance> {
        let key = hex::decode(&self.tag_key).ok().and_then(|key| key.try_into().ok());
        let tag_key = key.ok_or_else(|| {
            Failure::new(Code::Argument, "the plan's key is not 32 bytes in hexadecimal")
        })?;
        let schedule = self.schedule.clone().into_bytes();
        Ok(Insurance { plan: self.plan.clone(), schedule, tag_key })
    }

    pub(super) fn tariff(&self) -> Outcome<Tariff> {
        let mut currency = Currency::in_hundredths(&self.billed);
        currency.decimals = self.decimals.unwrap_or(currency.decimals);
        self.insurance()?.tariff(currency).map_err(|error| from_sdk(&error))
    }

    pub(super) fn enter(&mut self, membership: &Membership) {
        let Membership { enrolment, secret } = membership.clone();
        self.members.insert(enrolment.member.clone(), MemberPaper { enrolment, secret });
    }

    /// The last day on which a patient is covered, since 1970.
    pub(super) fn covered_until(&self, patient: &Id) -> Option<i64> {
        self.members.get(patient).map(|member| member.enrolment.until)
    }

    pub(super) fn membership(&self, patient: &Id) -> Outcome<Membership> {
        let member = self.members.get(patient).cloned();
        let MemberPaper { enrolment, secret } = member.ok_or_else(|| {
            Failure::missing(Missing::Enrolment, "the patient is not a member of the plan in this file")
                .hint("the insurer enrols members with `carecord claim enroll`, and then sends the updated plan file")
        })?;
        Ok(Membership { enrolment, secret })
    }
}

// === impl AskedPaper ===

/// A file has one request, or a list of them.
impl AskedPaper {
    pub(super) fn read(path: &Path) -> Outcome<Vec<Self>> {
        let one_or_more: Value = read(path)?;
        let list = if one_or_more.is_array() { one_or_more } else { json!([one_or_more]) };
        serde_json::from_value(list)
            .map_err(|error| Failure::new(Code::Argument, error).at(path.display()))
    }

    pub(super) fn write(all: &[Self], path: &Path) -> Outcome<()> {
        if let [one] = all { write(path, one) } else { write(path, &all) }
    }
}

fn read<T: DeserializeOwned>(path: &Path) -> Outcome<T> {
    serde_json::from_str(read_text(path)?.trim_start_matches('\u{feff}'))
        .map_err(|error| Failure::new(Code::Argument, error).at(path.display()))
}

fn write(path: &Path, paper: &impl Serialize) -> Outcome<()> {
    let text = serde_json::to_string_pretty(paper).expect("our own types are always JSON");
    replace_secret(path, text.as_bytes())
}
