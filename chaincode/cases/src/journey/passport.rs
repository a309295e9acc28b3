//! A hospital names an issuer of passports, who revokes one and retires.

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
    play.by("hospital-admin")
        .org()
        .call("passport:EndIssuer", |c| args![c.id("issuer"), "retired"])?;
    Ok(())
}
