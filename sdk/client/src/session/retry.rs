//! Calls that are worth repeating: the network gets over the reason by itself.

use std::future::Future;
use std::time::Duration;

use carecord_sdk::{Effect, Error, operation};

const TRIES_MAX: usize = 40;
const LOOKUPS_MAX: usize = 10;
const PAUSE: Duration = Duration::from_millis(50);

/// Whether the same call may succeed a moment later, and has changed nothing.
pub fn is_passing(error: &Error) -> bool {
    error.effect() == Effect::None && error.is_transient()
}

/// Repeats `call` while its failure is a passing one. Each try is one operation, so none is repeated after a write.
pub async fn retry<T, F: Future<Output = Result<T, Error>>>(
    call: impl Fn() -> F,
) -> Result<T, Error> {
    let mut tries = 1;
    loop {
        match operation(call()).await {
            Err(error) if is_passing(&error) && tries < TRIES_MAX => {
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
