//! Group `fabric`: projects and networks that were built for Hyperledger Fabric.

mod rich_queries;
mod source_chaincode;

use crate::Check;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "rich-queries",
        group: "fabric",
        goal: "20,000 random queries give the same rows, in the same order, as CouchDB",
        work: |context| Box::pin(rich_queries::run(context)),
    },
    Check {
        name: "rich-queries-speed",
        group: "fabric",
        goal: "An indexed page of 50 from 1,000,000 documents costs at most 2 times that from 10,000, and is at least 5 times as fast as CouchDB; writes with one index keep 85 %",
        work: |context| Box::pin(rich_queries::speed::run(context)),
    },
    Check {
        name: "test-network",
        group: "fabric",
        goal: "Applications on fabric-gateway and fabric-network find the names, ports and files of Fabric's test network, also after a root rotation",
        work: |context| Box::pin(super::operations::deployment::with_node(context, "test-network")),
    },
    Check {
        name: "source-chaincode",
        group: "fabric",
        goal: "Node source packages on fabric-shim 2.5 and 1.4, and a Rust service, survive a kill of the process and of the peer",
        work: |context| Box::pin(source_chaincode::run(context)),
    },
];
