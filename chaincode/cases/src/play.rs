//! One step after the other, each tried by everybody else first.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use serde_json::Value;

use crate::{
    Actor, Call, Report, Wanted, World,
    cast::{self, Cast, ROLES},
    declared::{self, Declared},
    rule::Rule,
};

/// A journey under way.
pub(crate) struct Play<'w> {
    pub(crate) world: &'w mut dyn World,
    pub(crate) functions: BTreeMap<String, Declared>,
    /// The two casts; what is tried is tried against the first.
    pub(crate) casts: [Cast; 2],
    /// People of the same organisations as the first cast's, registered.
    pub(crate) neighbours: Cast,
    /// Certificates of each role and of none, which nobody registered.
    pub(crate) ghosts: Vec<Actor>,
    pub(crate) report: Report,
    /// Where the patients are; none if all are on the main channel.
    pub(crate) homes: Option<crate::Homes>,
    pub(crate) tried: BTreeSet<String>,
}

/// The answers that both casts got.
pub(crate) type Answers = [Value; 2];

/// Transient fields of a call.
pub(crate) type Fields = Vec<(&'static str, Vec<u8>)>;

/// A step that is being described.
pub(crate) struct Step<'p, 'w> {
    play: &'p mut Play<'w>,
    by: &'static str,
    rule: Rule,
    transient: fn(&mut Cast) -> Fields,
}

/// JSON values as a chaincode takes them: text as it is, everything else as JSON.
pub(crate) fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Arguments of a call.
macro_rules! args {
    ($($arg:expr),* $(,)?) => { vec![$(serde_json::json!($arg)),*] };
}
pub(crate) use args;

// === impl Play ===

impl<'w> Play<'w> {
    /// Everybody has a certificate, nobody is registered.
    pub(crate) fn begin(world: &'w mut dyn World) -> Result<Self, String> {
        let parts = [cast::wanted("first", 0), cast::wanted("second", 1), cast::wanted("next", 0)];
        let ghosts: Vec<Wanted> = ROLES
            .iter()
            .copied()
            .map(Some)
            .chain([None])
            .map(|role| Wanted {
                name: format!("ghost-{}", role.unwrap_or("none")),
                org: cast::ORGS[0][0].to_owned(),
                role: role.map(str::to_owned),
            })
            .collect();
        let all: Vec<Wanted> = parts.iter().flatten().chain(&ghosts).cloned().collect();
        let mut hands = world.people(&all)?.into_iter();
        let mut cast = |side, of: &[Wanted]| {
            let hands = hands.by_ref().take(of.len()).collect();
            Cast::new(side, of, hands)
        };
        let casts = [cast(0, &parts[0])?, cast(1, &parts[1])?];
        let neighbours = cast(0, &parts[2])?;
        let ghosts = ghosts.iter().zip(hands).map(|(wanted, hand)| Actor::new(&wanted.name, hand));
        let ghosts = ghosts.collect::<Result<_, _>>()?;
        let functions = declared::all();
        let report = Report { functions: functions.len(), ..Report::default() };
        Ok(Self {
            world,
            functions,
            casts,
            neighbours,
            ghosts,
            report,
            homes: None,
            tried: BTreeSet::new(),
        })
    }

    /// Begins a step that this part of each cast does.
    pub(crate) fn by<'p>(&'p mut self, part: &'static str) -> Step<'p, 'w> {
        Step { play: self, by: part, rule: Rule::default(), transient: |_| Fields::new() }
    }

    /// Remembers a part of what both casts were answered.
    pub(crate) fn note(
        &mut self,
        name: &str,
        answers: &Answers,
        pointer: &str,
    ) -> Result<(), String> {
        for (cast, answer) in self.casts.iter_mut().zip(answers) {
            let found = answer.pointer(pointer);
            let found = found.ok_or_else(|| format!("{name}: nothing at {pointer} of {answer}"))?;
            cast.keep(name, &text(found));
        }
        Ok(())
    }

    /// Lets time pass.
    pub(crate) fn pass(&mut self, seconds: i64) -> Result<(), String> {
        self.world.pass(seconds)
    }

    /// Makes one call that has to succeed, without trying it by others.
    pub(crate) fn plain(
        &mut self,
        who: &Actor,
        function: &str,
        args: Vec<Value>,
    ) -> Result<(), String> {
        let call = Call {
            who: who.clone(),
            function: function.to_owned(),
            args: args.iter().map(text).collect(),
            transient: BTreeMap::new(),
            commit: true,
        };
        let told = self.world.call(vec![call]).pop().unwrap_or_else(|| Err("no answer".to_owned()));
        told.map(drop).map_err(|error| format!("{function} by {}: {error}", who.name))
    }

    /// What came of it all.
    pub(crate) fn end(mut self) -> Report {
        let missing = self.functions.keys().filter(|name| !self.tried.contains(*name));
        self.report.missing = missing.cloned().collect();
        self.report
    }
}

// === impl Step ===

impl Step<'_, '_> {
    /// Colleagues of the one who calls may do it too.
    pub(crate) fn org(mut self) -> Self {
        self.rule.colleagues.push(self.by);
        self
    }

    /// Colleagues of these parts may do it too.
    pub(crate) fn colleagues(mut self, parts: &[&'static str]) -> Self {
        self.rule.colleagues.extend(parts);
        self
    }

    /// It is about whoever calls.
    pub(crate) fn own(mut self) -> Self {
        self.rule.own = true;
        self
    }

    /// Anybody of the right role may do it, for this reason.
    pub(crate) fn public(mut self, why: &'static str) -> Self {
        self.rule.public = Some(why);
        self
    }

    /// Anybody of these roles may do it who was given the ids.
    pub(crate) fn also(mut self, roles: &[&'static str]) -> Self {
        self.rule.also.extend(roles);
        self
    }

    /// These ids may be anybody's.
    pub(crate) fn free(mut self, names: &[&'static str]) -> Self {
        self.rule.free.extend(names);
        self
    }

    /// These people of the cast may not, although their role may.
    pub(crate) fn not(mut self, parts: &[&'static str]) -> Self {
        self.rule.not.extend(parts);
        self
    }

    /// A signature tells the wrong ones apart.
    pub(crate) fn proof(mut self) -> Self {
        self.rule.proof = true;
        self
    }

    /// A refusal is an answer that says `deny`.
    pub(crate) fn denies(mut self) -> Self {
        self.rule.denies = true;
        self
    }

    /// The whole channel has one of it: only the first cast does it.
    pub(crate) fn once(mut self) -> Self {
        self.rule.once = true;
        self
    }

    /// Repeating the call with the same new ids succeeds.
    pub(crate) fn idempotent(mut self) -> Self {
        self.rule.idempotent = true;
        self
    }

    /// Only the casts whose hospital has a home channel take the step.
    pub(crate) fn only_at_home(self) -> Self {
        if self.play.homes == Some(crate::Homes::Mixed) { self.once() } else { self }
    }

    /// Transient fields, made after the arguments.
    pub(crate) fn with(mut self, fields: fn(&mut Cast) -> Fields) -> Self {
        self.transient = fields;
        self
    }

    /// Tries the call by everybody else, if the function is new to the journey, and then makes it for both casts.
    pub(crate) fn call(
        self,
        function: &str,
        args: impl Fn(&mut Cast) -> Vec<Value>,
    ) -> Result<Answers, String> {
        let Self { play, by, rule, transient } = self;
        let declared = play.functions.get(function);
        let commit = declared.ok_or_else(|| format!("{function} is not in the metadata"))?.submit;
        let now = play.world.now();
        let mut calls = Vec::new();
        let mut named = Vec::new();
        for cast in &mut play.casts {
            cast.now = now;
            let args = args(cast).iter().map(text).collect();
            let fields = transient(cast).into_iter();
            let transient = fields.map(|(name, b)| (name.to_owned(), Bytes::from(b))).collect();
            let (who, function) = (cast.actor(by)?.clone(), function.to_owned());
            calls.push(Call { who, function, args, transient, commit });
            named.push(cast.take_named());
        }
        let new = play.tried.insert(function.to_owned());
        if new {
            play.report.cells.insert((function.to_owned(), calls[0].who.role().to_owned()));
            play.report.public.extend(rule.public.map(|why| (function.to_owned(), why)));
            play.attack(&calls[0], &rule, &named[0].0)?;
        }
        calls.truncate(if rule.once { 1 } else { 2 });
        let told = play.world.call(calls.clone());
        let mut answers = Answers::default();
        for (answer, told) in answers.iter_mut().zip(told) {
            let told = told.map_err(|refusal| format!("{function} by {by}: {refusal}"))?;
            *answer = serde_json::from_slice(&told).unwrap_or_default();
        }
        if new && named[0].1 {
            play.repeat(&calls[0], &rule);
        }
        Ok(answers)
    }
}
