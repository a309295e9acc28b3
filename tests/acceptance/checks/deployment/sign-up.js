// Signs a patient up at a portal whose `code_hook` is that of the manual's example.

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { makeWords, secretsOf } from "../../../../sdk/javascript/src/index.js";

const CODE_HOOK_PORT = 8081;

/** @param {import("../../../../sdk/javascript/src/portal.js").Portal} portal */
export async function signUp(portal) {
  /** @type {Promise<{ code: string }>} */
  const textMessage = new Promise((resolve) => {
    const provider = createServer(async (request, response) => {
      resolve(await json(request));
      response.end();
    });
    provider.listen(CODE_HOOK_PORT, "127.0.0.1").unref();
  });

  const words = await makeWords();
  const secrets = await secretsOf(words);
  const registration = await portal.register("+447700900500");
  const { reference } = await portal.verify(registration, (await textMessage).code);
  return { words, secrets, member: await portal.signUp(reference, secrets, { role: "patient" }) };
}
