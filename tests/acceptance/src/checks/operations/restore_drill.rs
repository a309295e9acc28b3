//! Each host in turn is backed up, used further, wiped, and restored by the manual's steps.

use carecord::error::Outcome;

use crate::document::Document;
use crate::lab::Lab;
use crate::suite::sources;
use crate::{Context, Finding};

const SET_UP: &str = "docs/operate/hosts.md";
const MANUAL: &str = "docs/operate/recovery.md";
const STEPS: &str = "tests/acceptance/src/checks/operations/restore_drill.sh";
/// The members of the circle. The manual's example restores the insurer.
const HOSPITAL: &str = "hospital-a";
const INSURER: &str = "insurer";
const LAPTOP: &str = "laptop";
const CLINICIAN: &str = "practitioner";
/// Most records that are stored before one has reached the host's vault.
const RECORDS_MAX: usize = 20;

const ROUNDS: [Round; 4] = [
    Round { host: HOSPITAL, organisation: "HospitalA", role: CLINICIAN, orders: true },
    Round { host: INSURER, organisation: "Insurer", role: "insurer", orders: true },
    Round { host: "hospital-b", organisation: "HospitalB", role: CLINICIAN, orders: true },
    Round { host: "research", organisation: "Research", role: "researcher", orders: false },
];

struct Round {
    host: &'static str,
    organisation: &'static str,
    /// The role of the users whom it invites.
    role: &'static str,
    orders: bool,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let mut lab = Lab::up(context).await?;
    for heading in ["Bootstrap the network", "Register people", "Work across hosts"] {
        lab.follow(SET_UP, heading).await?;
    }
    for round in &ROUNDS {
        round.prepare(&lab).await?;
        round.follow(&mut lab, "Back up a host").await?;
        round.use_further(&lab).await?;
        lab.lose(round.host).await?;
        round.restore(&mut lab).await?;
        round.verify(&lab).await?;
    }
    let verdict = lab.judge(&ROUNDS.map(|it| it.host), &[]).await?;
    let (hosts, height) = (ROUNDS.len(), verdict.height);
    Ok(match verdict.wrong() {
        Some(wrong) => {
            Finding::new(format!("the chains differ at height {height}"), false).remark(wrong)
        }
        None => Finding::new(
            format!("{hosts} hosts restored in turn; one chain of {height} blocks"),
            true,
        ),
    })
}

impl Round {
    async fn prepare(&self, lab: &Lab) -> Outcome<()> {
        self.step(lab, self.host, "invite_guests").await?;
        self.step(lab, LAPTOP, "enrol_guests").await?;
        self.step(lab, self.host, "register_guests").await?;
        self.step(lab, LAPTOP, "admit_guests").await?;
        self.step(lab, HOSPITAL, "add_kept_record; submit_claim").await?;
        for _ in 0..RECORDS_MAX {
            self.step(lab, HOSPITAL, "add_erased_record").await?;
            if self.step(lab, self.host, "has_erased_record").await.is_ok() {
                break;
            }
        }
        self.step(lab, self.host, "has_erased_record").await?;
        self.if_hospital(lab, "prepare_hospital").await
    }

    async fn use_further(&self, lab: &Lab) -> Outcome<()> {
        self.step(lab, LAPTOP, "renew_guest").await?;
        self.step(lab, self.host, "revoke_guest").await?;
        self.step(lab, HOSPITAL, "erase_records").await?;
        self.if_hospital(lab, "use_hospital").await
    }

    async fn restore(&self, lab: &mut Lab) -> Outcome<()> {
        self.follow(lab, "Restore a host on a new machine").await?;
        // These must hold as soon as the host serves.
        self.step(lab, self.host, "verify_erasure").await?;
        self.step(lab, LAPTOP, "verify_guests").await?;
        // The steps that 0.3.0 needed must still work, although the orderer has returned by itself.
        if self.host == INSURER {
            self.step(lab, self.host, "verify_orderer").await?;
            self.follow(lab, "If the orderer does not vote again").await?;
        }
        Ok(())
    }

    async fn verify(&self, lab: &Lab) -> Outcome<()> {
        if self.orders {
            self.step(lab, self.host, "verify_orderer").await?;
        }
        self.step(lab, HOSPITAL, "verify_records").await?;
        self.step(lab, INSURER, "decide_claim").await?;
        self.if_hospital(lab, "verify_hospital").await
    }

    /// Runs a section of the manual, with this host and the example's in each other's place.
    async fn follow(&self, lab: &mut Lab, heading: &str) -> Outcome<()> {
        for block in Document::section(MANUAL, heading)?.blocks() {
            let parts =
                Vec::from_iter(block.split(INSURER).map(|it| it.replace(self.host, INSURER)));
            let outcome = lab.block(&parts.join(self.host)).await;
            outcome.map_err(|failure| failure.at(format!("{heading}, for {}", self.host)))?;
        }
        Ok(())
    }

    async fn if_hospital(&self, lab: &Lab, step: &str) -> Outcome<()> {
        if self.role == CLINICIAN { self.step(lab, self.host, step).await } else { Ok(()) }
    }

    async fn step(&self, lab: &Lab, host: &str, step: &str) -> Outcome<()> {
        let (Self { organisation, role, .. }, sources) = (self, sources());
        let variables =
            format!("ORGANISATION={organisation} ROLE={role} SOURCES='{}'", sources.display());
        lab.run(host, &format!("export {variables}; . \"$SOURCES/{STEPS}\"; {step}"))
            .await
            .map(drop)
    }
}
