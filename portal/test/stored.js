// Uses the account, the health credential and the shared link that a release stored in a portal.
// Usage: node stored.js SDK_DIRECTORY PORTAL_URL EXPECTED_JSON. Run by network/tests/it/released/stores.rs.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const [sdk, url, expectedFile] = process.argv.slice(2);
const stored = JSON.parse(readFileSync(expectedFile, "utf8")).portal;
const { Portal, connect, encryptionKey, readWords, secretsOf, signingKey } = await import(`${sdk}/src/index.js`);
const { openLink, readLink } = await import(`${sdk}/src/link/index.js`);
const { Trust, verifyPassports } = await import(`${sdk}/src/passport/index.js`);

// The portal listens on a free port. Requests for its public address go there, as they would through a proxy.
const direct = globalThis.fetch;
globalThis.fetch = (target, request) => direct(String(target).replace(stored.address, url), request);

// The recovery phrase signs in, and every record is listed with its title and opens.
const [portal, secrets] = [await Portal.at(url), await secretsOf(await readWords(stored.words))];
const member = await portal.member(secrets);
assert.equal(member.id, stored.id);
const key = await signingKey(secrets.signing);
const identity = { mspId: portal.network.organisation, certificate: member.certificate[0], key };
const keys = [await encryptionKey(await secrets.encryption(0))];
const person = await connect(portal.transport, { id: member.id, identity, keys });
const titles = (await person.records.mine()).map(({ id, card }) => [id, card?.title ?? null]);
assert.deepEqual(new Map(titles), new Map(stored.records.map(({ id, title }) => [id, title])));
for (const { id } of stored.records) assert.ok((await person.records.open(id, "PATRQT")).content.length > 0, id);

// The credential verifies against the portal's trust list.
const trust = new Trust(await (await fetch(`${url}/trust-list.json`)).text());
const [credential] = await verifyPassports(stored.passport, trust);
assert.equal(credential.facts[0].resourceType, "Immunization");

// The link opens with its passcode only.
const link = readLink(stored.link);
await assert.rejects(openLink(link, { recipient: "A clinic", passcode: "red door" }), { code: "CR-POR-010" });
const [file] = await openLink(link, { recipient: "A clinic", passcode: stored.passcode });
assert.ok(JSON.parse(Buffer.from(file.content)).resourceType);
