//! What the ledger says that this vault should have of a record, and the rows that it has.

use std::ops::ControlFlow;

use carecord_health::access;
use carecord_health::homes::{Home, vault_key};
use carecord_health::ids::{Id, MspId};
use carecord_health::keys::custodian_id;
use carecord_health::model::Record;
use carecord_proto::carecord::vault::{ShareGeneration, SpareShare, Wrap};
use carecord_proto::hash::sha256;
use prost::Message;

use super::spares::spare_of;
use crate::limits::RECORDS_PER_COMPARISON;
use crate::service::Inner;
use crate::wraps::{Mark, range};
use crate::{Error, stale};

/// A record that is in force on its channel.
pub(super) struct Holding {
    pub(super) record: Record,
    /// The other holders of its key shares. Empty unless this vault is one of several.
    pub(super) others: Vec<MspId>,
}

/// A stored key share or card.
pub(super) struct Row {
    pub(super) key: String,
    pub(super) value: Vec<u8>,
    /// Equal for the corresponding rows of all holders.
    pub(super) tag: u64,
    pub(super) is_card: bool,
    /// Whether it is a share of the current version's key.
    pub(super) is_current: bool,
    /// Whether it is also for the patient.
    pub(super) is_patients: bool,
    pub(super) spare: Option<SpareShare>,
    /// Whether its holder has registered another key since, and cannot read it.
    is_spare_useless: bool,
    pub(super) generation: ShareGeneration,
    /// Whether this vault is to begin its refresh.
    pub(super) is_due: bool,
}

impl Holding {
    /// The only other holder. Each of two holders always keeps the other's spare shares.
    pub(super) fn partner(&self) -> Option<&MspId> {
        self.others.first().filter(|_| self.others.len() == 1)
    }

    /// The holder that is neither this vault nor `other`.
    pub(super) fn third(&self, other: &MspId) -> Option<&MspId> {
        self.others.iter().find(|it| *it != other)
    }
}

impl Row {
    pub(super) fn stored(&self) -> (&str, &[u8]) {
        (&self.key, &self.value)
    }

    pub(super) fn lacks_spare_for(&self, holder: &MspId) -> bool {
        let is_usable = |it: &SpareShare| it.holder == holder.as_str() && !self.is_spare_useless;
        !self.is_card && !self.spare.as_ref().is_some_and(is_usable)
    }
}

impl Inner {
    /// Without a current main channel, a home channel's holders and patients are unknown, and a record can seem not to belong here.
    pub(super) fn knows_holdings(&self, channel: &str) -> bool {
        carecord_health::home::parent(channel).is_none()
            || Home::read(&self.state(channel), channel).is_some()
    }

    /// `None` if the record is unknown or erased, or not this vault's to keep.
    pub(super) fn holding(&self, channel: &str, id: &Id) -> Result<Option<Holding>, Error> {
        let record = access::record(&self.state(channel), id);
        let Some(record) = record.filter(|_| !self.is_away(channel, id)) else { return Ok(None) };
        let (own, mut others) = (self.organisation()?, record.keepers.clone());
        others.retain(|it| *it != own && record.keepers.contains(&own));
        Ok(Some(Holding { record, others }))
    }

    pub(super) fn rows(&self, channel: &str, record: &Record) -> Result<Vec<Row>, Error> {
        let (custodian, mut rows) = (custodian_id(&self.organisation()?), Vec::new());
        let accounts =
            [Some(record.owner.clone()), access::former_owner(&self.state(channel), record)];
        self.store.each(&range(channel, &record.id), |key, value| {
            let (_, _, data_key, kid) = stale::parse(key).ok_or(Error::Damaged)?;
            let wrap = Wrap::decode(value).map_err(|_| Error::Damaged)?;
            // Each holder stores its break-glass share under its own key's id.
            let is_emergency =
                wrap.recipient_id == custodian.as_str() && kid.as_str() == self.custodian_kid();
            let is_card = wrap.recipient_kid.is_empty();
            let is_current = !is_card && data_key == record.data_key;
            let Mark { generation, is_due, .. } =
                Mark::decode(value).map_err(|_| Error::Damaged)?;
            let spare = spare_of(value);
            let is_spare_useless = spare.as_ref().is_some_and(|spare| {
                let holder = MspId::new(spare.holder.as_str());
                holder
                    .and_then(|it| vault_key(&self.state(channel), &it))
                    .is_some_and(|it| it != spare.holder_key)
            });
            rows.push(Row {
                key: key.to_owned(),
                value: value.to_vec(),
                tag: tag(&data_key, if is_emergency { "emergency" } else { kid.as_str() }),
                is_card,
                is_current,
                is_patients: is_current
                    && accounts.iter().flatten().any(|it| wrap.recipient_id == it.as_str()),
                spare,
                is_spare_useless,
                generation: generation.unwrap_or_default(),
                is_due,
            });
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(rows)
    }

    /// Whether this vault has its share of the patient's own key to a record.
    pub(crate) fn has_patients_share(&self, channel: &str, id: &Id) -> Result<bool, Error> {
        let Some(record) = access::record(&self.state(channel), id) else { return Ok(false) };
        Ok(self.rows(channel, &record)?.iter().any(|it| it.is_patients))
    }

    /// The next page of the records in the ledger.
    pub(crate) fn records_after(
        &self,
        channel: &str,
        after: Option<&Id>,
    ) -> Result<Vec<Id>, Error> {
        let keys = self.state_keys(channel, access::record_keys(after), RECORDS_PER_COMPARISON)?;
        Ok(keys.iter().filter_map(|it| access::record_id(it)).collect())
    }
}

pub(super) fn tag(data_key: &Id, recipient: &str) -> u64 {
    let hash = sha256(&[data_key.as_str().as_bytes(), b"/", recipient.as_bytes()]);
    hash.iter().take(8).fold(0, |tag, byte| tag << 8 | u64::from(*byte))
}
