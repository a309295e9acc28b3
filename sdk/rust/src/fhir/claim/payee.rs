//! Who is to be paid: `payee` and `provider`.

use super::field::{Element, Refusal};
use super::insurance::Insurance;
use super::{Payee, codes, identity, party};

/// The payee, and the names of the billing provider. A provider in `payee.party` comes first.
pub(super) fn read(claim: &Element<'_>) -> Result<(Payee, Vec<String>), Refusal> {
    let providers = party::names_in(claim, "provider")?;
    let Some(payee) = claim.element("payee")? else {
        return Ok((Payee::Provider, identity::bounded(providers)));
    };
    let named = payee.element("party")?;
    let is = |list| codes::is_one_of(&payee, "type", list);
    match (is("provider")?, is("subscriber beneficiary patient")?) {
        (true, false) if named.as_ref().map_or(Ok(false), party::is_private_person)? => {
            Err(payee.refuse_field("party", "is not a provider, but payee.type is `provider`"))
        }
        (true, false) => {
            let names = [party::names_in(&payee, "party")?, providers].concat();
            Ok((Payee::Provider, identity::bounded(names)))
        }
        (false, true) => {
            let person =
                if named.is_none() && is("subscriber")? { subscriber(claim)? } else { named };
            if let (Some(person), Some(patient)) = (person, claim.element("patient")?)
                && !party::is_same(&person, &patient)?
            {
                return Err(
                    payee.refuse("is a subscriber other than the patient, which is not supported")
                );
            }
            Ok((Payee::Subscriber, identity::bounded(providers)))
        }
        _ => Err(payee.refuse_field(
            "type",
            "must be `provider` or `subscriber`: no other payee is supported",
        )),
    }
}

fn subscriber<'a>(claim: &Element<'a>) -> Result<Option<Element<'a>>, Refusal> {
    let Some(focal) = Insurance::of(claim)?.focal else { return Ok(None) };
    focal.referred("coverage", "Coverage")?.map_or(Ok(None), |it| it.element("subscriber"))
}
