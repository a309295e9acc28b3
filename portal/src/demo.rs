//! Signing in to the demo with one click. No setting turns this on: it exists only for the built-in demo network.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use serde::Deserialize;

use crate::refusal::{Answer, Refusal};
use crate::signed::Plain;
use crate::visitor::Visitor;
use crate::{Portal, handover};

#[derive(Deserialize)]
pub(crate) struct SignIn {
    user: String,
}

/// Whether this visitor may try the demo's accounts.
pub(crate) fn is_offered(portal: &Portal, visitor: &Visitor) -> bool {
    visitor.is_local
        && portal.config.listen.ip().is_loopback()
        && portal.organisation.is_demo(&portal.folder.view().session)
}

/// Returns a one-use link, as `carecord portal open` prints it.
pub(crate) async fn sign_in(
    State(portal): State<Arc<Portal>>,
    visitor: Visitor,
    Plain(SignIn { user }): Plain<SignIn>,
) -> Answer<Json<String>> {
    let work = move |portal: &Portal| {
        if !is_offered(portal, &visitor) {
            return Err(Refusal::Forbidden(
                "only `carecord portal demo` has this sign-in, for a browser on its own machine",
            ));
        }
        let view = portal.folder.view();
        let user = view.session.file().user(&user).map_err(|_| Refusal::Gone)?;
        Ok(Json(handover::leave(&portal.home, &portal.config, user)?))
    };
    portal.at_work(work).await
}
