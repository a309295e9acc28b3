// A small FHIR server that can be told to misbehave, and resources for it.

import { once } from "node:events";
import { createServer } from "node:http";

export const concept = (code, display = code) => ({ coding: [{ system: "http://example.org", code, display }] });

export const patient = (id, person, more) => ({
  resourceType: "Patient",
  id,
  ...(person && { identifier: [{ system: "urn:carecord:id", value: person.id }] }),
  ...more,
});

export const about = (resourceType, id, whom, more) => ({
  resourceType,
  id,
  subject: { reference: `Patient/${whom}` },
  ...more,
});

export const result = (id, whom, more) =>
  about("Observation", id, whom, { status: "final", code: concept("glucose"), ...more });

export const condition = (id, more) => about("Condition", id, "1", { code: concept(id), ...more });

export const drug = (id) => ({ resourceType: "Medication", id, code: { text: id } });

export const order = (id, medication, more) =>
  about("MedicationRequest", id, "1", {
    status: "active",
    intent: "order",
    medicationReference: { reference: `Medication/${medication}` },
    ...more,
  });

export const letter = (id, url, more) =>
  about("DocumentReference", id, "1", {
    status: "current",
    content: [{ attachment: { contentType: "text/plain", url, ...more } }],
  });

export const bundle = (resources, next) => ({
  resourceType: "Bundle",
  type: "searchset",
  total: Math.min(resources.length, 1),
  link: next ? [{ relation: "next", url: next }] : [],
  entry: resources.map((resource) => ({ resource })),
});

export const outcome = (severity, code, diagnostics) => ({
  resourceType: "OperationOutcome",
  issue: [{ severity, code, diagnostics }],
});

/** `mischief(url, request)` may answer in its place, as `[status, body, headers]`. */
export async function ehr(t, resources) {
  const it = { resources, absent: 410, mischief: () => undefined };
  const server = createServer(async (request, response) => {
    const url = new URL(request.url, it.url);
    const [status, body = "", headers = {}] = (await it.mischief(url, request)) ?? honest(url, it);
    response
      .writeHead(status, headers)
      .end(typeof body === "string" || Buffer.isBuffer(body) ? body : JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return Object.assign(it, { url: `http://127.0.0.1:${server.address().port}/fhir` });
}

/** It passes over all parameters but the patient, and has two resources on a page. */
function honest(url, { resources, absent }) {
  const [kind, id, operation] = decodeURIComponent(url.pathname).split("/").slice(2);
  const kinds = [
    ...new Set(["Patient", "Encounter", "Observation", "Condition", ...resources.map((it) => it.resourceType)]),
  ];
  if (kind === "metadata")
    return [
      200,
      {
        resourceType: "CapabilityStatement",
        fhirVersion: "4.0.1",
        rest: [{ resource: kinds.map((type) => ({ type })) }],
      },
    ];
  if (id && !operation) {
    const found = resources.find((it) => it.resourceType === kind && it.id === id);
    return found ? [200, found] : [absent];
  }
  const [whose, from] = [id ?? url.searchParams.get("patient"), Number(url.searchParams.get("from"))];
  const all = resources.filter(
    (it) => (id || it.resourceType === kind) && (!whose || it.subject?.reference === `Patient/${whose}`),
  );
  url.searchParams.set("from", from + 2);
  return [200, bundle(all.slice(from, from + 2), from + 2 < all.length && url.href)];
}
