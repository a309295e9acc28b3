//! The lines that point to a topic. Patterns are in the form of [`File::lines`].

use std::path::Path;

use super::files::File;
use super::files::Kind::{self, Code, Configuration, Manifest, Readme, Script, Wallet};
use super::topics::{self, Topic};
use crate::base::topology::is_loopback;

use Pattern::{Any, Test, VersionOne};

enum Pattern {
    /// The line contains one of these.
    Any(&'static [&'static str]),
    /// The line asks for release 1.x of one of these npm packages.
    VersionOne(&'static [&'static str]),
    Test(fn(&str, &File) -> bool),
}

const TEXT: &[Kind] = &[Code, Script, Configuration];
/// Some projects have their set-up commands only in a README.
const SET_UP: &[Kind] = &[Code, Script, Configuration, Readme];

const RULES: &[(Topic, &[Kind], Pattern)] = &[
    (topics::PLAINTEXT, TEXT, Test(is_plaintext)),
    (topics::GO_SHIM, &[Code], Any(&["hyperledger/fabric/core/chaincode/shim"])),
    (topics::OLD_SDK, &[Manifest], VersionOne(&["fabric-network:", "fabric-client:"])),
    (topics::OLD_CA_CLIENT, &[Manifest], VersionOne(&["fabric-ca-client:"])),
    (topics::OLD_SHIM, &[Manifest], VersionOne(&["fabric-shim:"])),
    (topics::COMPOSER, &[Manifest], Any(&["composer-client:", "composer-admin:", "composer-cli:"])),
    (
        topics::UNTESTED,
        &[Manifest],
        Any(&[
            "org.hyperledger.fabric",
            "fabric-sdk-go",
            "fabric-sdk-py",
            "github.com/hyperledger/fabric-gateway",
        ]),
    ),
    (
        topics::LEGACY_LIFECYCLE,
        SET_UP,
        Any(&[
            "peerchaincodeinstall",
            "peerchaincodeinstantiate",
            "peerchaincodeupgrade",
            "sendinstantiateproposal(",
            "sendinstantiationproposal(",
            ".instantiatecc(",
            ".instantiatechaincode(",
        ]),
    ),
    (
        topics::SYSTEM_CHANNEL,
        SET_UP,
        Any(&[
            "peerchannelcreate",
            "client.createchannel(",
            ".savechannel(",
            "newchannelconfiguration(",
        ]),
    ),
    (topics::UNTESTED, &[Code], Any(&["importorg.hyperledger.fabric.sdk.hfclient"])),
    (
        topics::EVENT_HUB,
        TEXT,
        Any(&[".eventhub.grpc", "eventurl:grpc", ".neweventhub(", ".geteventhub"]),
    ),
    (
        topics::CONSENSUS,
        &[Configuration],
        Any(&["orderertype:solo", "orderertype:kafka", "orderertype:bft"]),
    ),
    (topics::COUCHDB, &[Code], Any(&[":5984", "require(nano)", "fromnano;", "node-couchdb"])),
    (
        topics::UNSUPPORTED,
        TEXT,
        Any(&[
            "msptype:idemix",
            "enrollment.typeidemix",
            "idemixenroll(",
            "ldap_enabled=true",
            "--ldap.enabled",
            "--validation-plugin",
            "--endorsement-plugin",
        ]),
    ),
    (
        topics::SYSTEM_CHAINCODE,
        &[Code],
        Any(&[
            "invokechaincode(qscc",
            "invokechaincode(cscc",
            "invokechaincode(lscc",
            "invokechaincode(_lifecycle",
        ]),
    ),
    (topics::DEV_MODE, TEXT, Any(&["--peer-chaincodedev"])),
    (topics::REGISTRAR, TEXT, Test(has_own_registrar)),
    (topics::ORGANISATIONS, &[Configuration], Test(has_own_organisation)),
    (topics::CREDENTIALS, &[Configuration, Wallet], Test(has_certificate)),
    (topics::CLIENT_IDS, TEXT, Test(has_client_id)),
    (topics::HOST_NAMES, TEXT, Test(has_remote_host)),
    (topics::DOCKER, &[Script], Any(&["dockerexec", "docker-compose", "dockercompose"])),
    (topics::INIT, &[Script], Any(&["--isinit", "-cciinit"])),
    (
        topics::BOOKMARKS,
        &[Code],
        Any(&[".getstatebyrangewithpagination(", ".getstatebypartialcompositekeywithpagination("]),
    ),
];

/// The topics of a file, each with the number of its first line.
pub(super) fn matches(file: &File) -> impl Iterator<Item = (Topic, usize)> {
    let rules = RULES.iter().filter(|(_, kinds, _)| kinds.contains(&file.kind));
    rules.filter_map(|(topic, _, pattern)| {
        Some((*topic, file.lines.iter().position(|line| pattern.matches(line, file))? + 1))
    })
}

/// Whether a finding is about an option that comes with every copy of fabric-samples.
pub(super) fn is_sample(topic: Topic, path: &Path, file: &File) -> bool {
    if topic.id == topics::CONSENSUS.id {
        return path.ends_with("bft-config/configtx.yaml")
            || (path.ends_with("config/configtx.yaml") && file.has("sampleinsecuresolo:"));
    }
    topic.id == topics::ORGANISATIONS.id
        && path.ends_with("addOrg3/configtx.yaml")
        && file.has("id:org3msp")
}

impl Pattern {
    fn matches(&self, line: &str, file: &File) -> bool {
        match self {
            Any(texts) => texts.iter().any(|text| line.contains(text)),
            VersionOne(packages) => packages
                .iter()
                .filter_map(|package| line.split_once(package))
                .any(|(_, range)| range.trim_start_matches(['~', '^', '=', 'v']).starts_with("1.")),
            Test(test) => test(line, file),
        }
    }
}

/// The host and port of each URL in a line.
fn addresses<'a>(line: &'a str, scheme: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
    line.split(scheme).skip(1).filter_map(|rest| {
        let (host, port) = rest.split(['/', ',']).next()?.rsplit('@').next()?.split_once(':')?;
        Some((host, port.split(|it: char| !it.is_ascii_digit()).next()?))
    })
}

fn is_plaintext(line: &str, file: &File) -> bool {
    let signs = Any(&[
        "grpc://",
        "credentials.createinsecure(",
        ".useplaintext(",
        "grpc.withinsecure(",
        "insecure.newcredentials(",
    ]);
    // By convention a CA has a port such as 7054 or 8054.
    let is_ca = |(host, port): (&str, &str)| port.ends_with("054") || host.starts_with("ca.");
    let is_operations = Any(&["/healthz", "/metrics"]);
    // Scripts also compare the variable with this value.
    let is_switched_off =
        line.contains("core_peer_tls_enabled=false") && !line.contains("$core_peer_tls_enabled");
    is_switched_off
        || signs.matches(line, file)
        || (addresses(line, "http://").any(is_ca) && !is_operations.matches(line, file))
}

fn has_remote_host(line: &str, _: &File) -> bool {
    let mut all = addresses(line, "grpcs://").chain(addresses(line, "grpc://"));
    all.any(|(host, _)| !is_loopback(host) && !host.contains(['$', '+', '{', '%']))
}

fn has_own_registrar(line: &str, _: &File) -> bool {
    line.split_once("fabric-ca-serverstart")
        .or_else(|| line.split_once("fabric-ca-serverinit"))
        .is_some_and(|(_, options)| options.contains("-b") && !options.contains("-badmin:adminpw"))
}

/// An MSP id in a `configtx.yaml`.
fn has_own_organisation(line: &str, file: &File) -> bool {
    let id = line.strip_prefix("id:").and_then(|rest| rest.split('#').next());
    id.is_some_and(|id| !["", "orderermsp", "org1msp", "org2msp", "sampleorg"].contains(&id))
        && file.has("mspdir:")
}

fn has_certificate(line: &str, file: &File) -> bool {
    line.contains("-----begincertificate-----") && file.has("mspid:")
}

/// `x509::SUBJECT::ISSUER`, or the start of its Base64 form, which the Go shim returns.
fn has_client_id(line: &str, _: &File) -> bool {
    let names = line.split_once("x509::").and_then(|(_, rest)| rest.split_once("::"));
    names.is_some_and(|(_, issuer)| issuer.contains("cn=")) || line.contains("eduwoto6q049")
}
