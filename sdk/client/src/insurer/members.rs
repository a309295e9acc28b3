//! Members and their cover. Days are counted from 1970.

use super::{Benefits, CoverChanged, Error, Id, Insurer};

/// See [`Insurer::members`].
pub struct Members<'a>(pub(super) &'a Insurer);

/// The optional arguments of [`Members::enrol`].
#[derive(Clone, Debug, Default)]
pub struct EnrolOptions {
    /// The insurer's number for the person. It links their pseudonyms at different hospitals.
    pub member_number: Option<String>,
    /// The plan. The default is the first of [`super::Options::plans`].
    pub plan: Option<Id>,
}

impl Members<'_> {
    /// Adds a period of cover, including both days. An overlap is refused.
    pub async fn enrol(
        &self,
        patient: &Id,
        from: i64,
        until: i64,
        options: &EnrolOptions,
    ) -> Result<CoverChanged, Error> {
        let chosen = options.plan.as_ref().map(|plan| self.0.client.for_plan(plan)).transpose()?;
        let client = chosen.as_ref().unwrap_or(&self.0.client);
        self.0
            .patiently(|| client.enrol(patient, from, until, options.member_number.as_deref()))
            .await
    }

    /// Extends the member's latest cover to `until`.
    pub async fn renew(&self, patient: &Id, until: i64) -> Result<CoverChanged, Error> {
        let client = self.0.patiently(|| self.0.client.for_member(patient)).await?;
        self.0.patiently(|| client.renew(patient, until)).await
    }

    /// Moves the member to another plan from a day. Accumulators carry over.
    pub async fn change_plan(
        &self,
        patient: &Id,
        plan: &Id,
        from: i64,
    ) -> Result<CoverChanged, Error> {
        let client = self.0.client.for_plan(plan)?;
        self.0.patiently(|| client.change_plan(patient, from, None)).await
    }

    /// Ends all cover after `last_day`, and returns the pseudonyms whose cover has ended.
    pub async fn terminate(&self, patient: &Id, last_day: i64) -> Result<Vec<Id>, Error> {
        let client = self.0.patiently(|| self.0.client.for_member(patient)).await?;
        self.0.patiently(|| client.terminate(patient, last_day)).await
    }

    /// Declares that these pseudonyms are one person.
    pub async fn link(&self, patients: &[Id]) -> Result<(), Error> {
        let client = match patients.first() {
            Some(first) => self.0.patiently(|| self.0.client.for_member(first)).await?,
            None => self.0.client.clone(),
        };
        self.0.patiently(|| client.link(patients)).await
    }

    /// The member's benefits on a day, with the deductible that is left.
    pub async fn eligibility(&self, patient: &Id, day: i64) -> Result<Benefits, Error> {
        let mut all = self.0.patiently(|| self.0.client.eligibility(patient, day)).await?;
        // Only earlier versions could store overlapping covers.
        all.sort_by_key(|it| it.plan.as_ref().map(|plan| self.0.client.lists(&plan.id)));
        Ok(all.pop().expect("an answer has at least one entry"))
    }
}
