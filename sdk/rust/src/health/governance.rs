//! Governance: the permissions that a patient has given.

use carecord_health::governance::Permissions;

use super::{PAGE, Person};
use crate::Error;
use crate::health::calls;

impl Person {
    /// Everything that the calling patient has given out and that has not ended.
    pub async fn permissions(&self) -> Result<Permissions, Error> {
        let page = async |after: String| {
            self.call(calls::governance::permissions(&after, PAGE as u32)).await
        };
        let mut all = page(String::new()).await?;
        while !all.next.is_empty() {
            let more = page(std::mem::take(&mut all.next)).await?;
            all.items.extend(more.items);
            all.next = more.next;
        }
        Ok(all)
    }
}
