//! Finds a project's chaincode, and packages it as `chaincode deploy --source` would.

use std::path::Path;

use super::files::{File, Kind};
use super::{Report, shown, topics};
use crate::admin::chaincodes::Source;

/// Checks the directory of `file`, if that file shows it to be chaincode.
pub(super) fn check(root: &Path, path: &Path, file: &File, report: &mut Report) {
    let (Some(directory), is_go) = (path.parent(), is_go_main(file)) else { return };
    let location = shown(directory);
    if !(is_go || is_manifest(file)) || !report.chaincodes.insert(location.clone()) {
        return;
    }
    let is_module = |directory: &Path| root.join(directory).join("go.mod").exists();
    if is_go && !is_module(directory) {
        let is_inside = directory.ancestors().any(is_module);
        report.add(if is_inside { topics::GO_SUBDIRECTORY } else { topics::GO_MODULE }, location);
    } else if let Err(failure) =
        Source::scan(&root.join(directory)).and_then(|it| it.package("check"))
    {
        report.add(topics::PACKAGE, format!("{location}: {}", failure.cause()));
    }
}

fn is_go_main(file: &File) -> bool {
    let libraries = ["fabric-chaincode-go", "fabric-contract-api-go", "core/chaincode/shim"];
    file.kind == Kind::Code && file.has("funcmain()") && libraries.iter().any(|it| file.has(it))
}

/// Applications often list the chaincode libraries too, beside a client SDK.
fn is_manifest(file: &File) -> bool {
    let has_any = |texts: &[&str]| texts.iter().any(|text| file.has(text));
    file.kind == Kind::Manifest
        && has_any(&["fabric-shim:", "fabric-contract-api:", "fabric-chaincode-shim"])
        && (file.has("fabric-chaincode-node")
            || !has_any(&["fabric-network:", "fabric-client:", "fabric-gateway"]))
}
