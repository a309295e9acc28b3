//! A holder of a home channel recovers its key shares and ciphertexts from the two other holders (decision 74).
//!
//! Place in the flow: a new witness's operator asks its own vault page by page, as does a holder after a restore.

mod parts;
mod release;
pub(crate) mod shares;

use std::collections::BTreeSet;

use carecord_comm::MAX_MESSAGE_BYTES;
use carecord_comm::vault::recovery_client::RecoveryClient;
use carecord_comm::vault::recovery_server::Recovery;
use carecord_health::homes::{Home, versions};
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Version;
use carecord_proto::carecord::vault::{
    PartsHeader, PartsResponse, RecoverHeader, RecoverResponse, ReplicatedRow, SignedRequest,
};
use tonic::{Request, Response, Status};

use crate::caller::Verified;
use crate::copies::Kept;
use crate::copying::{moment, nonce};
use crate::limits::ANSWER_PATIENCE;
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

#[tonic::async_trait]
impl Recovery for VaultService {
    async fn recover(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<RecoverResponse>, Status> {
        let signed = request.into_inner();
        let caller: Verified<RecoverHeader> = self.blocking(move |it| it.verify(&signed)).await?;
        self.0.require_own_operator(&caller)?;
        let (once, asked) = (caller.once(), caller.header);
        let [first, second] = self.0.other_holders(&asked.channel_id)?;
        let (first, mut one) = self.parts_from(&first, &asked).await?;
        let (second, mut other) = self.parts_from(&second, &asked).await?;
        if one.mask_id != other.mask_id {
            return Err(Status::failed_precondition(
                "the other holders disagree about the witnesses, or one has not registered its vault's key",
            ));
        }
        let cursor = align([&mut one, &mut other]);
        let records = one.parts.iter().chain(&other.parts).map(|it| it.record_id.as_str());
        let records = BTreeSet::from_iter(records.filter_map(Id::new));
        let absent = self.fetch_contents(&asked.channel_id, records, [first, second]).await?;
        let parts = [one.parts, other.parts];
        let done = self.blocking(move |it| it.store_parts(&asked.channel_id, parts, &once)).await?;
        Ok(Response::new(RecoverResponse { cursor, missing: done.missing + absent, ..done }))
    }

    async fn parts(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<PartsResponse>, Status> {
        let signed = request.into_inner();
        self.blocking(move |inner| inner.parts(&signed)).await.map(Response::new)
    }
}

/// Cuts two pages to the records that both cover, and returns the cursor that continues there.
fn align(pages: [&mut PartsResponse; 2]) -> String {
    let end = pages.iter().map(|it| it.cursor.clone()).filter(|it| !it.is_empty()).min();
    for page in pages {
        page.parts.retain(|it| end.as_ref().is_none_or(|end| it.record_id <= *end));
    }
    end.unwrap_or_default()
}

impl VaultService {
    /// The answer of the first of an organisation's vaults that gives one.
    async fn parts_from(
        &self,
        org: &MspId,
        asked: &RecoverHeader,
    ) -> Result<(Neighbour, PartsResponse), Status> {
        let mut vaults = self.0.ledger.neighbours(&asked.channel_id);
        vaults.retain(|it| it.msp_id == org.as_str());
        let mut cause = "no answer".to_owned();
        for vault in vaults {
            let signed = self.0.parts_request(&vault, asked)?;
            let mut client = RecoveryClient::new(vault.connection.clone())
                .max_decoding_message_size(MAX_MESSAGE_BYTES);
            match tokio::time::timeout(ANSWER_PATIENCE, client.parts(signed)).await {
                Ok(Ok(answer)) => return Ok((vault, answer.into_inner())),
                Ok(Err(status)) => status.message().clone_into(&mut cause),
                Err(_) => {}
            }
        }
        Err(Status::unavailable(format!("the vault of {org} is needed: {cause}")))
    }

    /// Returns how many ciphertexts neither source has.
    async fn fetch_contents(
        &self,
        channel: &str,
        records: BTreeSet<Id>,
        sources: [Neighbour; 2],
    ) -> Result<u64, Status> {
        let absent = || {
            let (channel, records) = (channel.to_owned(), records.clone());
            self.blocking(move |inner| inner.absent_contents(&channel, &records))
        };
        for source in &sources {
            self.merge_contents(source, absent().await?).await?;
        }
        Ok(absent().await?.len() as u64)
    }
}

impl Inner {
    /// Fails unless this organisation is one of the channel's three holders.
    fn other_holders(&self, channel: &str) -> Result<[MspId; 2], Error> {
        let home = Home::read(&self.state(channel), channel).ok_or(Error::Denied)?;
        let own = self.organisation()?;
        let others = Vec::from_iter(home.holders().filter(|it| **it != own).cloned());
        others.try_into().map_err(|_| Error::Denied)
    }

    fn absent_contents(
        &self,
        channel: &str,
        records: &BTreeSet<Id>,
    ) -> Result<Vec<ReplicatedRow>, Error> {
        let (state, mut rows) = (self.state(channel), Vec::new());
        let live = records.iter().filter(|it| !self.is_erased(channel, it));
        for Version { cid, record, version, size, .. } in live.flat_map(|it| versions(&state, it)) {
            let kept = Kept { cid, channel: channel.to_owned(), record, version, size };
            let is_there = self.store.has(&kept.key())? && self.contents.has(kept.cid.as_str())?;
            if !is_there && self.places(&kept).is_some_and(|it| it.is_here) {
                let value = size.to_be_bytes().to_vec().into();
                rows.push(ReplicatedRow { key: kept.key(), value });
            }
        }
        Ok(rows)
    }

    fn parts_request(&self, to: &Neighbour, asked: &RecoverHeader) -> Result<SignedRequest, Error> {
        let (timestamp, nanos) = moment();
        self.sign(&PartsHeader {
            channel_id: asked.channel_id.clone(),
            identity: self.ledger.signer().serialized(),
            cursor: asked.cursor.clone(),
            timestamp,
            vault: to.name(),
            nonce: nonce()?,
            nanos,
            call: "Parts".to_owned(),
        })
    }
}

#[cfg(test)]
mod tests {
    use carecord_proto::carecord::vault::SharePart;

    use super::*;

    #[test]
    fn the_shorter_page_decides_where_both_continue() {
        let page = |records: &str, cursor: &str| PartsResponse {
            parts: Vec::from_iter(
                records.chars().map(|it| SharePart { record_id: it.into(), ..Default::default() }),
            ),
            cursor: cursor.to_owned(),
            ..Default::default()
        };
        for (mut other, cursor, left) in [(page("abc", ""), "b", 2), (page("aaa", "a"), "a", 3)] {
            assert_eq!(align([&mut page("ab", "b"), &mut other]), cursor);
            assert_eq!(other.parts.len(), left);
        }
        assert_eq!(align([&mut page("a", ""), &mut page("ab", "")]), "");
    }
}
