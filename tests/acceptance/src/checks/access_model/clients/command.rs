//! The `carecord` command: one process for each request. Any interruption kills it with SIGKILL.

use std::time::Duration;

use carecord::error::{Exit, Outcome};
use serde_json::Value;

use super::super::broken;
use super::super::network::Network;
use super::{Answer, Error, ErrorKind, Interruption, Request, TIMEOUT};

/// After how many milliseconds a command is killed, at least and at most.
const KILLED_AFTER_MS: (u32, u32) = (200, 3_000);

pub(super) async fn send(
    network: &Network,
    request: &Request,
    interruption: Option<Interruption>,
) -> Outcome<Answer> {
    let args = Vec::from_iter(request.command.iter().flatten().map(String::as_str));
    let command = network.trial.carecord(&args);
    let mut started = command.args(["--as", &request.user, "-o", "json"]).start()?;
    if let Some(interruption) = interruption {
        let delay = interruption.between(KILLED_AFTER_MS.0, KILLED_AFTER_MS.1);
        tokio::time::sleep(Duration::from_millis(delay.into())).await;
        if !started.has_ended() {
            return started.kill().await.map(|_| Answer::Killed);
        }
    }
    let said = started.end(TIMEOUT).await?;
    if said.ok {
        return Ok(Answer::Done(Value::Null));
    }
    let error: Value = serde_json::from_str(said.err.lines().last().unwrap_or_default())
        .map_err(|_| broken(format!("the command reported no error:\n{}", said.last_words())))?;
    let text = |name: &str| error[name].as_str().unwrap_or_default().to_owned();
    let is_refusal = [Exit::Denied, Exit::NotFound].iter().any(|exit| error["exit"] == *exit as u8);
    Ok(Answer::Failed(Error {
        code: text("code"),
        cause: text("cause"),
        kind: if is_refusal { ErrorKind::Refused } else { ErrorKind::Other },
        effect: serde_json::from_value(error["effect"].clone()).ok(),
        retryable: false,
    }))
}
