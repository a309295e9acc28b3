//! The bearer token with which Prometheus reads `/metrics`. It opens no other path.

use std::path::{Path, PathBuf};

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderMap, header::AUTHORIZATION};
use axum::middleware::{Next, from_fn};

use super::Caller;

/// A shorter token, such as that of an emptied file, is never accepted.
const TOKEN_BYTES_MIN: usize = 32;

/// Lets callers without a certificate read `/metrics` if they present the token in `file`.
pub fn with_metrics_token(routes: Router, file: PathBuf) -> Router {
    routes.layer(from_fn(move |mut request: Request, next: Next| {
        if request.uri().path() == "/metrics" && is_presented(request.headers(), &file) {
            request.extensions_mut().insert(Caller::Verified);
        }
        next.run(request)
    }))
}

/// The file is read for each request, so replacing it revokes the old token at once.
pub(super) fn is_presented(headers: &HeaderMap, file: &Path) -> bool {
    let given = headers.get(AUTHORIZATION).and_then(|it| it.as_bytes().strip_prefix(b"Bearer "));
    let Some(given) = given.filter(|it| it.len() >= TOKEN_BYTES_MIN) else { return false };
    std::fs::read(file).is_ok_and(|token| equal_in_constant_time(given, token.trim_ascii()))
}

fn equal_in_constant_time(a: &[u8], b: &[u8]) -> bool {
    let difference = a.iter().zip(b).fold(0, |all, (a, b)| std::hint::black_box(all | (a ^ b)));
    a.len() == b.len() && difference == 0
}

#[cfg(test)]
mod tests {
    use tower::ServiceExt;

    use super::*;
    use crate::{Operations, Registry, Version, logging::LogSpec};

    #[tokio::test]
    async fn the_current_token_opens_metrics_and_nothing_else() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let operations = Operations {
            registry: Registry::new(),
            logspec: LogSpec::detached("info").unwrap(),
            health: Vec::new(),
            version: Version { commit: String::new(), version: String::new() },
        };
        let routes = with_metrics_token(operations.routes(), file.path().to_owned());
        let (token, longer, other) = ("a".repeat(64), "a".repeat(65), "b".repeat(64));
        for (stored, given, path, status) in [
            (token.as_str(), token.as_str(), "/metrics", 200),
            (&token, &token, "/logspec", 401),
            (&token, &token, "/tx/00", 401),
            (&token, &longer, "/metrics", 401),
            (&other, &token, "/metrics", 401),
            ("", "", "/metrics", 401),
        ] {
            std::fs::write(file.path(), format!("{stored}\n")).unwrap();
            let request = axum::http::Request::get(path)
                .header(AUTHORIZATION, format!("Bearer {given}"))
                .extension(Caller::Anonymous)
                .body(axum::body::Body::empty());
            let answer = routes.clone().oneshot(request.unwrap()).await.unwrap();
            assert_eq!(answer.status().as_u16(), status, "{path} with {given:?}");
        }
    }
}
