//! The state of the peer's gRPC services. Each service is implemented in the module of its name.

use std::sync::Arc;

use carecord_comm::ahead::Budget;

use crate::peer::Peer;

/// One type implements every service. For each type with async trait methods the compiler proves again that [`Peer`] is `Sync`,
/// which takes it seconds.
#[derive(Clone, Debug)]
pub(crate) struct Handlers {
    pub(crate) peer: Arc<Peer>,
    /// Limits what all deliver streams together read ahead.
    pub(crate) budget: Arc<Budget>,
}
