// Connects the client that collects endorsements by itself, told by one peer's discovery service whom to ask.
import { readFileSync } from "node:fs";
import { Gateway, Wallets } from "fabric-network";
import { named, peerOf } from "./network.js";

const TYPE = "X.509";

/** The one peer that the application is told of, as connection profiles tell it. */
function profileOf(peer) {
  const tlsCACerts = { pem: readFileSync(peer.tls_ca_file, "utf8") };
  const grpcOptions = { "ssl-target-name-override": peer.tls_server_name };
  return {
    name: "compat",
    version: "1.0.0",
    client: { organization: peer.organisation },
    organizations: { [peer.organisation]: { mspid: peer.msp_id, peers: [peer.name] } },
    peers: { [peer.name]: { url: `grpcs://${peer.address}`, tlsCACerts, grpcOptions } },
  };
}

/** A gateway as `name`, disconnected when the test ends. */
export async function discoveringGatewayOf(test, name) {
  const user = named("users", name);
  const read = (file) => readFileSync(file, "utf8");
  const wallet = await Wallets.newInMemoryWallet();
  const credentials = { certificate: read(user.certificate_file), privateKey: read(user.key_file) };
  await wallet.put(name, { type: TYPE, mspId: user.msp_id, credentials });
  const gateway = new Gateway();
  test.after(() => gateway.disconnect());
  const discovery = { enabled: true, asLocalhost: true };
  await gateway.connect(profileOf(peerOf(user)), { wallet, identity: name, discovery });
  return gateway;
}

/** What the discovery service answers to an interest, parsed by the SDK. */
export async function discovered(gateway, channel, interest) {
  const network = await gateway.getNetwork(channel);
  const { discoveryService: known } = network;
  const service = network.getChannel().newDiscoveryService(channel);
  service.build(gateway.identityContext, { interest });
  service.sign(gateway.identityContext);
  return service.send({ asLocalhost: true, targets: known.targets });
}
