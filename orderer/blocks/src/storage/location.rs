//! Where archived segments are: in a directory or in S3.

use std::fmt;
use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::{StoredFile, create_folder};

/// Bytes that are copied at a time. S3 needs at least 5 MiB for each part of an upload.
const PART_BYTES: u64 = 8 << 20;

/// An archive, or one file in it.
#[derive(Debug, Clone)]
pub(crate) enum Location {
    Path(PathBuf),
    #[cfg(feature = "s3")]
    S3(super::s3::Object),
}

impl Location {
    pub(crate) fn parse(text: &str) -> io::Result<Self> {
        let unsupported = |reason| Err(io::Error::new(io::ErrorKind::Unsupported, reason));
        match text.split_once("://") {
            None => std::path::absolute(text).map(Self::Path),
            #[cfg(feature = "s3")]
            Some(("s3", address)) => super::s3::Object::parse(address).map(Self::S3),
            #[cfg(not(feature = "s3"))]
            Some(("s3", _)) => unsupported("an archive in S3 needs a build with `--features s3`"),
            Some(_) => unsupported("an archive is a directory or s3://BUCKET/PREFIX"),
        }
    }

    pub(crate) fn join(&self, name: &str) -> Self {
        match self {
            Self::Path(path) => Self::Path(path.join(name)),
            #[cfg(feature = "s3")]
            Self::S3(prefix) => Self::S3(prefix.join(name)),
        }
    }

    pub(crate) fn is_in(&self, archive: &Self) -> bool {
        Path::new(&self.to_string()).parent() == Some(Path::new(&archive.to_string()))
    }

    /// A file is opened for each read, so that its file system can be mounted again.
    pub(crate) fn read_at(&self, buf: &mut [u8], offset: u64) -> io::Result<()> {
        self.named(match self {
            Self::Path(path) => File::open(path).and_then(|it| it.read_exact_at(buf, offset)),
            #[cfg(feature = "s3")]
            Self::S3(object) => object.read_at(buf, offset),
        })
    }

    /// Stores a copy of `source` durably.
    pub(crate) fn write(&self, source: &dyn StoredFile) -> io::Result<()> {
        let (size, read) = (source.size()?, |part: &mut [u8], at| source.read_at(part, at));
        self.named(match self {
            Self::Path(path) => create_folder(path.parent().unwrap_or(path)).and_then(|()| {
                replace_file(path, |out| each_part(size, read, |part| out.write_all(part)))
            }),
            #[cfg(feature = "s3")]
            Self::S3(object) => object.write(|put| each_part(size, read, put)),
        })
    }

    /// The error loses its kind: a missing archive must not pass for a missing log.
    fn named(&self, result: io::Result<()>) -> io::Result<()> {
        result.map_err(|error| io::Error::other(format!("archived segment {self}: {error}")))
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Path(path) => path.display().fmt(f),
            #[cfg(feature = "s3")]
            Self::S3(object) => object.fmt(f),
        }
    }
}

/// Reads `size` bytes in parts, and passes each to `take`.
pub(crate) fn each_part(
    size: u64,
    read: impl Fn(&mut [u8], u64) -> io::Result<()>,
    mut take: impl FnMut(&[u8]) -> io::Result<()>,
) -> io::Result<()> {
    let mut part = Vec::new();
    for offset in (0..size).step_by(PART_BYTES as usize) {
        part.resize((size - offset).min(PART_BYTES) as usize, 0);
        read(&mut part, offset)?;
        take(&part)?;
    }
    Ok(())
}

/// Writes a file durably. Until that is done, an earlier file of this name stays as it is.
pub(crate) fn replace_file(
    path: &Path,
    fill: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let mut draft = carecord_files::Draft::create(path, carecord_files::SECRET_MODE)?;
    fill(&mut draft)?;
    draft.commit()
}
