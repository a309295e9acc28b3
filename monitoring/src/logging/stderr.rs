//! Where lines go: to standard error or on request to standard output, each event as one line whatever its texts hold.

use std::io::{self, Write};
use std::sync::LazyLock;

use rustix::fs::{FallocateFlags, fallocate, fstat};

/// Room that is kept behind the end of a log file: a node that ends for a full disk must be able to say so.
const RESERVE_BYTES: u64 = 256 << 10;

static TO_STDOUT: LazyLock<bool> =
    LazyLock::new(|| std::env::var_os("CARECORD_LOG_STDOUT").is_some());

/// Takes a whole event with each write.
pub(super) struct OneLine;

impl Write for OneLine {
    fn write(&mut self, event: &[u8]) -> io::Result<usize> {
        let line = one_line(event);
        let written =
            if *TO_STDOUT { io::stdout().write_all(&line) } else { io::stderr().write_all(&line) };
        written.map(|()| event.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Does nothing for a terminal or a pipe, and where the file system cannot.
pub(super) fn reserve() {
    if let Ok(Ok(end)) = fstat(io::stderr()).map(|file| u64::try_from(file.st_size)) {
        let _ = fallocate(io::stderr(), FallocateFlags::KEEP_SIZE, end, RESERVE_BYTES);
    }
}

fn one_line(event: &[u8]) -> Vec<u8> {
    let parts = event.split(|byte| b"\r\n".contains(byte)).map(<[u8]>::trim_ascii);
    let mut line = Vec::from_iter(parts.filter(|part| !part.is_empty())).join(&b"; "[..]);
    line.push(b'\n');
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_and_its_hint_are_one_line_and_nobodys_text_begins_another() {
        assert_eq!(
            one_line(b"error: full\n  hint: free some\n"),
            b"error: full; hint: free some\n"
        );
        assert_eq!(one_line(b"name=a\r\nINFO forged\n"), b"name=a; INFO forged\n");
    }
}
