//! The same judge on the networks that people get without asking: the demo's, and that of a consortium file.
//!
//! The bystander is the insurer. As a control, the judge must find every record and grant at a witness.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::Session;
use carecord::state::{NetworkDir, replace_file};
use serde_json::Value;

use super::cohort::{Cohort, Patient, field};
use super::{PATIENTS_MIN, Score};
use crate::checks::privacy::judge::Seen;
use crate::checks::privacy::recorder::Recorder;
use crate::checks::privacy::town::Town;
use crate::lab::{Lab, NETWORK_DIR};
use crate::program::Program;
use crate::trial::Trial;
use crate::{Context, Finding};

const PATIENTS: usize = 32;
const TIMEOUT: Duration = Duration::from_secs(300);
const VISITORS: [&str; 2] = ["HospitalA", "HospitalB"];

pub(in crate::checks::privacy) async fn in_demo(context: &Context) -> Outcome<Finding> {
    let dir = context.work.join("bystander-demo");
    let demo = ["demo", "--home-channels", "--keep", "--patients=2", "--dir"];
    Program::new(&context.binary).args(demo).args([&dir]).succeed(TIMEOUT).await?;
    let mut town = Town { trial: Trial::adopt(context, &dir)?, desk: context.work.clone() };
    replace_file(&town.desk.join("note.txt"), b"a note")?;
    let recorder = Recorder::start(&town.trial, "insurer").await?;
    for name in VISITORS {
        town.run(&format!(
            "identity register doctor-{name} --organisation {name} --role practitioner"
        ))
        .await?;
    }
    let cohort = treat(context, &async |line| town.run(line).await).await?;
    town.trial.reopen()?;
    let session = town.trial.session();
    let mut insurer = Seen::by(session, &["insurer"]).await?;
    insurer.add_requests(&recorder.requests()?);
    verdict(session, &cohort, [insurer, Seen::by(session, &["research"]).await?])
}

pub(in crate::checks::privacy) async fn on_hosts(context: &Context, lab: &Lab) -> Outcome<Finding> {
    let run = async |line: &str| {
        lab.ask(if line.ends_with("doctor-HospitalB") { "hospital-b" } else { "hospital-a" }, line)
            .await
    };
    for name in VISITORS {
        run(&format!("identity register --role practitioner doctor-{name}")).await?;
    }
    let visitor = field(&run, "identity show doctor-HospitalB", "/subject").await?;
    run(&format!("identity know doctor-HospitalB {visitor}")).await?;
    replace_file(&lab.post().join("note.txt"), b"a note")?;
    let peer = from_outside(lab, "insurer")?.file().node("peer")?.clone();
    let recorder = Recorder::in_front(
        &peer,
        &format!("{}:7051", lab.divert(Some("insurer")).await?),
        &peer.address,
    )
    .await?;
    // Open connections would bypass the recorder.
    lab.run("insurer", "carecord node restart peer --force").await?;
    let cohort = treat(context, &run).await?;
    lab.divert(None).await?;
    let mut insurer = Seen::by(&from_outside(lab, "insurer")?, &["peer"]).await?;
    let requests = recorder.recorded();
    if requests.is_empty() {
        return Err(Failure::new(Code::Short, "no request to the insurer was recorded"));
    }
    insurer.add_requests(&requests);
    let witness = Seen::by(&from_outside(lab, "hospital-c")?, &["peer"]).await?;
    verdict(&from_outside(lab, "hospital-a")?, &cohort, [insurer, witness])
}

async fn treat(context: &Context, run: &impl AsyncFn(&str) -> Outcome<Value>) -> Outcome<Cohort> {
    let mut patients = Vec::new();
    for name in (0..context.scaled(PATIENTS, PATIENTS_MIN)).map(|it| format!("judged-{it}")) {
        run(&format!("identity register {name} --organisation HospitalA --role patient")).await?;
        let id = field(run, &format!("identity show {name}"), "/subject").await?;
        patients.push(Patient::new(name, id, VISITORS));
    }
    Cohort::visit_all(run, patients).await
}

/// A host's directory, for a program that is not on that host.
fn from_outside(lab: &Lab, host: &str) -> Outcome<Session> {
    let dir = NetworkDir::new(&lab.disk(host).join(NETWORK_DIR))?;
    let mut file = dir.read()?;
    file.nodes.iter_mut().for_each(|it| it.local_address = None);
    Ok(Session::of(dir, file))
}

fn verdict(patients: &Session, cohort: &Cohort, seen: [Seen; 2]) -> Outcome<Finding> {
    let [insurer, witness] = seen.map(|it| Score::judged(it, patients, cohort, VISITORS));
    let (insurer, witness, size) = (insurer?, witness?, cohort.patients.len());
    let figure = format!(
        "of {size} patients, the insurer gets {insurer}; a witness gets {} ids",
        witness.ids
    );
    Ok(Finding::new(figure, insurer.is_blind(size) && witness.ids == 2 * size)
        .details(&insurer.named))
}
