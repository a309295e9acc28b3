//! The vault as a custodian: its key, its shares for emergencies, and what it refused.

use carecord_proto::carecord::vault::{
    CustodianHeader, CustodianResponse, Refusal, RefusalsHeader, ReleaseShareHeader, Wrap,
};

use super::{Vault, failed, header};
use crate::Error;

// === impl Vault ===

impl Vault {
    /// The public key of the vault's organisation as custodian, for its administrator to register.
    pub async fn custodian_key(&self) -> Result<Vec<u8>, Error> {
        Ok(self.status().await?.public_key.into())
    }

    /// The vault's key and health: why writes cannot rely on it now, and how many of its records are short.
    pub async fn status(&self) -> Result<CustodianResponse, Error> {
        let header = header!(self, "Custodian", CustodianHeader {});
        let signed = self.sign(&header)?;
        let sent = self.ask(signed, |mut at, it| async move { at.custodian(it).await });
        let answer = sent.await.map_err(failed)?;
        Ok(answer.into_inner())
    }

    /// Asks for this custodian's share of a data key, against one's committed `records:Open` for emergency treatment.
    pub async fn release_share(
        &self,
        record_id: &str,
        recipient_kid: &str,
        tx_id: &str,
    ) -> Result<Wrap, Error> {
        let header = header!(
            self,
            "ReleaseShare",
            ReleaseShareHeader {
                record_id: record_id.to_owned(),
                recipient_kid: recipient_kid.to_owned(),
                transaction_id: tx_id.to_owned()
            }
        );
        let signed = self.sign(&header)?;
        let sent = self.ask(signed, |mut at, it| async move { at.release_share(it).await });
        let answer = sent.await.map_err(failed)?;
        answer.into_inner().wrap.ok_or(Error::Answer("release without share"))
    }

    /// Every request for a key that this vault refused, as it counts them; for auditors.
    ///
    /// Each replica counts its own, so all of them must answer.
    pub async fn refusals(&self) -> Result<Vec<Refusal>, Error> {
        let mut all = Vec::new();
        for replica in self.replicas() {
            all.extend(replica.own_refusals().await?);
        }
        Ok(all)
    }

    async fn own_refusals(&self) -> Result<Vec<Refusal>, Error> {
        let mut all = Vec::new();
        let mut after = String::new();
        loop {
            let header = header!(self, "Refusals", RefusalsHeader { after });
            let signed = self.sign(&header)?;
            let sent = self.ask(signed, |mut at, it| async move { at.refusals(it).await });
            let answer = sent.await.map_err(failed)?.into_inner();
            all.extend(answer.refusals);
            if answer.next.is_empty() {
                return Ok(all);
            }
            after = answer.next;
        }
    }
}
