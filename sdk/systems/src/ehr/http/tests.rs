use serde_json::json;

use super::test_server::{TestServer, access, gzip, reply};
use super::*;

async fn redirecting_to(target: String) -> TestServer {
    TestServer::start(move |seen, _| match seen.path.as_str() {
        "/fhir/moved" => reply(307, &[("location", &target)], ""),
        "/guarded" if seen.authorization.is_none() => reply(401, &[], ""),
        _ => reply(200, &[], "here"),
    })
    .await
}

async fn download(http: &Http, address: &str, needs_token: bool) -> Outcome<String> {
    let spool = Arc::new(Spool::new(&std::env::temp_dir()).unwrap());
    let answer = http.download(address, needs_token, &spool).await?;
    let slots = answer.extensions().get::<Vec<_>>().cloned().unwrap_or_default();
    Ok(std::io::read_to_string(spool.reader(&slots)).unwrap())
}

#[tokio::test]
async fn a_redirect_keeps_the_token_only_within_the_origin() {
    let server = redirecting_to("../there".to_owned()).await;
    let (http, _token) = server.client_with_token(&[]);
    assert!(!is_from_elsewhere(&http.ask(get, "moved").await.unwrap()));
    assert_eq!(server.paths(), ["/fhir/moved with token", "/there with token"]);

    let store = TestServer::start(|_, _| reply(404, &[], "")).await;
    let server = redirecting_to(format!("{}/there", store.origin)).await;
    let (http, _token) = server.client_with_token(&[]);
    assert!(is_from_elsewhere(&http.ask(get, "moved").await.unwrap()));
    assert_eq!(store.paths(), ["/there"]);
}

#[tokio::test]
async fn a_redirected_file_gets_the_token_only_if_the_same_origin_asks_for_it() {
    for (target, asked) in [
        ("/signed?key=1", &["/signed?key=1"][..]),
        ("/guarded", &["/guarded", "/guarded with token"]),
    ] {
        let server = redirecting_to(target.to_owned()).await;
        let (http, _token) = server.client_with_token(&[]);
        assert_eq!(download(&http, "moved", true).await.unwrap(), "here");
        assert_eq!(server.paths()[1..], *asked);
    }
}

#[tokio::test]
async fn a_post_is_not_repeated_at_another_origin_and_a_loop_ends() {
    let other = TestServer::start(|_, _| reply(200, &[], "")).await;
    let server = redirecting_to(other.origin.clone()).await;
    let address = format!("{}/fhir/moved", server.origin);
    let sent =
        server.client(&[]).send(|| Ok((Request::post("/"), "secret".into())), &address).await;
    assert!(sent.unwrap_err().cause().contains("only a GET"));
    assert!(other.seen().is_empty());

    let server = redirecting_to("moved".to_owned()).await;
    let failure = server.client(&[]).ask(get, "moved").await.unwrap_err();
    assert!(failure.cause().contains("more than 10 times"), "{failure}");
}

#[tokio::test]
async fn a_file_host_gets_the_token_only_if_it_is_allowed() {
    let store = TestServer::start(|_, _| reply(200, &[], "")).await;
    let server = TestServer::start(|_, _| reply(500, &[], "")).await;
    let (host, file) = (store.origin.replace("http://", ""), format!("{}/1", store.origin));
    let (http, _token) = server.client_with_token(&[]);
    let failure = download(&http, &file, true).await.unwrap_err();
    assert!(failure.cause().ends_with(&format!("--file-host {host}")), "{failure}");
    download(&http, &file, false).await.unwrap();

    let (http, _token) = server.client_with_token(&["--file-host", &host]);
    download(&http, &file, false).await.unwrap();
    download(&http, &file, true).await.unwrap();
    assert!(http.ask(get, &file).await.is_err());
    assert_eq!(store.paths(), ["/1", "/1", "/1 with token"]);
}

#[test]
fn a_server_with_tls_cannot_link_to_a_url_without() {
    let http = Http::new("https://ehr.invalid/fhir", &access(&[])).unwrap();
    assert_eq!(http.resolve("/job?a=b|c").unwrap().as_str(), "https://ehr.invalid/job?a=b%7Cc");
    for address in ["http://ehr.invalid/fhir/1", "http://localhost/1", "https://a:b@ehr.invalid/"] {
        assert!(http.resolve(address).is_err(), "{address}");
    }
}

#[tokio::test]
async fn gzip_is_unpacked_whole_or_refused() {
    let server = TestServer::start(|seen, _| {
        let body = match seen.path.as_str() {
            "/fhir/members" => [gzip("one\n"), gzip("two\n")].concat(),
            "/fhir/cut" => gzip("one\ntwo\n")[..18].to_vec(),
            _ => gzip(vec![b' '; 2 << 20]),
        };
        reply(200, &[("content-encoding", "gzip")], body)
    })
    .await;
    let mut http = server.client(&[]);
    http.transport.bytes_max = 1 << 20;
    assert_eq!(http.ask(get, "members").await.unwrap().body(), "one\ntwo\n");
    let failure = http.ask(get, "large").await.unwrap_err();
    assert_eq!(failure.cause(), "GET large: the unpacked data is larger than 1 MiB");
    assert!(http.ask(get, "cut").await.unwrap_err().cause().ends_with("damaged or truncated"));
}

#[tokio::test]
async fn a_refusal_names_the_request_and_the_reason_but_no_identifier() {
    let server = TestServer::start(|_, _| {
        let issues = json!([
            {"severity": "information", "code": "informational"},
            {"severity": "error", "code": "forbidden", "diagnostics": "Scope\nmissing"},
        ]);
        reply(403, &[], json!({"resourceType": "OperationOutcome", "issue": issues}).to_string())
    })
    .await;
    let (http, search) = (server.client(&[]), "Goal?patient=1&identifier=mrn|77");
    let expected = "GET Goal?patient=1&identifier=...: the server responded with 403 Forbidden \
        (forbidden: Scope missing; informational)";
    let refusal = Refusal::of(&http.attempt(get, search).await.unwrap()).unwrap();
    assert_eq!(refusal.to_string(), expected);
    assert_eq!(http.ask(get, search).await.unwrap_err().cause(), expected);
}
