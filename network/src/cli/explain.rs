//! `carecord explain CODE`.

use clap::Args;
use serde_json::json;

use crate::codes::{self, Code};
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};

const RUNBOOK: &str = include_str!("../../../docs/operate/runbook.md");

/// Explain an error code or a monitoring alert, and what to do about it.
#[derive(Debug, Args)]
pub(super) struct Explain {
    /// Error code or alert name, such as CR-NET-010 or CarecordNodeDown. Default: list all error codes.
    code: Option<String>,
}

// === impl Explain ===

impl Explain {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        match self.code {
            None => {
                let all: Vec<_> = codes::PAGES
                    .iter()
                    .map(|(code, page)| json!({"code": code, "title": codes::title(page)}))
                    .collect();
                output.result(&json!({"schema": "carecord.codes/v1", "codes": all}), || {
                    let row = |(code, page): &(&str, &str)| {
                        [(*code).to_owned(), codes::title(page).to_owned()]
                    };
                    table(["CODE", "MEANING"], codes::PAGES.iter().map(row))
                });
                Ok(())
            }
            Some(code) => {
                let page = codes::page(&code).or_else(|| alert(&code)).ok_or_else(|| {
                    Failure::new(
                        Code::UnknownCode,
                        format!("there is no error code or alert {code:?}"),
                    )
                    .hint("`carecord explain` lists all codes")
                })?;
                let value = json!({
                    "schema": "carecord.code/v1",
                    "code": code.to_uppercase(),
                    "title": codes::title(page),
                    "page": page,
                });
                output.result(&value, || page.trim_end().to_owned());
                Ok(())
            }
        }
    }
}

/// An alert's section of the runbook.
fn alert(name: &str) -> Option<&'static str> {
    let is_meant = |heading: &str| heading.eq_ignore_ascii_case(name);
    RUNBOOK.split("\n## ").skip(1).find(|section| section.lines().next().is_some_and(is_meant))
}
