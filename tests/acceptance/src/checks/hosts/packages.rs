//! The archive, the Debian package and the image, each in a root that has nothing of this machine, and no network but its loopback.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::program::{Program, Said};
use crate::suite::sources;
use crate::{Context, Finding};

const PATIENCE: Duration = Duration::from_secs(1_800);
const OWN: [&str; 5] = ["--net", "--mount", "--pid", "--fork", "--kill-child"];
/// Runs the arguments after the first, which is the root that gets `/proc` and `/dev`.
const ENTER: &str =
    r#"ip link set lo up; mount -t proc proc "$1/proc"; mount --rbind /dev "$1/dev"; shift; "$@""#;
/// Debian as this machine has it, with an init system; kept in the cache.
const BOOTSTRAP: &str = r#"[ -f "$1" ] || {
  read -r mirror suite < <(apt-get indextargets --format '$(REPO_URI) $(CODENAME)' 'Component: main' | grep -v -e '-[a-z]*$')
  debootstrap --variant=minbase --include=systemd,man-db,ca-certificates "$suite" "$2.new" "$mirror"
  tar -C "$2.new" --exclude='*.deb' -cf "$1.part" . && mv "$1.part" "$1"
}
mkdir "$2"; tar -C "$2" -xf "$1""#;
const IN_DEBIAN: &str = r#"dpkg --install /carecord.deb
runuser -u carecord -- env -C /var/lib/carecord HOME=/var/lib/carecord carecord demo
systemd-analyze verify carecord.service carecord@peer.service carecord-portal@A.service carecord-sync@EHR.service carecord.target 2>&1 | { ! grep . >&2; }
dpkg-query --showformat='${Depends}' --show carecord | grep ca-certificates
man carecord-network-join > /dev/null
bash -c 'source /usr/share/bash-completion/completions/carecord; complete -p carecord'
carecord --version
systemd-analyze security --offline=true carecord.service | grep 'Overall exposure'
dpkg --install /carecord.deb > /dev/null
touch /var/lib/carecord/kept; dpkg --purge carecord > /dev/null 2>&1; test -f /var/lib/carecord/kept"#;

pub(super) async fn deb(context: &Context) -> Outcome<Finding> {
    if let Some(left_out) = refused().await {
        return Ok(left_out);
    }
    let package = made(context, "deb", "carecord.deb").await?;
    Program::new("lintian").args(["--fail-on", "error"]).args([&package]).succeed(PATIENCE).await?;
    let root = bare_debian(context).await?;
    let bytes = std::fs::copy(&package, root.join("carecord.deb"));
    let bytes = bytes.map_err(|error| Failure::file(&package, &error))?;
    let said = within(&root, "0:0", &["bash", "-eo", "pipefail", "-c", IN_DEBIAN]).await?;
    let score = said.out.split("carecord.service: ").nth(1).and_then(|it| it.split(' ').next());
    let figure = format!(
        "{} MB, {}; no lintian errors; the demonstration ran as the service's user; units verified, exposure {} of 10",
        bytes / 1_000_000,
        version(&said)?,
        score.unwrap_or("unknown")
    );
    Ok(Finding::new(figure, score.is_some()))
}

pub(super) async fn systemd(context: &Context) -> Outcome<Finding> {
    if let Some(left_out) = refused().await {
        return Ok(left_out);
    }
    let package = made(context, "deb", "carecord.deb").await?;
    let root = bare_debian(context).await?;
    let script = sources().join("tests/acceptance/checks/deployment/systemd.sh");
    let said = Program::new("unshare")
        .args(OWN)
        .args(["--mount-proc"])
        .args([&script, &root, &package])
        .env("WORK", context.work.join("members"))
        .succeed(PATIENCE)
        .await?;
    Ok(Finding::new(said.out.lines().last().unwrap_or_default(), said.ok))
}

pub(super) async fn image(context: &Context) -> Outcome<Finding> {
    if let Some(left_out) = refused().await {
        return Ok(left_out);
    }
    let archive = made(context, "image", "carecord.tar").await?;
    let unpack = "mkdir layout; tar -C layout -xf carecord.tar
        umoci unpack --image \"layout:$(umoci list --layout layout)\" bundle
        grep -q 'BEGIN CERTIFICATE' bundle/rootfs/etc/ssl/certs/ca-certificates.crt
        jq -r '.process | \"\\(.user.uid):\\(.user.gid)\", .cwd, .args[0]' bundle/config.json";
    let told =
        Program::new("bash").args(["-ec", unpack]).within(&context.work).succeed(PATIENCE).await?;
    let [user, folder, program] = Vec::from_iter(told.out.lines())[..] else {
        return Err(Failure::new(Code::Short, format!("the image says {:?}", told.out)));
    };
    let root = context.work.join("bundle/rootfs");
    let demo = within(&root, user, &[program, "demo", "--dir", &format!("{folder}/demo")]).await?;
    let said = within(&root, user, &[program, "--version"]).await?;
    let bytes = std::fs::metadata(&archive).map_err(|error| Failure::file(&archive, &error))?.len();
    let figure = format!(
        "{} MB, {}; the demonstration ran as user {user} in {:.1} s",
        bytes / 1_000_000,
        version(&said)?,
        demo.took.as_secs_f64()
    );
    Ok(Finding::new(figure, !user.starts_with("0:")))
}

pub(super) async fn archive(context: &Context) -> Outcome<Finding> {
    if let Some(left_out) = refused().await {
        return Ok(left_out);
    }
    let archive = made(context, "archive", "carecord.tar.gz").await?;
    let root = bare_debian(context).await?;
    let bytes = std::fs::copy(&archive, root.join("carecord.tar.gz"));
    let bytes = bytes.map_err(|error| Failure::file(&archive, &error))?;
    let script = "export HOME=/tmp; cd; tar -xzf /carecord.tar.gz; carecord/carecord demo; carecord/carecord --version";
    let said = within(&root, "1000:1000", &["bash", "-ec", script]).await?;
    let figure =
        format!("{} MB, {}; the demo ran as an ordinary user", bytes / 1_000_000, version(&said)?);
    Ok(Finding::new(figure, said.out.contains("All peers hold the same chain")))
}

pub(super) async fn workflows() -> Outcome<Finding> {
    let said = Program::new(sources().join("scripts/workflows.sh")).run(PATIENCE).await?;
    if said.err.contains("micromamba, mamba or conda is needed") {
        return Ok(Finding::left_out("actionlint", "there is no conda client"));
    }
    let figure = if said.ok { "actionlint finds nothing".to_owned() } else { said.out + &said.err };
    Ok(Finding::new(figure, said.ok))
}

async fn bare_debian(context: &Context) -> Outcome<PathBuf> {
    let root = context.work.join("debian");
    let cached = crate::run::cache().join("debian-with-ca-roots.tar");
    let bootstrap =
        Program::new("unshare").args(["--mount", "bash", "-ec", BOOTSTRAP, "bootstrap"]);
    bootstrap.args([&cached, &root]).succeed(PATIENCE).await?;
    Ok(root)
}

async fn refused() -> Option<Finding> {
    let tried = Program::new("unshare").args(OWN).args(["--mount-proc", "true"]).succeed(PATIENCE);
    tried.await.err().map(|failure| Finding::left_out("a root of our own", failure.cause()))
}

/// By the script that `make` runs, of the program that is being checked.
async fn made(context: &Context, kind: &str, name: &str) -> Outcome<PathBuf> {
    let (script, out) = (sources().join(format!("scripts/{kind}.sh")), context.work.join(name));
    Program::new(script).args([&context.binary, &out]).succeed(PATIENCE).await.map(|_| out)
}

async fn within(root: &Path, user: &str, command: &[&str]) -> Outcome<Said> {
    let enter = Program::new("unshare").args(OWN).args(["sh", "-ec", ENTER, "enter"]).args([root]);
    let chroot = ["env", "-i", "PATH=/usr/sbin:/usr/bin", "chroot", "--userspec", user];
    enter.args(chroot).args([root]).args(command).succeed(PATIENCE).await
}

/// It must name a commit.
fn version(said: &Said) -> Outcome<&str> {
    let line = said.out.lines().rfind(|line| line.starts_with("carecord ") && line.ends_with(')'));
    line.ok_or_else(|| Failure::new(Code::Short, "--version tells no commit"))
}
