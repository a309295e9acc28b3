// Sign-up with reloads, Back, mistakes and a lost connection, and in a browser that lacks a feature.

import assert from "node:assert/strict";
import { askedWords, enterCode, proceed } from "./sign-up.js";

const wordsOn = (visitor) => visitor.page.locator(".words li").allTextContents();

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
  await visitor.sees("Step 1 of 4");
  await visitor.go("#/account");
  await visitor.sees("Passkeys do not work at an IP address.");
  await visitor.shot("sign-in-ip-address");
  await page.locator("main").getByText("Create an account").click();
  await confirmNumber(visitor);
  const words = await wordsOn(visitor);
  await reload(visitor, "Step 3 of 4");
  await visitor.click("I have written them down");
  await visitor.fill({ name, birthDate: "2999-01-01" });
  for (const step of [3, 2, 1]) {
    await page.evaluate(() => history.back());
    await visitor.sees(`Step ${step} of 4`);
  }
  await proceed(visitor);
  await visitor.click("Continue");
  assert.deepEqual(await wordsOn(visitor), words);
  await visitor.click("I have written them down");
  await reload(visitor, "Step 4 of 4");
  await visitor.fill(askedWords(words));
  await proceed(visitor);
  await visitor.sees("Check your date of birth.");

  // The page is reloaded after the account was created, and before it has keys and a name.
  await visitor.fill({ birthDate: "1975-06-14" });
  await page.route("**/relay/**", (route) => route.abort());
  await Promise.all([page.waitForRequest("**/relay/**"), page.locator("main form button").click()]);
  await reload(visitor, "Step 4 of 4");
  await page.unroute("**/relay/**");
  await visitor.fill(askedWords(words));
  await proceed(visitor);
  await visitor.sees("Your account is ready.", name, "14 Jun 1975", "Temporary session");
  await visitor.misses("Sign out device");

  await visitor.submit("Edit name or date of birth", { birthDate: "1975-06-15" }, "Save");
  await visitor.sees("15 Jun 1975");
  await visitor.go("#/sign-up/phrase");
  await visitor.sees("You are signed in.");
  await reload(visitor, "Step 1 of 4");
  await page.context().close();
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
