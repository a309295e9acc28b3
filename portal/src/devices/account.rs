//! The devices and passkeys of one account, and the rules for changing them. Times are seconds since 1970.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Token;
use super::sign_outs::LOST;
use crate::limits::{
    DEVICE_NAME_CHARACTERS, DEVICES_PER_ACCOUNT, LAST_USED_SECONDS, PASSKEY_BYTES,
    PASSKEYS_PER_ACCOUNT, TEMPORARY_DEVICE_SECONDS,
};
use crate::refusal::{Answer, Refusal};

/// Devices and passkeys are stored under the hashes of their tokens.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Account {
    /// The hash of the recovery phrase's token. Sign-up sets it. If an older client signed up, the first enrolment does.
    recovery: Option<String>,
    /// Set for good when a lost device is signed out: the signing key alone is no longer enough.
    requires_device: bool,
    devices: BTreeMap<String, Device>,
    passkeys: BTreeMap<String, Passkey>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Device {
    name: String,
    added: i64,
    last_used: i64,
    /// A shared computer, which stores nothing.
    temporary: bool,
    /// Encrypts the keys that the device stores. The portal never has that ciphertext.
    secret: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Passkey {
    name: String,
    added: i64,
    last_used: Option<i64>,
    /// WebAuthn's credential id.
    credential: String,
    /// The account's keys, encrypted under a key that only the authenticator can derive.
    keys: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Proof {
    Recovery(Token),
    Passkey(Token),
}

#[derive(Deserialize)]
pub(super) struct NewDevice {
    token: Token,
    name: String,
    #[serde(default)]
    temporary: bool,
}

#[derive(Deserialize)]
pub(super) struct NewPasskey {
    token: Token,
    name: String,
    credential: String,
    keys: String,
}

impl Account {
    pub(super) fn admit(&self, token: Option<&Token>, now: i64) -> Answer<()> {
        let is_admitted = match token {
            Some(token) => self.devices.get(&token.hash).is_some_and(|it| it.is_active(now)),
            None => !self.requires_device,
        };
        is_admitted.then_some(()).ok_or(Refusal::SignedOut)
    }

    /// Returns the device's secret. A full list never locks the owner out: the least recently used device is dropped,
    /// shared computers first.
    pub(super) fn enrol(&mut self, proof: &Proof, new: NewDevice, now: i64) -> Answer<String> {
        self.verify(proof, now)?;
        let NewDevice { token, name, temporary } = new;
        check_name(&name)?;
        let earlier = self.devices.remove(&token.hash).map(|it| it.secret);
        let secret = earlier.unwrap_or_else(|| hex::encode(rand::random::<[u8; 32]>()));
        self.devices.retain(|_, it| it.is_active(now));
        if self.devices.len() >= DEVICES_PER_ACCOUNT {
            let oldest = self.devices.iter().min_by_key(|(_, it)| (!it.temporary, it.last_used));
            let oldest = oldest.map(|(id, _)| id.clone()).unwrap_or_default();
            self.devices.remove(&oldest);
        }
        let device = Device { name, added: now, last_used: now, temporary, secret: secret.clone() };
        self.devices.insert(token.hash, device);
        Ok(secret)
    }

    /// Returns the hash of the account's recovery token, which never changes once it is set.
    pub(super) fn register_recovery(&mut self, token: &Token) -> &str {
        self.recovery.get_or_insert_with(|| token.hash.clone())
    }

    /// Notes the use, and returns the device's secret.
    pub(super) fn resume(&mut self, token: &Token, now: i64) -> Answer<String> {
        let device = self.devices.get_mut(&token.hash).filter(|it| it.is_active(now));
        let device = device.ok_or(Refusal::SignedOut)?;
        if now.abs_diff(device.last_used) >= LAST_USED_SECONDS {
            device.last_used = now;
        }
        Ok(device.secret.clone())
    }

    pub(super) fn leave(&mut self, caller: &Token) {
        self.devices.remove(&caller.hash);
    }

    /// Signs out one other device, or all others. Every passkey is removed, because any may have synced to a lost device.
    pub(super) fn sign_out(&mut self, caller: &Token, only: Option<&str>) -> Answer<()> {
        if only == Some(caller.hash.as_str()) {
            return Err(Refusal::Malformed("a device cannot report itself as lost"));
        }
        self.devices.retain(|id, _| *id == caller.hash || only.is_some_and(|it| it != id.as_str()));
        self.passkeys.clear();
        self.requires_device = true;
        Ok(())
    }

    /// Afterwards only the recovery phrase can enrol a device.
    pub(super) fn signed_out(self) -> Self {
        Self { recovery: self.recovery, requires_device: true, ..Self::default() }
    }

    /// The ids of the passkeys and devices. Shared computers are left out, because a restore signs them all out.
    pub(super) fn lasting_ids(&self) -> BTreeSet<&String> {
        let devices = self.devices.iter().filter(|(_, it)| !it.temporary);
        devices.map(|(id, _)| id).chain(self.passkeys.keys()).collect()
    }

    /// Brings a restored account up to date. `is_recorded` tells whether the channel has the sign-out of an id.
    pub(super) fn repeat_sign_outs(&mut self, is_recorded: impl Fn(&str) -> bool) {
        self.devices.retain(|id, it| !it.temporary && !is_recorded(id));
        self.passkeys.retain(|id, _| !is_recorded(id));
        self.requires_device |= is_recorded(LOST);
    }

    pub(super) fn add_passkey(&mut self, new: NewPasskey, now: i64) -> Answer<()> {
        let NewPasskey { token, name, credential, keys } = new;
        check_name(&name)?;
        if credential.len() + keys.len() > PASSKEY_BYTES {
            return Err(Refusal::Malformed("the passkey's data is too long"));
        }
        self.passkeys.remove(&token.hash);
        if self.passkeys.len() >= PASSKEYS_PER_ACCOUNT {
            return Err(Refusal::TooMany("the account has too many passkeys; remove one first"));
        }
        let passkey = Passkey { name, added: now, last_used: None, credential, keys };
        self.passkeys.insert(token.hash, passkey);
        Ok(())
    }

    pub(super) fn remove_passkey(&mut self, id: &str) {
        self.passkeys.remove(id);
    }

    pub(super) fn passkey_count(&self) -> usize {
        self.passkeys.len()
    }

    pub(super) fn encrypted_keys(&self, passkey: &Token) -> Answer<String> {
        self.passkeys.get(&passkey.hash).map(|it| it.keys.clone()).ok_or(Refusal::SignedOut)
    }

    /// What the account page shows. It has no secrets.
    pub(super) fn listing(&self, caller: &Token, now: i64) -> Value {
        let devices = self.devices.iter().filter(|(_, it)| it.is_active(now)).map(|(id, it)| {
            json!({
                "id": id, "name": it.name, "added": it.added, "lastUsed": it.last_used,
                "temporary": it.temporary, "current": *id == caller.hash,
            })
        });
        let passkeys = self.passkeys.iter().map(|(id, it)| {
            json!({
                "id": id, "name": it.name, "added": it.added, "lastUsed": it.last_used,
                "credential": it.credential,
            })
        });
        json!({"devices": Vec::from_iter(devices), "passkeys": Vec::from_iter(passkeys)})
    }

    fn verify(&mut self, proof: &Proof, now: i64) -> Answer<()> {
        match proof {
            Proof::Recovery(token) => (self.register_recovery(token) == token.hash)
                .then_some(())
                .ok_or(Refusal::SignedOut),
            Proof::Passkey(token) => {
                self.passkeys.get_mut(&token.hash).ok_or(Refusal::SignedOut)?.last_used = Some(now);
                Ok(())
            }
        }
    }
}

impl Device {
    fn is_active(&self, now: i64) -> bool {
        !self.temporary || now.abs_diff(self.last_used) < TEMPORARY_DEVICE_SECONDS
    }
}

fn check_name(name: &str) -> Answer<()> {
    let fits = (1..=DEVICE_NAME_CHARACTERS).contains(&name.chars().count());
    (fits && !name.chars().any(char::is_control))
        .then_some(())
        .ok_or(Refusal::Malformed("a device's name is one line of 1 to 80 characters"))
}
