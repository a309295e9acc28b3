//! What needs the administrators of two organisations.
//!
//! The first call records what is moved; the same call by an administrator of another organisation carries it out. Two
//! different organisations are never both the beneficiary's, so one of them always is not.

use carecord_chaincode::{Context, ContractError, codes, json_object};
use sha2::{Digest, Sha256};

use crate::{
    error,
    ids::{Commitment, Id, MspId},
    person, policy, store,
};

/// How long a motion waits for its second organisation: 7 days.
pub const MOTION_SECONDS_MAX: i64 = 7 * 24 * 3600;
/// Organisations that must agree.
const APPROVALS: usize = 2;

json_object! {
    /// How far a motion has come.
    pub struct Motion {
        /// Its id.
        pub id: Id,
        /// SHA-256 of what is moved.
        pub content: Commitment,
        /// The organisations whose administrators agreed.
        pub approvals: Vec<MspId>,
        /// When the first one did, seconds since 1970.
        pub moved: i64,
        /// Whether it was carried out.
        pub done: bool,
    }
}

// === impl Motion ===

impl Motion {
    /// Puts a key under the first agreeing organisation and one other.
    pub(crate) fn protect(
        &self,
        context: &mut Context<'_>,
        key: String,
    ) -> Result<(), ContractError> {
        policy::protect(context, &self.approvals[0], &[key])
    }
}

/// Records the calling administrator's agreement; the motion is done with the second organisation's.
pub(crate) fn agree<T: serde::Serialize>(
    context: &mut Context<'_>,
    id: &Id,
    content: &T,
) -> Result<Motion, ContractError> {
    let org = person::admin_org(context)?.msp;
    let content = digest(content)?;
    let key = store::build("motion", &[id.as_str()]);
    let mut motion = match context.get::<Motion>(&key)? {
        Some(motion) => motion,
        None => Motion {
            id: id.clone(),
            content: content.clone(),
            approvals: vec![],
            moved: context.now(),
            done: false,
        },
    };
    if motion.content != content {
        return Err(error::TAKEN.because("another motion has this id"));
    }
    let late = context.now() - motion.moved > MOTION_SECONDS_MAX;
    if motion.done || late || motion.approvals.contains(&org) {
        let reason = "the motion is done, too old, or has this organisation's agreement already";
        return Err(error::STATE.because(reason));
    }
    motion.approvals.push(org);
    motion.done = motion.approvals.len() >= APPROVALS;
    context.put(&key, &motion)?;
    motion.protect(context, key)?;
    Ok(motion)
}

fn digest(content: &impl serde::Serialize) -> Result<Commitment, ContractError> {
    let json = serde_json::to_vec(content).map_err(|e| codes::FAILED.because(e.to_string()))?;
    Ok(Commitment::new(hex::encode(Sha256::digest(json))).expect("32 bytes are 64 hex digits"))
}
