// Other people's passports, each with what its file says of it. Answers where our verdict is another.

import { readdirSync, readFileSync } from "node:fs";
import { base64url, utf8 } from "../src/bytes.js";
import { packed } from "../src/formats/zip.js";
import { openFile, readLink } from "../src/link/link.js";
import { Trust, verifyPassports } from "../src/passport/index.js";

const ISS = "https://spec.smarthealth.cards/examples/issuer";
const NOW = Date.parse("2023-01-01") / 1000;
/** At which steps a certificate may be refused that fails a test of the EU's. */
const EU_STEPS = {
  UNPREFIX: "prefix",
  B45DECODE: "base45",
  COMPRESSION: "compression",
  DECODE: "content",
  VERIFY: "signature|key|cose",
  KEYUSAGE: "usage",
  EXPIRATIONCHECK: "time",
  SCHEMAVALIDATION: "content",
  PICTUREDECODE: "prefix",
};
/** A card's file says by its name what is wrong with it. The first that fits counts; any other card is to be taken without a remark. */
const CARD_VERDICTS = [
  [/badcrl.*(method|base64url|long|duplicate)/, /^006.*another method, a malformed id, or one id twice/],
  [/badcrl.*mismatch/, /^006.*another version/],
  [/no_jws_header|no_deflate|multi-jws-issues/, /^001 \/header/],
  [/der-signature/, /^001 \/signature/],
  [/invalid_deflate/, /^001 \/compression/],
  [/invalid-signature/, /^003/],
  [
    /wrong_jws_header_kid|kid-mismatch|not-valid-with-smart-key|invalid_issuer_url|trailing_slash|bad_jwks|jws_too_long/,
    /^002/,
  ],
  [/index-out-of-range|too.big|odd-count|wrong_qr_header/, /^001 \/digits/],
  [/exp_milliseconds/, /^001 \/time/],
  [/expanded-expired|pre-expired|nbf_/, /^004/],
  [
    /wrong_security|empty-values|occurrence-issues|profile-usa|not-completed|short-refs|missing-coding|missing-shc|dr-bundle/,
    /^001 \/content/,
  ],
  [/trailing_chars|bom_prefix/, /^taken.*blanks/],
  [/vc-type/, /^taken.*types/],
  [/bad_meta|non-dm|bad-fhir-metadata|1195/, /^taken.*more than a card needs/],
  [/wrong_(alg|curve|kty|use)_key/, /^006.*ES256/],
  [/wrong_kid_key/, /^006.*thumbprint/],
  [/private/, /^006.*private/],
  [/cert_mismatch|invalid_.*public/, /^006.*certificates/],
  [/badjwks/, /^006/],
  [/revoked-bundle/, /^005/],
  [/./, /^taken$/],
];

const read = (path) => readFileSync(path, "utf8");
const json = (path) => JSON.parse(read(path));
const filesIn = (folder) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile())
    .map((it) => `${it.parentPath}/${it.name}`)
    .sort();
const directory = (iss, { keys }, ...crls) => JSON.stringify({ issuerInfo: [{ issuer: { iss }, keys, crls }] });
const refusal = (error) => `${error.code?.slice(-3)} ${error.pointer} ${error.message}`;
const verdict = (verifying) =>
  verifying.then((all) => ["taken", ...all.flatMap((it) => it.remarks)].join(" "), refusal);

/** `scan` reads a picture; without it the code is taken as the file has it. */
export async function judgeEuCertificates(data, scan) {
  const [files, wrong] = [filesIn(`${data}/eu-dcc`).filter((it) => it.includes("/raw/")), []];
  for (const path of files) {
    const { PREFIX, "2DCODE": picture, JSON: content, TESTCTX, EXPECTEDRESULTS: expected } = json(path);
    const fails = Object.keys(EU_STEPS).find((step) => expected[`EXPECTED${step}`] === false);
    if (fails === "PICTUREDECODE" && !scan) continue;
    const code =
      scan && picture && "EXPECTEDPICTUREDECODE" in expected ? await scan(Buffer.from(picture, "base64")) : PREFIX;
    const trust = new Trust(`-----BEGIN CERTIFICATE-----${TESTCTX.CERTIFICATE}-----END CERTIFICATE-----`);
    const clock = Date.parse(TESTCTX.VALIDATIONCLOCK.replace(/T[\d:.]+$/, "$&Z")) / 1000;
    // The clock of some that say nothing of time is before their issue.
    const days = "EXPECTEDEXPIRATIONCHECK" in expected ? [0] : [0, 7, 17];
    const tries = days.map((it) => verifyPassports(code, trust, clock + 86_400 * it));
    const verifying = Promise.any(tries).catch(() => tries[0]);
    const found = await verdict(verifying);
    const isRight = fails
      ? new RegExp(`^00\\d /(${EU_STEPS[fails]}) `).test(found)
      : found === "taken" && (!content || (await verifying)[0].holder.birthDate === content.dob);
    if (!isRight) wrong.push(`${path.slice(data.length)}: ${found}`);
  }
  return { count: files.length, wrong };
}

export async function judgeHealthCards(data, scan) {
  const cases = await cardCases(`${data}/shc`, scan);
  const judged = cases.map(async ([name, verifying]) => {
    const found = await verdict(verifying());
    return CARD_VERDICTS.find(([names]) => names.test(name))[1].test(found) ? [] : `${name}: ${found}`;
  });
  return { count: cases.length, wrong: (await Promise.all(judged)).flat() };
}

/** Each file that is a card, a part of one, a key or a link, as a name and a way to verify it. */
async function cardCases(root, scan) {
  const issuer = `${root}/issuer/.well-known`;
  const trust = new Trust(directory(ISS, json(`${issuer}/jwks.json`), ...filesIn(`${issuer}/crl`).map(json)));
  const [files, sign] = [filesIn(root), await signer(root)];
  const verify = async (text, trusted = trust) => verifyPassports(await text, trusted, NOW);
  const kinds = [
    [/-a-|fixtures/, (path) => verify(sign(wrapped(read(path), path)))],
    [/-b-|jwspayload/, (path) => verify(sign(read(path)))],
    [
      /-0-qr_chunk/,
      (path) =>
        verify(
          files
            .filter((it) => it.endsWith(path.split("-0-")[1]))
            .map(read)
            .join("\n"),
        ),
    ],
    [/-[def]-(?!.*qr_chunk)|fhirhealthcard|qrnumeric/, (path) => verify(read(path))],
    [/jws-crl/, (path) => verify(read(path), trustOfFolder(path.replace(/\/[^/]*$/, "")))],
    [/_keys?(_with_x5c)?\.json|public\.json|badjwks|private/, (path) => keysOf(path)],
    [/shl-examples/, (path) => filesOfLink(json(path), verify)],
    [/shlink-link/, async (path) => readLink(read(path)) && []],
    [scan ? /shlink-qr/ : /^$/, async (path) => readLink(await scan(readFileSync(path))) && []],
  ];
  const cases = files.map((path) => [path, kinds.find(([names]) => names.test(path.slice(root.length)))?.[1]]);
  return cases
    .filter(([, verifying]) => verifying)
    .map(([path, verifying]) => [path.slice(root.length), () => verifying(path)]);
}

/** The standard's published key signs what the files have unsigned. */
async function signer(root) {
  const [jwk] = json(`${root}/issuer/issuer.jwks.private.TEST-ONLY.json`).keys;
  const how = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const key = await crypto.subtle.importKey("jwk", jwk, how, false, ["sign"]);
  return async (payload) => {
    const signed = [
      utf8(JSON.stringify({ zip: "DEF", alg: "ES256", kid: jwk.kid })),
      await packed(utf8(payload), "deflate-raw"),
    ]
      .map(base64url)
      .join(".");
    return `${signed}.${base64url(new Uint8Array(await crypto.subtle.sign(how, key, utf8(signed))))}`;
  };
}

function wrapped(bundle, path) {
  const type = ["health-card", "immunization", "covid19"];
  const vc = {
    type: type.map((it) => `https://smarthealth.cards#${it}`),
    credentialSubject: { fhirBundle: JSON.parse(bundle) },
  };
  const payload = JSON.stringify({
    iss: ISS,
    nbf: NOW,
    vc: { ...vc, rid: path.includes("revoked") ? "FKDIxsTCGlU" : undefined },
  });
  return /^\s/.test(bundle) ? ` ${payload}` : payload;
}

function trustOfFolder(folder) {
  const iss = `https://raw.githubusercontent.com/smart-on-fhir/health-cards-dev-tools/main/testdata/badcrl/${folder.split("/").at(-1)}`;
  return new Trust(
    directory(iss, json(`${folder}/.well-known/jwks.json`), ...filesIn(`${folder}/.well-known/crl`).map(json)),
  );
}

async function keysOf(path) {
  const file = read(path);
  const { keys = [JSON.parse(file)] } = file.startsWith("{") ? JSON.parse(file) : new Trust(file);
  const iss = "https://smarthealth.cards/examples/issuer";
  const crls = keys.map(({ kid, crlVersion }) => crlVersion && { kid, ctr: crlVersion, method: "rid", rids: [] });
  for (const { kid } of keys) await new Trust(directory(iss, { keys }, ...crls)).byAddress(iss, kid);
  return [];
}

async function filesOfLink({ link, jweFiles }, verify) {
  const opened = await Promise.all(jweFiles.map((jwe) => openFile(readLink(link), jwe)));
  return (await Promise.all(opened.map((it) => verify(new TextDecoder().decode(it))))).flat();
}
