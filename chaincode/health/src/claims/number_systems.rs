//! Two billing systems of a hospital can give one member's claims the same number.
//!
//! The first identifier system to use a number keeps it. The claim of the second is numbered `NUMBER@2`.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{
        account::{Account, Address},
        api::{FilingAnnex, NumberSystems},
        opening, reused_numbers,
        submission::Submission,
    },
    error,
    ids::{Id, MspId},
};

/// Most identifier systems that share one number.
const SYSTEMS_MAX: usize = 16;

/// One number, and the blinded systems that have used it, oldest first.
struct Number {
    value: String,
    address: Address,
    systems: Vec<Id>,
}

/// Replaces the filing's number, and the number that it refers to, with those that the ledger has for their systems.
pub(super) fn qualify(
    context: &mut Context<'_>,
    submission: &mut Submission,
    account: &mut Account,
) -> Result<(), ContractError> {
    let annex: Option<FilingAnnex> = opening::optional(context, "annex")?;
    let NumberSystems { own, replaced } =
        annex.and_then(|it| it.number_systems).unwrap_or_default();
    let [own, replaced] = [own, replaced].map(|it| it.map(|it| account.blind(&["system", &it])));
    let Submission { filing, practitioner, new, .. } = &mut *submission;
    if let Some(name) = filing.replaces.first_mut().filter(|_| new.replaces.is_none()) {
        let number = Number::load(context, account, &practitioner.msp, name)?;
        let implied =
            own.clone().filter(|it| *name == filing.number || number.systems.contains(it));
        let qualified = number.in_system(account, replaced.or(implied))?;
        let plain = std::mem::replace(name, qualified);
        // A void without an identifier has the number of its claim.
        if own.is_none() && plain == filing.number {
            filing.number.clone_from(name);
            return Ok(());
        }
    }
    let number = Number::load(context, account, &practitioner.msp, &filing.number)?;
    if own.is_none() && number.is_shared() {
        return reused_numbers::take_targets_number(context, submission, account);
    }
    filing.number = number.in_system(account, own)?;
    Ok(())
}

/// The ledger's numbers for a provider's number in all systems.
pub(super) fn all(
    context: &mut Context<'_>,
    account: &Account,
    provider: &MspId,
    value: &str,
) -> Result<Vec<String>, ContractError> {
    let number = Number::load(context, account, provider, value)?;
    Ok((0..number.systems.len().max(1)).map(|position| number.at(position)).collect())
}

impl Number {
    fn load(
        context: &mut Context<'_>,
        account: &Account,
        provider: &MspId,
        value: &str,
    ) -> Result<Self, ContractError> {
        let address = account.address(Some(provider), &["systems", value]);
        let systems = account.get(context, &address)?.unwrap_or_default();
        Ok(Self { value: value.to_owned(), address, systems })
    }

    fn is_shared(&self) -> bool {
        self.systems.len() > 1
    }

    fn at(&self, position: usize) -> String {
        match position {
            0 => self.value.clone(),
            _ => format!("{}@{}", self.value, position + 1),
        }
    }

    fn in_system(
        mut self,
        account: &mut Account,
        system: Option<Id>,
    ) -> Result<String, ContractError> {
        let Some(system) = system else {
            if self.is_shared() {
                let reason =
                    "several billing systems have this number; give its system, or the ledger id";
                return Err(codes::VALUE.because(reason).at("/filing/replaces"));
            }
            return Ok(self.value);
        };
        if let Some(position) = self.systems.iter().position(|it| *it == system) {
            return Ok(self.at(position));
        }
        if self.systems.len() == SYSTEMS_MAX {
            return Err(
                error::LIMIT.because("too many billing systems have this number; use a new one")
            );
        }
        let qualified = self.at(self.systems.len());
        self.systems.push(system);
        account.put(self.address, &self.systems)?;
        Ok(qualified)
    }
}
