//! A register of assets, each owned by one organisation. Replace it with your own contract.

use carecord_chaincode::{
    Class, Context, Contract, ContractError, Contracts, ErrorCode, Function, codes, json_object,
    serde_json,
};

/// The most entries that `List` and `History` return.
const RESULTS_MAX: usize = 1_000;

const EXISTS: &ErrorCode = &ErrorCode::new("ASSET-001", Class::AlreadyExists, "choose another id");
const UNKNOWN: &ErrorCode = &ErrorCode::new("ASSET-002", Class::NotFound, "check the id");
const NOT_OWNER: &ErrorCode =
    &ErrorCode::new("ASSET-003", Class::PermissionDenied, "call as a user of the owner");

json_object! {
    /// Something that an organisation owns.
    pub struct Asset {
        /// Its unique id.
        pub id: String,
        /// What it is.
        pub description: String,
        /// The MSP id of its owner.
        pub owner: String,
    }
}

/// Declares the functions. Dispatch, argument checks and the published metadata follow from this.
pub fn chaincode() -> Contracts {
    let create = Function::submit("Create", "registers an asset", &["id", "description"], create);
    let transfer = Function::submit("Transfer", "changes the owner", &["id", "owner"], transfer);
    let assets = Contract::new("assets", "records who owns what")
        .function(create.errors(&[EXISTS]))
        .function(transfer.errors(&[UNKNOWN, NOT_OWNER]).events(&["Transferred"]))
        .function(Function::evaluate("Read", "returns an asset", &["id"], read).errors(&[UNKNOWN]))
        .function(Function::evaluate("List", "returns the first 1,000 assets", &[], list))
        .function(Function::evaluate(
            "History",
            "returns the last 1,000 versions",
            &["id"],
            history,
        ));
    Contracts::new("assets", env!("CARGO_PKG_VERSION"), vec![assets]).default_contract("assets")
}

fn create(context: &mut Context<'_>, id: String, description: String) -> Result<(), ContractError> {
    if context.bytes(&id)?.is_some() {
        return Err(EXISTS.because("an asset with this id exists"));
    }
    let asset = Asset { id, description, owner: context.caller()?.msp_id.clone() };
    context.put(&asset.id, &asset)
}

fn read(context: &mut Context<'_>, id: String) -> Result<Asset, ContractError> {
    context.get(&id)?.ok_or_else(|| UNKNOWN.because("there is no such asset"))
}

fn transfer(context: &mut Context<'_>, id: String, owner: String) -> Result<(), ContractError> {
    let mut asset = read(context, id)?;
    if asset.owner != context.caller()?.msp_id {
        return Err(NOT_OWNER.because("another organisation owns the asset"));
    }
    asset.owner = owner;
    context.put(&asset.id, &asset)?;
    context.event("Transferred", &asset)
}

fn list(context: &mut Context<'_>) -> Result<Vec<Asset>, ContractError> {
    let rows = context.range("", "", RESULTS_MAX)?;
    rows.iter().map(|row| decode(&row.value)).collect()
}

fn history(context: &mut Context<'_>, id: String) -> Result<Vec<Asset>, ContractError> {
    let changes = context.stub().history(&id, RESULTS_MAX)?;
    changes.iter().filter(|change| !change.is_delete).map(|change| decode(&change.value)).collect()
}

fn decode(stored: &[u8]) -> Result<Asset, ContractError> {
    serde_json::from_slice(stored).map_err(|_| codes::FAILED.because("a stored asset is malformed"))
}

#[cfg(test)]
mod tests {
    use carecord_chaincode::test_util::{MemoryLedger, TestIdentity, Verdict};

    #[test]
    fn only_the_owner_transfers_an_asset() {
        let mut ledger = MemoryLedger::new(super::chaincode());
        let [owner, other] = ["Org1MSP", "Org2MSP"].map(|msp| TestIdentity::new(msp, "doctor"));
        ledger.submit("assets", &owner, &["Create", "pump-1", "infusion pump"]);

        let transfer = ["Transfer", "pump-1", "Org2MSP"];
        let refused = ledger.submit("assets", &other, &transfer);
        assert!(refused.response.message.starts_with(super::NOT_OWNER.id));
        assert_eq!(ledger.submit("assets", &owner, &transfer).verdict, Verdict::Valid);
        let asset = ledger.evaluate("assets", &other, &["Read", "pump-1"]);
        assert_eq!(super::decode(&asset.payload).expect("an asset").owner, "Org2MSP");
    }
}
