//! A member's sums from other circles.

use carecord_health::circle;
use carecord_health::claims::Carried;
use carecord_health::ids::Id;

use crate::Error;
use crate::health::Person;
use crate::health::calls;

impl Person {
    /// What was said so. Outside a circle nothing counts, and nobody is asked.
    pub async fn carried(&self, enrolment: &Id) -> Result<Carried, Error> {
        match circle::parent(self.network().name()) {
            Some(_) => self.call(calls::claims::carried(enrolment)).await,
            None => Ok(Carried { agreed: Vec::new(), proposed: None }),
        }
    }
}
