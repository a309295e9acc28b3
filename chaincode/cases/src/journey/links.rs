//! A record is shared by a link.

use serde_json::json;

use super::DAY;
use crate::play::{Play, args};

pub(super) fn share(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient").call("links:Share", |c| {
        args![
            json!({"id": c.new_id("link"), "portal": c.org("patient"), "records": [c.id("record")],
                     "until": c.now + DAY, "openings": 3})
        ]
    })?;
    play.by("hospital-admin").org().call("links:Open", |c| args![c.id("link"), "permit"])?;
    play.by("patient")
        .colleagues(&["hospital-admin"])
        .call("links:Get", |c| args![c.id("link")])?;
    play.by("hospital-admin").org().call("links:Serves", |c| args![c.id("link")])?;
    play.by("patient").own().call("links:Mine", |_| args![])?;
    play.by("patient").call("links:Revoke", |c| args![c.id("link")])?;
    Ok(())
}
