//! The CPT and HCPCS modifiers for which insurers pay another amount than for the plain service.

use carecord_health::claims::terms::tag;
use carecord_health::ids::Id;

use super::code_systems::canonical_modifier;

const PRICING: [&str; 7] = [
    // A component, or a part of a surgical package.
    "26 TC 54 55 56 78",
    // More or less than the usual service.
    "22 50 51 52 53 63 73 74",
    // An assistant, a second surgeon or a team.
    "62 66 80 81 82 AS",
    // Who gave or directed an anaesthetic, and the patient's state.
    "AD QK QX QY P3 P4 P5",
    // A therapy assistant, or another practitioner with a lower fee.
    "CO CQ AJ SA",
    // Equipment that is rented, used or serviced.
    "RR UE MS KH KI KJ",
    // Older imaging equipment, an off-campus department, or a discounted drug or device.
    "CT FX FY PN PO JG FB FC",
];

/// Each as `system|code`.
pub(super) fn pricing() -> Vec<String> {
    let codes = PRICING.iter().flat_map(|group| group.split(' '));
    codes.map(|code| canonical_modifier(&format!("cpt|{code}"))).collect()
}

/// The same under a plan's key. The contract holds a line that has one of them, and no price for it.
pub fn blinded_pricing(tag_key: &[u8; 32]) -> Vec<Id> {
    pricing().iter().map(|modifier| tag(tag_key, modifier)).collect()
}
