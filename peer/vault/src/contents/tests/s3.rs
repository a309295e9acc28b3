//! Contents in the S3 server of the check `vault-s3`, when requests fail.

use std::io::{Read, copy};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::time::Duration;

use super::*;

/// Runs a test beside the runtime's threads. It gets the contents at `address`, with one variable changed.
async fn over(address: &str, changed: [&str; 2], test: impl FnOnce(&Contents) + Send + 'static) {
    let options = std::env::vars().filter(|(name, _)| name.starts_with("AWS_"));
    let contents =
        Contents::at(address, options.chain([changed.map(str::to_owned).into()])).unwrap();
    tokio::task::spawn_blocking(move || test(&contents)).await.unwrap();
}

/// A proxy that passes on at most `pieces` times 64 KiB of each connection's answers, with a pause after each piece.
fn bad_line(pieces: usize, pause: Duration) -> String {
    let server = std::env::var("AWS_ENDPOINT").unwrap().replace("http://", "");
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let relay = move |client: TcpStream, server: TcpStream| {
        std::thread::scope(|scope| {
            scope.spawn(|| copy(&mut &client, &mut &server));
            for _ in 0..pieces {
                drop(copy(&mut (&server).take(64 << 10), &mut &client));
                std::thread::sleep(pause);
            }
            drop(client.shutdown(Shutdown::Both));
        });
    };
    std::thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let server = TcpStream::connect(&server).unwrap();
            std::thread::spawn(move || relay(client, server));
        }
    });
    address
}

fn round_trip(contents: &Contents) {
    let bytes = bytes(4 << 20);
    let cid = content::id(&bytes);
    put(contents, &cid, &bytes).unwrap();
    assert!(read(contents, &cid).unwrap() == bytes);
}

fn folder(name: &str) -> String {
    format!("{}-{name}", std::env::var("CARECORD_S3").expect("CARECORD_S3 names a bucket"))
}

#[tokio::test]
async fn a_denial_is_not_taken_for_an_absence() {
    over(&folder("denied"), ["AWS_SECRET_ACCESS_KEY", "wrong"], |contents| {
        let cid = content::id(b"any");
        assert!(matches!(contents.has(&cid), Err(Error::Objects { .. })));
        assert!(matches!(contents.stored(&cid), Err(Error::Objects { .. })));
        assert!(matches!(contents.remove(&cid), Err(Error::Versions)));
    })
    .await;
}

#[tokio::test]
async fn a_bucket_with_object_lock_takes_nothing_and_erases_nothing() {
    over("s3://locked/hospital-a", ["AWS_CHECKSUM_ALGORITHM", "sha256"], |contents| {
        let cid = content::id(b"old");
        assert!(matches!(contents.begin(&cid, 3), Err(Error::Versions)));
        contents.files.put(&name(&cid).unwrap(), b"old").unwrap();
        assert!(matches!(contents.remove(&cid), Err(Error::Versions)));
        assert!(contents.has(&cid).unwrap());
    })
    .await;
}

#[tokio::test]
async fn a_download_that_breaks_off_goes_on_where_it_ended() {
    over(&folder("broken"), ["AWS_ENDPOINT", &bad_line(16, Duration::ZERO)], round_trip).await;
}

#[tokio::test]
async fn a_download_of_more_than_half_a_minute_is_whole() {
    let line = bad_line(100, Duration::from_millis(550));
    over(&folder("slow"), ["AWS_ENDPOINT", &line], round_trip).await;
}
