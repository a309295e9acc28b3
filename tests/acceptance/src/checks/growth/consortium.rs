//! Topologies of any number of hospitals, of which a majority must endorse.

use carecord::error::Outcome;

use crate::trial::Trial;
use crate::{Context, homes};

/// A user of the first hospital.
pub(super) const USER: &str = "client";

/// Three orderers and a peer for each hospital; the first has `spare` more.
pub(super) fn topology(hospitals: usize, spare: usize) -> String {
    with_chaincode(hospitals, spare, "bench")
}

/// The same with the health chaincode, and a registrar at each hospital.
pub(super) fn health_topology(hospitals: usize) -> String {
    let registrar = |name: String| {
        format!(
            "[[users]]\nname = 'registrar-{name}'\norganisation = '{name}'\nrole = 'hospital-admin'\n"
        )
    };
    let mut text = with_chaincode(hospitals, 0, "health");
    text.extend((0..hospitals).map(hospital).map(registrar));
    text
}

/// Starts that network. Each hospital has a home channel, and the next two are its witnesses.
pub(crate) async fn with_homes(context: &Context, name: &str, hospitals: usize) -> Outcome<Trial> {
    let mut trial = Trial::without_homes(context, name, &health_topology(hospitals)).await?;
    for number in 0..hospitals {
        let [own, one, other] = [0, 1, 2].map(|step| hospital((number + step) % hospitals));
        homes::open(&mut trial, &own, [&one, &other]).await?;
    }
    Ok(trial)
}

pub(super) fn hospital(number: usize) -> String {
    format!("H{number:02}")
}

fn with_chaincode(hospitals: usize, spare: usize, chaincode: &str) -> String {
    let names = Vec::from_iter((0..hospitals).map(hospital));
    let orderers = ["orderer1", "orderer2", "orderer3"];
    let mut text = format!("name = 'consortium'\n{}", organisation("Orderer", "orderer"));
    text.extend(names.iter().map(|name| organisation(name, "peer")));
    text.extend(orderers.map(|name| node(name, "Orderer")));
    text.extend(names.iter().map(|name| node(&name.to_lowercase(), name)));
    text.extend((0..spare).map(|number| node(&format!("spare{number}"), "H00")));
    text + &format!(
        "[[channels]]\nname = 'care'\norganisations = {names:?}\norderers = {orderers:?}\n\
         [[channels.chaincodes]]\nname = '{chaincode}'\nversion = '1.0'\n\
         [[users]]\nname = '{USER}'\norganisation = 'H00'\nrole = 'practitioner'\n"
    )
}

pub(crate) fn organisation(name: &str, role: &str) -> String {
    let domain = format!("{}.carecord.test", name.to_lowercase());
    format!(
        "[[organisations]]\nname = '{name}'\nmsp_id = '{name}MSP'\ndomain = '{domain}'\nrole = '{role}'\n"
    )
}

pub(crate) fn node(name: &str, organisation: &str) -> String {
    format!("[[nodes]]\nname = '{name}'\norganisation = '{organisation}'\n")
}
