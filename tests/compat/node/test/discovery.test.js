// The SDK before the gateway: it finds the nodes by discovery and collects endorsements by itself.
import assert from "node:assert/strict";
import { test } from "node:test";
import { discovered, discoveringGatewayOf } from "../lib/discovering.js";
import { failure, text, unique } from "../lib/expect.js";
import { BENCH, CHANNEL, HEALTH, network } from "../lib/network.js";

const ACCESS_DENIED = /error: access denied/;
const ORGANISATIONS = ["HospitalAMSP", "HospitalBMSP"];

/** The organisations of each layout's groups. */
function layoutsOf({ groups, layouts }) {
  const mspIds = (layout) => Object.keys(layout).map((group) => groups[group].peers.map((peer) => peer.mspid).join());
  return layouts.map((layout) => mspIds(layout).sort());
}

test("a transaction is endorsed by the peers that discovery plans, ordered and committed", async (t) => {
  const gateway = await discoveringGatewayOf(t, "client-p256");
  const contract = (await gateway.getNetwork(CHANNEL)).getContract(BENCH);
  const key = unique("discovered");
  await contract.submitTransaction("put", key, "by itself");
  assert.equal(text(await contract.evaluateTransaction("get", key)), "by itself");
});

test("discovery tells the peers, their chaincodes and height, the orderers and the MSPs", async (t) => {
  const gateway = await discoveringGatewayOf(t, "client-p256");
  const { msps, orderers, peers_by_org } = await discovered(gateway, CHANNEL);
  assert.deepEqual(Object.keys(msps).sort(), [...ORGANISATIONS, "OrdererMSP"]);
  const addresses = (role) => network.nodes.filter((node) => node.role === role && node.organisation !== "Outside").map((node) => node.address);
  assert.deepEqual(orderers.OrdererMSP.endpoints.map((endpoint) => endpoint.name).sort(), addresses("orderer").sort());
  assert.deepEqual(Object.keys(peers_by_org).sort(), ORGANISATIONS);
  const peers = Object.values(peers_by_org).flatMap((organisation) => organisation.peers);
  assert.deepEqual(peers.map((peer) => peer.endpoint).sort(), addresses("peer").sort());
  for (const peer of peers) {
    // Other tests deploy more on the same network.
    const names = peer.chaincodes.map((chaincode) => chaincode.name);
    assert.deepEqual(names.filter((name) => [BENCH, HEALTH].includes(name)), [BENCH, HEALTH]);
    assert.equal(names.at(-1), "_lifecycle");
    assert.ok(peer.ledgerHeight.greaterThan(1));
  }
});

test("an interest in collections or other chaincode changes the plan", async (t) => {
  const gateway = await discoveringGatewayOf(t, "client-p256");
  const planned = async (interest) => layoutsOf((await discovered(gateway, CHANNEL, interest)).endorsement_plan);
  const collectionNames = ["_implicit_org_HospitalAMSP"];
  assert.deepEqual(await planned([{ name: BENCH }]), [ORGANISATIONS]);
  assert.deepEqual(await planned([{ name: BENCH }, { name: HEALTH }]), [ORGANISATIONS]);
  assert.deepEqual(await planned([{ name: BENCH, collectionNames }]), [["HospitalAMSP"]]);

  // Nobody but its owner can read the collection, so nothing satisfies both policies.
  const contract = (await gateway.getNetwork(CHANNEL)).getContract(BENCH);
  contract.addDiscoveryInterest({ name: BENCH, collectionNames });
  contract.addDiscoveryInterest({ name: HEALTH });
  const error = await failure(contract.submitTransaction("put", unique("refused"), "x"));
  assert.match(error.message, /failed constructing descriptor for chaincodes:\{name:"bench"/);
});

test("who is no writer of the channel learns nothing, not even whether it exists", async (t) => {
  const outsider = await discoveringGatewayOf(t, "outsider");
  assert.match((await failure(outsider.getNetwork(CHANNEL))).message, ACCESS_DENIED);
  const writer = await discoveringGatewayOf(t, "client-p256");
  assert.match((await failure(writer.getNetwork("nowhere"))).message, ACCESS_DENIED);
});
