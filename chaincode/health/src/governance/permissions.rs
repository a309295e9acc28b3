//! Everything that a patient has given out, on one page: what a portal shows them.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    consent::{self, EmergencyMode, EmergencyPreset, Grant, Grantee, MEMBERS_MAX},
    ids::{Id, MspId},
    page, person,
    vocabulary::vocabulary,
};

vocabulary! {
    /// How somebody came by a permission.
    Origin {
        /// The patient gave it.
        Given = "given",
        /// Somebody whom the patient trusts referred to them.
        Referred = "referred",
        /// They broke the glass.
        Emergency = "emergency",
    }
}

json_object! {
    /// One permission or prohibition that holds now or will.
    pub struct Permission {
        /// What it says; with the verb `submit` it lets write.
        pub grant: Grant,
        /// How it came about.
        pub origin: Origin,
        /// Who is meant, if it is a group.
        pub members: Vec<Id>,
    }
}

json_object! {
    /// What a patient has given out.
    pub struct Permissions {
        /// The patient.
        pub patient: Id,
        /// Their home: its practitioners add records unless the patient forbids it.
        pub home: MspId,
        /// What an emergency opens.
        pub emergency: EmergencyPreset,
        /// What others may, and may not.
        pub items: Vec<Permission>,
        /// What to pass as `after` for the next page; empty when there is none.
        pub next: String,
    }
}

/// `Permissions(after, limit)`: of the caller. A page can have fewer entries than asked for, since ended ones are left out.
pub(crate) fn permissions(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Permissions, ContractError> {
    let patient = person::caller(context)?;
    let limit = page::limit(limit)?;
    let listed = page::index(context, "grant", &[patient.id.as_str()], &after, limit)?;
    let mut items = Vec::new();
    for attributes in &listed.items {
        if let [grantee, id] = attributes.as_slice()
            && let Some(id) = Id::new(id.as_str())
        {
            let grant: Option<Grant> =
                context.get(&consent::keys::grant(&patient.id, grantee, &id))?;
            let grant = grant.map(|it| consent::inherited::current(context, it)).transpose()?;
            let now = context.now();
            let holds = |grant: &Grant| grant.revoked.is_none() && now < grant.until;
            if let Some(grant) = grant.filter(holds) {
                items.push(described(context, grant)?);
            }
        }
    }
    let preset: Option<EmergencyPreset> =
        context.get(&consent::keys::emergency_preset(&patient.id))?;
    let emergency =
        preset.unwrap_or(EmergencyPreset { mode: EmergencyMode::Allow, summary: vec![] });
    let (patient, home, next) = (patient.id, patient.msp, listed.next);
    Ok(Permissions { patient, home, emergency, items, next })
}

fn described(context: &mut Context<'_>, grant: Grant) -> Result<Permission, ContractError> {
    let origin = if grant.parent.is_some() {
        Origin::Referred
    } else if context.bytes(&consent::keys::emergency(&grant.id))?.is_some() {
        Origin::Emergency
    } else {
        Origin::Given
    };
    let members = match &grant.grantee {
        Grantee::Group { group } => {
            let prefix = [grant.patient.as_str(), group.as_str()];
            let listed = page::index(context, "linked", &prefix, "", MEMBERS_MAX)?;
            listed.items.into_iter().flatten().filter_map(Id::new).collect()
        }
        _ => vec![],
    };
    Ok(Permission { grant, origin, members })
}
