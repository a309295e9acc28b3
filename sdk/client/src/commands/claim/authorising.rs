//! Prior authorisation: the hospital's request, the insurer's answer, and its withdrawal.

use std::path::{Path, PathBuf};

use carecord_health::claims::Authorisation;
use carecord_health::claims::api::AuthorisationDetails;
use carecord_health::vocabulary::Decision;
use carecord_sdk::fhir::claim::{Intent, RequestedService, Tariff};
use carecord_sdk::fhir::code_systems::canonical;
use carecord_sdk::fhir::date::date;
use carecord_sdk::fhir::folder::is_named_fhir;
use clap::Args;
use serde_json::Value;

use super::options::{OnePlan, OptionalPlans, day, today};
use super::report::{cell, document, plain, print, print_batch};
use super::tray::{Selection, Tray};
use crate::claims::{Batch, Client, Limits, RequestFile};
use crate::commands::acting::{Acting, Sought, meant};
use crate::commands::fhir;
use crate::error::Outcome;
use crate::output::table;

#[derive(Debug, Args)]
struct LimitOptions {
    /// First day of service. Default: as in the file, or else today.
    #[arg(long, value_name = "DATE", value_parser = day)]
    from: Option<i64>,
    /// Last day of service. Default: 90 days after the approval, or as in the file if that is later.
    #[arg(long, value_name = "DATE", value_parser = day)]
    until: Option<i64>,
    /// Number of units. Default: as in the file, or else no limit.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    units: Option<u32>,
}

#[derive(Debug, Args)]
pub(super) struct Ask {
    /// The service as `system|code`, or a FHIR file (.json, .ndjson) with claims whose use is preauthorization.
    code: String,
    /// The patient: a user name or an id.
    #[arg(long)]
    patient: String,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    plan: OnePlan,
    #[command(flatten)]
    limits: LimitOptions,
    /// File to write the request to, for the insurer.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Answer {
    /// The hospital's request file, written by `claim ask`.
    request: PathBuf,
    #[command(flatten)]
    plan: OnePlan,
    #[command(flatten)]
    limits: LimitOptions,
    /// Number of days from now for which the authorisation is valid.
    #[arg(long, conflicts_with = "until")]
    days: Option<u32>,
    /// Deny the request.
    #[arg(long)]
    deny: bool,
}

#[derive(Debug, Args)]
pub(super) struct List {
    /// The member: a user name or an id.
    patient: String,
    #[command(flatten)]
    plans: OptionalPlans,
}

#[derive(Debug, Args)]
pub(super) struct Withdraw {
    /// The authorisation's id, or a unique prefix of it.
    id: String,
    /// The member: a user name or an id.
    #[arg(long)]
    patient: String,
    /// First day on which it no longer applies. Default: today.
    #[arg(long, value_name = "DATE", value_parser = day)]
    from: Option<i64>,
    #[command(flatten)]
    plans: OptionalPlans,
}

impl LimitOptions {
    fn or(&self, Limits { from, until, units }: Limits) -> Limits {
        Limits {
            from: self.from.or(from),
            until: self.until.or(until),
            units: self.units.or(units),
        }
    }
}

pub(super) async fn ask(me: &Acting, step: Ask) -> Outcome<()> {
    let (client, path) = (step.plan.connect(me)?, Path::new(&step.code));
    let tariff = client.plan()?.tariff()?;
    let is_external = client.plan()?.is_external();
    if step.code.contains('|') || !(is_named_fhir(path) || path.exists()) {
        let services = match is_external {
            true => vec![(canonical(&step.code), Limits::default())],
            false => named_service(me, &tariff, &step.code),
        };
        step.request(me, &client, services).await?;
        if step.limits.units.is_none() {
            me.output.warning("this request is for any number of units. Limit it with --units, here or in `carecord claim authorise`");
        }
        return Ok(());
    }
    let (document, patient) = (fhir::document(path)?, me.id_of(&step.patient)?);
    let (mut tray, mut services) = (Tray::new(me, path), Vec::new());
    for filed in tray.sort(&document, &patient, &step.selection, Intent::Authorisation)? {
        let requested = match is_external {
            true => filed.all_requested_services(&tariff),
            false => filed.requested_services(&tariff),
        };
        match requested {
            Ok(all) if all.is_empty() => tray.pass(&filed, "the plan wants none of it authorised"),
            Ok(all) => services.extend(all.into_iter().map(with_limits)),
            Err(why) => tray.unread(&filed, &why),
        }
    }
    let count = services.len();
    if count > 0 {
        step.request(me, &client, services).await?;
    }
    tray.close(count)
}

/// The fee schedule's spellings of a code that was typed.
fn named_service(me: &Acting, tariff: &Tariff, code: &str) -> Vec<(String, Limits)> {
    let mut codes = tariff.codes_to_authorise(code);
    if codes.is_empty() {
        me.output
            .warning("the plan needs no prior authorisation for this code. Check its spelling");
        codes.push(code.to_owned());
    }
    codes.into_iter().map(|code| (code, Limits::default())).collect()
}

fn with_limits(
    RequestedService { code, from, until, units }: RequestedService,
) -> (String, Limits) {
    (code, Limits { from, until, units: Some(units) })
}

impl Ask {
    async fn request(
        &self,
        me: &Acting,
        client: &Client,
        services: Vec<(String, Limits)>,
    ) -> Outcome<()> {
        let (patient, mut batch) = (me.id_of(&self.patient)?, Batch::default());
        for (number, (code, limits)) in (1_u32..).zip(services) {
            let request = client.request_authorisation(&patient, &code, self.limits.or(limits));
            batch.add(&format!("service {number}"), request.await);
        }
        if !batch.done.is_empty() {
            RequestFile::write(&batch.done, &self.out)?;
        }
        let value = one_or_more(batch.done.iter().map(|it| &it.asked.authorisation));
        let row = |it: &RequestFile| [it.asked.authorisation.id.to_string(), plain(&it.code)];
        print_batch(me, value, &batch, || table(["REQUEST", "SERVICE"], batch.done.iter().map(row)))
    }
}

pub(super) async fn authorise(me: &Acting, step: Answer) -> Outcome<()> {
    let (client, mut batch) = (step.plan.connect(me)?, Batch::default());
    let decision = if step.deny { Decision::Deny } else { Decision::Permit };
    let until = step.days.map(|days| today() + i64::from(days));
    for request in RequestFile::read(&step.request)? {
        let limits = step.limits.or(Limits { until, ..Limits::default() });
        let answer = client.answer_authorisation(&request, decision, limits).await;
        batch.add(&request.asked.authorisation.id, answer);
    }
    if !step.deny && batch.done.iter().any(|it| it.units.is_none()) {
        me.output.warning(
            "an authorisation without --units pays for any number of services in its period",
        );
    }
    let value = one_or_more(batch.done.iter().map(|it| &it.authorisation));
    print_batch(me, value, &batch, || details_table(&batch.done))
}

fn one_or_more<'a>(all: impl Iterator<Item = &'a Authorisation>) -> Value {
    match Vec::from_iter(all).as_slice() {
        [one] => document("authorisation", one),
        all => document("authorisations", &all),
    }
}

pub(super) async fn list(me: &Acting, step: List) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let all = client.authorisations(&me.id_of(&step.patient)?).await?;
    print(me, "authorisations", &all, || details_table(&all));
    Ok(())
}

fn details_table(all: &[AuthorisationDetails]) -> String {
    let row = |it: &AuthorisationDetails| {
        [
            it.authorisation.id.to_string(),
            it.withdrawn.map_or_else(|| state(&it.authorisation), |_| "withdrawn").to_owned(),
            cell(it.from.map(date)),
            cell(it.until.map(date)),
            it.units.map_or_else(|| "no limit".to_owned(), |units| units.to_string()),
            cell(it.used),
        ]
    };
    table(["AUTHORISATION", "STATE", "FROM", "UNTIL", "UNITS", "USED"], all.iter().map(row))
}

pub(super) async fn withdraw(me: &Acting, step: Withdraw) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let all = client.authorisations(&me.id_of(&step.patient)?).await?;
    let ids = all.into_iter().map(|it| it.authorisation.id);
    let id = meant(
        Sought::new("prior authorisation of this patient", "claim authorisations PATIENT"),
        ids,
        ToString::to_string,
        Some(&step.id),
    )?;
    let withdrawn = client.withdraw_authorisation(&id, step.from).await?;
    print(me, "authorisation", &withdrawn.authorisation, || {
        format!("authorisation {id} is withdrawn from {}", date(step.from.unwrap_or_else(today)))
    });
    Ok(())
}

fn state(authorisation: &Authorisation) -> &'static str {
    match authorisation.decision {
        None => "requested",
        Some(Decision::Permit) => "approved",
        Some(_) => "denied",
    }
}
