// Users and records that a story makes through the SDK, before anybody opens a browser.

import { readFileSync, writeFileSync } from "node:fs";
import { utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";

export const userOf = ({ net }, name) => fromFolder(net.dir, name);

export async function newUser(stage, name, role = "patient", organisation = "HospitalA") {
  await stage.net.run("identity", "register", name, "--organisation", organisation, "--role", role);
  return userOf(stage, name);
}

/** All of a check's sign-ups come from one address. This restarts the network. */
export async function allowManySignUps(net) {
  const file = `${net.dir}/portals/HospitalA/portal.toml`;
  await net.run("network", "down");
  writeFileSync(file, readFileSync(file, "utf8").replace(/codes_a_day = \d+/, "codes_a_day = 100000"));
  await net.run("network", "up", "--detach");
}

export const bundle = (...resources) => ({
  resourceType: "Bundle",
  type: "collection",
  entry: resources.map((resource) => ({ resource })),
});

/** `content` is FHIR or bytes. */
export const store = (author, patient, content, card) =>
  author.records.add(content instanceof Uint8Array ? content : utf8(JSON.stringify(content)), {
    patient: patient.id,
    card,
  });

/** Calls `make` for 0 to `count` - 1, several at a time. */
export async function times(count, make) {
  let next = 0;
  const worker = async () => {
    while (next < count) await make(next++);
  };
  await Promise.all(Array.from({ length: 20 }, worker));
}

export const share = (patient, reader, terms) =>
  patient.consent.give({
    grantee: { subject: reader.id },
    verbs: ["read", "submit"],
    purposes: ["TREAT"],
    until: Math.floor(Date.now() / 1000) + 86_400,
    ...terms,
  });
