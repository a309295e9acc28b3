// The vectors that others have published: RFC 9180's, and those of BIP-39's reference.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as hpke from "../src/crypto/hpke.js";
import { encryptionKey, hex, makeWords, readWords, unhex } from "../src/index.js";
import { seedOfWords } from "../src/words.js";
import { DATA, withData } from "./data.js";
import { judgeEuCertificates, judgeHealthCards } from "./foreign-passports.js";

const withJson = (name, file, work) => withData(name, file, (path) => work(JSON.parse(readFileSync(path))));

withJson("HPKE seals and opens as RFC 9180 has it", "hpke/rfc9180-x25519-p256-hkdf256.json", async (vectors) => {
  const ours = vectors.filter((it) => `${[it.mode, it.kem_id, it.kdf_id, it.aead_id]}` === "0,32,1,2");
  assert.ok(ours.length);
  for (const { info, ikmE, skRm, pkRm, enc, encryptions } of ours) {
    const { pt, aad, ct } = encryptions[0];
    const sealed = await hpke.seal(unhex(pt), unhex(pkRm), unhex(info), unhex(aad), unhex(ikmE));
    assert.deepEqual([hex(sealed.enc), hex(sealed.ciphertext)], [enc, ct]);
    assert.equal(hex(await hpke.open(sealed, await encryptionKey(unhex(skRm)), unhex(info), unhex(aad))), pt);
  }
});

withJson("twelve words and their seed are those of BIP-39", "bip39/vectors.json", async ({ english }) => {
  const ours = english.filter(([entropy]) => entropy.length === 32);
  assert.ok(ours.length);
  for (const [entropy, words, seed] of ours) {
    assert.equal((await makeWords(unhex(entropy))).join(" "), words);
    assert.equal(hex(await seedOfWords(await readWords(` ${words.toUpperCase()}\n`), "TREZOR")), seed);
  }
});

withData("the EU's certificates are judged as their files say", "eu-dcc", async () => {
  assert.deepEqual(await judgeEuCertificates(DATA), { count: 134, wrong: [] });
});

withData("health cards, their keys and links are judged as their names say", "shc", async () => {
  assert.deepEqual(await judgeHealthCards(DATA), { count: 93, wrong: [] });
});
