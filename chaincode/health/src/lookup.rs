//! What a client needs to know before its first call, in one answer (decision 117).

use carecord_chaincode::{Context, ContractError, json_object};

use crate::homes::attested::read_if_held;
use crate::homes::model::Home;
use crate::homes::{objects, registry};
use crate::ids::Id;
use crate::model::Subject;
use crate::moves::guard;
use crate::person;
use crate::vocabulary::Role;

json_object! {
    /// The answers of `identity:Me`, `homes:List` and `homes:ChannelOf`, and the place of a record.
    #[non_exhaustive]
    pub struct Lookup {
        /// The caller's registration.
        pub caller: Subject,
        /// The open home channels.
        pub homes: Vec<Home>,
        /// The channel that has the patient's care.
        pub channel: String,
        /// The channel that has the record. It is absent unless this peer's ledgers settle that, so the record may still exist.
        pub record_channel: Option<String>,
    }
}

/// `homes:Lookup(patientId, recordId)`.
pub(crate) fn look_up(
    context: &mut Context<'_>,
    patient: Id,
    record: Option<Id>,
) -> Result<Lookup, ContractError> {
    let caller = person::caller(context)?;
    let homes = registry::list(context)?;
    let channel = registry::channel_of(context, patient)?;
    let record_channel = match record {
        Some(record) => channel_with(context, &caller, &homes, &record)?,
        None => None,
    };
    Ok(Lookup { caller, homes, channel, record_channel })
}

/// Ids are unique only within a channel. So a record counts as found if it is on the calling patient's own channel, or if every
/// other channel is known to lack it (decision 71).
fn channel_with(
    context: &mut Context<'_>,
    caller: &Subject,
    homes: &[Home],
    record: &Id,
) -> Result<Option<String>, ContractError> {
    let mut found = Vec::new();
    if objects::is_here(context, "record", record.as_str())? {
        found.push(context.channel_id().to_owned());
    }
    let mut is_complete = true;
    for home in homes {
        match is_at(context, home, record) {
            Some(true) => found.push(home.channel.clone()),
            Some(false) => {}
            None => is_complete = false,
        }
    }
    let own = registry::channel_of(context, caller.id.clone())?;
    if caller.role == Role::Patient && found.contains(&own) {
        return Ok(Some(own));
    }
    Ok(found.pop().filter(|_| is_complete && found.is_empty()))
}

/// Whether a home channel has a record. `None` if this peer cannot tell. A former witness's copy is out of date.
fn is_at(main: &mut Context<'_>, home: &Home, record: &Id) -> Option<bool> {
    if !main.stub().endorser().is_some_and(|org| home.is_held_by(org)) {
        return None;
    }
    let look = |there: &mut Context<'_>| {
        guard::guarded(there.stub(), false, |stub| {
            objects::is_here(&mut Context::new(stub), "record", record.as_str())
        })
    };
    read_if_held(main, &home.channel, look).ok()?
}
