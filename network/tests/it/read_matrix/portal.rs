//! The portal's own routes, asked as a browser asks them.

use std::io::{Read, Write};
use std::net::TcpStream;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord::clock::now_unix_s;
use carecord::portals::Home;
use carecord::session::{Session, retry};
use carecord::state::UserEntry;
use carecord_ca::{KeyKind, Organisation, Person as NewPerson, Validity};
use carecord_chaincode::Caller;
use carecord_health::ids::Id;
use carecord_sdk::health::Person;
use carecord_sdk::wrap::EncryptionKey;
use serde_json::{Value, json};

use super::Result;
use super::expected::Kind;
use super::scene::{Actor, HOSPITAL, MAIN};

/// Asks a route, with a GET if there is no question. The error of a refusal says "forbidden".
pub(super) fn ask(
    session: &Session,
    route: &str,
    question: Option<&Value>,
    user: Option<&UserEntry>,
) -> Result<Value> {
    let home = Home::all(session.dir()).into_iter().next().ok_or("there is no portal")?;
    let address = home.config()?.listen;
    let (method, body) =
        question.map_or_else(|| ("GET", String::new()), |it| ("POST", it.to_string()));
    let mut request = format!(
        "{method} /api/{route} HTTP/1.0\r\nhost: {address}\r\ncontent-type: application/json\r\ncontent-length: {}\r\n",
        body.len()
    );
    if let Some(user) = user {
        let (signer, time) = (session.signer(user)?, now_unix_s());
        let portal = &session.file().organisation(HOSPITAL)?.msp_id;
        let signed = format!("carecord-portal-v1\n{portal}\n/api/{route}\n{time}\n{body}");
        let signature = STANDARD.encode(signer.sign(signed.as_bytes())?);
        let key = STANDARD.encode(Caller::from_creator(&signer.serialized())?.public_key);
        request += &format!(
            "carecord-key: {key}\r\ncarecord-time: {time}\r\ncarecord-signature: {signature}\r\n"
        );
    }
    let (mut connection, mut answer) = (TcpStream::connect(address)?, String::new());
    connection.write_all(format!("{request}\r\n{body}").as_bytes())?;
    connection.read_to_string(&mut answer)?;
    let (head, body) = answer.split_once("\r\n\r\n").ok_or("no HTTP answer")?;
    match head.split(' ').nth(1) {
        Some("200") => Ok(serde_json::from_str(body)?),
        Some("403") => Err(format!("forbidden: {body}").into()),
        _ => Err(format!("{route}: {body}").into()),
    }
}

/// Somebody who has a telephone and nothing else.
pub(super) async fn sign_up(session: &Session) -> Result<Actor> {
    let asked = ask(session, "register", Some(&json!({"phone": "+447700900321"})), None)?;
    let code = json!({
        "registration_reference_id": asked["registration_reference_id"],
        "otp": ask(session, "outbox", None, None)?[0]["code"],
    });
    let verified = ask(session, "verify", Some(&code), None)?;
    let question =
        json!({"signup_reference_id": verified["signup_reference_id"], "role": "patient"});
    let user = with_new_key(session)?;
    let member = ask(session, "signup", Some(&question), Some(&user))?;
    std::fs::write(
        &user.certificate_file,
        member["certificate"][0].as_str().ok_or("no certificate")?,
    )?;
    let id = member["id"].as_str().and_then(Id::new).ok_or("no id")?;
    carecord::chain::settle(session, MAIN).await?;
    let network = session.gateway(&user, None)?.network(MAIN);
    let person =
        Person::new(id.clone(), &network, EncryptionKey::random(), session.peers(&user, MAIN)?);
    retry(|| person.register_key()).await?;
    Ok(Actor { user, kind: Kind::Patient, id: Some(id), is_entered: false, visit: None })
}

/// A key that the network does not know, with a certificate that stands in until the portal issues one.
fn with_new_key(session: &Session) -> Result<UserEntry> {
    let (name, validity) = ("self-registered".to_owned(), Validity::days_from(now_unix_s(), 1));
    let person = NewPerson { name: name.clone(), role: None, admin: false, key: KeyKind::P256 };
    let issued =
        Organisation::create("browser.test", None, validity)?.person(&person, &name, validity)?;
    let file = |ending: &str| session.dir().root().join(format!("{name}.{ending}"));
    let (certificate_file, key_file) = (file("pem"), file("key"));
    std::fs::write(&certificate_file, &issued.certificate_pem)?;
    carecord::state::replace_secret(&key_file, issued.key_pem.as_bytes())?;
    Ok(UserEntry { name, certificate_file, key_file, ..session.file().user("alice")?.clone() })
}
