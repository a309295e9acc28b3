//! Turns the operations of a history into requests, with the ids that the ledger knows.

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::from_sdk;
use carecord::wallet::{Wallet, key_hash};
use carecord_health::claims::record_tag;
use carecord_health::ids::{Id, MspId};
use carecord_sdk::health::random_id;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::broken;
use super::cast::{Channel, Org, Who};
use super::clients::{Action, Request};
use super::model::{Model, Reading};
use super::network::{Network, user_name};
use super::operation::{Guardianship, Operation, Recovery, Right, Terms};

const DAY_S: i64 = 86_400;
/// A long grant outlasts every run, and a guardianship outlasts its grants.
const LONG_GRANT_DAYS: i64 = 1_000;
const GUARDIANSHIP_DAYS: i64 = 3_000;
/// The second organisation behind guardianships and key recoveries. It is never removed.
const APPROVER: Org = Org::InsurerX;

/// What the product calls the records and grants of a model, in the model's order.
#[derive(Clone, Debug, Default)]
pub(super) struct Names {
    records: Vec<Value>,
    grants: Vec<Value>,
}

/// Everything that a request of one history is made from.
pub(super) struct Requests<'a> {
    pub(super) network: &'a Network,
    pub(super) history: usize,
    pub(super) model: &'a Model,
    pub(super) names: &'a Names,
}

/// A record's content, which follows from its id.
pub(super) fn content_of(record: &Id) -> String {
    format!("the content of record {record}")
}

impl Names {
    /// Notes the record or grant that a request creates: as the client returned it, or else as it was requested.
    pub(super) fn note(&mut self, request: &Request, returned: Option<&Value>) {
        let (list, requested) = match &request.action {
            Action::Add { id, .. } => (&mut self.records, json!({"id": id})),
            Action::Give { grant } | Action::GiveFor { grant, .. } => {
                (&mut self.grants, json!(grant))
            }
            Action::Refer { referral, .. } => (&mut self.grants, json!(referral)),
            _ => return,
        };
        list.push(returned.cloned().unwrap_or(requested));
    }
}

impl Requests<'_> {
    pub(super) fn open(&self, (record, who): Reading) -> Outcome<Request> {
        let purpose = typed(json!(who.role_and_purpose().1))?;
        let action = Action::Open { record: self.record(record)?, purpose };
        Ok(self.by(who, self.model.records[record].channel, action))
    }

    pub(super) fn follow_recovery(&self, circle: Channel) -> Request {
        self.by(Who::Patient, circle, Action::FollowRecovery)
    }

    pub(super) fn of(&self, operation: Operation) -> Outcome<Request> {
        match operation {
            Operation::Add { by, channel } => self.add(by, channel),
            Operation::Grant { by, terms } => self.grant(by, terms),
            Operation::Revoke { by, grant } => self.revoke(by, grant),
            Operation::RevokeFromMain { by, grant } => {
                let action = submit("consent:RevokeInCircles", [self.grant_id(grant)?]);
                Ok(self.by(by, Channel::Main, action))
            }
            Operation::Keep { grant } => {
                let (id, channel) = (self.grant_id(grant)?, self.model.grants[grant].terms.channel);
                let request = self.by(Who::Patient, channel, submit("consent:Keep", [&id]));
                Ok(request.or_command(["consent", "keep", id.as_str()]))
            }
            Operation::EndAccess { by, of } => self.end_access(by, of),
            Operation::Refer { by, grant, to } => self.refer(by, grant, to),
            Operation::AcceptReferral { by, grant } => {
                let action = submit("consent:AcceptReferral", [self.grant_id(grant)?]);
                Ok(self.by(by, Channel::Main, action))
            }
            Operation::Hide { record, .. }
            | Operation::Unhide { record, .. }
            | Operation::Erase { record, .. }
            | Operation::Withdraw { record, .. } => self.change_record(operation, record),
            Operation::Suspend(who) => self.set_status(who, "identity:Suspend", "suspend"),
            Operation::Resume(who) => self.set_status(who, "identity:Reinstate", "resume"),
            Operation::Guardianship(step) => self.guardianship(step),
            Operation::EndGuardianship => {
                let (ward, guardian) = (self.id(Who::Patient)?, self.id(Who::Parent)?);
                let action = submit("identity:EndGuardian", [&ward, &guardian]);
                let command = ["guardian", "end", ward.as_str(), "--by", guardian.as_str()];
                Ok(self.by_registrar(Org::HospitalA, Channel::Main, action).or_command(command))
            }
            Operation::Recovery(step) => self.recovery(step),
            Operation::VetoRecovery => {
                let action = Action::Submit { function: "identity:VetoRecovery", args: Vec::new() };
                Ok(self.by(Who::Patient, Channel::Main, action))
            }
            Operation::DeliverKeys(channel) => {
                Ok(self.by(Who::Patient, channel, Action::DeliverKeys))
            }
        }
    }

    /// A record in a circle has the tag of a claim on that circle's insurer.
    fn add(&self, by: Who, channel: Channel) -> Outcome<Request> {
        let insurer = channel.clerk().and_then(|clerk| MspId::new(clerk.org().msp_id()));
        let (id, tags) = (fresh()?, insurer.iter().map(record_tag).collect());
        let action =
            Action::Add { content: content_of(&id), id, patient: self.id(Who::Patient)?, tags };
        Ok(self.by(by, channel, action))
    }

    fn grant(&self, by: Who, terms: Terms) -> Outcome<Request> {
        let purpose = [terms.to.role_and_purpose().1];
        let (effect, verbs, purposes): (_, &[&str], &[&str]) = match terms.right {
            Right::Read => ("permit", &["read"], &purpose),
            Right::ReadAndWrite => ("permit", &["read", "submit"], &purpose),
            Right::ReadAndRefer => ("permit", &["read", "forward"], &purpose),
            Right::Denied => ("deny", &[], &[]),
        };
        let only = terms.only.map(|record| self.record(record)).transpose()?;
        let grant = typed(json!({
            "id": fresh()?,
            "effect": effect,
            "grantee": {"subject": self.id(terms.to)?},
            "verbs": verbs,
            "purposes": purposes,
            "scope": only.map(|record| json!({"records": [record]})),
            "until": now_unix_s() + DAY_S * if terms.short { 1 } else { LONG_GRANT_DAYS },
            "delegate": (terms.right == Right::ReadAndRefer).then_some(1),
        }))?;
        let action = match by {
            Who::Parent => Action::GiveFor { ward: self.id(Who::Patient)?, grant },
            _ => Action::Give { grant },
        };
        Ok(self.by(by, terms.channel, action))
    }

    fn revoke(&self, by: Who, number: usize) -> Outcome<Request> {
        let (grant, terms) = (self.grant_id(number)?, self.model.grants[number].terms);
        if by == Who::Parent {
            let request = self.for_ward(terms.channel, "consent:Revoke", &grant)?;
            let ward = self.id(Who::Patient)?;
            return Ok(request.or_command(["guardian", "revoke", ward.as_str(), grant.as_str()]));
        }
        let action = Action::Revoke { grant: self.names.grants[number].clone() };
        Ok(self.by(by, terms.channel, action).or_command(["consent", "revoke", grant.as_str()]))
    }

    fn end_access(&self, by: Who, of: Who) -> Outcome<Request> {
        let subject = self.id(of)?;
        if by == Who::Parent {
            let request = self.for_ward(Channel::Main, "consent:EndAccess", &subject)?;
            let ward = self.id(Who::Patient)?;
            return Ok(request.or_command([
                "guardian",
                "revoke",
                ward.as_str(),
                "--from",
                subject.as_str(),
            ]));
        }
        let request = self.by(by, Channel::Main, Action::EndAccess { subject: subject.clone() });
        Ok(request.or_command(["consent", "revoke", "--from", subject.as_str()]))
    }

    fn refer(&self, by: Who, number: usize, to: Who) -> Outcome<Request> {
        let grant = self.names.grants[number].clone();
        let only = self.model.grants[number].terms.only.map(|it| self.record(it)).transpose()?;
        let referral = typed(json!({
            "id": fresh()?,
            "grant": grant["id"],
            "to": self.id(to)?,
            "verbs": ["read"],
            "purposes": grant["purposes"],
            "scope": only.map(|record| json!({"records": [record]})),
            "until": grant["until"],
        }))?;
        Ok(self.by(by, Channel::Main, Action::Refer { grant, referral }))
    }

    fn change_record(&self, operation: Operation, number: usize) -> Outcome<Request> {
        let (id, record) = (self.record(number)?, self.names.records[number].clone());
        let (verb, action) = match operation {
            Operation::Hide { .. } => ("hide", Action::Hide { record }),
            Operation::Unhide { .. } => ("unhide", Action::Unhide { record }),
            Operation::Erase { .. } => ("erase", Action::Erase { record: id.clone() }),
            _ => ("withdraw", Action::Withdraw { record: id.clone() }),
        };
        let record = self.model.records[number];
        let request = match operation.actor() {
            Some(who) => self.by(who, record.channel, action),
            None => self.by_registrar(record.author.org(), record.channel, action),
        };
        Ok(request.or_command(["record", verb, id.as_str()]))
    }

    fn set_status(&self, who: Who, function: &'static str, verb: &str) -> Outcome<Request> {
        let id = self.id(who)?;
        let request = self.by_registrar(who.org(), Channel::Main, submit(function, [&id]));
        Ok(request.or_command(["identity", verb, id.as_str()]))
    }

    fn guardianship(&self, step: Guardianship) -> Outcome<Request> {
        let (ward, guardian) = (self.id(Who::Patient)?, self.id(Who::Parent)?);
        Ok(match step {
            Guardianship::Propose => {
                let new = json!({
                    "id": fresh()?,
                    "patient": ward,
                    "guardian": guardian,
                    "basis": "parent",
                    "evidence": format!("{}{}", fresh()?, fresh()?),
                    "powers": ["records", "consent"],
                    "untilDay": now_unix_s() / DAY_S + GUARDIANSHIP_DAYS,
                });
                self.by_registrar(
                    Org::HospitalA,
                    Channel::Main,
                    submit("identity:AddGuardian", [new]),
                )
            }
            Guardianship::Approve => {
                let action = submit("identity:ApproveGuardian", [ward, guardian]);
                self.by_registrar(APPROVER, Channel::Main, action)
            }
            Guardianship::Accept => {
                self.by(Who::Parent, Channel::Main, submit("identity:AcceptGuardian", [ward]))
            }
        })
    }

    fn recovery(&self, step: Recovery) -> Outcome<Request> {
        let successor = self.network.user(self.history, Who::Patient, self.model.recoveries + 1)?;
        let args = [self.id(Who::Patient)?.to_string(), key_hash(successor)?.to_string()];
        let vote = |who| self.by(who, Channel::Main, submit("identity:VoteRecovery", &args));
        let register =
            |org, function| self.by_registrar(org, Channel::Main, submit(function, &args));
        Ok(match step {
            Recovery::Start => register(Org::HospitalA, "identity:StartRecovery"),
            Recovery::DoctorVotes => vote(Who::Doctor),
            Recovery::ColleagueVotes => vote(Who::Colleague),
            Recovery::Approve => register(APPROVER, "identity:ApproveRecovery"),
            Recovery::Finish => {
                self.request(successor.name.clone(), Channel::Main, Action::FinishRecovery)
            }
        })
    }

    /// A function with one argument that the parent calls in the patient's name.
    fn for_ward(
        &self,
        channel: Channel,
        function: &'static str,
        argument: &Id,
    ) -> Outcome<Request> {
        let action =
            Action::ActFor { ward: self.id(Who::Patient)?, function, argument: argument.clone() };
        Ok(self.by(Who::Parent, channel, action))
    }

    fn by(&self, who: Who, channel: Channel, action: Action) -> Request {
        self.request(user_name(self.history, who, self.model.recoveries), channel, action)
    }

    fn by_registrar(&self, org: Org, channel: Channel, action: Action) -> Request {
        self.request(org.registrar(), channel, action)
    }

    fn request(&self, user: String, channel: Channel, action: Action) -> Request {
        Request { user, channel: self.network.channel(channel).to_owned(), action, command: None }
    }

    fn id(&self, who: Who) -> Outcome<Id> {
        Ok(Wallet::open(self.network.user(self.history, who, 0)?)?.id().clone())
    }

    fn record(&self, number: usize) -> Outcome<Id> {
        typed(self.names.records[number]["id"].clone())
    }

    fn grant_id(&self, number: usize) -> Outcome<Id> {
        typed(self.names.grants[number]["id"].clone())
    }
}

impl Request {
    fn or_command<const N: usize>(self, args: [&str; N]) -> Self {
        Self { command: Some(args.map(str::to_owned).into()), ..self }
    }
}

fn submit(function: &'static str, args: impl IntoIterator<Item = impl ToString>) -> Action {
    Action::Submit { function, args: args.into_iter().map(|it| it.to_string()).collect() }
}

fn typed<T: DeserializeOwned>(value: Value) -> Outcome<T> {
    serde_json::from_value(value).map_err(broken)
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}
