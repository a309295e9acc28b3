//! Group `hosts`: each organisation on a machine of its own, by the commands of the operator's pages; and the packages.

mod founding;
mod lines;
mod lost;
mod packages;
mod upgrade;

use carecord::error::Outcome;

use crate::lab::{self, Lab};
use crate::{Check, Context};

const DOCUMENT: &str = "docs/operate/hosts.md";
/// The first three order.
const FOUNDERS: [&str; 4] = ["hospital-a", "hospital-b", "insurer", "research"];

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "hosts-founding",
        group: "hosts",
        goal: "four hosts found a channel in 60 s, a fifth joins, records, claims and studies cross hosts, as the page has it; no key leaves its host",
        work: |it| Box::pin(lab::apart(it, "hosts-founding", Box::pin(founding::check(it)))),
    },
    Check {
        name: "hosts-lines",
        group: "hosts",
        goal: "each host for 60 s cut off, one-way, with 5 % loss, 100 ms late: no call of the others fails or takes 2 s (3 s with an election); \
               the same on all from 5 s after; one chain",
        work: |it| Box::pin(lines::check(it)),
    },
    Check {
        name: "hosts-lost",
        group: "hosts",
        goal: "a host is restored on a new machine, one that is lost is replaced, and the channel goes on after most orderers are lost",
        work: |it| Box::pin(lab::apart(it, "hosts-lost", Box::pin(lost::check(it)))),
    },
    Check {
        name: "hosts-upgrade",
        group: "hosts",
        goal: "hosts go from the released commit to this one in turn, under load: no call of the others fails, one chain",
        work: |it| Box::pin(upgrade::check(it)),
    },
    Check {
        name: "package-deb",
        group: "hosts",
        goal: "installed in a clean Debian, it runs `carecord demo`, and its units pass `systemd-analyze verify`",
        work: |it| Box::pin(packages::deb(it)),
    },
    Check {
        name: "package-image",
        group: "hosts",
        goal: "the image's own files run `carecord demo` as its user",
        work: |it| Box::pin(packages::image(it)),
    },
];

/// The founders on their channel, with the chaincode that writers call.
async fn founded(context: &Context) -> Outcome<Lab> {
    let mut lab = Lab::up(context).await?;
    lab.follow(DOCUMENT, "Bootstrap the network").await?;
    lab.follow(DOCUMENT, "Deploy chaincode").await?;
    Ok(lab)
}
