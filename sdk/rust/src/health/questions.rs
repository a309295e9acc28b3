//! Questions to many hospitals: pools, who is counted, and the way of a question. What is computed stands in [`crate::questions`].

use carecord_health::ids::Id;
use carecord_health::questions::{Answered, NewPool, NewQuestion, Pool, Question};

use super::{Person, json, parse, random_id};
use crate::questions::{Query, Seat, Tally};
use crate::{Contract, Error};

/// Follows the JSON of a question whose asker can read parts with a nonce. Released programs take it for white space.
const READS_NONCES: u8 = b'\n';

/// Agrees to a pool for the caller's hospital, and says who answers; an administrator's act.
pub async fn name_answerer(admin: &Contract, pool: &Id, answerer: &Id) -> Result<Pool, Error> {
    parse(&admin.submit("questions:NameAnswerer", [pool.to_string(), answerer.to_string()]).await?)
}

impl Person {
    /// Opens a pool that the caller's organisation may ask.
    pub async fn open_pool(&self, pool: &NewPool) -> Result<Pool, Error> {
        self.submit("questions:OpenPool", [json(pool)]).await
    }

    /// All pools of the channel.
    pub async fn pools(&self) -> Result<Vec<Pool>, Error> {
        self.list("questions:Pools", &[]).await
    }

    /// Lets the calling patient be counted.
    pub async fn join_pool(&self, pool: &Id) -> Result<Pool, Error> {
        self.submit("questions:Join", [pool.to_string()]).await
    }

    /// Takes that back.
    pub async fn leave_pool(&self, pool: &Id) -> Result<(), Error> {
        self.done("questions:Leave", [pool.to_string()]).await
    }

    /// The pools in which the calling patient is counted.
    pub async fn joined_pools(&self) -> Result<Vec<Id>, Error> {
        self.list("questions:Joined", &[]).await
    }

    /// Whom the caller counts for a pool, as peers of two organisations answer alike.
    pub async fn pool_members(&self, pool: &Id) -> Result<Vec<Id>, Error> {
        self.agreed_list("questions:Members", &[pool.to_string()]).await
    }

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
        self.submit("questions:Ask", [json(&new)]).await
    }

    /// The questions that the caller has asked, or has to answer.
    pub async fn my_questions(&self) -> Result<Vec<Id>, Error> {
        self.list("questions:Mine", &[]).await
    }

    /// A question with its parts so far, as peers of two organisations answer alike: one alone could make up a question without noise.
    pub async fn question(&self, id: &Id) -> Result<Answered, Error> {
        self.agreed("questions:Get", &[id.to_string()]).await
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
        self.done("questions:Answer", [question.id.to_string(), numbers.to_string()]).await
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
