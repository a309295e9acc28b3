//! The Rust SDK, in this process.
//!
//! An interrupted request has connections of its own, through a [`Link`]. To kill the client, the request is dropped with all
//! its connections at the moment when the link is cut.

use std::io::Cursor;

use carecord::error::{Exit, Outcome};
use carecord::session::{Session, from_sdk};
use carecord_sdk::health::{Person, Upload};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::super::broken;
use super::link::Link;
use super::{Action, Answer, Error, ErrorKind, Interruption, InterruptionKind, Request};

/// After how many chunks of TCP traffic a link is cut, at least and at most. The first few are the TLS handshake.
const CHUNKS: (u32, u32) = (6, 90);

pub(super) async fn send(
    session: &Session,
    request: &Request,
    interruption: Option<Interruption>,
) -> Outcome<Answer> {
    let Some(interruption) = interruption else { return answer(session, request).await };
    let (mut link, mut file) =
        (Link::new(interruption.between(CHUNKS.0, CHUNKS.1)), session.file().clone());
    for node in file.nodes.iter_mut().filter(|node| node.role == "peer") {
        let is_spared = matches!(interruption.kind,
            InterruptionKind::Disconnect(Some(org)) if org.peer() != node.name);
        if !is_spared {
            link.reroute(node).await.map_err(broken)?;
        }
    }
    let session = Session::of(session.dir().clone(), file);
    tokio::select! {
        biased;
        () = link.cut(), if interruption.kind == InterruptionKind::Kill => Ok(Answer::Killed),
        answer = answer(&session, request) => answer,
    }
}

async fn answer(session: &Session, request: &Request) -> Outcome<Answer> {
    let person = session.person(session.file().user(&request.user)?, &request.channel)?;
    Ok(match Box::pin(call(&person, &request.action)).await {
        Ok(value) => Answer::Done(value),
        Err(error) => Answer::Failed(described(&error)),
    })
}

async fn call(person: &Person, action: &Action) -> Result<Value, carecord_sdk::Error> {
    match action {
        Action::Open { record, purpose } => {
            let opened = person.open_record(record, *purpose).await?;
            Ok(String::from_utf8_lossy(&opened.content).into())
        }
        Action::Add { id, patient, content, tags } => {
            let (upload, content) = (Upload::with_id(id.clone())?, Cursor::new(content.clone()));
            person.store_record(&upload, patient, content, tags, None).await.map(json)
        }
        Action::Give { grant } => person.give(grant).await.map(json),
        Action::GiveFor { ward, grant } => person.grant_for(ward, grant).await.map(json),
        Action::Revoke { grant } => person
            .revoke(&parsed(&grant["id"])?, &parsed(&grant["grantee"]["subject"])?)
            .await
            .map(json),
        Action::EndAccess { subject } => person.end_access(subject).await.map(|_| Value::Null),
        Action::Refer { referral, .. } => person.refer(referral).await.map(|it| json(it.grant)),
        Action::Hide { record } => person.hide(&parsed(record)?).await.map(json),
        Action::Unhide { record } => person.unhide(&parsed(record)?).await.map(json),
        Action::Erase { record } => person.erase(record).await.map(|_| Value::Null),
        Action::Withdraw { record } => person.withdraw(record).await.map(|_| Value::Null),
        Action::FinishRecovery => person.finish_recovery().await.map(json),
        Action::FollowRecovery => person.follow_recovery().await.map(json),
        Action::DeliverKeys => person.my_records().await.map(|_| Value::Null),
        Action::ActFor { ward, function, argument } => {
            person.act_for::<Value>(ward, function, vec![argument.to_string()]).await.map(json)
        }
        Action::Submit { function, args } => {
            person.contract().submit(function, args.clone()).await.map(|_| Value::Null)
        }
    }
}

fn described(error: &carecord_sdk::Error) -> Error {
    let failure = from_sdk(error);
    let kind = match error.underlying() {
        carecord_sdk::Error::NoKey { .. } => ErrorKind::NoKey,
        carecord_sdk::Error::Denied { .. } => ErrorKind::Refused,
        _ if error.refused().is_some()
            && [Exit::Denied, Exit::NotFound].contains(&failure.kind()) =>
        {
            ErrorKind::Refused
        }
        _ => ErrorKind::Other,
    };
    Error {
        code: failure.code().to_owned(),
        cause: error.to_string(),
        kind,
        effect: serde_json::from_value(json(error.effect())).ok(),
        retryable: error.is_retryable(),
    }
}

fn parsed<T: DeserializeOwned>(value: &Value) -> Result<T, carecord_sdk::Error> {
    T::deserialize(value).map_err(|_| carecord_sdk::Error::Answer("what an earlier call returned"))
}

fn json(value: impl Serialize) -> Value {
    serde_json::to_value(value).unwrap_or_default()
}
