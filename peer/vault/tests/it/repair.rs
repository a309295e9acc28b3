//! Finding and replacing a vault's own damaged ciphertexts.

use std::fs;
use std::path::Path;
use std::time::Duration;

use carecord_vault::limits::VERIFIED_FAULTS_PER_ANSWER;

use crate::copies::Fleet;
use crate::recovery::Scene;
use crate::world::content;

const MEMBERS: [&str; 3] = ["WardMSP", "ClinicMSP", "LabMSP"];

/// For each fault at the first vault, whether the file was missing and whether it was repaired.
async fn verify(fleet: &Fleet, repair: bool) -> Vec<(bool, bool)> {
    let vault = fleet.vault(0).sdk(&fleet.ward.with_certificate("hospital-admin")).await;
    let (mut faults, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = vault.verify_page(&cursor, repair).await.unwrap();
        faults.extend(page.faults.iter().map(|it| (it.missing, it.repaired)));
        cursor = page.cursor;
        if cursor.is_empty() {
            return faults;
        }
    }
}

fn flip_last_bit(file: &Path) {
    let mut bytes = fs::read(file).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(file, bytes).unwrap();
}

#[tokio::test(start_paused = true)]
async fn changed_truncated_and_extended_files_are_found_and_replaced() {
    let (fleet, sealed) = (Fleet::of(&MEMBERS).await, content(1_000));
    let (_, cid) = fleet.record(&sealed).await;
    fleet.round(0).await;
    flip_last_bit(&fleet.file(1, &cid));
    for damaged in [vec![0; 1_000], sealed[..999].to_vec(), sealed.repeat(2)] {
        fs::write(fleet.file(0, &cid), damaged).unwrap();
        assert_eq!(verify(&fleet, false).await, [(false, false)]);
        assert_eq!(verify(&fleet, true).await, [(false, true)]);
        assert_eq!(fs::read(fleet.file(0, &cid)).unwrap(), sealed);
    }
    flip_last_bit(&fleet.file(0, &cid).with_extension("tree"));
    assert!(verify(&fleet, false).await.is_empty());
    assert_eq!(fleet.readable(&cid, &sealed).await, [0, 2]);
}

#[tokio::test(start_paused = true)]
async fn missing_files_without_a_copy_are_reported_on_every_page() {
    let fleet = Fleet::of(&MEMBERS).await;
    for size in 0..=VERIFIED_FAULTS_PER_ANSWER {
        fs::remove_file(fleet.file(0, &fleet.record(&content(100 + size)).await.1)).unwrap();
    }
    assert_eq!(verify(&fleet, true).await, [(true, false); VERIFIED_FAULTS_PER_ANSWER + 1]);
}

#[tokio::test(start_paused = true)]
async fn a_content_that_only_the_ledger_lists_is_fetched_or_reported() {
    for (is_copied, faults) in [(true, vec![]), (false, vec![(true, false)])] {
        let mut scene = Scene::of(3).await;
        if is_copied {
            scene.fleet.round(0).await;
        } else {
            scene.stop(1).await;
            scene.stop(2).await;
        }
        scene.lose(0).await;
        scene.start(0).await;
        assert_eq!(verify(&scene.fleet, false).await, faults);
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_read_starts_the_repair() {
    let (fleet, sealed) = (Fleet::of(&MEMBERS).await, content(300_000));
    let (_, cid) = fleet.record(&sealed).await;
    fleet.round(0).await;
    flip_last_bit(&fleet.file(0, &cid));
    assert_eq!(fleet.readable(&cid, &sealed).await, [1, 2]);
    let work = fleet.work(0);
    tokio::time::timeout(Duration::from_secs(5), work.until_idle()).await.unwrap();
    assert_eq!(fs::read(fleet.file(0, &cid)).unwrap(), sealed);
    let metrics = &fleet.vault(0).metrics;
    assert_eq!((metrics.damage_found.get(), metrics.damaged.get()), (1, 0));
}

#[tokio::test(start_paused = true)]
async fn only_the_organisations_own_operators_may_verify() {
    let fleet = Fleet::of(&MEMBERS).await;
    let operator = fleet.ward.with_certificate("hospital-admin");
    let without_role = fleet.ward.with_certificate("");
    for (at, caller) in [(0, &fleet.author), (0, &without_role), (1, &operator)] {
        let refusal = fleet.vault(at).sdk(caller).await.verify_page("", false).await.unwrap_err();
        assert!(refusal.to_string().contains("CR-VLT-031"), "{refusal}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_count_of_damage_ends_with_the_copy_that_another_vault_sends() {
    let (fleet, sealed) = (Fleet::of(&MEMBERS).await, content(1_000));
    let (_, cid) = fleet.record(&sealed).await;
    fleet.round(0).await;
    fs::remove_file(fleet.file(0, &cid)).unwrap();
    assert_eq!(verify(&fleet, false).await, [(true, false)]);
    assert_eq!(fleet.vault(0).metrics.damaged.get(), 1);
    assert_eq!(fleet.round(1).await.sent, 1);
    assert_eq!(fleet.vault(0).metrics.damaged.get(), 0);
}
