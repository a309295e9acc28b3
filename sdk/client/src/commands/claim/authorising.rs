//! Before a service is given: the hospital asks whether it will be paid, and the insurer answers.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use carecord_health::calendar;
use carecord_health::claims::Authorisation;
use carecord_health::claims::terms::tag;
use carecord_health::error as refusal;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Decision;
use carecord_sdk::fhir::claim::Use;
use carecord_sdk::fhir::folder::is_named_fhir;
use carecord_sdk::health::Person;
use clap::Args;

use super::books::Books;
use super::insurer::BooksAt;
use super::papers::{AskedPaper, PlanPaper};
use super::tray::{Member, Tray};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::commands::fhir::document;
use crate::error::{Failure, Outcome};

#[derive(Debug, Args)]
pub(in crate::commands) struct Ask {
    /// The service as `system|code`, or a FHIR file (.json, .ndjson) with claims whose use is preauthorization.
    code: String,
    #[command(flatten)]
    member: Member,
    /// File to write the request to, for the insurer.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Answer {
    /// The hospital's request file, written by `claim ask`.
    request: PathBuf,
    #[command(flatten)]
    books: BooksAt,
    /// Number of days from now for which the authorisation is valid.
    #[arg(long, default_value_t = 90)]
    days: u32,
    /// Deny the request.
    #[arg(long)]
    deny: bool,
}

pub(super) async fn ask(me: &Acting, step: Ask) -> Outcome<()> {
    let (paper, there) = PlanPaper::at_hospital(&step.member.plan, me).await?;
    let (me, path) = (&there, Path::new(&step.code));
    if step.code.contains('|') || !(is_named_fhir(path) || path.exists()) {
        return ask_for(me, &step, &paper, &[step.code.clone()].into()).await;
    }
    let (document, tariff) = (document(path)?, paper.tariff()?);
    let (mut tray, mut codes) = (Tray::new(me, path), BTreeSet::new());
    for filed in tray.sort(&document, &step.member, Use::Authorisation)? {
        match filed.to_authorise(&tariff) {
            Ok(all) if all.is_empty() => tray.pass(&filed, "the plan wants none of it authorised"),
            Ok(all) => codes.extend(all),
            Err(why) => tray.unread(&filed, &why),
        }
    }
    if !codes.is_empty() {
        ask_for(me, &step, &paper, &codes).await?;
    }
    tray.close(codes.len())
}

async fn ask_for(
    me: &Acting,
    step: &Ask,
    paper: &PlanPaper,
    codes: &BTreeSet<String>,
) -> Outcome<()> {
    let (insurance, patient) = (paper.insurance()?, me.id_of(&step.member.patient)?);
    let (member, mut papers) = (paper.membership(&patient)?, Vec::new());
    for code in codes {
        let ask = async |person: &Person| person.ask_authorisation(&insurance, &member, code).await;
        papers.push(AskedPaper { code: code.clone(), asked: me.change(ask).await? });
    }
    AskedPaper::write(&papers, &step.out)?;
    show(me, &papers);
    Ok(())
}

pub(super) async fn authorise(me: &Acting, step: Answer) -> Outcome<()> {
    let mut plan = PlanPaper::read(&step.books.plan)?;
    let insurance = plan.insurance()?;
    let mut books = Books::open(me, &step.books.books)?;
    let mut papers = AskedPaper::read(&step.request)?;
    let is_true = |AskedPaper { code, asked }: &AskedPaper| {
        asked.service.tag == tag(&insurance.tag_key, code) && asked.is_open()
    };
    if !papers.iter().all(is_true) {
        let cause = "the service named in this request file differs from the one on the ledger";
        return Err(Failure::new(Code::Argument, cause)
            .at(step.request.display())
            .hint("have the hospital send a new request with `carecord claim ask`"));
    }
    for AskedPaper { asked, .. } in &mut papers {
        let there = plan.part_for(&asked.authorisation.provider)?.desk_of(me).await?;
        asked.authorisation = answer(&there, &asked.authorisation.id, &step).await?;
        books.answer(asked)?;
    }
    show(me, &papers);
    Ok(())
}

async fn answer(me: &Acting, id: &Id, step: &Answer) -> Outcome<Authorisation> {
    let decision = if step.deny { Decision::Deny } else { Decision::Permit };
    let until = calendar::day(now_unix_s()) + i64::from(step.days);
    match me.change(async |person| person.decide_prior_auth(id, decision, until).await).await {
        Err(failure) if failure.is(refusal::STATE) => {
            // It was answered before: by this command, which was interrupted, or by another worker.
            let known = me.ask(async |person| person.authorisation(id).await).await?;
            if known.decision == Some(decision) { Ok(known) } else { Err(failure) }
        }
        answered => answered,
    }
}

fn show(me: &Acting, papers: &[AskedPaper]) {
    let all: Vec<&Authorisation> = papers.iter().map(|it| &it.asked.authorisation).collect();
    let columns = [("AUTHORISATION", "/id"), ("ANSWER", "/decision"), ("UNTIL", "/until")];
    match all.as_slice() {
        [one] => me.show("authorisation", one),
        all => me.list("authorisations", all, columns),
    }
}
