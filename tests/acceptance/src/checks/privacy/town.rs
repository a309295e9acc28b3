//! A network of hospitals and insurers, and commands on it.

use std::path::PathBuf;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde_json::Value;

use crate::Context;
use crate::checks::growth::consortium::{node, organisation};
use crate::trial::Trial;

const PATIENCE: Duration = Duration::from_secs(300);

/// Each organisation `X` has the peer `x` and the user `registrar-X`, a hospital `doctor-X`, an insurer `clerk-X`.
pub(crate) struct Town {
    pub(crate) trial: Trial,
    /// Where files lie.
    pub(crate) desk: PathBuf,
}

impl Town {
    pub(crate) async fn up(
        context: &Context,
        name: &str,
        hospitals: &[&str],
        insurers: &[&str],
    ) -> Outcome<Self> {
        let orderers = ["orderer1", "orderer2", "orderer3"];
        Self::of(context, name, &topology(hospitals, insurers, &orderers)).await
    }

    pub(crate) async fn of(context: &Context, name: &str, topology: &str) -> Outcome<Self> {
        let desk = context.work.join(format!("{name}-desk"));
        std::fs::create_dir_all(&desk).map_err(|error| Failure::file(&desk, &error))?;
        Ok(Self { trial: Trial::up(context, name, topology).await?, desk })
    }

    /// What a command answers.
    pub(crate) async fn run(&self, line: &str) -> Outcome<Value> {
        let words = Vec::from_iter(line.split_whitespace().chain(["-o", "json"]));
        let said = self
            .trial
            .carecord(&words)
            .within(&self.desk)
            .succeed(PATIENCE)
            .await
            .map_err(|it| it.at(line))?;
        serde_json::from_str(&said.out).map_err(|error| Failure::new(Code::Short, error).at(line))
    }
}

pub(crate) fn topology(hospitals: &[&str], insurers: &[&str], orderers: &[&str]) -> String {
    let members = [hospitals, insurers].concat();
    let mut text = format!("name = 'town'\n{}", organisation("Orderer", "orderer"));
    text.extend(members.iter().map(|name| organisation(name, "peer")));
    text.extend(orderers.iter().map(|name| node(name, "Orderer")));
    text.extend(members.iter().map(|name| node(&name.to_lowercase(), name)));
    for (names, user, role) in [
        (&members[..], "registrar", "hospital-admin"),
        (hospitals, "doctor", "practitioner"),
        (insurers, "clerk", "insurer"),
    ] {
        text.extend(names.iter().map(|name| {
            format!("[[users]]\nname = '{user}-{name}'\norganisation = '{name}'\nrole = '{role}'\n")
        }));
    }
    text + &format!(
        "[[channels]]\nname = 'care'\norganisations = {members:?}\norderers = {orderers:?}\n\
         [[channels.chaincodes]]\nname = 'health'\nversion = '1.0'\n"
    )
}
