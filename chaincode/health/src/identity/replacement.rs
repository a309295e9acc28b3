//! Replaces a certificate key that somebody has copied, while its owner still has it (decision 108).
//!
//! It takes the old key and the person's organisation together. So neither a thief nor an administrator can take an account alone.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    audit::{self, Step},
    common_events::REWRAP_NEEDED,
    error,
    identity::key,
    ids::Id,
    keys::{self, KeyRegistration},
    person, state_keys,
    vocabulary::Role,
};

json_object! {
    /// A person's next certificate key and next encryption key.
    pub struct KeyReplacement {
        /// The SubjectPublicKeyInfo of the present certificate key, DER, base64.
        pub old_key: String,
        /// The same of the next one.
        pub new_key: String,
        /// The present key's signature over [`keys::replacement_statement`], base64.
        pub signature: String,
        /// The next encryption key, signed with the next certificate key.
        pub registration: KeyRegistration,
    }
}

/// `ReplaceKey(subjectId, replacement)`. The former encryption key stays usable, so that its owner can wrap their records anew.
pub(crate) fn replace(
    context: &mut Context<'_>,
    id: Id,
    replacement: KeyReplacement,
) -> Result<(), ContractError> {
    let org = person::admin_org(context)?;
    let subject = person::stored(context, &id)?;
    let mut subject = subject.ok_or_else(|| error::ABSENT.because("no such person"))?;
    if subject.msp != org.msp {
        return Err(error::FOREIGN.because("the person belongs to another organisation"));
    }
    let unproven = || error::PROOF.because("the person's present key has not signed this");
    let old_key = keys::decode(&replacement.old_key).ok_or_else(unproven)?;
    let new_key = keys::decode(&replacement.new_key).ok_or_else(unproven)?;
    let signature = keys::decode(&replacement.signature).ok_or_else(unproven)?;
    let new_hash = key::hash_of(&new_key);
    let statement = keys::replacement_statement(context.channel_id(), &id, &new_hash);
    if key::hash_of(&old_key) != subject.key_hash
        || keys::verify_signature(&old_key, &statement, &signature).is_err()
    {
        return Err(unproven());
    }
    let reference = state_keys::identity::key_ref(&new_hash);
    if context.bytes(&reference)?.is_some()
        || context.bytes(&state_keys::identity::promised(&new_hash))?.is_some()
    {
        return Err(error::TAKEN.because("the key belongs to a registered person"));
    }
    context.put(&reference, &id)?;
    if subject.role == Role::Patient {
        audit::step(context, Step::ReplaceKey, &id, &id)?;
    }
    let current = subject.encryption_key.as_ref();
    let next = key::signed_by(context, &id, current, replacement.registration, &new_key)?;
    subject.key_hash = new_hash;
    key::put(context, subject, next, REWRAP_NEEDED)
}
