//! Refuses to remove a member whose key shares are still needed.

use carecord_channel::Bundle;
use carecord_health::home;
use carecord_health::homes::Home;
use carecord_health::ids::MspId;
use carecord_proto::common::Envelope;
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::calls;

use super::Main;
use super::status::has_residents;
use crate::admin::configuring::{self, Current};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;

/// Fails if a configuration update would leave records with too few key-share holders.
pub(crate) async fn refuse_lost_records(
    session: &Session,
    current: &Current,
    envelope: &Envelope,
) -> Outcome<()> {
    // The submission reports an invalid update.
    let Ok((_, next)) = current.bundle.propose_update(envelope) else { return Ok(()) };
    let (mut leaving, staying) = (members(&current.bundle), members(&next));
    leaving.retain(|it| !staying.contains(it));
    if leaving.is_empty() || home::or_circle_parent(&current.channel).is_some() {
        return Ok(());
    }
    let main = Main { session, name: &current.channel };
    let unchecked = "nothing was submitted, because it is unknown whether records would be lost. `carecord org submit --allow-record-loss` skips this check";
    let remedy = remedy(main, &leaving, &staying).await.map_err(|it| it.hint(unchecked))?;
    let Some(remedy) = remedy else { return Ok(()) };
    let cause = format!(
        "without {}, some records would have too few key-share holders to open",
        main.names_of(&leaving)
    );
    Err(Failure::new(Code::ConfigDangerous, cause).hint(format!(
        "nothing was submitted. First {remedy}. `carecord org submit --allow-record-loss` gives these records up"
    )))
}

/// What must happen before the removal, if anything.
async fn remedy(main: Main<'_>, leaving: &[MspId], staying: &[MspId]) -> Outcome<Option<String>> {
    let network = main.session.gateway(main.reader().await?, None)?.network(main.name);
    let defined = configuring::definitions(&network).await?;
    if defined.chaincode_definitions.iter().all(|found| found.name != carecord_health::NAME) {
        return Ok(None);
    }
    let homes = match main.homes().await {
        Err(failure) if failure.code() == NO_SUCH_FUNCTION => return Ok(None),
        homes => homes?,
    };
    for home in homes.iter().filter(|it| is_endangered(it, leaving, staying)) {
        if has_residents(main, home).await? {
            let hospital = main.name_of(&home.hospital);
            return Ok(Some(format!("replace a witness of {hospital}, or move its patients")));
        }
    }
    let (file, preferred) = (main.session.file(), &main.reader().await?.organisation);
    let members = &file.channel(Some(main.name))?.organisations;
    let own = std::iter::once(preferred).chain(members).find(|it| file.registrar(it).is_ok());
    // Every host has a registrar. A single directory without one has registered no patient.
    let Some(own) = own else { return Ok(None) };
    let mut after = String::new();
    loop {
        let page = match main.call(own, calls::records::endangered(leaving, &after)).await {
            Err(failure) if failure.code() == NO_SUCH_FUNCTION => return Ok(None),
            page => page?,
        };
        if !page.items.is_empty() {
            let hospitals = main.names_of(&page.items);
            return Ok(Some(format!("move the patients of {hospitals} to a home channel")));
        }
        if page.next.is_empty() {
            return Ok(None);
        }
        after = page.next;
    }
}

fn members(bundle: &Bundle) -> Vec<MspId> {
    let organisations = bundle.application().into_iter().flat_map(|it| it.organizations.values());
    organisations.filter_map(|it| MspId::new(it.msp_id.clone())).collect()
}

/// A witness that is still joining lacks its key shares.
fn is_endangered(home: &Home, leaving: &[MspId], staying: &[MspId]) -> bool {
    let holders = |among: &[MspId]| {
        among
            .iter()
            .filter(|it| home.is_held_by(it.as_str()) && home.joining.as_ref() != Some(*it))
            .count()
    };
    holders(leaving) > 0 && holders(staying) < usize::from(carecord_sdk::wrap::NEEDED)
}
