// The answers to a patient's questions, computed from the source files. This shares no code with the chart model.

const ENDED = ["stopped", "completed", "cancelled", "entered-in-error", "not-taken"];
const DAY_MS = 86_400_000;
const NUMBER_WORDS = { 1: "one", 2: "two" };
const FLAGS = { H: "high", L: "low", N: "normal", A: "abnormal", HH: "critically high", LL: "critically low" };

/** A row leaves out the hierarchy with which SNOMED CT ends a name. */
export const withoutHierarchy = (name) =>
  name.replace(/ \((finding|disorder|situation|substance|product|organism|observable entity|clinical drug)\)$/, "");

/** Any of these may name the concept. */
const namesOf = (concept) =>
  [concept?.text, ...(concept?.coding ?? []).flatMap((it) => it.display ?? it.code)]
    .filter(Boolean)
    .map(withoutHierarchy);
const timeOf = (it) => Date.parse(it.effectiveDateTime ?? it.effectivePeriod?.start ?? it.date);

/** Each fact is a list of requirements, and each requirement lists the texts of which one must be shown. */
export function expected({ entry }) {
  const all = entry.map((it) => it.resource);
  const ofType = (...types) => all.filter((it) => types.includes(it.resourceType));
  const target = (from, reference) =>
    from.contained?.find((it) => `#${it.id}` === reference) ??
    entry.find(({ fullUrl, resource }) => [fullUrl, `${resource.resourceType}/${resource.id}`].includes(reference))
      ?.resource;
  const drugOf = (it) =>
    it.medicationReference
      ? [...namesOf(target(it, it.medicationReference.reference)?.code), it.medicationReference.display].filter(Boolean)
      : namesOf(it.medicationCodeableConcept);
  const orders = ofType("MedicationRequest", "MedicationStatement").filter((it) => drugOf(it).length);
  const current = orders.filter((it) => !ENDED.includes(it.status));
  const factOf = (order) => [drugOf(order), ...(order.dosageInstruction ?? order.dosage ?? []).flatMap(doseOf)];
  return {
    medications: current.filter((order) => !ranOutLongAgo(order)).map(factOf),
    older: current.filter(ranOutLongAgo).map(factOf),
    stopped: orders.map((it) => drugOf(it)[0]).filter((name) => !current.some((it) => drugOf(it).includes(name))),
    allergies: ofType("AllergyIntolerance")
      .map(allergyOf)
      .filter((it) => it[0].length),
    test: repeatedTest(ofType("Observation")),
    note: lastNote(ofType("DocumentReference", "Composition")),
  };
}

/** Whether the supply, with all its repeats, ended over a year ago. */
function ranOutLongAgo({ authoredOn, dispenseRequest }) {
  const supply = dispenseRequest?.expectedSupplyDuration;
  const repeats = dispenseRequest?.numberOfRepeatsAllowed;
  if (supply?.code !== "d" || repeats === undefined) return false;
  const days = supply.value * (1 + repeats);
  return Date.parse(authoredOn) + (days + 365) * DAY_MS < Date.now();
}

function doseOf({ text, doseAndRate, asNeededBoolean }) {
  const amount = doseAndRate?.[0]?.doseQuantity?.value;
  // An instruction that has the amount as a word does not repeat it as a number.
  const amounts = amount && [`${amount}`, ...(NUMBER_WORDS[amount] ? [`${NUMBER_WORDS[amount]} `] : [])];
  return [text && [text], amounts, asNeededBoolean && ["as needed"]].filter(Boolean);
}

const allergyOf = ({ code, reaction = [] }) => [
  [...namesOf(code), ...reaction.flatMap((it) => namesOf(it.substance))],
  ...reaction
    .flatMap((it) => it.manifestation ?? [])
    .map(namesOf)
    .filter((it) => it.length),
];

/** The test with the most dated values. One whose latest value has a flag is preferred. */
function repeatedTest(observations) {
  const byTest = new Map();
  for (const it of observations.filter((one) => one.valueQuantity?.value !== undefined && timeOf(one))) {
    const key = JSON.stringify([it.code, it.valueQuantity.unit]);
    byTest.set(
      key,
      [...(byTest.get(key) ?? []), it].sort((a, b) => timeOf(b) - timeOf(a)),
    );
  }
  const rank = (values) => (values[0].interpretation ? 1000 : 0) + values.length;
  const [values] = [...byTest.values()]
    .filter((it) => it.length > 1 && timeOf(it[0]) > timeOf(it[1]))
    .sort((a, b) => rank(b) - rank(a));
  if (!values) return undefined;
  const [{ code, valueQuantity, interpretation }] = values;
  const points = new Set(values.map((it) => `${timeOf(it)} ${it.valueQuantity.value}`)).size;
  return {
    names: namesOf(code),
    value: valueQuantity.value,
    flag: FLAGS[interpretation?.[0].coding?.[0].code],
    points,
  };
}

/** The longer words of the newest note that has a text. */
function lastNote(documents) {
  const notes = documents
    .map((it) => ({ at: timeOf(it) || 0, words: textOf(it).match(/\b[A-Za-z]{5,}\b/g) }))
    .filter((it) => it.words);
  return notes.sort((a, b) => b.at - a.at)[0]?.words;
}

const withoutMarkup = (texts) => texts.join(" ").replace(/<!--.*?-->|<[^>]*>|&\w+;/gs, " ");

function textOf({ section, content }) {
  if (section) return withoutMarkup(section.map((it) => it.text?.div ?? ""));
  const { contentType, data = "" } = content?.[0].attachment ?? {};
  const text = Buffer.from(data, "base64").toString();
  if (contentType === "application/xml")
    return withoutMarkup(text.replace(/<!--.*?-->/gs, "").match(/<text>.*?<\/text>/gs) ?? []);
  return contentType === "text/plain" && !text.includes("\ufffd") ? text : "";
}

/** The camelCase field names and the compound type names of a file. */
export const fhirNames = (text) =>
  new Set(
    Array.from(
      text.matchAll(/"([a-z]+[A-Z]\w+)"\s*:|"resourceType"\s*:\s*"([A-Z][a-z]+[A-Z]\w+)"/g),
      (it) => it[1] ?? it[2],
    ),
  );
