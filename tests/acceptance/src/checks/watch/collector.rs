//! An OpenTelemetry collector that keeps what it gets; service and messages are those that OpenTelemetry publishes.

use std::sync::{Arc, Mutex, PoisonError};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_comm::{Server, ServerHandle};
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_server::{
    TraceService, TraceServiceServer,
};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, Span};
use tonic::{Request, Response, Status, service::Routes};

/// Spans, each with its service.
#[derive(Clone, Default)]
pub(super) struct Collector(Arc<Mutex<Vec<(String, Span)>>>);

impl Collector {
    pub(super) async fn serve(&self) -> Outcome<ServerHandle> {
        let routes = Routes::new(TraceServiceServer::new(self.clone()));
        let served = Server::default().bind("127.0.0.1:0", routes).await;
        served.map_err(|error| Failure::new(Code::Short, error))
    }

    pub(super) fn trace(&self, id: &[u8]) -> Vec<(String, Span)> {
        let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.iter().filter(|(_, span)| span.trace_id == id).cloned().collect()
    }
}

#[tonic::async_trait]
impl TraceService for Collector {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for ResourceSpans { resource, scope_spans, .. } in request.into_inner().resource_spans {
            let mut attributes = resource.unwrap_or_default().attributes.into_iter();
            let name =
                attributes.find(|it| it.key == "service.name").and_then(|it| it.value?.value);
            let Some(Value::StringValue(service)) = name else {
                return Err(Status::invalid_argument("no service is named"));
            };
            let spans = scope_spans.into_iter().flat_map(|scope| scope.spans);
            all.extend(spans.map(|span| (service.clone(), span)));
        }
        Ok(ExportTraceServiceResponse::default().into())
    }
}
