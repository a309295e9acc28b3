// passport-judges: others' programs scan and verify what the pages issue, and ours verifies what others have issued.

import assert from "node:assert/strict";
import { createHash, createPublicKey } from "node:crypto";
import { existsSync } from "node:fs";
import { deflateRawSync, deflateSync, inflateRawSync, inflateSync } from "node:zlib";
// Its own version of `cbor` encodes only one byte on Node.js 26, so package.json overrides that.
import dcc from "dcc-utils";
import jsQR from "jsqr";
import { Directory, SHCReader, SHLViewer } from "kill-the-clipboard";
import { base45, unbase45 } from "../../sdk/javascript/src/formats/base45.js";
import { qr } from "../../sdk/javascript/src/formats/qr.js";
import { Trust, verifyPassports } from "../../sdk/javascript/src/passport/index.js";
import { DATA } from "../../sdk/javascript/test/data.js";
import { judgeEuCertificates, judgeHealthCards } from "../../sdk/javascript/test/foreign-passports.js";
import { HOLDER } from "../../sdk/javascript/test/samples.js";
import { scan } from "./scan.js";
import { check } from "./stage.js";
import { issued, revoked, shared } from "./stories/passports.js";

const older = (bytes) => Buffer.from(`${Buffer.from(bytes).toString("latin1").replace("1964-", "1954-")}`, "latin1");
const listOf = async ({ url }) => (await fetch(`${url}/trust-list.json`)).json();

/** Codes of every size and level. */
function drawnCodes() {
  const sizes = new Set();
  for (const [level, text] of [
    ["L", (n) => `shc:/${"56".repeat(n)}`],
    ["M", (n) => "ü/".repeat(n >> 1)],
    ["Q", (n) => `HC1:${"A7 ".repeat(n >> 1)}`],
  ])
    for (let length = 2, modules = qr(text(length), level); modules; length += 8, modules = qr(text(length), level)) {
      if (sizes.size === sizes.add(level + modules.length).size) continue;
      const side = 4 * (modules.length + 8);
      const pixels = Uint8ClampedArray.from({ length: 4 * side ** 2 }, (_, at) =>
        modules[Math.floor(at / 16 / side) - 4]?.[(((at >> 2) % side) >> 2) - 4] ? 0 : 255,
      );
      assert.equal(jsQR(pixels, side, side)?.data, text(length), `level ${level}, ${modules.length} modules`);
    }
  return sizes.size;
}

/** The reader fetches the key from the issuer's address. */
async function healthCard({ picture, file }, ours) {
  const reader = new SHCReader({});
  const [scanned, filed] = [
    await reader.fromQRNumeric(await scan(picture)),
    await reader.fromFileContent(`${file.buffer}`),
  ];
  assert.equal(scanned.asJWS(), filed.asJWS());
  assert.equal((await scanned.asBundle()).entry[0].resource.name[0].family, HOLDER.family);
  const changed = filed
    .asJWS()
    .replace(
      /\.(.*)\./,
      (_, it) => `.${deflateRawSync(older(inflateRawSync(Buffer.from(it, "base64url")))).toString("base64url")}.`,
    );
  await assert.rejects(reader.fromJWS(changed), /signature|verif/i);
  await assert.rejects(verifyPassports(changed, ours), { code: "CR-PAS-003" });
}

async function euCertificate({ picture, file }, ours, [jwk]) {
  const spki = createPublicKey({ key: jwk, format: "jwk" }).export({ type: "spki", format: "der" });
  const [read, key] = [
    await dcc.DCC.fromRaw(await scan(picture)),
    { x: Buffer.from(jwk.x, "base64url"), y: Buffer.from(jwk.y, "base64url") },
  ];
  assert.deepEqual(
    [read.raw, read.payload.nam.fn, read.kid],
    [`${file.buffer}`, HOLDER.family, createHash("sha256").update(spki).digest().toString("base64", 0, 8)],
  );
  await read.checkSignature(key);
  const changed = `HC1:${base45(deflateSync(older(inflateSync(unbase45(read.raw.slice(4))))))}`;
  await assert.rejects((await dcc.DCC.fromRaw(changed)).checkSignature(key), /signature/i);
  await assert.rejects(verifyPassports(changed, ours), { code: "CR-PAS-003" });
}

async function link({ picture, address }) {
  assert.equal(await scan(picture), address);
  const resolve = (passcode) =>
    new SHLViewer({ shlinkURI: address }).resolveSHL({ passcode, recipient: "a judge", embeddedLengthMax: 0 });
  await assert.rejects(resolve("wrong"), /passcode/i);
  const { smartHealthCards, fhirResources } = await resolve("right");
  assert.deepEqual([smartHealthCards.length, fhirResources.map((it) => it.resourceType)], [1, ["Immunization"]]);
}

await check(async (stage) => {
  const cast = {
    stage,
    alice: await stage.visitor("alice"),
    doctor: await stage.visitor("doctor-a"),
    registrar: await stage.visitor("registrar-a"),
  };
  const [{ card, certificate }, list] = [await issued(cast), await listOf(stage.net)];
  const ours = new Trust(JSON.stringify(list));
  await healthCard(card, ours);
  await euCertificate(certificate, ours, list.issuerInfo[0].keys);
  await link(await shared(cast, ["Second vaccination", "Health card: Second vaccination"], "right"));
  await revoked(cast);
  const directories = [
    await Directory.fromURLs([list.issuerInfo[0].issuer.iss]),
    Directory.fromJSON(await listOf(stage.net)),
  ];
  for (const issuerDirectory of directories)
    await assert.rejects(new SHCReader({ issuerDirectory }).fromFileContent(`${card.file.buffer}`), /revoked/i);
  const judged = `others' programs take card, certificate and link, refuse changed ones and a revoked card, and scan ${drawnCodes()} sizes of code`;
  if (!existsSync(`${DATA}/shc`)) throw new Error("the test data are missing: see CARECORD_TESTDATA");
  const [eu, cards] = [await judgeEuCertificates(DATA, scan), await judgeHealthCards(DATA, scan)];
  stage.wrong.push(...eu.wrong, ...cards.wrong);
  return `${judged}; ${eu.count - eu.wrong.length} of ${eu.count} EU certificates and ${cards.count - cards.wrong.length} of ${cards.count} cases of health cards are judged as their files say`;
});
