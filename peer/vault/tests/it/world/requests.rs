//! The requests that a person signs.

use carecord_health::keys;
use carecord_proto::carecord::vault::{
    DeleteWrapsHeader, PutWrapsHeader, Receipt, ReleaseWrapHeader, SignedReceipt, SignedRequest,
    Wrap,
};
use prost::Message;

use super::{Added, CHANNEL, Person, VAULT, nonce, now, random};

impl Person {
    pub(crate) fn sign(&self, header: &impl Message) -> SignedRequest {
        let request = header.encode_to_vec();
        let signature = self.signer.sign(&request).unwrap().into();
        SignedRequest { request: request.into(), signature }
    }

    /// The receipt as if this person had given it.
    pub(crate) fn signs_receipt(&self, signed: &SignedReceipt) -> SignedReceipt {
        let mut receipt = Receipt::decode(signed.receipt.clone()).unwrap();
        receipt.identity = self.signer.serialized();
        let SignedRequest { request: receipt, signature } = self.sign(&receipt);
        SignedReceipt { receipt, signature }
    }

    /// A signed request to store wraps, `seconds` from now.
    pub(crate) fn wraps(&self, record: &Added, wraps: Vec<Wrap>, seconds: i64) -> SignedRequest {
        self.sign(&PutWrapsHeader {
            channel_id: CHANNEL.to_owned(),
            identity: self.signer.serialized(),
            record_id: record.id.clone(),
            wraps,
            timestamp: now() + seconds,
            vault: VAULT.to_owned(),
            nonce: nonce(),
            nanos: 0,
            call: "PutWraps".to_owned(),
            referral_id: String::new(),
        })
    }

    /// A signed request to delete the wraps to one key or to all.
    pub(crate) fn deletion(&self, record: &Added, kid: &str) -> SignedRequest {
        self.sign(&DeleteWrapsHeader {
            channel_id: CHANNEL.to_owned(),
            identity: self.signer.serialized(),
            record_id: record.id.clone(),
            recipient_kid: kid.to_owned(),
            timestamp: now(),
            data_key_id: String::new(),
            vault: VAULT.to_owned(),
            nonce: nonce(),
            nanos: 0,
            call: "DeleteWraps".to_owned(),
        })
    }

    pub(crate) fn release(&self, record: &Added, tx_id: &str) -> SignedRequest {
        self.sign(&ReleaseWrapHeader {
            channel_id: CHANNEL.to_owned(),
            identity: self.signer.serialized(),
            record_id: record.id.clone(),
            recipient_kid: self.kid.clone(),
            transaction_id: tx_id.to_owned(),
            timestamp: now(),
            vault: VAULT.to_owned(),
            nonce: nonce(),
            nanos: 0,
            call: "ReleaseWrap".to_owned(),
        })
    }

    /// A wrap of the record's key to this person's registered key; random bytes, as the vault cannot tell.
    pub(crate) fn wrap_of(&self, record: &Added) -> Wrap {
        Wrap {
            data_key_id: record.data_key.clone(),
            recipient_kid: self.kid.clone(),
            recipient_id: self.id.clone(),
            suite: keys::SUITE_X25519_AES256GCM,
            enc: random::<32>().to_vec().into(),
            ciphertext: random::<48>().to_vec().into(),
            share: 0,
        }
    }
}
