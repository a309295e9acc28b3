//! The alerts that wait for a practitioner, across all of their patients.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    consent::lists::granting_patient,
    ids::Id,
    model::Subject,
    page::{self, LAST_ID, PAGE_MAX, Page},
    person,
    telemetry::{links, model::Alert, store},
    vocabulary::Verb,
};

json_object! {
    /// An alert that nobody has acknowledged.
    pub struct OpenAlert {
        /// Whose device raised it.
        pub patient: Id,
        /// The alert.
        pub alert: Alert,
    }
}

/// `ListOpenAlerts(after, limit)`: those that the caller may acknowledge. A page covers `limit` patients.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<OpenAlert>, ContractError> {
    let caller = person::caller(context)?;
    let (mut items, mut next) = (Vec::new(), after);
    for _ in 0..page::limit(limit)? {
        let Some(patient) = granting_patient(context, &caller, &next)? else {
            return Ok(Page { items, next: String::new() });
        };
        let of_patient = page::whole(context, store::OF_PATIENT, &[patient.as_str()])?;
        for link in of_patient.into_iter().flatten().filter_map(Id::new) {
            items.extend(of_link(context, &caller, &link)?);
        }
        next = format!("{patient}~{LAST_ID}");
    }
    Ok(Page { items, next })
}

fn of_link(
    context: &mut Context<'_>,
    caller: &Subject,
    id: &Id,
) -> Result<Vec<OpenAlert>, ContractError> {
    let mut open = Vec::new();
    let Some(link) = links::find(context, id)? else { return Ok(open) };
    if !links::permits(context, &link, caller, Verb::Notify)? {
        return Ok(open);
    }
    let mut after = store::WAITING.to_owned();
    while !after.is_empty() {
        let found = page::picked(
            context,
            ("tlalerts", &[id.as_str()]),
            (after, PAGE_MAX),
            |context, id| {
                Ok(context.get::<Alert>(&store::alert(&id))?.filter(|it| it.acknowledged.is_none()))
            },
        )?;
        open.extend(
            found.items.into_iter().map(|alert| OpenAlert { patient: link.patient.clone(), alert }),
        );
        after = found.next;
    }
    Ok(open)
}
