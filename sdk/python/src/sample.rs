//! The network for tests.

use std::sync::Mutex;

use carecord_client::insurer::{SampleNetwork, start_network};
use pyo3::prelude::*;

use crate::Failure;
use crate::calls::json;

#[pyclass(frozen)]
pub(crate) struct Sample {
    options: String,
    running: Mutex<Option<SampleNetwork>>,
}

#[pymethods]
impl Sample {
    #[new]
    fn start(py: Python<'_>) -> PyResult<Self> {
        let network = py.detach(start_network).map_err(|error| Failure::new_err(json(error)))?;
        Ok(Self { options: json(&network), running: Mutex::new(Some(network)) })
    }

    fn options(&self) -> &str {
        &self.options
    }

    fn stop(&self, py: Python<'_>) {
        py.detach(|| drop(self.running.lock().map(|mut it| it.take())));
    }
}
