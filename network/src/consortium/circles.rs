//! Making the circle of an insurer and a hospital (decision 31).
//!
//! Place in the flow: `carecord circle`, and the first plan or consent to payment between the two. In one folder both administrators
//! are at hand. Among hosts the insurer writes a file, and each joins it.

mod hosts;

use std::time::Duration;

use carecord_health::circle;
use carecord_health::ids::Id;
use carecord_health::vocabulary::OrgKind;
use carecord_proto::hash::sha256;
use futures::FutureExt;
use futures::future::LocalBoxFuture;

use crate::admin::chaincodes::{self, Deployment};
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::{ChaincodeEntry, ChannelEntry, alone, read_credential};

pub use hosts::{draft, join};

const DOMAIN: &[u8] = b"carecord.circle/v1";
const PATIENCE: Duration = Duration::from_secs(60);

/// Makes sure that an insurer and a hospital of `parent` have their circle, whole; goes on where an earlier try broke off.
pub fn found<'a>(
    session: &'a Session,
    parent: &'a str,
    sides: [&'a str; 2],
    output: Output,
) -> LocalBoxFuture<'a, Outcome<()>> {
    let (file, [insurer, hospital]) = (session.file(), sides);
    let work = async move {
        refuse_strangers(session, parent, sides)?;
        match file.circle(parent, sides) {
            Some(circle) if file.is_host() || is_whole(session, &circle.name) => Ok(()),
            None if file.is_host() => Err(Failure::new(
                Code::NoCircle,
                format!("{insurer} and {hospital} have no circle yet"),
            )
            .hint(format!(
                "{insurer} creates it with `carecord circle create {hospital} --out FILE`"
            ))),
            _ => {
                refuse_unfit(sides, sides.map(|name| enrolment::kind_of(file, name)))?;
                let step = output.step("circle");
                make(session, parent, sides).await?;
                step.done(&format!("{insurer} and {hospital} have a channel of their own"));
                Ok(())
            }
        }
    };
    work.boxed_local()
}

/// The chaincode that a circle begins with; a majority of two is both.
pub(crate) fn health_in(circle: &str) -> ChaincodeEntry {
    ChaincodeEntry {
        name: carecord_health::NAME.to_owned(),
        version: "1.0".to_owned(),
        channel: circle.to_owned(),
        endorsement: carecord_channel::ENDORSEMENT.to_owned(),
        deployed: false,
    }
}

async fn make(session: &Session, parent: &str, sides: [&str; 2]) -> Outcome<()> {
    let dir = session.dir();
    let _alone = alone(&dir.genesis(parent))?;
    let session = Session::open(dir.root())?;
    let name = name(&session, parent, sides)?;
    if session.file().circle(parent, sides).is_none() {
        let (organisations, orderers) = (
            sides.map(str::to_owned).to_vec(),
            session.file().channel(Some(parent))?.orderers.clone(),
        );
        let entry = ChannelEntry {
            genesis_file: dir.genesis(&name),
            name: name.clone(),
            organisations,
            orderers,
        };
        crate::consortium::new_channel::create_channel(&session, &entry, PATIENCE).await?;
    }
    let session = Session::open(dir.root())?;
    chaincodes::deploy(
        &session,
        session.file().channel(Some(&name))?,
        &Deployment::of(&health_in(&name)),
        PATIENCE,
    )
    .await?;
    for side in sides {
        enrolment::register_organisation(&session, &name, side).await?;
    }
    crate::chain::settle(&session, &name).await?;
    crate::state::replace_file(&made_mark(&session, &name), b"")
}

fn is_whole(session: &Session, circle: &str) -> bool {
    made_mark(session, circle).exists()
}

fn made_mark(session: &Session, circle: &str) -> std::path::PathBuf {
    session.dir().genesis(circle).with_extension("made")
}

/// The name that it has, or is to have: the same at each try, and guessed by nobody without the key of the insurer's administrator.
fn name(
    session: &Session,
    parent: &str,
    sides @ [insurer, hospital]: [&str; 2],
) -> Outcome<String> {
    if let Some(circle) = session.file().circle(parent, sides) {
        return Ok(circle.name.clone());
    }
    let key = read_credential(&session.file().admin(insurer)?.key_file)?;
    let hash = sha256(&[DOMAIN, &key, format!("{parent} {hospital}").as_bytes()]);
    Ok(circle::name(
        parent,
        &Id::new(hex::encode(&hash[..16])).expect("16 bytes are 32 hex digits"),
    ))
}

fn refuse_strangers(session: &Session, parent: &str, sides: [&str; 2]) -> Outcome<()> {
    if carecord_health::home::parent(parent).is_some() {
        return Err(Failure::new(Code::NoCircle, "home channels do not support claims")
            .hint(carecord_chaincode::codes::CHANNEL.hint));
    }
    let members = &session.file().channel(Some(parent))?.organisations;
    match sides.iter().find(|side| members.iter().all(|member| member != *side)) {
        Some(stranger) => Err(Failure::new(
            Code::NoCircle,
            format!("{stranger} is not a member of channel {parent}, or has left it"),
        )
        .hint(format!("its members are {}", members.join(", ")))),
        None => Ok(()),
    }
}

fn refuse_unfit([insurer, hospital]: [&str; 2], kinds: [OrgKind; 2]) -> Outcome<()> {
    match kinds {
        [OrgKind::Insurer, OrgKind::Hospital] => Ok(()),
        _ => Err(Failure::new(
            Code::NoCircle,
            format!(
                "a circle needs an insurer and a hospital, which {insurer} and {hospital} are not"
            ),
        )
        .hint("the insurer creates circles and plans, so act as one of its users with --as, and name the hospital. For plans and grants between other organisations, use --no-circle")),
    }
}
