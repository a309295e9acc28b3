//! Pools and their budgets.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::page::Page;

use crate::people;
use crate::town::{Person, Town, random_id};

fn open(town: &mut Town, exact: bool) -> String {
    let (id, hospitals) = (random_id(), ["HospitalAMSP", "HospitalBMSP"]);
    let new =
        json!({"id": id, "hospitals": hospitals, "budget": 1000, "smallest": 11, "exact": exact});
    let _: Value =
        town.ok(&town.researcher.identity.clone(), &["questions:OpenPool", &new.to_string()]);
    id
}

fn agreed(town: &mut Town, exact: bool) -> String {
    let pool = open(town, exact);
    for (admin, answerer) in [
        (town.admin_a.clone(), town.author.id.clone()),
        (town.admin_b.clone(), town.doctor.id.clone()),
    ] {
        let _: Value = town.ok(&admin, &["questions:NameAnswerer", &pool, &answerer]);
    }
    pool
}

fn question(pool: &str, epsilon: Option<u32>) -> String {
    let key = "0".repeat(64);
    let sealed = json!({"text": key, "keys": [key, key, key], "commitment": key});
    json!({"id": random_id(), "pool": pool, "epsilon": epsilon, "cells": 1, "sealed": sealed})
        .to_string()
}

#[test]
fn a_budget_is_spent_to_its_last_thousandth_and_no_further() {
    let mut town = Town::new();
    let pool = agreed(&mut town, true);
    people!(town: researcher);
    let steps = [
        (Some(999), true),
        (Some(2), false),
        (Some(u32::MAX), false),
        (Some(1), true),
        (Some(1), false),
        (None, true),
        (None, false),
    ];
    for (epsilon, is_covered) in steps {
        let args = ["questions:Ask", &question(&pool, epsilon)];
        match is_covered {
            true => drop(town.ok::<Value>(&researcher.identity, &args)),
            false => town.refused(&researcher.identity, &args, "CR-CC-063"),
        }
    }
    town.refused(&researcher.identity, &["questions:Ask", &question(&pool, Some(0))], "CR-CC-010");
}

#[test]
fn nothing_is_asked_before_each_hospital_has_agreed() {
    let mut town = Town::new();
    let pool = open(&mut town, false);
    town.refused(
        &town.researcher.identity.clone(),
        &["questions:Ask", &question(&pool, Some(1))],
        "CR-CC-050",
    );
}

#[test]
fn a_hospital_answers_once_since_a_second_part_could_be_subtracted_from_the_first() {
    let mut town = Town::new();
    let pool = agreed(&mut town, false);
    people!(town: researcher, doctor);
    let asked: Value = town.ok(&researcher.identity, &["questions:Ask", &question(&pool, Some(1))]);
    let args = ["questions:Answer", asked["id"].as_str().unwrap(), "0123456789abcdef"];
    let () = town.ok(&doctor.identity, &args);
    town.refused(&doctor.identity, &args, "CR-CC-040");
}

#[test]
fn the_parts_of_an_exact_answer_have_one_format_and_noisy_ones_may_differ() {
    // The numbers of the first hospital's part, of a refused part of the second, and of an accepted one.
    for (epsilon, first, refused, accepted) in
        [(None, 4, 5, 2), (None, 6, 2, 5), (Some(1), 3, 2, 1)]
    {
        let mut town = Town::new();
        let pool = agreed(&mut town, true);
        people!(town: researcher, author, doctor);
        let asked: Value =
            town.ok(&researcher.identity, &["questions:Ask", &question(&pool, epsilon)]);
        let id = asked["id"].as_str().unwrap();
        let [first, refused, accepted] = [first, refused, accepted].map(|it| "0".repeat(16 * it));
        let () = town.ok(&author.identity, &["questions:Answer", id, &first]);
        town.refused(&doctor.identity, &["questions:Answer", id, &refused], "CR-CC-010");
        let () = town.ok(&doctor.identity, &["questions:Answer", id, &accepted]);
    }
}

#[test]
fn nobody_is_ever_in_two_pools_with_exact_answers_and_who_leaves_is_not_counted() {
    let mut town = Town::new();
    let (one, other) = (agreed(&mut town, true), agreed(&mut town, true));
    people!(town: patient, author, doctor);
    let members = |town: &mut Town, by: &Person| {
        town.ok::<Page<String>>(&by.identity, &["questions:Members", &one, "", "10"]).items
    };
    let _: Value = town.ok(&patient.identity, &["questions:Join", &one]);
    assert_eq!(
        (members(&mut town, &author), members(&mut town, &doctor)),
        (vec![patient.id.clone()], vec![])
    );
    let () = town.ok(&patient.identity, &["questions:Leave", &one]);
    assert!(members(&mut town, &author).is_empty());
    town.refused(&patient.identity, &["questions:Join", &other], "CR-CC-050");
}

#[test]
fn a_persons_cohorts_share_one_limit_and_leaving_returns_only_what_is_unspent() {
    let mut town = Town::new();
    let pools = [(); 12].map(|()| agreed(&mut town, false));
    people!(town: patient, other_patient, researcher);
    let join = |at: usize| ["questions:Join", pools[at].as_str()];
    for at in 0..10 {
        let _: Value = town.ok(&patient.identity, &join(at));
    }
    town.refused(&patient.identity, &join(10), "CR-CC-063");
    let _: Value = town.ok(&other_patient.identity, &join(10));
    let _: Value = town.ok(&researcher.identity, &["questions:Ask", &question(&pools[0], Some(1))]);
    for pool in &pools[..2] {
        town.ok::<()>(&patient.identity, &["questions:Leave", pool]);
    }
    let _: Value = town.ok(&patient.identity, &join(10));
    town.refused(&patient.identity, &join(11), "CR-CC-063");
    let _: Value = town.ok(&patient.identity, &join(0));
}
