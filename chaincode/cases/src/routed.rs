//! A world with home channels. It sends each call where a client would, so a stranger's call reaches the victim's channel.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::{
    home,
    homes::{List, MAIN_ONLY, Probe, Target},
};
use serde_json::Value;

use crate::{Actor, Call, Hand, Told, Wanted, World, signing::CHANNEL};

const DIFFER: &str = "one channel answers a list that another refuses";
const REGISTER: &str = "homes:RegisterPatient";

pub(crate) struct Routed<'w> {
    world: &'w mut dyn World,
    /// Each home channel, with an administrator of its hospital.
    homes: BTreeMap<String, Actor>,
    /// The home channels of patients, by id.
    patients: BTreeMap<String, String>,
    /// The objects that the current calls name, with their home channels.
    objects: BTreeMap<String, Option<String>>,
    /// The functions that have succeeded on a home channel.
    pub(crate) at_home: BTreeSet<String>,
}

/// A channel, and the function that is called there.
type Leg = (String, String);

impl<'w> Routed<'w> {
    pub(crate) fn new(world: &'w mut dyn World) -> Self {
        let (homes, patients, objects, at_home) = Default::default();
        Self { world, homes, patients, objects, at_home }
    }

    /// What a client sends for one call, in order.
    fn legs(&mut self, call: &Call) -> Vec<Leg> {
        let home = match Target::of(&call.function, &call.args) {
            Target::List(list) => return self.list_legs(call, &list),
            Target::Own => self.patients.get(&call.who.id).cloned(),
            Target::Patient(id) => self.patients.get(id.as_str()).cloned(),
            Target::Object(kind, id) => self.home_with(kind, &id),
            Target::Main | Target::Any => self.chosen_home(call),
        };
        let Some(home) = home else { return vec![on_main(&call.function)] };
        let (function, times_on_main) = match call.function.as_str() {
            "identity:RegisterPatient" => (REGISTER, 1),
            it @ ("research:Accept" | "research:Decline" | "research:Withdraw") => (it, 1),
            it @ "identity:ConfirmRecovery" => (it, 2),
            it => (it, 0),
        };
        let later = vec![on_main(function); if call.commit { times_on_main } else { 0 }];
        [vec![(home, function.to_owned())], later].concat()
    }

    /// The home channel of a call whose client chooses it.
    fn chosen_home(&self, call: &Call) -> Option<String> {
        match call.function.as_str() {
            "identity:RegisterPatient"
            | "passport:Lapsed"
            | "appointments:PublishSlots"
            | "appointments:OfferSlots"
            | "appointments:Request"
            | "appointments:FreezeBatch"
            | "appointments:Stats" => Some(home::name(CHANNEL, &call.who.caller.msp_id))
                .filter(|it| self.homes.contains_key(it)),
            it if crate::journey::moves::AT_DESTINATION.contains(&it) => {
                self.homes.keys().next().cloned()
            }
            "identity:ConfirmRecovery" | "identity:Confirmations" => {
                let named = call.args.first()?;
                self.patients
                    .iter()
                    .find(|(id, _)| named.contains(*id))
                    .map(|(_, home)| home.clone())
            }
            _ => None,
        }
    }

    fn list_legs(&mut self, call: &Call, list: &List) -> Vec<Leg> {
        if let Some(home) = list.object.as_ref().and_then(|(kind, id)| self.home_with(kind, id)) {
            return vec![(home, call.function.clone())];
        }
        let is_own = list.is_own && call.who.role() == "patient";
        let homes =
            self.homes.keys().filter(|it| !is_own || self.patients.get(&call.who.id) == Some(*it));
        let homes = homes.map(|home| (home.clone(), call.function.clone()));
        std::iter::once(on_main(&call.function)).chain(homes).collect()
    }

    fn home_with(&mut self, kind: &str, id: &str) -> Option<String> {
        let has = |(channel, admin): &(&String, &Actor)| {
            let Probe { prefix, digest, expected } = Probe::new(channel, id);
            let (who, function, args) =
                ((*admin).clone(), "homes:Find".to_owned(), vec![kind.to_owned(), prefix, digest]);
            let find = Call { who, function, args, transient: BTreeMap::new(), commit: false };
            self.world.call_on(channel, vec![find]) == [Ok(format!("\"{expected}\"").into())]
        };
        let search = || self.homes.iter().find(has).map(|(channel, _)| channel.clone());
        self.objects.entry(id.to_owned()).or_insert_with(search).clone()
    }

    fn send(&mut self, channel: &str, calls: &[Call]) -> Vec<Told> {
        let told = self.world.call_on(channel, calls.to_vec());
        for (call, _) in
            calls.iter().zip(&told).filter(|(_, told)| told.is_ok() && channel != CHANNEL)
        {
            self.at_home.insert(call.function.clone());
            if call.commit && call.function == REGISTER {
                self.patients.insert(call.args[0].clone(), channel.to_owned());
            }
        }
        told
    }
}

impl World for Routed<'_> {
    fn call(&mut self, calls: Vec<Call>) -> Vec<Told> {
        self.objects.clear();
        let legs = Vec::from_iter(calls.iter().map(|call| self.legs(call)));
        let mut told: Vec<Told> = vec![Ok(bytes::Bytes::new()); calls.len()];
        for round in 0..legs.iter().map(Vec::len).max().unwrap_or(0) {
            let mut batches = BTreeMap::<&str, (Vec<usize>, Vec<Call>)>::new();
            for (at, call) in
                calls.iter().enumerate().filter(|(at, it)| !it.commit || told[*at].is_ok())
            {
                let Some((channel, function)) = legs[at].get(round) else { continue };
                let call = Call { function: function.clone(), ..call.clone() };
                batches.entry(channel).or_default().extend([(at, call)]);
            }
            for (channel, (places, batch)) in batches {
                for (at, answer) in places.into_iter().zip(self.send(channel, &batch)) {
                    told[at] = match (told[at].clone(), answer) {
                        (Ok(earlier), Ok(later)) => Ok(joined(&earlier, later)),
                        (Ok(part), Err(_)) | (Err(_), Ok(part))
                            if !calls[at].commit && has_items(&part) =>
                        {
                            Err(DIFFER.to_owned())
                        }
                        (Err(refusal), _) | (_, Err(refusal)) => Err(refusal),
                    };
                }
            }
        }
        told
    }

    fn open_home(&mut self, holders: &[Actor; 3]) -> Result<(), String> {
        self.homes.insert(home::name(CHANNEL, &holders[0].caller.msp_id), holders[0].clone());
        self.world.open_home(holders)
    }

    fn people(&mut self, wanted: &[Wanted]) -> Result<Vec<Hand>, String> {
        self.world.people(wanted)
    }

    fn now(&self) -> i64 {
        self.world.now()
    }

    fn pass(&mut self, seconds: i64) -> Result<(), String> {
        self.world.pass(seconds)
    }

    fn digest(&mut self) -> Result<String, String> {
        self.world.digest()
    }
}

fn on_main(function: &str) -> Leg {
    (CHANNEL.to_owned(), format!("{MAIN_ONLY}{function}"))
}

/// Two channels' parts of a list as one. Of any other answers, the later one counts.
fn joined(earlier: &[u8], later: bytes::Bytes) -> bytes::Bytes {
    let parse = |json: &[u8]| serde_json::from_slice::<Value>(json).unwrap_or_default();
    let (mut all, mut more) = (parse(earlier), parse(&later));
    let items = if more.is_array() { "" } else { "/items" };
    match (all.pointer_mut(items), more.pointer_mut(items)) {
        (Some(Value::Array(all)), Some(Value::Array(more))) => all.append(more),
        _ => return later,
    }
    all.to_string().into()
}

fn has_items(list: &[u8]) -> bool {
    let list: Value = serde_json::from_slice(list).unwrap_or_default();
    list.get("items").unwrap_or(&list).get(0).is_some()
}
