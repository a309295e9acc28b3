//! `carecord._native`: the calls of [`carecord_client::insurer`], with JSON in and out. The package around it gives them their types.

mod calls;
mod keys;
mod sample;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::insurer::{self, Error, Options};
use pyo3::exceptions::PyException;
use pyo3::prelude::*;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Mutex;

/// How often a call that waits looks for Ctrl-C.
const SIGNALS_EVERY: Duration = Duration::from_millis(100);

pyo3::create_exception!(_native, Failure, PyException, "Its text is the error as JSON.");

#[pyclass(frozen)]
struct Insurer(insurer::Insurer);

#[pyclass(frozen)]
struct Events(Mutex<insurer::Events>);

#[pymethods]
impl Insurer {
    #[new]
    fn connect(
        py: Python<'_>,
        place: (PathBuf, Option<String>),
        user: String,
        plans: Vec<PathBuf>,
        keys: Option<Py<PyAny>>,
        patience: Duration,
    ) -> PyResult<Self> {
        let (network, channel) = place;
        let keys = keys.map(|keys| Arc::new(keys::Keys(keys)) as _);
        wait(py, || insurer::connect(Options { network, user, plans, keys, channel, patience }))
            .map(Self)
    }

    fn call(&self, py: Python<'_>, call: &str) -> PyResult<String> {
        let call: calls::Call = read(call)?;
        wait(py, || call.of(&self.0))
    }

    fn open_record(&self, py: Python<'_>, record: &str) -> PyResult<Vec<u8>> {
        let record = read(record)?;
        wait(py, || async { self.0.records().open(&record).await })
    }

    fn events(
        &self,
        py: Python<'_>,
        names: Vec<String>,
        checkpoint: Option<PathBuf>,
    ) -> PyResult<Events> {
        let names = Vec::from_iter(names.iter().map(String::as_str));
        wait(py, || self.0.events(&names, checkpoint.as_deref()))
            .map(|events| Events(Mutex::new(events)))
    }
}

#[pymethods]
impl Events {
    fn next(&self, py: Python<'_>) -> PyResult<String> {
        wait(py, || async { self.0.lock().await.next().await.map(calls::json) })
    }

    fn save(&self, py: Python<'_>) -> PyResult<()> {
        wait(py, || async { self.0.lock().await.save() })
    }
}

fn read<T: serde::de::DeserializeOwned>(text: &str) -> PyResult<T> {
    let refused = |error| {
        carecord_client::error::Failure::new(Code::Argument, error)
            .hint("give claims and records as the package has answered them")
    };
    serde_json::from_str(text)
        .map_err(|error| Failure::new_err(calls::json(Error::from(refused(error)))))
}

/// Other threads of Python run meanwhile.
fn wait<T: Send, F: Future<Output = Result<T, Error>>>(
    py: Python<'_>,
    call: impl FnOnce() -> F + Send,
) -> PyResult<T> {
    static RUNTIME: OnceLock<std::io::Result<Runtime>> = OnceLock::new();
    let runtime =
        RUNTIME.get_or_init(|| Builder::new_multi_thread().worker_threads(1).enable_all().build());
    let runtime = runtime.as_ref().map_err(|error| PyException::new_err(error.to_string()))?;
    py.detach(|| {
        runtime.block_on(async {
            let mut call = Box::pin(call());
            loop {
                match tokio::time::timeout(SIGNALS_EVERY, &mut call).await {
                    Ok(ended) => {
                        return ended.map_err(|error| Failure::new_err(calls::json(error)));
                    }
                    Err(_) => Python::attach(|py| py.check_signals())?,
                }
            }
        })
    })
}

#[pymodule]
fn _native(module: &Bound<'_, PyModule>) -> PyResult<()> {
    module.add_class::<Insurer>()?;
    module.add_class::<Events>()?;
    module.add_class::<sample::Sample>()?;
    module.add("Failure", module.py().get_type::<Failure>())
}
