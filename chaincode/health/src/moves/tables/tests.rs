//! Every state table either moves with a patient, or is listed here.

use std::{collections::BTreeSet, fs, path::Path};

use super::moved;

const STAYING: &[&str] = &[
    // Identities and the directory are on the main channel for every patient.
    "org orgs subject keyref promised member enckey custodian attested statuschange attestation",
    "provider verification contact reached emrole emreader moving issuer revoked",
    "accountstate suspendedregistrar",
    // These describe a channel or its staff.
    "audit emuse home homes homeof homenotice consenthashes withdrawalrequest office officerequest",
    "feed",
    // A downtime reader asks again on the patient's new channel.
    "emcopy",
    "move moved moveended moveapproval movefrom moveproof movemark movemarks imported aftermove",
    "tlerasedmoved",
    // Circles.
    "accessendseen homeend homelink homedenials guardiancopy mainepoch",
    // Money, governance and storage.
    "note notes tokenconf supply acct acctin acctlog allow hold receipt channel chanbeat chanof",
    "seat keepfor campaign goal reward motion regulator filerevision debit",
    "stprovider stquota stobject stheld stcontent stchallenge stopen stproven stlatency",
    // Studies and federated queries.
    "study studyparty studyplace studyof studystopped search searched answer answered",
    "question questionpart questionof pool counted countedin countedexactly countedbefore",
    // Claims.
    "claim claimplan enrolment encounter claimauth claimonce claimsum claimcarry claimof payplan",
    "payplanrefund",
    "payplanof remittance claimindexed claimmigration claimoptions claimcover claimreview claimstate",
    "claimqueue claimrecord claimnumber claimaccount claimcounted claimslot claimdata claimgroup",
    "claimauthlimits claimauthof claimpayees claimremittance claimoverpaid claimrefund claimauthend",
    "claimrules claimlimits claimprices claimexternal claimauthopen claimunsent",
    "claimcard claimlonglist claimpricepart",
    // Appointments belong to a pool.
    "apcheckpoint",
    "apqual approfile apslot apcalendar apfree apoffer apoffering aprequest apmine apwait apmatch",
    "apagenda apload apmet apconduct appool apbatch apdemand apsupply apresult",
    "apreserved apreservedday apdeposit",
];

/// The tables that the sources under `path` build keys for, by a literal, a constant of the same file, or one that claims shares.
fn tables_in(path: &Path) -> Vec<String> {
    if path.is_dir() {
        return fs::read_dir(path).unwrap().flat_map(|it| tables_in(&it.unwrap().path())).collect();
    }
    let text = fs::read_to_string(path).unwrap() + include_str!("../../state_keys/claims.rs");
    let name = |call: &str| {
        let first = call.split_once(',')?.0.trim();
        let constant = text.split_once(&format!("const {first}: &str = "));
        let (name, _) = constant.map_or(first, |it| it.1).strip_prefix('"')?.split_once('"')?;
        Some(name.to_owned())
    };
    let builders = ["build", "composite"].map(|it| format!("{it}("));
    builders.iter().flat_map(|it| text.split(it.as_str()).skip(1)).filter_map(name).collect()
}

#[test]
fn every_table_either_moves_or_stays() {
    let all = tables_in(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
    let (moving, others): (BTreeSet<&str>, _) =
        all.iter().map(String::as_str).partition(|it| moved(it).is_some());
    let staying = BTreeSet::from_iter(STAYING.iter().flat_map(|it| it.split(' ')));
    let wrong = Vec::from_iter(others.symmetric_difference(&staying));
    assert!(wrong.is_empty(), "not classified, or listed in error: {wrong:?}");
    let walked = Vec::from_iter(include_str!("../walk.rs").split('"'));
    for table in moving {
        assert!(walked.contains(&table), "the walk does not reach {table}");
    }
}
