// JavaScript's half of sdk/rust/tests/javascript.rs: cases on standard input, what it makes of them on standard output.

import { text } from "node:stream/consumers";
import { base64, hex, unbase64, utf8 } from "../src/bytes.js";
import { openCard, sealCard } from "../src/card.js";
import { contentId } from "../src/content.js";
import { joinReleased, sealShare } from "../src/custody.js";
import { encryptionKey, readWords, secretsOf, signingKey } from "../src/index.js";
import { open, seal } from "../src/seal.js";
import { inShares, join, kidOf, unwrap, unwrapBeginning, wrap } from "../src/wrap.js";

const read = (it) => ({ ...it, enc: unbase64(it.enc), ciphertext: unbase64(it.ciphertext) });
const told = ({ recipientKid, share, enc, ciphertext }) => ({
  recipientKid,
  share,
  enc: base64(enc),
  ciphertext: base64(ciphertext),
});
const cut = (it) => ({ ...it, ciphertext: it.ciphertext.slice(0, 16) });

async function answer({ words, record, shares, released, txId, sealed, card: sealedCard }) {
  const secrets = await secretsOf(await readWords(words));
  const own = await encryptionKey(await secrets.encryption(record.version));
  const to = { id: "", kid: await kidOf(own.public), public: own.public };
  const two = [shares.at(-1), shares[0]].map(read);
  const key = await unwrap(join(...two), record, own);
  const content = await open(key, record, unbase64(sealed));
  const card = await openCard(await unwrapBeginning(join(...two.map(cut)), own), record, unbase64(sealedCard));
  return {
    made: {
      point: hex(secrets.spki.slice(-65)),
      kid: to.kid,
      unwrapped: base64(key),
      joined: base64(await joinReleased(released.map(read), record, own, txId)),
      cid: await contentId(content),
      card,
      shares: (await inShares(await wrap(key, record, to), key, shares.length)).map(told),
      stored: (await Promise.all([1, 3].map((share) => sealShare(key, record, share, to)))).map(told),
    },
    sealed: {
      content: base64(await seal(key, record, content)),
      card: base64(await sealCard(key, record, card)),
      spki: base64(secrets.spki),
      signature: base64(await (await signingKey(secrets.signing)).sign(utf8(record.id))),
    },
  };
}

const answers = [];
for (const given of JSON.parse(await text(process.stdin))) answers.push(await answer(given));
process.stdout.write(JSON.stringify(answers));
