//! Every limit of a portal, named, in one place. Those of one-time codes stand with them.

use std::time::Duration;

use carecord_monitoring::operations::Bounds;

/// Browsers open six connections each, and a hospital's all come from one address.
pub const CONNECTIONS: Bounds = Bounds {
    connections: 16_384,
    per_address: 12_288,
    header: Duration::from_secs(20),
    body: Duration::from_secs(60),
    life: Duration::from_secs(300),
    farewell: Duration::from_secs(60),
};
/// Calls under way to the peers; a peer gives one connection 1,000 places.
pub(crate) const RELAYED: usize = 900;
/// Those of them in which nothing new begins: who is let in finds a place to the end.
pub(crate) const RELAYED_TO_END: usize = 300;
/// How long such a call waits for one.
pub(crate) const PLACE_PATIENCE: Duration = Duration::from_secs(10);
/// How often it looks for one meanwhile.
pub(crate) const SLOT_POLL: Duration = Duration::from_millis(50);
/// One user may hold this fraction of the slots that the others leave.
pub(crate) const USER_SHARE: (usize, usize) = (1, 6);
/// One IP address may hold this fraction of what the others leave of [`HELD_BYTES`].
pub(crate) const ADDRESS_SHARE: (usize, usize) = (3, 4);
/// The portal recognises at least this many of the transactions that it has last submitted.
pub(crate) const SUBMISSIONS_KEPT: usize = 50_000;
/// How long a gateway is given, as gRPC writes it.
pub(crate) const GATEWAY_PATIENCE: &str = "30S";
/// One call's request: a record of 32 MiB, sealed and in frames.
pub(crate) const RELAYED_BYTES: usize = 33 << 20;
/// All requests that are held at once, apart from those up to [`QUESTION_BYTES`].
pub(crate) const HELD_BYTES: usize = 256 << 20;
/// A question to the portal itself.
pub(crate) const QUESTION_BYTES: usize = 16 << 10;
/// Sign-ups and other questions that read the disk or wait for the ledger.
pub(crate) const WORK: usize = 256;
/// When who is turned away should come again.
pub(crate) const COME_AGAIN_MS: u64 = 1_000;
/// Users whose polls may skip home channels. Any further user's polls ask every channel.
pub(crate) const POLLING_USERS: usize = 5_000;
/// How old the answers may be by which polls skip home channels. A first grant from a distant hospital is noticed that much later.
pub(crate) const RELATIONS_AGE: Duration = Duration::from_secs(30);
/// How long one home channel is given for such an answer. All of them together are given twice as long.
pub(crate) const RELATIONS_TIMEOUT: Duration = Duration::from_secs(2);
/// Such questions under way at once.
pub(crate) const RELATIONS_AT_ONCE: usize = 32;
/// The longest that a user can permit them for.
pub(crate) const PERMISSION_SECONDS: i64 = 60 * 60;
/// New accounts for one phone number in 30 days. Families share a phone.
pub(crate) const ACCOUNTS_PER_NUMBER: usize = 5;
/// Applications that wait for a registrar.
pub(crate) const APPLICANTS: usize = 1_000;
/// Of a member of staff's name.
pub(crate) const NAME_LETTERS: usize = 200;
/// A certificate that ends sooner is renewed when its owner signs in.
pub(crate) const RENEWAL_SECONDS: i64 = 30 * 86_400;
/// Unexpired earlier certificates of one account, beyond which signing a device out issues no new one.
pub(crate) const REPLACED_CERTIFICATES: usize = 50;
/// Signed-in devices of one account. One more replaces the least recently used.
pub(crate) const DEVICES_PER_ACCOUNT: usize = 20;
pub(crate) const PASSKEYS_PER_ACCOUNT: usize = 10;
/// A passkey's credential id and encrypted keys together, in base64.
pub(crate) const PASSKEY_BYTES: usize = 2_048;
pub(crate) const DEVICE_NAME_CHARACTERS: usize = 80;
/// A device's time of last use is written at most this often.
pub(crate) const LAST_USED_SECONDS: u64 = 5 * 60;
/// A shared computer is signed out this long after its last recorded use.
pub(crate) const TEMPORARY_DEVICE_SECONDS: u64 = 20 * 60;
/// Accounts whose devices are kept in memory.
pub(crate) const CACHED_DEVICE_LISTS: usize = 4_096;
/// How long a link of `carecord portal open` serves.
pub(crate) const HANDOVER: Duration = Duration::from_secs(300);
/// How old the portal's copy of a host's channel configurations may be. A new `network.json` is read at once.
pub(crate) const FOLDER_AGE: Duration = Duration::from_secs(1);
/// How often a standby portal tries to lock the shared directory.
pub(crate) const STANDBY_POLL: Duration = Duration::from_millis(100);
/// How often an idle active portal checks that no other has taken over.
pub(crate) const ACTIVE_CHECK: Duration = Duration::from_secs(1);
/// How long the result of a health check is reused.
pub(crate) const HEALTH_AGE: Duration = Duration::from_millis(250);
/// How long a health check waits for the ledger.
pub(crate) const HEALTH_TIMEOUT: Duration = Duration::from_secs(5);
/// How old its idea of the issuers and their revocations may be.
pub(crate) const TRUST_AGE: Duration = Duration::from_secs(2);
/// The request that leaves a link's files: 8 MiB of records, written in base64 twice.
pub(crate) const LINK_BYTES: usize = 16 << 20;
/// All links' files together, of which each link's count as at least the second.
pub(crate) const ALL_LINKS_BYTES: u64 = 8 << 30;
pub(crate) const LINK_BYTES_MIN: u64 = 256 << 10;
/// Files of opened links that wait to be fetched, and for how long.
pub(crate) const TICKETS: usize = 10_000;
pub(crate) const TICKET: Duration = Duration::from_secs(300);
/// The longest time that the ledger takes to count an opening.
pub(crate) const OPENING: Duration = Duration::from_secs(60);
/// The pause between two looks for links that have ended: so many times as long as the last look took, within these bounds.
pub(crate) const SWEEP_PAUSE_FACTOR: u32 = 10;
pub(crate) const SWEEP_PAUSE_MIN: Duration = Duration::from_secs(2);
pub(crate) const SWEEP_PAUSE_MAX: Duration = Duration::from_secs(600);
/// Revocation ids of one issuer whose records the portal follows.
pub(crate) const PASSPORTS_PER_ISSUER: usize = 20_000;
/// Revocations of lapsed passports go to the ledger at multiples of this time.
pub(crate) const REVOCATION_BATCH_SECONDS: u64 = 3_600;
/// How long the answer to a sign-out waits for the ledger to record it.
pub(crate) const SIGN_OUT_WAIT: Duration = Duration::from_secs(2);
/// The pause between later attempts to record it.
pub(crate) const SIGN_OUT_RETRY: Duration = Duration::from_secs(10);
