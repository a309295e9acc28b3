//! A subject as Fabric CA composes it. Chaincode compares subjects as text, so the order of the fields matters.

use std::collections::BTreeSet;

use x509_cert::attr::{AttributeTypeAndValue, AttributeValue};
use x509_cert::der::Error;
use x509_cert::der::asn1::{ObjectIdentifier, PrintableStringRef};
use x509_cert::name::{Name, RdnSequence, RelativeDistinguishedName};
use x509_parser::x509::X509Name;

use super::{COMMON_NAME, Content, PLACE, UNIT, attribute};
use crate::csr::FIELDS_MAX;

const SERIAL_NUMBER: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.5.4.5");

/// The fields of a subject that a requester may choose: country, state, locality, organisation and serial number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RequestedSubject(pub(crate) BTreeSet<(ObjectIdentifier, String)>);

impl RequestedSubject {
    /// Leaves out values that a request may not have.
    pub(crate) fn of(name: &X509Name<'_>) -> Self {
        let fields = name.iter_attributes().filter_map(|field| {
            let (id, value) = (field.attr_type().to_id_string(), field.as_str().ok()?);
            let fits = FIELDS_MAX.iter().any(|(known, _, max)| *known == id && value.len() <= *max);
            let oid = ObjectIdentifier::new(&id).ok()?;
            (fits && (PLACE.contains(&oid) || oid == SERIAL_NUMBER))
                .then(|| (oid, value.to_owned()))
        });
        Self(fields.collect())
    }

    /// The whole subject. The units and the common name come from the CA's record.
    pub(super) fn name(&self, content: &Content) -> Result<Name, Error> {
        let mut fields = self.0.clone();
        fields.extend(content.units.iter().map(|unit| (UNIT, unit.clone())));
        fields.insert((COMMON_NAME, content.common_name.clone()));
        let mut parts = Vec::new();
        for oid in PLACE.into_iter().chain([UNIT, COMMON_NAME, SERIAL_NUMBER]) {
            let values = fields.iter().filter(|it| it.0 == oid).map(|it| encoded(oid, &it.1));
            let values = values.collect::<Result<Vec<_>, _>>()?;
            if !values.is_empty() {
                parts.push(RelativeDistinguishedName::try_from(values)?);
            }
        }
        Ok(Name::hazmat_from_rdn_sequence(RdnSequence::from(parts)))
    }
}

/// Go prefers a PrintableString. The type takes part in the ordering of units that have the same length.
fn encoded(oid: ObjectIdentifier, value: &str) -> Result<AttributeTypeAndValue, Error> {
    match PrintableStringRef::new(value) {
        Ok(text) => Ok(AttributeTypeAndValue { oid, value: AttributeValue::encode_from(&text)? }),
        Err(_) => attribute(oid, value),
    }
}
