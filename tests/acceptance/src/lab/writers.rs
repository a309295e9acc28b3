//! A writer on each of some hosts.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;

use super::{Lab, PATIENCE};
use crate::load::Acknowledged;
use crate::program::Started;
use crate::writer::{self, Call};

const FILE: &str = "calls.log";
/// For their connections, and a few calls.
const AT_FIRST: Duration = Duration::from_secs(2);

/// They write until they are stopped.
pub(crate) struct Writers(Vec<(&'static str, Started)>);

/// What each host's writer has done.
pub(crate) struct Calls(BTreeMap<&'static str, Vec<Call>>);

/// What some calls came to.
#[derive(Debug, Default)]
pub(crate) struct Fared {
    pub(crate) failed: Vec<String>,
    pub(crate) longest: Duration,
}

impl Writers {
    pub(crate) async fn start(lab: &Lab, names: &[&'static str]) -> Outcome<Self> {
        let program = lab.binary.with_file_name("carecord-acceptance");
        let script = format!("rm -f ~/calls.*; {}=~/{FILE} exec \"$WRITER\"", writer::LOG);
        let start = |name: &&'static str| {
            Ok((*name, lab.shell(name, &script)?.env("WRITER", &program).start()?))
        };
        let writers = names.iter().map(start).collect::<Outcome<_>>()?;
        tokio::time::sleep(AT_FIRST).await;
        Ok(Self(writers))
    }

    pub(crate) async fn stop(self, lab: &Lab) -> Outcome<Calls> {
        let mut calls = BTreeMap::new();
        for (name, started) in self.0 {
            let log = lab.disk(name).join(FILE);
            replace_file(&log.with_extension(writer::STOP), b"")?;
            let said = started.end(PATIENCE).await?;
            if !said.ok {
                return Err(Failure::new(Code::Short, said.last_words()).at(name));
            }
            calls.insert(name, writer::calls(&log)?);
        }
        Ok(Calls(calls))
    }
}

impl Calls {
    pub(crate) fn promises(&self) -> Vec<Acknowledged> {
        self.0.values().flatten().filter_map(Call::promise).collect()
    }

    /// How long after its beginning the last call ended that took over `most` and was under way in `time`.
    pub(crate) fn slow_until(&self, time: &Range<SystemTime>, most: Duration) -> Duration {
        let slow = self.0.values().flatten().filter(|it| it.begun < time.end && it.took() > most);
        slow.filter_map(|it| it.ended.duration_since(time.start).ok()).max().unwrap_or_default()
    }

    /// How the calls fared that were under way at some moment of `time`, on all hosts but `apart_from`.
    pub(crate) fn during(&self, time: &Range<SystemTime>, apart_from: &str) -> Fared {
        let mut fared = Fared::default();
        for (name, calls) in self.0.iter().filter(|(name, _)| **name != apart_from) {
            let within = Vec::from_iter(
                calls.iter().filter(|it| it.ended >= time.start && it.begun < time.end),
            );
            let errors = within.iter().filter_map(|call| call.error.as_deref());
            let errors = errors.chain(within.is_empty().then_some("no call at all"));
            fared.failed.extend(errors.map(|error| format!("{name}: {error}")));
            fared.longest =
                within.iter().map(|call| call.took()).fold(fared.longest, Duration::max);
        }
        fared
    }
}
