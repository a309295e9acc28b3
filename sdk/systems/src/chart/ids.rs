//! The ids under which resources are served.
//!
//! A Patient's id is the person's on the ledger. Any other id consists of that, a marker of the record's author, and a hash of the
//! resource's own address. An id therefore says whose records to open, and no author can replace another's resource.

use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_sdk::fhir::read::Resource;

use super::Sheet;
use crate::digest;

const ID_CHARS: usize = 32;

/// Whose resource has this id.
pub(crate) fn patient_of(id: &str) -> Option<Id> {
    Id::new(id.get(..ID_CHARS)?)
}

/// The id of a resource that `author` has written for `patient` under this address.
pub(crate) fn id_of(patient: &Id, author: &Id, address: &str) -> String {
    format!("{}{}", prefix(patient, author), &digest(&[address])[..18])
}

fn prefix(patient: &Id, author: &Id) -> String {
    format!("{patient}-{}", &digest(&[author.as_str()])[..12])
}

pub(super) fn is_native(Sheet { record, .. }: &Sheet, resource: &Resource<'_>) -> bool {
    let is_marked = resource.id == record.owner.as_str()
        || resource.id.starts_with(&prefix(&record.owner, &record.author));
    is_marked && resource.full_url.is_none() && crate::resource::structure::is_id(resource.id)
}

/// `Type/id`.
pub(super) fn served_as(sheet: &Sheet, resource: &Resource<'_>) -> String {
    let Record { owner, author, .. } = &sheet.record;
    match resource.kind {
        "Patient" => format!("Patient/{owner}"),
        kind if is_native(sheet, resource) => format!("{kind}/{}", resource.id),
        kind => format!("{kind}/{}", id_of(owner, author, &address(sheet, resource))),
    }
}

/// An id without a server means something only in its own record, unless it is a UUID.
pub(super) fn address(sheet: &Sheet, resource: &Resource<'_>) -> String {
    match resource.full_url {
        Some(url) => plain(url).to_owned(),
        None if uuid::Uuid::try_parse(resource.id).is_ok_and(|_| resource.id.contains('-')) => {
            format!("urn:uuid:{}", resource.id)
        }
        None if resource.id.is_empty() => {
            format!("{}/{}", sheet.record.id, digest(&[resource.text]))
        }
        None => format!("{}/{}/{}", sheet.record.id, resource.kind, resource.id),
    }
}

pub(super) fn plain(address: &str) -> &str {
    address.split("/_history/").next().unwrap_or(address)
}
