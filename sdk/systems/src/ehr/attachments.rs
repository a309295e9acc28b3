//! The content behind an attachment's URL, as a FHIR Binary or as raw bytes. Only the server itself is asked.

use bytes::Bytes;
use data_encoding::BASE64;
use hyper::{Request, Response, header};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::gap::Cause;
use super::http;
use super::server::{Server, malformed};
use super::trouble::{Streak, Trouble};
use crate::resource::word;

/// An attachment's content.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Content {
    pub(crate) content_type: Option<String>,
    /// In base64.
    pub(crate) data: String,
}

/// Why an attachment has no content.
pub(crate) struct Unfetched {
    pub(crate) reason: String,
    /// Whether another attempt may work.
    pub(crate) is_passing: bool,
}

/// Fetches the attachments of one chart.
pub(crate) struct Fetcher<'a> {
    server: &'a Server,
    streak: Streak,
}

impl Content {
    /// None if the resource is no Binary, or has no data.
    pub(crate) fn of_binary(binary: &Value) -> Option<Self> {
        let data = binary["data"].as_str().filter(|_| binary["resourceType"] == "Binary")?;
        let content_type = binary["contentType"].as_str().map(str::to_owned);
        let data = String::from_iter(data.split_ascii_whitespace());
        (!data.is_empty()).then_some(Self { content_type, data })
    }
}

impl Unfetched {
    pub(crate) fn lasting(reason: impl ToString) -> Self {
        Self { reason: reason.to_string(), is_passing: false }
    }
}

impl<'a> Fetcher<'a> {
    pub(crate) fn new(server: &'a Server) -> Self {
        Self { server, streak: Streak::default() }
    }

    pub(crate) async fn fetch(&mut self, attachment: &Value) -> Result<Content, Unfetched> {
        let address = self.server.addresses.reachable(word(attachment, "url"));
        let address = address.ok_or_else(|| Unfetched::lasting("its URL is not on this server"))?;
        let content = match self.streak.too_long() {
            Some(trouble) => Err(trouble.clone()),
            None => Box::pin(self.content(&address, word(attachment, "contentType"))).await,
        };
        // A missing document says nothing about the next one.
        self.streak.note(content.as_ref().err().filter(|it| !it.has_status(&[404, 410])));
        let content = content.map_err(|trouble| Unfetched {
            reason: trouble.failure.placed_cause(),
            is_passing: trouble.cause() == Cause::Failed,
        })?;
        content.ok_or_else(|| Unfetched::lasting("the server's response holds no document"))
    }

    /// Asks for a Binary first, and for the attachment's own type if the server has no such form.
    async fn content(&self, address: &str, declared: &str) -> Result<Option<Content>, Trouble> {
        let answer = match self.server.get(address).await {
            Err(trouble) if trouble.has_status(&[400, 406, 415]) => {
                let is_sound =
                    !declared.is_empty() && header::HeaderValue::from_str(declared).is_ok();
                let accept = if is_sound { declared } else { "*/*" };
                let request = || Request::get("/").header(header::ACCEPT, accept);
                let answer = self.server.http.attempt(request, address).await?;
                Trouble::of(&answer).map_or(Ok(answer), Err)?
            }
            answer => answer?,
        };
        content(&answer, declared)
    }
}

fn content(answer: &Response<Bytes>, declared: &str) -> Result<Option<Content>, Trouble> {
    let (body, served) = (answer.body(), http::text_of(answer, "content-type").unwrap_or_default());
    let json = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body);
    let resource = serde_json::from_slice::<Value>(json);
    match &resource {
        // Any other resource is an error message, or something that is not this patient's document.
        Ok(it) if it["resourceType"].is_string() => {
            return Trouble::of_outcome(it, answer).map_or_else(|| Ok(Content::of_binary(it)), Err);
        }
        Ok(Value::Object(_))
            if served.contains("json") && !declared.is_empty() && !declared.contains("json") =>
        {
            return Err(malformed(
                answer,
                "the server responded with JSON in place of the document",
            )
            .into());
        }
        Err(_) if served.contains("fhir+json") && json.trim_ascii_start().starts_with(b"{\"") => {
            return Err(malformed(answer, "the server's response is truncated").into());
        }
        _ if served.contains("fhir+xml") && !declared.contains("xml") => return Ok(None),
        _ if served.starts_with("text/html")
            && !declared.is_empty()
            && !declared.contains("html") =>
        {
            return Err(malformed(answer, "the server responded with an HTML page").into());
        }
        _ => {}
    }
    let is_telling =
        !served.is_empty() && !served.contains("fhir+") && !served.contains("octet-stream");
    let content_type = is_telling.then(|| served.to_owned());
    Ok((!body.is_empty()).then(|| Content { content_type, data: BASE64.encode(body) }))
}
