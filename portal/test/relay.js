// A dishonest relay between a client and a real portal: it rewrites, signs and repeats what the peers answer.

import { readdirSync, readFileSync } from "node:fs";
import { joined, unpem } from "../../sdk/javascript/src/bytes.js";
import { connect, signingKey } from "../../sdk/javascript/src/index.js";
import { encode, Message } from "../../sdk/javascript/src/wire/protobuf.js";

/** The person behind a relay. `change` gets each answer to a call of `name`, and the organisation that was asked. */
export function behind({ id, keys, gateway }, transport, name, change) {
  const call = async (org, method, messages, headers) => {
    const answer = await transport.call(org, method, messages, headers);
    const isMeant = /Endorse|Evaluate/.test(method) && Buffer.from(messages[0]).includes(name);
    return isMeant ? { ...answer, messages: [await change(answer.messages[0], org, method)] } : answer;
  };
  return connect({ ...transport, call }, { id, keys, identity: gateway.identity }, { patienceMs: 0 });
}

/** A `change` that edits the result. It keeps the peer's signature, unless `signerOf` names another signer for the organisation. */
export const editing = (edit, signerOf) => async (message, org, method) => {
  if (method.endsWith("Evaluate"))
    return encode({ 1: encode({ 1: 200, 3: edit(new Message(message).at(1).bytes(3)) }) });
  const action = new Message(message).at(1, 1, 2, 1, 2, 2);
  const response = encode({ 1: 200, 3: edit(action.at(1, 2, 3).bytes(3)) });
  const signed = encode({ 1: action.at(1).bytes(1), 2: encode({ 3: response }) });
  const signer = await signerOf?.(org);
  const endorser = signer && encode({ 1: org, 2: signer.certificate });
  const endorsement = signer && encode({ 1: endorser, 2: await signer.key.sign(joined([signed, endorser])) });
  const endorsed = encode({ 1: signed, 2: endorsement ?? action.bytes(2) });
  return [2, 2, 1, 2, 1, 1].reduce((inner, field) => encode({ [field]: inner }), endorsed);
};

/** The certificate and key of an organisation's peer, from a demonstration network's directory. */
export async function peerOf(dir, org) {
  const { name, tls_server_name: host } = JSON.parse(readFileSync(`${dir}/network.json`)).nodes.find(
    (it) => it.role === "peer" && it.msp_id === org,
  );
  const files = readdirSync(`${dir}/organizations`, { recursive: true }).filter((it) => it.includes(`/${host}/msp/`));
  const text = (folder) =>
    readFileSync(`${dir}/organizations/${files.find((it) => it.includes(`/${folder}/`))}`, "utf8");
  return { name, certificate: text("signcerts"), key: await signingKey(unpem(text("keystore"))) };
}
