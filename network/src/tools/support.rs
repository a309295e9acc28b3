//! A bundle for support: versions, configuration, metrics and the ends of the logs of a network's nodes, in one archive.
//!
//! Nothing is taken from a folder of keys or of data. People's names are painted over in what is taken, and it is then scanned as
//! disks are ([`crate::tools::scan`]); if anything is found, no archive is written.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::Path;

use aho_corasick::{AhoCorasick, MatchKind};
use flate2::{Compression, write::GzEncoder};
use serde_json::json;

use crate::base::node_config::NodeConfig;
use crate::base::process::Process;
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup::http_get;
use crate::state::{NetworkFile, NodeEntry, replace_secret};
use crate::tools::scan::{self, Class, Terms};

/// Bytes of the end of each log.
const LOG_BYTES_MAX: u64 = 4 << 20;
const FOLDER: &str = "carecord-bundle";
const PERSON: &str = "[person]";
const LEFT_OUT: &str = "[left out]";
/// In a CA's log this begins what a caller was told, which may name anybody who has or wants an identity.
const CA_REASONS: [&str; 2] = [" reason=", ",\"reason\":"];

/// A file of the bundle, and its text.
type Part = (String, String);

/// Writes the bundle to `out`, unless the scan finds a private key or one of `terms` in it; answers its files.
pub fn bundle(file: &NetworkFile, mut terms: Terms, out: &Path) -> Outcome<Vec<String>> {
    let names = Names::of(file)?;
    let parts = file.nodes.iter().flat_map(parts_of).chain([overview(file)]);
    let parts = Vec::from_iter(parts.map(|(name, text)| (name, names.paint_over(&text))));
    terms.add_text(Class::DataKey, "PRIVATE KEY");
    let found = scan::texts(&parts, &terms)?;
    if !found.is_empty() {
        let cause = format!("no bundle is written: {}", found.join("; "));
        return Err(Failure::foreign(scan::LEAK, crate::error::Exit::Failed, cause)
            .hint("remove those lines from the node's log or configuration, and try again"));
    }
    replace_secret(out, &archive(&parts).map_err(|error| Failure::file(out, &error))?)?;
    Ok(parts.into_iter().map(|(name, _)| name).collect())
}

fn overview(file: &NetworkFile) -> Part {
    let node = |node: &NodeEntry| {
        json!({
            "name": node.name, "role": node.role, "msp_id": node.msp_id, "address": node.address,
            "runs": Process::of_file(&node.pid_file).is_some(),
        })
    };
    let overview = json!({
        "schema": "carecord.bundle/v1", "made": moment(now_unix_s()),
        "version": env!("CARGO_PKG_VERSION"), "network_made_by": file.version,
        "kernel": std::fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default().trim(),
        "nodes": Vec::from_iter(file.nodes.iter().map(node)),
        "channels": file.channels, "chaincodes": file.chaincodes, "people": file.users.len(),
    });
    ("network.json".to_owned(), format!("{overview:#}\n"))
}

/// What cannot be had is said in its place: a bundle is wanted when things are broken.
fn parts_of(node: &NodeEntry) -> [Part; 5] {
    let asked = |path| http_get(node, path).map(|(_, body)| body);
    [
        ("node.toml", configuration(node).map_err(|failure| io::Error::other(failure.code()))),
        ("node.log", log(node)),
        ("metrics.txt", asked("/metrics")),
        ("health.json", asked("/healthz")),
        ("version.json", asked("/version")),
    ]
    .map(|(name, text)| match text {
        Ok(text) => (format!("{}/{name}", node.name), text),
        Err(error) => (format!("{}/{name}.missing", node.name), format!("{error}\n")),
    })
}

/// Written anew, so without comments, and without the values in which operators keep secrets.
fn configuration(node: &NodeEntry) -> Outcome<String> {
    let mut config = NodeConfig::load(&node.config_file)?;
    config.chaincode_values.values_mut().for_each(|value| *value = LEFT_OUT.into());
    for builder in &mut config.chaincode_builders {
        builder.environment.values_mut().for_each(|value| LEFT_OUT.clone_into(value));
    }
    if let Some(store) = config.vault.as_mut().and_then(|vault| vault.contents.as_mut()) {
        LEFT_OUT.clone_into(store);
    }
    Ok(config.to_toml())
}

fn log(node: &NodeEntry) -> io::Result<String> {
    let (mut file, mut bytes) = (File::open(&node.log_file)?, Vec::new());
    let begin = file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(LOG_BYTES_MAX)))?;
    file.take(LOG_BYTES_MAX).read_to_end(&mut bytes)?;
    let whole = |line: &str| {
        let reason = CA_REASONS.iter().find_map(|word| line.split_once(word));
        match reason.filter(|_| node.role == "ca") {
            Some((before, _)) => format!("{before} {LEFT_OUT}\n"),
            None => format!("{line}\n"),
        }
    };
    Ok(String::from_utf8_lossy(&bytes).lines().skip(usize::from(begin > 0)).map(whole).collect())
}

fn archive(parts: &[Part]) -> io::Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
    for (name, text) in parts {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        header.set_mode(0o644);
        header.set_mtime(now_unix_s().unsigned_abs());
        archive.append_data(&mut header, format!("{FOLDER}/{name}"), text.as_bytes())?;
    }
    archive.into_inner()?.finish()
}

/// The people whom a network's folder knows.
struct Names(AhoCorasick);

impl Names {
    /// Who is called as a node or as every organisation's administrator is, is not known by that name.
    fn of(file: &NetworkFile) -> Outcome<Self> {
        let names = file.users.iter().map(|user| user.name.as_str());
        let names = names.filter(|name| *name != "Admin" && file.node(name).is_err());
        let mut builder = AhoCorasick::builder();
        builder.ascii_case_insensitive(true).match_kind(MatchKind::LeftmostLongest);
        builder.build(names).map(Self).map_err(|error| Failure::new(Code::Argument, error))
    }

    /// Paints over those names, and over any that stands as certificates have it: `name@domain`.
    fn paint_over(&self, text: &str) -> String {
        let is_of_name = |c: char| c.is_alphanumeric() || "-_".contains(c);
        let mut painted = String::with_capacity(text.len());
        self.0.replace_all_with(text, &mut painted, |found, name, painted| {
            let (before, after) = (&text[..found.start()], &text[found.end()..]);
            let is_part = before.ends_with(is_of_name) || after.starts_with(is_of_name);
            painted.push_str(if is_part { name } else { PERSON });
            true
        });
        let before_at = |part: &str| match part.strip_suffix('@') {
            Some(name) if name.ends_with(is_of_name) => {
                format!("{}{PERSON}@", name.trim_end_matches(|c| is_of_name(c) || c == '.'))
            }
            _ => part.to_owned(),
        };
        painted.split_inclusive('@').map(before_at).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_painted_over_and_words_that_contain_one_are_not() {
        let names = Names(AhoCorasick::new(["ann"]).unwrap());
        assert_eq!(
            names.paint_over("channel of ann: CN=b.müller@a.test, ann@a.test"),
            "channel of [person]: CN=[person]@a.test, [person]@a.test"
        );
    }
}
