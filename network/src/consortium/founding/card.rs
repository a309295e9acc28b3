//! `NAME.card`: all that others need of an organisation, signed by its administrator.
//!
//! The signature shows that the card is whole. Whose it is shows in its words, or in those of the first block.

use std::path::{Path, PathBuf};

use carecord_channel::config::names::check_key;
use carecord_channel::policy::dsl;
use carecord_health::vocabulary::OrgKind;
use carecord_msp::{Msp, MspVersion};
use carecord_proto::common::msp_role::MspRoleType;
use serde::{Deserialize, Serialize};

use super::{Member, check_host};
use crate::base::documents;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::NetworkDir;
use crate::state::host::host_of;

const SCHEMA: &str = "carecord.card/v1";

/// What a card says.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    /// The organisation.
    pub member: Member,
    /// What it registers as with the health contracts.
    pub kind: OrgKind,
    /// When it was made.
    pub made_unix_s: i64,
}

#[derive(Serialize, Deserialize)]
struct File {
    /// For people, as the host is.
    organisation: String,
    host: String,
    /// The card as JSON, base64: no mail program changes that.
    signed: String,
    administrator: String,
    signature: String,
}

impl Card {
    /// Writes the card of a host that is being made into its folder.
    pub fn issue(session: &Session, name: &str, kind: OrgKind) -> Outcome<()> {
        let file = session.file();
        let member = Member::of_folder(file, file.organisation(name)?)?;
        let (organisation, host) = (member.name.clone(), member.host().to_owned());
        let card = Self { member, kind, made_unix_s: file.created_unix_s };
        let signed = serde_json::to_vec(&card).expect("texts have a JSON form");
        let signer = session.signer(file.admin(name)?)?;
        let signature = signer
            .sign(&covered(&signed))
            .map_err(|error| Failure::new(Code::Certificate, error))?;
        let [signed, administrator, signature] =
            [&signed, &signer.serialized()[..], &signature].map(documents::encoded);
        documents::write(
            &Self::own_file(session.dir()),
            SCHEMA,
            &File { organisation, host, signed, administrator, signature },
        )
    }

    /// Where a host keeps its own.
    pub fn own_file(dir: &NetworkDir) -> PathBuf {
        documents::own_card(dir)
    }

    /// Whether the file is meant to be a card.
    pub fn is_meant(path: &Path) -> Outcome<bool> {
        Ok(documents::is_kind_of(path, SCHEMA)? || path.extension().is_some_and(|it| it == "card"))
    }

    /// Reads a card and verifies it.
    pub fn read(path: &Path) -> Outcome<Self> {
        let file: File = documents::read(path, SCHEMA)?;
        let edited = || {
            documents::unreadable(
                path,
                "not signed by its own administrator: it was edited or damaged",
            )
        };
        let signed = documents::decoded(path, &file.signed)?;
        let card: Self = serde_json::from_slice(&signed).map_err(|_| edited())?;
        let (administrator, signature) = (
            documents::decoded(path, &file.administrator)?,
            documents::decoded(path, &file.signature)?,
        );
        let member = &card.member;
        if (file.organisation.as_str(), file.host.as_str()) != (member.name.as_str(), member.host())
            || card.verify(&signed, &administrator, &signature).is_err()
        {
            return Err(edited());
        }
        for name in [&member.name, &member.msp_id()] {
            check_key(name).map_err(|error| documents::unreadable(path, error))?;
        }
        let hosts = member.addresses().map(|address| host_of(address));
        hosts
            .chain([member.host()])
            .try_for_each(|host| check_host(host, true))
            .map_err(|it| it.at(path.display()))?;
        Ok(card)
    }

    fn verify(
        &self,
        signed: &[u8],
        administrator: &[u8],
        signature: &[u8],
    ) -> Result<(), carecord_msp::Error> {
        let msp = Msp::new(&self.member.msp_config(), MspVersion::V3_0)?;
        let administrator = msp.identity(administrator)?;
        administrator.validate()?;
        administrator.satisfies(&dsl::role(msp.id(), MspRoleType::Admin))?;
        administrator.verify(&covered(signed), signature)
    }
}

/// With the form's name before it, the signature serves for nothing else.
fn covered(signed: &[u8]) -> Vec<u8> {
    [SCHEMA.as_bytes(), signed].concat()
}
