// An application on the official client: one transaction and one query as alice, on the network in CARECORD_NETWORK.
import { connect } from "@hyperledger/fabric-gateway";
import { dial, hashOf, identityOf, signerOf } from "./lib/connect.js";
import { BENCH, CHANNEL, named, peerOf } from "./lib/network.js";

const alice = named("users", "alice");
const client = dial(peerOf(alice));
const gateway = connect({ client, identity: identityOf(alice), signer: signerOf(alice), hash: hashOf(alice) });
try {
  const contract = gateway.getNetwork(CHANNEL).getContract(BENCH);
  await contract.submitTransaction("put", "greeting", "hello");
  console.log(Buffer.from(await contract.evaluateTransaction("get", "greeting")).toString());
} finally {
  gateway.close();
  client.close();
}
