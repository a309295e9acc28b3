//! What the metadata explain beside the functions: events, transient values, limits, and who endorses.

use carecord_chaincode::{ARGUMENT_BYTES_MAX, Glossary, Raw, Schema};
use serde_json::{Value, json};

use crate::claims::opening::{AuthorisedService, MemberSecret, Salts};
use crate::claims::outcome::{Accumulators, ClaimLines, EncounterFacts, Outcome};
use crate::claims::{api, events::*, terms::Schedule};
use crate::ids::Id;
use crate::office::{CUSTODY_ACCESS, CustodyAccess};
use crate::page::PAGE_MAX;
use crate::questions::{QUESTION_CHANGED, QuestionChange};
use crate::{consent::ReferralChange, events::*, records::ListAccess, research::events::*};

/// Each name with the schema of its type.
macro_rules! schemas {
    ($($type:ty: $($name:expr),+;)+) => { vec![$($(($name, <$type>::schema())),+),+] };
}

/// Constants under their own names, by contract.
macro_rules! limits {
    ($($contract:ident: $($name:ident),+;)+) => {
        vec![$($((concat!(stringify!($contract), "::", stringify!($name)), crate::$contract::$name as i64)),+),+]
    };
}

pub(crate) fn glossary() -> Glossary {
    Glossary {
        events: events(),
        transients: transients(),
        limits: limits(),
        endorsers: ENDORSERS.to_vec(),
    }
}

const ENDORSERS: [(&str, &str, &[&str]); 5] = [
    (
        "channel",
        "those whom the chaincode's policy on the channel asks for; a gateway finds them, and those of the next three rules",
        &["*"],
    ),
    (
        "home",
        "the organisation of whoever owns what is changed, and one other",
        &[
            "identity",
            "records",
            "consent",
            "audit",
            "token",
            "channels",
            "claims",
            "research",
            "appointments",
            "telemetry",
            "storage",
            "governance",
            "passport",
            "links",
            "questions",
            "office",
            "approvals",
        ],
    ),
    (
        "both-sides",
        "insurer and hospital of a claim; sponsor and ethics board of a study",
        &["claims", "research"],
    ),
    (
        "majority",
        "more than half of the channel's organisations",
        &[
            "identity",
            "records",
            "audit",
            "token",
            "channels",
            "appointments",
            "questions",
            "office",
            "approvals",
        ],
    ),
    (
        "only-both-sides",
        "the call has private values: name the claim's `insurer` and `provider` as endorsing organisations, and nobody else",
        &["claims:*transient"],
    ),
];

fn events() -> Vec<(&'static str, Value)> {
    schemas! {
        RecordAccess: RECORD_ACCESS;
        Vec<RecordAccess>: CHART_ACCESS;
        Vec<RecordChange>: RECORDS_ERASED;
        CustodyAccess: CUSTODY_ACCESS;
        ListAccess: LIST_ACCESS;
        RecordChange: RECORD_ADDED, RECORD_VERSION_ADDED, RECORD_HIDDEN, RECORD_UNHIDDEN, RECORD_RETRACTED, RECORD_ERASED, RECORD_KEPT,
            RECORD_RELEASED;
        ConsentChange: CONSENT_GRANTED, CONSENT_REVOKED, CONSENT_AMENDED, CONSENT_REQUESTED, CONSENT_REJECTED, CONSENT_LINKED,
            CONSENT_UNLINKED, EMERGENCY_ACCESS, EMERGENCY_REVIEWED;
        ReferralChange: REFERRAL_CHANGED;
        OrgChange: ORG_REGISTERED;
        SubjectChange: SUBJECT_REGISTERED, SUBJECT_CHANGED, PATIENT_MOVED, EMERGENCY_ROLE_CHANGED;
        KeyChange: KEY_REGISTERED, REWRAP_NEEDED, KEY_REVOKED, CUSTODIAN_REGISTERED;
        GuardianChange: GUARDIAN_CHANGED;
        GuardianAgreement: GUARDIAN_AGREED;
        RecoveryChange: RECOVERY_CHANGED;
        AttestationChange: ATTESTATION_CHANGED;
        VerificationChange: VERIFICATION_CHANGED;
        GovernanceChange: GOVERNANCE_CHANGED;
        CampaignChange: CAMPAIGN_CHANGED;
        TokenChange: TOKEN_CHANGED;
        ChannelChange: CHANNEL_CHANGED;
        ClaimNews: CLAIM_CHANGED;
        ThingChange: CLAIM_PLAN_CHANGED, CLAIM_PAYMENT;
        StudyChange: STUDY_CHANGED;
        PlaceChange: STUDY_ACCEPTED, STUDY_PLACE_CHANGED;
        QuestionChange: QUESTION_CHANGED;
        SlotChange: SLOTS_PUBLISHED, SLOT_WITHDRAWN;
        RequestChange: APPOINTMENT_REQUESTED, REQUEST_CLOSED;
        BatchChange: BATCH_FROZEN, BATCH_RUN;
        MatchChange: MATCH_CHANGED;
        LinkChange: DEVICE_LINKED, BATCHES_ERASED;
        BatchAnchored: BATCH_ANCHORED;
        RuleChange: RULE_CHANGED;
        AlertChange: ALERT_CHANGED;
        ProviderChange: PROVIDER_CHANGED;
        QuotaChange: QUOTA_CHANGED;
        ObjectChange: OBJECT_CHANGED;
        ChallengeChange: CHALLENGE_CHANGED;
    }
}

fn transients() -> Vec<(&'static str, Value)> {
    let texts_of = |schema: Value| json!({"type": "array", "items": {"type": "string", "contentMediaType": "application/json", "contentSchema": schema}});
    let mut all = schemas! {
        ClaimLines: "claim", "before";
        MemberSecret: "member";
        Schedule: "schedule";
        Accumulators: "accumulators";
        Outcome: "outcome";
        Salts: "salts";
        EncounterFacts: "other";
        Vec<api::MemberKeys>: "keys";
        Vec<api::MemberKey>: "groups";
        api::AccountUpdate: "account";
        api::AccumulatorAdjustment: "adjustment";
        api::Filing: "filing";
        api::FilingAnnex: "annex";
        api::BenefitRules: "rules";
        Vec<api::DatedPrice>: "prices";
        Vec<String>: "codes";
        api::MemberFamily: "family";
        Vec<api::YearUsage>: "elsewhere", "relatives";
        Vec<AuthorisedService>: "services";
        api::ClaimNote: "reason";
        String: "number", "code";
        Vec<Id>: "modifiers", "service";
        Id: "original";
        api::StatedDecision: "decision";
        api::BenefitStatement: "statement";
        Vec<api::ClaimEvidence>: "evidence";
        api::ClaimAdoption: "adoption";
        Raw: "block";
        crate::approval::Notice: crate::approval::NOTICE;
    };
    all.extend(["outcomes", "paid"].map(|name| (name, texts_of(Outcome::schema()))));
    all.push(("authorisations", texts_of(AuthorisedService::schema())));
    all
}

fn limits() -> Vec<(&'static str, i64)> {
    let mut all = limits! {
        identity: MINOR_DAYS_MAX, GUARDIANS_MAX, ATTESTING_MAX, CONTACTS_MAX;
        records: SIZE_MAX, TAGS_MAX, VERSIONS_MAX, OPENED_MAX, OPEN_MANY_MAX, HOLDS_MAX;
        consent: LIST_MAX, DELEGATE_MAX, PERIOD_SECONDS_MAX, GRANTS_PER_GRANTEE_MAX, GROUPS_MAX, MEMBERS_MAX, PASSED_ON_MAX, PER_DAY_MAX,
            OPEN_REQUESTS_MAX;
        token: FOLD_MAX, WAITING_MAX;
        channels: WINDOW_SECONDS_MIN, WINDOW_SECONDS_MAX, WINDOW_BLOCKS_MIN, WINDOW_BLOCKS_MAX, LIFE_SECONDS_MAX;
        claims: CLAIMS_MAX, NETWORK_MAX, CARRIED_MAX, AUTHORISATIONS_MAX, APPEAL_SECONDS_MAX, DAYS_MAX, PAST_MAX, LINES_MAX, CODES_MAX,
            DIAGNOSES_MAX, UNITS_MAX, AMOUNT_MAX, SERVICES_MAX, EXCLUDED_MAX, INSTALMENTS_MAX, OPENING_BYTES_MAX, KEYS_MAX, MEMBERS_MAX,
            HISTORY_MAX, ENROLMENTS_MAX, GROUPS_MAX, PAYEES_MAX, OFFSET_PLANS_MAX, EVIDENCE_MAX, NAMES_MAX, REFERENCE_BYTES_MAX,
            TEXT_BYTES_MAX, ELSEWHERE_MAX, VERSIONS_MAX, ADJUSTMENTS_MAX;
        research: PLACES_MAX, SMALLEST_MIN, LIFE_SECONDS_MAX, SEARCHES_MAX;
        appointments: PUBLISHED_MAX, DECLINES_MAX, OPEN_MAX, UPCOMING_MAX;
        telemetry: SAMPLES_MAX, BATCH_MS_MAX, LONG_BATCH_MS_MAX, AHEAD_MS_MAX, LEVEL_MAX, LINK_SECONDS_MAX;
        storage: COPIES_MIN, COPIES_MAX, PROVIDERS_MAX;
        governance: REWARDS_MAX, ATTESTERS_MAX, CAMPAIGN_SECONDS_MAX, YEARS_MAX;
        approval: OBJECTION_SECONDS, SECRET_SECONDS_MAX, ATTACHMENT_BYTES_MAX;
        closure: FINAL_REPORT_SECONDS, REFILED_AT_ONCE;
        office: OFFICERS_MAX, KEYS_MAX, NAMED_RECORDS_MAX;
        homes: NEW_PATIENTS_MAX;
        passport: REVOKED_MAX;
        links: RECORDS_MAX, LINKS_MAX, OPENINGS_MAX, SECONDS_MAX;
        questions: HOSPITALS_MAX, BUDGET_MAX, CELLS_MAX, SEALED_BYTES_MAX;
    };
    all.extend([
        ("*::PAGE_MAX", PAGE_MAX.into()),
        ("*::ARGUMENT_BYTES_MAX", ARGUMENT_BYTES_MAX as i64),
    ]);
    all
}
