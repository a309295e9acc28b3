//! Patientory: a patient's files in the vaults of three organisations, paid in tokens, and proven to be there.

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::storage::model::{NewObject, NewProvider, Object};
use carecord_health::storage::words::{ChallengeStatus, Country, Region};
use carecord_health::storage::{MIB, epoch};
use carecord_health::token::{Amount, Currency};
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, object_root};

use super::cast::{ABSENT, Cast, Player, fresh, must, short};
use crate::registered::refused;

pub(super) const CAST: &[Player] = &[
    Player { name: "bob", organisation: "HospitalB", role: "patient" },
    Player { name: "store-a", organisation: "HospitalA", role: "storage-provider" },
    Player { name: "store-b", organisation: "HospitalB", role: "storage-provider" },
    Player { name: "store-c", organisation: "Research", role: "storage-provider" },
];
/// Where the three store, in the order of [`CAST`].
const PLACES: [(&str, &str, &str); 3] =
    [("store-a", "eu-west", "de"), ("store-b", "eu-north", "se"), ("store-c", "eu-west", "fr")];
const PURSE: Amount = Amount(10_000);
const GIFT: Amount = Amount(500);
const DEPOSIT: Amount = Amount(3_000);
const PRICE: u64 = 10;
const EPOCHS: u32 = 30;
const COPIES: u32 = 3;
/// The contracts' answers for a limit that is reached, for too little money, and for a wrong moment.
const LIMIT: &str = "CR-CC-060";
const FUNDS: &str = "CR-CC-062";
const STATE: &str = "CR-CC-050";

/// Plays it; answers what happened.
pub(super) async fn played(cast: &mut Cast) -> Outcome<String> {
    let (alice, bob) = (cast.person("alice")?, cast.person("bob")?);
    cast.funded(&[&alice], PURSE).await?;
    cast.done(|| alice.transfer(bob.id(), GIFT)).await?;
    refused(FUNDS, bob.transfer(alice.id(), Amount(GIFT.0 + 1))).await?;
    let chart = cast.chart(5)?;
    let record = cast.stored(&alice, &alice, &chart[..1], &[]).await?.remove(0);
    let providers = opened(cast).await?;
    let object = rented(cast, &alice, &record).await?;
    kept(cast, &alice, &record, &object, &providers).await?;
    let proven = proven(cast, &alice, &record, &object, &providers).await?;
    cast.reads(&alice, &record.id, Purpose::PatientRequest, &chart[0]).await?;
    let left = retry(|| alice.balance(Currency::Care)).await.map_err(|error| from_sdk(&error))?;
    must(left.0 == PURSE.0 - GIFT.0 - DEPOSIT.0, "tokens are missing")?;
    Ok(format!(
        "{COPIES} organisations keep a file under {} tokens of rent; {proven} proved a block that none of them chose",
        DEPOSIT.0
    ))
}

/// Three providers offer room.
async fn opened(cast: &Cast) -> Outcome<Vec<Person>> {
    let mut providers = Vec::new();
    for (name, region, country) in PLACES {
        let provider = cast.person(name)?;
        let terms = NewProvider {
            region: Region::new(region).ok_or_else(|| short("no region"))?,
            jurisdiction: Country::new(country).ok_or_else(|| short("no country"))?,
            capacity: 1 << 30,
            price: PRICE,
        };
        cast.done(|| provider.register_provider(&terms)).await?;
        providers.push(provider);
    }
    Ok(providers)
}

/// The patient buys room and places the record's ciphertext; more than was bought is refused.
async fn rented(cast: &Cast, alice: &Person, record: &Record) -> Outcome<Object> {
    let bytes = cast.done(|| alice.ciphertext(record)).await?;
    let quota = cast.done(|| alice.buy_quota(MIB, EPOCHS, DEPOSIT)).await?;
    let mut new = NewObject {
        id: fresh()?,
        quota: quota.id.clone(),
        cid: record.cid.clone(),
        size: bytes.len() as u64,
        root: object_root(&bytes),
        copies: COPIES,
        residency: vec![],
        price_max: Some(PRICE),
    };
    let size = std::mem::replace(&mut new.size, 2 * MIB);
    refused(LIMIT, alice.place(&new)).await?;
    new.size = size;
    cast.done(|| alice.place(&new)).await
}

/// Each provider fetches the bytes, checks them against the root, and keeps them.
async fn kept(
    cast: &Cast,
    alice: &Person,
    record: &Record,
    object: &Object,
    providers: &[Person],
) -> Outcome<()> {
    for provider in providers {
        let bytes = cast.done(|| provider.ciphertext(record)).await?;
        let mut damaged = bytes.clone();
        damaged[0] ^= 1;
        must(provider.keep(object, &damaged).await.is_err(), "damaged bytes were taken")?;
        cast.done(|| provider.keep(object, &bytes)).await?;
    }
    let known = retry(|| alice.object(&object.placed.id)).await.map_err(|e| from_sdk(&e))?;
    must(known.replicas.len() == providers.len(), "the file lies at fewer organisations")
}

/// Each is asked for a block that depends on two others; who has the bytes passes, and is paid when the day is over.
async fn proven(
    cast: &Cast,
    alice: &Person,
    record: &Record,
    object: &Object,
    providers: &[Person],
) -> Outcome<usize> {
    let (insurer, researcher) = (cast.person("insurer-clerk")?, cast.person("researcher")?);
    let id: &Id = &object.placed.id;
    // Challenger, drawer and provider are of three organisations.
    let askers = [(&insurer, &researcher), (alice, &researcher), (alice, &insurer)];
    for (provider, (challenger, drawer)) in providers.iter().zip(askers) {
        let bytes = cast.done(|| provider.ciphertext(record)).await?;
        let opened = cast.done(|| challenger.challenge(id, provider.id())).await?;
        cast.done(|| drawer.draw(&opened.id)).await?;
        let asked = cast.done(|| challenger.reveal(&opened)).await?;
        let mut damaged = bytes.clone();
        damaged.iter_mut().for_each(|byte| *byte ^= 1);
        must(provider.respond(&asked, &damaged).await.is_err(), "damaged bytes passed as proof")?;
        let passed = cast.done(|| provider.respond(&asked, &bytes)).await?;
        must(passed.status == ChallengeStatus::Passed, "the bytes did not pass")?;
        let today = epoch(now_unix_s());
        refused(STATE, provider.settle_epoch(id, today)).await?;
        refused(ABSENT, provider.settle_epoch(id, today + 1)).await?;
    }
    Ok(providers.len())
}
