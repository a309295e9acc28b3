//! Every limit of the vault, in one place.

use carecord_health::keys::SUITE_X25519_AES256GCM;

/// Bytes of one ciphertext.
pub const CONTENT_BYTES_MAX: u64 = 4 << 30;
#[cfg(feature = "s3")]
/// Bytes of one part of an upload to an object store: the least that S3 takes.
pub const OBJECT_PART_BYTES: usize = 5 << 20;
#[cfg(feature = "s3")]
/// How long an object store may say nothing.
pub const OBJECT_PATIENCE: std::time::Duration = std::time::Duration::from_secs(30);
#[cfg(feature = "s3")]
/// How long it may take for one part of an upload.
pub const OBJECT_PART_PATIENCE: std::time::Duration = std::time::Duration::from_secs(300);
#[cfg(feature = "s3")]
/// How often the rest of a download is asked for again without a byte of it.
pub const OBJECT_TRIES: u32 = 3;
#[cfg(feature = "s3")]
/// KiB that uploads to an object store may hold in memory together.
pub const OBJECT_BUFFERS_KIB: u32 = 128 << 10;
/// Pieces that may wait between the wire and the disk.
pub const CHUNKS_WAITING: usize = 2;
/// Threads that write contents at once, and threads that write key shares. More would only wait for the disk, and cost memory.
pub(crate) const WRITE_THREADS: usize = 32;
/// Bytes of an upload that is copied to a second vault without asking whether that one has it.
pub(crate) const UNASKED_COPY_BYTES: u64 = 64 << 10;
/// Uploads and downloads at a time.
pub const TRANSFERS_MAX: usize = 512;
/// Uploads and downloads of one person at a time.
pub const TRANSFERS_PER_CALLER: usize = 64;
/// How long a transfer may stand still before it is given up.
pub const TRANSFER_PAUSE_MAX: std::time::Duration = std::time::Duration::from_secs(20);
/// How long a request waits for the transaction that it names.
pub const TRANSACTION_WAIT: std::time::Duration = std::time::Duration::from_secs(2);
/// Wraps stored by one request.
pub const WRAPS_PER_REQUEST: usize = 1_000;
/// Wraps of one version that are stored before it is committed.
pub const PENDING_WRAPS_MAX: usize = 32;
/// Key holders after which an answer about many records ends early.
pub const HOLDERS_PER_ANSWER: usize = 20_000;
/// Records whose wraps one request finds or deletes.
pub const RECORDS_PER_REQUEST: usize = 10_000;
/// Ciphertexts that one request fetches.
pub const CONTENTS_PER_REQUEST: usize = 64;
/// Bytes of all ciphertexts in the answer to such a request.
pub const CONTENT_BYTES_PER_ANSWER: u64 = 1 << 20;
/// Lengths of `enc` and `ciphertext` of each suite: X25519 with a 32-byte key under AES-256-GCM.
pub const WRAP_LENGTHS: &[(u32, usize, usize)] = &[(SUITE_X25519_AES256GCM, 32, 32 + 16)];
/// A sealed card: three texts of 200 letters, a date, and what fills it up.
pub const CARD_BYTES_MAX: usize = 3 << 10;
/// Receipts in one answer about an erased record.
pub const ERASURES_PER_ANSWER: usize = 1_000;
/// Keys that one batch of a delete or of a sweep holds.
pub const BATCH_KEYS: usize = 1_000;
/// Bytes of a request's nonce.
pub const NONCE_BYTES: usize = 16;
/// Writes of one person that are remembered at a time, each for up to two windows.
pub const REMEMBERED_PER_CALLER: usize = 100_000;
/// Writes that are remembered at a time; their rows take about 150 bytes each, their counts next to nothing.
pub const REMEMBERED_MAX: usize = 1_000_000;
/// How often a caller over their quota may make the vault look whether their records are committed by now.
pub const SETTLE_PAUSE: std::time::Duration = std::time::Duration::from_secs(5);
/// Wraps at which one sweep looks, whether they still serve somebody; the next one goes on behind them.
pub const WRAPS_PER_SWEEP: usize = 10_000;
/// Rows of an index that are read to tell it.
pub const RANGE_MAX: usize = 10_000;
/// How often contents that no record names are looked for.
pub const SWEEP_PAUSE: std::time::Duration = std::time::Duration::from_secs(600);
/// A sweep reads everything, so however many records are erased, the next one waits so many times as long as it took, ...
pub const SWEEP_REST: u32 = 20;
/// ... up to this.
pub const SWEEP_REST_MAX: std::time::Duration = std::time::Duration::from_secs(60);
/// How long a round of proofs between vaults may take to begin again, unless the operator says otherwise.
pub const REPAIR_PAUSE: std::time::Duration = std::time::Duration::from_secs(600);
/// The shortest pause before a round is repeated in which a vault did not answer.
pub(crate) const ROUND_RETRY_PAUSE: std::time::Duration = std::time::Duration::from_secs(5);
/// Steps in which a vault reads ciphertexts back from its disk, in each pause between two rounds of proofs.
pub(crate) const READ_BACK_STEPS: u32 = 60;
/// Ciphertexts after which such a step ends.
pub(crate) const READ_BACK_CONTENTS: usize = 100;
/// Bytes after which it ends.
pub(crate) const READ_BACK_BYTES: u64 = 16 << 20;
/// How long another vault may take to answer a question.
pub const ANSWER_PATIENCE: std::time::Duration = std::time::Duration::from_secs(30);
/// New contents that wait for their copies; what is beyond is found by the next round.
pub const FRESH_MAX: usize = 10_000;
/// The pause before a copy of a new content is tried again, which doubles, and how often: its readers' ledgers may be a block
/// behind.
pub const RETRY_PAUSE: std::time::Duration = std::time::Duration::from_millis(500);
/// See [`RETRY_PAUSE`].
pub const RETRIES: u32 = 7;
/// How often a vault tries to copy a ciphertext, or to collect spare shares, while the author waits.
pub(crate) const COPY_TRIES: u32 = 8;
/// The pause after the first of those attempts. It doubles each time.
pub(crate) const COPY_PAUSE: std::time::Duration = std::time::Duration::from_millis(20);
/// How long the answer to an upload waits for the copy at a second organisation.
pub(crate) const UPLOAD_COPY_WAIT: std::time::Duration = std::time::Duration::from_secs(5);
/// Contents whose copies are looked after at a time.
pub const COPYING_AT_A_TIME: usize = 4;
/// Unreadable ciphertexts that wait for their repair. Further ones are repaired after their next read.
pub const SUSPECTS_MAX: usize = 10_000;
/// The pause between two attempts to replace a damaged ciphertext.
pub const DAMAGED_PAUSE: std::time::Duration = std::time::Duration::from_secs(60);
/// Records that a vault compares with the other holders at a time.
pub const RECORDS_PER_COMPARISON: usize = 250;
/// Row tags after which the request of a comparison ends.
pub(crate) const ROWS_PER_COMPARISON: usize = 100_000;
/// Bytes after which its answer ends.
pub(crate) const BYTES_PER_COMPARISON: usize = 1 << 20;
/// Records that a vault remembers as short, and new ones that wait for their check. With more, it checks the whole channel again.
pub const SHORT_RECORDS_MAX: usize = 200_000;
/// The pause between two attempts to complete short records.
pub(crate) const SHORT_RECORDS_PAUSE: std::time::Duration = std::time::Duration::from_secs(1);
/// How long a client has to store the key shares of a new record, before the vault looks for them.
pub(crate) const NEW_RECORD_GRACE: std::time::Duration = std::time::Duration::from_secs(5);
/// For so many seconds after a deletion, a key share is not recovered: the other holders may not have the request yet.
pub(crate) const DELETION_GRACE_SECONDS: i64 = 60;
/// Bytes of the reason for which a loss is acknowledged, and of the name of who did it.
pub const ACKNOWLEDGEMENT_BYTES_MAX: usize = 500;
/// Bytes read after which one request of `vault verify` ends.
pub const VERIFIED_BYTES_PER_ANSWER: u64 = 256 << 20;
/// Faults found after which it ends.
pub const VERIFIED_FAULTS_PER_ANSWER: usize = 16;
/// How long a write of key shares waits for a responsive replica.
pub const REPLICA_KEYS_WAIT: std::time::Duration = std::time::Duration::from_secs(1);
/// How long an upload waits for a responsive replica.
pub const REPLICA_CONTENTS_WAIT: std::time::Duration = std::time::Duration::from_secs(10);
/// How often an idle vault contacts its replicas. It notices an outage while clients are still failing over.
pub const REPLICA_HEARTBEAT: std::time::Duration = std::time::Duration::from_secs(1);
/// How often a vault offers all its rows to each replica, if neither has restarted.
pub const REPLICA_RESCAN: std::time::Duration = std::time::Duration::from_secs(24 * 3600);
/// Recent writes that a vault remembers for its replicas. A replica that misses more gets a full scan.
pub const JOURNAL_KEYS: usize = 100_000;
/// How far a request's time may lie from the vault's clock, in seconds.
pub const REQUEST_WINDOW_SECONDS: i64 = 15 * 60;
/// A lower bound on how long a used access transaction is remembered, in seconds. The vault never forgets one.
pub const USED_KEPT_SECONDS: i64 = 4 * REQUEST_WINDOW_SECONDS;

/// Records for which a caller's refusals of one day are told apart.
pub const REFUSALS_PER_CALLER: usize = 1_000;
/// How long refusals stay: six years, as long as health law has access logs kept (45 CFR 164.316).
pub const REFUSALS_KEPT_DAYS: i64 = 6 * 366;

/// The limits that an operator can set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Wraps of one version of a record: as many as an organisation's people that a grant may name.
    pub wraps_per_version: usize,
    /// Wraps of all versions of a record.
    pub wraps_per_record: usize,
    /// Emergency shares that this custodian releases to one reader on a day (UTC).
    pub shares_per_reader: u32,
    /// Emergency shares that it releases to the people of one organisation on a day.
    pub shares_per_organisation: u32,
    /// Bytes that one person may have stored without a committed record that names them.
    pub unnamed_bytes_per_person: u64,
    /// Contents that one person may have stored without a committed record that names them.
    pub unnamed_contents_per_person: u64,
    /// Bytes that the people of one organisation may have stored so, together.
    pub unnamed_bytes_per_organisation: u64,
    /// After how many seconds a content that no record names is removed; 0 is never.
    pub unnamed_seconds: i64,
    /// Bytes of the disk that the vault leaves free.
    pub free_bytes: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            wraps_per_version: 10_000,
            wraps_per_record: 50_000,
            shares_per_reader: 15_000,
            shares_per_organisation: 150_000,
            unnamed_bytes_per_person: CONTENT_BYTES_MAX,
            unnamed_contents_per_person: 4_096,
            unnamed_bytes_per_organisation: 2 * CONTENT_BYTES_MAX,
            unnamed_seconds: 24 * 3600,
            free_bytes: 1 << 30,
        }
    }
}

const _: () = assert!(USED_KEPT_SECONDS > carecord_health::access::ACCESS_SECONDS_MAX * 2);
