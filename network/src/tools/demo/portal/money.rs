//! CARE for the deposits of visits and the rewards of studies.

use serde_json::json;

use super::seeder::{Seeder, fixed_id, typed};
use crate::error::Outcome;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls;

/// In minor units.
const SUPPLY_CAP: &str = "1000000000";
const BALANCES: [(&str, &str); 4] =
    [("alice", "25000"), ("ben", "25000"), ("clara", "25000"), ("researcher", "500000")];

pub(super) async fn issue(seeder: &Seeder) -> Outcome<()> {
    // Payment signatures are bound to the network's id, so it must differ between demos.
    let network = fixed_id(seeder.id_of("alice")?.as_str());
    let settings = json!({"id": fixed_id("token"), "network": network, "careCap": SUPPLY_CAP, "creditCap": SUPPLY_CAP});
    agree(seeder, &calls::token::init(&typed(settings)?)).await?;
    for (user, amount) in BALANCES {
        let id = fixed_id(&format!("balance of {user}"));
        let money =
            json!({"id": id, "to": seeder.id_of(user)?, "currency": "CARE", "amount": amount});
        agree(seeder, &calls::token::mint(&typed(money)?)).await?;
    }
    Ok(())
}

async fn agree<T>(seeder: &Seeder, call: &Call<T>) -> Outcome<()> {
    seeder.submit("registrar-a", call).await?;
    seeder.submit("registrar-b", call).await
}
