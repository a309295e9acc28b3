//! `carecord network sample`: the beginning of the insurer's journey, on the smallest network that has one.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;

use crate::chain;
use crate::cli::run_silently;
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::{Output, shell_word};
use crate::session::{Session, from_sdk};
use crate::state::{NetworkDir, replace_file};

const TOPOLOGY: &str = include_str!("../../../topologies/sample.toml");
const CLERK: &str = "insurer-clerk";
/// Codes of SNOMED CT, and what is asked for each.
const SERVICES: [(&str, &str); 3] =
    [("185349003", "12.50"), ("73761001", "480.00"), ("430193006", "61.25")];
/// Each line of commands can go at once; a word that begins with `@` is a file of the folder.
const STEPS: [&[&str]; 4] = [
    &[
        "money init --out @rules --as registrar-a",
        "claim plan --hospital HospitalA --share 20 --out @plan.json --as insurer-clerk",
    ],
    &[
        "money approve @rules --as registrar-insurer",
        "claim enroll alice --plan @plan.json --back 1 --as insurer-clerk",
        "consent grant --to insurer-clerk --purpose HPAYMT --as alice",
    ],
    &[
        "money issue 100000000 --to insurer-clerk --out @issue --as registrar-a",
        "claim submit @claims.json --patient alice --plan @plan.json --as doctor-a",
    ],
    &["money approve @issue --as registrar-insurer"],
];

#[derive(Debug, Args)]
pub(in crate::cli) struct Sample {
    /// New network directory. Default: a temporary directory.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

impl Sample {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let random = carecord_sdk::health::random_id().map_err(|error| from_sdk(&error))?;
        let dir = NetworkDir::new(&self.dir.unwrap_or_else(|| {
            std::env::temp_dir().join(format!("carecord-{}", &random.as_str()[..12]))
        }))?;
        if dir.has_network() {
            return Err(Failure::new(Code::OldFolder, "the directory already holds a network")
                .at(dir.root().display()));
        }
        if let Err(failure) = furnish(&dir).await {
            // The first failure is what counts.
            let _ = dir.read().and_then(|file| bringup::stop(&file));
            return Err(failure);
        }
        let (root, plan) = (dir.root(), dir.root().join("plan.json"));
        output.result(&json!({"schema": "carecord.sample/v1", "network": root, "user": CLERK, "plans": [plan]}), || {
            format!("{} claims wait for {CLERK} on the plan {}\n`carecord network down --dir {}` stops it", SERVICES.len(), plan.display(), shell_word(root))
        });
        Ok(())
    }
}

async fn furnish(dir: &NetworkDir) -> Outcome<()> {
    let topology =
        crate::base::topology::Topology::parse(TOPOLOGY).expect("the sample's topology is valid");
    bringup::init(dir, &topology, TOPOLOGY, Output::silent())?;
    at_once(dir.root(), &["network up --detach"])?;
    let session = Session::open(dir.root())?;
    let channel = &session.file().channel(None)?.name;
    enrolment::register_organisations(&session, channel, "HospitalA").await?;
    chain::settle(&session, channel).await?;
    let users =
        Vec::from_iter(session.file().users.iter().filter(|user| enrolment::is_person(user)));
    enrolment::register(&session, channel, &users).await.into_iter().collect::<Outcome<()>>()?;
    chain::settle(&session, channel).await?;
    replace_file(&dir.root().join("claims.json"), claims().as_bytes())?;
    STEPS.iter().try_for_each(|commands| at_once(dir.root(), commands))
}

fn at_once(root: &Path, commands: &[&str]) -> Outcome<()> {
    let run = |command: &str| {
        let word = |word: &str| {
            word.strip_prefix('@')
                .map_or_else(|| word.to_owned(), |file| root.join(file).display().to_string())
        };
        let line = Vec::from_iter(command.split(' ').chain(["--dir", "@"]).map(word));
        run_silently(&Vec::from_iter(line.iter().map(String::as_str)))
    };
    std::thread::scope(|threads| {
        // As much stack as a command has when it runs by itself.
        let begin = |command| {
            std::thread::Builder::new()
                .stack_size(8 << 20)
                .spawn_scoped(threads, move || run(command))
        };
        let running = commands
            .iter()
            .map(|it| begin(it))
            .collect::<Result<Vec<_>, _>>()
            .map_err(|error| Failure::new(Code::File, error))?;
        running
            .into_iter()
            .try_for_each(|it| it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

/// FHIR, one on each line.
fn claims() -> String {
    let now = moment(now_unix_s());
    let claim = |(code, amount): &(&str, &str)| {
        let (service, net) = (
            json!({"coding": [{"system": "http://snomed.info/sct", "code": code}]}),
            format!(r#"{{"value":{amount},"currency":"USD"}}"#),
        );
        let period = json!({"start": now, "end": now});
        format!(
            r#"{{"resourceType":"Claim","id":"{code}","billablePeriod":{period},"item":[{{"sequence":1,"productOrService":{service},"net":{net}}}],"total":{net}}}"#
        ) + "\n"
    };
    SERVICES.iter().map(claim).collect()
}
