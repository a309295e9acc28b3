//! The first program in the README of this crate.

use carecord_client::insurer::{Error, connect, start_network};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let sample = start_network()?;
    let insurer = connect(sample.options()).await?;
    let (claims, mut due) = (insurer.claims(), Vec::new());
    for claim in claims.waiting().await? {
        println!("{:?}", claims.decide(&claim).await?.totals);
        due.push(claims.clear(&claim).await?);
    }
    println!("{:?}", insurer.payments().remit(&due, "2026-12-26").await?);
    Ok(())
}
