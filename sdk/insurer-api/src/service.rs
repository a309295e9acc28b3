//! What all requests share.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::rc::Rc;

use carecord_client::claims::PlanFile;
use carecord_client::error::{Failure, Outcome};
use carecord_client::insurer::Insurer;
use carecord_client::output::Output;
use carecord_health::ids::Id;
use carecord_proto::hash::sha256;
use tokio::sync::{Notify, Semaphore};

use crate::errors::invalid;
use crate::journal::Journal;
use crate::members::MemberList;

/// Most requests that are worked on at once. A further one is refused.
pub(crate) const REQUESTS_MAX: usize = 64;

pub(crate) struct Service {
    /// By the hash of their tokens. The time of a lookup then tells nothing about a token.
    pub clerks: BTreeMap<[u8; 32], Rc<Insurer>>,
    pub plans: Plans,
    pub journal: Journal,
    pub members: MemberList,
    /// Notified when a waiting card may match the member list now.
    pub members_changed: Notify,
    pub requests: Semaphore,
    pub output: Output,
}

/// A plan as callers know it. On the ledger it is one plan for each hospital.
pub(crate) struct Plan {
    pub name: String,
    pub file: PlanFile,
}

pub(crate) struct Plans(pub Vec<Plan>);

impl Service {
    pub(crate) fn new(
        clerks: BTreeMap<[u8; 32], Rc<Insurer>>,
        plans: Plans,
        journal: Journal,
        members: MemberList,
        output: Output,
    ) -> Self {
        let requests = Semaphore::new(REQUESTS_MAX);
        Self { clerks, plans, journal, members, members_changed: Notify::new(), requests, output }
    }
}

pub(crate) fn token_hash(token: &str) -> [u8; 32] {
    sha256(&[token.as_bytes()])
}

impl Plan {
    /// That of its first hospital.
    pub(crate) fn id(&self) -> &Id {
        &self.file.plans()[0].id
    }
}

impl Plans {
    pub(crate) fn read(paths: &[PathBuf]) -> Outcome<Self> {
        let mut plans = Vec::<Plan>::new();
        for path in paths {
            let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            let plan = Plan { name, file: PlanFile::read(path)? };
            if plans.iter().any(|other| other.name == plan.name || other.id() == plan.id()) {
                return Err(invalid("a plan, or a plan's name, is given twice").at(path.display()));
            }
            plans.push(plan);
        }
        Ok(Self(plans))
    }

    /// Clerks share the member list and the answers to repeated requests, so all must work for the plans' insurer.
    pub(crate) fn check_insurer(&self, msp: &str) -> Outcome<()> {
        match self.0.iter().find(|plan| plan.file.plans()[0].insurer.as_str() != msp) {
            Some(plan) => Err(invalid(format!("the plan {} is not one of {msp}", plan.name))
                .hint("give only clerks of the plans' insurer")),
            None => Ok(()),
        }
    }

    pub(crate) fn named(&self, name: &str) -> Outcome<&Plan> {
        let is_meant = |plan: &&Plan| plan.name == name || (name.is_empty() && self.0.len() == 1);
        self.0.iter().find(is_meant).ok_or_else(|| {
            let names = Vec::from_iter(self.0.iter().map(|plan| plan.name.as_str()));
            invalid("a period names no plan of this service")
                .hint(format!("use one of: {}", names.join(", ")))
        })
    }

    /// The plan that has this id at one of its hospitals.
    pub(crate) fn with_id(&self, id: &Id) -> Outcome<&Plan> {
        let has_id = |plan: &&Plan| plan.file.plans().iter().any(|part| part.id == *id);
        self.0.iter().find(has_id).ok_or_else(|| {
            Failure::new(
                carecord_client::codes::Code::Unknown,
                "it belongs to a plan that this service does not have",
            )
            .hint("give the plan's file with --plan")
        })
    }
}
