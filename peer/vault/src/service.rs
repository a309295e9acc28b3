//! The gRPC service `carecord.vault.Vault`: one function for each call, checks first, disk second.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use carecord_comm::Presence;
use carecord_comm::vault::vault_server::Vault;
use carecord_health::ids::ContentId;
use carecord_proto::carecord::vault::{
    CardsHeader, CardsResponse, ChartHeader, ChartResponse, CustodianResponse, DeleteWrapsResponse,
    ErasuresResponse, GetResponse, ProveResponse, PutRequest, PutResponse, PutWrapsHeader,
    PutWrapsResponse, RefusalsResponse, ReleaseShareHeader, ReleaseWrapHeader, ReleaseWrapResponse,
    SignedRequest, put_request,
};
use carecord_sealing::EncryptionKey;
use parking_lot::Mutex;
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Request, Response, Status, Streaming};

use crate::chart::Protection;
use crate::failures::Failures;
use crate::limits::{CHUNKS_WAITING, TRANSFER_PAUSE_MAX, WRITE_THREADS};
use crate::missing::Missing;
use crate::outgoing::Outgoing;
use crate::recovery::agenda::Agenda;
use crate::replicate::Fresh;
use crate::replication::{Lane, Links};
use crate::sweep::DueErasures;
use crate::transfers::Transfers;
use crate::turns::Turns;
use crate::{Contents, Error, Ledger, Limits, Store, VaultMetrics};

/// The service; cheap to clone.
#[derive(Clone)]
pub struct VaultService(pub(crate) Arc<Inner>);

/// What all requests work with.
pub(crate) struct Inner {
    /// The name by which requests mean this vault.
    pub(crate) name: String,
    pub(crate) ledger: Arc<dyn Ledger>,
    pub(crate) contents: Contents,
    pub(crate) store: Arc<Store>,
    /// With which it opens its shares of data keys.
    pub(crate) custodian: EncryptionKey,
    pub(crate) limits: Limits,
    pub(crate) transfers: Arc<Transfers>,
    /// When contents were last looked through on behalf of somebody over their quota.
    pub(crate) settled: Mutex<Option<tokio::time::Instant>>,
    /// The wrap with which the next sweep goes on; empty to begin anew.
    pub(crate) looked_at: Mutex<String>,
    /// Contents that are named since the copies were looked after.
    pub(crate) fresh: Fresh,
    /// Neighbours that fell silent since the last round of copies began, by their addresses.
    pub(crate) silent: Mutex<HashMap<String, Presence>>,
    /// The copies that are being made, by content and by the other vault's address.
    pub(crate) copying: Turns<(ContentId, String)>,
    pub(crate) agenda: Agenda,
    pub(crate) may_refresh: AtomicBool,
    /// Whether copies may lie here for a move that has not ended.
    pub(crate) has_open_moves: AtomicBool,
    pub(crate) links: Links,
    pub(crate) missing: Missing,
    pub(crate) failures: Failures,
    pub(crate) metrics: VaultMetrics,
    pub(crate) erasures: DueErasures,
    /// Separate, so that a stalled content store does not delay a revocation.
    content_writers: Semaphore,
    key_writers: Semaphore,
}

// === impl VaultService ===

impl VaultService {
    /// A vault of this [`name`](carecord_proto::vault_name) over these stores that believes this ledger.
    pub fn new(
        name: &str,
        ledger: Arc<dyn Ledger>,
        contents: Contents,
        store: Store,
        custodian: EncryptionKey,
        limits: Limits,
        metrics: VaultMetrics,
    ) -> Self {
        Self(Arc::new(Inner {
            name: name.to_owned(),
            ledger,
            contents,
            store: Arc::new(store),
            custodian,
            limits,
            transfers: Arc::default(),
            settled: Mutex::default(),
            looked_at: Mutex::default(),
            fresh: Fresh::default(),
            silent: Mutex::default(),
            copying: Turns::default(),
            agenda: Agenda::default(),
            may_refresh: AtomicBool::new(false),
            has_open_moves: AtomicBool::new(true),
            links: Links::default(),
            missing: Missing::default(),
            failures: Failures::default(),
            metrics,
            erasures: DueErasures::default(),
            content_writers: Semaphore::new(WRITE_THREADS),
            key_writers: Semaphore::new(WRITE_THREADS),
        }))
    }

    /// Runs a check or a disk access beside the runtime's threads.
    pub(crate) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Inner) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Status> {
        let inner = Arc::clone(&self.0);
        let (sender, done) = oneshot::channel();
        self.0.store.machine.run_blocking(Box::new(move || {
            let result = work(&inner).inspect_err(|error| inner.note_failure(error));
            // Whoever has the answer may drop the vault and open its stores again.
            drop(inner);
            let _ = sender.send(result);
        }));
        Ok(done.await.map_err(|_| Status::internal("vault request ended early"))??)
    }

    /// Like [`Self::blocking`], once fewer than [`WRITE_THREADS`] steps of uploads are running.
    async fn upload_step<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Inner) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Status> {
        let _turn = self.0.content_writers.acquire().await;
        self.blocking(work).await
    }

    /// Serves a request of one answer, and counts it.
    async fn serve<T: Send + 'static>(
        &self,
        op: &str,
        work: impl FnOnce(&Inner) -> Result<T, Error> + Send + 'static,
    ) -> Result<Response<T>, Status> {
        let answer = self.blocking(work).await;
        self.count(op, answer.as_ref().err());
        answer.map(Response::new)
    }

    /// Serves a request that may change key shares, and answers once the replicas have the change.
    async fn serve_write<T: Send + 'static>(
        &self,
        op: &str,
        work: impl FnOnce(&Inner) -> Result<T, Error> + Send + 'static,
    ) -> Result<Response<T>, Status> {
        let turn = self.0.key_writers.acquire().await;
        let answer = self.serve(op, work).await?;
        drop(turn);
        self.wait_for_replicas(Lane::Keys).await;
        Ok(answer)
    }

    fn count(&self, op: &str, refusal: Option<&Status>) {
        let result = match refusal.map(Status::code) {
            None => "ok",
            Some(Code::Internal | Code::Unavailable | Code::DataLoss) => "failed",
            Some(_) => "refused",
        };
        self.0.metrics.operations.with_label_values(&[op, result]).inc();
    }

    /// Takes an upload to its end.
    async fn receive(&self, mut parts: Streaming<PutRequest>) -> Result<PutResponse, Status> {
        let first = part(&mut parts).await?;
        let Some(put_request::Part::Header(signed)) = first else {
            return Err(Error::Malformed("the first part is not a header").into());
        };
        let begun = self.upload_step(move |inner| inner.begin_put(&signed)).await?;
        let (mut incoming, upload) = begun;
        while let Some(part) = part(&mut parts).await? {
            let put_request::Part::Chunk(chunk) = part else {
                return Err(Error::Malformed("a second header").into());
            };
            // A thread for the time of the write only: a client that stalls holds a place, not a thread.
            incoming = self
                .upload_step(move |_| {
                    incoming.write(&chunk)?;
                    Ok(incoming)
                })
                .await?;
        }
        let of_client = upload.of_client();
        let stored = self.upload_step(move |inner| inner.finish_put(incoming, &upload)).await?;
        tokio::join!(self.wait_for_replicas(Lane::Contents), self.copy_upload(of_client));
        Ok(stored)
    }

    async fn send_content(
        &self,
        mut content: Outgoing,
        sender: &mpsc::Sender<Result<GetResponse, Status>>,
    ) {
        loop {
            let read = self.blocking(move |inner| {
                let chunk = content.next().inspect_err(|_| {
                    content.to_repair().into_iter().for_each(|cid| inner.suspect(cid))
                })?;
                Ok((content, chunk))
            });
            let answer = match read.await {
                Ok((_, chunk)) if chunk.is_empty() => return,
                Ok((rest, chunk)) => {
                    content = rest;
                    Ok(GetResponse { chunk: chunk.into() })
                }
                Err(status) => {
                    let _ = sender.send(Err(status)).await;
                    return;
                }
            };
            let sent = tokio::time::timeout(TRANSFER_PAUSE_MAX, sender.send(answer)).await;
            if !matches!(sent, Ok(Ok(()))) {
                return; // gone, or it does not read
            }
        }
    }
}

#[tonic::async_trait]
impl Vault for VaultService {
    type GetStream = ReceiverStream<Result<GetResponse, Status>>;

    async fn put(
        &self,
        request: Request<Streaming<PutRequest>>,
    ) -> Result<Response<PutResponse>, Status> {
        let stored = self.receive(request.into_inner()).await;
        self.count("put", stored.as_ref().err());
        stored.map(Response::new)
    }

    async fn get(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<Self::GetStream>, Status> {
        let signed = request.into_inner();
        let opened = self.serve("get", move |inner| inner.open_content(&signed)).await?;
        let (content, place) = opened.into_inner();
        let (sender, stream) = mpsc::channel(CHUNKS_WAITING);
        let vault = self.clone();
        tokio::spawn(async move {
            vault.send_content(content, &sender).await;
            drop(place);
        });
        Ok(Response::new(ReceiverStream::new(stream)))
    }

    async fn put_wraps(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<PutWrapsResponse>, Status> {
        let put = |signed| {
            let put = move |inner: &Inner| inner.put_wraps(&signed).map(|()| PutWrapsResponse {});
            self.serve_write("put_wraps", put)
        };
        self.after_commit::<PutWrapsHeader, _, _>(request, put).await
    }

    async fn release_wrap(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ReleaseWrapResponse>, Status> {
        let release = |signed| {
            self.serve("release_wrap", move |inner| {
                Ok(ReleaseWrapResponse { wrap: Some(inner.release_wrap(&signed)?) })
            })
        };
        self.after_commit::<ReleaseWrapHeader, _, _>(request, release).await
    }

    async fn delete_wraps(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<DeleteWrapsResponse>, Status> {
        let signed = request.into_inner();
        self.serve_write("delete_wraps", move |inner| inner.delete_wraps(&signed)).await
    }

    async fn cards(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<CardsResponse>, Status> {
        let serve = |signed| self.serve_write("cards", move |inner| inner.cards(&signed));
        self.after_commit::<CardsHeader, _, _>(request, serve).await
    }

    async fn chart(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ChartResponse>, Status> {
        let serve = |signed| self.serve_write("chart", move |inner| inner.chart(&signed));
        let served = self.after_commit::<ChartHeader, _, _>(request, serve).await?;
        let (answer, protecting) = served.into_inner();
        match protecting {
            Some(Protection::Committed(write)) => self.protect(write).await?,
            Some(Protection::Pending(version)) => self.protect_pending(version).await?,
            None => {}
        }
        Ok(Response::new(answer))
    }

    async fn custodian(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<CustodianResponse>, Status> {
        let signed = request.into_inner();
        self.serve("custodian", move |inner| inner.custodian(&signed)).await
    }

    async fn release_share(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ReleaseWrapResponse>, Status> {
        let release = |signed| {
            self.serve("release_share", move |inner| {
                Ok(ReleaseWrapResponse { wrap: Some(inner.release_share(&signed)?) })
            })
        };
        self.after_commit::<ReleaseShareHeader, _, _>(request, release).await
    }

    async fn refusals(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<RefusalsResponse>, Status> {
        let signed = request.into_inner();
        self.serve("refusals", move |inner| inner.refusals(&signed)).await
    }

    async fn prove(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ProveResponse>, Status> {
        let signed = request.into_inner();
        self.serve("prove", move |inner| inner.prove(&signed)).await
    }

    async fn erasures(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ErasuresResponse>, Status> {
        let signed = request.into_inner();
        self.serve("erasures", move |inner| inner.erasures(&signed)).await
    }
}

/// The next part of an upload; one that does not come in time ends it.
async fn part(parts: &mut Streaming<PutRequest>) -> Result<Option<put_request::Part>, Status> {
    let next = tokio::time::timeout(TRANSFER_PAUSE_MAX, parts.message()).await;
    let next = next.map_err(|_| Status::from(Error::Stalled))??;
    Ok(next.and_then(|request| request.part))
}
