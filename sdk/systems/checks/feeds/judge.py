"""Compares charts with the C-CDA documents and HL7 v2 messages that they came from. It shares no code with the product.

Its argument is a JSON file with a list of cases: {"name", "file", "number", "chart", "gaps"}. `number` selects a patient's
messages, and `gaps` has the resource types that the reader is told may be missing, or "*". It prints one verdict for each case.
"""

import json
import sys
from pathlib import Path

from documents import judge_document
from messages import judge_messages
from verdict import Verdict


def main() -> None:
    verdicts = []
    for case in json.loads(Path(sys.argv[1]).read_text()):
        verdict = Verdict(case["chart"], case["gaps"])
        if case["file"].endswith(".xml"):
            judge_document(case["file"], verdict)
        else:
            judge_messages(case["file"], case.get("number"), verdict)
        verdicts.append({"name": case["name"], "counts": verdict.counts, "wrong": verdict.wrong, "lost": verdict.lost})
    print(json.dumps(verdicts))


main()
