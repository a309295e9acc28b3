//! Reads a file of any size in pieces that end between two resources.

use std::io::{self, BufRead, BufReader, Read};

use carecord_sdk::fhir::read::FILE_BYTES_MAX;
use flate2::bufread::MultiGzDecoder;

use crate::ehr::contents::{Contents, Format};
use crate::ehr::http::gzip;

pub(super) const PIECE_BYTES: usize = 4 << 20;
/// A compressed file may be compressed again for the transfer.
const GZIP_LAYERS_MAX: usize = 2;

/// Each piece with the number of lines before it. A piece that ends the reading early has a fault.
pub(super) fn pieces<'a>(
    file: impl Read + 'a,
    piece_bytes: usize,
) -> impl Iterator<Item = (usize, Contents)> {
    let (mut rest, mut lines) = (Some(unpacked(file)), 0);
    std::iter::from_fn(move || {
        let before = lines;
        let read = rest.take()?.and_then(|mut reader| {
            let piece = next_piece(&mut reader, piece_bytes, &mut lines)?;
            let has_more = piece.len() <= FILE_BYTES_MAX && !reader.fill_buf()?.is_empty();
            rest = has_more.then_some(Ok(reader));
            Ok(Contents::read(&piece, Format::Ndjson))
        });
        Some((
            before,
            read.unwrap_or_else(|it| {
                Contents::unreadable(format!("the data is damaged or truncated: {it}"))
            }),
        ))
    })
}

fn unpacked<'a>(file: impl Read + 'a) -> io::Result<Box<dyn BufRead + 'a>> {
    let mut reader: Box<dyn BufRead + 'a> = Box::new(BufReader::new(file));
    for _ in 0..GZIP_LAYERS_MAX {
        if gzip::is_packed(reader.fill_buf()?) {
            reader = Box::new(BufReader::new(MultiGzDecoder::new(reader)));
        }
    }
    Ok(reader)
}

/// Indented JSON and UTF-16 have no line break between `}` and `{`, so they stay in one piece.
fn next_piece(reader: &mut impl BufRead, bytes: usize, lines: &mut usize) -> io::Result<Vec<u8>> {
    let (mut reader, mut piece) = (reader.take(FILE_BYTES_MAX as u64 + 1), Vec::new());
    while reader.read_until(b'\n', &mut piece)? > 0 {
        *lines += 1;
        if piece.len() >= bytes
            && reader.fill_buf()?.starts_with(b"{")
            && piece.trim_ascii_end().ends_with(b"}")
        {
            break;
        }
    }
    Ok(piece)
}
