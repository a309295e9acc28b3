//! `NAME.network`: a channel's first block, and each later configuration for those who come later.

use std::path::Path;

use carecord_blocks::verify::check_structure;
use carecord_proto::common::Block;
use carecord_proto::wellformed::open_envelope;
use carecord_proto::{block, envelope};
use prost::Message;
use serde::{Deserialize, Serialize};

use super::{Member, draft};
use crate::admin::configuring::Current;
use crate::base::{documents, fingerprint_words};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const SCHEMA: &str = "carecord.charter/v1";

/// A channel's configurations, each verified by the one before it.
#[derive(Debug, Clone)]
pub struct Charter {
    /// At least the first.
    history: Vec<Current>,
    /// The built-in chaincodes that the founders begin with; none for who comes later, and takes what is in force.
    pub chaincodes: Vec<String>,
}

/// As it is written.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Written {
    channel: String,
    /// Of the program that wrote it.
    version: String,
    chaincodes: Vec<String>,
    blocks: Vec<String>,
}

impl Charter {
    /// Of a history that begins with the first block.
    pub fn new(history: Vec<Current>, chaincodes: Vec<String>) -> Self {
        assert!(!history.is_empty(), "a channel has a first block");
        Self { history, chaincodes }
    }

    /// Reads a charter and verifies it.
    pub fn read(path: &Path) -> Outcome<Self> {
        Self::of(path, documents::read(path, SCHEMA)?)
    }

    /// Writes it.
    pub fn write(&self, path: &Path) -> Outcome<()> {
        documents::write(path, SCHEMA, &self.written())
    }

    pub(crate) fn of(path: &Path, written: Written) -> Outcome<Self> {
        let damaged = |cause: &dyn std::fmt::Display| {
            documents::unreadable(path, format!("the file is damaged: {cause}"))
        };
        let mut history: Vec<Current> = Vec::new();
        for text in &written.blocks {
            let block = Block::decode(documents::decoded(path, text)?.as_slice())
                .map_err(|it| damaged(&it))?;
            history.push(match history.last() {
                Some(before) => {
                    before.next(block::number(&block), block).map_err(|it| damaged(&it))?
                }
                None => {
                    check_structure(&block, &written.channel, 0, Some(&[]))
                        .map_err(|it| damaged(&it))?;
                    Current::first(block).map_err(|it| damaged(&it.cause()))?
                }
            });
        }
        if history.is_empty() {
            return Err(damaged(&"it has no block"));
        }
        let charter = Self::new(history, written.chaincodes);
        // Only a draft names chaincodes. A running channel may have begun in any way, for example under Fabric.
        if !charter.chaincodes.is_empty() && !charter.is_of_cards_alone(true) {
            return Err(not_of_cards(&format!(" ({:?})", written.version)).at(path.display()));
        }
        Ok(charter)
    }

    /// For a member that the genesis block names. It has seen only the table of members, and no one else has judged the rest.
    pub(crate) fn check_for_founder(&self) -> Outcome<()> {
        if self.is_of_cards_alone(false) { Ok(()) } else { Err(not_of_cards("")) }
    }

    pub(crate) fn written(&self) -> Written {
        Written {
            channel: self.channel().to_owned(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            chaincodes: self.chaincodes.clone(),
            blocks: self
                .history
                .iter()
                .map(|it| documents::encoded(&it.block.encode_to_vec()))
                .collect(),
        }
    }

    /// The channel's name.
    pub fn channel(&self) -> &str {
        &self.first().channel
    }

    /// The words of its first block.
    pub fn words(&self) -> Outcome<String> {
        fingerprint_words::of_block(&self.first().block)
    }

    /// The members of its newest configuration.
    pub fn members(&self) -> Vec<Member> {
        self.history.last().map(|newest| Member::all_of(&newest.bundle)).unwrap_or_default()
    }

    /// Its configurations, the first one first.
    pub fn history(&self) -> &[Current] {
        &self.history
    }

    pub(crate) fn first(&self) -> &Current {
        &self.history[0]
    }

    /// Whether the genesis block says nothing but what its table shows, and so has no policy of the drafter's own. With
    /// `covers_chaincodes`, its fingerprint must also cover the file's chaincodes.
    fn is_of_cards_alone(&self, covers_chaincodes: bool) -> bool {
        let first = self.first();
        let opened = block::envelopes(&first.block).first().and_then(|raw| open_envelope(raw).ok());
        let made = opened
            .and_then(|it| envelope::Opened::open(&it).ok()?.channel_header.timestamp)
            .unwrap_or_default();
        let members = Member::all_of(&first.bundle);
        // Only a circle begins with further orderers. Whoever joins it compares them with those of the main channel.
        let further = carecord_health::circle::parent(&first.channel)
            .map(|_| draft::further_orderers(&first.bundle))
            .unwrap_or_default();
        let Ok(again) = draft::first_block(
            &first.channel,
            (&members, &further),
            &self.chaincodes,
            made.seconds,
        ) else {
            return false;
        };
        let says = |block: &Block| block::config_envelope(block).ok();
        again.header == first.block.header
            || !covers_chaincodes && says(&again) == says(&first.block)
    }
}

fn not_of_cards(other_version: &str) -> Failure {
    let cause = format!(
        "its genesis block differs from the one that version {} derives from the members' descriptors",
        env!("CARGO_PKG_VERSION")
    );
    Failure::new(Code::Unreadable, cause).hint(format!(
        "the file was changed, or comes from another version{other_version}. Draft it again"
    ))
}
