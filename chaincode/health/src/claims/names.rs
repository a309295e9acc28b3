//! The names by which a provider refers to a member's claims.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, codes};
use serde::{Deserialize, Serialize};

use crate::{
    claims::{
        account::{Account, Address},
        api::Filing,
    },
    ids::{Id, MspId},
};

#[derive(Clone, Copy)]
pub(super) enum NameKind {
    /// A present or earlier claim number. It identifies the claim.
    Number,
    /// Another name, such as a resource id. It only resolves references.
    Alias,
    /// A name that a void or replacement referred to before a claim had it.
    Expected,
}

/// What a name stands for.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) enum Named {
    Claim(Id),
    /// An alias of several claims.
    Ambiguous,
    /// A void without a claim. It has the content's hash once the claim has arrived.
    Void(Option<Id>),
}

/// One provider's names.
#[derive(Clone, Copy)]
pub(super) struct Names<'a> {
    pub provider: &'a MspId,
}

impl Names<'_> {
    pub(super) fn get(
        self,
        context: &mut Context<'_>,
        account: &Account,
        kind: NameKind,
        name: &str,
    ) -> Result<Option<Named>, ContractError> {
        account.get(context, &self.address(account, kind, name))
    }

    pub(super) fn set(
        self,
        account: &mut Account,
        kind: NameKind,
        name: &str,
        named: &Named,
    ) -> Result<(), ContractError> {
        account.put(self.address(account, kind, name), named)
    }

    /// The claim that these names refer to. A number counts before an alias.
    pub(super) fn resolve(
        self,
        context: &mut Context<'_>,
        account: &Account,
        names: &[String],
    ) -> Result<Option<Id>, ContractError> {
        for kind in [NameKind::Number, NameKind::Alias, NameKind::Expected] {
            let (mut claims, mut is_ambiguous) = (BTreeSet::new(), false);
            for name in names {
                match self.get(context, account, kind, name)? {
                    Some(Named::Claim(id)) => claims.extend([id]),
                    named => is_ambiguous |= named == Some(Named::Ambiguous),
                }
            }
            if claims.len() == 1 {
                return Ok(claims.pop_first());
            }
            if is_ambiguous || !claims.is_empty() {
                return Err(codes::VALUE
                    .because("the reference matches several claims; give the ledger id of one")
                    .at("/filing/replaces"));
            }
        }
        Ok(None)
    }

    /// Notes what has become of the claim that a filing replaces, for when that claim arrives.
    pub(super) fn expect(
        self,
        account: &mut Account,
        filing: &Filing,
        named: &Named,
    ) -> Result<(), ContractError> {
        let mut others = filing
            .replaces
            .iter()
            .filter(|it| **it != filing.number && !filing.aliases.contains(it));
        others.try_for_each(|name| self.set(account, NameKind::Expected, name, named))
    }

    /// Removes and returns the void or replacement that has been waiting for this filing.
    pub(super) fn take_expected(
        self,
        context: &mut Context<'_>,
        account: &mut Account,
        filing: &Filing,
    ) -> Result<Option<Named>, ContractError> {
        let mut first = None;
        for name in std::iter::once(&filing.number).chain(&filing.aliases) {
            if let Some(named) = self.get(context, account, NameKind::Expected, name)? {
                account.delete(self.address(account, NameKind::Expected, name));
                first.get_or_insert(named);
            }
        }
        Ok(first)
    }

    /// Makes a filing's number and aliases stand for a claim.
    pub(super) fn register(
        self,
        context: &mut Context<'_>,
        account: &mut Account,
        filing: &Filing,
        claim: &Id,
    ) -> Result<(), ContractError> {
        let named = Named::Claim(claim.clone());
        self.set(account, NameKind::Number, &filing.number, &named)?;
        for alias in &filing.aliases {
            match self.get(context, account, NameKind::Alias, alias)? {
                None => self.set(account, NameKind::Alias, alias, &named)?,
                Some(Named::Claim(other)) if other != *claim => {
                    self.set(account, NameKind::Alias, alias, &Named::Ambiguous)?
                }
                Some(_) => {}
            }
        }
        Ok(())
    }

    fn address(self, account: &Account, kind: NameKind, name: &str) -> Address {
        let kind = match kind {
            NameKind::Number => "number",
            NameKind::Alias => "alias",
            NameKind::Expected => "expected",
        };
        account.address(Some(self.provider), &[kind, name])
    }
}
