//! The pages and modules, which are part of the program.

mod imports;
mod versions;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::Write;
use std::sync::{LazyLock, OnceLock};

use axum::http::{HeaderMap, HeaderValue, StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Response};
use flate2::Compression;
use flate2::write::GzEncoder;

pub use versions::address_of;

/// Each file's path and text.
pub const ALL: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

const TYPES: [(&str, &str); 5] = [
    (".js", "text/javascript; charset=utf-8"),
    (".css", "text/css; charset=utf-8"),
    (".json", "application/json"),
    (".webmanifest", "application/manifest+json"),
    (".svg", "image/svg+xml"),
];

/// What stands in the first page where each answer has a nonce of its own.
const ONCE: &str = r#"nonce="once""#;

/// No script runs but those that are named and what they import; no text becomes markup; no other host is asked.
pub(crate) fn policy(scripts: &str) -> HeaderValue {
    let policy = format!(
        "default-src 'none'; script-src '{scripts}'; style-src 'self'; img-src 'self' blob:; connect-src 'self'; \
         manifest-src 'self'; worker-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; \
         frame-src blob:; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types worker"
    );
    policy.parse().expect("it is ASCII")
}

/// Whether a portal has served this text; the nonce of a first page is its own.
pub fn is_served(text: &str, served: &[u8]) -> bool {
    let Ok(served) = std::str::from_utf8(served) else { return false };
    let nonce = served.split("nonce=\"").nth(1).and_then(|it| it.split('"').next());
    let nonce = nonce.filter(|it| it.bytes().all(|it| it.is_ascii_hexdigit()));
    with_nonce(&versions::filled(text), nonce.unwrap_or_default()) == served
}

fn with_nonce(text: &str, nonce: &str) -> String {
    text.replace(ONCE, &format!("nonce=\"{nonce}\""))
}

static FILES: LazyLock<BTreeMap<&str, File>> =
    LazyLock::new(|| ALL.iter().map(|(path, text)| (*path, File::new(path, text))).collect());

struct File {
    text: Cow<'static, str>,
    address: String,
    kind: &'static str,
    tag: String,
    packed: OnceLock<Option<Vec<u8>>>,
}

impl File {
    fn new(path: &str, text: &'static str) -> Self {
        let kind =
            TYPES.iter().find(|(end, _)| path.ends_with(end)).map_or("text/plain", |it| it.1);
        let (address, text) = (address_of(path, text), versions::filled(text));
        let tag = format!("W/\"{}\"", versions::hash(&text));
        Self { text, address, kind, tag, packed: OnceLock::new() }
    }

    fn packed(&self) -> Option<&[u8]> {
        self.packed.get_or_init(|| gzip(&self.text, Compression::best())).as_deref()
    }
}

fn gzip(text: &str, level: Compression) -> Option<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(text.as_bytes()).and_then(|()| encoder.finish()).ok()
}

/// Each answer has a nonce of its own, so it is compressed each time. It repeats nothing from the request, so its size tells nothing.
fn first_page(text: &str, accepts_gzip: bool) -> Response {
    let nonce = crate::codes::reference();
    let headers = [
        (header::CONTENT_SECURITY_POLICY, policy(&format!("nonce-{nonce}"))),
        (header::VARY, HeaderValue::from_static("accept-encoding")),
    ];
    let page = with_nonce(text, &nonce);
    match accepts_gzip.then(|| gzip(&page, Compression::fast())).flatten() {
        Some(packed) => {
            (headers, [(header::CONTENT_ENCODING, "gzip")], Html(packed)).into_response()
        }
        None => (headers, Html(page)).into_response(),
    }
}

/// Those into which the pages are translated.
pub(crate) fn languages() -> Vec<&'static str> {
    ALL.iter().filter_map(|(path, _)| path.strip_prefix("/texts/")?.strip_suffix(".json")).collect()
}

/// For work on the pages: a debug build reads them from the checkout that `CARECORD_PORTAL_SOURCES` names.
fn from_sources(path: &str) -> Option<&'static File> {
    let is_allowed = cfg!(debug_assertions) && !path.contains("..");
    let checkout = std::env::var("CARECORD_PORTAL_SOURCES").ok().filter(|_| is_allowed)?;
    let folder = if path.starts_with("/sdk/javascript/src/") { "" } else { "/portal/web" };
    let index = if path == "/" { "index.html" } else { "" };
    let text = std::fs::read_to_string(format!("{checkout}{folder}{path}{index}")).ok()?;
    let file = File {
        address: String::new(),
        packed: OnceLock::from(None),
        ..File::new(path, text.leak())
    };
    Some(Box::leak(Box::new(file)))
}

/// The addresses of all files, which the service worker stores for offline use.
fn listing() -> Response {
    axum::Json(Vec::from_iter(FILES.values().map(|it| &it.address))).into_response()
}

pub(crate) async fn serve(uri: Uri, asked: HeaderMap) -> Response {
    if uri.path() == "/files.json" {
        return listing();
    }
    let Some(file) = from_sources(uri.path()).or_else(|| FILES.get(uri.path())) else {
        return (StatusCode::NOT_FOUND, "There is no such page.").into_response();
    };
    let says = |name, word: &str| {
        asked.get(name).and_then(|it| it.to_str().ok()).is_some_and(|it| it.contains(word))
    };
    let accepts_gzip = says(header::ACCEPT_ENCODING, "gzip");
    if uri.path() == "/" {
        return first_page(&file.text, accepts_gzip);
    }
    let is_versioned =
        uri.query().is_some() && uri.path_and_query().is_some_and(|it| *it == file.address);
    let headers = [
        (header::CONTENT_TYPE, file.kind),
        (header::ETAG, &file.tag),
        (
            header::CACHE_CONTROL,
            if is_versioned { "max-age=31536000, immutable" } else { "no-cache" },
        ),
        (header::VARY, "accept-encoding"),
    ];
    if says(header::IF_NONE_MATCH, &file.tag) {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    match accepts_gzip.then(|| file.packed()).flatten() {
        Some(packed) => (headers, [(header::CONTENT_ENCODING, "gzip")], packed).into_response(),
        None => (headers, &*file.text).into_response(),
    }
}
