//! One HTTP request, in gRPC or in JSON. Both become the same protobuf message.

use std::rc::Rc;
use std::sync::LazyLock;
use std::time::Duration;

use bytes::{Buf, BufMut, Bytes};
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::insurer::Insurer;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, CACHE_CONTROL, CONTENT_TYPE, HeaderValue};
use hyper::{HeaderMap, Method, Request, Response, StatusCode};
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage, MethodDescriptor, SerializeOptions};
use tokio::task::spawn_local;
use tokio::time::timeout;
use tonic::Status;
use tonic::body::Body;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::server::Grpc;
use tower::ServiceExt;

use crate::api;
use crate::errors::{self, busy, grpc_status, invalid, too_large, unauthenticated};
use crate::service::{REQUESTS_MAX, Service, token_hash};

/// Largest request.
const REQUEST_BYTES_MAX: usize = 1 << 20;
/// How long a request's body may take to arrive.
const RECEIVING: Duration = Duration::from_secs(10);
const SERVICE: &str = "carecord.insurer.v1.Insurer";

static DESCRIPTORS: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(api::DESCRIPTORS).expect("the build has written them"));

impl Service {
    /// The clerk whose token a request has.
    pub(crate) fn caller(&self, headers: &HeaderMap) -> Option<Rc<Insurer>> {
        let (scheme, token) = headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
        let clerk = self.clerks.get(&token_hash(token.trim()));
        clerk.filter(|_| scheme.eq_ignore_ascii_case("bearer")).cloned()
    }

    pub(crate) async fn answer(
        self: Rc<Self>,
        clerk: Option<Rc<Insurer>>,
        request: Request<Incoming>,
    ) -> Response<Body> {
        let content_type = request.headers().get(CONTENT_TYPE);
        let is_grpc =
            content_type.is_some_and(|value| value.as_bytes().starts_with(b"application/grpc"));
        let answer = match clerk {
            None => Err(unauthenticated()),
            Some(clerk) if is_grpc => self.answer_grpc(clerk, request).await,
            Some(clerk) => self.answer_json(clerk, request).await,
        };
        answer.unwrap_or_else(|failure| match is_grpc {
            true => grpc_status(&failure).into_http(),
            false => json_failure(&failure),
        })
    }

    async fn answer_grpc(
        self: Rc<Self>,
        clerk: Rc<Insurer>,
        request: Request<Incoming>,
    ) -> Outcome<Response<Body>> {
        let path = request.uri().path();
        if path.starts_with("/grpc.reflection.") {
            return Ok(reflect(request).await);
        }
        let Ok(method) = method_at(path) else {
            return Ok(Status::unimplemented("no such method").into_http());
        };
        let request = received(request).await?.map(Full::new);
        let call = tower::service_fn(|request: tonic::Request<Bytes>| async {
            let message = DynamicMessage::decode(method.input(), request.into_inner());
            let answer = match message {
                Ok(message) => self.call(&clerk, &method, message).await,
                Err(_) => Err(invalid("the request is not a message of this method")),
            };
            let answer = answer.map_err(|failure| grpc_status(&failure))?;
            Ok(tonic::Response::new(answer.encode_to_vec()))
        });
        Ok(Grpc::new(Unparsed).unary(call, request).await)
    }

    async fn answer_json(
        self: Rc<Self>,
        clerk: Rc<Insurer>,
        request: Request<Incoming>,
    ) -> Outcome<Response<Body>> {
        let method = method_at(request.uri().path())?;
        if request.method() != Method::POST {
            return Err(invalid("every method is called with POST"));
        }
        let body = received(request).await?.into_body();
        let mut reader =
            serde_json::Deserializer::from_slice(if body.is_empty() { b"{}" } else { &body });
        let message = DynamicMessage::deserialize(method.input(), &mut reader)
            .and_then(|message| reader.end().map(|()| message))
            // The parser's own text can quote a value.
            .map_err(|error| {
                let place = format!("line {}, column {}", error.line(), error.column());
                invalid(format!("the body is not the JSON of {}: it has an unknown field or a wrong value near {place}", method.input().name()))
            })?;
        Ok(json(StatusCode::OK, &self.call(&clerk, &method, message).await?))
    }

    /// The call runs as a task of its own, so that a write goes on to its end when its caller has left.
    async fn call(
        self: &Rc<Self>,
        clerk: &Rc<Insurer>,
        method: &MethodDescriptor,
        request: DynamicMessage,
    ) -> Outcome<DynamicMessage> {
        let service = Rc::clone(self);
        let clerk = Rc::clone(clerk);
        let method = method.clone();
        let task = spawn_local(async move {
            let _place = service
                .requests
                .try_acquire()
                .map_err(|_| busy(format!("{REQUESTS_MAX} requests are running")))?;
            let answer = Box::pin(service.dispatch(&clerk, &method, &request)).await;
            if let Err(failure) = &answer
                && !errors::is_refusal(failure)
            {
                service.output.warning(&format!(
                    "{} has failed: {}",
                    method.name(),
                    failure.in_one_line()
                ));
            }
            answer
        });
        task.await.unwrap_or_else(|_| {
            Err(Failure::new(Code::NodeStopped, "the request has met a defect of the service"))
        })
    }
}

fn method_at(path: &str) -> Outcome<MethodDescriptor> {
    let service = DESCRIPTORS.get_service_by_name(SERVICE).expect("the file defines it");
    let method = service.methods().find(|method| path == format!("/{SERVICE}/{}", method.name()));
    method.ok_or_else(|| {
        Failure::new(Code::Unknown, "no such method")
            .hint(format!("use a path such as /{SERVICE}/ListClaims"))
    })
}

async fn received(request: Request<Incoming>) -> Outcome<Request<Bytes>> {
    let (head, body) = request.into_parts();
    match timeout(RECEIVING, Limited::new(body, REQUEST_BYTES_MAX).collect()).await {
        Ok(Ok(body)) => Ok(Request::from_parts(head, body.to_bytes())),
        Ok(Err(error)) if error.is::<LengthLimitError>() => {
            Err(too_large(format!("a request has at most {REQUEST_BYTES_MAX} bytes")))
        }
        _ => Err(busy("the request did not arrive whole")),
    }
}

/// Clients differ in the version of reflection that they ask for.
async fn reflect(request: Request<Incoming>) -> Response<Body> {
    const VALID: &str = "the build has written the descriptors";
    let builder = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(api::DESCRIPTORS);
    let Ok(answer) = match request.uri().path().starts_with("/grpc.reflection.v1alpha.") {
        true => builder.build_v1alpha().expect(VALID).oneshot(request).await,
        false => builder.build_v1().expect(VALID).oneshot(request).await,
    };
    answer
}

fn json_failure(failure: &Failure) -> Response<Body> {
    let descriptor = DESCRIPTORS.get_message_by_name("carecord.insurer.v1.Error");
    let mut message = DynamicMessage::new(descriptor.expect("the file defines it"));
    message.transcode_from(&errors::message(failure)).expect("both come from one definition");
    json(errors::http_status(failure), &message)
}

/// Zeros, empty lists and `false` are written too, so that a reader of the JSON need not know protobuf's defaults.
fn json(status: StatusCode, message: &DynamicMessage) -> Response<Body> {
    let mut writer = serde_json::Serializer::new(Vec::new());
    let options = SerializeOptions::new().skip_default_fields(false);
    message.serialize_with_options(&mut writer, &options).expect("a message has a JSON form");
    let mut response = Response::new(Body::new(Full::new(Bytes::from(writer.into_inner()))));
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

/// Leaves gRPC's framing to tonic, and the messages to their descriptors.
struct Unparsed;

impl Codec for Unparsed {
    type Encode = Vec<u8>;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Unparsed {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, message: Vec<u8>, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message);
        Ok(())
    }
}

impl Decoder for Unparsed {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}
