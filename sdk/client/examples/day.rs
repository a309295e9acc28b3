//! An insurer's day: `day NETWORK CLERK PLAN`. It can be killed at any point, and started again.

use carecord_client::insurer::{Claim, ClaimStatus, Claims, Error, Options, connect};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let arg = |place| std::env::args().nth(place).unwrap_or_default();
    let insurer = connect(Options::new(arg(1), &arg(2), arg(3))).await?;
    let mut events = insurer.events(&["ClaimChanged"], Some("checkpoint.json".as_ref())).await?;
    let claims = insurer.claims();
    loop {
        let mut due = Vec::new();
        for claim in [claims.unpaid().await?, claims.waiting().await?].concat() {
            match decide(&claims, &claim).await {
                Ok(cleared) => due.extend(cleared),
                Err(error) => eprintln!("{} failed: {error}", claim.id),
            }
        }
        let paid = insurer.payments().pay(&due, "the day's", None).await?;
        paid.done.iter().for_each(|it| eprintln!("paid {}", it.remittance.total));
        paid.failed.iter().for_each(|it| eprintln!("{} is not paid: {}", it.item, it.error));
        let mut status = None;
        while status.is_none_or(|it| it == ClaimStatus::Adjudicated) {
            let id = events.next().await?.payload["claim"].take();
            status = claims.get(id.as_str().unwrap_or_default()).await?.map(|it| it.status);
        }
    }
}

async fn decide(claims: &Claims<'_>, claim: &Claim) -> Result<Option<Claim>, Error> {
    if claims.propose(claim).await?.totals.insurer > 100_000_000 {
        eprintln!("{} needs a manual review", claim.id);
        return Ok(None);
    }
    println!("{}", serde_json::json!(claims.decide(claim).await?));
    // This insurer also pays flagged claims, such as visits that the patient has not signed for.
    claims.clear(claim).await.map(Some)
}
