//! The keys that open a member's account.

use std::path::PathBuf;

use carecord_health::claims::member_keys::{group_key, member_key};
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::Role;
use carecord_proto::hash::sha256;
use carecord_sdk::health::Call;
use carecord_sdk::health::claims::DecisionKey;

use super::api::{MemberKey, MemberKeys};
use super::{Client, Part};
use crate::acting::Acting;
use crate::error::Outcome;
use crate::state::replace_secret;
use crate::wallet;

/// Most keys that are sent for one member. One more can be a group key.
const KEYS_MAX: usize = 15;
/// Most members whose keys are sent in one call.
pub(super) const MEMBERS_MAX: usize = 500;

pub(super) trait WithKeys {
    fn keys(self, keys: &MemberKeys) -> Self;
}

impl<T> WithKeys for Call<T> {
    fn keys(self, keys: &MemberKeys) -> Self {
        self.transient_json("keys", &[keys])
    }
}

impl Client {
    /// The keys for a call under these plans. A submit gives each key lasting access, so no other plan's key is sent.
    pub(super) fn keys_under(
        &self,
        there: &Acting,
        patient: &Id,
        plans: &[&Part],
    ) -> Outcome<MemberKeys> {
        let keys = self.derive(plans, |secret| member_key(secret, &there.channel, patient))?;
        Ok(MemberKeys { patient: patient.clone(), keys })
    }

    /// The keys of all the client's plans on a channel, for calls that only read.
    pub(super) fn read_keys(&self, there: &Acting, patient: &Id) -> Outcome<MemberKeys> {
        let here = self.parts().filter(|part| self.channel_of(part) == there.channel);
        self.keys_under(there, patient, &Vec::from_iter(here))
    }

    /// The keys that link all accounts with this member number.
    pub(super) fn group_keys(&self, part: &Part, number: &str) -> Outcome<Vec<MemberKey>> {
        self.derive(&[part], |secret| group_key(secret, number))
    }

    fn derive(&self, plans: &[&Part], key: impl Fn(&[u8]) -> MemberKey) -> Outcome<Vec<MemberKey>> {
        let clerk = self.clerk_keys()?;
        let plans = plans.iter().map(|part| part.tag_key.as_slice());
        let previous = self.previous_plans.iter().map(|file| file.first.tag_key.as_slice());
        let mut keys = Vec::new();
        for key in plans.chain(clerk.iter().map(DecisionKey::as_bytes)).chain(previous).map(key) {
            if keys.len() < KEYS_MAX && !keys.contains(&key) {
                keys.push(key);
            }
        }
        Ok(keys)
    }

    /// Cached, because deriving them can be a call to an HSM.
    fn clerk_keys(&self) -> Outcome<Vec<DecisionKey>> {
        if !self.has_role(Role::Insurer) {
            return Ok(Vec::new());
        }
        if let Some(keys) = &self.shared().clerk_keys {
            return Ok(keys.clone());
        }
        let keys = self.me.session.agreed_keys(&self.me.user)?;
        Ok(self.shared().clerk_keys.insert(keys).clone())
    }
}

/// A practitioner needs consent to open a claim's record, even as its author. Their wallet keeps the key instead.
impl Acting {
    pub(super) fn save_member_key(&self, part: &Part, patient: &Id) {
        let (insurer, key) =
            (&part.plan.insurer, member_key(&part.tag_key, &self.channel, patient));
        if self.saved_member_key(insurer, patient).as_ref() != Some(&key) {
            // With a read-only wallet, explanations need the plan file.
            let _ =
                replace_secret(&self.member_key_file(insurer, patient), key.as_str().as_bytes());
        }
    }

    pub(super) fn saved_member_key(&self, insurer: &MspId, patient: &Id) -> Option<MemberKey> {
        MemberKey::new(std::fs::read_to_string(self.member_key_file(insurer, patient)).ok()?)
    }

    fn member_key_file(&self, insurer: &MspId, patient: &Id) -> PathBuf {
        let name = sha256(&[format!("{} {insurer} {patient}", self.channel).as_bytes()]);
        wallet::folder(&self.user).join("member-keys").join(hex::encode(name))
    }
}
