"""Written by sdk/javascript/scripts/generate.js from the contracts' metadata."""

from typing import Literal, NotRequired, TypedDict

Claim = TypedDict("Claim", {
    "appeal": NotRequired[str | None],  # The commitment to the grounds of the last appeal.
    "authorisations": list[str],  # The authorisations that it refers to.
    "billed": NotRequired[str | None],  # The outcome whose patient's part is in a payment plan.
    "decided": NotRequired[int | None],  # When it was last adjudicated, seconds since 1970.
    "encounter": NotRequired[str | None],  # The encounter behind it, if one is named.
    "enrolment": str,  # The member's place in the plan.
    "flags": list[Literal["unsigned", "meter", "overlap"]],  # What keeps it from being paid until the insurer has looked at it.
    "id": str,  # Its id.
    "insurer": str,  # The insurer.
    "lines": str,  # The commitment to `ClaimLines`.
    "outcome": NotRequired[str | None],  # The commitment to the last `Outcome`.
    "patient": str,  # The patient.
    "plan": str,  # The plan.
    "practitioner": str,  # Who handed it in, and is paid.
    "provider": str,  # The provider.
    "record": str,  # The sealed record with codes and diagnoses, in the vault.
    "remitted": NotRequired[str | None],  # The outcome that was paid to the provider.
    "round": int,  # How often it was adjudicated.
    "status": Literal["submitted", "adjudicated", "appealed"],  # Where it stands.
    "submitted": int,  # When it was handed in, seconds since 1970.
})

ClaimFilter = TypedDict("ClaimFilter", {
    "from": NotRequired[int | None],  # Those handed in from then on, seconds since 1970.
    "states": NotRequired[list[Literal["submitted", "adjudicated", "appealed"]] | None],  # Those in one of these states.
    "unpaid": NotRequired[bool | None],  # Those that are not paid as they are decided now, or those that are.
    "until": NotRequired[int | None],  # Those handed in before then, seconds since 1970.
})

LineOutcome = TypedDict("LineOutcome", {
    "allowed": int,  # What the plan recognises, in minor units.
    "coinsurance": int,  # The patient's share of the rest of the allowed amount, in minor units.
    "copay": int,  # The patient's fixed part of the allowed amount, in minor units.
    "deductible": int,  # The patient's part that counts towards the deductible, in minor units.
    "insurer": int,  # What the insurer pays, in minor units.
    "patient": int,  # All that the patient pays: the four before it, in minor units.
    "reasons": list[Literal["late", "excluded", "notCovered", "outside", "unauthorised", "covered", "aboveAllowed", "copay", "deductible", "coinsurance", "maximum"]],  # Why, in the order of the rules.
    "submitted": int,  # What the provider asked for, in minor units.
    "uncovered": int,  # What the patient pays outside the plan, in minor units.
    "writeOff": int,  # What the provider may ask of nobody, in minor units.
})

Totals = TypedDict("Totals", {
    "insurer": int,  # What the insurer pays, in minor units.
    "patient": int,  # What the patient pays, in minor units.
    "submitted": int,  # What the provider asked for, in minor units.
    "writeOff": int,  # What the provider may ask of nobody, in minor units.
})

Outcome = TypedDict("Outcome", {
    "claim": str,  # Which claim.
    "deductible": int,  # What the claim added to the member's deductible, in minor units.
    "lines": list[LineOutcome],  # In the order of the claim's services.
    "outOfPocket": int,  # What the claim added to the member's out-of-pocket amount, in minor units.
    "round": int,  # 1 for the first adjudication, one more after each appeal.
    "salt": str,  # Makes the commitment unguessable.
    "totals": Totals,  # Their sums.
})

Record = TypedDict("Record", {
    "author": str,  # Who added the first version.
    "cid": str,  # The content id of the ciphertext.
    "commitment": str,  # A salted commitment to title, codes and dates, which lie encrypted in the vault.
    "created": int,  # When it was added, seconds since 1970.
    "dataKey": str,  # The data key of the current version.
    "hidden": bool,  # Whether the patient hid it from everyone else.
    "home": str,  # The patient's home organisation.
    "id": str,  # Its id.
    "keepers": list[str],  # Whose vaults keep the wraps of its data keys, a share each in this order; the author's organisation first.
    "org": str,  # The author's organisation.
    "owner": str,  # The patient.
    "size": int,  # The length of the ciphertext in bytes.
    "status": Literal["active", "retracted", "erased"],  # Active or retracted.
    "suite": int,  # The format of the ciphertext.
    "tags": list[str],  # Random marks whose meaning only the patient's client knows; grants may refer to them.
    "version": int,  # The number of the current version, from 1.
})

Remittance = TypedDict("Remittance", {
    "at": int,  # When, seconds since 1970.
    "claims": list[str],  # For what.
    "clerk": str,  # Who paid.
    "currency": Literal["CARE", "CREDIT", "USD", "EUR"],  # In which currency.
    "id": str,  # Its id.
    "insurer": str,  # The insurer.
    "practitioner": str,  # Who was paid.
    "receipt": NotRequired[str | None],  # The receipt, for money outside the ledger.
    "total": str,  # How much in all.
})
