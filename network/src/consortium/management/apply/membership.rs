//! Members join and leave by a majority's signatures. Each host computes the update itself, so only signatures are exchanged.

use bytes::Bytes;
use carecord_proto::common::ConfigSignature;
use carecord_proto::hash::sha256;
use futures::future::join_all;
use prost::Message;

use super::{Run, all_of};
use crate::admin::configuring::{self, Current, organisation};
use crate::consortium::founding::{self, Card};
use crate::consortium::homes::Main;
use crate::consortium::homes::status::has_patients;
use crate::consortium::management::exchange::Trust;
use crate::consortium::management::file::Member;
use crate::consortium::management::observed::Observed;
use crate::consortium::management::waiting;
use crate::error::Outcome;

/// `--remove home@NAME` confirms that a hospital is removed although patients still live on its home channel.
pub(super) const DESPITE_PATIENTS: &str = "home@";

impl Run<'_> {
    pub(super) async fn await_member(&mut self, main: Main<'_>, member: &Member) -> Outcome<()> {
        self.offer_network(history(main).await?)?;
        self.exchange.reach(member.first_host(), Trust::Unknown).await?;
        Err(waiting("it must confirm the network fingerprint, and catch up"))
    }

    /// Members are added one at a time, because each changes the majority.
    pub(super) async fn admit(
        &mut self,
        main: Main<'_>,
        member: &Member,
        seen: &Observed,
    ) -> Outcome<()> {
        let next = self.own.file.members.iter().find(|it| !seen.members.contains_key(it.name()));
        if let Some(earlier) = next.filter(|it| it.name() != member.name()) {
            return Err(waiting(format!("{} is added first", earlier.name())));
        }
        let history = history(main).await?;
        self.offer_network(history.clone())?;
        let newcomer = Card::read(&self.fetch_card(member).await?)?.member;
        self.operator.confirm(
            &format!("the fingerprint that {} reads out", member.name()),
            &newcomer.words()?,
        )?;
        // This is read first, because the others may admit the newcomer and make it a witness meanwhile.
        let homes = Box::pin(main.homes()).await?;
        let current = main.current().await?;
        if founding::Member::all_of(&current.bundle).iter().any(|it| it.name == newcomer.name) {
            return Ok(());
        }
        let update = configuring::edited(&current, |root| {
            founding::admit(root, &newcomer, &history, false)
        })?;
        if let Some(cause) = Main::former_witness(&homes, &newcomer.msp_id()) {
            let hint = "replace that witness in a revision without this member. Then add the member in the next one";
            return Err(self.own.file.refuse(&member.name, cause).hint(hint));
        }
        self.sign(main, &current, update).await
    }

    pub(super) async fn dismiss(&self, main: Main<'_>, name: &str) -> Outcome<()> {
        let (file, current) = (main.session.file(), main.current().await?);
        let confirmation = format!("{DESPITE_PATIENTS}{name}");
        if !self.options.removals.contains(&confirmation)
            && Box::pin(has_patients(main, name)).await?
        {
            let refusal = self.own.file.refuse(
                &self.own.file.revision,
                format!("{name} still has patients on its home channel"),
            );
            return Err(refusal.hint(format!(
                "move them to other hospitals first. If it does not cooperate, add --remove {confirmation}. Their records then stay closed until another hospital takes them over"
            )));
        }
        let update = configuring::edited(&current, |root| {
            organisation::dismiss_with_orderer(root, file, main.name, name)
        })?;
        self.sign(main, &current, update).await
    }

    /// Offers this member's signature, and submits the update once it has enough.
    pub(super) async fn sign(
        &self,
        main: Main<'_>,
        current: &Current,
        update: Bytes,
    ) -> Outcome<()> {
        let (session, file) = (main.session, main.session.file());
        let admin = file.admin(self.own.name())?;
        let (signer, name) = (session.signer(admin)?, hex::encode(sha256(&[&update])));
        let own = configuring::sign(signer.as_ref(), &update)?;
        self.exchange.offer(&name, own.encode_to_vec());
        let others = self.own.file.members.iter().filter(|it| it.name() != self.own.name());
        let others = others.filter_map(|it| {
            Some((it.first_host(), Trust::Member(file.organisation(it.name()).ok()?)))
        });
        let fetched =
            join_all(others.map(|(host, trust)| self.exchange.fetch(host, trust, &name))).await;
        let signatures =
            fetched.iter().flatten().filter_map(|it| ConfigSignature::decode(it.as_slice()).ok());
        let envelope = configuring::envelope(
            main.name,
            signer.as_ref(),
            update,
            signatures.chain([own]).collect(),
        )?;
        if current.bundle.propose_update(&envelope).is_err() {
            all_of(fetched.into_iter().filter_map(Result::err))?;
        }
        configuring::refuse_dangers(current, &envelope, &admin.msp_id, false)?;
        Box::pin(crate::consortium::homes::refuse_lost_records(session, current, &envelope))
            .await?;
        configuring::submit(session, file.channel(None)?, admin, current, &envelope).await
    }
}

async fn history(main: Main<'_>) -> Outcome<Vec<Current>> {
    let file = main.session.file();
    Box::pin(configuring::history(main.session, file.channel(None)?, file.reader("")?)).await
}
