"""What a reader sees in a chart, and the tally of one case."""

import re
from collections import Counter
from decimal import Decimal
from typing import Any

Entry = dict[str, Any]

FLAGS = {
    "H": "high",
    "L": "low",
    "HH": "critically high",
    "LL": "critically low",
    "N": "normal",
    "A": "abnormal",
}
TYPES = {
    "allergies": "AllergyIntolerance",
    "medications": "MedicationStatement",
    "problems": "Condition",
    "results": "Observation",
}
NUMBER = re.compile(r"[-+]?(?:\d+\.?\d*|\.\d+)")


def squeezed(text: str) -> str:
    """Without what layout can change."""
    return re.sub(r"[\s^\x80-\x9f\u200b\u00ad\ufeff]", "", text).lower()


def texts_in(value: Any) -> list[str]:
    if isinstance(value, dict):
        return [text for key, inner in value.items() if key != "sources" for text in texts_in(inner)]
    if isinstance(value, list):
        return [text for inner in value for text in texts_in(inner)]
    return [value] if isinstance(value, str) else []


def shows(where: Any, text: str) -> bool:
    return squeezed(text) in squeezed(" ".join(texts_in(where)))


def has_value(shown: str, value: str, unit: str) -> bool:
    """A number may lose its trailing zeros. It must be followed by its unit, and by nothing else."""
    if not NUMBER.fullmatch(value.strip()):
        return squeezed(value + unit) in squeezed(shown)
    found = NUMBER.match(shown)
    return found is not None and Decimal(found[0]) == Decimal(value) and shown[found.end() :].strip() == unit


def has_flag(entry: Entry, code: str) -> bool:
    shown = entry.get("flag", "")
    return bool(shown.startswith(FLAGS[code]) if code in FLAGS else shown)


class Verdict:
    def __init__(self, chart: dict[str, Any], gaps: list[str]) -> None:
        self.gaps = gaps
        self.counts: Counter[str] = Counter()
        self.wrong: list[str] = []
        self.lost: list[str] = []
        series = chart["results"] + chart["vitalSigns"]
        self.entries: dict[str, list[Entry]] = {topic: list(chart[topic]) for topic in TYPES}
        self.entries["results"] = [entry for one in series for entry in one["latest"] + one.get("earlier", [])]
        # The originals have everything, so they prove nothing.
        self.notes = [note for note in chart["notes"] if not note["name"].startswith("Original ")]
        self.originals = [note for note in chart["notes"] if note["name"].startswith("Original ")]

    def is_told(self, resource_type: str) -> bool:
        return "*" in self.gaps or resource_type in self.gaps

    def count(self, topic: str, has_arrived: bool, what: str) -> None:
        """A fact that has not arrived is lost, and that is wrong unless the reader is told."""
        self.counts[topic] += 1
        self.counts[f"{topic} arrived"] += has_arrived
        if not has_arrived:
            is_told = topic in TYPES and self.is_told(TYPES[topic])
            (self.lost if is_told else self.wrong).append(f"{topic}: {what} has not arrived")
