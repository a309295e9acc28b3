"""Reads a FHIR bundle with the PyPI package fhir.resources, which is not ours; prints how many resources of each type it took
and how many it refused of those from which something required was taken away."""
import json
import sys

from fhir.resources.R4B.auditevent import AuditEvent
from fhir.resources.R4B.provenance import Provenance

MODELS = {"AuditEvent": AuditEvent, "Provenance": Provenance}
REQUIRED = {"AuditEvent": ("type", "recorded", "agent", "source"), "Provenance": ("target", "recorded", "agent")}

with open(sys.argv[1], encoding="utf-8") as file:
    entries = json.load(file)["entry"]
taken = dict.fromkeys(MODELS, 0)
refused, expected = 0, 0
for entry in entries:
    resource = entry["resource"]
    kind = resource["resourceType"]
    read = MODELS[kind].model_validate(resource)
    taken[kind] += json.loads(read.model_dump_json())["id"] == resource["id"]
    for field in REQUIRED[kind]:
        expected += 1
        try:
            MODELS[kind].model_validate({name: value for name, value in resource.items() if name != field})
        except ValueError:
            refused += 1
print(json.dumps({"taken": taken, "refused": refused, "broken": expected}))
