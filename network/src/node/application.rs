//! The health application's answers to the peer's questions (decision 80).

use std::cell::RefCell;

use carecord_chaincode::Caller;
use carecord_health::audience::{self, Holder};
use carecord_health::{
    NAME, audit::Entry, circle, home, homes::Home, ids::KeyHash, model::Subject,
};
use carecord_peer::{Application, Channel, ChannelKind, Holders, Registration};
use carecord_proto::{rwset::TxRwSet, transaction::Opened};

use crate::host::own_ledger::{READER, stored};

pub(super) struct Health;

impl Application for Health {
    fn owns_chaincode(&self, name: &str) -> bool {
        name == NAME
    }

    fn kind<'a>(&self, channel: &'a str) -> ChannelKind<'a> {
        match home::parent(channel) {
            Some(main) => ChannelKind::Home(main),
            None => circle::parent(channel).map_or(ChannelKind::Main, ChannelKind::Circle),
        }
    }

    fn home_name(&self, main: &str, msp_id: &str) -> String {
        home::name(main, msp_id)
    }

    fn holders(&self, main: &Channel, home: &str) -> Option<Holders> {
        let home = Home::read(&|key: &str| stored(main, key), home)?;
        Some(Holders {
            owner: home.hospital.as_str().to_owned(),
            witnesses: home.witnesses.iter().map(|it| it.as_str().to_owned()).collect(),
            joining: home.joining.map(|it| it.as_str().to_owned()),
        })
    }

    fn is_checked_by_holders(&self, function: &[u8]) -> bool {
        // The first three look for a fact that no later block undoes. An outdated closure needs two holders that both lag, and is
        // corrected by publishing again. `AcceptLink` only guards against a mistake. `Lookup` gives a hint that the channel checks.
        [
            "moves:Finish",
            "identity:ConfirmRecovery",
            "identity:ApplyReview",
            "office:PublishClosure",
            "telemetry:AcceptLink",
            "homes:Lookup",
        ]
        .iter()
        .any(|name| function.ends_with(name.as_bytes()))
    }

    fn registration(
        &self,
        caller: &Caller,
        channel: &Channel,
        main: Option<&Channel>,
    ) -> Option<Registration> {
        let mut found = holder(channel, caller)?;
        if let Some(main) = main {
            found = in_circle(&found, holder(main, caller)?);
        }
        match found {
            Holder::Unregistered => Some(Registration::Unregistered),
            Holder::Person(person) => {
                let status =
                    if person.active { Registration::Active } else { Registration::Suspended };
                Some(status(Box::new(move |opened, event| is_party(&person, opened, event))))
            }
            Holder::Outdated => None,
        }
    }

    fn attestable(&self, transaction: &Opened, shown: &[u8]) -> Option<Vec<u8>> {
        let shown: Entry = serde_json::from_slice(shown).ok()?;
        // The key is made of the entry's transaction id, which must be a real one first.
        let key = (shown.tx == transaction.envelope.channel_header.tx_id).then(|| shown.key())?;
        let set = TxRwSet::from_bytes(&transaction.action.results).ok()?;
        let health = set.namespaces.into_iter().filter(|it| it.namespace == NAME);
        let write = health.flat_map(|it| it.kv.writes).find(|write| write.key == key)?;
        audience::attestable(&shown, &write.value)
    }
}

fn is_party(person: &Subject, opened: &Opened, event: &str) -> bool {
    let Ok(set) = TxRwSet::from_bytes(&opened.action.results) else { return false };
    let health = set.namespaces.iter().filter(|it| it.namespace == NAME);
    let writes = health.flat_map(|namespace| &namespace.kv.writes);
    let written = Vec::from_iter(writes.flat_map(|it| [it.key.as_bytes(), &it.value[..]]));
    audience::is_party(person, &opened.envelope.channel_header.channel_id, event, &written)
}

/// The main channel decides, but a suspension that an older version made inside a bilateral channel still holds there.
fn in_circle(here: &Holder, mut main: Holder) -> Holder {
    if let (Holder::Person(here), Holder::Person(main)) = (here, &mut main) {
        main.active &= here.active;
    }
    main
}

/// `None` if the state cannot be read.
fn holder(channel: &Channel, caller: &Caller) -> Option<Holder> {
    let key = KeyHash::new(caller.key_hash.clone())?;
    let simulator = RefCell::new(channel.ledger().simulator(READER).ok()?);
    // A value that cannot be read must not look like one that is absent: an empty one matches no person.
    let state = |key: &str| match simulator.borrow_mut().get(NAME, key) {
        Ok(value) => value.map(|value| value.to_vec()),
        Err(_) => Some(Vec::new()),
    };
    Some(audience::holder(&state, &key, caller.role()?, &caller.msp_id))
}
