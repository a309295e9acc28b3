//! Questions to many hospitals: pools, who is counted, and the way of a question. What is computed stands in [`crate::questions`].

use carecord_health::ids::Id;
use carecord_health::questions::{Answered, NewQuestion, Pool, Question};

use super::{Person, json, random_id};
use crate::Error;
use crate::health::calls;
use crate::questions::{Query, Seat, Tally};

/// Follows the JSON of a question whose asker can read parts with a nonce. Released programs take it for white space.
const READS_NONCES: u8 = b'\n';

impl Person {
    /// Asks, for `epsilon` thousandths of the pool's budget; without any it is the pool's exact question.
    pub async fn ask_pool(
        &self,
        pool: &Pool,
        query: &Query,
        epsilon: Option<u32>,
    ) -> Result<Question, Error> {
        let (id, mut keys) = (random_id()?, vec![self.encryption.public().to_vec()]);
        for answerer in pool.hospitals.iter().filter_map(|it| it.answerer.as_ref()) {
            let key = self.agreed_subject(answerer).await?.encryption_key;
            keys.extend(key.map(|key| self.verified_key(answerer, &key)).transpose()?);
        }
        let seat = Seat::new(&self.encryption, 0, &keys, &self.context_of(&id))?;
        let sealed = seat.seal(&[json(query).as_bytes(), &[READS_NONCES]].concat());
        let new =
            NewQuestion { id, pool: pool.id.clone(), epsilon, cells: query.cells() as u32, sealed };
        self.call(calls::questions::ask(&new)).await
    }

    /// What a question asks.
    pub fn query_of(&self, question: &Question) -> Result<Query, Error> {
        let place = question.parties.iter().position(|it| it.subject == self.id);
        let text = self.seat(question, place)?.open(&question.sealed)?;
        let query = serde_json::from_slice::<Query>(&text)
            .ok()
            .filter(|it| it.cells() == question.cells as usize);
        query.ok_or(Error::Untrusted("the question is not one that this program can count"))
    }

    /// Gives the part of the caller's hospital.
    ///
    /// A part can be seen by others even if this call fails. Store the tally before the first attempt, and repeat the call only with
    /// that tally: an asker who sees the parts of two tallies has two answers.
    pub async fn answer_question(&self, question: &Question, tally: &Tally) -> Result<(), Error> {
        let place = question.parties.iter().rposition(|it| it.subject == self.id);
        let seat = self.seat(question, place)?;
        // The asker has no say in the format of an exact answer, because the first format tells the asker more.
        let has_nonce = match question.epsilon {
            Some(_) => seat.open(&question.sealed)?.contains(&READS_NONCES),
            None => {
                self.question(&question.id).await?.parts.iter().all(|it| question.has_nonce(it))
            }
        };
        let numbers = match has_nonce {
            true => seat.part(tally, question.into()),
            false => seat.part_without_nonce(tally, question.into()),
        };
        self.call(calls::questions::answer(&question.id, &numbers)).await
    }

    /// For the asker, once all hospitals have answered: each cell's sum, with its noise, or none where an exact one stays locked.
    pub fn totals(
        &self,
        Answered { question, parts }: &Answered,
    ) -> Result<Vec<Option<i64>>, Error> {
        let place = question.parties.first().filter(|it| it.subject == self.id).map(|_| 0);
        let parts = Vec::from_iter(parts.iter().map(|part| part.numbers.clone()));
        self.seat(question, place)?.totals(&parts, question.into())
    }

    fn seat(&self, question: &Question, place: Option<usize>) -> Result<Seat, Error> {
        let place = place.ok_or(Error::Untrusted("the caller has no such part in the question"))?;
        let keys = question.parties.iter().map(|it| self.verified_key(&it.subject, &it.key));
        let keys = keys.collect::<Result<Vec<_>, _>>()?;
        let own = std::iter::once(&self.encryption)
            .chain(&self.former)
            .find(|it| keys[place] == it.public());
        let own = own.ok_or(Error::Untrusted(
            "the question is sealed to a key that the caller no longer has",
        ))?;
        Seat::new(own, place, &keys, &self.context_of(&question.id))
    }

    fn context_of(&self, question: &Id) -> String {
        format!("{}/{question}", self.network().name())
    }
}
