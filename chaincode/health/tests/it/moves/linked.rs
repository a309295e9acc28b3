//! A record returns to a channel with another account than the one that left it there.

use super::*;
use crate::office::{
    closure::{terms, twin},
    officers,
};

/// Also returns a records officer of hospital A, and three accounts, of which Ann's is the first.
fn world() -> (World, Person, [Person; 3]) {
    let mut town = Town::new();
    let [officer, _] = officers(&mut town);
    let accounts = [town.patient.clone(), twin(&mut town), twin(&mut town)];
    (World::of(town), officer, accounts)
}

fn link(world: &mut World, place: &str, officer: &Person, duplicate: &Person, kept: &Person) {
    for by in [&officer.identity, &admin(WITNESSES[0])] {
        let _: Value = world.on(place).ok(by, &["office:Close", &terms(duplicate, Some(kept))]);
    }
}

fn travel(world: &mut World, who: &Person, hospitals: &[&str]) {
    world.ann = who.clone();
    hospitals.iter().for_each(|to| world.move_to(to));
}

#[test]
fn an_abandoned_import_does_not_delete_what_has_become_another_accounts() {
    let (mut world, officer, [ann, kept, _]) = world();
    let (moving, record) = (world.begin(A), world.record.clone());
    world.copy(&moving, |_| ());
    let _: Value = world.on(MAIN).ok(&admin(A), &["moves:Cancel", &ann.id]);
    link(&mut world, MAIN, &officer, &ann, &kept);
    travel(&mut world, &kept, &[A]);
    travel(&mut world, &ann, &[A]);
    assert!(opens(world.on(A), &kept, &record, "PATRQT"));
}

#[test]
fn a_record_returns_after_a_wrong_link_and_the_right_one() {
    let (mut world, officer, [ann, wrong, right]) = world();
    let record = world.record.clone();
    link(&mut world, MAIN, &officer, &ann, &wrong);
    travel(&mut world, &wrong, &[B, A]);
    travel(&mut world, &ann, &[A]);
    travel(&mut world, &right, &[A]);
    let _: Value = world.on(A).ok(&officer.identity, &["office:Reopen", &ann.id]);
    link(&mut world, A, &officer, &ann, &right);
    travel(&mut world, &right, &[B]);
    assert!(opens(world.on(B), &right, &record, "PATRQT"));
}

#[test]
fn a_false_link_in_an_import_takes_no_record_from_a_patient_who_is_here_or_arriving() {
    for has_arrived in [false, true] {
        let (mut world, _, [ann, thief, _]) = world();
        let (record, moving) = (world.record.clone(), world.begin(A));
        world.copy(&moving, |_| ());
        if has_arrived {
            world.move_to(A);
        }
        world.ann = thief.clone();
        world.begin(A);
        assert!(world.on(A).ok::<bool>(&admin(A), &["moves:Prepare", &thief.id]));
        let rows = json!([
            {"key": composite("refiled", &[&thief.id, &record]).unwrap(), "value": json!({"account": ann.id, "hidden": false}).to_string()},
            {"key": composite("record", &[&record]).unwrap(), "value": json!({"owner": thief.id}).to_string()},
        ]);
        world.town.refused(&admin(A), &["moves:Import", &thief.id, &rows.to_string()], "CR-CC-040");
    }
}
