//! The same journey with patients on home channels.

use carecord_health::homes::Target;

use super::{emergency, run};
use crate::{Report, World, play::Play, routed::Routed};

/// With fewer functions than this on a home channel, the patients cannot have been there.
const AT_HOME_MIN: usize = 100;

/// Which patients are on home channels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Homes {
    /// All of both hospitals.
    All,
    /// Those of the first hospital, except the guardian.
    Mixed,
}

/// Like [`super::play`]. Every function that can run on a home channel must be tried, except those that manage channels and moves.
pub fn play_with_homes(world: &mut dyn World, homes: Homes) -> Result<Report, String> {
    let mut routed = Routed::new(world);
    let mut play = Play::begin(&mut routed)?;
    play.homes = Some(homes);
    let mut report = match homes {
        Homes::All => run(play, &[emergency::misuse])?,
        Homes::Mixed => run(play, &[emergency::misuse, super::moves::complete])?,
    };
    report.functions -= report.missing.len();
    report.missing.retain(|name| {
        Target::of(name, &[""]) != Target::Main
            && !name.starts_with("homes:")
            && !name.starts_with("moves:")
    });
    match routed.at_home.len() {
        AT_HOME_MIN.. => Ok(report),
        few => Err(format!("only {few} functions ran on a home channel")),
    }
}

/// Opens the home channels of the first `count` casts. Each cast's specialist is a visitor there.
pub(super) fn open(play: &mut Play<'_>, count: usize) -> Result<(), String> {
    for cast in &play.casts[..count] {
        let admin = |part: &str| cast.actor(part).cloned();
        play.world.open_home(&[
            admin("hospital-admin")?,
            admin("insurer-admin")?,
            admin("research-admin")?,
        ])?;
    }
    Ok(())
}
