// Builds a chart's pages in Node.js, and reads them as lines of text.

import { FakeNode } from "./fake-browser.js";

const { chartFrom } = await import("../web/app/health/model.js");
const { section } = await import("../web/app/health/sections.js");

/** Each element's text is set apart by a space. */
function textOf(node, isUnfolded) {
  if (Array.isArray(node)) return node.map((child) => textOf(child, isUnfolded)).join(" ");
  if (!(node instanceof FakeNode)) return typeof node === "string" ? node : "";
  if (node.attributes.class === "on-paper") return "";
  if (isUnfolded) node.listeners.toggle?.();
  const isFolded = node.tag === "details" && !isUnfolded && !("open" in node.attributes);
  return textOf(isFolded ? node.children[0] : node.children, isUnfolded);
}

/** The text of a topic's page, for the resources of a hospital and those that the patient entered herself. */
export async function pageText(topic, resources, { own = [], role = "patient", isUnfolded = false } = {}) {
  const record = (id, author, some) => ({
    id: id.repeat(32),
    stored: Math.floor(Date.now() / 1000),
    author: { id: id.repeat(32), organisation: "Hospital", role: author },
    content: {
      resourceType: "Bundle",
      type: "collection",
      entry: some.map((resource, at) => ({ resource: { id: `r${id}${at}`, ...resource } })),
    },
  });
  const patient = "2".repeat(32);
  const records = [record("1", "practitioner", resources), record("2", "patient", own)];
  const chart = await chartFrom({ patient, records }, {});
  const me = { id: patient, role, now: () => Date.now() / 1000, organisation: (name) => name };
  // Pages are shown from a stored copy of the chart, too.
  const health = { chart: JSON.parse(JSON.stringify(chart)), patient, me, byId: new Map(), unstructured: [] };
  return textOf(section({ health }, "#/health", topic), isUnfolded)
    .replace(/\s+/g, " ")
    .trim();
}
