//! The released commit takes two claims in and decides one; today's program ends both.

use carecord::error::Outcome;
use carecord::state::replace_file;
use serde_json::json;

use super::town::Town;
use crate::checkout::RELEASED;
use crate::checks::released::released_program;
use crate::trial::Trial;
use crate::{Context, Finding};

const DESK: &str = "--plan plan --books books --as clerk-I";
const BEFORE: &str = "\
identity register doctor-A
identity register clerk-I
identity register alice --organisation A --role patient
money begin --out m --as registrar-A
money agree m --as registrar-B
money issue 10000 --to clerk-I --out m --as registrar-A
money agree m --as registrar-B
claim plan --hospital A --share 20 --out plan --as clerk-I
claim enroll alice --plan plan --back 1 --as clerk-I
consent grant --to clerk-I --purpose HPAYMT --as alice
claim submit one.json --patient alice --plan plan --as doctor-A
claim adjudicate --plan plan --books books --as clerk-I
claim submit two.json --patient alice --plan plan --as doctor-A
network down";
/// Four fifths of two claims for 12.50.
const PAID: &str = "2000";

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let released = Context { binary: released_program(context).await?, ..context.clone() };
    let mut town = Town::up(&released, "claims-released", &["A", "B", "C"], &["I"]).await?;
    for code in ["one", "two"] {
        replace_file(&town.desk.join(format!("{code}.json")), bundle(code).as_bytes())?;
    }
    for line in BEFORE.lines() {
        town.run(line).await?;
    }
    town.trial = Trial::adopt(context, town.trial.dir())?;
    town.trial.restart().await?;
    let unasked = town.run(&format!("claim adjudicate {DESK}")).await;
    let is_refused = unasked.is_err_and(|failure| failure.cause().contains("CR-CIR-001"));
    town.run(&format!("claim adjudicate {DESK} --witness B")).await?;
    town.run("claim clear --all --as clerk-I").await?;
    town.run(&format!("claim remit {DESK} --witness B")).await?;
    let balance = town.run("money balance --as doctor-A").await?;
    let paid = balance["balance"]["amount"].as_str().unwrap_or_default();
    let figure = format!(
        "for 2 claims of {RELEASED}, {paid} of {PAID} are paid; refused without a witness: {is_refused}"
    );
    Ok(Finding::new(figure, is_refused && paid == PAID))
}

fn bundle(code: &str) -> String {
    let (today, money) = (
        time::OffsetDateTime::now_utc().date().to_string(),
        json!({"value": 12.5, "currency": "USD"}),
    );
    let item = json!({"sequence": 1, "net": money, "productOrService": {"coding": [{"system": "s", "code": code}]}});
    let claim = json!({"resourceType": "Claim", "id": code, "billablePeriod": {"start": today, "end": today}, "item": [item], "total": money});
    json!({"resourceType": "Bundle", "type": "collection", "entry": [{"resource": claim}]})
        .to_string()
}
