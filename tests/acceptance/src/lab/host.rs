//! One host: namespaces that last as long as their first process, which waits for the end of its input.

use std::path::Path;
use std::process::Stdio;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use tokio::io::AsyncReadExt;
use tokio::process::{Child, Command};

use super::{PATIENCE, switch};
use crate::program::Program;

/// The host's folder on its disk.
pub(crate) const NETWORK_DIR: &str = "carecord";
/// Succeeds where hosts can be made.
pub(super) const PROBE: &str = "unshare --net --pid --fork --mount-proc true
ip link add probe type veth peer name other
ip link add tunnel type vxlan id 1 dstport 4789";

const BOOT: &str = r#"mkdir -p "$1/disks/$2/bin" "$1/post"
mount --bind "$1/disks/$2" /srv
mount --bind "$1/post" /mnt
mount --bind "$1/names" /etc/hosts
mount -t tmpfs none "$1"
ln -s "$3" /srv/bin/carecord
ip link set lo up
echo
read -r"#;

pub(super) struct Host {
    first: Child,
    pid: u32,
    port: usize,
}

impl Host {
    /// Switches a new machine on, with `binary` as its `carecord`, and plugs it in.
    pub(super) async fn on(root: &Path, name: &str, binary: &Path) -> Outcome<Self> {
        let failed =
            |error| Failure::new(Code::Short, format!("it does not start: {error}")).at(name);
        let mut first = Command::new("unshare")
            .args([
                "--net",
                "--mount",
                "--pid",
                "--fork",
                "--mount-proc",
                "bash",
                "-ec",
                BOOT,
                "boot",
            ])
            .args([root, name.as_ref(), binary])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(failed)?;
        if let Some(says) = first.stdout.as_mut() {
            says.read_u8().await.map_err(failed)?;
        }
        let host = Self { pid: first.id().unwrap_or_default(), first, port: switch::port_of(name) };
        let (at_switch, at_host) = switch::cable(host.port, host.pid);
        Program::new("sh").args(["-ec", &at_switch]).succeed(PATIENCE).await?;
        host.shell(&at_host, "").succeed(PATIENCE).await?;
        Ok(host)
    }

    /// As by a power cut.
    pub(super) async fn off(mut self) -> Outcome<()> {
        Program::new("ip")
            .args(["link", "delete", &switch::device(self.port)])
            .succeed(PATIENCE)
            .await?;
        self.first.wait().await.map(drop).map_err(|error| Failure::new(Code::Short, error))
    }

    /// Shell commands in the post, whose user types `words` when asked.
    pub(super) fn shell(&self, script: &str, words: &str) -> Program {
        let spaces = [("net", "net"), ("mount", "mnt"), ("pid", "pid_for_children")];
        Program::new("nsenter")
            .args(spaces.map(|(kind, file)| format!("--{kind}=/proc/{}/ns/{file}", self.pid)))
            .args(["bash", "-euo", "pipefail", "-c"])
            .args([format!("cd /mnt; exec <<< '{words}'\n{script}")])
            .env("PATH", format!("/srv/bin:{}", std::env::var("PATH").unwrap_or_default()))
            .env("HOME", "/srv")
            .env("CARECORD_DIR", format!("/srv/{NETWORK_DIR}"))
            .without(&["CARECORD_OUTPUT"])
    }
}
