// An OAuth 2.0 token endpoint for the client credentials grant, with a client secret or a signed JWT.

import { generateKeyPairSync, randomUUID, verify } from "node:crypto";
import { writeFileSync } from "node:fs";

const CLIENT = "carecord-check";
const ASSERTION_TYPE = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
const ASSERTION_SECONDS_MAX = 300;

export class Login {
  #rules;
  #secret = randomUUID();
  #keys;
  #usedAssertions = new Set();
  #tokens = new Set();
  /** Token requests in this round. */
  requests = 0;

  /** @param {{ method: "jwt" | "secret", allowsWildcards: boolean, requestsMax?: number }} rules */
  constructor(rules) {
    this.#rules = rules;
    this.#keys = rules.method === "jwt" && generateKeyPairSync("rsa", { modulusLength: 2048 });
  }

  /** Writes the client's credential to a file, and returns the options of `carecord sync` that use it. */
  options(file) {
    writeFileSync(
      file,
      this.#keys ? this.#keys.privateKey.export({ type: "pkcs8", format: "pem" }) : `${this.#secret}\n`,
      {
        mode: 0o600,
      },
    );
    return ["--client-id", CLIENT, this.#keys ? "--key" : "--client-secret-file", file];
  }

  /** @param {import("./http.js").Request} request @returns {import("./http.js").Answer} */
  answer({ method, url, headers, body }) {
    const form = new URLSearchParams(body);
    const json = (status, content) => [status, content, { "content-type": "application/json" }];
    if (++this.requests > this.#rules.requestsMax) return json(429, { error: "rate_limit_exceeded" });
    if (method !== "POST" || form.get("grant_type") !== "client_credentials")
      return json(400, { error: "invalid_request" });
    const isClient = this.#keys
      ? form.get("client_assertion_type") === ASSERTION_TYPE && this.#isValid(form.get("client_assertion"), url.href)
      : headers.authorization === `Basic ${btoa(`${CLIENT}:${this.#secret}`)}`;
    if (!isClient) return json(this.#keys ? 400 : 401, { error: "invalid_client" });
    const scope = form.get("scope") ?? "";
    if (!this.#rules.allowsWildcards && (!scope || scope.includes("*"))) return json(400, { error: "invalid_scope" });
    const token = randomUUID();
    this.#tokens.add(token);
    return json(200, { access_token: token, token_type: "Bearer", expires_in: 570, scope });
  }

  admits = (headers) => this.#tokens.has(headers.authorization?.replace(/^Bearer /, ""));

  revokeTokens = () => this.#tokens.clear();

  #isValid(assertion, audience) {
    const [header, claims, signature] = `${assertion}..`.split(".");
    const signed = Buffer.from(`${header}.${claims}`);
    if (!verify("sha384", signed, this.#keys.publicKey, Buffer.from(signature, "base64url"))) return false;
    const [{ alg, typ }, { iss, sub, aud, jti, exp }] = [header, claims].map((it) =>
      JSON.parse(Buffer.from(it, "base64url")),
    );
    const [seconds, isNew] = [exp - Date.now() / 1000, jti && !this.#usedAssertions.has(jti)];
    this.#usedAssertions.add(jti);
    const isForThisServer = alg === "RS384" && typ === "JWT" && iss === CLIENT && sub === CLIENT && aud === audience;
    return isForThisServer && isNew && seconds > 0 && seconds <= ASSERTION_SECONDS_MAX;
  }
}
