//! The functions of the contract `claims`.

use carecord_chaincode::codes;

use super::Audit::{Logged, Query, Unlogged};
use super::Reason::GivesNoAccess;
use super::declare;
use crate::claims::events::{CLAIM_CHANGED, CLAIM_PAYMENT, CLAIM_PLAN_CHANGED};
use crate::claims::{
    ADJUDICATE_TRANSIENT, adoption, authorisations, benefits, cards, carry, code_forms,
    cover_change, decide, deciding, decisions, desk, encounters, explanation, external, filing,
    holds, lifecycle, lists, members, migration, overpayments, payees, payment, payplan,
    plan_options, plan_rules, plans, queues, remit, remittances, replay, review, submit, transfers,
};
use crate::error::{
    ABSENT, FOREIGN, FUNDS, LIMIT, NOT_TRANSFERABLE, OPENING, ORG, PERSON, STATE, TAKEN,
};
use crate::homes::route::Route::Main;

declare! {
    contract claims: "insurance plans, claims, adjudication and payments";

    submit RegisterPlan(plan, options) => plans::register {
        description: "registers an insurance plan",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, LIMIT, OPENING, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
        transient: &["schedule", "rules", "prices"],
    }

    submit Enroll(enrolment) => plans::enroll {
        description: "enrols a patient as a member of a plan",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
    }

    evaluate CheckEligibility(enrolmentId) => plans::check_eligibility {
        description: "returns whether a member is covered today and the caller is in-network",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit PriorAuth(authorisation) => plans::prior_auth {
        description: "requests prior authorisation for a service",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN],
        events: [CLAIM_PLAN_CHANGED],
    }

    submit DecidePriorAuth(authorisationId, decision, until) => authorisations::decide {
        description: "denies a prior authorisation, or approves it until a day given in days since 1970",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
    }

    evaluate Authorisation(authorisationId) => plans::authorisation {
        description: "returns a prior-authorisation request and its decision to the provider and the insurer",
        roles: [Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate CheckClaim(claim) => submit::check {
        description: "returns whether Submit would accept a claim, before its record is stored",
        roles: [Practitioner],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE],
        transient: &["claim", "member"],
    }

    submit Submit(claim) => submit::submit {
        description: "submits a claim",
        roles: [Practitioner],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE],
        events: [CLAIM_CHANGED],
        transient: &["claim", "member"],
    }

    submit Adjudicate(claimId) => decide::adjudicate {
        description: "adjudicates a claim, deciding who pays what",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, STATE, OPENING, codes::VALUE],
        events: [CLAIM_CHANGED],
        transient: ADJUDICATE_TRANSIENT,
    }

    submit Appeal(appeal) => submit::appeal {
        description: "appeals against a decision, optionally with corrected lines",
        roles: [Patient, Practitioner],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE],
        events: [CLAIM_CHANGED],
        transient: &["claim", "before", "member"],
    }

    submit SignEncounter(encounterId, patientId, facts) => encounters::sign {
        description: "records the caller's signed statement of when they treated a patient",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN],
        events: [CLAIM_PLAN_CHANGED],
    }

    submit ConfirmEncounter(encounterId) => encounters::confirm {
        description: "confirms that an encounter took place as the practitioner signed it",
        roles: [Patient],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CLAIM_PLAN_CHANGED],
    }

    submit ReportOverlap(claimId, encounterId) => encounters::report_overlap {
        description: "flags a claim whose practitioner was in another encounter at the same time",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, OPENING, codes::VALUE],
        events: [CLAIM_CHANGED],
        transient: &["claim", "other"],
    }

    submit ClearFlags(claimId) => encounters::clear_flags {
        description: "releases a flagged claim for payment",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CLAIM_CHANGED],
    }

    submit Remit(remittance) => remit::remit {
        description: "pays a practitioner for claims",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, NOT_TRANSFERABLE, ABSENT, TAKEN, STATE, FUNDS, OPENING, codes::VALUE],
        events: [CLAIM_PAYMENT],
        transient: &["outcomes", "paid"],
    }

    submit CreatePlan(plan) => payplan::agreeing::create {
        description: "proposes a payment plan with instalments to a patient",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE],
        events: [CLAIM_PAYMENT],
        transient: &["outcomes"],
    }

    submit MarkLate(planId, number) => payplan::collecting::mark_late {
        description: "marks an instalment as late after its grace period",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
        events: [CLAIM_PAYMENT],
    }

    submit Default(planId) => payplan::collecting::default {
        description: "makes the whole remainder due after three late instalments",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CLAIM_PAYMENT],
    }

    submit AcceptPlan(planId) => payplan::agreeing::accept {
        description: "accepts a payment plan",
        roles: [Patient],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CLAIM_PAYMENT],
    }

    submit DeclinePlan(planId) => payplan::agreeing::decline {
        description: "declines a payment plan",
        roles: [Patient],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CLAIM_PAYMENT],
    }

    submit PayInstallment(payment) => payplan::collecting::pay_installment {
        description: "pays the next instalment",
        roles: [Patient],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, NOT_TRANSFERABLE, ABSENT, STATE, FUNDS, codes::VALUE],
        events: [CLAIM_PAYMENT],
    }

    submit RecordInstalment(payment) => payplan::collecting::record {
        description: "records that the caller's organisation has received an instalment by bank",
        roles: [Practitioner, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, FOREIGN, STATE, codes::VALUE],
        events: [CLAIM_PAYMENT],
    }

    submit RefundInstalments(planId, amount) => payplan::collecting::refund {
        description: "refunds overpaid instalments in CARE, or records their refund by bank",
        roles: [Practitioner, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, NOT_TRANSFERABLE, ABSENT, FOREIGN, FUNDS, codes::VALUE],
        events: [CLAIM_PAYMENT],
    }

    evaluate PaymentPlan(planId) => payplan::get {
        description: "returns a payment plan to its patient, hospital or insurer",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate PaymentPlans(after, limit) => payplan::list {
        description: "lists the payment plans of the calling patient, hospital or insurer",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate Remittance(remittanceId) => remit::get {
        description: "returns a remittance to its insurer and its payee",
        roles: [Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate Get(claimId) => lists::get {
        description: "returns a claim to its parties",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate Statement(after, limit, filter) => lists::statement {
        description: "lists the claims of the calling patient, insurer or hospital",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate Decisions(enrolmentId) => decisions::decisions {
        description: "returns all decisions on a member's claims, in order, to the insurer",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT],
    }

    submit CarrySums(carry) => carry::carry {
        description: "transfers a member's accumulators from other circles, once the insurer and then the member have submitted the same values",
        roles: [Patient, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, LIMIT, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
    }

    evaluate Carried(enrolmentId) => carry::carried {
        description: "returns the transferred accumulators to the member and the insurer",
        roles: [Patient, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate CheckCodes() => code_forms::check {
        description: "refuses a plan's code that no claim can have, or a schedule that no claim could be filed under",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
        transient: &["codes", "schedule"],
    }

    submit SetPrices(planId) => plan_rules::set_prices {
        description: "adds dated prices to a plan",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
        transient: &["schedule", "prices"],
    }

    evaluate Family(patientId) => members::family {
        description: "returns a member's subscriber id and the keys to the family's accounts",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys"],
    }

    submit Unlink(patientId) => members::unlink {
        description: "removes an account's member number, links and family",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys"],
    }

    evaluate PlanDetails(planId) => plan_options::details {
        description: "returns a plan with its benefit year and billing currency",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE],
    }

    submit Migrate() => migration::migrate {
        description: "indexes a batch of the data that earlier releases stored",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON],
    }

    submit SetCover(change) => cover_change::set_cover {
        description: "enrols a member, or renews, changes or terminates their cover",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, TAKEN, STATE],
        events: [CLAIM_PLAN_CHANGED],
        transient: &["keys", "account"],
    }

    evaluate Coverage(patientId) => benefits::coverage {
        description: "returns a member's periods of cover",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, LIMIT],
    }

    evaluate Members(planId, after, limit) => benefits::members {
        description: "lists the enrolments in a plan",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    evaluate Benefits(patientId, day) => benefits::benefits {
        description: "returns a member's benefits on a day, given in days since 1970",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, LIMIT, codes::VALUE],
        transient: &["keys"],
    }

    evaluate Reviews(after, limit) => review::list {
        description: "lists the members whose past cover has changed, or whose accumulators have fallen",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, LIMIT, codes::VALUE],
    }

    submit Review(patientId) => review::review {
        description: "reopens a batch of the claims whose decisions are outdated",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        events: [CLAIM_CHANGED],
        transient: &["keys"],
    }

    submit UpdateAccount(patientId) => members::update {
        description: "sets a member's number, linked accounts and usage elsewhere",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys", "account", "family", "relatives"],
    }

    evaluate Account(patientId) => members::get {
        description: "returns a member's account with its accumulators",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys"],
    }

    evaluate Usage() => members::linked {
        description: "returns the accounts that belong to one person",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, LIMIT, codes::VALUE],
        transient: &["keys", "groups"],
    }

    submit AdjustAccumulators(patientId) => members::adjust {
        description: "corrects a member's accumulators for a benefit year",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys", "adjustment"],
    }

    evaluate Unadopted(patientId) => adoption::list {
        description: "returns a member's claims whose details are not in the account",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, LIMIT],
    }

    evaluate Replay(patientId, planId, currency) => replay::replay {
        description: "rebuilds the decisions that Adjudicate made for a member",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys", "schedule", "evidence"],
    }

    submit Adopt(claimId) => adoption::adopt {
        description: "stores a claim of the earlier format in the member's account",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys", "schedule", "adoption"],
    }

    submit RequestAuthorisation(request) => authorisations::request {
        description: "requests prior authorisation for a period and a number of units",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE, TAKEN],
        events: [CLAIM_PLAN_CHANGED],
        transient: &["code"],
    }

    submit AnswerAuthorisation(answer) => authorisations::answer {
        description: "approves or denies a request for prior authorisation",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, codes::VALUE, STATE],
        events: [CLAIM_PLAN_CHANGED],
    }

    submit WithdrawAuthorisation(authorisationId, from) => authorisations::withdraw {
        description: "withdraws a prior authorisation from a day, given in days since 1970",
        roles: [Practitioner, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
    }

    evaluate Authorisations(patientId, after, limit) => authorisations::list {
        description: "lists a member's prior authorisations",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
        transient: &["keys"],
    }

    evaluate CheckFiling(claim) => filing::check {
        description: "returns what File would do, before the claim's record is stored",
        roles: [Practitioner],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, TAKEN, STATE],
        transient: &["keys", "filing", "claim", "schedule", "annex", "original"],
    }

    submit File(claim) => filing::file {
        description: "files, replaces or voids a claim by the provider's claim number",
        roles: [Practitioner],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, TAKEN, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "filing", "claim", "schedule", "annex", "original"],
    }

    evaluate Preview(claimId) => deciding::preview {
        description: "returns the decision that Decide would make",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        transient: &["keys", "elsewhere", "services", "relatives", "modifiers"],
    }

    submit Decide(claimId, confirms) => deciding::decide {
        description: "decides a claim from the member's account",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "elsewhere", "services", "relatives", "modifiers"],
    }

    submit Deny(claimId) => lifecycle::deny {
        description: "denies a claim with a reason",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "reason"],
    }

    submit Pend(claimId) => lifecycle::pend {
        description: "puts a claim on hold with a reason",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "reason"],
    }

    submit Reopen(claimId) => lifecycle::reopen {
        description: "queues a decided or pended claim for a new decision",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "reason"],
    }

    submit Release(claimId) => holds::release {
        description: "lets a held claim be decided by the rules as they are",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "reason"],
    }

    submit Void(claimId) => lifecycle::void {
        description: "cancels a claim",
        roles: [Practitioner, Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "reason"],
    }

    evaluate Explanation(claimId) => explanation::get {
        description: "returns a claim's amounts and reasons for each line",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        transient: &["keys"],
    }

    evaluate Breakdown(claimId) => explanation::breakdown {
        description: "returns the benefit category of each line, and what the member has paid",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys"],
    }

    evaluate ClaimEntry(claimId) => queues::entry {
        description: "returns a claim with its state and payee",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate Claims(after, limit, filter) => queues::list {
        description: "lists the caller's claims, or those that need work",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate FindClaims() => queues::find {
        description: "returns the claims that have a provider's claim number",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
        transient: &["keys", "number"],
    }

    submit SetPayee(payee) => payees::set {
        description: "sets who is paid for a billing provider's claims",
        roles: [Admin],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [ABSENT, LIMIT, codes::VALUE, ORG],
    }

    evaluate Payees() => payees::list {
        description: "returns the payees of the caller's hospital",
        roles: [Admin, Practitioner],
        route: Main,
        audit: Query,
        errors: [PERSON, ORG],
    }

    evaluate PreviewPayment(payment) => payment::preview {
        description: "returns the remittance that Pay would make",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, TAKEN, STATE],
        transient: &["keys"],
    }

    submit Pay(payment) => payment::pay {
        description: "pays claims, and offsets what was paid too much",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [
            PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, TAKEN, STATE, FUNDS, NOT_TRANSFERABLE,
        ],
        events: [CLAIM_PAYMENT],
        transient: &["keys"],
    }

    evaluate RemittedServices(remittanceId) => remittances::services {
        description: "returns the lines of a remittance's claims",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
        transient: &["keys"],
    }

    evaluate RemittanceAdvice(remittanceId) => remittances::advice {
        description: "returns a remittance with its claim numbers and amounts",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
        transient: &["keys"],
    }

    evaluate Remittances(after, limit) => remittances::list {
        description: "lists the caller's remittances",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate Overpayments(after, limit) => overpayments::list {
        description: "lists what payees owe the insurer",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit RecordRefund(refund) => overpayments::refund {
        description: "records that a payee has returned an overpayment",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, codes::VALUE, TAKEN],
    }

    evaluate InstalmentCredit(planId) => payplan::credit {
        description: "returns how corrected claims have lowered an instalment plan",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit RegisterExternalPlan(plan, options) => external::register {
        description: "registers a plan whose claims the insurer's own system decides",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
    }

    submit StateDecision(claimId, version, round) => external::decide {
        description: "records the insurer's own decision on a claim of an external plan",
        roles: [Insurer],
        route: Main,
        audit: Logged,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        events: [CLAIM_CHANGED],
        transient: &["keys", "decision"],
    }

    evaluate ClaimFacts(claimId) => external::facts {
        description: "returns a claim's member number, first insurer's result and stated adjustments",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, OPENING, codes::VALUE],
        transient: &["keys"],
    }

    evaluate RemittedDecisions(remittanceId) => remittances::decisions {
        description: "returns the stated decisions behind a remittance",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, codes::VALUE],
        transient: &["keys"],
    }

    submit StateBenefits(planId, patientId, asOf) => desk::state {
        description: "records a member's benefits under an external plan",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, STATE],
        transient: &["keys", "statement"],
    }

    evaluate DeskBenefits(planId, patientId, day) => desk::get {
        description: "returns a member's copays, and whether they have consented to claims",
        roles: [Patient, Practitioner, Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, LIMIT, OPENING, codes::VALUE],
        transient: &["keys", "schedule", "service"],
    }

    evaluate OpenAuthorisations(after, limit) => authorisations::open {
        description: "lists the unanswered requests for prior authorisation under external plans",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit SetPeriods(cover) => cover_change::set_periods {
        description: "sets all of a member's periods of cover under a plan",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE, TAKEN, STATE],
        events: [CLAIM_PLAN_CHANGED],
    }

    submit PresentCard(planId, patientId, sealed) => cards::present {
        description: "tells the insurer which insurance card a patient has shown",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, LIMIT, codes::VALUE],
        events: [CLAIM_PLAN_CHANGED],
    }

    evaluate PresentedCards(after, limit) => cards::list {
        description: "lists the insurance cards that are not matched yet",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit RemoveCard(card) => cards::remove {
        description: "takes an insurance card off that list",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT],
    }

    submit RecordPayment(payment) => transfers::record {
        description: "pays like Pay, and lists a bank payment until it is marked as sent",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [
            PERSON, ABSENT, LIMIT, OPENING, codes::VALUE, TAKEN, STATE, FUNDS, NOT_TRANSFERABLE,
        ],
        events: [CLAIM_PAYMENT],
        transient: &["keys"],
    }

    evaluate UnsentPayments(after, limit) => transfers::unsent {
        description: "lists the recorded bank payments that are still to transfer",
        roles: [Insurer],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    submit MarkPaymentSent(remittanceId) => transfers::mark_sent {
        description: "records that a payment has gone to the bank",
        roles: [Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT],
    }
}
