//! The demonstration's people: a patient with a record, a doctor who may read it, and one who may not.

use std::sync::Arc;

use carecord::chain;
use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::node::config::NodeConfig;
use carecord::session::{Session, from_sdk, retry};
use carecord::state::UserEntry;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_msp::{Signer, keystore};
use carecord_sdk::Contract;
use carecord_sdk::health::Person;

use crate::Context;
use crate::checks::role_matrix::Clock;
use crate::registered::registered;
use crate::trial::{CHANNEL, DEMO, Trial};

/// Research speaks for the patients here: without it no majority changes the chaincode.
const LIFECYCLE: &str = "lifecycle = \"AND('ResearchMSP.peer', OutOf(3, 'HospitalAMSP.peer', 'HospitalBMSP.peer', 'InsurerMSP.peer', 'ResearchMSP.peer'))\"\n";
const BEFORE: &str = "batch = {";
const DAY: i64 = 86_400;

pub(super) struct Scene {
    pub(super) trial: Trial,
    pub(super) clock: Clock,
    /// At hospital A.
    pub(super) patient: Person,
    /// At hospital A, may read.
    pub(super) doctor: Person,
    /// At hospital B, may not.
    pub(super) thief: Person,
    pub(super) record: Record,
}

// === impl Scene ===

impl Scene {
    pub(super) async fn set(context: &Context, name: &str) -> Outcome<Self> {
        let trial =
            Trial::up(context, name, &DEMO.replacen(BEFORE, &format!("{LIFECYCLE}{BEFORE}"), 1))
                .await?;
        let session = trial.session();
        let names = ["alice", "doctor-a", "doctor-b"];
        let [patient, doctor, thief] = registered(session, names).await?;
        let add = || doctor.add_record(patient.id(), b"a finding");
        let record = retry(add).await.map_err(|error| from_sdk(&error))?;
        chain::settle(session, CHANNEL).await?;
        let grant = || patient.grant(doctor.id(), Purpose::Treatment, now_unix_s() + DAY, None);
        retry(grant).await.map_err(|error| from_sdk(&error))?;
        chain::settle(session, CHANNEL).await?;
        Ok(Self { clock: Clock::open()?, patient, doctor, thief, record, trial })
    }

    pub(super) fn session(&self) -> &Session {
        self.trial.session()
    }

    pub(super) fn user(&self, name: &str) -> Outcome<&UserEntry> {
        self.session().file().user(name)
    }

    /// The health chaincode as a user of the network calls it.
    pub(super) fn contract(&self, user: &str) -> Outcome<Contract> {
        let gateway = self.session().gateway(self.user(user)?, None)?;
        Ok(gateway.network(CHANNEL).contract(carecord_health::NAME))
    }

    /// What a peer endorses with: its organisation's operator has it.
    pub(super) fn peer_key(&self, node: &str) -> Outcome<Arc<dyn Signer>> {
        let config = NodeConfig::load(&self.session().file().node(node)?.config_file)?;
        let identity = keystore::load_signing_identity(&config.msp_dir, &config.msp_id);
        Ok(Arc::new(identity.map_err(|error| Failure::new(Code::Certificate, error).at(node))?))
    }

    /// Every peer has every block.
    pub(super) async fn settle(&self) -> Outcome<()> {
        self.trial.agreed().await.map(drop)
    }
}

/// An attack that succeeded.
pub(super) fn won(what: &str) -> Failure {
    Failure::new(Code::Short, what)
}
