//! What people of a cast sign.

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_health::{
    channels::{ChannelId, State, final_statement, update_statement},
    ids::{Id, KeyHash, Kid, MspId},
    keys,
    token::{Amount, NewReceipt, network_name, receipt_statement},
};
use serde_json::{Value, json};

use crate::{
    Actor,
    cast::{Cast, random},
};

/// The channel on which the journey is played.
pub(crate) const CHANNEL: &str = "care";

/// The argument of `identity:RegisterKey` or `RotateKey`, and the key's id.
pub(crate) fn registration(who: &Actor, seq: u64, previous: Option<&str>) -> (Value, String) {
    signed(who, &Id::new(who.id.as_str()).expect("a person's id"), seq, previous)
}

/// The argument of `identity:RegisterCustodian` for an administrator's organisation.
pub(crate) fn custodian(admin: &Actor) -> Value {
    let org = MspId::new(admin.caller.msp_id.as_str()).expect("an organisation's id");
    signed(admin, &keys::custodian_id(&org), 1, None).0
}

pub(crate) fn signed(who: &Actor, id: &Id, seq: u64, previous: Option<&str>) -> (Value, String) {
    let (suite, key) = (keys::SUITE_X25519_AES256GCM, random::<32>());
    let kid = keys::kid(suite, &key);
    let before = previous.and_then(Kid::new);
    let statement = keys::statement(CHANNEL, id, &kid, suite, &key, seq, before.as_ref());
    let signature = STANDARD.encode(who.hand.sign(&statement));
    let new = json!({"kid": kid, "suite": suite, "key": STANDARD.encode(key), "seq": seq,
                     "previous": previous, "signature": signature});
    (new, kid.to_string())
}

impl Cast {
    /// Signs as one of the cast, in base64.
    pub(crate) fn sign(&self, part: &str, message: &[u8]) -> String {
        self.actor(part).map_or_else(|_| String::new(), |a| STANDARD.encode(a.hand.sign(message)))
    }

    /// The argument of `identity:ReplaceKey`, by which `part` hands its account on to the key of `successor`.
    pub(crate) fn replacement(&self, part: &str, successor: &str) -> Value {
        let (Ok(old), Ok(new)) = (self.actor(part), self.actor(successor)) else {
            return Value::Null;
        };
        let id = Id::new(old.id.as_str()).expect("a person's id");
        let hash = KeyHash::new(new.caller.key_hash.as_str()).expect("a key's hash");
        let previous = self.known(&format!("{part} key"));
        let (registration, _) = signed(new, &id, if previous.is_some() { 2 } else { 1 }, previous);
        json!({"oldKey": STANDARD.encode(&old.caller.public_key),
               "newKey": STANDARD.encode(&new.caller.public_key), "registration": registration,
               "signature": self.sign(part, &keys::replacement_statement(CHANNEL, &id, &hash))})
    }

    /// The argument of `homes:RegisterPatients`.
    pub(crate) fn new_patients(&mut self) -> Value {
        let id = Id::new(self.new_id("newcomer's id")).expect("a person's id");
        let Ok(newcomer) = self.actor("newcomer") else { return Value::Null };
        let (registration, _) = signed(newcomer, &id, 1, None);
        let public_key = STANDARD.encode(&newcomer.caller.public_key);
        json!([{"id": id, "publicKey": public_key, "registration": registration}])
    }

    fn network(&self) -> String {
        let id = self.known("network").and_then(Id::new);
        id.map_or_else(String::new, |id| network_name(CHANNEL, &id))
    }

    /// A state of a payment channel, signed by patient and practitioner; as the final one if `last`.
    pub(crate) fn state(
        &mut self,
        channel: &str,
        (funding, seq): (u64, u64),
        (payer, payee): (u128, u128),
        last: bool,
    ) -> Value {
        let id = ChannelId::new(self.id(channel));
        let state = State {
            funding,
            seq,
            bal_payer: Amount(payer),
            bal_payee: Amount(payee),
            meter_seconds: 0,
            invoice: None,
        };
        let statement = if last { final_statement } else { update_statement };
        let message = id.map_or_else(Vec::new, |id| statement(&self.network(), &id, &state));
        json!({"state": state, "payerSignature": self.sign("patient", &message),
               "payeeSignature": self.sign("practitioner", &message)})
    }

    /// A receipt of money outside the ledger, signed by payer and payee.
    pub(crate) fn receipt(&mut self, name: &str, payer: &str, payee: &str, amount: u64) -> Value {
        let mut receipt = json!({"id": self.new_id(name), "payer": self.id(payer),
            "payee": self.id(payee), "currency": "USD", "amount": amount.to_string(),
            "reference": self.commitment(), "paid": self.now - 60, "payerSignature": "",
            "payeeSignature": ""});
        if let Ok(parsed) = serde_json::from_value::<NewReceipt>(receipt.clone()) {
            let message = receipt_statement(&self.network(), &parsed);
            receipt["payerSignature"] = json!(self.sign(payer, &message));
            receipt["payeeSignature"] = json!(self.sign(payee, &message));
        }
        receipt
    }
}
