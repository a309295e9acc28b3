"""Validates ClaimResponse and ExplanationOfBenefit files with the PyPI package fhir.resources.

Prints a JSON list with one entry for each file: null if it is valid, else the error.
"""

import json
import sys
from pathlib import Path

from fhir.resources.R4B import get_fhir_model_class


def error_of(text: str) -> str | None:
    try:
        get_fhir_model_class(json.loads(text)["resourceType"]).model_validate_json(text)
    except ValueError as error:
        return str(error)
    return None


print(json.dumps([error_of(Path(name).read_text(encoding="utf-8")) for name in sys.argv[1:]]))
