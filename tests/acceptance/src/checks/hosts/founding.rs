//! The page about hosts from top to bottom, and a search of every disk for the others' keys.

use std::time::{Duration, Instant};

use aho_corasick::AhoCorasick;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use super::DOCUMENT;
use crate::disk::files;
use crate::lab::{HOSTS, Lab, SECOND_HOST, Writers};
use crate::{Context, Finding};

const FOUNDING_MAX: Duration = Duration::from_secs(60);
const AFTER: [&str; 5] = [
    "Register people",
    "Work across hosts",
    "Deploy chaincode",
    "Add a member later",
    "Check the network",
];
/// What stands before the secret number in a key of P-256, and that number's length.
const BEFORE_SECRET: &[u8] = &[0x02, 0x01, 0x01, 0x04, 0x20];
const SECRET_BYTES: usize = 32;

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let (mut lab, members) = (Lab::up(context).await?, &HOSTS[..5]);
    let begun = Instant::now();
    let mut commands = lab.follow(DOCUMENT, "Bootstrap the network").await?;
    let took = begun.elapsed();
    for heading in AFTER {
        commands += lab.follow(DOCUMENT, heading).await?;
    }
    let all = begun.elapsed();
    let calls = Writers::start(&lab, members).await?.stop(&lab).await?;
    let verdict = lab.judge(members, &calls.promises()).await?;
    let (keys, strayed) = strayed_keys(&lab)?;
    let figure = format!(
        "founded in {:.1} s; {commands} commands as written in {:.1} s; of {keys} private keys {} are on another host or in the exchanged files; {verdict}",
        took.as_secs_f64(),
        all.as_secs_f64(),
        strayed.len()
    );
    let finding = Finding::new(figure, took < FOUNDING_MAX && strayed.is_empty() && verdict.ok());
    Ok(strayed.into_iter().chain(verdict.wrong()).fold(finding, Finding::remark))
}

/// How many keys there are, and the files that have one of another host.
fn strayed_keys(lab: &Lab) -> Outcome<(usize, Vec<String>)> {
    let places = HOSTS.iter().map(|name| lab.disk(name)).chain([lab.post()]);
    let places = places.map(|place| files(&place)).collect::<Outcome<Vec<_>>>()?;
    let (mut keys, mut strayed) = (0, Vec::new());
    for (own, name) in HOSTS.iter().enumerate().take_while(|it| *it.1 != SECOND_HOST) {
        let secrets = Vec::from_iter(places[own].iter().flat_map(|(_, bytes)| secrets(bytes)));
        let search = AhoCorasick::new(secrets.iter().flat_map(|it| spellings(it)));
        let search = search.map_err(|error| Failure::new(Code::Short, error))?;
        for (place, files) in places.iter().enumerate() {
            let mut found = files
                .iter()
                .filter(|(_, bytes)| search.is_match(&unwrapped(bytes)) || search.is_match(bytes));
            if place != own {
                strayed.extend(
                    found.map(|(path, _)| format!("{} has a key of {name}", path.display())),
                );
            } else if found.next().is_none() {
                return Err(
                    Failure::new(Code::Short, "the search does not find its own keys").at(name)
                );
            }
        }
        keys += secrets.len();
    }
    Ok((keys, strayed))
}

/// The secret numbers of the keys in a file of PEM.
fn secrets(bytes: &[u8]) -> Vec<Vec<u8>> {
    let secret = |key: &pem::Pem| {
        let der = key.contents();
        let at = der.windows(BEFORE_SECRET.len()).position(|it| it == BEFORE_SECRET);
        let from = at
            .map_or_else(|| der.len().saturating_sub(SECRET_BYTES), |at| at + BEFORE_SECRET.len());
        Vec::from_iter(der[from..].iter().copied().take(SECRET_BYTES))
    };
    let all = pem::parse_many(bytes).unwrap_or_default();
    all.iter().filter(|it| it.tag().ends_with("PRIVATE KEY")).map(secret).collect()
}

/// As it is, in hexadecimal digits, and in base64 wherever it may begin.
fn spellings(secret: &[u8]) -> impl Iterator<Item = Vec<u8>> {
    let shifted = (0..3).map(|from| STANDARD.encode(&secret[from..from + 27]).into_bytes());
    shifted.chain([secret.to_vec(), hex::encode(secret).into_bytes()])
}

fn unwrapped(bytes: &[u8]) -> Vec<u8> {
    bytes.iter().copied().filter(|byte| *byte != b'\n').collect()
}
