#[cfg(feature = "s3")]
mod s3;

use super::*;
use crate::tree::CHUNK_BYTES;

/// The peer's own folder, and an object store if there are any in this build.
fn all(dir: &Path) -> Vec<Contents> {
    vec![
        Contents::open(dir).unwrap(),
        #[cfg(feature = "s3")]
        Contents::of(Arc::new(object_store::memory::InMemory::new()), "vault".into()),
    ]
}

/// Runs a test beside the runtime's threads, as the service does.
async fn blocking(test: impl FnOnce(&Contents) + Clone + Send + 'static) {
    let dir = tempfile::tempdir().unwrap();
    for contents in all(dir.path()) {
        let test = test.clone();
        tokio::task::spawn_blocking(move || test(&contents)).await.unwrap();
    }
}

fn bytes(size: usize) -> Vec<u8> {
    (0..size).map(|at| (at / 7 + at % 251) as u8).collect()
}

fn put(contents: &Contents, cid: &str, bytes: &[u8]) -> Result<(), Error> {
    let mut incoming = contents.begin(cid, bytes.len() as u64)?;
    for piece in bytes.chunks(100_000) {
        incoming.write(piece)?;
    }
    incoming.finish()?.place()
}

fn read(contents: &Contents, cid: &str) -> Result<Vec<u8>, Error> {
    let chunks: Result<Vec<_>, _> = contents.stored(cid)?.all()?.collect();
    Ok(chunks?.concat())
}

#[tokio::test]
async fn a_content_comes_back_as_it_went_in_until_it_is_removed() {
    blocking(|contents| {
        // The last one is longer than a part of an upload to an object store.
        for size in [0, 1, CHUNK_BYTES, 2_500_000, 13 << 20] {
            let bytes = bytes(size);
            let cid = content::id(&bytes);
            assert!(!contents.has(&cid).unwrap());
            put(contents, &cid, &bytes).unwrap();
            put(contents, &cid, &bytes).unwrap(); // twice does no harm
            assert!(contents.has(&cid).unwrap());
            assert!(read(contents, &cid).unwrap() == bytes, "{size}");
            contents.remove(&cid).unwrap();
            contents.remove(&cid).unwrap();
            assert!(!contents.has(&cid).unwrap());
            assert!(matches!(contents.stored(&cid), Err(Error::NoContent)));
        }
    })
    .await;
}

#[tokio::test]
async fn chunks_are_read_from_any_place_on() {
    blocking(|contents| {
        let bytes = bytes(3 * CHUNK_BYTES + 5);
        let cid = content::id(&bytes);
        put(contents, &cid, &bytes).unwrap();
        let stored = contents.stored(&cid).unwrap();
        for (numbers, part) in [
            (0..1, 0..CHUNK_BYTES),
            (1..3, CHUNK_BYTES..3 * CHUNK_BYTES),
            (3..4, 3 * CHUNK_BYTES..bytes.len()),
            (2..2, 0..0),
        ] {
            let read: Result<Vec<_>, _> = stored.chunks(numbers).unwrap().collect();
            assert!(read.unwrap().concat() == bytes[part]);
        }
    })
    .await;
}

#[tokio::test]
async fn a_tree_that_is_lost_or_cut_is_made_anew() {
    blocking(|contents| {
        let bytes = bytes(CHUNK_BYTES + 5);
        let cid = content::id(&bytes);
        put(contents, &cid, &bytes).unwrap();
        let tree = tree_of(&name(&cid).unwrap());
        contents.files.remove(&tree).unwrap();
        assert!(read(contents, &cid).unwrap() == bytes);
        assert!(contents.files.has(&tree).unwrap());
        contents.files.put(&tree, b"cut").unwrap();
        assert!(read(contents, &cid).unwrap() == bytes);
    })
    .await;
}

#[tokio::test]
async fn wrong_bytes_leave_nothing_behind() {
    blocking(|contents| {
        let cid = content::id(b"announced");
        assert!(matches!(put(contents, &cid, b"different"), Err(Error::ContentMismatch)));
        let mut incoming = contents.begin(&cid, 3).unwrap();
        assert!(matches!(incoming.write(b"four"), Err(Error::TooLarge { max: 3 })));
        drop(incoming);
        let wrong = put(contents, &cid, &bytes(13 << 20));
        assert!(matches!(wrong, Err(Error::ContentMismatch)));
        assert!(matches!(contents.stored(&cid), Err(Error::NoContent)));
    })
    .await;
}

#[tokio::test]
async fn no_path_can_be_named_in_place_of_a_content_id() {
    blocking(|contents| {
        for name in ["", "..", "../../etc/passwd", "a/b"] {
            assert!(matches!(contents.stored(name), Err(Error::Malformed(_))), "{name}");
            assert!(matches!(contents.begin(name, 1), Err(Error::Malformed(_))), "{name}");
        }
        let begun = contents.begin(&content::id(b""), CONTENT_BYTES_MAX + 1);
        assert!(matches!(begun, Err(Error::TooLarge { .. })));
    })
    .await;
}

#[test]
fn what_a_crash_left_half_written_is_gone_after_the_next_start() {
    let dir = tempfile::tempdir().unwrap();
    let contents = Contents::open(dir.path()).unwrap();
    let mut incoming = contents.begin(&content::id(b"four"), 4).unwrap();
    incoming.write(b"fo").unwrap();
    std::mem::forget(incoming);
    let waiting = || std::fs::read_dir(dir.path().join("incoming")).unwrap().count();
    assert_eq!(waiting(), 1);
    Contents::open(dir.path()).unwrap();
    assert_eq!(waiting(), 0);
}
