//! A third channel for the matrix: the hospital's home channel, on which the other hospital is a visitor.

use carecord::session::{Session, retry};
use carecord::state::UserEntry;
use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_health::ids::Id;

use super::Result;
use super::expected::Kind;
use super::scene::{Actor, HOSPITAL, MAIN, Newcomer, Scene};

pub(super) const VISITOR: &str = "HospitalB";
pub(super) const VISITING_PEER: &str = "hospital-b";
/// The patient of the home channel whose data nobody else may see.
pub(super) const RESIDENT: &str = "resident";
/// One visitor of each kind.
pub(super) const NEWCOMERS: [Newcomer; 3] = [
    ("no-role-b", VISITOR, None, Kind::NoRole),
    ("patient-b", VISITOR, Some("patient"), Kind::Patient),
    ("suspended-doctor-b", VISITOR, Some("practitioner"), Kind::Suspended),
];
pub(super) const DEMO_USERS: [(&str, Kind); 3] = [
    ("Admin@HospitalB", Kind::Administrator),
    ("registrar-b", Kind::Registrar),
    ("doctor-b", Kind::Staff),
];

impl Scene {
    /// Creates the home channel. The patients `earlier` stay on the main channel.
    pub(super) async fn open_home(&mut self, earlier: &[&str]) -> Result<()> {
        for name in earlier {
            self.command(&format!("identity register {name}"))?;
        }
        self.command(&format!("home create {HOSPITAL} --witness Insurer,Research"))?;
        self.command(&format!(
            "identity register {RESIDENT} --organisation {HOSPITAL} --role patient"
        ))?;
        self.session = Session::open(self.session.dir().root())?;
        let channel = carecord_health::home::name(MAIN, &format!("{HOSPITAL}MSP"));
        let stage = self.stage("the home channel", &channel, RESIDENT).await?;
        self.stages.push(stage);
        Ok(())
    }

    /// The visitor's peer, as a reader with the node's own signing identity.
    pub(super) fn visiting_peer(&self) -> Result<Actor> {
        let (file, tree) = (self.session.file(), self.session.dir().organizations());
        let folder =
            OrganisationFolder::new(&tree, Tree::Peers, &file.organisation(VISITOR)?.domain)?;
        let name = VISITING_PEER.to_owned();
        let node = folder.node(&name)?;
        let (certificate_file, key_file) = (node.certificate(), node.key());
        let user = UserEntry { name, certificate_file, key_file, ..file.admin(VISITOR)?.clone() };
        Ok(Actor { user, kind: Kind::NoRole, id: None, is_entered: false, visit: None })
    }

    /// Gives each registered doctor and patient a transaction on the home channel: an attempt to open a record.
    pub(super) async fn visit_home(&mut self) -> Result<()> {
        let record = self.add_at_home().await?.to_string();
        let home = self.stages.last().ok_or("no home channel")?;
        for actor in self.cast.iter_mut().filter(|actor| actor.id.is_some()) {
            let purpose = match actor.user.role.as_deref() {
                Some("practitioner") => "TREAT",
                Some("patient") => "PATRQT",
                _ => continue,
            };
            let network = self.session.gateway(&actor.user, None)?.network(&home.channel);
            let open = network.contract("health").proposal("records:Open");
            let open = open.arguments([record.clone(), purpose.to_owned()]).build()?;
            let commit = open.endorse().await?.submit().await?;
            commit.wait_valid().await?;
            actor.visit = Some(commit.tx_id().to_owned());
        }
        Ok(())
    }

    /// Adds a record, and with it a block, to the home channel.
    pub(super) async fn add_at_home(&self) -> Result<Id> {
        let person = self.session.person(self.session.file().user(RESIDENT)?, MAIN)?;
        let record = retry(|| person.add_record(person.id(), b"notes")).await?;
        self.settle().await?;
        Ok(record.id)
    }
}
