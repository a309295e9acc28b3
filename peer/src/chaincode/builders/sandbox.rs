//! Confinement with bubblewrap: only the system's programs and the step's own directories are visible.

use std::path::Path;

use tokio::process::Command;

/// `HOME` and `TMPDIR` inside the sandbox. It starts empty, so packages share no cache.
pub(super) const TMP: &str = "/tmp";

/// `/etc` is not visible as a whole, because it holds the configuration and secrets of services.
const SYSTEM: [&str; 17] = [
    "/usr",
    "/bin",
    "/sbin",
    "/lib",
    "/lib64",
    "/etc/alternatives",
    "/etc/group",
    "/etc/hosts",
    "/etc/ld.so.cache",
    "/etc/maven",
    "/etc/nsswitch.conf",
    "/etc/passwd",
    "/etc/pki/ca-trust",
    "/etc/pki/tls/certs",
    "/etc/resolv.conf",
    "/etc/ssl/certs",
    "/etc/ssl/openssl.cnf",
];

/// A command that runs `program` confined. It keeps the host's network, to reach the peer and package registries.
pub(super) fn command(program: &Path, readable: &[&Path], writable: &[&Path]) -> Command {
    let mut command = Command::new("bwrap");
    command.args(["--unshare-all", "--share-net", "--new-session", "--die-with-parent"]);
    command.args(["--cap-drop", "ALL", "--proc", "/proc", "--dev", "/dev", "--tmpfs", TMP]);
    // Distributions keep a part of each JDK in /etc, under a name with its version.
    let in_etc = std::fs::read_dir("/etc").into_iter().flatten().flatten();
    let java = in_etc.filter(|entry| entry.file_name().to_string_lossy().starts_with("java"));
    for path in java.map(|entry| entry.path()).chain(SYSTEM.map(std::path::PathBuf::from)) {
        command.arg("--ro-bind-try").args([&path, &path]);
    }
    for (option, paths) in [("--ro-bind", readable), ("--bind", writable)] {
        for path in paths {
            command.arg(option).args([path, path]);
        }
    }
    command.arg("--").arg(program);
    command
}
