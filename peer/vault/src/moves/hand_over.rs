//! An old vault's side. It gives its own share to its successor, and to the others a masked part of theirs.

use std::ops::ControlFlow;

use carecord_health::homes::vault_key;
use carecord_health::ids::{Id, MspId};
use carecord_health::moves::{PatientMove, vaults};
use carecord_proto::carecord::vault::{
    HandOverHeader, HandOverResponse, HandedRecord, SignedRequest,
};
use carecord_sealing::recovery::Masks;

use super::RECORDS_PER_REQUEST;
use crate::Error;
use crate::caller::Verified;
use crate::requests::id;
use crate::service::Inner;
use crate::wraps::range;

impl Inner {
    pub(super) fn hand_over(&self, signed: &SignedRequest) -> Result<HandOverResponse, Error> {
        let Verified::<HandOverHeader> { header, msp_id, is_peer, .. } = self.verify(signed)?;
        let (main, patient) = (header.channel_id.as_str(), id(header.patient_id)?);
        let moving = vaults::move_to(&self.state(main), &patient, &header.destination, self.now());
        // Another channel's members must not be able to invent a move.
        let is_of_main = |it: &PatientMove| {
            carecord_health::home::parent(&it.source).unwrap_or(&it.source) == main
        };
        let moving = moving.filter(is_of_main).ok_or(Error::Denied)?;
        let caller = moving
            .holders
            .iter()
            .find(|it| is_peer && it.as_str() == msp_id)
            .ok_or(Error::Denied)?;
        if header.finished && !vaults::is_away(&self.state(&moving.source), &patient) {
            return Err(Error::Denied);
        }
        if header.record_ids.len() > RECORDS_PER_REQUEST {
            return Err(Error::TooManyWraps);
        }
        let mut records = Vec::new();
        for record in header.record_ids {
            records.extend(self.handed(&moving, &id(record)?, caller)?);
        }
        Ok(HandOverResponse { records })
    }

    /// `None` if this vault has nothing to do with the caller's shares of the record.
    fn handed(
        &self,
        moving: &PatientMove,
        record: &Id,
        caller: &MspId,
    ) -> Result<Option<HandedRecord>, Error> {
        let (state, own) = (self.state(&moving.source), self.organisation()?);
        let keepers = vaults::keepers(&state, &moving.patient, record).unwrap_or_default();
        let place = moving.keepers(&keepers).iter().position(|it| it == caller);
        let Some(predecessor) =
            place.and_then(|it| keepers.get(it)).filter(|_| keepers.contains(&own))
        else {
            return Ok(None);
        };
        let mut masks = None;
        if *predecessor != own {
            let helper = keepers.iter().find(|it| **it != own && *it != predecessor);
            let Some(key) = helper.and_then(|it| vault_key(&state, it)) else { return Ok(None) };
            masks = Some(Masks::between(&self.custodian, &key).map_err(|_| Error::NotRegistered)?);
        }
        let mut parts = Vec::new();
        self.store.each(&range(&moving.source, record), |key, value| {
            parts.extend(match &masks {
                Some(masks) => self.part((key, value), predecessor, masks),
                None => self.own_share(key, value),
            });
            Ok(ControlFlow::Continue(()))
        })?;
        let mask_id = masks.map(|it| it.id()).unwrap_or_default().into();
        Ok(Some(HandedRecord { record_id: record.to_string(), parts, mask_id }))
    }
}
