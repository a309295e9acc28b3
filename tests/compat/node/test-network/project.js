// What a project for Fabric's test network has in its code: paths, ports and names. Nothing here reads network.json.
import { createPrivateKey } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import grpc from "@grpc/grpc-js";
import { connect, signers } from "@hyperledger/fabric-gateway";
import FabricCAServices from "fabric-ca-client";
import { Gateway, Wallets } from "fabric-network";

/** @typedef {import("node:test").TestContext} Test */
/** @typedef {import("fabric-network").X509Identity} Identity */
/** @typedef {(typeof ORGANISATIONS)[number]} Organisation */

export const CHANNEL = "mychannel";
export const ORGANISATIONS = [
  { name: "org1", mspId: "Org1MSP", peerPort: 7051, caPort: 7054 },
  { name: "org2", mspId: "Org2MSP", peerPort: 9051, caPort: 8054 },
].map((it) => ({
  ...it,
  domain: `${it.name}.example.com`,
  home: `test-network/organizations/peerOrganizations/${it.name}.example.com`,
}));

/** @param {string} path */
export const read = (path) => readFileSync(path, "utf8");

/** @param {Organisation} own */
export const profileOf = (own) => JSON.parse(read(`${own.home}/connection-${own.name}.json`));

/**
 * The channel as User1 sees it through the Gateway API.
 * @param {Test} test
 * @param {Organisation} own
 * @param {{certificate: string, root: string}} files Relative to `signcerts`, and to the organisation's directory.
 */
export function gatewayNetwork(test, own, files) {
  const msp = `${own.home}/users/User1@${own.domain}/msp`;
  const tls = grpc.credentials.createSsl(readFileSync(`${own.home}/${files.root}`));
  const options = { "grpc.ssl_target_name_override": `peer0.${own.domain}` };
  const client = new grpc.Client(`localhost:${own.peerPort}`, tls, options);
  test.after(() => client.close());
  const key = createPrivateKey(read(`${msp}/keystore/${readdirSync(`${msp}/keystore`)[0]}`));
  const identity = { mspId: own.mspId, credentials: readFileSync(`${msp}/signcerts/${files.certificate}`) };
  return connect({ client, identity, signer: signers.newPrivateKeySigner(key) }).getNetwork(CHANNEL);
}

/**
 * Enrols the CA's administrator, who registers a new user. The CA's TLS certificate is verified.
 * @param {Organisation} own
 * @param {string} enrollmentID
 * @returns {Promise<Identity>}
 */
export async function newUser(own, enrollmentID) {
  const { url, tlsCACerts, caName } = profileOf(own).certificateAuthorities[`ca.${own.domain}`];
  const ca = new FabricCAServices(url, { trustedRoots: tlsCACerts.pem, verify: true }, caName);
  /** @type {(id: string, secret: string) => Promise<Identity>} */
  const enrol = async (id, secret) => {
    const { certificate, key } = await ca.enroll({ enrollmentID: id, enrollmentSecret: secret });
    return { type: "X.509", mspId: own.mspId, credentials: { certificate, privateKey: key.toBytes() } };
  };
  const provider = (await Wallets.newInMemoryWallet()).getProviderRegistry().getProvider("X.509");
  const admin = await provider.getUserContext(await enrol("admin", "adminpw"), "admin");
  const affiliation = `${own.name}.department1`;
  return enrol(enrollmentID, await ca.register({ enrollmentID, affiliation, role: "client" }, admin));
}

/**
 * The channel through fabric-network.
 * @param {Test} test
 * @param {Record<string, unknown>} profile
 * @param {Identity} identity
 * @param {import("fabric-network").DiscoveryOptions} discovery
 */
export async function legacyNetwork(test, profile, identity, discovery) {
  const gateway = new Gateway();
  test.after(() => gateway.disconnect());
  await gateway.connect(profile, { identity, discovery });
  return gateway.getNetwork(CHANNEL);
}
