//! Appointments, a study and claims for a patient of hospital A's home channel. Insurer I does not hold that channel.

use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use carecord_health::appointments::{SlotOffer, model::NewSlot, words::Mode};
use carecord_health::error::FUNDS;
use carecord_health::ids::Id;
use carecord_health::token::Currency;
use carecord_sdk::health::random_id;
use serde_json::json;

use super::scenario::Scenario;
use crate::checks::privacy::town::{Town, topology};
use crate::registered::{refused, registered};
use crate::trial::{CHANNEL, Trial};
use crate::{Context, Finding};

const OFFER: SlotOffer = SlotOffer { rate: 10, location: None };
const FEE: u128 = 300;

pub(in crate::checks::privacy) async fn run(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C"], &["I"], &["orderer1"]).replace(
        "'doctor-C'\norganisation = 'C'\nrole = 'practitioner'",
        "'researcher'\norganisation = 'C'\nrole = 'researcher'",
    );
    let mut scenario = Scenario::new(Town::of(context, "home-money", &topology).await?)?;
    let today = carecord::clock::moment(now_unix_s());
    for code in ["99213", "99214", "99215"] {
        let claim = json!({"resourceType": "Claim", "identifier": [{"value": code}], "status": "active", "use": "claim",
            "item": [{"sequence": 1, "servicedDate": today.get(..10), "net": {"value": 100, "currency": "USD"},
                "productOrService": {"coding": [{"system": "http://www.ama-assn.org/go/cpt", "code": code}]}}]});
        replace_file(
            &scenario.town.desk.join(format!("{code}.json")),
            claim.to_string().as_bytes(),
        )?;
    }
    let (id, insurer) = (fresh()?, &scenario.town.trial.session().file().organisation("I")?.msp_id);
    let denial = json!({"id": id, "effect": "deny", "grantee": {"org": insurer}, "verbs": ["read"],
        "purposes": ["HPAYMT"], "until": now_unix_s() + 86_400});
    let lines = include_str!("money.txt").replace("DENIAL_JSON", &denial.to_string());
    let hospital = &scenario.town.trial.session().file().organisation("A")?.msp_id;
    let lines = lines.replace("HOME", &carecord_health::home::name(CHANNEL, hospital));
    scenario.play(&lines.replace("DENIAL_ID", id.as_str())).await?;
    scenario.town.trial.reopen()?;
    Box::pin(bookings(&scenario.town.trial)).await?;
    let private = on_main(&scenario, &format!("$REQUEST $OLD_REQUEST $VISIT $DATA {id}"))?;
    let shared = on_main(&scenario, "$SHARED")?;
    let figure = format!(
        "{} commands as expected; the main channel has {private} of 5 private ids and {shared} of 1 shared id",
        scenario.steps
    );
    Ok(Finding::new(figure, private == 0 && shared == 1))
}

/// A booking without money frees the slot, a cancelled one is refunded, and a withdrawn slot's time can be shared.
async fn bookings(trial: &Trial) -> Outcome<()> {
    let [ann, poor, doctor] = registered(trial.session(), ["ann", "old", "doctor-A"]).await?;
    let (start, request) = (now_unix_s() + 86_400, fresh()?);
    let mut slots = [NewSlot { id: fresh()?, start, end: start + 1_800, mode: Mode::InPerson }];
    let balance = async || trial.done(|| ann.balance(Currency::Care)).await.map(|it| it.0);
    let before = balance().await?;
    trial.done(|| doctor.offer_slots(&slots, &OFFER)).await?;
    refused(FUNDS.id, poor.book_visit(&fresh()?, &slots[0].id)).await?;
    trial.settle().await?;
    trial.done(|| ann.book_visit(&request, &slots[0].id)).await?;
    let booked = balance().await?;
    trial.done(|| ann.cancel_request(&request)).await?;
    if (booked + FEE, balance().await?) != (before, before) {
        return Err(Failure::new(
            Code::Short,
            "a booking's deposit was not taken, or not returned",
        ));
    }
    trial.done(|| doctor.withdraw_slot(&slots[0].id)).await?;
    slots[0].id = fresh()?;
    trial.done(|| async { doctor.in_shared_pool().await?.offer_slots(&slots, &OFFER).await }).await
}

/// How many of these ids are in the insurer's files of the main channel.
fn on_main(scenario: &Scenario, ids: &str) -> Outcome<usize> {
    let ledger = scenario.town.trial.session().file().node("i")?.data_dir.join("ledgers/care");
    let mut text = String::new();
    for (_, bytes) in crate::disk::files(&ledger)? {
        text.push_str(&String::from_utf8_lossy(&bytes));
    }
    Ok(scenario.words(ids)?.iter().filter(|id| text.contains(id.as_str())).count())
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| carecord::session::from_sdk(&error))
}
