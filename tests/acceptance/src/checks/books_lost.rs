//! Group `outside`: claims are paid once, whatever happens to the insurer's files and whichever of its nodes is away.

use std::path::PathBuf;
use std::time::Duration;

use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use carecord_sdk::fhir::date::date;
use serde_json::{Value, json};

use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "books-lost",
    group: "outside",
    goal: "Every adjudicated claim is paid once, even if the adjudication cache is lost or damaged between any two steps, two \
           workers run at once, or the insurer's peer is down for a while",
    work: |context| Box::pin(books_lost(context)),
}];

const PATIENCE: Duration = Duration::from_secs(120);
const DAY_S: i64 = 86_400;
/// The insurer's files; each worker has one, or both have the first.
const BOOKS: [&str; 2] = ["one.books", "two.books"];
/// A service that is paid only if it was authorised.
const SURGERY: &str = "http://snomed.info/sct|232717009";

/// How everybody comes to the desk. One command a line.
const OPENING: &str = "\
identity register alice
identity register doctor-a
identity register insurer-clerk
money begin --out rules.json --as registrar-a
money agree rules.json --as registrar-b
money issue 400000 --to insurer-clerk --out issue.json --as registrar-a
money agree issue.json --as registrar-b
claim plan --hospital HospitalA --share 20 --deductible 1000 --authorise http://snomed.info/sct|232717009=500000 --out plan.json --as insurer-clerk
claim enroll alice --plan plan.json --back 1 --as insurer-clerk
consent grant --to insurer-clerk --purpose HPAYMT --as alice";

/// What the insurer pays: 80 % of six visits at 12.50 without the deductible of 10.00, of a surgery at 4,000.00, and of two more visits.
const PAID: u64 = 5_200 + 320_000 + 2_000;

/// A network, and a folder with files of people who lose them.
struct Desk {
    trial: Trial,
    folder: PathBuf,
    losses: usize,
}

async fn books_lost(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "books-lost", DEMO).await?;
    let folder = context.work.join("books-lost-desk");
    std::fs::create_dir_all(&folder).map_err(|error| Failure::file(&folder, &error))?;
    let mut desk = Desk { trial, folder, losses: 0 };
    for command in OPENING.lines() {
        desk.run(command).await?;
    }
    desk.visits().await?;
    desk.surgery().await?;
    let away = desk.while_away().await?;
    let balance = desk.run("money balance --as doctor-a").await?;
    let balance = balance["balance"]["amount"].as_str().and_then(|it| it.parse::<u64>().ok());
    let claims = desk.claims().await?;
    let paid = claims.iter().filter(|claim| claim["remitted"] == claim["outcome"]).count();
    let records = desk.run("record list --as alice").await?;
    let records = records["records"].as_array().map_or(0, Vec::len);
    let ok = balance == Some(PAID) && paid == claims.len() && records == claims.len() && away;
    let figure = format!(
        "books lost {} times: {paid} of {} claims paid, {} of {PAID} in all; {records} records in the chart",
        desk.losses,
        claims.len(),
        balance.unwrap_or_default(),
    );
    Ok(Finding::new(figure, ok))
}

// === impl Desk ===

impl Desk {
    /// Six claims, two of them decided again: one before it is paid, one afterwards. The clerk's key is exchanged twice.
    async fn visits(&mut self) -> Outcome<()> {
        self.bundle("visits.json", (0..6).map(|number| (number.to_string(), 12.50)))?;
        self.run("claim submit visits.json --patient alice --plan plan.json --as doctor-a").await?;
        self.both("adjudicate", [0, 0]).await?;
        self.appeal(0).await?;
        self.rotate().await?;
        self.both("adjudicate", [0, 1]).await?;
        self.clear().await?;
        self.both("remit", [0, 1]).await?;
        self.rotate().await?;
        self.appeal(1).await?;
        self.both("adjudicate", [0, 1]).await?;
        self.both("remit", [0, 0]).await
    }

    /// A service that has to be authorised.
    async fn surgery(&mut self) -> Outcome<()> {
        let code = SURGERY.rsplit('|').next().unwrap_or_default();
        self.bundle("surgery.json", [(code.to_owned(), 4_000.0)])?;
        let ask =
            format!("claim ask {SURGERY} --patient alice --plan plan.json --out request.json");
        self.run(&format!("{ask} --as doctor-a")).await?;
        self.both("authorise request.json", [0, 1]).await?;
        self.run("claim submit surgery.json --patient alice --plan plan.json --authorised request.json --as doctor-a").await?;
        self.both("adjudicate", [0, 1]).await?;
        self.clear().await?;
        self.both("remit", [0, 1]).await
    }

    /// A circle takes no claims while the insurer's peer is away. After that the same file comes twice; whether each claim came to be once.
    async fn while_away(&mut self) -> Outcome<bool> {
        self.bundle("later.json", (6..8).map(|number| (number.to_string(), 12.50)))?;
        let before = self.claims().await?.len();
        let peer = self.trial.session().file().peer_of("Insurer")?.name.clone();
        self.trial.run(&["network", "down", "--node", &peer], PATIENCE).await?;
        let submit = "claim submit later.json --patient alice --plan plan.json --as doctor-a";
        let waited = self.run(submit).await.is_err();
        self.trial.restart().await?;
        self.trial.agreed().await?;
        for _ in 0..2 {
            self.run(submit).await?;
        }
        let after = self.claims().await?.len();
        self.both("adjudicate", [0, 1]).await?;
        self.clear().await?;
        self.both("remit", [0, 1]).await?;
        Ok(waited && after == before + 2)
    }

    /// Two workers do the same at once, each with its books; then these are lost.
    async fn both(&mut self, step: &str, books: [usize; 2]) -> Outcome<()> {
        let [one, two] = books.map(|number| {
            format!("claim {step} --plan plan.json --books {} --as insurer-clerk", BOOKS[number])
        });
        let (one, two) = tokio::join!(self.run(&one), self.run(&two));
        one.and(two)?;
        self.lose()
    }

    /// Deletes the books, or leaves half of them.
    fn lose(&mut self) -> Outcome<()> {
        self.losses += 1;
        for file in BOOKS.map(|name| self.folder.join(name)) {
            let Ok(text) = std::fs::read(&file) else { continue };
            let done = match self.losses % 3 {
                0 => replace_file(&file, &text[..text.len() / 2]),
                _ => std::fs::remove_file(&file).map_err(|error| Failure::file(&file, &error)),
            };
            done?;
        }
        Ok(())
    }

    /// Lets every claim be paid that has flags, as those have for which no patient has signed.
    async fn clear(&self) -> Outcome<()> {
        self.run("claim clear --all --as insurer-clerk").await.map(drop)
    }

    /// The clerk gets a new encryption key, to which the patient's records are sealed again.
    async fn rotate(&self) -> Outcome<()> {
        self.run("key rotate --as insurer-clerk").await?;
        self.run("key rewrap --as alice").await.map(drop)
    }

    async fn appeal(&self, place: usize) -> Outcome<()> {
        let claims = self.claims().await?;
        let id = claims.get(place).and_then(|claim| claim["id"].as_str()).unwrap_or_default();
        self.run(&format!("claim appeal {id} --because plan.json --as doctor-a")).await.map(drop)
    }

    async fn claims(&self) -> Outcome<Vec<Value>> {
        let mut listed = self.run("claim list --as insurer-clerk").await?;
        Ok(listed["claims"].as_array_mut().map(std::mem::take).unwrap_or_default())
    }

    /// Runs a command in the desk's folder; what it answers.
    async fn run(&self, command: &str) -> Outcome<Value> {
        let words: Vec<&str> = command.split_whitespace().chain(["-o", "json"]).collect();
        let said = self.trial.carecord(&words).within(&self.folder).succeed(PATIENCE).await?;
        serde_json::from_str(&said.out)
            .map_err(|error| Failure::new(Code::Short, format!("{command}: {error}")))
    }

    /// Writes claims for one service of today each.
    fn bundle(&self, name: &str, services: impl IntoIterator<Item = (String, f64)>) -> Outcome<()> {
        let today = date(now_unix_s() / DAY_S);
        let claim = |(code, price): (String, f64)| {
            let money = json!({"value": price, "currency": "USD"});
            let service = json!({"coding": [{"system": "http://snomed.info/sct", "code": code}]});
            json!({"resource": {
                "resourceType": "Claim", "id": code, "total": money,
                "billablePeriod": {"start": today, "end": today},
                "item": [{"sequence": 1, "net": money, "productOrService": service}],
            }})
        };
        let entries: Vec<Value> = services.into_iter().map(claim).collect();
        let bundle = json!({"resourceType": "Bundle", "type": "collection", "entry": entries});
        replace_file(&self.folder.join(name), bundle.to_string().as_bytes())
    }
}
