//! Rotates `logs/NAME.log` of a network directory, where a process without a supervisor writes its output.
//!
//! The process copies the file to `NAME.log.1` and empties it. The file keeps its identity, so the descriptors of the process and
//! of whoever follows the log stay valid.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_files::{Draft, SECRET_MODE};

use crate::state::NetworkDir;

/// The size at which a log is rotated.
const LOG_BYTES_MAX: u64 = 32 << 20;
const CHECK_INTERVAL: Duration = Duration::from_secs(30);

/// Rotates the standard error of this process from now on, if that is a log of a network directory.
pub(crate) fn keep_bounded() {
    let Some(log) = std::fs::read_link("/proc/self/fd/2").ok().filter(|path| is_log(path)) else {
        return;
    };
    let rotating = std::thread::Builder::new().name("log-rotation".to_owned()).spawn(move || {
        loop {
            std::thread::sleep(CHECK_INTERVAL);
            if let Err(error) = rotate_if_full(&log, LOG_BYTES_MAX) {
                tracing::warn!(%error, "the log was not rotated, or its old lines were lost");
            }
        }
    });
    if let Err(error) = rotating {
        tracing::warn!(%error, "the log will not be rotated");
    }
}

fn is_log(path: &Path) -> bool {
    let name = path.file_stem().and_then(|name| name.to_str());
    let dir = path.ancestors().nth(2).and_then(|root| NetworkDir::new(root).ok());
    name.zip(dir).is_some_and(|(name, dir)| dir.has_network() && dir.log(name) == path)
}

fn rotate_if_full(log: &Path, bytes_max: u64) -> io::Result<()> {
    if !log.metadata().is_ok_and(|found| found.len() >= bytes_max) {
        return Ok(());
    }
    let mut file = File::options().read(true).write(true).open(log)?;
    // No line of this process can fall between the copy and the truncation.
    let _outputs = (io::stdout().lock(), io::stderr().lock());
    let copied = copy_end(&mut file, &previous(log), 2 * bytes_max);
    // The log is emptied even without a copy: on a full disk, the node needs the space more.
    file.set_len(0)?;
    copied
}

/// A log that an earlier release wrote can have any size, so only its end is kept.
fn copy_end(file: &mut File, to: &Path, bytes_max: u64) -> io::Result<()> {
    carecord_files::remove(to)?;
    file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(bytes_max)))?;
    let mut copy = Draft::create(to, SECRET_MODE)?;
    io::copy(&mut file.take(bytes_max), &mut copy)?;
    copy.commit()
}

fn previous(log: &Path) -> PathBuf {
    log.with_extension("log.1")
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::io::Write;

    use super::*;

    #[test]
    fn a_log_and_its_copy_stay_bounded_and_keep_the_newest_lines() {
        let directory = tempfile::tempdir().unwrap();
        let log = directory.path().join("peer0.example.com.log");
        let mut writer = File::options().create(true).append(true).open(&log).unwrap();
        for line in 1000..2013 {
            writeln!(writer, "{line}").unwrap();
            rotate_if_full(&log, 50).unwrap();
        }
        let lines =
            |first: u32, end: u32| String::from_iter((first..end).map(|n| format!("{n}\n")));
        let copy = directory.path().join("peer0.example.com.log.1");
        assert_eq!(fs::read_to_string(&copy).unwrap(), lines(2000, 2010));
        assert_eq!(fs::read_to_string(&log).unwrap(), lines(2010, 2013));
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);

        writer.write_all(lines(3000, 4000).as_bytes()).unwrap();
        rotate_if_full(&log, 50).unwrap();
        assert_eq!(fs::read_to_string(&copy).unwrap(), lines(3980, 4000));
    }

    #[test]
    fn only_a_log_of_a_network_directory_is_rotated() {
        let directory = tempfile::tempdir().unwrap();
        let root = directory.path();
        assert!(!is_log(&root.join("logs/peer.log")));
        fs::write(root.join("network.json"), "{}").unwrap();
        assert!(is_log(&root.join("logs/peer.log")));
        assert!(!is_log(&root.join("logs/peer.txt")));
        assert!(!is_log(&root.join("mine/peer.log")));
        assert!(!is_log(Path::new("pipe:[7]")));
    }
}
