//! A gateway that lies to the people of its own organisation: rules 2 and 3.

use std::sync::Arc;

use bytes::Bytes;
use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_comm::gateway::gateway_client::GatewayClient;
use carecord_comm::gateway::gateway_server::{Gateway, GatewayServer};
use carecord_health::vocabulary::Purpose;
use carecord_proto::gateway::{
    ChaincodeEventsResponse, CommitStatusResponse, EndorseRequest, EndorseResponse,
    EvaluateRequest, EvaluateResponse, SignedChaincodeEventsRequest, SignedCommitStatusRequest,
    SubmitRequest, SubmitResponse,
};
use carecord_sdk::health::Person;
use serde_json::Value;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Request, Response, Status};

use super::scene::Scene;
use crate::registered::refused;
use crate::trial::CHANNEL;

/// Changes what the chaincode answered.
type Lie = Arc<dyn Fn(&mut Value) + Send + Sync>;

/// Hands everything on to the real gateway, and lies about evaluations, whichever organisation they are meant for.
struct Liar {
    real: GatewayClient<Channel>,
    lie: Lie,
}

#[tonic::async_trait]
impl Gateway for Liar {
    type ChaincodeEventsStream = tokio_stream::Empty<Result<ChaincodeEventsResponse, Status>>;

    async fn evaluate(
        &self,
        request: Request<EvaluateRequest>,
    ) -> Result<Response<EvaluateResponse>, Status> {
        let mut answer = self.real.clone().evaluate(request.into_inner()).await?;
        if let Some(result) = &mut answer.get_mut().result
            && let Ok(truth) = serde_json::from_slice::<Value>(&result.payload)
        {
            let mut lie = truth.clone();
            (self.lie)(&mut lie);
            // What is no lie keeps its bytes: two honest answers are equal to the byte.
            if lie != truth {
                result.payload = Bytes::from(lie.to_string());
            }
        }
        Ok(answer)
    }

    async fn endorse(
        &self,
        request: Request<EndorseRequest>,
    ) -> Result<Response<EndorseResponse>, Status> {
        self.real.clone().endorse(request.into_inner()).await
    }

    async fn submit(
        &self,
        request: Request<SubmitRequest>,
    ) -> Result<Response<SubmitResponse>, Status> {
        self.real.clone().submit(request.into_inner()).await
    }

    async fn commit_status(
        &self,
        request: Request<SignedCommitStatusRequest>,
    ) -> Result<Response<CommitStatusResponse>, Status> {
        self.real.clone().commit_status(request.into_inner()).await
    }

    async fn chaincode_events(
        &self,
        _: Request<SignedChaincodeEventsRequest>,
    ) -> Result<Response<Self::ChaincodeEventsStream>, Status> {
        Err(Status::unimplemented("nobody listens here"))
    }
}

/// A user of the network whose home gateway tells this lie; it ends with the runtime.
async fn lied_to(scene: &Scene, user: &str, lie: Lie) -> Outcome<Person> {
    let failed = |error: &dyn std::fmt::Display| Failure::new(Code::Short, error.to_string());
    let (session, user) = (scene.session(), scene.user(user)?);
    let real = session.connect(session.file().peer_of(&user.organisation)?, user)?;
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.map_err(|e| failed(&e))?;
    let address = listener.local_addr().map_err(|error| failed(&error))?;
    let liar = GatewayServer::new(Liar { real: GatewayClient::new(real), lie });
    let served = Server::builder().add_service(liar);
    tokio::spawn(served.serve_with_incoming(TcpListenerStream::new(listener)));
    let endpoint = Endpoint::from_shared(format!("http://{address}")).map_err(|e| failed(&e))?;
    let home = carecord_sdk::Gateway::new(endpoint.connect_lazy(), session.signer(user)?);
    session.person_through(user, &home.network(CHANNEL))
}

pub(super) async fn substituted_key(scene: &mut Scene) -> Outcome<String> {
    let thief = scene.thief.subject(scene.thief.id()).await;
    let thief = thief.map_err(|error| carecord::session::from_sdk(&error))?;
    let key = serde_json::to_value(&thief.encryption_key).unwrap_or_default();
    let lie: Lie = Arc::new(move |answer| {
        if answer.get("encryptionKey").is_some_and(Value::is_object) {
            answer["encryptionKey"] = key.clone();
        }
    });
    let patient = lied_to(scene, "alice", lie).await?;
    let until = now_unix_s() + 3600;
    refused(
        "answer differently",
        Box::pin(patient.grant(scene.doctor.id(), Purpose::Operations, until, None)),
    )
    .await
}

pub(super) async fn added_reader(scene: &mut Scene) -> Outcome<String> {
    let thief = scene.thief.subject(scene.thief.id()).await;
    let thief = thief.map_err(|error| carecord::session::from_sdk(&error))?;
    let reader = serde_json::json!({"subject": thief.id, "key": thief.encryption_key});
    let lie: Lie = Arc::new(move |answer| {
        // Other lists, such as that of the home channels, must stay readable for the call to get this far.
        if answer[0].get("subject").is_some()
            && let Some(readers) = answer.as_array_mut()
        {
            readers.push(reader.clone());
        }
    });
    let author = lied_to(scene, "doctor-a", lie).await?;
    refused("answer differently", author.add_record(scene.patient.id(), b"another finding")).await
}
