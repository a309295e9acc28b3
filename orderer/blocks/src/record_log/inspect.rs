//! Reads one segment file without opening its log, for tools that search or move files.

use std::io;
use std::path::Path;
use std::sync::Arc;

use super::format::{self, HEAD};
use super::read::{Scan, Segment, Shared};
use crate::Error;
use crate::storage::open_read_only;

/// The records of a segment file, which may be in use. An unfinished last record gives an error.
pub fn scan_segment(path: &Path) -> Result<Scan, Error> {
    let described = path.display().to_string();
    let failed = |source| Error::Io { file: described.clone(), source };
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let base = format::segment_base(&name);
    let base = base.ok_or_else(|| failed(io::Error::other("it is not a segment of a log")))?;
    let file = open_read_only(path).map_err(failed)?;
    let end = base.saturating_add(file.size().map_err(failed)?);
    let segment = Arc::new(Segment { base, name, described, file });
    Ok(Scan::new(Arc::new(Shared::new(vec![segment], end)), base + HEAD as u64, end))
}

/// The bytes of any file. If it is a segment, its decompressed records follow, so that a search for text finds them.
pub fn read_expanded(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = std::fs::read(path)?;
    for record in scan_segment(path).into_iter().flat_map(Scan::records).flatten() {
        bytes.extend_from_slice(&record.bytes);
    }
    Ok(bytes)
}
