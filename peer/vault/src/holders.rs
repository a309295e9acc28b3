//! Who has a wrap of a record's current data key in this vault. Clients compare that with who may read, and deliver what is missing.

use std::ops::ControlFlow;

use carecord_health::access;
use carecord_health::ids::{Id, KeyHash};
use carecord_proto::carecord::vault::{KeyHolder, KeyHolders, Wrap};
use prost::Message;

use crate::Error;
use crate::limits::HOLDERS_PER_ANSWER;
use crate::service::Inner;
use crate::wraps::range;

impl Inner {
    /// One entry for each record, in their order, until the answer is full.
    pub(crate) fn holders(
        &self,
        channel: &str,
        records: &[Id],
        by: &KeyHash,
    ) -> Result<Vec<KeyHolders>, Error> {
        let (mut answer, mut count) = (Vec::new(), 0);
        for record in records {
            if count >= HOLDERS_PER_ANSWER {
                break;
            }
            let holders = self.holders_of(channel, record, by)?;
            count += holders.len();
            answer.push(KeyHolders { holders });
        }
        Ok(answer)
    }

    /// Told to the patient, and to others who may store wraps while they have one themselves. A records officer learns only of
    /// their office's.
    fn holders_of(
        &self,
        channel: &str,
        record: &Id,
        by: &KeyHash,
    ) -> Result<Vec<KeyHolder>, Error> {
        let state = self.state(channel);
        let Some(data_key) = access::current_data_key(&state, record) else {
            return Ok(Vec::new());
        };
        let of_office = access::officers_keys(&state, &data_key, by);
        if of_office.is_none()
            && !access::may_put_wraps_at(&state, record, &data_key, by, self.now())
        {
            return Ok(Vec::new());
        }
        let mut holders = Vec::new();
        self.store.each(&format!("{}{data_key}/", range(channel, record)), |_, value| {
            let Wrap { recipient_id, recipient_kid, .. } =
                Wrap::decode(value).map_err(|_| Error::Damaged)?;
            // The row of a card has no recipient key.
            if !recipient_kid.is_empty() {
                holders.push(KeyHolder { recipient_id, recipient_kid });
            }
            Ok(ControlFlow::Continue(()))
        })?;
        if let Some(kids) = of_office {
            holders.retain(|it| kids.iter().any(|kid| kid.as_str() == it.recipient_kid));
            return Ok(holders);
        }
        let has_wrap = |caller: Id| holders.iter().any(|it| it.recipient_id == caller.as_str());
        let may_know = access::may_delete_wraps(&state, record, by)
            || access::person_of(&state, by).is_some_and(has_wrap);
        Ok(if may_know { holders } else { Vec::new() })
    }
}
