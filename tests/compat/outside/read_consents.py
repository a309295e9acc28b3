"""Reads FHIR consents, one a line, with the PyPI package fhir.resources, which is not ours; prints how many it took, and how many it
refused of those from which something required was taken away."""
import json
import sys

from fhir.resources.R4B.consent import Consent

REQUIRED = ("status", "scope", "category")

with open(sys.argv[1], encoding="utf-8") as file:
    consents = [json.loads(line) for line in file]
taken = refused = 0
for consent in consents:
    taken += json.loads(Consent.model_validate(consent).model_dump_json()) == consent
    for name in REQUIRED:
        try:
            Consent.model_validate({field: value for field, value in consent.items() if field != name})
        except ValueError:
            refused += 1
print(json.dumps({"taken": taken, "refused": refused, "consents": len(consents)}))
