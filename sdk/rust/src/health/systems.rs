//! For programs that keep another system's data in a patient's records, and that answer out of records which they have opened before.

use carecord_health::ids::Id;
use carecord_health::model::{Record, Version};
use carecord_health::vocabulary::Purpose;

use super::accessing::Wanted;
use super::contents::Source;
use super::storing::Draft;
use super::{PAGE, Person, Upload, random_id};
use crate::card::Card;
use crate::health::calls;
use crate::{Error, operation};

impl Person {
    /// Those of these records that the caller wrote for such a patient, and may write again.
    pub async fn written(&self, patient: &Id, records: &[Id]) -> Result<Vec<Record>, Error> {
        let mut all = Vec::new();
        for some in records.chunks(PAGE) {
            all.extend(self.call(calls::records::written(patient, some)).await?);
        }
        Ok(all)
    }

    /// Stores a record under an id of the caller's choice, or the version after `before`.
    ///
    /// A call that fails may leave a version whose key some readers lack; the next one repairs that.
    pub async fn put_record(
        &self,
        (id, patient): (&Id, &Id),
        before: Option<&Record>,
        content: &[u8],
        card: &Card,
    ) -> Result<Record, Error> {
        self.put_record_with_key_id((id, patient), before, (content, card), |random| random).await
    }

    /// Like [`Person::put_record`]. For a new record, `key_id` turns a random id into the id of its first data key.
    ///
    /// That id must be unique. A writer can put a MAC in it, to recognise the record in `records:ListWritten`.
    pub async fn put_record_with_key_id(
        &self,
        (id, patient): (&Id, &Id),
        before: Option<&Record>,
        (content, card): (&[u8], &Card),
        key_id: impl FnOnce(Id) -> Id,
    ) -> Result<Record, Error> {
        operation(async {
            if let Some(before) = before {
                return self.next_version(before, content, Some(card)).await;
            }
            let upload = &Upload::with_id(id.clone())?;
            let draft = Draft { upload, patient, tags: &[], card: Some(card) };
            let key_id = key_id(random_id()?);
            let written = self.first_version(draft, key_id, &mut Source::Bytes(content)).await?;
            written.handed_out.map(|()| written.record)
        })
        .await
    }

    /// The records of one patient that the caller may open.
    pub async fn records_of(&self, patient: &Id, purpose: Purpose) -> Result<Vec<Record>, Error> {
        if *patient == self.id {
            return self.own_chart().await;
        }
        let (mut all, mut after) = (Vec::new(), format!("{patient}~{:032}", 0));
        while after.starts_with(patient.as_str()) {
            let page =
                self.call(calls::records::list_for_me(&purpose, &after, PAGE as u32)).await?;
            all.extend(page.items.into_iter().filter(|record| record.owner == *patient));
            after = page.next;
        }
        Ok(all)
    }

    /// When a record's present version was stored, seconds since 1970.
    pub async fn stored_at(&self, record: &Record, purpose: Purpose) -> Result<i64, Error> {
        if record.version == 1 {
            return Ok(record.created);
        }
        Ok(self.history_of(record, purpose).await?.last().map_or(record.created, |it| it.at))
    }

    /// Who wrote this version of a record. [`Record::author`] names only the author of the first version.
    pub async fn version_author(
        &self,
        record: &Record,
        purpose: Purpose,
    ) -> Result<Option<Id>, Error> {
        if record.version == 1 {
            return Ok(Some(record.author.clone()));
        }
        let versions = self.history_of(record, purpose).await?;
        Ok(versions.into_iter().find(|it| it.version == record.version).map(|it| it.author))
    }

    async fn history_of(&self, record: &Record, purpose: Purpose) -> Result<Vec<Version>, Error> {
        self.call(calls::records::history(&record.id, &purpose)).await
    }

    /// Puts one more access to a record on the ledger, and fetches nothing; [`Error::Denied`] if it is not permitted now.
    pub async fn note_access(&self, record: &Id, purpose: Purpose) -> Result<Record, Error> {
        Ok(self.permitted(Wanted::to_read(record, purpose)).await?.record)
    }
}
