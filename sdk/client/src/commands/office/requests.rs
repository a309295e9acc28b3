//! `carecord office disclose`, `restore` and `correct`. The command does the work once two officers have signed.

use std::io::Read;
use std::path::PathBuf;

use carecord_health::approval::{NOTICE, Notice};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::office::{Ground, NewOfficeRequest, OfficeRequest};
use carecord_health::records::FiledRecord;
use carecord_sdk::fhir::read::Document;
use carecord_sdk::health::{CustodyVersion, RecordsKeys, calls};
use carecord_sdk::{Effect, Error};
use clap::Args;
use serde_json::json;

use super::evidence;
use super::holds::end_of_day;
use super::lists::{GAINING_CUSTODY, chosen, filed, state, whole_ids};
use super::package::Package;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::commands::approval::proposing::{Act, Urgency};
use crate::commands::key::NO_KEY;
use crate::commands::record::files;
use crate::error::{Exit, Failure, Missing, Outcome};
use crate::session::{from_sdk, retry};

#[derive(Debug, Args)]
pub(super) struct Stated {
    /// The patient: a user name or an id.
    patient: String,
    /// The document that states the reason. The ledger stores only a salted hash of it.
    #[arg(long, value_name = "FILE")]
    evidence: PathBuf,
    /// Only this record; may be repeated. Default: all that your hospital wrote.
    #[arg(long = "record", value_name = "ID")]
    records: Vec<String>,
    #[command(flatten)]
    urgency: Urgency,
}

#[derive(Debug, Args)]
pub(super) struct Disclosed {
    #[command(flatten)]
    stated: Stated,
    /// court-order or subject-access. The patient's audit log shows it.
    #[arg(long, value_parser = disclosing)]
    ground: Ground,
    /// The new directory for the package, which is not encrypted.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// If the court forbids telling the patient: the last day of that, as YYYY-MM-DD.
    #[arg(long, value_name = "DATE", value_parser = end_of_day)]
    secret_until: Option<i64>,
}

#[derive(Debug, Args)]
pub(super) struct Corrected {
    /// The patient: a user name or an id.
    patient: String,
    /// Id of the record, or a unique prefix of it.
    #[arg(long, value_name = "ID")]
    record: String,
    /// The corrected content.
    #[arg(long)]
    file: PathBuf,
    #[command(flatten)]
    urgency: Urgency,
}

/// A request that two officers have signed, and the records that it covers.
struct Approved {
    keys: RecordsKeys,
    request: OfficeRequest,
    salt: Vec<u8>,
    records: Vec<FiledRecord>,
}

impl Stated {
    async fn sign(
        &self,
        me: &Acting,
        ground: Ground,
        secret_until: Option<i64>,
    ) -> Outcome<Approved> {
        let (patient, hash) = (me.id_of(&self.patient)?, evidence::read(&self.evidence)?);
        let keys = me.ask(async |it| it.records_keys().await).await?;
        let all = filed(me, &patient, None).await?;
        let named = whole_ids(&all, &self.records).await?;
        let records = Self::covered(all, &named, ground)?;
        // A signature under a correction must not count against a later version.
        let version = records
            .first()
            .filter(|_| ground == Ground::Correction)
            .map_or(0, |it| it.record.version);
        let salt = keys.salt(&[hash.as_slice(), &version.to_be_bytes()].concat()).ok_or_else(|| {
            Failure::foreign(NO_KEY, Exit::Denied, "you do not have the hospital's records key")
                .hint("an officer who has it must run `carecord office key`, which also creates the first one")
        })?;
        let terms = NewOfficeRequest {
            patient,
            ground,
            reason: evidence::commitment(&salt, &hash),
            records: named,
        };
        let act = Act::new(ground.into(), &terms.patient, None).proved_by(&self.evidence);
        let notice = Notice { secret_until, ..self.urgency.apply(act.notice(me).await?) };
        let sign = calls::office::sign(&terms).transient_json(NOTICE, &notice);
        let request =
            act.sign(me, me.change(async |person| person.call(sign.clone()).await)).await?;
        if !request.is_approved() {
            let hint = "a second records officer must sign the request in their queue: see `carecord approval list`. Then run this command again, within 7 days";
            return Err(super::awaiting("a second records officer").hint(hint));
        }
        Ok(Approved { keys, request, salt, records })
    }

    fn covered(
        mut all: Vec<FiledRecord>,
        named: &[Id],
        ground: Ground,
    ) -> Outcome<Vec<FiledRecord>> {
        all.retain(|it| {
            it.written.iter().any(|number| ground.is_disclosure() || *number == it.record.version)
        });
        all.retain(|it| !it.withdrawn || named.contains(&it.record.id));
        let all = chosen(all, named)?;
        if let Some(misfiled) = all.iter().find(|it| it.withdrawn && ground != Ground::CourtOrder) {
            let cause = format!(
                "record {} is withdrawn, and opens only for a court order",
                misfiled.record.id
            );
            return Err(Failure::new(Code::Argument, cause).hint("leave it out"));
        }
        // The patient's copy also has her audit log.
        if all.is_empty() && ground != Ground::SubjectAccess {
            let failure = Failure::missing(
                Missing::Candidate,
                "your hospital wrote none of this patient's records",
            );
            return Err(failure.hint("ask the records office of the hospital that wrote them"));
        }
        Ok(all)
    }
}

impl Approved {
    async fn open(&self, me: &Acting, record: &Id) -> Outcome<Vec<CustodyVersion>> {
        let opened = me.ask(async |it| it.open_in_custody(&self.keys, &self.request, record).await);
        opened.await.map_err(|it| it.at(format!("record {record}")))
    }
}

pub(super) async fn disclose(me: &Acting, step: Disclosed) -> Outcome<()> {
    let mut package = Package::begin(&step.out, me.session.names())?;
    let approved = step.stated.sign(me, step.ground, step.secret_until).await?;
    for filed in &approved.records {
        for version in approved.open(me, &filed.record.id).await? {
            package.add(me, &version, state(filed), &approved.request).await?;
        }
    }
    if step.ground == Ground::SubjectAccess {
        let OfficeRequest { id, terms, .. } = &approved.request;
        let page = |after: &str, limit| calls::office::log(&terms.patient, id, after, limit);
        package.add_log(&me.ask(async |person| person.all_pages(page).await).await?)?;
    }
    let (files, missing) = package.finish(me, &approved.request, &approved.salt)?;
    let value = json!({"schema": "carecord.disclosed/v1", "directory": step.out.display().to_string(), "files": files, "missing": missing});
    me.output.result(&value, || {
        format!("record versions disclosed: {files}. See {}", step.out.join("index.txt").display())
    });
    complete(missing, "versions that are missing from the package (its index says why)")
}

pub(super) async fn restore(me: &Acting, step: Stated) -> Outcome<()> {
    let approved = step.sign(me, Ground::LostKeys, None).await?;
    let (mut rows, mut missing) = (Vec::new(), 0);
    for record in approved.records.iter().map(|it| &it.record.id) {
        for version in approved.open(me, record).await? {
            let is_restored =
                match retry(|| me.person.restore_keys(&approved.request, &version)).await {
                    Err(Error::NoKey { .. }) => false,
                    stored => stored.map(|()| true).map_err(|it| from_sdk(&it))?,
                };
            missing += usize::from(!is_restored);
            rows.push(json!({"record": record, "restored": is_restored}));
        }
    }
    me.list(
        "restored",
        &rows,
        [("RECORD", "/record"), ("RESTORED", "/restored")],
        "no record needed its key restored",
    );
    complete(missing, "records that are not in the hospital's custody")
}

pub(super) async fn correct(
    me: &Acting,
    Corrected { patient, record, file, urgency }: Corrected,
) -> Outcome<()> {
    let mut content = Vec::new();
    files::content(&file)?.read_to_end(&mut content).map_err(|it| Failure::file(&file, &it))?;
    let stated = Stated { patient, evidence: file, records: vec![record], urgency };
    let approved = stated.sign(me, Ground::Correction, None).await?;
    let [FiledRecord { record: Record { id: record, .. }, .. }] = approved.records.as_slice()
    else {
        unreachable!("one record was named, and a request covers only those that were");
    };
    for current in approved.open(me, record).await? {
        // Once it is replaced, nobody but the office can open this version.
        if !current.is_in_custody() {
            let cause = "the record is not in custody, so a correction would make its present text unreadable";
            return Err(Failure::foreign(NO_KEY, Exit::Denied, cause).hint(GAINING_CUSTODY));
        }
        check_stays_structured(me, &current, &content).await?;
        // On the office's version, a title that the patient set would pass for the hospital's.
        let card = current.card.as_ref().filter(|_| !current.is_card_by_patient);
        let corrected =
            me.change(async |it| it.correct_record(&current.record, &content, card).await).await?;
        let value = json!({"schema": "carecord.record/v1", "record": corrected});
        me.output
            .result(&value, || format!("record {record} now has version {}", corrected.version));
    }
    Ok(())
}

/// A chart takes its allergies and medications from FHIR records. Another format would silently remove them.
async fn check_stays_structured(
    me: &Acting,
    current: &CustodyVersion,
    content: &[u8],
) -> Outcome<()> {
    if Document::read(content).is_ok() {
        return Ok(());
    }
    let mut present = Vec::new();
    me.person.read_in_custody(current, &mut present).await.map_err(|it| from_sdk(&it))?;
    if Document::read(&present).is_err() {
        return Ok(());
    }
    let cause = "the record is FHIR JSON and the correction is not, so its entries would disappear from the chart";
    Err(Failure::new(Code::Argument, cause)
        .hint("sign a corrected FHIR file, or withdraw the record"))
}

fn complete(missing: usize, what: &str) -> Outcome<()> {
    match missing {
        0 => Ok(()),
        _ => Err(Failure::foreign(NO_KEY, Exit::Denied, format!("{what}: {missing}"))
            .after(Effect::Partial)
            .hint(GAINING_CUSTODY)),
    }
}

fn disclosing(text: &str) -> Result<Ground, &'static str> {
    Ground::parse_word(text)
        .filter(|it| it.is_disclosure())
        .ok_or("expected court-order or subject-access")
}
