//! A study is published, joined, fed and left.

use carecord_health::{ids::Id, research::tag};
use serde_json::{Value, json};

use super::{DAY, records::new_record};
use crate::{
    cast::Cast,
    play::{Play, args},
};

const PUBLISHED: &str = "studies are published so that people can join them";

fn study(c: &mut Cast, name: &str) -> Value {
    json!({"id": c.new_id(name), "ethics": c.org("regulator"), "protocol": c.commitment(),
           "use": {"purpose": "DUO:0000006", "keeps": []}, "currency": "CARE", "reward": "25",
           "places": 2, "until": c.now + 100 * DAY})
}

pub(super) fn join(play: &mut Play<'_>) -> Result<(), String> {
    for name in ["study", "rejected", "declined"] {
        play.by("researcher").own().call("research:PublishStudy", |c| args![study(c, name)])?;
    }
    play.by("regulator").org().call("research:Approve", |c| args![c.id("study"), "permit"])?;
    play.by("regulator").call("research:Approve", |c| args![c.id("declined"), "permit"])?;
    play.by("regulator").call("research:Approve", |c| args![c.id("rejected"), "deny"])?;
    play.by("researcher").call("research:Settle", |c| args![c.id("rejected")])?;
    play.by("patient")
        .public(PUBLISHED)
        .free(&["study"])
        .call("research:Get", |c| args![c.id("study")])?;
    play.by("patient").public(PUBLISHED).call("research:List", |_| args!["", "10"])?;
    take_part(play)?;
    collect(play)?;
    search(play)?;
    play.by("patient").call("research:Withdraw", |c| args![c.id("study")])?;
    play.by("regulator").org().call("research:Suspend", |c| args![c.id("declined")])?;
    Ok(())
}

fn take_part(play: &mut Play<'_>) -> Result<(), String> {
    // Any study that is approved may be offered.
    play.by("practitioner")
        .org()
        .free(&["study"])
        .call("research:Offer", |c| args![c.id("study"), c.id("patient"), "0"])?;
    play.by("practitioner")
        .call("research:Offer", |c| args![c.id("declined"), c.id("patient"), "0"])?;
    play.by("patient").call("research:Decline", |c| args![c.id("declined")])?;
    play.by("patient").call("research:Accept", |c| {
        args![json!({"study": c.id("study"), "grant": c.new_id("research grant"),
            "use": {"permission": "DUO:0000006", "diseases": [], "conditions": []}})]
    })?;
    play.by("patient").own().call("research:ListMine", |_| args!["", "10"])?;
    Ok(())
}

fn collect(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").call("records:Add", |c| {
        let mut record = new_record(c, "contribution", &[]);
        record["tags"] = json!([Id::new(c.id("study")).map(|study| tag(&study))]);
        args![record]
    })?;
    play.by("practitioner")
        .call("research:Contribute", |c| args![c.id("study"), c.id("contribution")])?;
    play.by("researcher").org().call("research:Collect", |c| args![c.id("study"), "", "10"])?;
    Ok(())
}

fn search(play: &mut Play<'_>) -> Result<(), String> {
    play.by("researcher").org().call("research:Search", |c| {
        args![json!({"id": c.new_id("search"), "study": c.id("study"), "query": c.commitment()})]
    })?;
    play.by("practitioner")
        .public("each hospital answers for itself, once")
        .free(&["search"])
        .call("research:AnswerSearch", |c| args![c.id("search"), "0"])?;
    play.by("researcher").org().call("research:Answers", |c| args![c.id("search"), "", "10"])?;
    Ok(())
}
