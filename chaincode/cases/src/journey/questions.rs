//! A pool is opened, joined, asked and left.

use serde_json::{Value, json};

use crate::{
    cast::Cast,
    play::{Play, args},
};

const OPEN: &str = "a pool is there for the patients of its hospitals to join";

fn pool(c: &mut Cast) -> Value {
    let mut hospitals = [c.org("practitioner"), c.org("specialist")];
    hospitals.sort();
    json!({"id": c.new_id("pool"), "hospitals": hospitals, "budget": 1000, "smallest": 11, "exact": false})
}

fn question(c: &mut Cast) -> Value {
    let keys = [c.commitment(), c.commitment(), c.commitment()];
    json!({"id": c.new_id("question"), "pool": c.id("pool"), "epsilon": 100, "cells": 4,
        "sealed": {"text": c.commitment(), "keys": keys, "commitment": c.commitment()}})
}

pub(super) fn ask(play: &mut Play<'_>) -> Result<(), String> {
    play.by("researcher").own().call("questions:OpenPool", |c| args![pool(c)])?;
    // Both casts' pools have both hospitals.
    play.by("hospital-admin")
        .org()
        .free(&["pool"])
        .call("questions:NameAnswerer", |c| args![c.id("pool"), c.id("practitioner")])?;
    play.by("visited-admin")
        .call("questions:NameAnswerer", |c| args![c.id("pool"), c.id("specialist")])?;
    play.by("patient").public(OPEN).call("questions:Pools", |_| args!["", "10"])?;
    play.by("patient")
        .public(OPEN)
        .free(&["pool"])
        .call("questions:Join", |c| args![c.id("pool")])?;
    play.by("patient").own().call("questions:Joined", |_| args!["", "10"])?;
    play.by("practitioner").call("questions:Members", |c| args![c.id("pool"), "", "10"])?;
    play.by("researcher").org().call("questions:Ask", |c| args![question(c)])?;
    play.by("practitioner").own().call("questions:Mine", |_| args!["", "10"])?;
    play.by("practitioner")
        .call("questions:Answer", |c| args![c.id("question"), c.commitment()])?;
    play.by("researcher").call("questions:Get", |c| args![c.id("question")])?;
    play.by("patient").call("questions:Leave", |c| args![c.id("pool")])?;
    Ok(())
}
