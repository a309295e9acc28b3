//! How much of a drug is taken, and when. Words are written out, because abbreviations such as QD and QID are misread.

use serde_json::Value;

use super::types::number;
use super::{Writer, choice, clean, concept_name, joined};
use crate::care::decimal::Decimal;
use crate::resource::{items, texts, word};
use crate::tables::{EVENTS, REPEAT, TIME_UNITS};

impl Writer<'_> {
    /// A Dosage. The prescriber's text and the structured dose are both written, because they can disagree.
    pub(in crate::care) fn dosage(&self, dosage: &Value, is_one_of_several: bool) -> String {
        let parts = items(&dosage["doseAndRate"]);
        let doses = parts.iter().chain([dosage]).map(|it| self.dose(it));
        // A loading dose and a maintenance dose are not alternatives.
        let between = if parts.iter().any(|it| !kind(it).is_empty()) { " and " } else { " or " };
        let needed = choice(dosage, "asNeeded").map_or_else(String::new, |(_, why)| match why {
            Value::Bool(true) => "as needed".to_owned(),
            Value::Bool(false) => String::new(),
            why => format!("as needed for {}", self.text(why)),
        });
        let structured =
            joined([joined(doses, between), self.text(&dosage["timing"]), needed], " ");
        let is_used = |field: &str| {
            ["sequence", "text", "doseAndRate", "dose", "rate", "timing", "asNeeded"]
                .contains(&super::stem(field))
        };
        let step = dosage
            .get("sequence")
            .filter(|_| is_one_of_several)
            .map(|it| format!("step {}", number(it)));
        let text = if dosage.is_object() { self.text(&dosage["text"]) } else { self.text(dosage) };
        let rest = self.details(dosage, is_used).into_iter().map(|it| it.to_string());
        // The label keeps a text that ends in a number from running into the coded amount.
        let amounts = match (text.is_empty(), structured.is_empty() || structured == text) {
            (true, _) => structured,
            (false, true) => text,
            (false, false) => format!("{text} (coded: {structured})"),
        };
        let all = joined([amounts].into_iter().chain(rest), ", ");
        joined(step.into_iter().chain([all]), ": ")
    }

    /// An element of `doseAndRate`, or the dose of an administration or of an older FHIR version.
    fn dose(&self, part: &Value) -> String {
        let text = |name| choice(part, name).map_or_else(String::new, |(_, it)| self.text(it));
        let rate = Some(text("rate")).filter(|it| !it.is_empty()).map(|it| format!("at {it}"));
        let dose = Some(text("dose")).filter(|it| Decimal::of(&it.as_str().into()).is_none());
        let dose = dose.unwrap_or_else(|| format!("dose {} (no unit given)", text("dose")));
        let amount = joined([dose].into_iter().chain(rate), " ");
        let is_calculated = texts(part, "type.coding.code").contains(&"calculated");
        let label = if is_calculated { "calculated".to_owned() } else { kind(part) };
        if label.is_empty() || amount.is_empty() { amount } else { format!("{amount} ({label})") }
    }
}

/// What a dose is for, such as "loading dose". Empty if the type only says how it was arrived at.
fn kind(part: &Value) -> String {
    let name = concept_name(&part["type"]);
    let is_plain = |said: &str| ["ordered", "calculated"].contains(&&*said.to_lowercase());
    if is_plain(&name) || texts(part, "type.coding.code").into_iter().any(is_plain) {
        String::new()
    } else {
        name
    }
}

/// `Timing.repeat`: `twice a day`, `every 4 to 6 hours`.
pub(super) fn repeat(writer: &Writer<'_>, repeat: &Value) -> String {
    let (times, period) = (amount(repeat, "frequency"), amount(repeat, "period"));
    let times = match times.as_str() {
        "" => String::new(),
        "1" if period.is_empty() || period == "1" => "once".to_owned(),
        "1" => String::new(),
        "2" => "twice".to_owned(),
        many => format!("{many} times"),
    };
    let unit = time_unit(word(repeat, "periodUnit"), &period);
    let every = match (period.as_str(), times.is_empty()) {
        ("", _) if unit.is_empty() => String::new(),
        // "Once a day" beside "Monday" is read as daily, which is fatal with methotrexate.
        ("" | "1", _) if unit == "day" && (1..7).contains(&texts(repeat, "dayOfWeek").len()) => {
            "on these days only".to_owned()
        }
        ("" | "1", false) => format!("{} {unit}", if unit == "hour" { "an" } else { "a" }),
        ("" | "1", true) => format!("every {unit}"),
        (several, _) => format!("every {several} {unit}"),
    };
    let duration = amount(repeat, "duration");
    let lasting = (!duration.is_empty())
        .then(|| format!("for {duration} {}", time_unit(word(repeat, "durationUnit"), &duration)));
    let event = |code: &str| {
        EVENTS
            .iter()
            .find(|(it, _)| *it == code)
            .map_or_else(|| clean(code), |(_, it)| (*it).to_owned())
    };
    let events = joined(texts(repeat, "when").into_iter().map(event), " and ");
    writer.with_rest(
        joined([times, every, events].into_iter().chain(lasting), " "),
        repeat,
        &REPEAT,
    )
}

/// A number with its upper bound: `4 to 6`.
fn amount(repeat: &Value, field: &str) -> String {
    match (number(&repeat[field]), number(&repeat[format!("{field}Max")])) {
        (least, most) if most.is_empty() || most == least => least,
        (least, most) if least.is_empty() => format!("up to {most}"),
        (least, most) => format!("{least} to {most}"),
    }
}

fn time_unit(code: &str, count: &str) -> String {
    let plural = if matches!(count, "" | "1") { "" } else { "s" };
    let known = TIME_UNITS.iter().find(|(it, _)| *it == code);
    known.map_or_else(|| clean(code), |(_, unit)| format!("{unit}{plural}"))
}
