//! Collects two holders' signatures for an update. Each holder computes the update itself, so only signatures are exchanged.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use carecord_channel::SignedData;
use carecord_channel::acl::WRITERS;
use carecord_health::homes::HomeNotice;
use carecord_proto::common::{ConfigSignature, ConfigUpdateEnvelope, Envelope};
use prost::Message;

use super::Holder;
use crate::admin::configuring::{self, Current};
use crate::consortium::homes::waiting;
use crate::error::Outcome;

impl Holder<'_> {
    /// Submits the first update that another holder has signed, or else posts this holder's signatures. Succeeds if none is due.
    pub(super) async fn sign(&self, current: &Current, updates: &[Bytes]) -> Outcome<()> {
        if updates.is_empty() {
            return Ok(());
        }
        let (session, hospital) = (self.main.session, self.main.name_of(&self.home.hospital));
        let (mut own, mut cause) = (Vec::new(), "needs another holder's signature".to_owned());
        for update in updates {
            let signature = configuring::sign(session.signer(self.admin)?.as_ref(), update)?;
            own.push(STANDARD.encode(signature.encode_to_vec()));
            let Some(envelope) = self.completed(current, update, &signature)? else { continue };
            match configuring::submit(session, self.entry()?, self.admin, current, &envelope).await
            {
                Ok(()) => {
                    return Err(waiting(format!(
                        "the home channel of {hospital} is being updated"
                    )));
                }
                Err(failure) => cause = format!("failed: {}", failure.cause()),
            }
        }
        if updates.iter().any(|it| self.posted(current, &self.admin.msp_id, it).is_none()) {
            self.main.post(self.home, HomeNotice::SIGNATURES, &own).await?;
        }
        Err(waiting(format!("an update of the home channel of {hospital} {cause}")))
    }

    /// The update with enough signatures, if they are there.
    fn completed(
        &self,
        current: &Current,
        update: &Bytes,
        own: &ConfigSignature,
    ) -> Outcome<Option<Envelope>> {
        let others = self.home.holders().filter(|it| it.as_str() != self.admin.msp_id);
        let others = others.filter_map(|it| self.posted(current, it.as_str(), update));
        let (signatures, signer) =
            (others.chain([own.clone()]).collect(), self.main.session.signer(self.admin)?);
        let envelope =
            configuring::envelope(&current.channel, signer.as_ref(), update.clone(), signatures)?;
        Ok(current.bundle.propose_update(&envelope).is_ok().then_some(envelope))
    }

    /// A valid signature over `update` among those that a holder has posted.
    fn posted(&self, current: &Current, msp_id: &str, update: &Bytes) -> Option<ConfigSignature> {
        let posted: Vec<String> = self.notices.of(msp_id, HomeNotice::SIGNATURES)?;
        let decode =
            |it: String| ConfigSignature::decode(STANDARD.decode(it).ok()?.as_slice()).ok();
        posted.into_iter().filter_map(decode).find(|it| {
            let signed = ConfigUpdateEnvelope {
                config_update: update.clone(),
                signatures: vec![it.clone()],
            };
            SignedData::of_config_update(&signed)
                .is_ok_and(|it| current.bundle.evaluate(WRITERS, &it).is_ok())
        })
    }
}
