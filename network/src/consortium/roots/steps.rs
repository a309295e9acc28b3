//! The three steps of a rotation.

use std::fs::File;
use std::path::PathBuf;
use std::time::Duration;

use carecord_ca::Validity;
use carecord_ca::layout::OrganisationFolder;
use zeroize::Zeroizing;

use super::channels::Channel;
use super::pending;
use crate::admin::ca_client::ca_of;
use crate::admin::ca_client::failure as ca_failure;
use crate::admin::configuring::{Current, Proposal};
use crate::admin::trusted_roots;
use crate::admin::trusted_roots::record::{Phase, Record, Roots, Schema};
use crate::base::ca_registrar;
use crate::base::certificates::Certificate;
use crate::base::tls_pairs;
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::consortium::founding::Card;
use crate::consortium::renewal;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::session::Session;
use crate::state::{OrganisationEntry, alone, read_credential, read_text, remove_if_present};

/// Seconds that other machines get, at least, to learn the new roots before they are activated.
const PROPAGATION_S: i64 = 3_600;
const CA_RESTART_TIMEOUT: Duration = Duration::from_secs(60);
/// How many names an error lists.
const NAMES_SHOWN: usize = 10;

/// Exclusive access to an organisation's roots.
pub(crate) struct Rotation<'a> {
    session: &'a Session,
    own: &'a OrganisationEntry,
    folder: OrganisationFolder,
    record_file: PathBuf,
    /// Whether this host has a copy of the CA keys, while another host runs the CA.
    is_further_host: bool,
    _lock: File,
}

/// The result of [`Rotation::retire`].
pub(crate) enum Retirement {
    Done,
    /// The other members must approve this update first.
    Needs(Box<(Current, Proposal)>),
}

impl<'a> Rotation<'a> {
    pub(crate) fn open(session: &'a Session, organisation: &str) -> Outcome<Self> {
        let own = session.file().organisation(organisation)?;
        let folder = renewal::folder_of(session, organisation).ok();
        let folder = folder
            .filter(|it| it.root_keys().iter().all(|keys| keys.active.exists()))
            .ok_or_else(|| {
                Failure::new(Code::Renew, "the organisation's CA keys are not in this directory")
                    .at(organisation)
                    .hint("run this command on the host that has its CA")
            })?;
        let record_file = folder.msp().with_file_name("rotation.json");
        let is_further_host =
            session.file().is_host() && ca_of(session.file(), organisation).is_err();
        Ok(Self { session, own, folder, is_further_host, _lock: alone(&record_file)?, record_file })
    }

    /// For the CA's own host, whose `session` leaves out the CA node because that must stay down.
    pub(crate) fn without_ca(session: &'a Session, organisation: &str) -> Outcome<Self> {
        Ok(Self { is_further_host: false, ..Self::open(session, organisation)? })
    }

    /// `None` if no rotation is in progress.
    pub(crate) fn phase(&self) -> Outcome<Option<Phase>> {
        Ok(Record::read(&self.record_file)?.map(|it| it.phase))
    }

    /// The trusted signing roots and TLS roots. The first of each issues.
    pub(crate) fn roots(&self) -> Outcome<[Vec<Certificate>; 2]> {
        let read = |path: PathBuf| read_credential(&path).map(|it| Certificate::of_pem(&it));
        Ok([read(self.folder.ca_certificate())?, read(self.folder.tls_ca_certificate())?])
    }

    /// Users and peers on other machines that have not renewed since the new roots were activated.
    pub(crate) async fn pending(&self) -> Outcome<Vec<String>> {
        let record = Record::read(&self.record_file)?.filter(|it| it.phase == Phase::Active);
        let Some(record) = record else { return Ok(Vec::new()) };
        let peers = Box::pin(pending::peers(self.session, self.own, &record)).await?;
        Ok([peers, pending::enrolled(self.session.file(), &self.own.name, &record)?].concat())
    }

    /// Creates new roots, and has them trusted beside the old ones.
    pub(crate) async fn add(&self, days: u32) -> Outcome<()> {
        let mut channels = Channel::all(self.session, &self.own.name).await?;
        if self.phase()?.is_none() {
            self.create(&channels, days)?;
        }
        let mut record = self.record_in([Phase::Adding, Phase::Added])?;
        self.install(&record)?;
        publish(self.session, &mut channels, &record).await?;
        self.reissue_descriptor()?;
        self.enter(&mut record, Phase::Added)
    }

    /// Issues from the new roots, and renews every certificate in the directory for its present key.
    pub(crate) async fn activate(&self, force: bool) -> Outcome<()> {
        let record = self.record_in([Phase::Added, Phase::Active])?;
        let earliest = record.since_unix_s.saturating_add(PROPAGATION_S);
        if record.phase == Phase::Added
            && self.session.file().is_host()
            && !self.is_further_host
            && now_unix_s() < earliest
            && !force
        {
            let hint = format!("wait at least until {}, or add --force", moment(earliest));
            return Err(self
                .failure("other machines may not have learnt the new roots yet")
                .hint(hint));
        }
        let record = self.issue_from_new_roots().await?;
        let renewals = Box::pin(renewal::due(self.session)).await?;
        self.refuse_local_holders(&record).await.map_err(|refusal| {
            renewals.into_iter().find_map(|(_, renewed)| renewed.err()).unwrap_or(refusal)
        })?;
        self.reissue_descriptor()
    }

    /// The part of [`Self::activate`] that renews no certificate.
    pub(crate) async fn issue_from_new_roots(&self) -> Outcome<Record> {
        let mut record = self.record_in([Phase::Added, Phase::Active])?;
        // The organisation may have joined a channel since the roots were added.
        let mut channels = Channel::all(self.session, &self.own.name).await?;
        self.follow_ca_host(&channels, &record, Phase::Active)?;
        publish(self.session, &mut channels, &record.at(Phase::Added)).await?;
        self.switch_issuer(&mut record).await?;
        // Users on other machines renew when they see the new roots listed first.
        publish(self.session, &mut channels, &record).await?;
        Ok(record)
    }

    /// Removes the old roots and deletes their keys.
    pub(crate) async fn retire(&self, force: bool) -> Outcome<Retirement> {
        let mut record = self.record_in([Phase::Active, Phase::Retiring])?;
        let mut channels = Channel::all(self.session, &self.own.name).await?;
        self.follow_ca_host(&channels, &record, Phase::Retiring)?;
        self.refuse_local_holders(&record).await?;
        if !force {
            self.refuse(
                &self.pending().await?,
                "wait until they have renewed, or add --force to lock them out",
            )?;
        }
        for channel in &mut channels {
            if let Some(update) = channel.relist_orderers(&record.old).await? {
                return Ok(Retirement::Needs(Box::new(update)));
            }
        }
        self.enter(&mut record, Phase::Retiring)?;
        publish(self.session, &mut channels, &record).await?;
        let _lock = renewal::lock(self.session.dir())?;
        self.folder.root_keys().iter().try_for_each(|keys| remove_if_present(&keys.previous))?;
        self.install(&record)?;
        self.restart_ca().await?;
        self.reissue_descriptor()?;
        remove_if_present(&self.record_file).map(|()| Retirement::Done)
    }

    fn create(&self, channels: &[Channel<'_>], days: u32) -> Outcome<()> {
        if self.is_further_host {
            return Err(self
                .failure("new roots are created on the host that runs the CA")
                .hint("then copy them here with `carecord peer export` and `carecord peer add`"));
        }
        let cas = bringup::load_cas(&self.folder).map_err(ca_failure)?;
        let old = Roots::of([cas.ca(), cas.tls_ca()].map(|it| it.certificate_pem()));
        channels.iter().try_for_each(|it| it.check(&old))?;
        let (now, passphrase) = (now_unix_s(), bringup::ca_passphrase_of(&self.folder));
        let staged = self.folder.stage_successors(
            passphrase.as_ref().map(|it| it.as_str()),
            Validity::days_from(now, days),
        );
        let [signing, tls] = staged.map_err(ca_failure)?;
        let new = Roots::of([&signing, &tls]);
        Record { schema: Schema::V1, phase: Phase::Adding, since_unix_s: now, old, new }
            .write(&self.record_file)
    }

    async fn switch_issuer(&self, record: &mut Record) -> Outcome<()> {
        // The CA could not restart without the passphrase of its keys.
        bringup::load_cas(&self.folder).map_err(ca_failure)?;
        let _lock = renewal::lock(self.session.dir())?;
        if record.phase == Phase::Added {
            self.folder
                .root_keys()
                .iter()
                .try_for_each(|keys| read_credential(&keys.next).map(Zeroizing::new).map(drop))?;
        }
        self.enter(record, Phase::Active)?;
        for keys in self.folder.root_keys().iter().filter(|it| it.next.exists()) {
            if !keys.previous.exists() {
                tls_pairs::write_key(&keys.previous, &Zeroizing::new(read_text(&keys.active)?))?;
            }
            tls_pairs::rename(&keys.next, &keys.active)?;
        }
        self.install(record)?;
        self.restart_ca().await
    }

    fn install(&self, record: &Record) -> Outcome<()> {
        let roots = record.trusted();
        crate::base::documents::write_changed(
            &self.folder.ca_certificate(),
            &roots.signing.concat(),
        )?;
        trusted_roots::install(self.session.file(), self.own, &roots)?;
        crate::base::connection_profile::refresh(self.session.dir())
    }

    /// A CA reads its keys when it starts. Its registrar enrols again when it is next needed.
    async fn restart_ca(&self) -> Outcome<()> {
        let Ok(ca) = ca_of(self.session.file(), &self.own.name) else { return Ok(()) };
        bringup::restart(self.session, ca.here()?, false, CA_RESTART_TIMEOUT).await?;
        remove_if_present(&ca_registrar::msp(ca).join("signcerts/cert.pem"))
    }

    /// Channels that the host joins later take its roots from its descriptor.
    fn reissue_descriptor(&self) -> Outcome<()> {
        if !self.session.file().is_host() {
            return Ok(());
        }
        let session = Session::open(self.session.dir().root())?;
        Card::issue(&session, &self.own.name, Card::read(&Card::own_file(session.dir()))?.kind)
    }

    fn follow_ca_host(
        &self,
        channels: &[Channel<'_>],
        record: &Record,
        phase: Phase,
    ) -> Outcome<()> {
        if self.is_further_host && !channels.iter().all(|it| it.has_reached(&record.at(phase))) {
            return Err(self
                .failure("the host that runs the CA has not completed this step")
                .hint("run the command there first"));
        }
        Ok(())
    }

    fn record_in(&self, phases: [Phase; 2]) -> Outcome<Record> {
        let record = Record::read(&self.record_file)?;
        let (state, next) = Phase::describe(record.as_ref().map(|it| it.phase));
        record.filter(|it| phases.contains(&it.phase)).ok_or_else(|| {
            self.failure(state).hint(format!("the next step is `carecord cert root {next}`"))
        })
    }

    fn enter(&self, record: &mut Record, phase: Phase) -> Outcome<()> {
        if record.phase != phase {
            (record.phase, record.since_unix_s) = (phase, now_unix_s());
        }
        record.write(&self.record_file)
    }

    async fn refuse_local_holders(&self, record: &Record) -> Outcome<()> {
        let names = pending::local(self.session, &self.own.name, record).await?;
        self.refuse(
            &names,
            "renew them with `carecord cert renew`, or revoke them. Then run this command again",
        )
    }

    fn refuse(&self, names: &[String], hint: &str) -> Outcome<()> {
        if names.is_empty() {
            return Ok(());
        }
        let shown = names[..names.len().min(NAMES_SHOWN)].join(", ");
        Err(self
            .failure(&format!("the old roots are still used by {shown} ({} in all)", names.len()))
            .hint(hint))
    }

    fn failure(&self, cause: &str) -> Failure {
        Failure::new(Code::Renew, cause).at(&self.own.name)
    }
}

async fn publish(session: &Session, channels: &mut [Channel<'_>], record: &Record) -> Outcome<()> {
    channels.iter().try_for_each(|it| it.check(&record.old.and(&record.new)))?;
    for channel in channels {
        channel.publish(record).await?;
    }
    crate::consortium::homes::members::settle(session).await
}
