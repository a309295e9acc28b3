//! The versions of an object in S3. A plain DELETE leaves them in a bucket that has, or once had, versioning.

use std::time::Duration;

use bytes::Bytes;
use carecord_proto::outside::{Class, OutsideFailure};
use object_store::aws::AmazonS3;
use object_store::client::{HttpClient, HttpRequest, HttpRequestBody};
use object_store::path::Path;
use object_store::signer::{Method, SignedUrlOptions, Signer};
use serde::Deserialize;

/// S3 tolerates this much difference between the clocks.
const SIGNATURE_LIFE: Duration = Duration::from_secs(15 * 60);
/// The answer of a store that has no versioning at all.
const NOT_IMPLEMENTED: u16 = 501;

/// The two requests that `object_store` lacks.
pub(super) struct Versions {
    pub(super) signer: AmazonS3,
    pub(super) client: HttpClient,
}

#[derive(Deserialize)]
struct Listing {
    #[serde(default, rename = "Version")]
    versions: Vec<Entry>,
    #[serde(default, rename = "DeleteMarker")]
    markers: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Entry {
    key: String,
    version_id: String,
}

impl Versions {
    /// The ids of an object's versions and delete markers, as far as one page has them. A key sorts before all longer keys.
    pub(super) async fn of(&self, path: &Path) -> Result<Vec<String>, OutsideFailure> {
        let query = [("versions", ""), ("prefix", path.as_ref())];
        let body = match self.request(Method::GET, &Path::default(), &query).await {
            Err(failure) if failure.status == Some(NOT_IMPLEMENTED) => return Ok(Vec::new()),
            answer => answer?,
        };
        let listing: Listing = quick_xml::de::from_reader(body.as_ref())
            .map_err(|_| Class::Permanent.because("its list of versions cannot be read"))?;
        let entries = listing.versions.into_iter().chain(listing.markers);
        Ok(entries.filter(|it| it.key == path.as_ref()).map(|it| it.version_id).collect())
    }

    pub(super) async fn delete(&self, path: &Path, version: &str) -> Result<(), OutsideFailure> {
        self.request(Method::DELETE, path, &[("versionId", version)]).await.map(drop)
    }

    /// A failure never quotes the URL, which carries a signature.
    async fn request(
        &self,
        method: Method,
        path: &Path,
        query: &[(&str, &str)],
    ) -> Result<Bytes, OutsideFailure> {
        let options = SignedUrlOptions::new().with_query(query.iter().copied());
        let url = self.signer.signed_url_opts(method.clone(), path, SIGNATURE_LIFE, &options).await;
        let url = url.map_err(|error| Class::Temporary.because(error))?;
        let mut request = HttpRequest::new(HttpRequestBody::empty());
        *request.method_mut() = method;
        *request.uri_mut() = url.as_str().parse().map_err(|it| Class::Permanent.because(it))?;
        let silent = |_| Class::Unknown.because("it does not answer");
        let answer = self.client.execute(request).await.map_err(silent)?;
        if !answer.status().is_success() {
            return Err(OutsideFailure::of_status(answer.status().as_u16()));
        }
        answer.into_body().bytes().await.map_err(silent)
    }
}
