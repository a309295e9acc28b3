// The link of `carecord portal open`.

import { portal } from "../portal.js";
import { aesKey, base64, decrypt, textOf, unhex, unpem } from "../sdk.js";
import { signIn } from "../session.js";
import { go } from "../shell.js";
import { t } from "../texts.js";

/** @param {string} id @param {string} secret */
export async function page(id = "", secret = "") {
  history.replaceState(null, "", "#/");
  await signInByLink(id, secret, false);
  go();
  return { title: t("Sign in"), content: [] };
}

/** @param {string} id @param {string} secret @param {boolean} stays whether the browser keeps the keys after a reload */
export async function signInByLink(id, secret, stays) {
  const sealed = await (await portal()).bytes("handover", { id });
  const who = JSON.parse(
    textOf(await decrypt(await aesKey(unhex(secret)), new Uint8Array(12), new Uint8Array(), sealed)),
  );
  await signIn({ ...who, signing: base64(unpem(who.signing)), joined: false, stays });
}
