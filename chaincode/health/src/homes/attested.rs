//! Brings one fact of a home channel to the main channel, most of whose endorsers cannot read it (decision 72).
//!
//! A first transaction creates a key that only the hospital and a witness together can change. A second one writes nothing but
//! that key, so it needs no other endorser, and each of the two checks the fact on its own copy of the home channel.
//!
//! | key | value |
//! |---|---|
//! | `attested` hash of the holders and the fact | whether the holders have attested it |

use carecord_chaincode::{Context, ContractError, Stub, StubError, codes::STALE};
use sha2::{Digest, Sha256};

use super::Home;
use crate::{error, policy, store, token::signed::framed};

/// A fact that stays true once it is true, and that can be used only once.
pub(crate) struct Fact<'a> {
    home: &'a Home,
    key: String,
}

impl<'a> Fact<'a> {
    pub(crate) fn new(home: &'a Home, fields: &[&str]) -> Self {
        let mut all = Vec::from_iter(home.holders().map(|it| it.as_str().as_bytes()));
        all.extend(fields.iter().map(|it| it.as_bytes()));
        Self { home, key: store::build("attested", &[&hex::encode(Sha256::digest(framed(&all)))]) }
    }

    pub(crate) fn is_attested(&self, context: &mut Context<'_>) -> Result<bool, ContractError> {
        Ok(context.get(&self.key)? == Some(true))
    }

    /// Takes the next of the two steps, and returns whether it was the last. `check` runs on the home channel.
    pub(crate) fn advance(
        &self,
        context: &mut Context<'_>,
        check: impl Fn(&mut Context<'_>) -> Result<(), ContractError>,
    ) -> Result<bool, ContractError> {
        let is_prepared = context.bytes(&self.key)?.is_some();
        context.put(&self.key, &is_prepared)?;
        if is_prepared {
            context.on_channel(&self.home.channel, check)?;
        } else {
            read_if_held(context, &self.home.channel, check)?;
            let holders = policy::home_and_one_other(&self.home.hospital, &self.home.witnesses);
            let holders =
                holders.ok_or_else(|| error::STATE.because("the home channel has no witness"))?;
            context.protect(&self.key, holders)?;
        }
        Ok(is_prepared)
    }
}

/// On the main channel: what `read` finds on a home channel, if this peer may read it. Use it only to refuse a call.
pub(crate) fn read_if_held<T>(
    main: &mut Context<'_>,
    channel: &str,
    read: impl Fn(&mut Context<'_>) -> Result<T, ContractError>,
) -> Result<Option<T>, ContractError> {
    let mut answer = None;
    let mut once = |stub: &mut dyn Stub| answer = Some(read(&mut Context::new(stub)));
    match main.stub().read_channel(channel, &mut once) {
        Ok(()) | Err(StubError::Unavailable(_)) => answer.transpose(),
        Err(error) => Err(STALE.because(error.to_string())),
    }
}
