//! What a report can say.

use serde::Serialize;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Level {
    /// If the project uses the file, it will not work as it is.
    Change,
    /// Whether it works depends on the set-up.
    Note,
}

#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Topic {
    pub(crate) id: &'static str,
    pub(crate) level: Level,
    pub(crate) cause: &'static str,
    pub(crate) hint: &'static str,
}

const fn change(id: &'static str, cause: &'static str, hint: &'static str) -> Topic {
    Topic { id, level: Level::Change, cause, hint }
}

const fn note(id: &'static str, cause: &'static str, hint: &'static str) -> Topic {
    Topic { id, level: Level::Note, cause, hint }
}

pub(super) const PLAINTEXT: Topic = change(
    "plaintext",
    "Connections are made without TLS, and Carecord's peers, orderers and CAs accept only TLS.",
    "Use grpcs:// and https:// with the TLS root. `carecord network profile ORGANISATION` prints a connection profile.",
);
pub(super) const GO_MODULE: Topic = change(
    "go-module",
    "Go chaincode has no go.mod, which `chaincode deploy --source` needs.",
    "Run `go mod init NAME` and `go mod tidy` in its directory.",
);
pub(super) const GO_SUBDIRECTORY: Topic = change(
    "go-subdirectory",
    "Go chaincode is below its module's root, and `--source` builds only the root package.",
    "Give it its own go.mod, or package it with `peer lifecycle chaincode package`.",
);
pub(super) const GO_SHIM: Topic = change(
    "go-shim",
    "Go chaincode imports the shim of Fabric 1.x, which Fabric 2.0 moved to another module.",
    "Import github.com/hyperledger/fabric-chaincode-go/shim and github.com/hyperledger/fabric-protos-go/peer.",
);
pub(super) const PACKAGE: Topic = change(
    "package",
    "Chaincode cannot be packaged.",
    "`carecord chaincode package --source DIR` names the file to fix.",
);
pub(super) const OLD_SDK: Topic = change(
    "old-sdk",
    "The Node.js SDK 1.x needs the discontinued native module grpc, and has not been tested with Carecord.",
    "Move to fabric-network 2.2 or @hyperledger/fabric-gateway.",
);
pub(super) const COMPOSER: Topic = change(
    "composer",
    "Hyperledger Composer needs Fabric 1.x.",
    "Rewrite the business network as chaincode.",
);
pub(super) const LEGACY_LIFECYCLE: Topic = change(
    "legacy-lifecycle",
    "Chaincode is installed or instantiated through the lifecycle of Fabric 1.x.",
    "Use `carecord chaincode deploy`. Add --init-required if instantiation called Init.",
);
pub(super) const SYSTEM_CHANNEL: Topic = change(
    "system-channel",
    "A channel is created through a system channel, which Carecord does not have.",
    "List the channel in a topology file, or use `carecord channel create` or `osnadmin channel join`.",
);
pub(super) const EVENT_HUB: Topic = change(
    "event-hub",
    "The event hub of early Fabric releases does not exist.",
    "Use the SDK's block, commit or chaincode event listeners.",
);
pub(super) const CONSENSUS: Topic = change(
    "consensus",
    "A channel profile uses Solo, Kafka or BFT ordering, and Carecord has only Raft.",
    "If you use this profile, change it to etcdraft, or describe the channel in a topology file.",
);
pub(super) const COUCHDB: Topic = change(
    "couchdb-api",
    "Code addresses CouchDB directly, and Carecord's peers have no CouchDB.",
    "Read the world state through rich queries in chaincode. A database of the application's own is not affected.",
);
pub(super) const UNSUPPORTED: Topic = change(
    "unsupported",
    "Idemix, LDAP, or a custom endorsement or validation plugin is used. Carecord has none of them.",
    "Use X.509 identities that are registered at the CA, and endorsement policies.",
);
pub(super) const SYSTEM_CHAINCODE: Topic = change(
    "system-chaincode",
    "Chaincode calls system chaincode, which Carecord refuses.",
    "Make this query from the application.",
);
pub(super) const DEV_MODE: Topic = change(
    "dev-mode",
    "A peer is started in Fabric's chaincode development mode.",
    "Use `carecord chaincode dev`.",
);
pub(super) const REGISTRAR: Topic = change(
    "registrar",
    "A CA's registrar is not admin:adminpw.",
    "Set `registrar` and `registrar_secret` in the organisation's `ca` section of a topology file.",
);
pub(super) const ORGANISATIONS: Topic = change(
    "organisations",
    "The project has organisations that the test network lacks.",
    "Add them to a copy of test-network.toml, and start it with `carecord network up --topology`.",
);
pub(super) const CREDENTIALS: Topic = change(
    "credentials",
    "Wallets or connection profiles hold certificates of an existing network, which a new one does not trust.",
    "Enrol into empty wallets and use the new profiles, or keep the identities with `carecord network import`.",
);
pub(super) const CLIENT_IDS: Topic = change(
    "client-ids",
    "A client id is written out with its issuer, and a new network's CAs have other subjects.",
    "Use the id that chaincode gets from the caller's certificate, or keep the CAs with `carecord network import`.",
);
pub(super) const SAMPLES: Topic = note(
    "samples",
    "Optional files from fabric-samples describe a third organisation, or ordering other than Raft.",
    "Ignore them unless you use them. `carecord org new` creates an organisation. Carecord has only Raft.",
);
pub(super) const HOST_NAMES: Topic = note(
    "host-names",
    "Nodes are addressed by names or addresses other than localhost. Docker's host names do not resolve here.",
    "On the test network, use localhost.",
);
pub(super) const DOCKER: Topic = note(
    "docker",
    "Scripts start containers or run commands in them, and Carecord's nodes are ordinary processes.",
    "Start the nodes with `carecord network up`, and run Fabric's tools on the host.",
);
pub(super) const OLD_CA_CLIENT: Topic = note(
    "old-ca-client",
    "The tokens of fabric-ca-client 1.x do not cover a request's method and URL.",
    "Test networks and imported networks accept them. Other CAs need limits.old_tokens = true.",
);
pub(super) const OLD_SHIM: Topic = note(
    "old-shim",
    "fabric-shim 1.x has native modules.",
    "The peer's host needs python3, make and a C++ compiler.",
);
pub(super) const UNTESTED: Topic = note(
    "untested",
    "This Go, Java or Python library has not been tested with Carecord.",
    "Try it on the test network before you switch.",
);
pub(super) const INIT: Topic = note(
    "init",
    "Chaincode may be deployed with an init call.",
    "Deploy it with --init-required, and then run `carecord chaincode invoke --init`.",
);
pub(super) const BOOKMARKS: Topic = note(
    "bookmarks",
    "Chaincode pages through a key range, whose last bookmark differs between CouchDB and LevelDB.",
    "The test network follows CouchDB. For LevelDB, remove couchdb_bookmarks from each peer's node.toml.",
);
pub(super) const UNREAD: Topic = note(
    "unread",
    "These files were not checked.",
    "Review them yourself if they hold code or connection settings.",
);
