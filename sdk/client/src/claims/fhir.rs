//! Filing all claims of a FHIR document.

use carecord_health::ids::Id;
use carecord_sdk::fhir::claim::{Filed as Resource, Intent, Refusal, filed, select_insurer};
use carecord_sdk::fhir::read::Document;

use super::{Batch, Client, Filed, FilingOptions, named_patient};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

impl Client {
    /// Files the claims of one patient to one insurer. Drafts, self-paid claims and requests for authorisation are held.
    pub async fn submit_fhir(
        &self,
        patient: &Id,
        bytes: &[u8],
        options: &FilingOptions,
    ) -> Outcome<Batch<Filed>> {
        let document = Document::read(bytes).map_err(invalid)?;
        let (tariff, mut batch, mut claims) =
            (self.plan()?.tariff()?, Batch::default(), Vec::new());
        for claim in filed(&document) {
            match claim.whose().and_then(|_| claim.intent()) {
                Ok(Intent::Payment) => claims.push(claim),
                Ok(Intent::Authorisation) => {
                    batch.hold(&claim.name(), invalid("its use is preauthorization"))
                }
                Ok(Intent::Skip(why)) => batch.hold(&claim.name(), invalid(why)),
                Err(refusal) => batch.fail(&claim.name(), refused(refusal)),
            }
        }
        check_together(&claims, options)?;
        if let Some(Ok(whose)) = claims.first().map(Resource::whose)
            && let Some(warning) = named_patient::check(&self.me, whose, patient)?
        {
            self.warn(warning);
        }
        for claim in claims {
            let name = claim.name();
            if let Some((submission, annex)) =
                batch.check(&name, claim.annexed(&tariff).map_err(refused))
            {
                let content = (&submission, &annex, Some(&claim.as_sent()));
                batch.add(&name, self.file_whole(patient, content, options).await);
            }
        }
        Ok(batch)
    }
}

fn check_together(claims: &[Resource<'_>], options: &FilingOptions) -> Outcome<()> {
    let patients = Vec::from_iter(claims.iter().filter_map(|it| it.whose().ok()));
    if patients.iter().any(|it| !it.is(patients[0])) {
        return Err(invalid("the claims are of different patients"));
    }
    if options.replaces.is_some() && claims.len() > 1 {
        return Err(invalid("several claims cannot replace one"));
    }
    select_insurer(claims, &[]).map(drop).map_err(invalid)
}

fn refused(Refusal { line, field, why }: Refusal) -> Failure {
    invalid(format!("{field} {why}")).at(format!("line {line}"))
}

fn invalid(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Argument, cause)
        .hint("give FHIR R4 claims for payment, of one patient and for one insurer")
}
