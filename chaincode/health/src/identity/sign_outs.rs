//! A portal records its sign-outs in the blocks, so that a restored portal can repeat them (decision 57).

use carecord_chaincode::{Context, Contract, ContractError, Function, codes};

use super::ADMIN;
use crate::{error::ORG, ids::Commitment, person};

/// Most digests in one call of `RecordSignOuts`.
pub const SIGN_OUTS_MAX: usize = 100;

pub(super) fn declare(contract: Contract) -> Contract {
    contract.function(
        Function::submit(
            "RecordSignOuts",
            "records up to 100 sign-outs at the caller's portal in a block, as digests that only that portal can match",
            &["digests"],
            record,
        )
        .roles(ADMIN)
        .errors(&[ORG, codes::VALUE]),
    )
}

/// Writes no state: the portal reads the arguments from the blocks.
fn record(context: &mut Context<'_>, digests: Vec<Commitment>) -> Result<(), ContractError> {
    person::admin_org(context)?;
    if digests.len() > SIGN_OUTS_MAX {
        let reason = format!("a call has at most {SIGN_OUTS_MAX} digests");
        return Err(codes::VALUE.because(reason).at("/digests"));
    }
    Ok(())
}
