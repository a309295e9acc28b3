// Sign-up with reloads, Back, mistakes and a lost connection, and in a browser that lacks a feature.

import assert from "node:assert/strict";
import { confirmWords, enterCode, proceed, signIn, signUp, wordsOn } from "./sign-up.js";

async function reload(visitor, expected) {
  await visitor.page.reload();
  await visitor.sees(expected);
}

async function confirmNumber(visitor) {
  await visitor.fill({ country: { label: "United Kingdom" }, phone: "12" });
  await proceed(visitor);
  await visitor.sees("We cannot text this number.");
  await visitor.fill({ phone: "07700 900315" });
  await proceed(visitor);
  await reload(visitor, "Enter the code for +447700900315.");
  await visitor.fill({ code: "1" });
  await proceed(visitor);
  await visitor.sees("This code is wrong or has expired.");
  await enterCode(visitor);
  await proceed(visitor);
}

export async function interruptedSignUp(stage) {
  const [visitor, name] = [await stage.visitor(), stage.secret("Trial Patient Rl4")];
  const { page } = visitor;
  await visitor.go("#/sign-up/details");
  await visitor.sees("Step 1 of 3");
  await visitor.go("#/account");
  await visitor.sees("Passkeys do not work at an IP address.");
  await visitor.shot("sign-in-ip-address");
  await page.locator("main").getByText("Create an account").click();
  await confirmNumber(visitor);
  const words = await wordsOn(visitor);
  await reload(visitor, "Step 3 of 3");
  await visitor.fill({ name, birthDate: "2999-01-01" });
  for (const step of [2, 1]) {
    await page.evaluate(() => history.back());
    await visitor.sees(`Step ${step} of 3`);
  }
  await proceed(visitor);
  await visitor.click("Continue");
  assert.deepEqual(await wordsOn(visitor), words);
  await reload(visitor, "Step 3 of 3");
  await page.locator("[name=name]").press("Enter");
  await visitor.sees("Write down your recovery phrase first");
  await confirmWords(
    visitor,
    words.map(() => "wrong"),
  );
  await proceed(visitor);
  await visitor.sees("Word 3 does not match.");
  await visitor.click("Show the words again");
  await confirmWords(visitor, words);
  await proceed(visitor);
  await visitor.sees("Check your date of birth.");

  // The page is reloaded after the account was created, and before it has keys and a name.
  await visitor.fill({ birthDate: "1975-06-14" });
  await page.route("**/relay/**", (route) => route.abort());
  await Promise.all([page.waitForRequest("**/relay/**"), page.locator("main form [type=submit]").click()]);
  await reload(visitor, "Step 3 of 3");
  await page.unroute("**/relay/**");
  await confirmWords(visitor, words);
  await proceed(visitor);
  await visitor.sees("Your account is ready.", name, "14 Jun 1975", "Temporary session");
  await visitor.misses("Sign out device");

  await visitor.submit("Edit name or date of birth", { birthDate: "1975-06-15" }, "Save");
  await visitor.sees("15 Jun 1975");
  await visitor.go("#/sign-up/phrase");
  await visitor.sees("You are signed in.");
  await reload(visitor, "Step 1 of 3");
  await page.context().close();
}

/** The reminder outlasts a reload, reaches another device, and ends only when the words were repeated. */
export async function phraseSavedLater(stage) {
  const [phone, laptop, reminder] = [
    await stage.visitor(),
    await stage.visitor(),
    "You have not saved your recovery phrase",
  ];
  const words = await signUp(phone, "+447700900321", { name: "Trial Patient Lt5", stays: true });
  await reload(phone, reminder);
  await (await phone.settled()).shot("phrase-reminder");
  await (await phone.go("#/account")).page.evaluate("window.hesitates = true");
  await phone.page.locator("main").getByText("Sign out", { exact: true }).click();
  await phone.sees("Sign out anyway?");
  await phone.click("Go back");
  await signIn(laptop, words);
  await laptop.click("Save my recovery phrase");
  assert.equal((await wordsOn(laptop)).join(" "), words);
  await laptop.shot("phrase-later");
  await confirmWords(laptop, words.split(" "));
  await proceed(laptop);
  await (await phone.go("#/")).misses(reminder);
  await (await phone.go("#/account/phrase")).sees("cannot be shown again");
  await Promise.all([phone, laptop].map((it) => it.page.context().close()));
}

export async function unfitBrowser(stage) {
  const visitor = await stage.visitor();
  await visitor.page.evaluate(() => {
    const importKey = crypto.subtle.importKey.bind(crypto.subtle);
    crypto.subtle.importKey = (...args) => importKey(...args.map((it) => (it === "X25519" ? "unknown" : it)));
    delete Navigator.prototype.locks;
  });
  await visitor.go("#/sign-up");
  await visitor.sees("Missing features: X25519, Web Locks");
  await visitor.misses("Mobile number");
  await visitor.page.context().close();
}
