//! The parts of `network/` and the modules of the health contracts import in one direction.
//!
//! The order is read from the tables that explain it, so the documents cannot fall behind the code. In both, a row's first cell names
//! its modules, and a module may import from its own row and the rows above it.

use std::collections::BTreeMap;

use crate::{HEALTH_SOURCES, borrowed, circles, crate_code, root};

/// A crate, and the heading of the section whose table gives its order.
struct Layered {
    sources: &'static str,
    document: &'static str,
    heading: &'static str,
}

const NETWORK: Layered = Layered {
    sources: "network/src/",
    document: "ARCHITECTURE.md",
    heading: "## The parts of `network/`",
};
const CONTRACTS: Layered = Layered {
    sources: HEALTH_SOURCES,
    document: "chaincode/health/README.md",
    heading: "## Layers",
};

impl Layered {
    /// The row of each module.
    fn rows(&self) -> BTreeMap<String, usize> {
        let text = std::fs::read_to_string(root().join(self.document)).expect(self.document);
        let (_, section) = text.split_once(self.heading).expect(self.heading);
        let table = section.lines().skip_while(|line| !line.starts_with('|'));
        let mut rows = BTreeMap::new();
        for (row, line) in table.take_while(|line| line.starts_with('|')).enumerate() {
            let first_cell = line.split('|').nth(1).unwrap_or_default();
            for module in first_cell.split('`').skip(1).step_by(2) {
                rows.insert(module.to_owned(), row);
            }
        }
        rows
    }

    /// What breaks the order, after `planted` lines were added to their files.
    fn violations(&self, planted: &[(&str, &str)]) -> Vec<String> {
        let mut files = crate_code(self.sources);
        files.retain(|(name, _)| name != "main.rs");
        for (file, line) in planted {
            let (_, code) = files.iter_mut().find(|(name, _)| name == file).expect(file);
            code.push_str(line);
        }
        let files = borrowed(&files);
        let imports = circles::imports(&files, 1);
        let rows = self.rows();

        let mut wrong = Vec::new();
        for listed in rows.keys() {
            if !imports.contains_key(&vec![listed.as_str()]) {
                wrong.push(format!("{listed} does not exist"));
            }
        }
        for (module, imported) in &imports {
            // The crate's root has no name, and belongs to no row.
            let Some(module) = module.first() else { continue };
            let Some(own_row) = rows.get(*module) else {
                wrong.push(format!("{module} is not in the table of {}", self.document));
                continue;
            };
            for other in imported.iter().flatten() {
                if rows.get(*other).is_some_and(|row| row > own_row) {
                    wrong.push(format!("{module} imports {other}"));
                }
            }
        }
        wrong
    }
}

#[test]
fn the_parts_of_network_import_in_one_direction() {
    assert_eq!(NETWORK.violations(&[]), [""; 0]);
}

#[test]
fn the_modules_of_the_contracts_import_in_one_direction() {
    assert_eq!(CONTRACTS.violations(&[]), [""; 0]);
}

#[test]
fn a_planted_import_is_found_also_through_a_released_path() {
    let planted = [
        ("host/backup.rs", "use crate::consortium::homes::Main;"),
        ("base/hsm.rs", "use crate::bringup::start;"),
    ];
    assert_eq!(NETWORK.violations(&planted), ["base imports host", "host imports consortium"]);
    let planted = [("consent/decision.rs", "use crate::claims::Claim;")];
    assert_eq!(CONTRACTS.violations(&planted), ["consent imports claims"]);
}
