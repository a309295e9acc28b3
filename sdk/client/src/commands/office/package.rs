//! A disclosure package: the records, an index, a manifest, and a signed list of their checksums.
//!
//! Its recipient is not a member of the network, so `sha256sum` and `openssl` are enough to verify it.

use std::fs::{DirBuilder, File};
use std::io::Read;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use carecord_health::audit::LoggedAction;
use carecord_health::office::{Ground, OfficeRequest};
use carecord_sdk::Error;
use carecord_sdk::card::Card;
use carecord_sdk::health::CustodyVersion;
use serde_json::{Value, json};

use super::evidence::hash_of;
use super::extension::{HEAD_BYTES, extension};
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::commands::audit::log_table;
use crate::error::{Failure, Outcome};
use crate::output::printable_line;
use crate::session::from_sdk;
use crate::state::read_text;
use crate::wallet::Names;

const SCOPE: &str = "This package has only what this hospital wrote. It omits what the patient or other hospitals wrote, erased records, \
    claims in circles, and withdrawn records that the request does not name.";
const OMITTED: &str = "a copy from the hospital's own system that was replaced or hidden. It may be another person's, from a wrong match. \
    That system has the original, and a court order that names this record opens the copy";
/// How a record begins that `carecord sync` has copied from a hospital's system.
pub const SYNC_MARK: &str = "{\"meta\":{\"source\":\"urn:carecord:sync:";
const LOG_FILE: &str = "access-log.txt";

/// A package that is being written. It gets its name only when it is finished.
pub(super) struct Package {
    draft: PathBuf,
    target: PathBuf,
    names: Names,
    entries: Vec<Value>,
    omitted: Vec<Value>,
    index: String,
    checksums: String,
}

impl Package {
    pub(super) fn begin(target: &Path, names: Names) -> Outcome<Self> {
        let draft = target.with_added_extension("partial");
        let unfinished = "an unfinished disclosure has left unencrypted records here";
        for (path, cause) in [(target, "it exists already"), (&draft, unfinished)] {
            if path.symlink_metadata().is_ok() {
                let failure = Failure::new(Code::Argument, cause).at(path.display());
                return Err(failure.hint("remove it, or name another directory with --out"));
            }
        }
        DirBuilder::new().mode(0o700).create(&draft).map_err(|it| Failure::file(target, &it))?;
        Ok(Self {
            draft,
            target: target.to_owned(),
            names,
            entries: Vec::new(),
            omitted: Vec::new(),
            index: String::new(),
            checksums: String::new(),
        })
    }

    /// A version that does not open is listed as missing, so that it does not keep the others from the recipient.
    pub(super) async fn add(
        &mut self,
        me: &Acting,
        opened: &CustodyVersion,
        state: &str,
        request: &OfficeRequest,
    ) -> Outcome<()> {
        let CustodyVersion { version, record, card, tx_id, .. } = opened;
        let stem = format!("{}-v{}", record.id, version.version);
        let path = self.draft.join(&stem);
        let failed = |error| Failure::file(&path, &error);
        let file =
            match me.person.read_in_custody(opened, File::create(&path).map_err(failed)?).await {
                Ok(()) if may_be_a_strangers(opened, &head_of(&path)?, request) => {
                    self.index += &format!("\nOMITTED {stem}: {OMITTED}\n");
                    self.omitted.push(json!({"record": record.id, "version": version.version}));
                    return std::fs::remove_file(&path).map_err(failed);
                }
                Ok(()) => Ok(self.name_by_type(&stem)?),
                Err(Error::File(error)) => return Err(failed(error)),
                Err(Error::NoKey { .. }) => {
                    Err("the records office has no key to this version".to_owned())
                }
                Err(error) => Err(from_sdk(&error).cause().to_owned()),
            };
        if file.is_err() {
            std::fs::remove_file(&path).map_err(failed)?;
        }
        let (stored, author) = (moment(version.at), self.names.of(&version.author));
        let marks = [
            state,
            if opened.is_current { "" } else { "superseded" },
            if opened.is_card_by_patient {
                "title, date and source set by the patient"
            } else {
                ""
            },
        ];
        let marks = Vec::from_iter(marks.into_iter().filter(|it| !it.is_empty()));
        self.index += &format!(
            "\n{}{}\n  version {}, stored {stored} by {author}\n  {}\n",
            printable_line(card.as_ref().map_or("(no title)", Card::title)),
            String::from_iter(marks.iter().map(|it| format!(" [{it}]"))),
            version.version,
            file.clone().unwrap_or_else(|why| format!("MISSING {stem}: {why}")),
        );
        let (file, missing) = (file.as_ref().ok(), file.as_ref().err());
        self.entries.push(json!({"file": file, "missing": missing, "card": card, "marks": marks, "version": version, "transaction": tx_id}));
        Ok(())
    }

    /// Adds who did what with the patient's records.
    pub(super) fn add_log(&mut self, actions: &[LoggedAction]) -> Outcome<()> {
        self.write(LOG_FILE, format!("{}\n", log_table(actions, &self.names)).as_bytes())?;
        self.index += &format!("\nAccess log, {} entries\n  {LOG_FILE}\n", actions.len());
        self.add_checksum(LOG_FILE)
    }

    /// Returns how many versions it has, and how many are missing.
    pub(super) fn finish(
        mut self,
        me: &Acting,
        request: &OfficeRequest,
        salt: &[u8],
    ) -> Outcome<(usize, usize)> {
        let missing = self.entries.iter().filter(|it| it["file"].is_null()).count();
        let (files, made) = (self.entries.len() - missing, moment(now_unix_s()));
        let officers =
            Vec::from_iter(request.signers.iter().map(|it| self.names.of(it))).join(", ");
        let index = format!(
            "Records of {}, disclosed by {} on {made}\nGround: {}\nSigned by: {officers}\nRequested: {}\nVersions: {files} included, {missing} missing\n\n{SCOPE}\n{}",
            self.names.of(&request.terms.patient),
            me.user.organisation,
            request.terms.ground.as_str(),
            if request.terms.records.is_empty() { "all records" } else { "selected records only" },
            self.index,
        );
        let manifest = json!({"schema": "carecord.disclosure/v1", "organisation": me.user.msp_id, "made": made, "request": request,
            "reasonSalt": hex::encode(salt), "scope": SCOPE, "incomplete": missing > 0, "entries": self.entries, "omitted": self.omitted});
        for (name, text) in [("index.txt", index), ("manifest.json", format!("{manifest:#}\n"))] {
            self.write(name, text.as_bytes())?;
            self.add_checksum(name)?;
        }
        self.sign(me)?;
        carecord_files::sync_tree(&self.draft)
            .and_then(|()| carecord_files::rename(&self.draft, &self.target))
            .map_err(|it| Failure::file(&self.target, &it))?;
        Ok((files, missing))
    }

    fn sign(&self, me: &Acting) -> Outcome<()> {
        let signature = me.session.signer(&me.user)?.sign(self.checksums.as_bytes());
        self.write(
            "SHA256SUMS.sig",
            &signature.map_err(|it| Failure::new(Code::Certificate, it))?,
        )?;
        self.write("SHA256SUMS", self.checksums.as_bytes())?;
        self.write("officer.pem", read_text(&me.user.certificate_file)?.as_bytes())
    }

    fn name_by_type(&mut self, stem: &str) -> Outcome<String> {
        let path = self.draft.join(stem);
        let failed = |error| Failure::file(&path, &error);
        let name = format!("{stem}.{}", extension(&head_of(&path)?));
        std::fs::rename(&path, self.draft.join(&name)).map_err(failed)?;
        self.add_checksum(&name).map(|()| name)
    }

    fn add_checksum(&mut self, name: &str) -> Outcome<()> {
        self.checksums += &format!("{}  {name}\n", hex::encode(hash_of(&self.draft.join(name))?.1));
        Ok(())
    }

    fn write(&self, name: &str, bytes: &[u8]) -> Outcome<()> {
        let path = self.draft.join(name);
        std::fs::write(&path, bytes).map_err(|it| Failure::file(&path, &it))
    }
}

impl Drop for Package {
    /// An unfinished package leaves no plaintext behind.
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.draft);
    }
}

fn head_of(path: &Path) -> Outcome<Vec<u8>> {
    let mut head = Vec::new();
    let read = File::open(path).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut head));
    read.map(|_| head).map_err(|error| Failure::file(path, &error))
}

/// Releases up to 0.4.0 only emptied a wrong match, and could not even do that with a hidden record. Nothing marks such versions.
fn may_be_a_strangers(opened: &CustodyVersion, head: &[u8], request: &OfficeRequest) -> bool {
    let is_for_court = request.terms.ground == Ground::CourtOrder;
    let is_named = is_for_court && request.terms.records.contains(&opened.record.id);
    let is_unchecked = !opened.is_current || (opened.record.hidden && !is_for_court);
    head.starts_with(SYNC_MARK.as_bytes()) && is_unchecked && !is_named
}
