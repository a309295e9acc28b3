//! Group `health`: who opens a record's key without the patient's consent, and what a lost vault costs.

mod glass;
mod lost;

use crate::Check;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "emergency-access",
        group: "health",
        goal: "A designated practitioner gets break-glass access with the key shares of two custodians. Other people, excessive \
               reads and late reads are refused",
        work: |context| Box::pin(glass::broken(context)),
    },
    Check {
        name: "lost-vault",
        group: "health",
        goal: "After a vault is wiped every record still opens, the owner's client restores the vault's part, and a second vault \
               may then be lost",
        work: |context| Box::pin(lost::survived(context)),
    },
];
