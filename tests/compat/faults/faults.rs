//! The faults: an expression of the health contracts, and what a mistake could have put in its place.

/// One fault.
pub struct Fault {
    /// What it is, in a few words.
    pub name: &'static str,
    /// The source, under `chaincode/health/src`.
    pub file: &'static str,
    /// The function.
    pub function: &'static str,
    /// An expression in it, word for word.
    pub right: &'static str,
    /// What takes its place.
    pub wrong: &'static str,
    /// Who must notice: parts of the names of tests in `chaincode/health/tests/it`, or nobody but Cedar.
    pub tests: &'static [&'static str],
}

/// Puts the switch where the right expression stands first in its function.
pub fn plant(text: &str, number: usize, fault: &Fault) -> String {
    let Fault { file, function, right, wrong, .. } = fault;
    let begin = text.find(&format!("fn {function}("));
    let begin = begin.unwrap_or_else(|| panic!("{file} has no function {function} any more"));
    let line = text[..begin].rfind('\n').map_or(0, |at| at + 1);
    let indent = &text[line..line + text[line..].len() - text[line..].trim_start().len()];
    let end = text[begin..].find(&format!("\n{indent}}}\n")).map_or(text.len(), |at| begin + at);
    let at = text[begin..end].find(right).map(|at| begin + at);
    let at = at.unwrap_or_else(|| panic!("{function} of {file} does not say `{right}` any more"));
    let (before, after) = (&text[..at], &text[at + right.len()..]);
    format!("{before}(if crate::switch::is_on({number}) {{ {wrong} }} else {{ {right} }}){after}")
}

/// A clause of the consent decision, removed or turned.
const fn clause(function: &'static str, right: &'static str, wrong: &'static str) -> Fault {
    Fault { name: right, file: "consent/decision.rs", function, right, wrong, tests: &[] }
}

/// Every fault; its place in the list is its number.
pub const ALL: &[Fault] = &[
    clause("decide", "reader.id == **owner", "false"),
    clause("decide", "!purposes_of(reader.role).contains(&question.purpose)", "false"),
    clause("decide", "question.record.withdrawn", "false"),
    clause("decide", "g.patient == **owner", "true"),
    clause("decide", "g.effect == effect", "true"),
    clause("decide", "covers(g, question)", "true"),
    clause("decide", "!denying.is_empty()", "false"),
    clause(
        "decide",
        "deny(Reason::Default, vec![])",
        "verdict(Decision::Permit, Reason::Default, (0, 0), vec![])",
    ),
    clause("purposes_of", "&[Purpose::Payment]", "Purpose::ALL"),
    clause("covers", "grant.effect == Effect::Deny", "true"),
    clause("covers", "grant.effect == Effect::Deny", "false"),
    clause("covers", "grant.revoked.is_none()", "true"),
    clause("covers", "grant.from <= question.now", "true"),
    clause("covers", "grant.from <= question.now", "grant.from < question.now"),
    clause("covers", "question.now < grant.until", "true"),
    clause("covers", "question.now < grant.until", "question.now <= grant.until"),
    clause("covers", "is_grantee(&grant.grantee, question.reader)", "true"),
    clause(
        "covers",
        "(grant.verbs.contains(&question.verb) || (any && grant.verbs.is_empty()))",
        "true",
    ),
    clause("covers", "grant.verbs.contains(&question.verb)", "false"),
    clause("covers", "(any && grant.verbs.is_empty())", "false"),
    clause(
        "covers",
        "(grant.purposes.contains(&question.purpose) || (any && grant.purposes.is_empty()))",
        "true",
    ),
    clause("covers", "grant.purposes.contains(&question.purpose)", "false"),
    clause("covers", "(any && grant.purposes.is_empty())", "false"),
    clause("covers", "in_scope(&grant.scope, question.record)", "true"),
    clause("covers", "(any || grant.scope.names_records() || is_needed(question))", "true"),
    clause("covers", "grant.scope.names_records()", "false"),
    clause("covers", "is_needed(question)", "false"),
    clause("is_needed", "question.record.tags.contains(&record_tag(&question.reader.msp))", "true"),
    clause("covers", "!is_fellow_patient(&grant.grantee, question.reader)", "true"),
    clause("is_grantee", "*subject == reader.id", "true"),
    clause("is_grantee", "*subject == reader.id", "false"),
    clause("is_grantee", "*org == reader.msp", "true"),
    clause("is_grantee", "*org == reader.msp", "false"),
    clause("is_grantee", "*role == reader.role && *org == reader.msp", "*org == reader.msp"),
    clause("is_grantee", "*role == reader.role && *org == reader.msp", "*role == reader.role"),
    clause("is_grantee", "*role == reader.role && *org == reader.msp", "false"),
    clause("is_grantee", "reader.groups.contains(group)", "true"),
    clause("is_grantee", "reader.groups.contains(group)", "false"),
    clause("in_scope", "(scope.records.is_empty() || scope.records.contains(&record.id))", "true"),
    clause("in_scope", "scope.records.is_empty()", "false"),
    clause("in_scope", "!scope.except_records.contains(&record.id)", "true"),
    clause("in_scope", "(scope.tags.is_empty() || tagged(&scope.tags))", "true"),
    clause("in_scope", "scope.tags.is_empty()", "false"),
    clause("in_scope", "!tagged(&scope.except_tags)", "true"),
    clause("in_scope", "scope.created_from.is_none_or(|from| from <= record.created)", "true"),
    clause("in_scope", "scope.created_until.is_none_or(|until| record.created < until)", "true"),
    Fault {
        name: "no sequence check in channels",
        file: "channels/dispute.rs",
        function: "shows",
        right: "state.seq > closing.state.seq",
        wrong: "true",
        tests: &["disputes::"],
    },
    Fault {
        name: "no funding number",
        file: "channels/machine.rs",
        function: "check_state",
        right: "state.funding != self.funding",
        wrong: "false",
        tests: &["channels::a_top_up_begins"],
    },
    Fault {
        name: "late challenge accepted",
        file: "channels/dispute.rs",
        function: "disputed",
        right: "now >= closing.dispute_until && blocks()? >= self.window_blocks",
        wrong: "false",
        tests: &["disputes::"],
    },
    Fault {
        name: "double payment",
        file: "channels/machine.rs",
        function: "settle",
        right: "self.status = status",
        wrong: "()",
        tests: &["channels::"],
    },
    Fault {
        name: "index not mirrored",
        file: "consent/functions.rs",
        function: "write",
        right: "context.put_bytes(&keys::granted(&tag, &patient.id, &grant.id), store::MARK)?",
        wrong: "()",
        tests: &["mirror::the_indexes"],
    },
    Fault {
        name: "claim paid twice",
        file: "claims/remit.rs",
        function: "payable",
        right: "claim.remitted == claim.outcome",
        wrong: "false",
        tests: &["payments::many_claims"],
    },
    Fault {
        name: "a payment before an appeal forgotten",
        file: "claims/remit.rs",
        function: "unpaid",
        right: "outcome.totals.insurer.checked_sub(before)",
        wrong: "Some(outcome.totals.insurer.saturating_sub(before))",
        tests: &["payments::a_claim_that_is_decided_for_less"],
    },
    Fault {
        name: "instalment paid twice",
        file: "claims/payplan/collecting.rs",
        function: "settle",
        right: "instalment.paid = Some(paid)",
        wrong: "()",
        tests: &["payments::instalments::each_instalment"],
    },
    Fault {
        name: "reward paid twice",
        file: "research/parties.rs",
        function: "accept",
        right: "party.status = PartyStatus::Accepted",
        wrong: "()",
        tests: &["research::joining_is_consent"],
    },
    Fault {
        name: "half rounded up",
        file: "claims/rounding.rs",
        function: "scale",
        right: "whole % 2 == 1",
        wrong: "true",
        tests: &["adjudication::"],
    },
    Fault {
        name: "consent not asked",
        file: "claims/payment_consent.rs",
        function: "may_read",
        right: "decide(&question, &given).decision == Decision::Permit",
        wrong: "true",
        tests: &["claims::without_the_patients_consent"],
    },
    Fault {
        name: "chart open for payment",
        file: "claimed_records.rs",
        function: "mark",
        right: "self.0.get(&record.id)",
        wrong: "self.0.values().next()",
        tests: &["purposes::a_claim_opens"],
    },
    Fault {
        name: "used-up deductible forgotten",
        file: "claims/adjudication.rs",
        function: "covered",
        right: "terms.deductible.saturating_sub(paid.deductible)",
        wrong: "terms.deductible",
        tests: &["adjudication::"],
    },
    Fault {
        name: "appeal counted twice",
        file: "claims/decide.rs",
        function: "before",
        right: "take_back(&now, &earlier)",
        wrong: "Ok::<_, Overflow>(now.clone())",
        tests: &["claims::an_appeal"],
    },
    Fault {
        name: "late instalment taken as in time",
        file: "claims/payplan/collecting.rs",
        function: "settle",
        right: "is_late(instalment, plan.terms.grace_days, paid)",
        wrong: "false",
        tests: &["payments::instalments::a_payment_is_late"],
    },
    Fault {
        name: "service claimed twice",
        file: "claims/submit.rs",
        function: "unclaimed",
        right: "other != *claim",
        wrong: "false",
        tests: &["claims::a_service_is_claimed_once"],
    },
    Fault {
        name: "out-of-pocket maximum not kept",
        file: "claims/adjudication.rs",
        function: "cap",
        right: "excess == 0",
        wrong: "true",
        tests: &["adjudication::"],
    },
    Fault {
        name: "grant left after withdrawal",
        file: "research/parties.rs",
        function: "withdraw",
        right: "consent::end(context, &patient, grant)?",
        wrong: "()",
        tests: &["research::a_withdrawal_ends"],
    },
    Fault {
        name: "small count told",
        file: "research/data.rs",
        function: "answer",
        right: "count != 0 && count < u64::from(study.smallest)",
        wrong: "false",
        tests: &["research::counts_below"],
    },
];
