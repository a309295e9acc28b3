//! What the main channel records about home channels, as a network directory reads and writes it.

use carecord_health::homes::{Home, HomeNotice};
use carecord_health::ids::MspId;
use carecord_sdk::Contract;
use carecord_sdk::health::{Call, calls};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::admin::configuring::{self, Current};
use crate::chain;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk, retry};
use crate::state::UserEntry;

/// A main channel.
#[derive(Clone, Copy)]
pub(crate) struct Main<'a> {
    pub(crate) session: &'a Session,
    pub(crate) name: &'a str,
}

/// The holders' notices about one home channel.
pub(super) struct Notices(Vec<HomeNotice>);

impl Notices {
    /// `None` if the holder has posted nothing readable on this topic.
    pub(super) fn of<T: DeserializeOwned>(&self, msp_id: &str, topic: &str) -> Option<T> {
        let notice = self.0.iter().find(|it| it.org.as_str() == msp_id && it.topic == topic)?;
        serde_json::from_str(&notice.text).ok()
    }
}

impl<'a> Main<'a> {
    /// A host's own administrator. In a single directory, that of a member whose peer responds.
    pub(super) async fn reader(self) -> Outcome<&'a UserEntry> {
        let file = self.session.file();
        if file.is_host() {
            return file.reader("");
        }
        let peers = Vec::from_iter(file.peers_on(file.channel(Some(self.name))?));
        let peer = self.session.first_responsive(peers).await;
        let none = || Failure::new(Code::GatewayUnreachable, "no peer of the channel is running");
        file.reader(&peer.ok_or_else(none)?.organisation)
    }

    pub(crate) async fn current(self) -> Outcome<Current> {
        let entry = self.session.file().channel(Some(self.name))?;
        Box::pin(configuring::current(self.session, entry, self.reader().await?)).await
    }

    /// All home channels, open or not.
    pub(crate) async fn homes(self) -> Outcome<Vec<Home>> {
        let contract = enrolment::contract(self.session, self.reader().await?, self.name)?;
        send(&contract, calls::homes::list_all()).await
    }

    /// Why a newcomer must not have this MSP id, if a home channel still names it as a witness. Whoever joins under that id gets
    /// the channel's blocks and key shares.
    pub(crate) fn former_witness(homes: &[Home], msp_id: &str) -> Option<String> {
        let home = homes.iter().find(|it| it.witnesses.iter().any(|it| it.as_str() == msp_id))?;
        let hospital = &home.hospital;
        Some(format!("{msp_id} is still named as a witness of the home channel of {hospital}"))
    }

    /// A hospital's home channel, once this directory's peers have what the others have.
    pub(super) async fn home(self, hospital: &str) -> Outcome<Home> {
        let msp_id = self.msp_id(hospital)?;
        chain::settle(self.session, self.name).await?;
        self.homes().await?.into_iter().find(|it| it.hospital == msp_id).ok_or_else(|| {
            Failure::new(Code::Argument, format!("{hospital} has no home channel"))
                .hint("the hospital proposes one with `carecord home create`")
        })
    }

    pub(super) async fn notices(self, home: &Home) -> Outcome<Notices> {
        let own = &self.reader().await?.organisation;
        self.call(own, calls::homes::notices(&home.hospital)).await.map(Notices)
    }

    pub(super) async fn post(
        self,
        home: &Home,
        topic: &str,
        value: &impl Serialize,
    ) -> Outcome<()> {
        let text = serde_json::to_string(value).map_err(|it| Failure::new(Code::ConfigFile, it))?;
        let own = &self.reader().await?.organisation;
        self.call(own, calls::homes::post(&home.hospital, topic, &text)).await
    }

    /// Calls as an organisation's registrar.
    pub(crate) async fn call<T: DeserializeOwned>(
        self,
        organisation: &str,
        call: Call<T>,
    ) -> Outcome<T> {
        let registrar = self.session.file().registrar(organisation)?;
        send(&enrolment::contract(self.session, registrar, self.name)?, call).await
    }

    pub(crate) fn msp_id(self, name: &str) -> Outcome<MspId> {
        MspId::new(self.session.file().organisation(name)?.msp_id.clone())
            .ok_or_else(|| Failure::new(Code::Argument, "the MSP id is not valid").at(name))
    }

    /// An organisation that has left may be known only by its MSP id.
    pub(crate) fn name_of(self, msp_id: &MspId) -> String {
        self.session.file().name_of(msp_id.as_str()).unwrap_or(msp_id.as_str()).to_owned()
    }

    pub(super) fn names_of(self, msp_ids: &[MspId]) -> String {
        Vec::from_iter(msp_ids.iter().map(|it| self.name_of(it))).join(" and ")
    }
}

async fn send<T: DeserializeOwned>(contract: &Contract, call: Call<T>) -> Outcome<T> {
    Box::pin(retry(|| call.send(contract))).await.map_err(|error| from_sdk(&error))
}
