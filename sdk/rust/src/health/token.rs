//! Money: what a person has, gives, sets apart; what two organisations issue.

use bytes::Bytes;
use carecord_health::error::FUNDS;
use carecord_health::ids::Id;
use carecord_health::token::{
    Amount, Currency, FOLD_MAX, Fold, NewReceipt, network_name, receipt_statement,
};
use data_encoding::BASE64;

use super::{Person, calls};
use crate::effect::aside;
use crate::{Error, operation};

impl Person {
    /// What the person has, waiting credits included.
    pub async fn balance(&self, currency: Currency) -> Result<Amount, Error> {
        Ok(self.call(calls::token::balance_of(&self.id, &currency)).await?.amount)
    }

    /// How much of a currency there is.
    pub async fn total_supply(&self, currency: Currency) -> Result<Amount, Error> {
        Ok(self.call(calls::token::total_supply(&currency)).await?.amount)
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
                let waiting =
                    calls::token::incoming(&currency, FOLD_MAX as u32).send(&self.contract).await?;
                if waiting.is_empty() {
                    return Ok(folded);
                }
                folded += waiting.len();
                let transactions = waiting.into_iter().map(|credit| credit.tx).collect();
                calls::token::compact(&Fold { currency, transactions })
                    .send(&self.contract)
                    .await?;
            }
        })
        .await
    }

    /// This network's name as signed statements hold it, as peers of two organisations answer alike.
    pub async fn network_name(&self) -> Result<String, Error> {
        let settings = self.agreed_call(calls::token::settings()).await?;
        Ok(network_name(self.network().name(), &settings.network))
    }

    /// The caller's signature over a receipt, for the field of their side.
    pub fn sign_receipt(&self, network: &str, receipt: &NewReceipt) -> Result<String, Error> {
        Ok(BASE64.encode(&self.gateway().sign(&receipt_statement(network, receipt))?))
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
}
