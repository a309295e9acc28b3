//! What the ledger holds of pools and questions.

use carecord_chaincode::json_object;

use crate::{
    ids::{Commitment, Id, MspId, word},
    keys::EncryptionKey,
};

/// A question was asked, or a hospital has answered: [`QuestionChange`].
pub const QUESTION_CHANGED: &str = "QuestionChanged";

/// Most hospitals of a pool.
pub const HOSPITALS_MAX: usize = 16;
/// The largest budget of a cohort, and of all of one person's cohorts together: an epsilon of 10, in thousandths.
pub const BUDGET_MAX: u32 = 10_000;
/// Most groups that one question counts.
pub const CELLS_MAX: u32 = 100;
/// The longest sealed question.
pub const SEALED_BYTES_MAX: usize = 4096;
/// How many numbers the nonce at the end of a part has.
pub const NONCE_NUMBERS: usize = 2;

word! {
    /// Bytes that are sealed or masked.
    Masked, "^([0-9a-f]{16})+$", "masked numbers of 16 lower-case hex digits each", |text| {
        !text.is_empty() && text.len() % 16 == 0 && text.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
    }
}

json_object! {
    /// A pool as it is opened. Its terms never change, since patients join under them.
    pub struct NewPool {
        /// Chosen by the client.
        pub id: Id,
        /// Who counts, sorted; two at least beside the caller's organisation.
        pub hospitals: Vec<MspId>,
        /// The sum of epsilon over all its questions, in thousandths.
        pub budget: u32,
        /// Smaller groups are not told; 11 at least.
        pub smallest: u32,
        /// Whether one question may be answered without noise.
        pub exact: bool,
    }
}

json_object! {
    /// A hospital of a pool.
    pub struct PoolHospital {
        /// Which.
        pub org: MspId,
        /// Who answers for it; absent until it has agreed.
        pub answerer: Option<Id>,
    }
}

json_object! {
    /// People who let one organisation ask about them, up to a budget.
    pub struct Pool {
        /// Its id.
        pub id: Id,
        /// Who may ask.
        pub org: MspId,
        /// Who counts.
        pub hospitals: Vec<PoolHospital>,
        /// The sum of epsilon over all its questions, in thousandths.
        pub budget: u32,
        /// How much of that is used, in thousandths.
        pub spent: u32,
        /// Smaller groups are not told.
        pub smallest: u32,
        /// Whether one question may be answered without noise.
        pub exact: bool,
        /// That question, once it is asked.
        pub exact_question: Option<Id>,
    }
}

json_object! {
    /// A question's text, which its asker and its answerers can read.
    pub struct SealedQuestion {
        /// Under a key of its own.
        pub text: Masked,
        /// That key for the asker, and for each hospital in the pool's order.
        pub keys: Vec<Masked>,
        /// SHA-256 of key and text: all read the same.
        pub commitment: Commitment,
    }
}

json_object! {
    /// A question as it is asked.
    pub struct NewQuestion {
        /// Chosen by the client.
        pub id: Id,
        /// About whom.
        pub pool: Id,
        /// What it costs, in thousandths; absent for the pool's exact question.
        pub epsilon: Option<u32>,
        /// How many groups it counts.
        pub cells: u32,
        /// What it says.
        pub sealed: SealedQuestion,
    }
}

json_object! {
    /// Somebody who asks or answers, with their key at the time of the question.
    pub struct QuestionParty {
        /// Their organisation.
        pub org: MspId,
        /// The person.
        pub subject: Id,
        /// What their masks come of.
        pub key: EncryptionKey,
    }
}

json_object! {
    /// A question that is paid for.
    pub struct Question {
        /// Its id.
        pub id: Id,
        /// About whom.
        pub pool: Id,
        /// The asker, then each hospital's answerer.
        pub parties: Vec<QuestionParty>,
        /// What it has cost, in thousandths; absent if it is answered exactly.
        pub epsilon: Option<u32>,
        /// Smaller groups are not told.
        pub smallest: u32,
        /// How many groups it counts.
        pub cells: u32,
        /// What it says.
        pub sealed: SealedQuestion,
        /// When it was asked, seconds since 1970.
        pub asked: i64,
    }
}

json_object! {
    /// A hospital's counts under masks.
    pub struct Part {
        /// Whose.
        pub org: MspId,
        /// Modulo 2^64.
        pub numbers: Masked,
    }
}

json_object! {
    /// A question, and what is answered so far.
    pub struct Answered {
        /// The question.
        pub question: Question,
        /// In the order of its parties.
        pub parts: Vec<Part>,
    }
}

json_object! {
    /// A question was asked, or a hospital has answered.
    pub struct QuestionChange {
        /// The question.
        pub question: Id,
    }
}

impl Question {
    /// How many numbers the part of the party at `place` has in the first format, which has no nonce.
    /// An exact one has a key to each cell too, and the first a lock for each hospital.
    pub fn numbers_of(&self, place: usize) -> usize {
        let rows = match (self.epsilon, place) {
            (Some(_), _) => 1,
            (None, 1) => 1 + self.parties.len(),
            (None, _) => 2,
        };
        rows * self.cells as usize
    }

    /// How many numbers that part has in the second format: a nonce more, and in an exact answer three rows at least.
    pub fn numbers_with_nonce_of(&self, place: usize) -> usize {
        let rows_min = if self.epsilon.is_some() { 1 } else { 3 };
        self.numbers_of(place).max(rows_min * self.cells as usize) + NONCE_NUMBERS
    }

    /// Whether a hospital's part has the second format.
    pub fn has_nonce(&self, part: &Part) -> bool {
        let place = self.parties.iter().rposition(|it| it.org == part.org);
        place.is_some_and(|it| part.numbers.as_str().len() == 16 * self.numbers_with_nonce_of(it))
    }
}
