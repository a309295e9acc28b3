//! Whose endorsements a simulation's result will need, in the words that a gateway plans with.

use std::collections::BTreeMap;

use carecord_ledger::simulator::Touched;
use carecord_proto::{
    common::SignaturePolicyEnvelope,
    protos::{ChaincodeCall, ChaincodeInterest},
};
use prost::Message;

use super::is_system;

/// What a call of `invoked` touched, without the namespaces of the peer itself.
pub(crate) fn interest(invoked: &str, mut touched: BTreeMap<String, Touched>) -> ChaincodeInterest {
    touched.retain(|namespace, _| !is_system(namespace));
    // Validation checks the invoked chaincode's policy even if it only calls others.
    if !touched.is_empty() && !touched.contains_key(invoked) {
        touched.insert(invoked.to_owned(), Touched::default());
    }
    let chaincodes = touched.iter().flat_map(|(namespace, touched)| calls(namespace, touched));
    ChaincodeInterest { chaincodes: chaincodes.collect() }
}

/// | The simulation | The policy that applies |
/// |---|---|
/// | wrote nothing | the chaincode's |
/// | wrote a key that has a policy | the key's |
/// | wrote any other public key | the chaincode's |
/// | wrote any other private key | the collection's |
/// | read a private value | the collection's, met by its members |
/// | read a private key's hash or metadata | none |
fn calls(namespace: &str, touched: &Touched) -> Vec<ChaincodeCall> {
    let key_policies: Vec<_> = touched
        .key_policies
        .iter()
        .filter_map(|policy| SignaturePolicyEnvelope::decode(policy.clone()).ok())
        .collect();
    let writes_nothing = key_policies.is_empty() && touched.collections_written.is_empty();
    let needs_chaincode_policy = touched.unruled_writes || writes_nothing;
    let public = (needs_chaincode_policy || !key_policies.is_empty()).then(|| ChaincodeCall {
        name: namespace.to_owned(),
        disregard_namespace_policy: !needs_chaincode_policy,
        key_policies,
        ..ChaincodeCall::default()
    });
    let collections = touched.collections_written.union(&touched.collections_read);
    let private = collections.map(|collection| ChaincodeCall {
        name: namespace.to_owned(),
        collection_names: vec![collection.clone()],
        no_private_reads: !touched.collections_read.contains(collection),
        ..ChaincodeCall::default()
    });
    public.into_iter().chain(private).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use carecord_channel::policy::dsl;

    use super::*;

    fn policy() -> bytes::Bytes {
        dsl::parse("AND('AMSP.peer','BMSP.peer')").expect("a policy").encode_to_vec().into()
    }

    #[test]
    fn a_key_with_its_own_policy_replaces_the_chaincodes() {
        let written = |unruled_writes, key_policies| Touched {
            unruled_writes,
            key_policies,
            ..Touched::default()
        };
        let call = |touched| {
            let interest = interest("bench", BTreeMap::from([("bench".to_owned(), touched)]));
            interest.chaincodes[0].clone()
        };
        assert!(!call(written(true, BTreeSet::new())).disregard_namespace_policy);
        assert!(!call(written(true, BTreeSet::from([policy()]))).disregard_namespace_policy);
        let ruled = call(written(false, BTreeSet::from([policy()])));
        assert!(ruled.disregard_namespace_policy);
        assert_eq!(ruled.key_policies.len(), 1);
        assert!(!call(Touched::default()).disregard_namespace_policy);
    }

    #[test]
    fn the_peers_own_namespaces_are_nobodys_interest() {
        let touched = BTreeMap::from([("_lifecycle".to_owned(), Touched::default())]);
        assert!(interest("_lifecycle", touched).chaincodes.is_empty());
    }
}
