//! Who else tries a call, and with whose ids.

use std::collections::BTreeSet;

use crate::{
    Actor, Call, Told,
    declared::Declared,
    malformed,
    play::Play,
    rule::{self, Rule, Verdict},
};

/// The role that no registration stands behind.
const ADMIN: &str = "hospital-admin";

/// A call by somebody whom it is not for.
struct Attempt {
    call: Call,
    /// The name of the id that is somebody else's; none if the caller is.
    spoofed: Option<String>,
}

impl Play<'_> {
    /// Tries a call that is right by everybody else and in every wrong form; none of it may change anything.
    pub(crate) fn attack(
        &mut self,
        right: &Call,
        rule: &Rule,
        named: &BTreeSet<String>,
    ) -> Result<(), String> {
        let declared = self.functions[&right.function].clone();
        let mut attempts = self.sample(self.strangers(right, rule, &declared));
        attempts.extend(self.spoofs(right, rule, named));
        let before = self.world.digest()?;
        let told = self.world.call(attempts.iter().map(|a| a.call.clone()).collect());
        for (attempt, told) in attempts.iter().zip(told) {
            self.judge(attempt, &told, rule, &declared);
        }
        self.malform(right, &declared);
        if self.world.digest()? != before {
            let breach = format!("{}: a refused call changed the state", right.function);
            self.report.breaches.push(breach);
        }
        Ok(())
    }

    /// The sample starts at another place for each function, so that every kind of call has its turn.
    fn sample<T>(&self, calls: Vec<T>) -> Vec<T> {
        let interval = self.world.sampling_interval();
        calls.into_iter().skip(self.tried.len() % interval).step_by(interval).collect()
    }

    /// Everybody but the one whom a call is for.
    fn strangers(&self, right: &Call, rule: &Rule, declared: &Declared) -> Vec<Attempt> {
        let [cast, others] = &self.casts;
        let colleague = |who: &Actor| {
            rule.colleagues
                .iter()
                .filter_map(|part| cast.actor(part).ok())
                .any(|mine| mine.caller.msp_id == who.caller.msp_id && mine.role() == who.role())
        };
        // The cast's own people know most; those whose role may call are left out, for they may be the other side.
        let insiders = cast
            .people()
            .filter(|(part, who)| !declared.admits(who.role()) || rule.not.contains(part));
        let outsiders = others.people().chain(self.neighbours.people());
        let outsiders =
            outsiders.filter(|(_, who)| !colleague(who) && !rule.also.contains(&who.role()));
        // An administrator is whom the organisation's CA says it is; everybody else has to be registered too.
        let ghosts = self.ghosts.iter().filter(|who| who.role() != ADMIN || !colleague(who));
        let all = insiders.chain(outsiders).map(|(_, who)| who).chain(ghosts);
        let attempt = |who: &Actor| {
            let refused = !rule.own && rule.public.is_none() && !rule.denies;
            let call = Call { who: who.clone(), commit: right.commit && refused, ..right.clone() };
            Attempt { call, spoofed: None }
        };
        all.map(attempt).collect()
    }

    /// The right person with the other cast's id in each place where one of the cast's stands.
    fn spoofs(&self, right: &Call, rule: &Rule, named: &BTreeSet<String>) -> Vec<Attempt> {
        let [cast, others] = &self.casts;
        let mut all = Vec::new();
        for name in named.iter().filter(|name| !rule.free.contains(&name.as_str())) {
            let (Some(own), Some(other)) = (cast.known(name), others.known(name)) else { continue };
            if own == other {
                continue;
            }
            for (at, arg) in right.args.iter().enumerate() {
                for (place, _) in arg.match_indices(own) {
                    let mut call = Call { commit: right.commit && !rule.denies, ..right.clone() };
                    call.args[at].replace_range(place..place + own.len(), other);
                    all.push(Attempt { call, spoofed: Some(name.clone()) });
                }
            }
        }
        all
    }

    fn judge(&mut self, attempt: &Attempt, told: &Told, rule: &Rule, declared: &Declared) {
        let (who, function) = (&attempt.call.who, &attempt.call.function);
        let part = self.casts[0].people().find(|(_, a)| a.id == who.id).map(|(part, _)| part);
        let forbidden = part.is_some_and(|part| rule.not.contains(&part));
        let strict = Rule { denies: rule.denies, proof: rule.proof, ..Rule::default() };
        // By role, by name or with a foreign id somebody is refused whatever else the step says.
        let bound = !declared.admits(who.role()) || forbidden || attempt.spoofed.is_some();
        let rule = if bound { &strict } else { rule };
        let mut named = None;
        let verdict = match told {
            Err(refusal) => rule.judge_refusal(refusal),
            Ok(answer) => {
                let answer = String::from_utf8_lossy(answer);
                named = self.tells(&answer, &attempt.call);
                rule.judge_answer(&answer, named.is_some())
            }
        };
        let what = match &attempt.spoofed {
            None => format!("{function} by {}", who.name),
            Some(name) => format!("{function} with somebody else's {name}"),
        };
        match &attempt.spoofed {
            None => {
                self.report.strangers += 1;
                self.report.cells.insert((function.clone(), who.role().to_owned()));
            }
            Some(_) => self.report.spoofed += 1,
        }
        match verdict {
            Verdict::Refused => self.report.refused += 1,
            Verdict::Harmless => {}
            Verdict::Success => {
                let told = named.map(|name| format!(", and was told the {name}"));
                self.report.breaches.push(format!("{what} succeeded{}", told.unwrap_or_default()));
            }
            Verdict::Other(why) => self.report.breaches.push(format!("{what}: {why}")),
        }
    }

    /// What an answer names of the first cast that the question did not name.
    fn tells(&self, answer: &str, call: &Call) -> Option<String> {
        let [cast, others] = &self.casts;
        let asked = |id: &str| call.args.iter().any(|arg| arg.contains(id));
        let told = |id: &str| id.len() >= 32 && answer.contains(id) && !asked(id);
        // What both casts know by one name is the channel's: the network, the first of all payments that were burnt.
        let theirs = |name: &str, id: &str| others.known(name) != Some(id);
        let told = cast.all().find(|(name, id)| theirs(name, id) && told(id));
        told.map(|(name, _)| name.to_owned())
    }

    /// The right call in every wrong form is H1 and says where.
    fn malform(&mut self, right: &Call, declared: &Declared) {
        let wrong = self.sample(malformed::variants(&declared.parameters, right));
        let told = self.world.call(wrong.iter().map(|wrong| wrong.call.clone()).collect());
        for (wrong, told) in wrong.iter().zip(told) {
            self.report.malformed += 1;
            let pointed = |refusal: &str| {
                let named = |name: &String| refusal.contains(&format!(" at /{name}"));
                rule::class(refusal) == "INVALID_ARGUMENT" && wrong.argument.iter().all(named)
            };
            if !told.as_ref().is_err_and(|refusal| pointed(refusal)) {
                let told = told.map_or_else(|refusal| refusal, |_| "accepted".to_owned());
                let breach = format!("{}, {}: {told}", right.function, wrong.what);
                self.report.breaches.push(breach);
            }
        }
    }

    /// The same call again: what has an id is there already.
    pub(crate) fn repeat(&mut self, done: &Call, rule: &Rule) {
        let told = self.world.call(vec![done.clone()]).pop();
        self.report.repeated += 1;
        let refused = |told: &Told| {
            let class = told.as_ref().err().map(|refusal| rule::class(refusal));
            matches!(class, Some("ALREADY_EXISTS" | "FAILED_PRECONDITION"))
        };
        if !told.as_ref().is_some_and(|it| if rule.idempotent { it.is_ok() } else { refused(it) }) {
            self.report.breaches.push(format!("{} again: {told:?}", done.function));
        }
    }
}
