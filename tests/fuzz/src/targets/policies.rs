//! Policies as text and as messages, and the channel configurations that hold them.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use carecord_channel::config::{compute, update};
use carecord_channel::policy::{self, Policy, dsl};
use carecord_channel::{Bundle, ENDORSEMENT, duration, genesis};
use carecord_msp::{Identity, Signer};
use carecord_proto::common::msp_principal::Classification;
use carecord_proto::common::{CombinedPrincipal, ConfigEnvelope, MspPrincipal, OrganizationUnit};
use carecord_proto::protos::{ApplicationPolicy, application_policy::Type};

use crate::mutate::Shape::{Flat, Protobuf};
use crate::world::channel::{CHANNEL, LEDGER, spec};
use crate::world::identities::PEERS;
use crate::world::{decoded, encoded, taken, texts, transactions};
use crate::{Target, Way};

/// The planner finds a way wherever the evaluator is satisfied, and an update applies only once.
pub const TARGET: Target = Target {
    name: "policies",
    ways: &[
        Way::new("text", Flat, text, || {
            texts(&[RULE, "and(\"A.admin\", Or('B.client', 'O.orderer'))"])
        }),
        Way::new("message", Protobuf, message, message_seeds),
        Way::new("configuration", Protobuf, config, || vec![encoded(&spec().config())]),
        Way::new("update", Protobuf, updated, update_seeds),
        Way::new("duration", Flat, span, || {
            texts(&["1h2m3.5s", "-200ms", "1µs", "2562047h47m16.854775807s"])
        }),
    ],
};

const RULE: &str = "OutOf(2, 'A.peer', AND('A.member', 'B.member'), OR('B.peer', 'C.peer'))";

fn text(text: &Bytes) -> Option<()> {
    let text = str::from_utf8(text).ok()?;
    let rule = taken(dsl::parse(text))?;
    assert_eq!(dsl::parse(&text.replace(',', " , ")).as_ref(), Ok(&rule));
    let policy = Policy::signature(rule).expect("what is parsed compiles");
    let layouts = policy::layouts(&policy);
    let peers = peers(&LEDGER.bundle());
    assert!(policy.evaluate(&peers).is_err() || !layouts.is_empty(), "met, but not planned");
    let needs_nobody = layouts.iter().any(policy::Layout::is_empty);
    assert_eq!(policy.evaluate(&[]).is_ok(), needs_nobody);
    Some(())
}

fn message(bytes: &Bytes) -> Option<()> {
    let bundle = LEDGER.bundle();
    let policy = taken(policy::from_application_policy(bytes, &bundle))?;
    apply(&policy, &bundle);
    Some(())
}

fn apply(policy: &Policy, bundle: &Bundle) {
    taken(policy.evaluate(&peers(bundle)));
    policy::lacking_orgs(policy, &BTreeSet::from(["A".to_owned()]));
    assert!(policy::satisfying_orgs(policy).len() <= policy::MAX_LAYOUTS);
}

fn peers(bundle: &Bundle) -> Vec<Arc<Identity>> {
    PEERS.iter().filter_map(|peer| bundle.msps().identity(&peer.serialized()).ok()).collect()
}

fn message_seeds() -> Vec<Bytes> {
    let mut rule = dsl::parse(RULE).expect("a good policy");
    let unit = OrganizationUnit {
        msp_identifier: "A".into(),
        organizational_unit_identifier: "peer".into(),
        certifiers_identifier: "chain".into(),
    };
    let combined = CombinedPrincipal { principals: vec![rule.identities[0].clone(); 2] };
    let others = [
        (Classification::Combined, encoded(&combined)),
        (Classification::Identity, PEERS[1].serialized()),
        (Classification::OrganizationUnit, encoded(&unit)),
        (Classification::Anonymity, Bytes::new()),
    ];
    for (place, (kind, principal)) in rule.identities.iter_mut().zip(others) {
        *place = MspPrincipal { principal_classification: kind.into(), principal };
    }
    let named = Some(Type::ChannelConfigPolicyReference(ENDORSEMENT.into()));
    vec![encoded(&transactions::policy(rule)), encoded(&ApplicationPolicy { r#type: named })]
}

fn config(bytes: &Bytes) -> Option<()> {
    let config = decoded(bytes)?;
    let bundle = taken(Bundle::from_config(CHANNEL, &config))?;
    apply(&bundle.lifecycle_endorsement(), &bundle);
    let before = LEDGER.bundle();
    taken(compute::update(CHANNEL, before.config(), &config));
    if let Some(back) = taken(compute::update(CHANNEL, &config, before.config())) {
        taken(update::apply_unchecked(CHANNEL, &config, &back));
    }
    taken(bundle.next_bundle(&ConfigEnvelope { config: Some(config), last_update: None }));
    Some(())
}

fn updated(bytes: &Bytes) -> Option<()> {
    let update = decoded(bytes)?;
    let next = taken(update::apply_with(CHANNEL, LEDGER.bundle().config(), &update, &|_| true))?;
    // New elements that no group lists are dropped, so an update may be taken again.
    if let Ok(again) = update::apply_unchecked(CHANNEL, &next, &update) {
        assert_eq!(again.channel_group, next.channel_group, "an update had its effect twice");
    }
    taken(Bundle::from_config(CHANNEL, &next)).map(drop)
}

fn update_seeds() -> Vec<Bytes> {
    let mut next = spec();
    next.orderer.batch_timeout *= 2;
    next.orderer.batch_size.max_message_count += 1;
    next.application.acls.insert("peer/Propose".into(), ENDORSEMENT.into());
    next.application.policies.insert("Endorsement".into(), genesis::any("Readers"));
    next.policies.insert("New".into(), genesis::signature(RULE).expect("a good policy"));
    vec![encoded(&compute::update(CHANNEL, &spec().config(), &next.config()).expect("a change"))]
}

fn span(text: &Bytes) -> Option<()> {
    let nanos = taken(duration::parse_nanos(str::from_utf8(text).ok()?))?;
    assert_eq!(duration::parse_nanos(&duration::format_nanos(nanos)).ok(), Some(nanos));
    Some(())
}
