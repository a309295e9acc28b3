// A clinician of a network's directory who is signed in at a portal.

import { connect } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { newsOf } from "../web/app/notifications/news.js";
import "./fake-browser.js";

const { Session } = await import("../web/app/user.js");

/** `hasNews` is the poll behind browser notifications. `onRequest` gets the bytes of each request that is relayed. */
export async function signedIn(dir, portal, name, onRequest = () => {}) {
  const { id, keys, gateway } = await fromFolder(dir, name);
  const call = (org, method, messages, headers) => {
    onRequest(Buffer.from(messages[0]));
    return portal.transport.call(org, method, messages, headers);
  };
  const person = await connect({ ...portal.transport, call }, { id, keys, identity: gateway.identity });
  const session = new Session({ id, role: "practitioner", name }, person, portal);
  return { id, session, hasNews: newsOf(session) };
}
