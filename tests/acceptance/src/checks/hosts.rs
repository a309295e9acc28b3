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
pub(super) const FOUNDERS: [&str; 4] = ["hospital-a", "hospital-b", "insurer", "research"];

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "hosts-founding",
        group: "hosts",
        goal: "With the manual's commands, four hosts create a channel in 60 s, a fifth joins, and records, claims and studies \
               work across hosts. No private key leaves its host",
        work: |it| Box::pin(lab::apart(it, "hosts-founding", Box::pin(founding::check(it)))),
    },
    Check {
        name: "hosts-lines",
        group: "hosts",
        goal: "For 60 s each host is partitioned, partitioned one way, given 5 % packet loss, and delayed by 100 ms. No call on \
               other hosts fails or takes 2 s (3 s with an election). The same holds for all hosts 5 s later, and the chains are \
               equal",
        work: |it| Box::pin(lines::check(it)),
    },
    Check {
        name: "hosts-lost",
        group: "hosts",
        goal: "A host is restored on a new machine, a lost host is replaced, and the channel continues after most orderers are \
               lost",
        work: |it| Box::pin(lab::apart(it, "hosts-lost", Box::pin(lost::check(it)))),
    },
    Check {
        name: "hosts-upgrade",
        group: "hosts",
        goal: "In a rolling upgrade from 0.2.0 (145e6ad) under load, no call on other hosts fails and the chains are equal",
        work: |it| Box::pin(upgrade::check(it, "hosts-upgrade", super::released::PREVIOUS)),
    },
    Check {
        name: "hosts-upgrade-oldest",
        group: "hosts",
        goal: "The same from 0.1.0 (543fc2c)",
        work: |it| Box::pin(upgrade::check(it, "hosts-upgrade-oldest", crate::checkout::RELEASED)),
    },
    Check {
        name: "hosts-upgrade-030",
        group: "hosts",
        goal: "The same from 0.3.0 (6a5fa75)",
        work: |it| Box::pin(upgrade::check(it, "hosts-upgrade-030", super::released::V030)),
    },
    Check {
        name: "hosts-upgrade-latest",
        group: "hosts",
        goal: "The same from 0.4.0 (afdb3a80)",
        work: |it| Box::pin(upgrade::check(it, "hosts-upgrade-latest", super::released::LATEST)),
    },
    Check {
        name: "workflows",
        group: "hosts",
        goal: "`actionlint` accepts the release workflow and the manual's example job",
        work: |_| Box::pin(packages::workflows()),
    },
    Check {
        name: "systemd",
        group: "hosts",
        goal: "Under a real systemd, a Debian root goes from the package to a running member in two commands. It survives killed \
               processes, reboots, an upgrade and the restore of all hosts",
        work: |context| Box::pin(packages::systemd(context)),
    },
    Check {
        name: "package-archive",
        group: "hosts",
        goal: "The archive, unpacked on a clean Debian, runs `carecord demo`",
        work: |it| Box::pin(packages::archive(it)),
    },
    Check {
        name: "package-deb",
        group: "hosts",
        goal: "The package has no `lintian` errors, installs with CA roots on a clean Debian and runs `carecord demo`, and its units pass `systemd-analyze verify`",
        work: |it| Box::pin(packages::deb(it)),
    },
    Check {
        name: "package-image",
        group: "hosts",
        goal: "The image's own files run `carecord demo` as the image's user, and include CA roots",
        work: |it| Box::pin(packages::image(it)),
    },
];

/// The founders on their channel, with the chaincode that writers call.
pub(super) async fn founded(context: &Context) -> Outcome<Lab> {
    let mut lab = Lab::up(context).await?;
    lab.follow(DOCUMENT, "Bootstrap the network").await?;
    lab.follow(DOCUMENT, "Deploy chaincode").await?;
    Ok(lab)
}
