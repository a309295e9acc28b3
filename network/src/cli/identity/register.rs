//! `carecord identity register`: at the chaincode, at a CA.

use carecord_ca::attributes::{PATIENT, ROLE};
use carecord_ca::client::Registration;
use carecord_ca::{Attribute, KeyKind, Person};
use clap::Args;
use serde_json::json;

use super::at_ca::AtCa;
use crate::admin::ca_client::said;
use crate::chain;
use crate::cli::host;
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::{NetworkDir, NetworkFile, UserEntry};
use crate::wallet::Wallet;

#[derive(Debug, Args)]
pub(in crate::cli) struct Register {
    #[command(flatten)]
    at: AtCa,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
    /// Node to connect to. Default: the first peer.
    #[arg(long, env = "CARECORD_NODE")]
    node: Option<String>,
    /// User name. With --ca it is the enrolment id, which is omitted for a patient.
    user: Option<String>,
    /// Register everyone who has accepted an invitation from this host.
    #[arg(long, conflicts_with_all = ["user", "ca", "url"])]
    enrolled: bool,
    /// Organisation of a new user. Default: this host's organisation.
    #[arg(long, alias = "organization")]
    organisation: Option<String>,
    /// Role of a new user.
    #[arg(long)]
    role: Option<String>,
    /// Key type of a new user: p256, p384 or ed25519.
    #[arg(long, default_value = "p256")]
    key: String,
    /// Identity type at the CA: client, peer, orderer or admin.
    #[arg(long = "type", default_value = "client", value_name = "TYPE")]
    kind: String,
    /// Affiliation at the CA. Default: the registrar's affiliation.
    #[arg(long, default_value = "")]
    affiliation: String,
    /// Attribute at the CA. With the suffix `:ecert` it is included in certificates. Repeatable.
    #[arg(long = "attr", value_name = "NAME=VALUE[:ecert]")]
    attributes: Vec<String>,
    /// How many times the enrolment secret can be used.
    #[arg(long, default_value_t = 1, value_name = "NUMBER")]
    max_enrollments: i64,
    /// File to write the enrolment secret to, readable only by its owner. Default: standard output.
    #[arg(long, value_name = "FILE")]
    secret_out: Option<std::path::PathBuf>,
}

// === impl Register ===

impl Register {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        if self.at.is_named() {
            return self.at_ca(output);
        }
        if self.enrolled {
            return self.enrolled(output).await;
        }
        let name = self.user.as_deref().ok_or_else(|| {
            Failure::new(Code::Argument, "no name is given")
                .hint("the name can be omitted only for a patient at a CA (--ca)")
        })?;
        let chain_of = Chain {
            folder: self.at.folder.clone(),
            channel: self.channel.clone(),
            node: self.node.clone(),
        };
        let dir = NetworkDir::new(&self.at.folder.dir)?;
        let file = dir.read()?;
        let found = file.user(name);
        if let Ok(user) = &found {
            self.check_same(user)?;
            output.note(&format!("{name} is in this directory already, and keeps their keys. To add another person, use another name"));
        } else if found.as_ref().is_err_and(|failure| failure.code() != Code::Unknown.text()) {
            found?;
        } else {
            let (organisation, person) = self.new_person(&file, name)?;
            let (session, role) = (chain_of.open()?, person.role.as_deref().unwrap_or_default());
            enrolment::check_keeps_kind(&session, chain_of.channel(&session)?, organisation, role)
                .await?;
            enrolment::enrol_all(&dir, organisation, &[person])?;
        }
        let session = chain_of.open()?;
        let channel = chain_of.channel(&session)?;
        let user = session.file().user(name)?;
        enrolment::register_organisations(&session, channel, &user.organisation).await?;
        chain::settle(&session, channel).await?;
        enrolment::register(&session, channel, &[user])
            .await
            .into_iter()
            .collect::<Outcome<()>>()?;
        let id = Wallet::open(user)?.id().to_string();
        let value = json!({
            "schema": "carecord.registration/v1", "user": user.name, "subject": id, "role": user.role,
            "organisation": user.organisation,
        });
        output.result(&value, || format!("{} is registered as {id}", user.name));
        Ok(())
    }

    async fn enrolled(&self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.at.folder.dir)?;
        host::required(session.file(), "`carecord identity register NAME` makes people in it")?;
        let entered = enrolment::enter_enrolled(
            &session,
            &session.file().channel(self.channel.as_deref())?.name,
        )
        .await?;
        let names = session.names();
        let people = Vec::from_iter(
            entered
                .iter()
                .map(|(id, role)| json!({"user": names.of(id), "subject": id, "role": role})),
        );
        output.result(&json!({"schema": "carecord.registrations/v1", "people": people}), || {
            let lines = entered.iter().map(|(id, role)| {
                format!("{} ({}) is registered as {id}", names.of(id), role.as_str())
            });
            if entered.is_empty() {
                "nobody new has accepted an invitation".to_owned()
            } else {
                Vec::from_iter(lines).join("\n")
            }
        });
        Ok(())
    }

    /// Refuses to register somebody as what they are not.
    fn check_same(&self, user: &UserEntry) -> Outcome<()> {
        let UserEntry { name, organisation, role, .. } = user;
        let differs = self.organisation.as_ref().is_some_and(|other| other != organisation)
            || self.role.as_ref().is_some_and(|other| Some(other) != role.as_ref());
        if !differs {
            return Ok(());
        }
        let role = role.as_deref().unwrap_or("no role");
        let cause = format!("there is a user {name:?} already: {role} of {organisation}");
        Err(Failure::new(Code::Argument, cause).hint("choose another name"))
    }

    fn new_person<'a>(&'a self, file: &'a NetworkFile, name: &str) -> Outcome<(&'a str, Person)> {
        let needs = |what: &str| {
            Failure::new(
                Code::Argument,
                format!("there is no user {:?} yet, and {what} is missing", name),
            )
            .hint("`carecord identity list` lists the users. A new user needs --organisation and --role")
        };
        let own = file.organisations.first().filter(|_| file.is_host()).map(|it| it.name.as_str());
        let organisation =
            self.organisation.as_deref().or(own).ok_or_else(|| needs("--organisation"))?;
        let role = self.role.clone().ok_or_else(|| needs("--role"))?;
        enrolment::check_role(&role)?;
        let kinds = [KeyKind::P256, KeyKind::P384, KeyKind::Ed25519];
        let key = kinds.into_iter().find(|kind| kind.name() == self.key).ok_or_else(|| {
            Failure::new(Code::Argument, format!("{:?} is not a key type", self.key))
                .hint("use p256, p384 or ed25519")
        })?;
        Ok((organisation, Person { name: name.to_owned(), role: Some(role), admin: false, key }))
    }

    /// Makes somebody known to a CA; who enrols with the secret is them.
    fn at_ca(&self, output: Output) -> Outcome<()> {
        let mut attrs =
            self.attributes.iter().map(|text| attribute(text)).collect::<Outcome<Vec<_>>>()?;
        if let Some(role) = &self.role {
            attrs.push(Attribute { ecert: true, ..Attribute::new(ROLE, role) });
        }
        if self.user.is_none() && self.role.as_deref() != Some(PATIENT) {
            return Err(Failure::new(Code::Argument, "no enrolment id is given")
                .hint("only a patient (--role patient) gets one from the CA"));
        }
        let registration = Registration {
            id: self.user.clone(),
            kind: Some(self.kind.clone()),
            secret: None,
            max_enrollments: self.max_enrollments,
            affiliation: self.affiliation.clone(),
            attrs,
        };
        let registrar = self.at.registrar()?;
        let registered = self.at.client()?.register(&registrar, &registration).map_err(said)?;
        let id = registered.id.unwrap_or_default();
        let mut value = json!({"schema": "carecord.ca-registration/v1", "id": id});
        match &self.secret_out {
            Some(path) => {
                crate::state::replace_secret(path, registered.secret.as_bytes())?;
                value["secret_file"] = json!(path);
            }
            None => value["secret"] = json!(registered.secret),
        }
        output.result(&value, || match &self.secret_out {
            Some(path) => format!("{id} is registered; the secret is in {}", path.display()),
            None => format!("{id} is registered; the secret is {}", registered.secret),
        });
        Ok(())
    }
}

/// `name=value`, with `:ecert` behind it if certificates shall carry it.
fn attribute(text: &str) -> Outcome<Attribute> {
    let (plain, ecert) = match text.strip_suffix(":ecert") {
        Some(plain) => (plain, true),
        None => (text, false),
    };
    let (name, value) = plain.split_once('=').ok_or_else(|| {
        Failure::new(Code::Argument, format!("{text:?} is not an attribute"))
            .hint("write it like --attr ward=7 or --attr ward=7:ecert")
    })?;
    Ok(Attribute { name: name.to_owned(), value: value.to_owned(), ecert })
}
