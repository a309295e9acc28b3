//! The calls of people, and of other vaults, to a vault that runs.

use std::sync::Arc;

use bytes::Bytes;
use carecord_comm::vault::recovery_server::Recovery;
use carecord_comm::vault::vault_client::VaultClient;
use carecord_health::ids::MspId;
use carecord_health::keys;
use carecord_proto::carecord::vault::{
    CompareHeader, ComparedRecord, GetHeader, PutHeader, PutRequest, RecordDifference,
    SignedRequest, Wrap, put_request,
};
use carecord_proto::content;
use carecord_vault::Neighbour;
use futures::StreamExt;
use prost::Message;
use tonic::Status;
use tonic::transport::Channel;

use super::{CHANNEL, Person, Running, VAULT, View, nonce, now, random_id};

// === impl Running ===

impl Running {
    /// Lets it look for all its neighbours where connections are taken and nothing is said.
    pub(crate) fn misdirect(&self) {
        const SILENT: &str = "silent:7051";
        let connections = self.network.listen(SILENT);
        tokio::spawn(connections.collect::<Vec<_>>());
        self.network.set_silent(SILENT, true);
        for neighbour in self.view.neighbours.lock().unwrap().iter_mut() {
            neighbour.connection = self.network.connect(None, SILENT);
        }
    }

    /// Gives it a further neighbour, which is a member of the channel and cannot be reached.
    pub(crate) fn miss(&self, msp_id: &str) {
        self.meet(msp_id, "nowhere:7051");
    }

    /// Gives it a further neighbour.
    pub(crate) fn meet(&self, msp_id: &str, address: &str) {
        let connection = self.network.connect(Some(&self.address), address);
        let neighbour =
            Neighbour { msp_id: msp_id.to_owned(), address: address.to_owned(), connection };
        self.view.neighbours.lock().unwrap().push(neighbour);
    }

    /// What it answers when the peer of `by` compares one record.
    pub(crate) async fn compare(&self, by: &Self, record: ComparedRecord) -> RecordDifference {
        let request = CompareHeader {
            channel_id: CHANNEL.to_owned(),
            identity: by.view.signer.serialized(),
            records: vec![record],
            timestamp: now(),
            vault: carecord_proto::vault_name(&self.msp_id, &self.address),
            nonce: nonce(),
            call: "Compare".to_owned(),
            ..CompareHeader::default()
        }
        .encode_to_vec();
        let signature = by.view.signer.sign(&request).unwrap().into();
        let signed = tonic::Request::new(SignedRequest { request: request.into(), signature });
        self.service.compare(signed).await.unwrap().into_inner().records.remove(0)
    }

    /// Uploads a content for version 1 of a record.
    pub(crate) async fn put(
        &self,
        by: &Person,
        record: &str,
        bytes: &[u8],
    ) -> Result<String, Status> {
        let header = self.header_for(by, record, &content::id(bytes), bytes.len() as u64);
        self.put_parts(header, bytes).await
    }

    /// The signed header of an upload for some record.
    pub(crate) fn header(&self, by: &Person, cid: &str, size: u64) -> SignedRequest {
        self.header_for(by, &random_id(), cid, size)
    }

    fn header_for(&self, by: &Person, record: &str, cid: &str, size: u64) -> SignedRequest {
        by.sign(&PutHeader {
            channel_id: CHANNEL.to_owned(),
            identity: by.signer.serialized(),
            cid: cid.to_owned(),
            size,
            timestamp: now(),
            record_id: record.to_owned(),
            version: 1,
            vault: VAULT.to_owned(),
            nonce: nonce(),
            nanos: 0,
            call: "Put".to_owned(),
        })
    }

    pub(crate) async fn put_parts(
        &self,
        header: SignedRequest,
        bytes: &[u8],
    ) -> Result<String, Status> {
        let chunks = bytes.chunks(1 << 16).map(Bytes::copy_from_slice);
        let parts = std::iter::once(put_request::Part::Header(header))
            .chain(chunks.map(put_request::Part::Chunk))
            .map(|part| PutRequest { part: Some(part) });
        let parts: Vec<_> = parts.collect();
        let done = self.client.clone().put(tokio_stream::iter(parts)).await?;
        Ok(done.into_inner().cid)
    }

    /// Downloads a content; what was received before an error is dropped.
    pub(crate) async fn get(&self, by: &Person, cid: &str) -> Result<Vec<u8>, Status> {
        let signed = by.sign(&GetHeader {
            channel_id: CHANNEL.to_owned(),
            identity: by.signer.serialized(),
            cid: cid.to_owned(),
            offset: 0,
            length: 0,
            timestamp: now(),
            vault: VAULT.to_owned(),
            nonce: nonce(),
            nanos: 0,
            call: "Get".to_owned(),
        });
        let mut stream = self.client.clone().get(signed).await?.into_inner();
        let mut bytes = Vec::new();
        while let Some(part) = stream.message().await? {
            bytes.extend_from_slice(&part.chunk);
        }
        Ok(bytes)
    }

    pub(crate) async fn put_wraps(&self, signed: SignedRequest) -> Result<(), Status> {
        self.client.clone().put_wraps(signed).await.map(drop)
    }

    pub(crate) async fn delete(&self, signed: SignedRequest) -> Result<u32, Status> {
        Ok(self.client.clone().delete_wraps(signed).await?.into_inner().deleted)
    }

    pub(crate) async fn release(&self, signed: SignedRequest) -> Result<Wrap, Status> {
        Ok(self.client.clone().release_wrap(signed).await?.into_inner().wrap.unwrap())
    }

    /// The name under which its organisation is custodian.
    pub(crate) fn custodian_id(&self) -> String {
        keys::custodian_id(&MspId::new(self.msp_id.clone()).unwrap()).to_string()
    }

    /// Ends it, so that its stores can be opened again.
    pub(crate) async fn stop(self) {
        self.network.close(&self.address);
        tokio::task::yield_now().await;
    }

    /// Another vault's signed header of a copy, for version 1 of a record.
    pub(crate) fn copy_header(&self, from: &View, record: &str, bytes: &[u8]) -> SignedRequest {
        let request = PutHeader {
            channel_id: CHANNEL.to_owned(),
            identity: from.signer.serialized(),
            cid: content::id(bytes),
            size: bytes.len() as u64,
            timestamp: now(),
            record_id: record.to_owned(),
            version: 1,
            vault: carecord_proto::vault_name(&self.msp_id, &self.address),
            nonce: nonce(),
            nanos: 0,
            call: "Put".to_owned(),
        }
        .encode_to_vec();
        let signature = from.signer.sign(&request).unwrap().into();
        SignedRequest { request: request.into(), signature }
    }

    /// It as the SDK calls it for a person.
    pub(crate) async fn sdk(&self, by: &Person) -> carecord_sdk::vault::Vault {
        let channel = self.network.connect(None, &self.address);
        let at = carecord_sdk::vault::PeerAt { channel, address: self.address.clone() };
        carecord_sdk::vault::Vault::new(&at, &self.msp_id, CHANNEL, Arc::clone(&by.signer))
    }

    /// The replicas that have all of its data, as an operator is told.
    pub(crate) async fn in_sync(&self, operator: &Person) -> usize {
        self.sdk(operator).await.replicas_in_sync().await.unwrap().len()
    }

    /// Another connection to it.
    pub(crate) async fn connect_anew(&self) -> VaultClient<Channel> {
        VaultClient::new(self.network.connect(None, &self.address))
    }
}

/// Each of these vaults knows the others.
pub(crate) async fn acquaint(vaults: &[&Running]) {
    for one in vaults {
        one.view.neighbours.lock().unwrap().clear();
        for other in vaults.iter().filter(|other| other.address != one.address) {
            one.meet(&other.msp_id, &other.address);
        }
    }
}
