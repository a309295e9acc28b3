//! Generating keys and signing in a logged-in session.

use std::collections::BTreeMap;

use cryptoki::mechanism::Mechanism;
use cryptoki::object::{Attribute, AttributeType, ObjectClass, ObjectHandle};

use super::reason;
use super::uri::Object;

/// The object identifier of P-256, in DER.
const P256: [u8; 10] = [0x06, 0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07];
const POINT_BYTES: usize = 65;
const ID_BYTES: usize = 16;

pub(super) struct Session {
    inner: cryptoki::session::Session,
    private_keys: BTreeMap<Object, ObjectHandle>,
}

impl Session {
    pub(super) fn new(inner: cryptoki::session::Session) -> Self {
        Self { inner, private_keys: BTreeMap::new() }
    }

    pub(super) fn generate(&self, label: &str) -> Result<Object, String> {
        let mut id = vec![0; ID_BYTES];
        aws_lc_rs::rand::fill(&mut id).map_err(|_| "no random bytes for a key id".to_owned())?;
        let object = Object { label: Some(label.as_bytes().to_vec()), id: Some(id) };
        let public = [Attribute::Verify(true), Attribute::EcParams(P256.to_vec())];
        let private = [
            Attribute::Private(true),
            Attribute::Sensitive(true),
            Attribute::Extractable(false),
            Attribute::Sign(true),
            Attribute::Derive(false),
            Attribute::Decrypt(false),
            Attribute::Unwrap(false),
        ];
        let (public, private) = (template(&object, &public), template(&object, &private));
        self.inner
            .generate_key_pair(&Mechanism::EccKeyPairGen, &public, &private)
            .map_err(reason)?;
        Ok(object)
    }

    /// Fails unless both halves of the key pair are in the token.
    pub(super) fn public_point(&mut self, object: &Object) -> Result<Vec<u8>, String> {
        self.private_key(object)?;
        let public = self.find(object, ObjectClass::PUBLIC_KEY)?;
        let mut read =
            self.inner.get_attributes(public, &[AttributeType::EcPoint]).map_err(reason)?;
        let Some(Attribute::EcPoint(point)) = read.pop() else {
            return Err("the key is not an elliptic-curve key".into());
        };
        // The standard wraps the point in an OCTET STRING, which some tokens omit.
        Ok(point[point.len().saturating_sub(POINT_BYTES)..].to_vec())
    }

    pub(super) fn sign(&mut self, object: &Object, digest: &[u8]) -> Result<Vec<u8>, String> {
        let key = self.private_key(object)?;
        self.inner.sign(&Mechanism::Ecdsa, key, digest).map_err(reason)
    }

    fn private_key(&mut self, object: &Object) -> Result<ObjectHandle, String> {
        if let Some(known) = self.private_keys.get(object) {
            return Ok(*known);
        }
        let found = self.find(object, ObjectClass::PRIVATE_KEY)?;
        self.private_keys.insert(object.clone(), found);
        Ok(found)
    }

    fn find(&self, object: &Object, class: ObjectClass) -> Result<ObjectHandle, String> {
        let found = self.inner.find_objects(&template(object, &[Attribute::Class(class)]));
        match found.map_err(reason)?.as_slice() {
            [only] => Ok(*only),
            [] => Err(format!("it has no such key ({class})")),
            _ => Err("several keys match. Add `id` to the URI".into()),
        }
    }
}

/// The attributes of a persistent object with this label and id.
fn template(object: &Object, others: &[Attribute]) -> Vec<Attribute> {
    let mut all = vec![Attribute::Token(true)];
    all.extend(object.label.clone().map(Attribute::Label));
    all.extend(object.id.clone().map(Attribute::Id));
    all.extend_from_slice(others);
    all
}
