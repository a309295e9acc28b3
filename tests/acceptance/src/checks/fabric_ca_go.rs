//! Group `outside`: the requests of the Go `fabric-ca-client`, field by field as it writes them.

use carecord::error::Outcome;

use crate::suite::{self, Suite};
use crate::{Check, Context, Finding};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "fabric-ca-go",
    group: "outside",
    goal: "A CA answers every command of the Go fabric-ca-client 1.5, at paths without /api/v1. A refused request succeeds \
           once it is corrected, and none takes effect twice",
    work: |context| Box::pin(work(context)),
}];

async fn work(context: &Context) -> Outcome<Finding> {
    let names = &["service::go_client::", "service::replay::"];
    suite::run(
        context,
        &[Suite { package: "carecord-ca", target: "it", names, tests_min: 10 }],
        &[],
    )
    .await
}
