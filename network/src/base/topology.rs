//! The topology: which organisations, nodes, channels and people a network has, as one TOML file.
//!
//! Place in the flow: [`Topology::parse`] reads and checks the file and names each problem with its line;
//! [`crate::host::bringup`] makes the network from it. The demonstration, bench and test networks are built in.

mod check;
mod model;
pub mod place;
mod policy;
mod problem;
mod raw;
mod settings;

pub use model::{
    Batch, Chaincode, Channel, Node, Organisation, OrganisationRole, Raft, Topology, User,
};
pub use problem::Problem;
pub(crate) use settings::{CaSettings, DeclaredHome, Settings, is_loopback};

use std::path::Path;

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// The demonstration network: three orderers, two hospitals, an insurer, a research institute.
pub const DEMO: &str = include_str!("../../topologies/demo.toml");
/// The same with a home channel for each hospital. The insurer holds neither.
pub const DEMO_WITH_HOMES: &str = concat!(
    include_str!("../../topologies/demo.toml"),
    "\n[[channels.homes]]\nhospital = 'HospitalA'\nwitnesses = ['HospitalB', 'Research']\n",
    "\n[[channels.homes]]\nhospital = 'HospitalB'\nwitnesses = ['HospitalA', 'Research']\n",
);
/// The bench network: three orderers, two organisations, both must endorse.
pub const BENCH: &str = include_str!("../../topologies/bench.toml");
/// The network with the names, ports and paths of fabric-samples/test-network.
pub const TEST_NETWORK: &str = include_str!("../../topologies/test-network.toml");

/// Name that messages use for the built-in demonstration topology.
const DEMO_NAME: &str = "demo.toml (built in)";

// === impl Topology ===

impl Topology {
    /// Reads `text`; on failure all problems, in the order of their lines.
    pub fn parse(text: &str) -> Result<Self, Vec<Problem>> {
        let raw = raw::parse(text).map_err(|problem| vec![problem])?;
        check::check(raw, text).map(|(topology, _)| topology)
    }

    /// Like [`Self::load`], for the built-in test network.
    pub(crate) fn test_network() -> Outcome<(Self, String)> {
        let topology = Self::parse(TEST_NETWORK)
            .map_err(|problems| failure("test-network.toml (built in)", &problems))?;
        Ok((topology, TEST_NETWORK.to_owned()))
    }

    /// Reads the file at `path`, or the demonstration topology if there is none; also gives the text.
    pub fn load(path: Option<&Path>) -> Outcome<(Self, String)> {
        let (name, text) = match path {
            None => (DEMO_NAME.to_owned(), DEMO.to_owned()),
            Some(path) => {
                let text = crate::state::read_utf8(path).map_err(|error| {
                    Failure::new(Code::TopologyUnreadable, error.to_string().to_lowercase())
                        .at(path.display())
                        .hint("name an existing file, or give `--demo` for the demo network")
                })?;
                (path.display().to_string(), text)
            }
        };
        let topology = Self::parse(&text).map_err(|problems| failure(&name, &problems))?;
        Ok((topology, text))
    }
}

/// One failure out of all problems of a file: the first leads, the others follow below it.
fn failure(file: &str, problems: &[Problem]) -> Failure {
    let first = &problems[0];
    let mut cause = first.message.clone();
    for other in &problems[1..] {
        let code = other.code.text();
        cause.push_str(&format!("\n  also {code}: {file}:{}: {}", other.place, other.message));
    }
    let hint = first.hint.as_deref().unwrap_or_else(|| remedy(first.code));
    Failure::new(first.code, cause).at(format!("{file}:{}", first.place)).hint(hint)
}

/// What to do about a mistake that no rule has said more about.
fn remedy(code: Code) -> &'static str {
    match code {
        Code::TopologySyntax => {
            "correct this line; the topology.toml that `carecord network init` writes shows every section"
        }
        Code::TopologyDuplicate => "give one of the two another name or port",
        Code::TopologyReference => "correct the name, or add the section that describes it",
        Code::TopologyMissing => "add what is missing",
        Code::TopologyPolicy => {
            "write it like \"AND('HospitalAMSP.peer', 'HospitalBMSP.peer')\", or leave it out for a majority"
        }
        _ => "correct this line",
    }
}
