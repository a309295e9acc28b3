//! A portal records its sign-outs in the blocks, so that a restored portal can repeat them (decision 57).

use carecord_chaincode::{Context, ContractError, codes};

use crate::{ids::Commitment, person};

/// Most digests in one call of `RecordSignOuts`.
pub const SIGN_OUTS_MAX: usize = 100;

/// Writes no state: the portal reads the arguments from the blocks.
pub(crate) fn record(
    context: &mut Context<'_>,
    digests: Vec<Commitment>,
) -> Result<(), ContractError> {
    person::admin_org(context)?;
    if digests.len() > SIGN_OUTS_MAX {
        let reason = format!("a call has at most {SIGN_OUTS_MAX} digests");
        return Err(codes::VALUE.because(reason).at("/digests"));
    }
    Ok(())
}
