"""What Python's packages say of the facade."""

import json
import sys
from pathlib import Path

from fhir.resources.R4B.bundle import Bundle
from fhir.resources.R4B.capabilitystatement import CapabilityStatement
from fhirpy import SyncFHIRClient


def fhirpy(url, token, patient, body):
    client = SyncFHIRClient(url, authorization=f"Bearer {token}")
    results = client.resources("Observation").search(patient=patient).limit(20).fetch_all()
    made = client.resource("Observation", **json.loads(body))
    made.save()
    return [client.reference("Patient", patient).to_resource()["name"][0]["family"], len(results), made["id"]]


def summaries(file):
    """How many are documents whose sections lead to their own entries; the first line is the CapabilityStatement."""
    statement, *lines = Path(file).read_text().splitlines()
    CapabilityStatement.model_validate_json(statement)
    return sum(is_whole(Bundle.model_validate_json(line)) for line in lines)


def is_whole(bundle):
    names = {"/".join(entry.fullUrl.split("/")[-2:]) for entry in bundle.entry}
    named = {it.reference for section in bundle.entry[0].resource.section for it in section.entry or []}
    return bundle.type == "document" and len(named) > 0 and named <= names


print(json.dumps({"fhirpy": fhirpy, "summaries": summaries}[sys.argv[1]](*sys.argv[2:])))
