//! The MSP definitions in a channel's configuration.

use carecord_channel::Bundle;
use carecord_proto::common::ConfigGroup;
use carecord_proto::msp::{FabricMspConfig, MspConfig};
use prost::Message;

use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};

/// Every definition. An organisation that is a member and also orders has two.
pub(crate) fn all(bundle: &Bundle) -> Vec<FabricMspConfig> {
    let sections = bundle.config().channel_group.iter().flat_map(|root| root.groups.values());
    let organisations = sections.flat_map(|section| &section.groups);
    organisations
        .filter_map(|(name, group)| Some(decode(&group.values.get("MSP")?.value, name).ok()?.1))
        .collect()
}

/// Edits every definition of an organisation.
pub(crate) fn edit(
    root: &mut ConfigGroup,
    organisation: &str,
    edit: impl Fn(&mut FabricMspConfig) -> Outcome<()>,
) -> Outcome<()> {
    let mut found = false;
    for section in root.groups.values_mut() {
        let group = section.groups.get_mut(organisation);
        let Some(value) = group.and_then(|group| group.values.get_mut("MSP")) else { continue };
        let (mut outer, mut fabric) = decode(&value.value, organisation)?;
        edit(&mut fabric)?;
        outer.config = fabric.encode_to_vec().into();
        value.value = outer.encode_to_vec().into();
        found = true;
    }
    if found {
        return Ok(());
    }
    Err(Failure::missing(
        Missing::Member,
        format!("the channel has no organisation {organisation:?}"),
    ))
}

/// Whether the MSP consists of root CAs and NodeOUs, as those that Carecord creates do.
pub(crate) fn has_only_roots(msp: &FabricMspConfig) -> bool {
    msp.intermediate_certs.is_empty()
        && msp.tls_intermediate_certs.is_empty()
        && msp.admins.is_empty()
        && msp.organizational_unit_identifiers.is_empty()
}

pub(super) fn decode(
    value: &bytes::Bytes,
    organisation: &str,
) -> Outcome<(MspConfig, FabricMspConfig)> {
    let unreadable = |error| Failure::new(Code::ConfigSame, error).at(organisation);
    let outer = MspConfig::decode(value.clone()).map_err(unreadable)?;
    let fabric = FabricMspConfig::decode(outer.config.clone()).map_err(unreadable)?;
    Ok((outer, fabric))
}
