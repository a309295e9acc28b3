//! A member of two hospitals has sums in two circles. The insurer tells each what was paid in the others, and the member signs it.

use std::path::PathBuf;

use carecord_health::calendar;
use carecord_health::claims::Carry as Sums;
use carecord_health::claims::terms::Terms;
use carecord_health::error::ABSENT;
use clap::Args;

use super::deciding::Desk;
use super::insurer::BooksAt;
use super::papers::PlanPaper;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Missing, Outcome};
use crate::state::{read_text, replace_secret};

const COLUMNS: [(&str, &str); 4] = [
    ("ENROLMENT", "/enrolment"),
    ("YEAR", "/year"),
    ("DEDUCTIBLE PAID ELSEWHERE", "/deductible"),
    ("OWN SHARE ELSEWHERE", "/outOfPocket"),
];

#[derive(Debug, Args)]
pub(in crate::commands) struct Carry {
    /// The member's identity at each hospital: user names or ids. A deductible that was charged twice stays with the
    /// first.
    #[arg(required = true, num_args = 2.., value_name = "PATIENT")]
    patients: Vec<String>,
    #[command(flatten)]
    books: BooksAt,
    /// Benefit year. Default: the current year.
    #[arg(long)]
    year: Option<i64>,
    /// File to write the accumulators to, for the member to sign.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Sign {
    /// File written by `claim carry`.
    file: PathBuf,
}

pub(super) async fn carry(me: &Acting, step: Carry) -> Outcome<()> {
    let year = step.year.unwrap_or_else(|| calendar::year(calendar::day(now_unix_s())));
    let (mut plan, mut own) = (PlanPaper::read(&step.books.plan)?, Vec::<(Acting, Sums)>::new());
    for name in &step.patients {
        let patient = me.id_of(name)?;
        let part = plan.part_for(&me.at_home(&patient).await?.msp)?;
        let (enrolment, mut desk) =
            (part.membership(&patient)?.enrolment.id, Desk::open(me, part, &step.books).await?);
        if !desk.me.is_in_circle() || own.iter().any(|(there, _)| there.channel == desk.me.channel)
        {
            return Err(Failure::new(Code::Argument, "accumulators can be transferred only between different circles")
                .at(name)
                .hint("name the member once for each hospital. Without circles, all hospitals already share the accumulators"));
        }
        let (deductible, out_of_pocket) = desk
            .paid(&enrolment, year)
            .await?
            .map_or((0, 0), |it| (it.deductible, it.out_of_pocket));
        own.push((desk.me, Sums { enrolment, year, deductible, out_of_pocket }));
    }
    count_once(&plan.insurance()?.plan.terms, own.iter_mut().map(|(_, sums)| sums));
    let mut proposed = Vec::new();
    for (there, here) in &own {
        let elsewhere =
            |of: fn(&Sums) -> u64| own.iter().map(|(_, it)| of(it)).sum::<u64>() - of(here);
        let sums = Sums {
            deductible: elsewhere(|it| it.deductible),
            out_of_pocket: elsewhere(|it| it.out_of_pocket),
            ..here.clone()
        };
        there.change(async |person| person.carry_sums(&sums).await).await?;
        proposed.push(sums);
    }
    replace_secret(
        &step.out,
        &serde_json::to_vec_pretty(&proposed).expect("our own types are always JSON"),
    )?;
    me.list("sums", &proposed, COLUMNS);
    me.note(&format!(
        "they count when the member has signed at each hospital: `carecord claim sign {}`",
        step.out.display()
    ));
    Ok(())
}

/// What was paid beyond the plan's limits counts in no circle: told of each other's, two that both took the deductible would both give it back.
fn count_once<'a>(terms: &Terms, own: impl Iterator<Item = &'a mut Sums>) {
    let (mut deductible, mut most) =
        (terms.deductible, terms.out_of_pocket_max.unwrap_or(u64::MAX));
    for sums in own {
        let beyond = sums.deductible.saturating_sub(deductible);
        sums.out_of_pocket = sums.out_of_pocket.saturating_sub(beyond).min(most);
        sums.deductible = (sums.deductible - beyond).min(sums.out_of_pocket);
        (deductible, most) = (deductible - sums.deductible, most - sums.out_of_pocket);
    }
}

pub(super) async fn sign(me: &Acting, Sign { file }: Sign) -> Outcome<()> {
    let proposed: Vec<Sums> =
        serde_json::from_str(read_text(&file)?.trim_start_matches('\u{feff}'))
            .map_err(|error| Failure::new(Code::Argument, error).at(file.display()))?;
    let mut signed = Vec::new();
    for there in me.everywhere().await?.iter().filter(|it| it.is_in_circle()) {
        for sums in &proposed {
            let carried =
                match there.ask(async |person| person.carried(&sums.enrolment).await).await {
                    Err(failure) if failure.is(ABSENT) => continue,
                    carried => carried?,
                };
            if carried.in_force(sums.year) != Some(sums) {
                there.change(async |person| person.carry_sums(sums).await).await?;
            }
            signed.push(sums);
        }
    }
    if signed.is_empty() {
        return Err(Failure::missing(
            Missing::Enrolment,
            "none of the accumulators in this file belongs to one of your enrolments",
        )
        .at(file.display()));
    }
    me.list("sums", &signed, COLUMNS);
    Ok(())
}
