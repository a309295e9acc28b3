//! Keys that an object of Python stands for.

use pyo3::prelude::*;
use pyo3::types::PyBytes;

pub(crate) struct Keys(pub(crate) Py<PyAny>);

impl Keys {
    fn call(&self, method: &str, bytes: &[u8]) -> Result<Vec<u8>, String> {
        let called = Python::attach(|py| {
            self.0.call_method1(py, method, (PyBytes::new(py, bytes),))?.extract(py)
        });
        called.map_err(|error: PyErr| error.to_string())
    }
}

impl carecord_client::insurer::Keys for Keys {
    fn sign(&self, digest: &[u8]) -> Result<Vec<u8>, String> {
        self.call("sign", digest)
    }

    fn agree(&self, public: &[u8; 32]) -> Result<[u8; 32], String> {
        self.call("agree", public)?
            .try_into()
            .map_err(|_| "a secret of X25519 has 32 bytes".to_owned())
    }
}
