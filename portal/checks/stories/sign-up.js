// Signing up and signing in, for every story that needs a user of its own.

import { codeFor } from "../../../sdk/javascript/test/network.js";

/** Submits the page's only form. */
export async function proceed(visitor) {
  await visitor.page.locator("main form [type=submit]").click();
  await visitor.settled();
}

/** Enters the code that was sent to the number on the page. */
export async function enterCode(visitor) {
  const [phone] = /\+\d+/.exec(await visitor.page.getByText("Enter the code for").textContent());
  await visitor.fill({ code: await codeFor(visitor.stage.net.url, phone) });
}

export const wordsOn = (visitor) => visitor.page.locator(".words li").allTextContents();

export async function confirmWords(visitor, words) {
  await visitor.click("I have written them down");
  await visitor.fill({ word2: words[2], word6: words[6], word10: words[10] });
}

/**
 * Returns the recovery phrase, and declines the passkey. `fields` has `name`, and may have `birthDate` and `stays` for a
 * patient, or `role` for staff. With `stays`, saving the phrase is left for later.
 */
export async function signUp(visitor, phone, fields, shot = async () => {}) {
  const { page } = visitor;
  if (!/#\/(sign-up|invitation)/.test(page.url())) await visitor.go(fields.role ? "#/sign-up/staff" : "#/sign-up");
  await visitor.fill({ phone });
  await shot("number");
  await proceed(visitor);
  await enterCode(visitor);
  await shot("code");
  await proceed(visitor);
  const words = await wordsOn(visitor);
  await shot("words");
  if (!fields.stays) await confirmWords(visitor, words);
  const isPatient = await page.locator("[name=birthDate]").count();
  await visitor.fill({ ...(isPatient && { birthDate: "1980-02-29" }), ...fields });
  await shot("name");
  await proceed(visitor);
  if (page.url().endsWith("#/account/passkey")) await visitor.click("Not now");
  return visitor.stage.secret(words.join(" "));
}

export async function signIn(visitor, words, stays = false) {
  if (!(await visitor.page.locator("[name=words]").count())) await visitor.go("#/sign-in");
  await visitor.fill({ words, stays });
  await proceed(visitor);
}

/** The account's id on the ledger. */
export async function numberOf(visitor) {
  await visitor.go("#/account");
  return (await visitor.page.locator("dd code").textContent()).replaceAll(" ", "");
}
