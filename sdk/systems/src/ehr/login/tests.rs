use serde_json::{Value, json};

use crate::ehr::http::get;
use crate::ehr::http::test_server::{Seen, TestServer, file, reply};

/// Issues `token-0`, `token-1` and so on, with this `expires_in`.
async fn issuer(expires_in: Value) -> TestServer {
    TestServer::start(move |_, before| {
        let token = json!({"access_token": format!("token-{before}"), "expires_in": expires_in});
        reply(200, &[], token.to_string())
    })
    .await
}

/// Serves one document, and 404 for everything else.
async fn announcing(path: &'static str, document: Value) -> TestServer {
    TestServer::start(move |seen, _| match seen.path == path {
        true => reply(200, &[], document.to_string()),
        false => reply(404, &[], ""),
    })
    .await
}

/// Asks twice, and returns the tokens that the server saw.
async fn ask_twice(server: &TestServer, options: &[&str]) -> Vec<String> {
    let secret = file("\u{feff}s3:cr+t\r\n");
    let client = ["--client-id", "ward", "--client-secret-file", secret.path().to_str().unwrap()];
    let http = server.client(&[&client, options].concat());
    for _ in 0..2 {
        http.ask(get, "Patient/1").await.unwrap();
    }
    server.seen().into_iter().filter_map(|it| it.authorization).collect()
}

#[tokio::test]
async fn a_secret_goes_to_the_given_endpoint_with_the_given_scopes() {
    let (issuer, server) = (issuer(json!(300)).await, announcing("", Value::Null).await);
    let options = ["--token-url", &issuer.origin, "--scope", "a.read b.read", "--scope", "c.rs"];
    assert_eq!(ask_twice(&server, &options).await, ["Bearer token-0"; 2]);
    let Seen { authorization, body, .. } = &issuer.seen()[0];
    let basic = format!("Basic {}", data_encoding::BASE64.encode(b"ward:s3%3Acr%2Bt"));
    assert_eq!(authorization, &Some(basic));
    assert_eq!(body, "grant_type=client_credentials&scope=a.read+b.read+c.rs");
    assert_eq!(server.seen().len(), 2);
}

#[tokio::test]
async fn a_secret_is_posted_if_the_user_or_the_server_says_so() {
    for (method, options) in [("client_secret_post", &[][..]), ("", &["--client-auth", "post"])] {
        let issuer = issuer(Value::Null).await;
        let smart = json!({"token_endpoint": issuer.origin, "token_endpoint_auth_methods_supported": [method]});
        let server = announcing("/fhir/.well-known/smart-configuration", smart).await;
        ask_twice(&server, &[options, &["--scope", ""]].concat()).await;
        let Seen { authorization, body, .. } = &issuer.seen()[0];
        assert_eq!(authorization, &None);
        assert_eq!(body, "grant_type=client_credentials&client_id=ward&client_secret=s3%3Acr%2Bt");
    }
}

#[tokio::test]
async fn an_endpoint_is_found_in_the_capability_statement_and_an_expired_token_is_not_sent() {
    let issuer = issuer(json!("0")).await;
    let uris = json!([{"extension": [{"url": "token", "valueUri": issuer.origin}]}]);
    let server = announcing("/fhir/metadata", json!({"rest": [{"security": {"extension": uris}}]}));
    assert_eq!(ask_twice(&server.await, &[]).await, ["Bearer token-0", "Bearer token-1"]);
}

#[tokio::test]
async fn a_refused_login_gives_the_servers_reason() {
    let error = json!({"error": "invalid_scope", "error_description": "No wildcards"});
    let server = TestServer::start(move |_, _| reply(400, &[], error.to_string())).await;
    let (secret, url) = (file("secret"), format!("{}/token", server.origin));
    let secret = secret.path().to_str().unwrap();
    let http = server.client(&[
        "--client-id",
        "ward",
        "--client-secret-file",
        secret,
        "--token-url",
        &url,
    ]);
    let failure = http.ask(get, "Patient/1").await.unwrap_err();
    assert_eq!(failure.code(), "CR-EHR-003");
    assert!(failure.cause().ends_with("(invalid_scope: No wildcards)"), "{failure}");
}

#[tokio::test]
async fn a_type_that_always_gets_401_costs_one_new_token() {
    let issuer = issuer(json!(3600)).await;
    let server = TestServer::start(|_, _| reply(401, &[], "")).await;
    let secret = file("secret");
    let client = ["--client-id", "ward", "--client-secret-file", secret.path().to_str().unwrap()];
    let http = server.client(&[&client[..], &["--token-url", &issuer.origin]].concat());
    for _ in 0..5 {
        assert_eq!(http.attempt(get, "RelatedPerson").await.unwrap().status(), 401);
    }
    assert_eq!(issuer.seen().len(), 2);
}

#[tokio::test]
async fn a_retried_token_request_has_a_new_assertion_that_the_printed_key_verifies() {
    use aws_lc_rs::signature as ecdsa;
    let server = TestServer::start(|_, before| {
        reply(if before == 0 { 503 } else { 200 }, &[], r#"{"access_token": "t"}"#)
    })
    .await;
    let pair = ecdsa::EcdsaKeyPair::generate(&ecdsa::ECDSA_P384_SHA384_FIXED_SIGNING).unwrap();
    let key =
        file(&pem::encode(&pem::Pem::new("PRIVATE KEY", pair.to_pkcs8v1().unwrap().as_ref())));
    let key = key.path().to_str().unwrap();
    let http = server.client(&["--client-id", "ward", "--key", key, "--token-url", &server.origin]);
    http.login.token(&http, None).await.unwrap();
    let [first, second] = &server.seen()[..] else { panic!("two requests") };
    assert_ne!(first.body, second.body);

    let bytes = |text: &str| data_encoding::BASE64URL_NOPAD.decode(text.as_bytes()).unwrap();
    let jwk = &http.login.credentials.registration().unwrap()["jwks"]["keys"][0];
    let [x, y] = ["x", "y"].map(|it| bytes(jwk[it].as_str().unwrap()));
    let public =
        ecdsa::UnparsedPublicKey::new(&ecdsa::ECDSA_P384_SHA384_FIXED, [vec![4], x, y].concat());
    let (signed, signature) = second.body.rsplit_once('=').unwrap().1.rsplit_once('.').unwrap();
    public.verify(signed.as_bytes(), &bytes(signature)).unwrap();
}
