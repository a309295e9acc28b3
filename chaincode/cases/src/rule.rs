//! Whom a function is for, beside the one who calls it in the journey.

/// What a step says about everybody else.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rule {
    /// Parts whose colleagues, of the same role and organisation, may do it too.
    pub(crate) colleagues: Vec<&'static str>,
    /// It is about whoever calls: others may call it, and get nothing of the cast's.
    pub(crate) own: bool,
    /// Anybody whose role the metadata names may do it, for this reason.
    pub(crate) public: Option<&'static str>,
    /// Roles of which anybody may do it who was given the ids.
    pub(crate) also: Vec<&'static str>,
    /// Ids that may be anybody's.
    pub(crate) free: Vec<&'static str>,
    /// People of the cast who may not, although their role may.
    pub(crate) not: Vec<&'static str>,
    /// A signature or proof is what tells the wrong ones apart.
    pub(crate) proof: bool,
    /// A refusal is an answer that says `deny`, since the attempt itself goes on the ledger.
    pub(crate) denies: bool,
    /// The whole channel has one of it: only the first cast does it.
    pub(crate) once: bool,
    /// Repeating the call with the same new ids succeeds.
    pub(crate) idempotent: bool,
}

/// Why a call counts as refused, or does not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// H2, H3, or what the rule allows in their place.
    Refused,
    /// It was for the caller too, and told nothing of somebody else.
    Harmless,
    /// It succeeded and should not have.
    Success,
    /// It was refused for a reason that shows that something else was wrong, or tells too much.
    Other(String),
}

/// The class of a refusal as its text has it.
pub(crate) fn class(refusal: &str) -> &str {
    let after = refusal.find("CR-CC-").map_or("", |at| &refusal[at..]);
    after.split([' ', ':']).nth(1).unwrap_or_default()
}

// === impl Rule ===

impl Rule {
    /// Judges a refusal of somebody who must not succeed.
    pub(crate) fn judge_refusal(&self, refusal: &str) -> Verdict {
        match class(refusal) {
            "PERMISSION_DENIED" | "NOT_FOUND" => Verdict::Refused,
            "PROOF_INVALID" if self.proof => Verdict::Refused,
            // What is the caller's own may be in another state than the cast's.
            "FAILED_PRECONDITION" | "RESOURCE_EXHAUSTED" | "ALREADY_EXISTS" | "PROOF_INVALID"
                if self.own || self.public.is_some() =>
            {
                Verdict::Harmless
            }
            _ => Verdict::Other(refusal.to_owned()),
        }
    }

    /// Judges an answer that somebody else got than the one it is for.
    pub(crate) fn judge_answer(&self, answer: &str, tells: bool) -> Verdict {
        if self.denies && answer.contains(r#""decision":"deny""#) {
            return Verdict::Refused;
        }
        match (self.public, self.own) {
            (Some(_), _) => Verdict::Harmless,
            (None, true) if !tells => Verdict::Harmless,
            _ => Verdict::Success,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_class_of_a_refusal_is_found_wherever_it_stands() {
        for text in [
            "CR-CC-030 NOT_FOUND: no such record (hint: x)",
            "chaincode response 500, CR-CC-030 NOT_FOUND at /x: no such record",
        ] {
            assert_eq!(class(text), "NOT_FOUND");
        }
        assert_eq!(class("connection refused"), "");
    }

    #[test]
    fn a_malformed_argument_is_no_refusal_of_a_person() {
        let rule = Rule { own: true, public: Some("x"), proof: true, ..Rule::default() };
        let refusal = "CR-CC-003 INVALID_ARGUMENT at /x: y";
        assert!(matches!(rule.judge_refusal(refusal), Verdict::Other(_)));
    }
}
