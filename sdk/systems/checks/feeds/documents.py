"""The facts of a C-CDA document, read with Python's own XML parser."""

import re
from dataclasses import dataclass, field
from decimal import Decimal
from xml.etree.ElementTree import Element, parse

from verdict import NUMBER, Entry, Verdict, has_flag, has_value, shows, squeezed, texts_in

TOPICS = {
    "48765-2": "allergies",
    "10160-0": "medications",
    "10183-2": "medications",
    "75311-1": "medications",
    "11450-4": "problems",
    "30954-2": "results",
}
GENERAL_CODES = {"55607006", "64572001", "404684003", "410942007", "105590001"}
ENDED_CODES = {"73425007", "413322009"}
TYPE = "{http://www.w3.org/2001/XMLSchema-instance}type"


@dataclass
class Fact:
    statement: Element
    # The act or the organizer around the statement.
    outer: Element
    codes: set[str] = field(default_factory=set)
    names: set[str] = field(default_factory=set)

    @property
    def is_negated(self) -> bool:
        return self.statement.get("negationInd") == "true"

    @property
    def denies_all(self) -> bool:
        names_nothing = not self.codes and all(name.startswith(("no", "nk")) for name in self.names)
        return self.is_negated and (names_nothing or bool(self.codes & GENERAL_CODES))


def text_of(element: Element) -> str:
    return "".join(element.itertext())


def attribute(element: Element, path: str, name: str) -> str:
    found = element.find(path)
    return "" if found is None else found.get(name, "").strip()


class Document:
    def __init__(self, path: str) -> None:
        self.root = parse(path).getroot()
        for element in self.root.iter():
            element.tag = element.tag.removeprefix("{urn:hl7-org:v3}")
        self.by_id = {element.get("ID"): element for element in self.root.iter() if element.get("ID")}
        self.day = attribute(self.root, "effectiveTime", "value")[:8]

    def words(self, element: Element | None) -> set[str]:
        if element is None:
            return set()
        target = self.by_id.get(attribute(element, "reference", "value").lstrip("#"))
        return {squeezed(text_of(part)) for part in (element, target) if part is not None} - {""}

    def fact(self, statement: Element, outer: Element, code: Element | None, name: Element | None = None) -> Fact:
        fact = Fact(statement, outer, names=self.words(name))
        for coding in [] if code is None else [code, *code.findall("translation")]:
            fact.names |= self.words(coding.find("originalText"))
            if not coding.get("nullFlavor"):
                fact.codes |= {coding.get("code", "").strip()} - {""}
            fact.names |= {squeezed(coding.get("displayName", ""))} - {""}
        if not fact.names and not fact.is_negated:
            fact.names = self.words(statement.find("text"))
        return fact

    def facts(self, topic: str, section: Element) -> list[Fact]:
        facts = []
        for outer in section.findall("entry/*"):
            if topic == "medications":
                for drug in [outer] if outer.tag == "substanceAdministration" else outer.findall("*/substanceAdministration"):
                    material = "consumable/*/manufacturedMaterial"
                    facts.append(self.fact(drug, drug, drug.find(f"{material}/code"), drug.find(f"{material}/name")))
            elif topic == "results":
                facts += [self.fact(one, outer, one.find("code")) for one in outer.findall("component/observation")]
            else:
                agent = "participant/*/playingEntity"
                for one in outer.findall("entryRelationship[@typeCode='SUBJ']/observation"):
                    if attribute(one, "code", "code") == "SEV":
                        continue
                    code = one.find("value" if topic == "problems" else f"{agent}/code")
                    facts.append(self.fact(one, outer, code, one.find(f"{agent}/name")))
        return facts

    def objection(self, topic: str, fact: Fact, entry: Entry) -> str:
        """Why an entry about this fact is not right. Empty if it is."""
        if fact.denies_all:
            return ""
        if fact.names and squeezed(entry["name"]) not in fact.names:
            return "has another name"
        if fact.is_negated:
            return "" if entry["phase"] == "refuted" or entry.get("status") == "not taken" else "is negated"
        if topic == "results":
            return self.result_objection(fact, entry)
        end = attribute(fact.statement, "effectiveTime/high", "value")[:8]
        status = attribute(fact.outer, "statusCode", "code")
        stated = {value.get("code") for value in fact.statement.findall("entryRelationship/observation/value")}
        has_ended = bool(stated & ENDED_CODES) or (status == "completed" and "" < end < self.day)
        if has_ended and entry["phase"] == "current":
            return "has ended"
        if status == "active" and not end and not has_ended and entry["phase"] != "current":
            return "is current"
        if topic == "allergies":
            for reaction in fact.statement.findall("entryRelationship[@typeCode='MFST']/observation/value"):
                if not shows(entry.get("reactions", []), reaction.get("displayName", "")):
                    return "lacks a reaction"
        dose = attribute(fact.statement, "doseQuantity", "value")
        numbers = {Decimal(number) for number in NUMBER.findall(" ".join(entry.get("dose", [])))}
        is_referred = shows(entry.get("dose", []), "in the document's text")
        return "has another dose" if dose and Decimal(dose) and Decimal(dose) not in numbers and not is_referred else ""

    def result_objection(self, fact: Fact, entry: Entry) -> str:
        value = fact.statement.find("value")
        shown = entry.get("value", "")
        time = attribute(fact.statement, "effectiveTime", "value")
        if time and entry.get("date", "").replace("-", "")[:8] != time[:8]:
            return "has another date"
        flag = attribute(fact.statement, "interpretationCode", "code")
        if flag and not has_flag(entry, flag):
            return "has another flag"
        if value is None:
            return "has a value" if NUMBER.search(shown) else ""
        if value.get("value"):
            unit = value.get("unit", "").strip()
            is_equal = has_value(shown, value.get("value", ""), "" if unit == "1" else unit)
            return "" if is_equal else "has another value"
        parts = [part.get(name, "") for part in value.iter() for name in ("value", "unit", "displayName")]
        words = self.words(value) | self.words(value.find("originalText"))
        said = [part for part in parts if part and not part.startswith("#")] or list(words)[:1]
        if not said:
            return "has a value" if NUMBER.search(shown) else ""
        is_quantity = "PQ" in value.get(TYPE, "")
        found = [shows(shown, re.sub(r"\.0+$", "", part)) for part in (said if is_quantity else said + list(words))]
        return "" if (all(found) if is_quantity else any(found)) else "has another value"


def is_about(fact: Fact, entry: Entry) -> bool:
    if fact.denies_all:
        return bool(entry["name"].startswith("No known"))
    codes = {code["code"] for code in entry.get("codes", [])}
    # A code that only says "problem" gives way to its translation.
    expected = fact.codes - GENERAL_CODES or fact.codes
    return codes == expected if expected else not codes and squeezed(entry["name"]) in fact.names


def judge_document(path: str, verdict: Verdict) -> None:
    document = Document(path)
    shown = squeezed(" ".join(texts_in(verdict.notes)))
    facts: dict[str, list[Fact]] = {topic: [] for topic in TOPICS.values()}
    for section in document.root.iter("section"):
        for text in section.findall("text"):
            for row in [row for row in text.iter() if row.tag in ("tr", "item", "paragraph")] or [text]:
                verdict.count("rows", squeezed(text_of(row)) in shown, repr(text_of(row)[:80]))
        topic = TOPICS.get(attribute(section, "code", "code"))
        if topic:
            facts[topic] += document.facts(topic, section)
    for topic, own in facts.items():
        entries = [entry for entry in verdict.entries[topic] if entry["type"] != "DiagnosticReport"]
        for fact in own:
            right = [one for one in entries if is_about(fact, one) and not document.objection(topic, fact, one)]
            verdict.count(topic, bool(right), str(fact.codes or fact.names))
            verdict.counts["negated"] += fact.is_negated
        for entry in entries:
            objections = [document.objection(topic, fact, entry) for fact in own if is_about(fact, entry)]
            if "" not in objections:
                verdict.wrong.append(f"{topic}: {entry['name']} {objections[0] if objections else 'is not in the source'}")
