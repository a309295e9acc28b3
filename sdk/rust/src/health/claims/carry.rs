//! A member's sums from other circles.

use carecord_health::circle;
use carecord_health::claims::{Carried, Carry};
use carecord_health::ids::Id;

use crate::Error;
use crate::health::{Person, json};

impl Person {
    /// As the insurer, proposes what a member has paid in other circles; as the member, signs it.
    pub async fn carry_sums(&self, carry: &Carry) -> Result<Carried, Error> {
        self.submit("claims:CarrySums", [json(carry)]).await
    }

    /// What was said so. Outside a circle nothing counts, and nobody is asked.
    pub async fn carried(&self, enrolment: &Id) -> Result<Carried, Error> {
        match circle::parent(self.network().name()) {
            Some(_) => self.evaluate("claims:Carried", [enrolment.to_string()]).await,
            None => Ok(Carried { agreed: Vec::new(), proposed: None }),
        }
    }
}
