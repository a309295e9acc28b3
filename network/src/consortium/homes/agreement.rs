//! What holders' operators decide: a home channel among hosts, and another witness.

use std::time::Duration;

use carecord_health::homes::{Home, HomeNotice};
use carecord_health::ids::MspId;
use carecord_sdk::health::calls;

use super::host::{self, orderers};
use super::{Main, holders, local, lock, other_witnesses, repeat, shares, status, waiting};
use crate::chain;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::output::Output;

/// One command about a hospital's home channel. Each can be interrupted and repeated.
pub(crate) struct Agreement<'a> {
    pub(crate) main: Main<'a>,
    pub(crate) hospital: &'a str,
    /// How long to wait for the other holders.
    pub(crate) timeout: Duration,
    pub(crate) output: Output,
}

impl Agreement<'_> {
    pub(crate) async fn create(&self, witnesses: &[String]) -> Outcome<()> {
        let Self { main, hospital, .. } = *self;
        if !main.session.file().is_host() {
            return super::create(main.session, main.name, hospital, witnesses).await;
        }
        self.require_hospital()?;
        let names = holders(main, hospital, witnesses)?;
        let ids = names.iter().map(|it| main.msp_id(it)).collect::<Outcome<Vec<_>>>()?;
        let open = main.homes().await?.into_iter().find(|it| it.hospital == ids[0] && it.is_open());
        if open.is_some_and(|open| ids.iter().any(|it| !open.is_held_by(it.as_str()))) {
            return Err(other_witnesses(hospital));
        }
        orderers::provide(main, self.output)?;
        main.call(hospital, calls::homes::agree(&ids[0], &ids[1..])).await?;
        self.finish().await
    }

    /// Agrees for this host's organisation to what the hospital has proposed. `witnesses` are the two that its operator expects.
    pub(crate) async fn accept(&self, witnesses: &[String]) -> Outcome<()> {
        let (main, home) = (self.main, self.main.home(self.hospital).await?);
        let (own, mut proposed) = (&main.reader().await?.organisation, home.witnesses.clone());
        if let Some(replacement) = &home.replacement {
            proposed.retain(|it| *it != replacement.old);
            proposed.push(replacement.new.clone());
        }
        let names = Vec::from_iter(proposed.iter().map(|it| main.name_of(it)));
        if !names.contains(own)
            || witnesses.len() != names.len()
            || names.iter().any(|it| !witnesses.contains(it))
        {
            let cause =
                format!("{} has proposed {} as witnesses", self.hospital, names.join(" and "));
            return Err(Failure::new(Code::Argument, cause).hint(
                "nothing was agreed. Each of the two accepts on its own host, and names both",
            ));
        }
        let orderer = orderers::provide(main, self.output)?;
        if home.pending.contains(&main.msp_id(own)?) {
            main.post(&home, HomeNotice::ORDERER, &orderer).await?;
        }
        if let Some(replacement) = &home.replacement {
            self.agree_to(&home, own, [&replacement.old, &replacement.new]).await?;
        }
        self.finish().await
    }

    pub(crate) async fn replace(&self, old: &str, new: &str) -> Outcome<()> {
        self.require_hospital()?;
        let (main, home) = (self.main, self.main.home(self.hospital).await?);
        // A host no longer knows the name of an organisation that has left.
        let old = match MspId::new(old).filter(|_| main.msp_id(old).is_err()) {
            Some(msp_id) => msp_id,
            None => main.msp_id(old)?,
        };
        let (change, is_host) = ([&old, &main.msp_id(new)?], main.session.file().is_host());
        if !is_host {
            enrolment::register_organisation(main.session, main.name, new).await?;
        }
        let proposed = self.agree_to(&home, self.hospital, change).await?.replacement;
        let proposed = proposed.filter(|it| !is_host && [&it.old, &it.new] == change);
        for witness in proposed.into_iter().flat_map(|it| it.pending) {
            self.agree_to(&home, &main.name_of(&witness), change).await?;
        }
        self.finish().await
    }

    /// A holder that stays first recovers the shares that it missed, while the old witness can still help.
    async fn agree_to(&self, home: &Home, own: &str, [old, new]: [&MspId; 2]) -> Outcome<Home> {
        let main = self.main;
        let can_repair = home.is_open() && home.joining.is_none() && home.witnesses.contains(old);
        if can_repair
            && home.is_held_by(main.msp_id(own)?.as_str())
            && let Err(failure) = shares::repair_before_replacing(main, home, own, old).await
        {
            let cause = failure.cause();
            self.output
                .note(&format!("{own} could not compare its key shares with the others: {cause}"));
        }
        chain::settle(main.session, main.name).await?;
        main.call(own, calls::homes::replace_witness(&home.hospital, old, new)).await
    }

    fn require_hospital(&self) -> Outcome<()> {
        let (file, hospital) = (self.main.session.file(), self.hospital);
        file.organisation(hospital)?;
        let hint = format!("{hospital} runs this command on its own host");
        file.admin(hospital).map(drop).map_err(|it| it.hint(hint))
    }

    async fn finish(&self) -> Outcome<()> {
        Box::pin(repeat(self.timeout, self.output, || self.advance())).await?;
        chain::settle(self.main.session, self.main.name).await
    }

    /// Takes the next step of what was agreed, and fails with what is still awaited.
    pub(crate) async fn advance(&self) -> Outcome<()> {
        let main = self.main;
        if main.session.file().is_host() {
            let _lock = lock(main.session).await?;
            Box::pin(host::advance(main, &main.home(self.hospital).await?)).await?;
        } else {
            Box::pin(local::admit(main, &main.home(self.hospital).await?)).await?;
        }
        status::awaited(main, &main.home(self.hospital).await?)
            .map_or(Ok(()), |it| Err(waiting(it)))
    }
}
