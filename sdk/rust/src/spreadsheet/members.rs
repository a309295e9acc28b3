//! An insurer's member list.

use std::collections::{BTreeMap, BTreeSet};

use super::RowError;
use super::dates::{self, DateOrder, Dates};
use super::sheet::{Cell, Column, Layout, Sheet};
use super::table::Row;
use crate::words::{is_one_of, mentions, words};

const PATIENT: Column = Column {
    name: "patient",
    synonyms: "patient patientid user username userid carecordid ledgerid pseudonym",
    fallbacks: "member id patientname membername name",
};
const NUMBER: Column = Column {
    name: "member number",
    synonyms: "membernumber memberno membernr membernum memberid membershipnumber membershipno \
               membershipid versichertennummer versichertennr mitgliedsnummer mitgliedsnr",
    fallbacks: "insurancenumber insuranceid subscriberid subscribernumber policynumber policyno",
};
const SUBSCRIBER: Column = Column {
    name: "subscriber id",
    synonyms: "subscriberid subscribernumber subscriberno familyid familynumber",
    fallbacks: "",
};
const PERSON: Column = Column {
    name: "person code",
    synonyms: "personcode personnumber personno dependentcode dependantcode dependentnumber \
               dependentsuffix membersuffix dependentsequence",
    fallbacks: "",
};
const BIRTH: Column = Column {
    name: "date of birth",
    synonyms: "dateofbirth birthdate dob born geburtsdatum",
    fallbacks: "",
};
const RELATIONSHIP: Column = Column {
    name: "relationship",
    synonyms: "relationship relation",
    fallbacks: "relationshipcode",
};
pub(super) const FROM: Column = Column {
    name: "from",
    synonyms: "from fromdate datefrom start startdate starts begin begindate firstday effective \
               effectivedate effectivefrom validfrom coverfrom coveredfrom coveragefrom coverstart \
               coveragestart coverstartdate coveragestartdate von beginn gültigab gültigvon",
    fallbacks: "",
};
pub(super) const UNTIL: Column = Column {
    name: "until",
    synonyms: "until untildate to todate dateto through thru end enddate ends lastday expiry expirydate \
               expires expirationdate terminationdate termdate effectiveto validto validuntil coverto \
               coveruntil covereduntil coverageto coverageuntil coverend coverageend coverenddate \
               coverageenddate bis ende gültigbis",
    fallbacks: "",
};
const NAME_PATIENT: &str = "give the patient's user name or id";
const LAYOUT: Layout = Layout {
    columns: &[PATIENT, NUMBER, FROM, UNTIL, SUBSCRIBER, PERSON, BIRTH, RELATIONSHIP],
    required: 1,
    label: |header| header.replace(" #", " number"),
    hint: "name the columns patient or date of birth, member number, from and until, and remove others. All rows are enrolled in one plan",
};
/// For a list that names its members only as the insurer knows them.
const WITHOUT_PATIENTS: Layout = Layout {
    columns: &[NUMBER, BIRTH, PATIENT, FROM, UNTIL, SUBSCRIBER, PERSON, RELATIONSHIP],
    required: 2,
    ..LAYOUT
};

/// One period of cover.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberRow {
    /// The line of the file in which the row begins, from 1.
    pub row: usize,
    /// The patient's user name or id.
    pub patient: String,
    /// The insurer's number for this person. Patients with the same number are one person.
    pub member_number: Option<String>,
    /// The first day of cover, in days since 1970.
    pub from: Option<i64>,
    /// The last day of cover, in days since 1970.
    pub until: Option<i64>,
}

/// A period of cover, with the member's family.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RosterRow {
    /// With a person code, the member number is `NUMBER-CODE`.
    pub member: MemberRow,
    /// Members with the same subscriber id share the family limits.
    pub subscriber: Option<String>,
    /// The date of birth, if the row can name its member by that and the number. `member.patient` is then empty, or may be a
    /// person's own name.
    pub born: Option<i64>,
}

/// Like [`roster`], without the families.
pub fn members(
    bytes: &[u8],
    order: Option<DateOrder>,
) -> Result<Vec<Result<MemberRow, RowError>>, RowError> {
    let named = |RosterRow { member, .. }| match member.patient.is_empty() {
        true => Err(RowError::new(member.row, "`patient` is empty", NAME_PATIENT)),
        false => Ok(member),
    };
    Ok(roster(bytes, order)?.into_iter().map(|row| row.and_then(named)).collect())
}

/// Reads each row on its own. The whole file is refused if its columns or its date order are in doubt.
pub fn roster(
    bytes: &[u8],
    order: Option<DateOrder>,
) -> Result<Vec<Result<RosterRow, RowError>>, RowError> {
    let sheet = Sheet::read(bytes, &LAYOUT)
        .or_else(|error| Sheet::read(bytes, &WITHOUT_PATIENTS).map_err(|_| error))?;
    sheet.check_unread(|header, values| objection(&sheet, header, values))?;
    let dates = Dates::new(&[sheet.values(&FROM), sheet.values(&UNTIL)].concat(), order);
    let mut cells =
        sheet.rows.iter().flat_map(|row| [sheet.cell(row, &FROM), sheet.cell(row, &UNTIL)]);
    if let Some(cell) = cells.find(|it| dates.day(it.text).is_err()) {
        let hint = "give --date-order dmy or --date-order mdy, or write dates as 2027-01-31";
        return Err(cell.refuse(
            "is ambiguous: the file does not show whether the day or the month comes first",
            hint,
        ));
    }
    let births =
        Dates::new(&[FROM, UNTIL, BIRTH].map(|column| sheet.values(&column)).concat(), order);
    let rows = Vec::from_iter(sheet.rows.iter().map(|row| member(&sheet, row, &dates, &births)));
    check_numbers(&sheet, &rows)?;
    Ok(rows)
}

fn member(sheet: &Sheet, row: &Row, dates: &Dates, births: &Dates) -> Result<RosterRow, RowError> {
    sheet.check_width(row)?;
    let [patient, first, last] = [PATIENT, FROM, UNTIL].map(|it| sheet.cell(row, &it));
    let name = patient.identifier()?.unwrap_or_default();
    let (member_number, subscriber) = numbers(sheet, row)?;
    let birth = sheet.cell(row, &BIRTH);
    let names_user = !name.is_empty() && is_one_of(sheet.heading(&PATIENT).text, PATIENT.synonyms);
    let born = match member_number.is_some() && !names_user {
        true if name.is_empty() => day(birth, births)?,
        true => day(birth, births).unwrap_or_default(),
        false => None,
    };
    if name.is_empty() && born.is_none() {
        return Err(patient.refuse(
            "is empty",
            "give the patient's user name or id, or their member number and date of birth",
        ));
    }
    let (from, until) = (day(first, dates)?, day(last, dates)?);
    if from.zip(until).is_some_and(|(from, until)| until < from) {
        return Err(last.refuse("is before `from`", "give the first and the last day of cover"));
    }
    let member = MemberRow { row: row.line, patient: name.to_owned(), member_number, from, until };
    Ok(RosterRow { member, subscriber, born })
}

/// The number of the person, and that of the family.
fn numbers(sheet: &Sheet, row: &Row) -> Result<(Option<String>, Option<String>), RowError> {
    let [own, family] = [NUMBER, SUBSCRIBER].map(|it| number(sheet.cell(row, &it)));
    let (own, family, person) = (own?, family?, sheet.cell(row, &PERSON));
    match (person.identifier()?, own.or_else(|| family.clone().filter(|_| !person.text.is_empty())))
    {
        // A spreadsheet turns the code 01 into 1.
        (Some(code), Some(id)) => {
            Ok((Some(format!("{id}-{:0>2}", code.trim_start_matches('0'))), family.or(Some(id))))
        }
        (None, Some(id)) if !sheet.heading(&PERSON).text.is_empty() => {
            Ok((Some(id.clone()), family.or(Some(id))))
        }
        (_, own) => Ok((own, family)),
    }
}

fn number(number: Cell<'_>) -> Result<Option<String>, RowError> {
    let member_number = number.identifier()?.map(str::to_owned);
    // Patients who shared a placeholder would share a deductible.
    if member_number.as_ref().is_some_and(|it| {
        is_one_of(it, "tbd tba tbc unknown pending new")
            || words(it).concat().trim_matches(['0', 'x']).is_empty()
    }) {
        return Err(number.refuse("is a placeholder", "leave the cell empty if there is no number"));
    }
    Ok(member_number)
}

fn day(cell: Cell<'_>, dates: &Dates) -> Result<Option<i64>, RowError> {
    match dates.day(cell.text) {
        Ok(day) if day.is_some() || cell.text.is_empty() => Ok(day),
        _ => Err(cell.refuse(
            "is not a valid date",
            "format the column as dates with four-digit years, such as 2027-01-31",
        )),
    }
}

fn objection(sheet: &Sheet, header: &str, values: &[&str]) -> Option<&'static str> {
    let lacks = |column: Column| sheet.heading(&column).text.is_empty();
    let is_personal = mentions(header, "birth dob born geburt phone mobile");
    let is_number = words(header).last().is_some_and(|it| is_one_of(it, "id no nr"))
        || mentions(header, "number nummer");
    let counts_rows = (1usize..).zip(values).all(|(place, it)| it.parse() == Ok(place));
    if is_one_of(header, "plan planid planname product tarif") {
        (BTreeSet::from_iter(values).len() > 1).then_some("names several plans")
    } else if is_one_of(header, "status active action") {
        let is_active = |it: &&str| is_one_of(it, "active aktiv enrolled add new yes y true 1");
        (!values.iter().all(is_active)).then_some("has a value other than `active`")
    } else if is_personal {
        None
    } else if values.iter().any(|it| dates::parse(it).is_some()) && (lacks(FROM) || lacks(UNTIL)) {
        Some("is not recognised, and may have dates of cover")
    } else {
        (is_number && !counts_rows && lacks(NUMBER))
            .then_some("is not recognised, and may have member numbers")
    }
}

/// A number links patients as one person, so it must not be that of a family's policy.
fn check_numbers(sheet: &Sheet, rows: &[Result<RosterRow, RowError>]) -> Result<(), RowError> {
    let may_be_shared = mentions(sheet.heading(&NUMBER).text, "insurance subscriber policy");
    let mut first = BTreeMap::new();
    for (cells, row) in sheet.rows.iter().zip(rows) {
        let Ok(RosterRow { member, .. }) = row else { continue };
        let Some(number) = &member.member_number else { continue };
        let (earlier, patient) = *first.entry(number).or_insert((cells, &member.patient));
        let differs =
            |column: &Column| sheet.cell(cells, column).text != sheet.cell(earlier, column).text;
        let is_family = may_be_shared && sheet.cell(cells, &PERSON).text.is_empty();
        let is_other = *patient != member.patient;
        let may_be_other = is_other || patient.is_empty();
        if (is_other && is_family) || (may_be_other && [BIRTH, RELATIONSHIP].iter().any(differs)) {
            let cause = format!("another patient has the same number in row {}", earlier.line);
            let hint = "add a column `person code`, or give each person their own `member number`";
            return Err(RowError::new(member.row, cause, hint));
        }
    }
    Ok(())
}
