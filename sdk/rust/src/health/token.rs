//! Money: what a person has, gives, sets apart; what two organisations issue.

use bytes::Bytes;
use carecord_health::error::FUNDS;
use carecord_health::ids::Id;
use carecord_health::token::{
    Amount, Balance, Currency, FOLD_MAX, Fold, NewReceipt, Settings, Waiting, network_name,
    receipt_statement,
};
use data_encoding::BASE64;

use super::{Person, calls, json};
use crate::effect::aside;
use crate::{Error, operation};

impl Person {
    /// What the person has, waiting credits included.
    pub async fn balance(&self, currency: Currency) -> Result<Amount, Error> {
        let args = [self.id.to_string(), currency.as_str().to_owned()];
        let balance: Balance = self.evaluate("token:BalanceOf", args).await?;
        Ok(balance.amount)
    }

    /// How much of a currency there is.
    pub async fn total_supply(&self, currency: Currency) -> Result<Amount, Error> {
        let args = [currency.as_str().to_owned()];
        let balance: Balance = self.evaluate("token:TotalSupply", args).await?;
        Ok(balance.amount)
    }

    /// Gives CARE to somebody.
    pub async fn transfer(&self, to: &Id, amount: Amount) -> Result<(), Error> {
        self.call(calls::token::transfer(to, &Currency::Care, &amount).ignore_result()).await
    }

    /// Folds all waiting credits into the settled balance; answers how many there were.
    pub async fn compact(&self, currency: Currency) -> Result<usize, Error> {
        operation(async {
            let mut folded = 0;
            loop {
                let args = [currency.as_str().to_owned(), FOLD_MAX.to_string()];
                let waiting: Vec<Waiting> = self.evaluate("token:Incoming", args).await?;
                if waiting.is_empty() {
                    return Ok(folded);
                }
                folded += waiting.len();
                let transactions = waiting.into_iter().map(|credit| credit.tx).collect();
                let fold = json(&Fold { currency, transactions });
                self.contract.submit("token:Compact", [fold]).await?;
            }
        })
        .await
    }

    /// This network's name as signed statements hold it, as peers of two organisations answer alike.
    pub async fn network_name(&self) -> Result<String, Error> {
        let settings: Settings = self.agreed("token:Settings", &[]).await?;
        Ok(network_name(self.network().name(), &settings.network))
    }

    /// The caller's signature over a receipt, for the field of their side.
    pub fn sign_receipt(&self, network: &str, receipt: &NewReceipt) -> Result<String, Error> {
        Ok(BASE64.encode(&self.gateway().sign(&receipt_statement(network, receipt))?))
    }

    /// Submits; where the caller's CARE lies in more small credits than a payment gathers by itself, it gathers them first.
    pub(super) async fn funded(
        &self,
        function: &str,
        args: impl IntoIterator<Item = String>,
    ) -> Result<Bytes, Error> {
        let args: Vec<String> = args.into_iter().collect();
        self.with_funds(|| self.contract.submit(function, args.clone())).await
    }

    /// Sends a call. After a refusal for insufficient funds, compacts the caller's credits and retries once.
    pub(super) async fn with_funds<F: Future<Output = Result<Bytes, Error>>>(
        &self,
        send: impl Fn() -> F,
    ) -> Result<Bytes, Error> {
        match send().await {
            // At endorsement nothing was ordered yet, whatever else the gateway says.
            Err(error @ Error::Gateway { step: "endorse", .. })
                if error.is_refused(FUNDS.id) && aside(self.compact(Currency::Care)).await? > 0 =>
            {
                send().await
            }
            done => done,
        }
    }

    /// A submission that answers nothing.
    pub(super) async fn done(
        &self,
        function: &str,
        args: impl IntoIterator<Item = String>,
    ) -> Result<(), Error> {
        self.funded(function, args).await.map(drop)
    }
}
