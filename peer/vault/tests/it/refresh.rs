//! After a refresh, any two current shares give the key, and a share from before fits none of them.

use carecord_proto::carecord::vault::Wrap;
use carecord_sdk::wrap::join;

use crate::recovery::Scene;
use crate::shares::on_disk;
use crate::world::running::acquaint;
use crate::world::{CHANNEL, now};

async fn stored() -> Scene {
    let scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    scene.fleet.vault(0).service.allow_refreshes();
    scene
}

async fn refresh(scene: &Scene) {
    scene.fleet.vault(0).service.refresh_channel(CHANNEL).await.unwrap();
    scene.until(async || scene.is_idle()).await;
}

fn original(scene: &Scene) -> [Wrap; 3] {
    [0, 1, 2].map(|at| scene.share(&scene.record, at).unwrap())
}

async fn current(scene: &Scene) -> Vec<Wrap> {
    let mut shares = Vec::new();
    for at in scene.running() {
        shares.extend(scene.released(&scene.record, at).await);
    }
    shares
}

/// How many pairs of a share from each list give the wrap.
fn fitting(scene: &Scene, some: &[Wrap], others: &[Wrap]) -> usize {
    let [one, other, _] = original(scene);
    let whole = join(&one, &other).ok();
    some.iter().flat_map(|a| others.iter().filter(|b| join(a, b).ok() == whole)).count()
}

#[tokio::test(start_paused = true)]
async fn each_refresh_makes_all_earlier_shares_worthless() {
    let scene = stored().await;
    let mut earlier = original(&scene).to_vec();
    for _ in 0..2 {
        refresh(&scene).await;
        // A client's repeated write does not bring the original shares back.
        let vault = scene.fleet.vault(1).sdk(&scene.patient).await;
        vault.put_wraps(&scene.record.id, vec![earlier[1].clone()], "").await.unwrap();
        let now = current(&scene).await;
        assert_eq!((fitting(&scene, &now, &now), fitting(&scene, &now, &earlier)), (6, 0));
        earlier.extend(now);
    }
    for (at, share) in original(&scene).iter().enumerate() {
        scene.fleet.vault(at).service.sweep(now()).await.unwrap();
        assert!(!on_disk(scene.fleet.dir(at), &share.ciphertext));
    }
}

#[tokio::test(start_paused = true)]
async fn no_share_changes_while_a_holder_is_down() {
    let mut scene = stored().await;
    scene.stop(2).await;
    scene.fleet.vault(0).service.refresh_channel(CHANNEL).await.unwrap();
    scene.until(async || scene.fleet.vault(0).service.refreshing_records() == 1).await;
    assert_eq!(current(&scene).await, original(&scene)[..2]);
    scene.restart(2).await;
    scene.until(async || scene.is_idle()).await;
    let now = current(&scene).await;
    assert_eq!((fitting(&scene, &now, &now), fitting(&scene, &now, &original(&scene))), (6, 0));
}

#[tokio::test(start_paused = true)]
async fn a_refresh_waits_for_a_holder_that_the_channel_does_not_list_yet() {
    let mut scene = stored().await;
    scene.stop(2).await;
    acquaint(&[scene.fleet.vault(0), scene.fleet.vault(1)]).await;
    scene.fleet.vault(0).service.refresh_channel(CHANNEL).await.unwrap();
    scene.until(async || scene.fleet.vault(0).service.unchecked_channels() == 0).await;
    scene.start(2).await;
    scene.until(async || scene.is_idle()).await;
    let now = current(&scene).await;
    assert_eq!((fitting(&scene, &now, &now), fitting(&scene, &now, &original(&scene))), (6, 0));
}

#[tokio::test(start_paused = true)]
async fn a_vault_with_a_share_from_before_the_refresh_gets_the_current_one() {
    let mut scene = stored().await;
    refresh(&scene).await;
    let refreshed = current(&scene).await;
    scene.lose(1).await;
    scene.restart(1).await;
    scene.store(&scene.record).await;
    assert_eq!(current(&scene).await[1], original(&scene)[1]);
    scene.until(async || scene.is_idle()).await;
    assert_eq!(current(&scene).await, refreshed);
}

#[tokio::test(start_paused = true)]
async fn a_vault_begins_no_refresh_unless_it_is_allowed_to() {
    let scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    refresh(&scene).await;
    assert_eq!(current(&scene).await, original(&scene));
}
