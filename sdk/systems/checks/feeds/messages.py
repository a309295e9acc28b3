"""The facts of HL7 v2 messages, read with the PyPI package `hl7`."""

import functools
import re
from pathlib import Path
from typing import Any

import hl7
from verdict import NUMBER, Entry, Verdict, has_flag, has_value, shows, squeezed


@functools.cache
def messages_in(path: str) -> list[Any]:
    lines = re.sub(r"[\r\n]+", "\r", Path(path).read_text(encoding="utf-8-sig"))
    return [hl7.parse(text.strip()) for text in re.split(r"(?:^|\r)(?=MSH\|)", lines) if text.strip()]


def raw(segment: Any, field: int) -> str:
    return str(segment[field]).strip().removeprefix('""') if field < len(segment) else ""


def part(message: Any, segment: Any, field: int, *components: int) -> str:
    """The first of these components that is not empty."""
    parts = raw(segment, field).split("~")[0].split("^")
    found = [parts[number - 1].strip() for number in components if number <= len(parts)]
    return str(message.unescape(next((text for text in found if text), "")))


def whole(message: Any, segment: Any, field: int) -> str:
    return str(message.unescape(raw(segment, field).replace("~", " ")))


def comments_after(message: Any, position: int) -> list[str]:
    comments = []
    for segment in list(message)[position + 1 :]:
        if raw(segment, 0) in ("OBX", "OBR", "ORC", "SPM", "PID"):
            break
        if raw(segment, 0) == "NTE":
            comments.append(whole(message, segment, 3))
    return comments


def has_same_value(message: Any, obx: Any, entry: Entry) -> bool:
    shown = entry.get("value", "")
    kind = raw(obx, 2)
    unit = part(message, obx, 6, 1, 2)
    if not raw(obx, 5):
        return not NUMBER.search(shown)
    if kind in ("CE", "CWE"):
        return shows(shown, part(message, obx, 5, 2, 1))
    if kind in ("DT", "TS"):
        return bool(shown.replace("-", "")[:8] == raw(obx, 5)[:8])
    if kind == "SN":
        return has_value(shown, raw(obx, 5).replace("^", ""), unit)
    if kind == "NM":
        return has_value(shown, raw(obx, 5).replace("~", ";"), unit)
    return shows(shown, whole(message, obx, 5)) and shows(shown, unit)


def has_same_flag(message: Any, obx: Any, entry: Entry) -> bool:
    """A flag of a local code system stays in its own words."""
    flag = part(message, obx, 8, 1)
    if part(message, obx, 8, 3) not in ("", "HL70078"):
        return shows(entry.get("flag", ""), flag)
    return has_flag(entry, flag) if flag else "flag" not in entry


def is_right(message: Any, position: int, entry: Entry) -> bool:
    obx = message[position]
    return (
        squeezed(entry["name"]) == squeezed(part(message, obx, 3, 2, 1))
        and has_same_value(message, obx, entry)
        and has_same_flag(message, obx, entry)
        and all(shows(entry, comment) for comment in comments_after(message, position))
    )


def judge_observation(message: Any, position: int, verdict: Verdict, matched: set[int]) -> None:
    obx = message[position]
    kind = part(message, message[0], 9, 1)
    what = f"OBX {raw(obx, 1)} of message {raw(message[0], 10)}"
    if kind not in ("ADT", "ORU", "MDM"):
        verdict.count("OBX of other types", bool(verdict.gaps) and shows(verdict.originals, str(obx)), what)
    elif raw(obx, 2) == "ED":
        entries = verdict.notes + verdict.entries["results"]
        files = [file for entry in entries for file in entry.get("attachments", []) if file.get("title") != "Text"]
        is_told = verdict.is_told("DocumentReference") or verdict.is_told("DiagnosticReport")
        verdict.count("files", any("contentType" in file for file in files) or is_told, what)
    elif kind == "MDM":
        texts = [whole(message, obx, 5), part(message, obx, 6, 1), *comments_after(message, position)]
        verdict.count("lines of documents", all(shows(verdict.notes, text) for text in texts), what)
    else:
        right = {id(entry) for entry in verdict.entries["results"] if is_right(message, position, entry)}
        matched |= right
        verdict.count("results", bool(right), what)


def judge_messages(path: str, number: str | None, verdict: Verdict) -> None:
    matched: set[int] = set()
    numbers = (number or "").split()
    for message in messages_in(path):
        if numbers and part(message, message.segment("PID"), 3, 1) not in numbers:
            continue
        verdict.counts["messages"] += 1
        header = str(message[0])
        kept = [file["text"] for note in verdict.originals for file in note["attachments"]]
        copies = sum(squeezed(text).count(squeezed(header)) for text in kept)
        if copies != 1:
            verdict.wrong.append(f"the chart has the original of message {raw(message[0], 10)} {copies} times")
        is_adt = part(message, message[0], 9, 1) == "ADT"
        for position, segment in enumerate(message):
            name = raw(segment, 0)
            if name == "OBX":
                judge_observation(message, position, verdict, matched)
            elif name in ("AL1", "IAM", "DG1") and (is_adt or name != "DG1"):
                topic = "problems" if name == "DG1" else "allergies"
                said = squeezed(part(message, segment, 3, 2, 1))
                reaction = part(message, segment, 5, 1) if topic == "allergies" else ""
                own = [entry for entry in verdict.entries[topic] if squeezed(entry["name"]) == said]
                right = {id(entry) for entry in own if shows(entry.get("reactions", []), reaction)}
                matched |= right
                verdict.count(topic, bool(right), f"{name} of message {raw(message[0], 10)}")
    for topic, entries in verdict.entries.items():
        for entry in entries:
            if entry["type"] != "DiagnosticReport" and id(entry) not in matched:
                verdict.wrong.append(f"{topic}: {entry['name']} {entry.get('value', '')} is not in the source")
