//! Replacing a witness of a home channel (decision 74).

use carecord_chaincode::{Context, ContractError, codes};

use super::{
    model::{FormerWitness, Home, WitnessReplacement, table},
    notices, registry,
};
use crate::{
    committed::{Committed, read},
    error,
    ids::{Id, MspId},
    keys::{self, EncryptionKey},
    model::{Record, Version},
    person, state_keys,
};

/// `ReplaceWitness(hospital, old, new)`: idempotent. The hospital withdraws a proposal by naming the same organisation twice.
///
/// The witness that stays must agree too. Otherwise a hospital could give a second key share to an organisation of its choice.
pub(crate) fn replace(
    context: &mut Context<'_>,
    hospital: MspId,
    old: MspId,
    new: MspId,
) -> Result<Home, ContractError> {
    let (caller, mut home) = (person::admin_org(context)?.msp, registry::get(context, &hospital)?);
    let is_leaving = caller == old && old != hospital;
    if is_leaving || !(caller == new || home.is_held_by(caller.as_str())) {
        return Err(registry::not_proposed());
    }
    if home.former.iter().any(|it| it.org == old && it.successor == new) {
        return Ok(home);
    }
    let mut replacement = match home.replacement.take() {
        Some(it) if it.old == old && it.new == new => it,
        _ if caller == hospital && old == new => {
            return context.put(&Home::key(&home.channel), &home).map(|()| home);
        }
        _ if caller == hospital => propose(&home, old, new)?,
        _ => return Err(registry::not_proposed()),
    };
    registry::check_member(context, &replacement.new)?;
    replacement.pending.retain(|it| *it != caller);
    if replacement.pending.is_empty() {
        notices::clear(context, &home.channel, &replacement.old)?;
        home.exchange(replacement.old, replacement.new);
    } else {
        home.replacement = Some(replacement);
    }
    context.put(&Home::key(&home.channel), &home)?;
    Ok(home)
}

fn propose(home: &Home, old: MspId, new: MspId) -> Result<WitnessReplacement, ContractError> {
    if !home.witnesses.contains(&old) {
        return Err(codes::VALUE.because("this organisation is not a witness").at("/old"));
    }
    if home.is_held_by(new.as_str()) {
        return Err(codes::VALUE.because("this organisation already holds the channel").at("/new"));
    }
    if home.former.iter().any(|it| it.org == new && it.successor != old) {
        let reason =
            "a former witness can only replace its successor, or it would know two key shares";
        return Err(codes::VALUE.because(reason).at("/new"));
    }
    if home.joining.as_ref().is_some_and(|it| *it != old) {
        return Err(error::STATE.because("the other witness has not recovered its key shares yet"));
    }
    let pending = home.witnesses.iter().filter(|it| **it != old).chain([&new]).cloned().collect();
    Ok(WitnessReplacement { old, new, pending })
}

/// `FinishReplacement(hospital, missing)`: idempotent.
pub(crate) fn finish(
    context: &mut Context<'_>,
    hospital: MspId,
    missing: u64,
) -> Result<Home, ContractError> {
    let (caller, mut home) = (person::admin_org(context)?.msp, registry::get(context, &hospital)?);
    if home.former.iter().all(|it| it.successor != caller) {
        return Err(registry::not_proposed());
    }
    home.joining.take_if(|it| *it == caller);
    for former in home.former.iter_mut().filter(|it| it.successor == caller) {
        former.released |= missing == 0;
    }
    context.put(&Home::key(&home.channel), &home)?;
    Ok(home)
}

impl Home {
    fn exchange(&mut self, old: MspId, new: MspId) {
        self.former.retain(|it| it.org != new);
        let successors = self.former.iter_mut().map(|it| &mut it.successor);
        for org in successors.chain(&mut self.witnesses).chain(&mut self.pending) {
            if *org == old {
                org.clone_from(&new);
            }
        }
        self.witnesses.sort();
        self.former.push(FormerWitness { org: old, successor: new.clone(), released: false });
        self.joining = Some(new);
    }

    /// The witness that holds a former witness's key shares now.
    pub fn successor_of(&self, former: &MspId) -> Option<&MspId> {
        self.former.iter().find(|it| it.org == *former).map(|it| &it.successor)
    }

    /// A stored value of this channel. In a record, each former witness among the key-share holders becomes its successor.
    pub fn with_current_keepers<T: AsRef<[u8]> + From<Vec<u8>>>(&self, key: &str, value: T) -> T {
        if self.former.is_empty() || table(key) != "record" {
            return value;
        }
        let Ok(mut record) = serde_json::from_slice::<Record>(value.as_ref()) else { return value };
        for keeper in &mut record.keepers {
            if let Some(successor) = self.successor_of(keeper) {
                keeper.clone_from(successor);
            }
        }
        serde_json::to_vec(&record).map_or(value, T::from)
    }

    /// A home channel's entry in committed state.
    pub fn read(state: &dyn Committed, channel: &str) -> Option<Self> {
        read(state, &Self::key(channel)).ok()
    }
}

/// [`Home::with_current_keepers`] for a vault, which reads the channel's entry from `main` only for a record.
pub fn current_keepers(main: &dyn Committed, channel: &str, key: &str, value: Vec<u8>) -> Vec<u8> {
    match (table(key) == "record").then(|| Home::read(main, channel)).flatten() {
        Some(home) => home.with_current_keepers(key, value),
        None => value,
    }
}

/// The committed versions of a record, oldest first.
pub fn versions(state: &dyn Committed, record: &Id) -> Vec<Version> {
    (1..u64::MAX)
        .map_while(|it| read(state, &state_keys::records::version(record, it)).ok())
        .collect()
}

/// The registered public key of an organisation's vault.
pub fn vault_key(state: &dyn Committed, org: &MspId) -> Option<Vec<u8>> {
    let key: EncryptionKey = read(state, &state_keys::identity::custodian(org)).ok()?;
    keys::decode(&key.registration.key)
}

/// How many keys an organisation's vault has registered.
pub fn vault_key_number(state: &dyn Committed, org: &MspId) -> Option<u64> {
    let key: EncryptionKey = read(state, &state_keys::identity::custodian(org)).ok()?;
    Some(key.registration.seq)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_organisation_ever_gets_a_second_share_number() {
        let org = |name: &str| MspId::new(name).unwrap();
        let may = |home: &Home, old, new| propose(home, org(old), org(new)).is_ok();
        let mut home = Home::new("home".to_owned(), org("A"), vec![org("B"), org("C")]);
        assert!(!may(&home, "A", "D") && !may(&home, "C", "B") && !may(&home, "C", "A"));
        home.exchange(org("C"), org("D"));
        assert!(!may(&home, "B", "E"), "D has no shares yet");
        assert!(may(&home, "D", "E"));
        home.exchange(org("D"), org("E"));
        home.joining = None;
        assert!(home.former.iter().all(|it| it.successor == org("E")));
        assert!(!may(&home, "B", "C") && !may(&home, "B", "D") && may(&home, "E", "C"));
    }
}
