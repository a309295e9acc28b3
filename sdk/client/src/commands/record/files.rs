//! The files from which records come and into which they go.

use std::fs::File;
use std::io::{Cursor, Read, Seek};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::Error;
use carecord_sdk::health::Person;

use crate::codes::Code;
use crate::commands::destination;
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;

/// Larger contents are split by their writer.
const CONTENT_BYTES_MAX: u64 = 256 << 20;
/// Up to this a file is read into memory.
pub(super) const WHOLE_BYTES_MAX: u64 = 512 << 10;
/// The name that stands for standard input and output.
pub(super) const STANDARD_STREAM: &str = "-";

/// A content that can be read more than once.
pub(in crate::commands) trait Content: Read + Seek + Send {}

impl<T: Read + Seek + Send> Content for T {}

/// Opens the file of a new record. What cannot be read twice, as a pipe, is held in memory: no plaintext goes to a disk.
pub(in crate::commands) fn content(path: &Path) -> Outcome<Box<dyn Content>> {
    let unread = |error: std::io::Error| Failure::file(path, &error);
    let source: Box<dyn Read> = if path == Path::new(STANDARD_STREAM) {
        Box::new(std::io::stdin())
    } else {
        let file = File::open(path).map_err(unread)?;
        if is_large(file.metadata().map_err(unread)?.len(), path)? {
            return Ok(Box::new(file));
        }
        Box::new(file)
    };
    let mut content = Vec::new();
    source.take(CONTENT_BYTES_MAX + 1).read_to_end(&mut content).map_err(unread)?;
    is_large(content.len() as u64, path)?;
    Ok(Box::new(Cursor::new(content)))
}

/// Writes a record to a file, once all of it is verified; answers its bytes and the transaction that tells of the access.
pub(super) async fn open(
    person: &Person,
    (id, purpose): (&Id, Purpose),
    path: &Path,
) -> Outcome<(u64, String)> {
    destination::check(path)?;
    let unwritten = |error: std::io::Error| Failure::file(path, &error);
    let Some(mut draft) = draft_beside(path) else {
        let opened = person.open_record(id, purpose).await.map_err(failed(path))?;
        std::fs::write(path, &opened.content).map_err(unwritten)?;
        return Ok((opened.content.len() as u64, opened.tx_id));
    };
    let (_, tx_id) = person.open_large_record(id, purpose, &draft).await.map_err(failed(path))?;
    draft.rewind().map_err(unwritten)?;
    let copied = File::create(path).and_then(|mut file| std::io::copy(&mut draft, &mut file));
    Ok((copied.map_err(unwritten)?, tx_id))
}

/// A file without a name, so that a command that is killed leaves nothing; none beside a device or a pipe, or in a closed folder.
fn draft_beside(path: &Path) -> Option<File> {
    if path.symlink_metadata().is_ok_and(|it| !it.is_file()) {
        return None;
    }
    let name = path.with_file_name(format!(".carecord-{}", std::process::id()));
    let draft = File::options().read(true).write(true).create_new(true).mode(0o600).open(&name);
    draft.and_then(|draft| std::fs::remove_file(name).map(|()| draft)).ok()
}

fn is_large(bytes: u64, path: &Path) -> Outcome<bool> {
    if bytes > CONTENT_BYTES_MAX {
        let cause = format!("a record can have at most {CONTENT_BYTES_MAX} bytes");
        return Err(Failure::new(Code::Argument, cause)
            .at(path.display())
            .hint("split the file, and store each part as a record"));
    }
    Ok(bytes > WHOLE_BYTES_MAX)
}

pub(super) fn failed(path: &Path) -> impl Fn(Error) -> Failure {
    move |error| match error {
        Error::File(error) => Failure::file(path, &error),
        error => from_sdk(&error),
    }
}
