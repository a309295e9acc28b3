//! Finds endorsers among those who are left, by evaluating the policies as validation does.
//!
//! A list of ways is cut at [`super::MAX_LAYOUTS`], and all that remain can need the same stopped peer. This search lists nothing.

use std::collections::BTreeSet;

use carecord_proto::common::MspPrincipal;

use super::{Policy, SignaturePolicy, choose};

/// Policies that must all hold, with signers counted by group.
#[derive(Debug)]
pub struct Search(Rule);

#[derive(Debug)]
enum Rule {
    /// A policy, with the group of each of its principals.
    Signature(Box<SignaturePolicy>, Vec<Option<String>>),
    AtLeast(usize, Vec<Rule>),
}

impl Search {
    /// `group` says who can sign for a principal.
    pub fn new(policies: &[Policy], group: &dyn Fn(&MspPrincipal) -> Option<String>) -> Self {
        Self(Rule::AtLeast(policies.len(), policies.iter().map(|it| Rule::of(it, group)).collect()))
    }

    /// The groups that the policies name.
    pub fn groups(&self) -> BTreeSet<&str> {
        self.0.groups()
    }

    /// The positions of few signers who are enough. `signers` has the group of each, best first.
    pub fn choose(&self, signers: &[&str]) -> Option<Vec<usize>> {
        choose(signers.len(), |some| {
            self.0.holds(&Vec::from_iter(some.iter().map(|at| signers[*at])))
        })
    }
}

impl Rule {
    fn of(policy: &Policy, group: &dyn Fn(&MspPrincipal) -> Option<String>) -> Self {
        match policy {
            Policy::Reject(_) => Self::AtLeast(1, Vec::new()),
            Policy::Signature(policy) => {
                let groups = policy.envelope().identities.iter().map(group).collect();
                Self::Signature(Box::new(policy.clone()), groups)
            }
            Policy::ImplicitMeta(policy) => {
                let parts = policy.parts().iter().map(|it| Self::of(it, group));
                Self::AtLeast(policy.threshold(), parts.collect())
            }
        }
    }

    fn groups(&self) -> BTreeSet<&str> {
        match self {
            Self::Signature(_, groups) => groups.iter().flatten().map(String::as_str).collect(),
            Self::AtLeast(_, parts) => parts.iter().flat_map(Self::groups).collect(),
        }
    }

    fn holds(&self, signers: &[&str]) -> bool {
        match self {
            Self::Signature(policy, groups) => policy.satisfied_by(signers.len(), &|who, which| {
                groups[which].as_deref() == Some(signers[who])
            }),
            Self::AtLeast(n, parts) => parts.iter().filter(|it| it.holds(signers)).count() >= *n,
        }
    }
}
