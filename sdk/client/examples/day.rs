//! An insurer's day: `day NETWORK CLERK PLAN`. It can be killed at any point, and started again.

use carecord_client::insurer::{Claim, ClaimStatus, Error, Insurer, Options, connect};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let arg = |place| std::env::args().nth(place).unwrap_or_default();
    let insurer = connect(Options::new(arg(1), &arg(2), arg(3))).await?;
    let mut events = insurer.events(&["ClaimChanged"], Some("checkpoint.json".as_ref())).await?;
    let claims = insurer.claims();
    settle(&insurer, &[claims.unpaid().await?, claims.waiting().await?].concat()).await?;
    loop {
        let event = events.next().await?;
        let claim = claims.get(event.payload["claim"].as_str().unwrap_or_default()).await?;
        let waiting = claim.filter(|it| it.status != ClaimStatus::Adjudicated);
        settle(&insurer, waiting.as_slice()).await?;
    }
}

async fn settle(insurer: &Insurer, some: &[Claim]) -> Result<(), Error> {
    let (claims, mut due) = (insurer.claims(), Vec::new());
    for claim in some {
        let bill = claims.open(claim).await?;
        if claims.propose(claim).await?.totals.insurer > 100_000_000 {
            eprintln!("{} with {} lines waits for a person", claim.id, bill.lines.len());
            continue;
        }
        println!("{}", serde_json::json!(claims.decide(claim).await?));
        // A flag says that the patient has not signed for the visit, say. This insurer pays all the same.
        due.push(claims.clear(claim).await?);
    }
    for payment in insurer.payments().remit(&due, "the day's").await? {
        eprintln!("paid {}", payment.total);
    }
    Ok(())
}
