//! A home channel on test hosts. The steps are in `home_hosts.txt`, each after a line that starts with `## `:
//!
//! | line | step |
//! |---|---|
//! | `at HOST` | runs the following shell commands there |
//! | `follow PAGE#HEADING` | runs a section of the operator's manual |
//! | `lose HOST` | replaces the host with an empty machine |

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::read_text;

use crate::lab::{HOSTS, Lab};
use crate::suite::sources;
use crate::{Context, Finding};

const STEPS: &str = "tests/acceptance/src/checks/privacy/home_hosts.txt";
const TIMEOUT: Duration = Duration::from_secs(600);

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let (mut lab, text) = (Lab::up(context).await?, read_text(&sources().join(STEPS))?);
    let mut parts = text.split("\n## ");
    let (functions, steps) = (parts.next().unwrap_or_default(), Vec::from_iter(parts));
    for step in &steps {
        Box::pin(run(&mut lab, functions, step)).await.map_err(|it| it.at(step))?;
    }
    Ok(Finding::new(format!("{} steps as expected", steps.len()), true))
}

async fn run(lab: &mut Lab, functions: &str, step: &str) -> Outcome<()> {
    let (line, script) = step.split_once('\n').unwrap_or((step, ""));
    let (verb, object) = line.split_once(' ').unwrap_or_default();
    match (verb, HOSTS.into_iter().find(|it| *it == object), object.split_once('#')) {
        ("at", Some(host), _) => {
            lab.shell(host, &format!("{functions}\n{script}"))?.succeed(TIMEOUT).await.map(drop)
        }
        ("lose", Some(host), _) => lab.lose(host).await,
        ("follow", _, Some((page, heading))) => {
            lab.follow(&format!("docs/operate/{page}"), heading).await.map(drop)
        }
        _ => Err(Failure::new(Code::Short, "not a step")),
    }
}
