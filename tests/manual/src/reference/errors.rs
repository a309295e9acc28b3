//! The index of error codes, from the pages under `docs/errors`.

use std::collections::BTreeMap;

use carecord::codes::{self, Code};

use super::{sentence, table};
use crate::Repository;

const INTRODUCTION: &str = "# Error codes

Every error has a stable code. `carecord explain CODE` prints the code's page, which says what happened and what to do.
Scripts should test the code or the exit status. The wording of messages can change between releases.

With `-o json`, a command writes its error to standard error as one JSON object of the schema `carecord.error/v1`.

| Field | Content |
|---|---|
| `code` | The error code. |
| `specific_code` | With CR-CLI-002, one of the `CR-NF` codes, which says what was not found. Otherwise null. |
| `exit` | The exit status. |
| `cause` | What went wrong. |
| `place` | The file, address or node concerned, or null. |
| `hint` | What to do next, or null. |
| `tx_id` | The transaction concerned, or null. |
| `effect` | Whether the command changed anything: `none`, `partial` or `unknown`. |

## Exit statuses

| Status | Meaning |
|---|---|
| 0 | Success. |
| 1 | A failure that has no status of its own. |
| 2 | The command line or an input file is wrong. |
| 3 | Something was not found. |
| 4 | Access was denied. |
| 5 | A conflict with a concurrent change, where trying again may work. Or an unmet precondition, such as an id in use (`CR-CC-040`), the wrong state (`CR-CC-050`) or a waiting period (`CR-CC-055`). |
| 6 | A node could not be reached. |
| 7 | A timeout. The operation may still complete. |

The tables below give the usual exit status of the codes that the program defines itself. For the codes of contracts,
vaults and portals, the status follows from the kind of refusal.
";

/// The middle part of a code, and the title of its section. An area that is not listed gets its abbreviation as title.
const AREAS: [(&str, &str); 24] = [
    ("AUD", "Audit proofs"),
    ("CA", "Certificate authorities"),
    ("CC", "Contracts"),
    ("CFG", "Channel configuration"),
    ("CIR", "Circles"),
    ("CLI", "Command line"),
    ("CRT", "Certificates"),
    ("DLV", "Block delivery"),
    ("EHR", "EHR synchronisation"),
    ("FHR", "FHIR API"),
    ("GW", "Gateway and transactions"),
    ("JOI", "Multi-host networks"),
    ("LC", "Chaincode lifecycle"),
    ("LED", "Ledger"),
    ("NET", "Networks and nodes"),
    ("NF", "Not found"),
    ("ORD", "Ordering service"),
    ("PAS", "Health credentials"),
    ("POR", "Portal"),
    ("PVT", "Private data"),
    ("QST", "Federated queries"),
    ("SCN", "Leak scans"),
    ("SNP", "Snapshots and backups"),
    ("VLT", "Vault"),
];

pub(super) fn page(repository: &Repository) -> String {
    let mut areas: BTreeMap<&str, Vec<[String; 3]>> = BTreeMap::new();
    for page in repository.pages() {
        let name = page.path.strip_prefix("docs/errors/").and_then(|it| it.strip_suffix(".md"));
        let Some((code, heading)) = name.zip(page.blocks.first()) else { continue };
        let exit = Code::find(code).map(|code| (code.exit() as u8).to_string()).unwrap_or_default();
        let link = format!("[{code}](../errors/{code}.md)");
        let area = code.split('-').nth(1).unwrap_or_default();
        areas.entry(area).or_default().push([link, sentence(codes::title(&heading.text)), exit]);
    }
    let mut page = format!("{INTRODUCTION}\n");
    for (area, rows) in areas {
        let title = AREAS.iter().find(|(name, _)| *name == area).map_or(area, |(_, title)| *title);
        page += &format!("## {title}\n\n{}", table(["Code", "Meaning", "Exit status"], rows));
    }
    page
}
