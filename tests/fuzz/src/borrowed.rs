//! Parsers that are compiled here from their own source files: they are private to their crates, or their crate is a whole
//! node that would have to be built with coverage counters for their sake.

#![allow(dead_code, unused_imports, unreachable_pub, reason = "the targets use a part")]

#[path = "../../../msp/src/config_yaml.rs"]
pub(crate) mod config_yaml;

#[path = "../../../sdk/client/src"]
pub(crate) mod client {
    #[allow(clippy::enum_variant_names, reason = "at home they are public, and released")]
    pub mod codes;
    pub mod error;
    pub mod missing;
    #[path = "state/files.rs"]
    pub mod state;
}

#[path = "../../../network/src/base"]
pub(crate) mod base {
    pub mod topology;
}

#[path = "../../../peer/src/chaincode/packages"]
pub(crate) mod packages {
    mod archive;
    mod content;
    mod source;
    mod template;

    pub(crate) use content::{Code, Own};

    pub(crate) fn read(package: &[u8], own: &Own) -> Option<(String, Code)> {
        content::read(package, own).ok().map(|content| (content.label, content.code))
    }

    pub(crate) fn fill(text: &str, own: &Own) -> Option<String> {
        template::fill(text, &own.values).ok()
    }
}

#[path = "../../../orderer/src/participation"]
pub(crate) mod participation {
    use axum::body::Body;
    use axum::http::{HeaderMap, StatusCode};
    use carecord_proto::common::Block;

    mod form;

    /// Less than the orderer's, so that inputs reach it.
    pub(crate) const MAX_BODY_BYTES: usize = 2 << 10;

    mod answer {
        use axum::http::StatusCode;
        use axum::response::{IntoResponse, Response};

        pub(super) fn error(status: StatusCode, cause: impl std::fmt::Display) -> Response {
            (status, cause.to_string()).into_response()
        }
    }

    pub(crate) async fn block(headers: &HeaderMap, body: Body) -> Result<Block, StatusCode> {
        let read = form::message(headers, body, "config-block", "a block").await;
        read.map_err(|refusal| refusal.status())
    }
}
