//! A reader's terminal: runs blocks one after another, and keeps variables, functions and the working directory.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord::error::{Failure, Outcome};
use carecord::state::read_text;

use super::short;
use crate::Context;
use crate::program::{Program, Said, Started};

const TIMEOUT: Duration = Duration::from_secs(600);
const POLL: Duration = Duration::from_millis(50);

/// Variables of the caller that would change what a recipe does.
const UNSET: [&str; 6] = [
    "CARECORD_DIR",
    "CARECORD_AS",
    "CARECORD_CHANNEL",
    "CARECORD_NODE",
    "CARECORD_OUTPUT",
    "CARECORD_TOPOLOGY",
];

/// Restores what the previous block left. `$__home` is this shell's directory.
const RESTORE: &str = r#"__builtin=" $(compgen -v | tr '\n' ' ') "
if [ -f "$__home/state" ]; then . "$__home/state"; fi"#;

/// Saves the block's variables, functions and directory, and exits with the block's status.
const SAVE: &str = r#"__status=$?
{
  for __name in $(compgen -v); do
    case $__name in _*|BASH*|FUNCNAME|PIPESTATUS) continue ;; PATH) declare -p PATH ;; esac
    case $__builtin in *" $__name "*) ;; *) declare -p "$__name" ;; esac
  done
  declare -f
  printf 'cd %q\n' "$PWD"
} > "$__home/state"
exit $__status"#;

/// Stops the servers and the networks that the recipes started.
const CLEAN_UP: &str = r#"if [ -f "$__home/servers" ]; then
  while read -r group; do kill -- "-$group" || true; done < "$__home/servers"
fi
find "$__home" -name network.json -printf '%h\n' | while read -r dir; do carecord network down --dir "$dir" || true; done"#;

pub(super) struct Shell {
    home: PathBuf,
    binary: PathBuf,
    /// The sources whose files the recipes use.
    checkout: PathBuf,
    has_demo: bool,
    servers: Vec<Started>,
    /// Every block with its output.
    transcript: String,
}

impl Shell {
    /// A shell in a new empty directory.
    pub(super) fn new(
        context: &Context,
        checkout: &Path,
        name: &str,
        has_demo: bool,
    ) -> Outcome<Self> {
        let home = context.work.join("manual").join(name);
        let _ = std::fs::remove_dir_all(&home);
        for directory in [home.join("work"), context.reports.join("manual")] {
            std::fs::create_dir_all(&directory)
                .map_err(|error| Failure::file(&directory, &error))?;
        }
        let binary = context.binary.clone();
        Ok(Self {
            home,
            binary,
            checkout: checkout.to_owned(),
            has_demo,
            servers: Vec::new(),
            transcript: String::new(),
        })
    }

    /// The directory in which the first block starts.
    pub(super) fn directory(&self) -> PathBuf {
        self.home.join("work")
    }

    /// Starts the demo network, if the page expects one.
    pub(super) async fn start_network(&mut self) -> Outcome<()> {
        if !self.has_demo {
            return Ok(());
        }
        // The manual of an older release expects the network that its own tutorial starts.
        let tutorial = read_text(&self.checkout.join("docs/start/tutorial.md")).unwrap_or_default();
        let start =
            if tutorial.contains("carecord network demo") { "demo" } else { "up --demo --detach" };
        let script =
            format!("export CARECORD_DIR=$__home/network\ncarecord network {start} --timeout 300");
        self.succeed(&script).await.map_err(|failure| failure.at(self.home.display()))?;
        Ok(())
    }

    /// Runs a block that must succeed, and returns what it printed.
    pub(super) async fn succeed(&mut self, script: &str) -> Outcome<String> {
        let said = self.run(script).await?;
        if said.ok {
            Ok(said.out)
        } else {
            Err(short(format!("the block failed:\n{}", said.last_words())))
        }
    }

    /// Runs a block that must fail with the error `code`, and returns what it printed.
    pub(super) async fn fail_with(&mut self, script: &str, code: &str) -> Outcome<String> {
        let said = self.run(script).await?;
        if !said.ok && said.out.contains(&format!("error {code}: ")) {
            return Ok(said.out);
        }
        Err(short(format!("the block was not refused with {code}:\n{}", said.last_words())))
    }

    /// Starts a block in a process group of its own, and waits until it has printed `text`. Returns its output so far.
    pub(super) async fn serve(&mut self, script: &str, text: &str) -> Outcome<String> {
        let wrapped =
            format!("{RESTORE}\nset -m\n(\n{script}) &\necho $! >> \"$__home/servers\"\nwait $!");
        let (mut server, deadline) = (self.bash(&wrapped).start()?, Instant::now() + TIMEOUT);
        let printed = loop {
            let is_over = server.has_ended() || Instant::now() > deadline;
            let printed = server.out() + &server.err();
            if is_over || printed.contains(text) {
                break printed;
            }
            tokio::time::sleep(POLL).await;
        };
        self.servers.push(server);
        self.transcript += &format!("{script}--- output\n{printed}\n");
        match printed.contains(text) {
            true => Ok(printed),
            false => Err(short(format!("the block did not print {text:?}:\n{printed}"))),
        }
    }

    /// Stops everything that the blocks started, and returns the transcript.
    pub(super) async fn close(self) -> Outcome<String> {
        self.bash(CLEAN_UP).succeed(TIMEOUT).await?;
        Ok(self.transcript)
    }

    /// An output with a reader's directories in place of this machine's.
    pub(super) fn as_a_reader_sees(&self, output: &str) -> String {
        let places = [
            (self.binary.as_path(), "/usr/bin/carecord"),
            (self.home.as_path(), "/home/user"),
            (self.checkout.as_path(), "/home/user/carecord"),
        ];
        let mut seen = output.to_owned();
        for (own, readers) in places {
            seen = seen.replace(&own.display().to_string(), readers);
        }
        seen
    }

    /// Both streams go to `out`, in the order in which a terminal shows them.
    async fn run(&mut self, script: &str) -> Outcome<Said> {
        let whole = format!("exec 2>&1\n{RESTORE}\n{script}\n{SAVE}");
        let said = self.bash(&whole).run(TIMEOUT).await?;
        self.transcript += &format!("{}\n--- output\n{}\n", script.trim_end(), said.out);
        Ok(said)
    }

    fn bash(&self, script: &str) -> Program {
        let bin = self.binary.parent().unwrap_or(&self.binary).display();
        Program::new("bash")
            .args(["-euo", "pipefail", "-c", script])
            .without(&UNSET)
            .env("PATH", format!("{bin}:{}", std::env::var("PATH").unwrap_or_default()))
            .env("CARECORD_SOURCE", &self.checkout)
            .env("__home", &self.home)
            .within(&self.directory())
    }
}
