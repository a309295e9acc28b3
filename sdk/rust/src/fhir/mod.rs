//! The few parts of FHIR R4 that clients read and write: claims and what was paid of them, consent, the audit trail.
//!
//! Decimals are read digit by digit, never as floating point: `112.41600000000001` stays what it is.

pub mod amount;
pub mod attachment;
pub mod audit;
pub mod charts;
pub mod claim;
pub mod code_ranges;
pub mod code_systems;
pub mod consent;
pub mod date;
pub mod find;
pub mod folder;
#[cfg(test)]
mod javascript;
pub mod markup;
pub mod modifiers;
pub mod read;
pub mod reasons;
pub mod response;
#[rustfmt::skip]
mod tables;

/// Why a resource cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Not JSON of the expected form; what was expected, and where.
    #[error("not the expected FHIR resource: {0}")]
    Form(String),
    /// An amount that is no amount of money.
    #[error("not an amount of money of at most two decimals after rounding")]
    Amount,
    /// Amounts in more than one currency.
    #[error("the amounts of one claim are in different currencies")]
    Currency,
    /// A date before 1900 or none at all.
    #[error("not a date from 1900 on")]
    Date,
    /// A reference that leads nowhere.
    #[error("a reference leads to no resource of the bundle")]
    Reference,
    /// Something that the ledger cannot say, with the place where it stands.
    #[error("{at} {why}")]
    Inexpressible {
        /// A JSON pointer into the resource.
        at: String,
        /// Why not.
        why: &'static str,
    },
}

impl From<serde_json::Error> for Error {
    fn from(error: serde_json::Error) -> Self {
        let (line, column) = (error.line(), error.column());
        Self::Form(format!("{} at line {line} column {column}", expected(&error)))
    }
}

/// What should stand there; what does is left out: it may be a name or a diagnosis.
fn expected(error: &serde_json::Error) -> String {
    const EXPECTED: &str = ", expected ";
    let text = error.to_string();
    let text = text.rfind(" at line ").map_or(&*text, |end| &text[..end]);
    let names_a_field = ["missing field", "duplicate field"].iter().any(|s| text.starts_with(s));
    if !error.is_data() || names_a_field {
        return text.to_owned();
    }
    text.rfind(EXPECTED).map_or("another value", |place| &text[place + 2..]).to_owned()
}

/// The resources of a bundle: kind, id and exact text of each.
pub fn resources(bundle: &str) -> Result<Vec<(String, String, &str)>, Error> {
    let bundle = bundle.trim_start_matches('\u{feff}');
    let (entries, _) = read::entries(bundle)?;
    let current = entries.into_iter().filter(|entry| !entry.older);
    Ok(current.map(|entry| (entry.kind, entry.id, &bundle[entry.range])).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_says_what_was_expected_and_nothing_of_what_was_found() {
        let bundle = |resource: &str| format!(r#"{{"entry": [{{"resource": {resource}}}]}}"#);
        for (resource, expected) in [
            (r#"{"resourceType": ["Jane, expected HIV"]}"#, "expected a string"),
            (r#"{"id": "Jane"}"#, "missing field `resourceType`"),
        ] {
            let text = resources(&bundle(resource)).unwrap_err().to_string();
            assert!(text.contains(expected) && !text.contains("Jane"), "{text}");
        }
        let text = claim::billing(&bundle(
            r#"{"resourceType": "Claim", "id": "1", "diagnosis": "Jane, expected HIV"}"#,
        ));
        let text = text.unwrap_err().to_string();
        assert!(text.contains("expected a sequence") && !text.contains("HIV"), "{text}");
    }
}
