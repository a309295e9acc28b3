//! What makes a file contradict itself. `conflicts` compares it with the running network.

use carecord_channel::config::names::{check_channel_id, check_key};
use carecord_channel::duration::parse_nanos;
use carecord_health::governance::YEARS_MAX;
use carecord_health::home::or_circle_parent;
use carecord_health::vocabulary::OrgKind;
use toml::Spanned;

use super::{Consortium, Member, Names};
use crate::consortium::enrolment;
use crate::error::Outcome;
use crate::host::backup::schedule::INTERVAL_MIN_S;

pub(super) fn all(file: &Consortium) -> Outcome<()> {
    let is_main =
        check_channel_id(file.channel()).is_ok() && or_circle_parent(file.channel()).is_none();
    file.require(
        is_main,
        &file.channel,
        "a channel's name has lower-case letters, digits, dots and dashes",
    )?;
    file.names_and_hosts()?;
    file.require(
        file.members.iter().any(|it| *it.orderer.get_ref()),
        &file.channel,
        "no member runs an orderer",
    )?;
    for member in &file.members {
        file.home(member)?;
        file.circles_of(member)?;
        file.services(member)?;
    }
    file.retention_periods()?;
    file.backups_and_monitoring()
}

impl Consortium {
    fn require<T>(&self, holds: bool, value: &Spanned<T>, cause: &str) -> Outcome<()> {
        if holds { Ok(()) } else { Err(self.refuse(value, cause)) }
    }

    /// Refuses the first item that is the `same` as an earlier one.
    fn distinct<'a, T: 'a>(
        &self,
        items: impl IntoIterator<Item = &'a Spanned<T>>,
        same: impl Fn(&T, &T) -> bool,
        cause: &str,
    ) -> Outcome<()> {
        let items = Vec::from_iter(items);
        items.iter().enumerate().try_for_each(|(at, item)| {
            self.require(
                !items[..at].iter().any(|it| same(it.get_ref(), item.get_ref())),
                item,
                cause,
            )
        })
    }

    fn names_and_hosts(&self) -> Outcome<()> {
        for Member { name, hosts, .. } in &self.members {
            self.require(
                check_key(name.get_ref()).is_ok(),
                name,
                "a member's name has only letters, digits, dots and dashes",
            )?;
            self.require(!hosts.get_ref().is_empty(), hosts, "a member needs a host")?;
        }
        let hosts = || self.members.iter().flat_map(|it| it.hosts.get_ref());
        self.distinct(
            self.members.iter().map(|it| &it.name),
            |a, b| a.eq_ignore_ascii_case(b),
            "two members have this name",
        )?;
        self.distinct(
            hosts(),
            |a, b| a.overlaps(b),
            "this host is listed twice, or its nine ports overlap another's",
        )?;
        self.distinct(
            hosts(),
            |a, b| a.is_loopback() != b.is_loopback(),
            "either all hosts have a loopback address, or none",
        )
    }

    /// The members that a list of `owner` names.
    fn others(&self, owner: &Member, list: &Names) -> Outcome<Vec<&Member>> {
        self.distinct(list.get_ref(), |a, b| a == b, "this member is listed twice")?;
        let other = |name: &Spanned<String>| {
            self.require(name.get_ref() != owner.name(), name, "a member cannot name itself here")?;
            self.member(name.get_ref()).ok_or_else(|| {
                self.refuse(name, format!("the file has no member {:?}", name.get_ref()))
            })
        };
        list.get_ref().iter().map(other).collect()
    }

    fn home(&self, member: &Member) -> Outcome<()> {
        if let Some(wanted) = member.home_channel.as_ref().filter(|it| *it.get_ref()) {
            self.require(member.is_hospital(), wanted, "only a hospital can have a home channel")?;
        }
        let Some(witnesses) = &member.witnesses else {
            let cause = "there are no two other hospitals to witness its home channel. Name two members in `witnesses`, or set `home_channel = false`";
            return self.require(
                !member.has_home() || self.next_hospitals(member).len() == 2,
                &member.name,
                cause,
            );
        };
        self.require(
            member.has_home(),
            witnesses,
            "only a hospital with a home channel has witnesses",
        )?;
        self.require(
            self.others(member, witnesses)?.len() == 2,
            witnesses,
            "a home channel has exactly two witnesses",
        )
    }

    fn circles_of(&self, member: &Member) -> Outcome<()> {
        let Some(circles) = &member.circles else { return Ok(()) };
        self.require(
            *member.kind.get_ref() == OrgKind::Insurer,
            circles,
            "circles are listed at the insurer",
        )?;
        for (other, name) in self.others(member, circles)?.into_iter().zip(circles.get_ref()) {
            self.require(other.is_hospital(), name, "a circle's other member must be a hospital")?;
            let has_orderer = [member, other].iter().any(|it| *it.orderer.get_ref());
            self.require(has_orderer, name, "one of a circle's two members must run an orderer")?;
        }
        Ok(())
    }

    fn services(&self, member: &Member) -> Outcome<()> {
        if let Some(at) = &member.portal {
            let (portal, is_proxied) = (at.get_ref(), at.get_ref().behind_proxy);
            let host = member.first_host();
            let is_taken = (host.first_port..=host.exchange_port()).contains(&portal.listen.port());
            self.require(
                !is_taken,
                &self.key(at, "listen"),
                "this is one of the host's own nine ports",
            )?;
            let is_safe = is_proxied || portal.tls.is_some() || portal.listen.ip().is_loopback();
            self.require(
                is_safe,
                &self.key(at, "listen"),
                "a portal that other machines reach needs `tls` or `behind_proxy`",
            )?;
            self.require(
                !is_proxied || portal.address.is_some(),
                at,
                "a portal behind a proxy needs `address`",
            )?;
        }
        if let Some(at) = member.custody.as_ref().filter(|wanted| *wanted.get_ref()) {
            self.require(member.is_hospital(), at, "only a hospital has a records office")?;
        }
        if let Some(at) = member.downtime.as_ref().filter(|wanted| *wanted.get_ref()) {
            self.require(member.is_hospital(), at, "only a hospital has a downtime reader")?;
            let reason = "clinicians read the downtime copy in the member's portal, so it needs [member.portal]";
            self.require(member.portal.is_some(), at, reason)?;
        }
        self.distinct(&member.ehr, |a, b| a.name == b.name, "two EHR sources have this name")?;
        for at in &member.ehr {
            let ehr = at.get_ref();
            self.require(member.is_hospital(), at, "only a hospital has EHR sources")?;
            let is_named =
                check_key(&ehr.name).is_ok() && enrolment::check_name(&ehr.user()).is_ok();
            self.require(
                is_named,
                at,
                "an EHR source's name and user have only letters, digits, dots and dashes",
            )?;
            let is_server = reqwest::Url::parse(&ehr.source).is_ok_and(|it| {
                matches!(it.scheme(), "http" | "https" | "mllp") && it.password().is_none()
            });
            self.require(
                is_server || ehr.source.starts_with('/'),
                &self.key(at, "source"),
                "`source` is a URL without a password, or an absolute path",
            )?;
        }
        Ok(())
    }

    fn retention_periods(&self) -> Outcome<()> {
        let cause = "this jurisdiction has two periods for this kind of record";
        self.distinct(
            &self.retention,
            |a, b| (&a.jurisdiction, a.kind) == (&b.jurisdiction, b.kind),
            cause,
        )?;
        self.retention.iter().try_for_each(|it| {
            self.require(
                it.get_ref().years.max(it.get_ref().minors_until) <= YEARS_MAX,
                &self.key(it, "years"),
                "a period has at most 100 years",
            )
        })
    }

    fn backups_and_monitoring(&self) -> Outcome<()> {
        for at in self.members.iter().flat_map(|it| &it.backups).chain(&self.backups) {
            let backups = at.get_ref();
            let is_interval =
                parse_nanos(&backups.every).unwrap_or(0) / 1_000_000_000 >= INTERVAL_MIN_S;
            self.require(
                is_interval,
                &self.key(at, "every"),
                "`every` is a duration such as 90m or 12h",
            )?;
            self.require(
                backups.keep > 0,
                &self.key(at, "keep"),
                "at least one backup must be kept",
            )?;
            let mut paths = backups
                .passphrase_file
                .iter()
                .chain(&backups.restic_repository_file)
                .chain([&backups.to]);
            self.require(
                paths.all(|it| it.is_absolute()),
                at,
                "the paths of backups must be absolute",
            )?;
        }
        let mut exports = self.members.iter().flat_map(|it| &it.monitoring).chain(&self.monitoring);
        exports.try_for_each(|it| {
            self.require(it.get_ref().export.is_absolute(), it, "`export` must be an absolute path")
        })
    }
}
