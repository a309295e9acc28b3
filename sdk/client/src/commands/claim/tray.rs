//! Selects the claims of a FHIR file that a command is for, and reports why each other one is skipped.

use std::path::Path;

use carecord_health::ids::Id;
use carecord_sdk::Effect;
use carecord_sdk::fhir::claim::{Filed, Intent, Refusal, Whose, filed, select_insurer};
use carecord_sdk::fhir::folder::LeftOut;
use carecord_sdk::fhir::read::Document;
use clap::Args;
use serde_json::{Value, json};

use super::report::{first_failure, plain};
use crate::claims::{Failed, named_patient};
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};

#[derive(Debug, Default, Args)]
pub(super) struct Selection {
    /// Selects the patient in a file with several patients' claims: a reference such as `Patient/17`, or an identifier.
    #[arg(long, value_name = "REFERENCE")]
    only: Option<String>,
    /// Selects the insurer in a file with claims for several, by its name or reference in that file. Repeatable.
    #[arg(long, value_name = "NAME")]
    insurer: Vec<String>,
}

/// What is not taken of a file.
pub(super) struct Tray<'a> {
    me: &'a Acting,
    path: &'a Path,
    left_out: Vec<LeftOut>,
    refused: Vec<Failed>,
    /// The numbers of voids whose claims have not arrived.
    awaiting: Vec<String>,
    /// The first that is no failure beside others that are taken.
    passed: Option<Failure>,
    /// Shown if any claim is taken.
    warning: Option<&'static str>,
}

// === impl Tray ===

impl<'a> Tray<'a> {
    pub(super) fn new(me: &'a Acting, path: &'a Path) -> Self {
        Self {
            me,
            path,
            left_out: Vec::new(),
            refused: Vec::new(),
            awaiting: Vec::new(),
            passed: None,
            warning: None,
        }
    }

    /// The member's claims that are for `wanted`.
    pub(super) fn sort<'d>(
        &mut self,
        document: &'d Document,
        patient: &Id,
        selection: &Selection,
        wanted: Intent,
    ) -> Outcome<Vec<Filed<'d>>> {
        if let Some(part) = document.part() {
            self.leave(None, format!("the other pages; this is {part}"));
        }
        let mut theirs = Vec::new();
        for claim in filed(document) {
            let is_meant = |whose: &Whose| {
                selection.only.as_ref().is_none_or(|only| whose.names().any(|name| name == only))
            };
            match claim.whose().cloned() {
                Ok(whose) if is_meant(&whose) => theirs.push((claim, whose)),
                Ok(_) => self.pass(&claim, "its patient is not the one that --only names"),
                Err(refusal) => self.unread(&claim, &refusal),
            }
        }
        self.warning = self.check_patient(&theirs, patient)?;
        let theirs = theirs.into_iter().map(|(claim, _)| claim);
        let theirs = theirs.filter(|claim| self.is_for(claim, wanted)).collect();
        self.for_insurer(theirs, &selection.insurer)
    }

    fn for_insurer<'d>(
        &mut self,
        claims: Vec<Filed<'d>>,
        names: &[String],
    ) -> Outcome<Vec<Filed<'d>>> {
        let selected = select_insurer(&claims, names).map_err(|several| {
            Failure::new(Code::Argument, plain(&several.to_string()))
                .at(self.path.display())
                .hint("name this plan's insurer with --insurer")
        })?;
        let mut theirs = Vec::new();
        for (claim, is_selected) in claims.into_iter().zip(selected) {
            match is_selected {
                true => theirs.push(claim),
                false => self.pass(&claim, "its insurer is not the one that --insurer names"),
            }
        }
        Ok(theirs)
    }

    /// A claim that cannot be read.
    pub(super) fn unread(&mut self, claim: &Filed<'_>, Refusal { line, field, why }: &Refusal) {
        let failure = Failure::new(Code::Argument, format!("{field} {why}"))
            .hint("fix the file and submit it again. Claims that were already submitted are kept and count once");
        let failure = self.named(claim, *line, failure);
        self.refused.push(Failed { item: claim.name(), failure });
    }

    /// A claim that was read, and is refused.
    pub(super) fn untaken(&mut self, claim: &Filed<'_>, failure: Failure) {
        let failure = self.named(claim, claim.line(), failure);
        self.refused.push(Failed { item: claim.name(), failure });
    }

    /// A claim with which there is nothing to do.
    pub(super) fn pass(&mut self, claim: &Filed<'_>, why: &str) {
        let failure = Failure::new(Code::Argument, why).hint("nothing in this file was sent");
        let failure = self.named(claim, claim.line(), failure);
        self.passed.get_or_insert(failure);
    }

    /// A void that the ledger has stored for a claim that it does not know.
    pub(super) fn awaiting(&mut self, claim: &Filed<'_>, number: String) {
        let failure = Failure::new(
            Code::Argument,
            "it cancels a claim that the ledger does not have",
        )
        .hint(
            "check the claim number. The void is stored, and that claim will be void if it arrives",
        );
        self.passed = Some(self.named(claim, claim.line(), failure).after(Effect::Partial));
        self.awaiting.push(number);
    }

    /// Adds what is left out to a JSON result.
    pub(super) fn beside(&self, mut result: Value) -> Value {
        result["leftOut"] = json!(self.left_out);
        if !self.refused.is_empty() {
            result["failed"] = json!(self.refused);
        }
        if !self.awaiting.is_empty() {
            result["awaiting"] = json!(self.awaiting);
        }
        result
    }

    /// Says what is left out, and fails if a claim was refused or none is taken.
    pub(super) fn close(self, taken: usize) -> Outcome<()> {
        if let Some(warning) = self.warning.filter(|_| taken > 0) {
            self.me.note(warning);
        }
        let nothing = Failure::new(Code::Argument, "there is no claim in this file")
            .at(self.path.display())
            .hint("give a FHIR R4 file with Claim resources");
        let failure = first_failure(&self.refused, taken)
            .or_else(|| (taken == 0).then(|| self.passed.unwrap_or(nothing)));
        if failure.is_none() || self.left_out.len() > 1 {
            self.left_out.iter().for_each(|one| self.me.note(&format!("left out: {one}")));
        }
        failure.map_or(Ok(()), Err)
    }

    fn is_for(&mut self, claim: &Filed<'_>, wanted: Intent) -> bool {
        match claim.intent() {
            Ok(purpose) if purpose == wanted => return true,
            Ok(Intent::Payment) => {
                self.pass(claim, "its use is claim: `carecord claim submit` takes it")
            }
            Ok(Intent::Authorisation) => {
                self.pass(claim, "its use is preauthorization: `carecord claim ask` takes it");
            }
            Ok(Intent::Skip(why)) => self.pass(claim, why),
            Err(refusal) => self.unread(claim, &refusal),
        }
        false
    }

    /// Refuses the file if its claims are of several patients, or of one whom the network knows as somebody else.
    fn check_patient(
        &self,
        claims: &[(Filed<'_>, Whose)],
        patient: &Id,
    ) -> Outcome<Option<&'static str>> {
        let Some((first, whose)) = claims.first() else { return Ok(None) };
        let refused = |cause: String| Failure::new(Code::Argument, cause).at(self.path.display());
        let at = |claim: &Filed<'_>| format!("{} in line {}", claim.name(), claim.line());
        if let Some((other, _)) = claims.iter().find(|(_, other)| !other.is(whose)) {
            let (first, other) = (at(first), at(other));
            return Err(refused(format!(
                "Claim.patient: {first} and {other} are of different patients"
            ))
            .hint("submit the file once for each patient, with --patient NAME --only Patient/ID"));
        }
        let checked = named_patient::check(self.me, whose, patient);
        checked.map_err(|it| it.at(format!("{}: {}", self.path.display(), at(first))))
    }

    fn named(&mut self, claim: &Filed<'_>, line: usize, failure: Failure) -> Failure {
        let name = plain(&claim.name());
        self.leave(Some(line), format!("{name}: {} ({})", failure.cause(), failure.code()));
        // An outage keeps its own place, which is the node that is down.
        if failure.is_of_network() || (failure.has_place() && !failure.is_refusal()) {
            return failure;
        }
        failure.at(format!("{}, line {line}: {name}", self.path.display()))
    }

    fn leave(&mut self, line: Option<usize>, reason: String) {
        self.left_out.push(LeftOut { file: self.path.display().to_string(), line, reason });
    }
}
