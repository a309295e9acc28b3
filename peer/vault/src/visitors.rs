//! Who may call a vault about a home channel (decision 70).

use carecord_channel::acl::WRITERS;
use carecord_channel::readers::Reader;
use carecord_health::home;

const READERS: &str = "/Channel/Application/Readers";
/// The calls with which a person stores, opens and erases records. The others describe the whole vault, and are for holders.
const CARE: &[&str] = &[
    "Put",
    "Get",
    "PutWraps",
    "ReleaseWrap",
    "ReleaseShare",
    "Chart",
    "Cards",
    "DeleteWraps",
    "Erasures",
];

/// The policies that a caller must satisfy, each with its channel.
///
/// A home channel also asks the main channel, where a revocation or a removal arrives first.
pub(crate) fn policies<'a>(
    channel: &'a str,
    call: &str,
    reader: Reader,
) -> impl Iterator<Item = (&'a str, &'static str)> + use<'a> {
    let main = home::parent(channel);
    let may_visit = main.is_some() && reader.is_person() && CARE.contains(&call);
    let own = (channel, if may_visit { WRITERS } else { READERS });
    std::iter::once(own).chain(main.map(|main| (main, READERS)))
}
