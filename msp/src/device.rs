//! Signing with a key that lies elsewhere: in an HSM, or at a key service.

use aws_lc_rs::digest;
use bytes::Bytes;
use carecord_proto::msp::SerializedIdentity;
use prost::Message;

use crate::signature::Ecdsa;
use crate::x509::Certificate;
use crate::x509::key::{EcdsaKey, PublicKey};
use crate::{Error, Signer, pem_block};

type SignDigest = dyn Fn(&[u8]) -> Result<Vec<u8>, String> + Send + Sync;

/// A certificate, and whatever signs SHA-256 digests with its ECDSA key.
pub struct DeviceIdentity {
    msp_id: String,
    serialized: Bytes,
    key: EcdsaKey,
    sign: Box<SignDigest>,
}

impl DeviceIdentity {
    /// `sign` answers DER, or the two numbers side by side as PKCS #11 does; S may be high.
    pub fn new(
        msp_id: &str,
        certificate_pem: &[u8],
        sign: impl Fn(&[u8]) -> Result<Vec<u8>, String> + Send + Sync + 'static,
    ) -> Result<Self, Error> {
        let block = pem_block::decode(certificate_pem);
        let block = block.ok_or_else(|| refused("no PEM in the certificate"))?;
        let Certificate { key: PublicKey::Ecdsa(key), raw, .. } = Certificate::read(&block.bytes)?
        else {
            return Err(refused("only ECDSA signs a digest, and the certificate has another key"));
        };
        let id_bytes = pem_block::encode("CERTIFICATE", &raw).into();
        let serialized = SerializedIdentity { mspid: msp_id.into(), id_bytes }.encode_to_vec();
        Ok(Self { msp_id: msp_id.into(), serialized: serialized.into(), key, sign: Box::new(sign) })
    }
}

impl Signer for DeviceIdentity {
    fn serialized(&self) -> Bytes {
        self.serialized.clone()
    }

    fn msp_id(&self) -> &str {
        &self.msp_id
    }

    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Error> {
        let (hash, curve) = (digest::digest(&digest::SHA256, message), self.key.curve);
        let signed = (self.sign)(hash.as_ref()).map_err(Error::Keystore)?;
        let readings = [Ecdsa::side_by_side(&signed, curve), Ecdsa::from_der(&signed).ok()];
        let mut numbers = readings.into_iter().flatten().map(|it| it.into_low_s(curve));
        let good = numbers.find(|it| self.key.verify_digest(hash.as_ref(), it));
        Ok(good.ok_or_else(|| refused("the signature is not by the certificate's key"))?.to_der())
    }
}

fn refused(why: &str) -> Error {
    Error::Keystore(why.into())
}
