//! Grants as Cedar policies, people and records as Cedar entities.
//!
//! Written from the truth table of `consent::decision`, not from its code: who is meant and which records are meant is
//! membership in Cedar's hierarchy of entities, a denial is a `forbid`, and a revoked grant is a policy that is gone.

use std::collections::BTreeMap;

use carecord_health::claims::record_tag;
use carecord_health::consent::{Grant, Grantee};
use carecord_health::ids::Id;
use carecord_health::vocabulary::{Decision, Effect, Role};
use cedar_policy::{
    Authorizer, Context, Entities, EntityUid, Policy, PolicyId, PolicySet, Request,
    RestrictedExpression,
};
use serde_json::{Value, json};

use super::world::{Asked, World};

/// What holds whatever a patient grants. The names are the reasons of the truth table.
const GENERAL: [(&str, &str); 3] = [
    ("Owner", "permit(principal, action, resource) when { resource.owner == principal };"),
    (
        "Purpose",
        "forbid(principal, action, resource)
         unless { resource.owner == principal || principal.purposes.contains(context.purpose) };",
    ),
    (
        "Hidden",
        "forbid(principal, action, resource) when { resource.withdrawn }
         unless { resource.owner == principal };",
    ),
];

/// Cedar with the policies and entities of one world.
pub(super) struct Judge {
    policies: PolicySet,
    entities: Entities,
    grants: BTreeMap<PolicyId, Id>,
}

impl Judge {
    pub(super) fn of(world: &World) -> Self {
        let mut policies = PolicySet::new();
        for (name, text) in GENERAL {
            policies.add(Policy::parse(Some(PolicyId::new(name)), text).unwrap()).unwrap();
        }
        let mut grants = BTreeMap::new();
        for grant in world.grants.iter().filter(|grant| grant.revoked.is_none()) {
            let id = PolicyId::new(grant.id.as_str());
            policies.add(Policy::parse(Some(id.clone()), policy(grant)).unwrap()).unwrap();
            grants.insert(id, grant.id.clone());
        }
        let entities = Entities::from_json_value(entities(world), None).unwrap();
        Self { policies, entities, grants }
    }

    /// The decision, its row of the truth table and the grants behind it.
    pub(super) fn decide(&self, asked: &Asked<'_>) -> (Decision, String, Vec<Id>) {
        let purpose = RestrictedExpression::new_string(asked.purpose.as_str().to_owned());
        let now = RestrictedExpression::new_long(asked.now);
        let pairs = [("purpose".to_owned(), purpose), ("now".to_owned(), now)];
        let request = Request::new(
            uid("Person", asked.reader.id.as_str()),
            uid("Action", asked.verb.as_str()),
            uid("Record", asked.record.facts.id.as_str()),
            Context::from_pairs(pairs).unwrap(),
            None,
        );
        let request = request.unwrap();
        let answer = Authorizer::new().is_authorized(&request, &self.policies, &self.entities);
        assert_eq!(answer.diagnostics().errors().count(), 0, "a policy fails");
        let reasons: Vec<&PolicyId> = answer.diagnostics().reason().collect();
        let allowed = answer.decision() == cedar_policy::Decision::Allow;
        let decision = if allowed { Decision::Permit } else { Decision::Deny };
        let mut names = GENERAL.iter().map(|(name, _)| *name);
        if let Some(row) = names.find(|name| reasons.contains(&&PolicyId::new(name))) {
            return (decision, row.to_owned(), vec![]);
        }
        let mut grants: Vec<Id> =
            reasons.iter().filter_map(|id| self.grants.get(id).cloned()).collect();
        grants.sort();
        let row = match (allowed, grants.is_empty()) {
            (true, _) => "Granted",
            (false, false) => "Denied",
            (false, true) => "Default",
        };
        (decision, row.to_owned(), grants)
    }
}

fn uid(kind: &str, id: &str) -> EntityUid {
    EntityUid::from_type_name_and_id(kind.parse().unwrap(), id.parse().unwrap())
}

fn policy(grant: &Grant) -> String {
    let scope = &grant.scope;
    let (word, own) = match grant.effect {
        Effect::Permit => ("permit", ""),
        Effect::Deny => ("forbid", " unless { resource.owner == principal }"),
    };
    let who = match &grant.grantee {
        Grantee::Subject { subject } => format!("principal == Person::\"{subject}\""),
        Grantee::Org { org } => format!("principal in Organisation::\"{org}\""),
        Grantee::Role { role, org } => format!("principal in Staff::\"{}@{org}\"", role.as_str()),
        Grantee::Group { group } => format!("principal in Circle::\"{group}\""),
    };
    let mut when = vec![
        format!("resource.owner == Person::\"{}\"", grant.patient),
        format!("context.now >= {} && context.now < {}", grant.from, grant.until),
    ];
    if let (Effect::Permit, Grantee::Org { org }) = (grant.effect, &grant.grantee) {
        when.push(format!("!(principal in Staff::\"patient@{org}\")"));
    }
    // Who forbids and names no verb or purpose forbids all of them.
    if grant.effect == Effect::Permit || !grant.verbs.is_empty() {
        let verbs = grant.verbs.iter().map(|verb| format!("Action::\"{}\"", verb.as_str()));
        when.push(format!("{}.contains(action)", set(verbs)));
    }
    if grant.effect == Effect::Permit || !grant.purposes.is_empty() {
        let purposes = grant.purposes.iter().map(|purpose| format!("\"{}\"", purpose.as_str()));
        when.push(format!("{}.contains(context.purpose)", set(purposes)));
    }
    if grant.effect == Effect::Permit && scope.records.is_empty() && scope.tags.is_empty() {
        // Who names nothing lets claims be paid, and nothing be studied.
        when.push("(context.purpose != \"HPAYMT\" || resource in principal.claims)".to_owned());
        when.push("context.purpose != \"HRESCH\"".to_owned());
    }
    if !scope.records.is_empty() {
        when.push(format!("resource in {}", entity_set("Record", &scope.records)));
    }
    if !scope.tags.is_empty() {
        when.push(format!("resource in {}", entity_set("Tag", &scope.tags)));
    }
    when.extend(scope.created_from.map(|from| format!("resource.created >= {from}")));
    when.extend(scope.created_until.map(|until| format!("resource.created < {until}")));
    let (records, tags) = (&scope.except_records, &scope.except_tags);
    let (records, tags) = (entity_set("Record", records), entity_set("Tag", tags));
    let when = when.join(" && ");
    format!(
        "{word}({who}, action, resource) when {{ {when} }} \
         unless {{ resource in {records} || resource in {tags} }}{own};"
    )
}

fn set(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(", "))
}

fn entity_set(kind: &str, ids: &[Id]) -> String {
    set(ids.iter().map(|id| format!("{kind}::\"{id}\"")))
}

/// Why somebody of a role can act, after HL7's PurposeOfUse.
fn purposes(role: Role) -> &'static [&'static str] {
    match role.as_str() {
        "patient" => &["PATRQT"],
        "practitioner" => &["TREAT", "ETREAT", "HOPERAT"],
        "insurer" => &["HPAYMT"],
        "researcher" => &["HRESCH"],
        _ => &[],
    }
}

fn entities(world: &World) -> Value {
    let entity = |kind: &str, id: &str| json!({"type": kind, "id": id});
    let people = world.readers.iter().map(|reader| {
        let staff = format!("{}@{}", reader.role.as_str(), reader.msp);
        let org = entity("Organisation", reader.msp.as_str());
        let mut parents = vec![org, entity("Staff", &staff)];
        parents.extend(reader.groups.iter().map(|group| entity("Circle", group.as_str())));
        json!({"uid": entity("Person", reader.id.as_str()), "parents": parents,
               "attrs": {"purposes": purposes(reader.role),
                         "claims": {"__entity": entity("Tag", record_tag(&reader.msp).as_str())}}})
    });
    let records = world.records.iter().map(|record| {
        let facts = &record.facts;
        let tags: Vec<Value> = facts.tags.iter().map(|tag| entity("Tag", tag.as_str())).collect();
        json!({"uid": entity("Record", facts.id.as_str()), "parents": tags,
               "attrs": {"owner": {"__entity": entity("Person", record.owner.as_str())},
                         "created": facts.created, "withdrawn": facts.withdrawn}})
    });
    people.chain(records).collect()
}
