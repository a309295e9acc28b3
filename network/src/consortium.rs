//! What involves other members or people: founding, home channels, circles, enrolment, renewal, portals, and the consortium file.

pub mod circles;
pub(crate) mod downtime;
pub mod enrolment;
pub mod founding;
pub(crate) mod further_host;
pub(crate) mod homes;
pub(crate) mod management;
pub(crate) mod new_channel;
pub mod portals;
pub(crate) mod processes;
pub(crate) mod readdressing;
pub(crate) mod reconfiguration;
pub(crate) mod rekey;
pub mod renewal;
pub(crate) mod roots;
pub(crate) mod services;
