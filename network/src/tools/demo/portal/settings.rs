//! The demo's portal and its settings: display names, and the bank details that bills show.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use carecord_portal::Config;

use super::{data, users};
use crate::codes::Code;
use crate::consortium::portals::Home;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, read_text, replace_file};

const ORGANISATION: &str = "HospitalA";

/// The number is one of those that are reserved for fiction.
const HELP: &str = "phone = \"+44 20 7946 0123\"\nhours = \"Monday to Friday, 8:00 to 18:00\"\n";

/// Adds the portal and the settings that it lacks, and keeps those that it has. A running portal is stopped if they change.
pub(crate) fn add_portal(dir: &NetworkDir) -> Outcome<Home> {
    let home = match Home::all(dir).into_iter().find(|home| home.organisation == ORGANISATION) {
        Some(home) => home,
        None => new_portal(dir)?,
    };
    let added_names = add_names(&home)?;
    let payee = &data::catalogue().hospitals[ORGANISATION].name;
    let billing = format!("payee = {payee:?}\naccount = \"Example Bank, account 0000 1234\"\n");
    let added_billing = add_table(&home, "billing", &billing)?;
    let added_help = add_table(&home, "help", HELP)?;
    if added_names || added_billing || added_help {
        home.stop()?;
    }
    Ok(home)
}

fn new_portal(dir: &NetworkDir) -> Outcome<Home> {
    let file = dir.read()?;
    let home = Home::add((dir, &file), ORGANISATION, &file.channel(None)?.name, None)?;
    at_localhost(home.config()?).save(&home.config_file())?;
    Ok(home)
}

/// Browsers refuse passkeys on a page whose host is an IP address.
pub(crate) fn at_localhost(mut config: Config) -> Config {
    if config.name.is_none() && config.tls.is_none() && config.listen.ip() == Ipv4Addr::LOCALHOST {
        config.name = Some("localhost".to_owned());
    }
    config
}

fn add_names(home: &Home) -> Outcome<bool> {
    let path = home.path().join("names.toml");
    let text = if path.exists() { read_text(&path)? } else { String::new() };
    let present: BTreeMap<String, String> = toml::from_str(&text)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))?;

    let catalogue = data::catalogue();
    let mut names = BTreeMap::new();
    for (user, doctor) in &catalogue.doctors {
        names.insert(user.clone(), doctor.name());
    }
    for (organisation, hospital) in &catalogue.hospitals {
        names.insert(organisation.clone(), hospital.name.clone());
    }
    for (key, name) in users::DISPLAY_NAMES {
        names.insert(key.to_owned(), name.to_owned());
    }
    names.extend(present.clone());
    if names == present {
        return Ok(false);
    }
    replace_file(&path, toml::to_string(&names).expect("names are plain text").as_bytes())?;
    Ok(true)
}

fn add_table(home: &Home, name: &str, settings: &str) -> Outcome<bool> {
    let path = home.config_file();
    let text = read_text(&path)?;
    if text.parse::<toml::Table>().is_ok_and(|table| table.contains_key(name)) {
        return Ok(false);
    }
    replace_file(&path, format!("{text}\n[{name}]\n{settings}").as_bytes())?;
    Ok(true)
}
