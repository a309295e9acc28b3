//! Calls that are worth repeating: the network gets over the reason by itself.

use std::future::Future;
use std::time::Duration;

use carecord_sdk::{Effect, Error, operation};
use tokio::time::Instant;

use crate::codes::Code;

const TRIES_MAX: usize = 40;
const LOOKUPS_MAX: usize = 10;
const PAUSE: Duration = Duration::from_millis(50);
/// How long an unreachable node is tried. Each try at an unresponsive one takes seconds, so [`TRIES_MAX`] would take minutes.
const UNREACHABLE_MAX: Duration = Duration::from_secs(20);

/// Whether the same call may succeed a moment later, and has changed nothing.
pub fn is_passing(error: &Error) -> bool {
    error.effect() == Effect::None && error.is_transient()
}

/// Repeats `call` while its failure is a passing one. Each try is one operation, so none is repeated after a write.
pub async fn retry<T, F: Future<Output = Result<T, Error>>>(
    call: impl Fn() -> F,
) -> Result<T, Error> {
    let (mut tries, mut first_failure) = (1, None::<Instant>);
    loop {
        match operation(call()).await {
            Err(error) if is_passing(&error) && tries < TRIES_MAX => {
                if super::from_sdk(&error).code() == Code::GatewayUnreachable.text()
                    && first_failure.get_or_insert_with(Instant::now).elapsed() >= UNREACHABLE_MAX
                {
                    return Err(error);
                }
                tokio::time::sleep(PAUSE).await;
                tries += 1;
            }
            // The patient has just moved, and the next try looks their channel up again.
            Err(error)
                if error.is_wrong_channel()
                    && error.effect() == Effect::None
                    && tries < LOOKUPS_MAX =>
            {
                tokio::time::sleep(PAUSE).await;
                tries += 1;
            }
            result => return result,
        }
    }
}
