// Finds the people whom the ledger's answers mention, so that their names are known before a page is composed.

/** @import { Portal } from "./sdk.js" */

/** A person's id or account in JSON, also in JSON that is quoted inside other JSON. */
const MENTION = /"(?:actor|auditor|author|from|practitioner|researcher|subject|to)\\?":\\?"(?:p:)?([0-9a-f]{32})\\?"/g;

/**
 * The same transport, which waits for `learn` before it hands over an answer of the gateway.
 * @param {Portal["transport"]} transport @param {(ids: string[]) => Promise<unknown>} learn @returns {Portal["transport"]}
 */
export const watchingMentions = (transport, learn) => ({
  ...transport,
  async call(org, method, messages, headers) {
    const answer = await transport.call(org, method, messages, headers);
    if (/\/(Evaluate|Endorse)$/.test(method)) {
      const text = answer.messages.map((it) => new TextDecoder().decode(it)).join("");
      await learn([...new Set(Array.from(text.matchAll(MENTION), (found) => found[1]))]);
    }
    return answer;
  },
});
