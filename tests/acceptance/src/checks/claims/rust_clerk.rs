//! The Rust insurer SDK as a child process of `claims-clients`: `decide-claims NETWORK CLERK PLAN...`.
//!
//! For each claim id on standard input, it decides the claim and prints its explanation as one line of JSON.

use std::path::PathBuf;
use std::process::ExitCode;

use carecord_client::insurer::{Options, connect};

pub(crate) fn clerk_if_asked() -> Option<ExitCode> {
    let args = Vec::from_iter(std::env::args().skip(1));
    let [verb, network, clerk, plans @ ..] = args.as_slice() else { return None };
    if verb != "decide-claims" {
        return None;
    }
    let plans = plans.iter().map(PathBuf::from).collect();
    let served = serve(Options { plans, ..Options::new(network, clerk, "") });
    Some(
        served
            .inspect_err(|error| eprintln!("{error}"))
            .map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS),
    )
}

fn serve(options: Options) -> Result<(), Box<dyn std::error::Error>> {
    let runtime = tokio::runtime::Runtime::new()?;
    let insurer = runtime.block_on(connect(options))?;
    let claims = insurer.claims();
    for id in std::io::stdin().lines() {
        let (id, waiting) = (id?, runtime.block_on(claims.waiting())?);
        let claim =
            waiting.iter().find(|it| it.id.as_str() == id).ok_or("the claim does not wait")?;
        runtime.block_on(claims.decide(claim))?;
        println!("{}", serde_json::to_string(&runtime.block_on(claims.explanation(claim))?)?);
    }
    Ok(())
}
