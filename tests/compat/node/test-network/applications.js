// Applications for Fabric's test network. The check `test-network` runs them beside the directory `test-network`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import FabricCAServices from "fabric-ca-client";
import { load } from "js-yaml";
import { gatewayNetwork, legacyNetwork, newUser, ORGANISATIONS, profileOf, read } from "./project.js";

/** @typedef {(name: string, ...args: string[]) => Promise<Uint8Array>} Call */

/** @param {Uint8Array} bytes */
const text = (bytes) => Buffer.from(bytes).toString();

/**
 * Writes and reads a note as a user without a health role, and returns its key.
 * @param {{getContract(name: string): {submitTransaction: Call, evaluateTransaction: Call}}} network
 * @param {string} mspId
 */
async function writesAndReads(network, mspId) {
  const [notes, key] = [network.getContract("notes"), randomUUID()];
  await notes.submitTransaction("write", key, mspId);
  assert.equal(text(await notes.evaluateTransaction("read", key)), mspId);
  const { msp, role } = JSON.parse(text(await notes.evaluateTransaction("author")));
  assert.deepEqual([msp, role], [mspId, null]);
  return key;
}

for (const own of ORGANISATIONS) {
  const variants = {
    cryptogen: { certificate: `User1@${own.domain}-cert.pem`, root: `peers/peer0.${own.domain}/tls/ca.crt` },
    CA: { certificate: "cert.pem", root: "msp/tlscacerts/ca.crt" },
  };
  for (const [variant, files] of Object.entries(variants)) {
    test(`${own.name}: fabric-gateway submits and gets the event, with the files of the ${variant} variant`, async (t) => {
      const network = gatewayNetwork(t, own, files);
      const key = await writesAndReads(network, own.mspId);
      const events = await network.getChaincodeEvents("notes", { startBlock: 0n });
      t.after(() => events.close());
      for await (const event of events) if (text(event.payload) === key) return;
      assert.fail("the event stream ended");
    });
  }

  test(`${own.name}: both profiles have the same content, with the current roots`, () => {
    const profile = profileOf(own);
    assert.deepEqual(load(read(`${own.home}/connection-${own.name}.yaml`)), profile);
    assert.equal(profile.organizations[own.mspId.replace("MSP", "")].mspid, own.mspId);
    const roots = read(`${own.home}/msp/tlscacerts/ca.crt`);
    assert.equal(profile.peers[`peer0.${own.domain}`].tlsCACerts.pem, roots);
  });

  test(`${own.name}: the CA has its usual name and port`, async () => {
    const trustedRoots = [read(`test-network/organizations/fabric-ca/${own.name}/ca-cert.pem`)];
    const ca = new FabricCAServices(`https://localhost:${own.caPort}`, { trustedRoots, verify: true }, `ca-${own.name}`);
    const { rootCertificate } = await ca.enroll({ enrollmentID: "admin", enrollmentSecret: "adminpw" });
    assert.ok(read(`${own.home}/ca/ca.${own.domain}-cert.pem`).includes(rootCertificate.trim()));
  });

  test(`${own.name}: a newly registered user submits through fabric-network, with and without discovery`, async (t) => {
    const user = await newUser(own, randomUUID());
    await writesAndReads(await legacyNetwork(t, profileOf(own), user, { enabled: true, asLocalhost: true }), own.mspId);
    const whole = load(text(execFileSync("carecord", ["network", "profile", own.mspId, "--no-discovery"])));
    await writesAndReads(await legacyNetwork(t, whole, user, { enabled: false }), own.mspId);
  });
}
