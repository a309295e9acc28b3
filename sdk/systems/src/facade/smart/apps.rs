//! The apps that the user has registered.

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use hyper::Uri;

pub(in crate::facade) struct Apps {
    /// Their launch URLs.
    pub(in crate::facade) launch_urls: Vec<String>,
    /// Each belongs to the apps with its origin.
    redirect_uris: Vec<String>,
}

impl Apps {
    pub(in crate::facade) fn new(
        launch_urls: &[String],
        redirect_uris: &[String],
    ) -> Outcome<Self> {
        let apps =
            Self { launch_urls: launch_urls.to_vec(), redirect_uris: redirect_uris.to_vec() };
        if let Some(app) = launch_urls.iter().find(|app| origin(app).is_none()) {
            let cause = "an app's URL must begin with https://, or with http:// on this machine";
            return Err(Failure::new(Code::Argument, cause).at(app));
        }
        if let Some(uri) = redirect_uris.iter().find(|it| !apps.has_origin(it) || it.contains('#'))
        {
            let cause =
                "a redirect URI must have the scheme, host and port of an --app, and no fragment";
            return Err(Failure::new(Code::Argument, cause).at(uri));
        }
        Ok(apps)
    }

    /// Whether an app is served from the origin of this address.
    pub(in crate::facade) fn has_origin(&self, address: &str) -> bool {
        self.launch_urls.iter().any(|app| origin(app) == origin(address))
    }

    /// Whether any app may get its code at exactly this address.
    pub(super) fn is_redirect(&self, address: &str) -> bool {
        self.launch_urls.iter().any(|app| self.is_redirect_of(app, address))
    }

    /// Whether this address is exactly the app's launch URL, or a redirect URI that is registered for it.
    pub(super) fn is_redirect_of(&self, app: &str, address: &str) -> bool {
        let is_registered = self.redirect_uris.iter().any(|it| it == address);
        !address.contains('#')
            && (app == address || (is_registered && origin(app) == origin(address)))
    }
}

/// None of an address to which health data may not go.
pub(in crate::facade) fn origin(address: &str) -> Option<String> {
    let uri: Uri = address.parse().ok()?;
    let (scheme, authority) =
        (uri.scheme_str()?, uri.authority().filter(|it| !it.as_str().contains(['@', '\\']))?);
    let is_safe = scheme == "https"
        || (scheme == "http" && matches!(authority.host(), "localhost" | "127.0.0.1" | "[::1]"));
    is_safe.then(|| format!("{scheme}://{authority}").to_lowercase())
}
