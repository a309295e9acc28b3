// SMART App Launch: Alice starts an app on her own chart.

import assert from "node:assert/strict";
import { createHash, createPublicKey, randomBytes, verify } from "node:crypto";
import { after, before, test } from "node:test";
import { fromFolder } from "../../javascript/src/node/index.js";
import { network } from "../../javascript/test/network.js";
import { api, record } from "./api.js";
import { about, concept, patient, result } from "./ehr.js";

// The tests read the redirects, and never follow them.
const [APP, BACK, OTHER] = ["launch", "back", "other"].map((it) => `http://127.0.0.1:1/${it}`);
const LAB = "category=http://example.org|laboratory";
const measured = (id, whom, category, more) =>
  result(id, whom, { category: [concept(category)], code: { text: category }, ...more });
let net, alice, server;

const post = (path, fields, at = server) =>
  fetch(at.apps + path, {
    method: "POST",
    body: new URLSearchParams(Object.entries(fields).filter(([, it]) => it)),
    redirect: "manual",
  });
const sentBack = (answer) => Object.fromEntries(new URL(answer.headers.get("location") ?? APP).searchParams);

/** An EHR launch. `asked` and `sent` replace fields of the authorization request and of the token request. */
async function launch(scope, asked, sent, at = server) {
  const { launch } = sentBack(await post("/choose", { token: at.token, patient: alice.id, app: APP }, at));
  const [code_verifier, app] = [randomBytes(32).toString("base64url"), { client_id: "app", redirect_uri: BACK }];
  const code_challenge = createHash("sha256").update(code_verifier).digest("base64url");
  const request = {
    ...app,
    response_type: "code",
    aud: at.url,
    state: "s",
    launch,
    scope,
    code_challenge,
    code_challenge_method: "S256",
    ...asked,
  };
  const answer = await post("/authorize", request, at);
  const { code, error = answer.status } = sentBack(answer);
  if (!code) return { error };
  const exchange = {
    ...app,
    redirect_uri: request.redirect_uri,
    grant_type: "authorization_code",
    code,
    code_verifier,
    ...sent,
  };
  const given = await (await post("/token", exchange, at)).json();
  return { ...given, token: given.access_token };
}

before(async () => {
  net = await network("alice", "doctor-a");
  alice = await fromFolder(net.dir, "alice");
  await net.run("consent", "grant", "--to", "doctor-a", "--purpose", "TREAT", "--as", "alice");
  await alice.records.add(
    record([
      patient("1", undefined, { name: [{ family: "Müller" }] }),
      measured("1", "1", "laboratory", { hasMember: [{ reference: "Observation/2" }] }),
      measured("2", "1", "survey"),
      {
        resourceType: "AllergyIntolerance",
        id: "1",
        patient: { reference: "Patient/1" },
        code: { text: "Penicillin" },
      },
      about("MedicationRequest", "1", "1", {
        status: "active",
        intent: "order",
        medicationCodeableConcept: { text: "Amoxicillin" },
      }),
    ]),
  );
  server = await api(net, "alice", "--app", APP, "--app", OTHER, "--redirect-uri", BACK);
});

after(() => server.kill().finally(net.down));

test("a token needs PKCE with S256 and a registered redirect URI", async () => {
  const cases = [
    [undefined, {}],
    [undefined, { redirect_uri: APP }],
    ["invalid_request", { code_challenge: "", code_challenge_method: "" }],
    ["invalid_request", { code_challenge_method: "plain" }],
    ["invalid_request", { code_challenge: "short" }],
    ...[OTHER, `${BACK}/`, `${BACK}?next=1`, `${BACK}/../upload`, "http://127.0.0.1:1/"].map((it) => [
      400,
      { redirect_uri: it },
    ]),
    ["invalid_grant", {}, { code_verifier: "" }],
    ["invalid_grant", {}, { code_verifier: "a".repeat(43) }],
    ["invalid_grant", {}, { client_id: "other" }],
    ["invalid_grant", {}, { redirect_uri: APP }],
    ["unsupported_grant_type", {}, { grant_type: "refresh_token" }],
  ];
  for (const [error, ...changes] of cases) {
    const given = await launch("launch patient/*.rs", ...changes);
    assert.deepEqual([given.error, "access_token" in given], [error, !error], JSON.stringify(changes));
  }
});

test("a granular scope limits reads, searches, includes, chains and operations", async () => {
  const scope = `patient/Observation.rs?${LAB}`;
  const app = await launch(`${scope} patient/Condition.rs?colour=red`);
  assert.equal(app.scope, scope);
  const [lab, survey] = await server.found("Observation?_sort=category");
  for (const path of ["Observation?_include=Observation:has-member", `Patient/${alice.id}/$everything`]) {
    assert.deepEqual(await server.found(path, app), [lab], path);
    assert.deepEqual(await server.found(path, app, "include"), [], path);
  }
  assert.deepEqual(await server.found("Observation?has-member.category=survey", app), []);
  const { output, error } = await server.exported("$export", app);
  assert.deepEqual(output, [lab]);
  assert.match(error[0].issue[0].diagnostics, /scopes/);
  const paths = [
    `Observation/${lab.id}`,
    ...["", "/_history", "/_history/1"].map((it) => `Observation/${survey.id}${it}`),
    "Condition",
    `Patient/${alice.id}/$summary`,
  ];
  assert.deepEqual(
    await Promise.all(paths.map(async (it) => (await server.call(it, app)).status)),
    [200, 404, 404, 404, 403, 403],
  );
});

test("a granular scope limits writes, before and after the change", async () => {
  const { token } = await launch(`patient/Observation.cud?${LAB}`);
  const status = async (path, method, body) => (await server.call(path, { token, method, body })).status;
  const [lab, survey] = ["laboratory", "survey"].map((it) => measured(undefined, alice.id, it));
  const own = (await server.call("Observation", { token, body: lab })).json.id;
  const other = (await server.call("Observation", { body: survey })).json.id;
  const transaction = {
    resourceType: "Bundle",
    type: "transaction",
    entry: [lab, survey].map((resource) => ({ resource, request: { method: "POST" } })),
  };
  assert.deepEqual(
    [
      await status("Observation", "POST", survey),
      await status("", "POST", transaction),
      await status(`Observation/${own}`, "PUT", { ...survey, id: own }),
      await status(`Observation/${other}`, "PUT", { ...lab, id: other }),
      await status(`Observation/${other}`, "DELETE"),
      await status(`Observation/${own}`, "DELETE"),
    ],
    [403, 403, 403, 404, 404, 204],
  );
});

test("an app that may not read allergies still gets the warning against an order", async () => {
  const app = await launch("patient/DetectedIssue.rs patient/MedicationRequest.rs");
  const search = `DetectedIssue?patient=${alice.id}&_include=DetectedIssue:implicated`;
  assert.deepEqual(
    (await server.found(search, app)).map((it) => it.code.coding[0].code),
    ["ALGY"],
  );
  assert.deepEqual(
    (await server.found(search, app, "include")).map((it) => it.resourceType),
    ["MedicationRequest"],
  );
});

test("openid gives an id token that the published key verifies, and a user that the app can read", async (t) => {
  const doctors = await api(net, "doctor-a", "--app", APP, "--redirect-uri", BACK);
  t.after(doctors.kill);
  const get = async (url) => (await fetch(url)).json();
  for (const [at, kind] of [
    [server, "Patient"],
    [doctors, "Practitioner"],
  ]) {
    const app = await launch("openid fhirUser", { nonce: "n" }, {}, at);
    const parts = app.id_token.split(".");
    const [header, claims] = parts.slice(0, 2).map((it) => JSON.parse(Buffer.from(it, "base64url")));
    const { issuer, jwks_uri } = await get(`${claims.iss}/.well-known/openid-configuration`);
    const key = createPublicKey({ format: "jwk", key: (await get(jwks_uri)).keys.find((it) => it.kid === header.kid) });
    assert.ok(verify("sha256", Buffer.from(`${parts[0]}.${parts[1]}`), key, Buffer.from(parts[2], "base64url")));
    assert.deepEqual(
      [header.alg, claims.iss, claims.aud, claims.nonce, claims.exp - claims.iat],
      ["RS256", issuer, "app", "n", 3600],
    );
    const user = await at.call(claims.fhirUser, app);
    assert.deepEqual([user.json.resourceType, user.json.id], [kind, claims.sub]);
    assert.doesNotMatch(user.text, /Müller/);
  }
  assert.equal((await launch("patient/*.rs")).id_token, undefined);
});
