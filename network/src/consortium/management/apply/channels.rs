//! Home channels and circles.

use std::collections::BTreeSet;
use std::time::Duration;

use super::joining::{decoded, encoded};
use super::{Run, all_of};
use crate::admin::configuring::{self, Current};
use crate::admin::member_status;
use crate::codes::Code;
use crate::consortium::circles;
use crate::consortium::founding::Charter;
use crate::consortium::homes::{self, Agreement, Main};
use crate::consortium::management::exchange::{Trust, hashed};
use crate::consortium::management::file::{Host, Member};
use crate::consortium::management::observed::Observed;
use crate::consortium::management::waiting;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;

impl Run<'_> {
    /// The hospital proposes, and each witness accepts only the pair that its own file names.
    pub(super) async fn home(
        &mut self,
        main: Main<'_>,
        hospital: &Member,
        wanted: &BTreeSet<String>,
        seen: &Observed,
    ) -> Outcome<()> {
        let (name, witnesses) = (hospital.name(), Vec::from_iter(wanted.iter().cloned()));
        let agreement =
            Agreement { main, hospital: name, timeout: Duration::ZERO, output: Output::silent() };
        let present = seen.open_home(name).map(|it| &it.witnesses);
        let change = present.and_then(|it| it.difference(wanted).zip(wanted.difference(it)).next());
        let (key, is_witness) = (format!("home {name}"), name != self.own.name());
        let outcome = match change {
            _ if present == Some(wanted) || self.submitted.contains(&key) => {
                Box::pin(agreement.advance()).await
            }
            _ if is_witness => Box::pin(agreement.accept(&witnesses)).await,
            Some((old, new)) => Box::pin(agreement.replace(old, new)).await,
            None => Box::pin(agreement.create(&witnesses)).await,
        };
        match outcome {
            Err(failure) if failure.code() == Code::Waiting.text() => {
                self.submitted.insert(key);
                Err(waiting(
                    failure.cause().replace("`carecord home accept`", "`consortium apply`"),
                ))
            }
            Err(failure) if is_witness && failure.code() == Code::Argument.text() => {
                self.exchange.reach(hospital.first_host(), Trust::Unknown).await?;
                Err(waiting(format!("{name} has not proposed this yet")))
            }
            outcome => outcome,
        }
    }

    /// The insurer's first host drafts the circle, and stays until every host of both members has it.
    pub(super) async fn circle(
        &self,
        main: Main<'_>,
        sides @ [insurer, hospital]: [&Member; 2],
    ) -> Outcome<()> {
        let (session, drafts) = (main.session, self.own.host == insurer.first_host());
        let request = format!("circle/{}/{}", insurer.name(), hospital.name());
        let charter = match session.file().circle(main.name, sides.map(Member::name)) {
            Some(entry) => Charter::new(
                vec![Current::first(configuring::genesis(entry)?)?],
                vec![carecord_health::NAME.to_owned()],
            ),
            None if drafts => Box::pin(circles::draft(session, main.name, hospital.name())).await?,
            None => self.fetch_circle(session, insurer, &request).await?,
        };
        // The peer changes the same network file for home channels.
        let lock = homes::lock(session).await?;
        let joined =
            Box::pin(circles::join(session, &charter, Duration::ZERO, Output::silent())).await;
        drop(lock);
        if drafts {
            self.offer_circle(&charter, &request).await?;
        }
        joined
    }

    /// Other members must not learn a circle's channel name. So each host chooses a secret name for its copy, and offers the hash.
    async fn fetch_circle(
        &self,
        session: &Session,
        insurer: &Member,
        request: &str,
    ) -> Outcome<Charter> {
        let (name, host) = (hashed(&format!("{} {request}", self.secret)), insurer.first_host());
        self.exchange.offer(request, hashed(&name));
        let trust = Trust::Member(session.file().organisation(insurer.name())?);
        decoded(host, &self.exchange.fetch(host, trust, &name).await?)
    }

    async fn offer_circle(&self, charter: &Charter, request: &str) -> Outcome<()> {
        let session = Session::open(self.dir.root())?;
        let serving =
            member_status::heights(&session, session.file().channel(Some(charter.channel()))?)
                .await;
        // A restored host needs the circle as it is now. A new circle has nobody to ask yet.
        let (entry, admin) =
            (session.file().channel(Some(charter.channel()))?, session.file().reader("")?);
        let history = Box::pin(configuring::history(&session, entry, admin)).await;
        let charter = &history
            .map_or_else(|_| charter.clone(), |it| Charter::new(it, charter.chaincodes.clone()));
        let mut awaited: Vec<Failure> = Vec::new();
        for member in charter.members() {
            let trust = Trust::Member(session.file().organisation(&member.name)?);
            let lacking = member
                .peers
                .iter()
                .filter(|it| serving.iter().all(|(node, _)| node.address != **it));
            for host in
                lacking.map(|it| Host::of_peer(it)).filter(|it| self.own.file.find(it).is_some())
            {
                let hash = self.exchange.fetch(&host, trust, request).await;
                let offered = hash.map(|it| {
                    self.exchange
                        .offer_hashed(String::from_utf8_lossy(&it).into(), encoded(charter))
                });
                awaited
                    .push(offered.err().unwrap_or_else(|| waiting(format!("{host} is joining"))));
            }
        }
        all_of(awaited)
    }
}
