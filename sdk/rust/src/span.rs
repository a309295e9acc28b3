//! The span under which the nodes' stages of a transaction hang, if [`crate::otlp`] is on.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use carecord_monitoring::{otlp, stages};

/// Goes with a transaction from step to step, and ends when the last of them is dropped.
#[derive(Clone, Default)]
pub(crate) struct Span(Option<Arc<Open>>);

struct Open {
    tx_id: String,
    begun: Instant,
    is_valid: AtomicBool,
}

impl Span {
    pub(crate) fn begin(tx_id: &str) -> Self {
        Self(otlp::address().map(|_| {
            Arc::new(Open {
                tx_id: tx_id.to_owned(),
                begun: Instant::now(),
                is_valid: false.into(),
            })
        }))
    }

    pub(crate) fn note_valid(&self, is_valid: bool) {
        if let Some(open) = &self.0 {
            open.is_valid.store(is_valid, Ordering::Relaxed);
        }
    }
}

impl Drop for Open {
    fn drop(&mut self) {
        stages::tell(stages::Stage::Transaction, &self.tx_id, self.begun, *self.is_valid.get_mut());
    }
}
