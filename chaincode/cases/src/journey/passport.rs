//! A hospital names an issuer of passports, who revokes one and retires.

use serde_json::json;

use crate::play::{Play, args};

const PUBLIC: &str = "anybody verifies a passport";

pub(super) fn issue(play: &mut Play<'_>) -> Result<(), String> {
    let named = play.by("hospital-admin").org().call("passport:NameIssuer", |c| {
        args![c.id("practitioner"), "https://portal.hospital.example"]
    })?;
    play.note("issuer", &named, "/key")?;
    play.by("practitioner")
        .colleagues(&["hospital-admin"])
        .call("passport:Revoke", |c| args![c.id("issuer"), c.new_id("passport")])?;
    play.by("patient").public(PUBLIC).call("passport:Issuers", |_| args!["", "10"])?;
    play.by("patient")
        .public(PUBLIC)
        .free(&["issuer"])
        .call("passport:Revoked", |c| args![c.id("issuer")])?;
    play.by("patient")
        .public(PUBLIC)
        .free(&["issuer"])
        .call("passport:Suspended", |c| args![json!([c.id("issuer")])])?;
    play.by("hospital-admin")
        .public("every portal publishes revocations, and registrars read the blocks anyway")
        .free(&["record"])
        .call("passport:Lapsed", |c| args![json!([{"record": c.id("record"), "version": 1}])])?;
    play.by("hospital-admin")
        .org()
        .call("passport:EndIssuer", |c| args![c.id("issuer"), "retired"])?;
    Ok(())
}
