// Phone numbers, and one-time codes through a provider's API.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { Portal } from "../../sdk/javascript/src/index.js";
import { network, signUp, verified } from "../../sdk/javascript/test/network.js";
import { configurer, provider } from "./provider.js";

const SECRET = 'synthetic"sesame&\\{{to}}';
process.env.TEST_SMS_TOKEN = SECRET;
const net = await network();
after(net.down);
const [portal, home, configure] = [await Portal.at(net.url), `${net.dir}/portals/HospitalA`, configurer(net)];
const register = (phone, more) => portal.ask("register", { phone, ...more });

test("local and international formats give E.164, and anything else is refused", async () => {
  assert.equal(portal.network.country, null);
  for (const [typed, country, expected] of [
    ["07700 900100", "GB", "+447700900100"],
    ["447700900100", "gb", "+447700900100"],
    ["\u202a+44 7700\u2011900100\u202c", "US", "+447700900100"],
    ["+999 1234567890", undefined, "+9991234567890"],
    ["(202) 555-0123", "US", "+12025550123"],
    ["1-202-555-0123", "US", "+12025550123"],
    ["0171/3920012", "DE", "+491713920012"],
    ["49 171 3920012", "DE", "+491713920012"],
    ["+49 0171 3920012", undefined, "+491713920012"],
    ["0044 07700 900101", "DE", "+447700900101"],
    ["+36 06 20 123 4567", undefined, "+36201234567"],
    ["+39 02 1234 5678", undefined, "+390212345678"],
    ["+225 01 23 45 67 89", undefined, "+2250123456789"],
    ["06.39.98.12.34", "FR", "+33639981234"],
    ["0491 570 156", "AU", "+61491570156"],
    ["393 123 4567", "IT", "+393931234567"],
    ["91234 56789", "IN", "+919123456789"],
  ])
    assert.equal((await register(typed, { country })).phone, expected, typed);
  for (const [typed, country] of [
    ["07700 900100"],
    ["07700 900100", "UK"],
    ["07700 9", "GB"],
    ["", "GB"],
    ["555-CALL-NOW", "US"],
    ["9".repeat(20), "DE"],
  ])
    await assert.rejects(register(typed, { country }), { code: "CR-POR-001" }, typed);
});

test("a sixth account is refused at the code, and is possible in the next period", async () => {
  const [phone, file] = ["+447700900200", `${home}/numbers-recent.json`];
  for (let count = 0; count < 5; count++) await signUp(portal, net.url, phone);
  await configure("");
  await assert.rejects(verified(portal, net.url, phone), { code: "CR-POR-004", message: /30 days/ });
  const recent = JSON.parse(readFileSync(file));
  writeFileSync(file, JSON.stringify({ ...recent, period: recent.period - 1 }));
  await configure("");
  assert.equal((await verified(portal, net.url, phone)).known, true);
  assert.equal((await signUp(portal, net.url, phone)).member.state, "admitted");
});

test("the manual's example sends Twilio's request, in the user's language", async (t) => {
  const twilio = await provider(t);
  const manual = readFileSync(new URL("../../docs/operate/portal.md", import.meta.url), "utf8");
  const [, example] = /code_hook = "https:\/\/api\.twilio\.com([^`]+)/.exec(manual);
  writeFileSync(`${home}/twilio-token`, `${SECRET}\r\n`);
  await configure(`code_hook = "${twilio.origin}${example}`);
  assert.equal((await Portal.at(net.url)).network.country, "GB");
  const sent = await register("07700 900300", { language: "de-AT" });
  const [{ method, url, headers, body }] = twilio.requests;
  assert.equal(`${method} ${url}`, "POST /2010-04-01/Accounts/ACXXXXXXXX/Messages.json");
  assert.equal(headers.authorization, `Basic ${btoa(`ACXXXXXXXX:${SECRET}`)}`);
  assert.equal(headers["content-type"], "application/x-www-form-urlencoded");
  const { Body, ...numbers } = Object.fromEntries(new URLSearchParams(body));
  assert.deepEqual(numbers, { To: "+447700900300", From: "+15005550006" });
  assert.match(Body, /^\d{6} ist Ihr .* gültig/);
  assert.equal((await portal.verify(sent.registration_reference_id, Body.slice(0, 6))).known, false);

  twilio.status = 401;
  await assert.rejects(register("07700 900300", { language: "xx" }), { code: "CR-POR-007" });
  assert.match(twilio.requests[1].body, /is\+your\+Carecord\+code/);
  const log = readFileSync(`${net.dir}/logs/portal-HospitalA.log`, "utf8");
  assert.match(log, /status 401/);
  assert.doesNotMatch(log, /sesame|7700900300/);
});

test("a refused number is no outage, and a code that may have been sent works and is counted", async (t) => {
  const sms = await provider(t);
  await configure(`code_hook = "${sms.origin}"`);
  Object.assign(sms, { status: 400, body: '{"code": 21610}' });
  await assert.rejects(register("+447700900350"), { code: "CR-POR-001", message: /STOP/ });
  sms.status = 503;
  await assert.rejects(register("+447700900350"), { code: "CR-POR-007" });
  sms.status = 504;
  for (let count = 0; count < 5; count++) {
    const sent = await register("+447700900350");
    await portal.verify(sent.registration_reference_id, JSON.parse(sms.requests.at(-1).body).code);
  }
  await assert.rejects(register("+447700900350"), { code: "CR-POR-004" });
});

test("a refused sender is an outage that monitoring sees until a message is sent, and the portal stays in service", async (t) => {
  const sms = await provider(t);
  const settings = `code_hook = "${sms.origin}"\n[sms]\ncountry = "GB"\nnumber_refusals = ["BAD_RECIPIENT"]`;
  await configure(settings);
  const [{ targets }] = JSON.parse(readFileSync(`${net.dir}/services/HospitalA/portal-HospitalA.json`));
  const health = () =>
    Promise.all([`http://${targets[0]}`, net.url].map(async (at) => (await fetch(`${at}/healthz`)).status));
  await register("+447700900360");
  for (const [phone, body] of [
    ["+447700900360", '{"error": "BAD_RECIPIENT"}'],
    ["+12025550123", '{"code": 21408}'],
  ]) {
    Object.assign(sms, { status: 400, body });
    await assert.rejects(register(phone), { code: "CR-POR-001" });
    assert.deepEqual(await health(), [200, 200]);
  }
  for (const body of ["", '{"code": 21408}', '{"code": 21606, "message": "cannot send to +447700900360"}']) {
    sms.body = body;
    await assert.rejects(register("+447700900360"), { code: "CR-POR-007" });
    assert.deepEqual(await health(), [503, 200]);
  }
  const log = readFileSync(`${net.dir}/logs/portal-HospitalA.log`, "utf8");
  assert.match(log, /status 400 and error code 21606/);
  assert.doesNotMatch(log, /7700900360/);
  await configure(settings);
  assert.deepEqual(await health(), [503, 200]);
  sms.status = 201;
  await register("+447700900360");
  assert.deepEqual(await health(), [200, 200]);
});

test("a nested JSON body and a header take secrets and texts with any characters", async (t) => {
  const { origin, requests } = await provider(t);
  await configure(String.raw`code_hook = "${origin}"
    [sms]
    headers.Authorization = { env = "TEST_SMS_TOKEN", prefix = "Bearer " }
    secrets.key = { env = "TEST_SMS_TOKEN" }
    texts.fr.code = "\"Clé\"\n{{code}}"
    body = { key = "{{key}}", ttl = 300, messages = [{ to = ["{{to_digits}}"], text = "{{text}}", in = "{{language}}" }] }`);
  await register("+447700900400", { language: "fr" });
  assert.equal(requests[0].headers.authorization, `Bearer ${SECRET}`);
  assert.deepEqual(JSON.parse(requests[0].body.replace(/\\n\d{6}/, "\\nCODE")), {
    key: SECRET,
    ttl: 300,
    messages: [{ to: ["447700900400"], text: '"Clé"\nCODE', in: "fr" }],
  });
});

test("a password in the hook's URL is sent as Basic authentication", async (t) => {
  const { origin, requests } = await provider(t);
  await configure(`code_hook = "${origin.replace("//", "//sender:open%40sesame@")}/send"`);
  await register("+447700900500");
  assert.deepEqual(
    [requests[0].url, requests[0].headers.authorization],
    ["/send", `Basic ${btoa("sender:open@sesame")}`],
  );
});

test("behind a proxy each client has its own limit, whatever its port", async () => {
  await configure(`behind_proxy = true\naddress = "${net.url}"\ncodes_a_day = 8`);
  for (const [client, status] of [
    ["192.0.2.1:4001", 200],
    ["192.0.2.2:4001", 200],
    ["198.51.100.1, 192.0.2.1:4002", 429],
    ["192.0.2.2", 429],
    ["[2001:db8::1]:4001", 200],
    ["[2001:db8::2]", 429],
    ["2001:db8:1::1", 200],
  ]) {
    const request = { method: "POST", headers: { "x-forwarded-for": client }, body: '{"phone":"+447700900600"}' };
    assert.equal((await fetch(`${net.url}/api/register`, request)).status, status, client);
  }
});

test("bad settings are refused at the start, without quoting a secret", async (t) => {
  const { origin } = await provider(t);
  const sms = `code_hook = "${origin}"\n[sms]\n`;
  for (const [lines, cause] of [
    [`${sms}country = "UK"`, /sms.country/],
    [`${sms}number_refusals = [""]`, /empty text/],
    [`${sms}pasword = "sesame"`, /unknown field `pasword`/],
    [`${sms}password = "sesame`, /line \d+/],
    [`${sms}password = "sesame"`, /given together/],
    [`${sms}headers = "Authorization: sesame"`, /headers/],
    [`${sms}body = { to = "{{to}}", text = "{{txet}}" }`, /txet}} is not a placeholder/],
    [`${sms}body = { text = "{{text}}" }`, /needs {{to}}/],
    [`${sms}format = "form"\nbody = { to = ["{{to}}"], text = "{{text}}" }`, /a form cannot hold/],
    [`${sms}texts.en.code = "Hello"`, /needs the placeholder/],
    [`${sms}headers.Key = "sesame\\nmore"`, /not allowed/],
    [`${sms}headers.Key = { env = "TEST_SMS_ABSENT" }`, /TEST_SMS_ABSENT is missing/],
    [`${sms}secrets.key = { file = "absent" }`, /absent is missing/],
    ['[sms]\nheaders.Key = "sesame"', /URL in code_hook/],
    [`code_hook = "${origin}/?to={{to}}"`, /cannot have placeholders/],
  ]) {
    const said = await configure(lines).then(
      () => `accepted: ${lines}`,
      (error) => error.message,
    );
    assert.match(said, cause);
    assert.doesNotMatch(said, /sesame/);
  }
});
