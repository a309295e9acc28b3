//! `/metrics` of a service: what its process uses, and how near that is to its limits.

use axum::{Router, routing::get};
use carecord_monitoring::{Registry, operations};
use tokio::net::TcpListener;

/// Serves over plain HTTP until the future is dropped.
pub(crate) async fn serve(listener: TcpListener) {
    let registry = Registry::new();
    let render = async move || String::from_utf8_lossy(&registry.render()).into_owned();
    operations::serve(listener, None, Router::new().route("/metrics", get(render))).await;
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpStream;

    use super::*;

    #[tokio::test]
    async fn a_scrape_has_the_open_resources() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut scraper = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        tokio::spawn(serve(listener));
        scraper.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").await.unwrap();
        let mut answer = String::new();
        scraper.read_to_string(&mut answer).await.unwrap();
        for resource in ["streams", "connections", "tasks", "descriptors"] {
            let series = format!("\ncarecord_open_resources{{resource=\"{resource}\"}} ");
            assert!(answer.contains(&series), "{answer}");
        }
    }
}
