//! Where a server issues tokens, as it announces that.

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use hyper::{Request, header};
use serde_json::Value;

use super::SecretMethod;
use crate::ehr::http::{Http, is_from_elsewhere};
use crate::resource::{at, texts};

pub(super) struct Endpoint {
    pub(super) url: String,
    /// How it takes a client secret.
    pub(super) method: SecretMethod,
}

impl Endpoint {
    /// From the SMART configuration, or from the CapabilityStatement, where older servers have it.
    pub(super) async fn discover(http: &Http) -> Outcome<Self> {
        let smart = public(http, ".well-known/smart-configuration", "application/json").await?;
        if let Some(url) = smart["token_endpoint"].as_str() {
            let methods = texts(&smart, "token_endpoint_auth_methods_supported");
            let is_only_post = methods.contains(&"client_secret_post")
                && !methods.contains(&"client_secret_basic");
            let method = if is_only_post { SecretMethod::Post } else { SecretMethod::Basic };
            return Ok(Self { url: url.to_owned(), method });
        }
        let statement = public(http, "metadata", "application/fhir+json").await?;
        let uris = at(&statement, "rest.security.extension.extension");
        let url = uris.into_iter().find(|it| it["url"] == "token");
        let url = url.and_then(|it| it["valueUri"].as_str()).ok_or_else(|| {
            Failure::new(Code::EhrLogin, "the server announces no token endpoint")
                .hint("give it with --token-url")
        })?;
        Ok(Self { url: url.to_owned(), method: SecretMethod::Basic })
    }
}

/// A document that needs no token, or null. Only the server itself may say where the credentials go.
async fn public(http: &Http, path: &str, media_type: &str) -> Outcome<Value> {
    let get = || Ok((Request::get("/").header(header::ACCEPT, media_type), "".into()));
    let answer = http.send(get, &format!("{}/{path}", http.base)).await?;
    let document = serde_json::from_slice(answer.body()).ok();
    Ok(document.filter(|_| !is_from_elsewhere(&answer)).unwrap_or_default())
}
