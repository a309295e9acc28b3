//! `carecord chaincode invoke` and `query`: `carecord tx` under the names that Fabric's users look for, with init calls.

use clap::Args;

use crate::cli::tx::Call;
use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Args)]
pub(in crate::cli) struct Invoke {
    #[command(flatten)]
    call: Call,
    /// Send this as the init call that the chaincode definition requires.
    #[arg(long)]
    init: bool,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Query {
    #[command(flatten)]
    call: Call,
}

// === impl Invoke ===

impl Invoke {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        self.call.submit(self.init, output).await
    }
}

// === impl Query ===

impl Query {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        self.call.evaluate(output).await
    }
}
