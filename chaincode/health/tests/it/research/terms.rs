//! Data-use terms against a second implementation of them.

use carecord_health::{
    ids::Id,
    research::duo::{Condition, Consented, Intended, Permission, covers},
};

/// The truth of data-use terms, a second time: as sets of purposes and bits.
fn reference(consent: &Consented, study: &Intended) -> bool {
    let purposes: &[Permission] = match consent.permission {
        Permission::Unrestricted | Permission::General => {
            &[Permission::General, Permission::Health, Permission::Disease, Permission::Ancestry]
        }
        Permission::Health => &[Permission::Health, Permission::Disease],
        Permission::Disease => &[Permission::Disease],
        Permission::Ancestry => &[Permission::Ancestry],
    };
    if !purposes.contains(&study.purpose) {
        return false;
    }
    if consent.permission == Permission::Disease
        && !consent.diseases.iter().any(|d| Some(d) == study.disease.as_ref())
    {
        return false;
    }
    let mut kept: std::collections::BTreeSet<&str> =
        study.keeps.iter().map(|c| c.as_str()).collect();
    kept.insert("DUO:0000021");
    if kept.contains("DUO:0000018") {
        kept.extend(["DUO:0000045", "DUO:0000046"]);
    }
    if kept.contains("DUO:0000045") && kept.contains("DUO:0000046") {
        kept.insert("DUO:0000018");
    }
    if study.purpose != Permission::Ancestry {
        kept.insert("DUO:0000044");
    }
    consent.conditions.iter().all(|c| kept.contains(c.as_str()))
}

#[test]
fn consent_covers_a_study_as_the_table_says() {
    use rand::{RngExt, SeedableRng};
    let (mut yes, mut no) = (0, 0);
    for seed in 0..100_000 {
        let mut rng = rand_chacha::ChaCha8Rng::seed_from_u64(seed);
        let mut word = || Permission::ALL[rng.random_range(0..5)];
        let (permission, purpose) = (word(), word());
        let mut some = |odds: f64| -> Vec<Condition> {
            Condition::ALL.iter().copied().filter(|_| rng.random_bool(odds)).collect()
        };
        let (conditions, keeps) = (some(0.15), some(0.5));
        let disease = |n: u32| Id::new(format!("{n:032x}")).unwrap();
        let diseases = match permission {
            Permission::Disease => (0..rng.random_range(1..4)).map(disease).collect(),
            _ => vec![],
        };
        let consent = Consented { permission, diseases, conditions };
        let named = (purpose == Permission::Disease).then(|| disease(rng.random_range(0..4)));
        let study = Intended { purpose, disease: named, keeps };
        let found = covers(&consent, &study);
        assert_eq!(found, reference(&consent, &study), "seed {seed}: {consent:?} {study:?}");
        if found { yes += 1 } else { no += 1 }
    }
    assert!(yes > 10_000 && no > 10_000, "{yes} {no}");
}
