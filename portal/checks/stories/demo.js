// A newcomer opens the address of `carecord portal demo`, and tries everything.

import assert from "node:assert/strict";
import { all, randomId } from "../../../sdk/javascript/src/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { explore } from "./exploring.js";

const STUDIES = ["Kidney health in type 2 diabetes", "Potassium checks after a change in heart medication"];
/** What each user sees, by page. */
const EXPECTED = {
  alice: {
    "": ["Alice Example", "Dr. Chidi Demo", "52.00"],
    health: ["Metformin 1000 mg tablet", "Amoxicillin", "Hemoglobin A1c"],
    visits: ["Review my home blood pressure readings", "1 Example Street"],
    insurance: ["260.00", "52.00"],
    studies: [STUDIES[0]],
    monitoring: ["89 beats/min"],
  },
  ben: { "health/results": ["Potassium"], "": ["Potassium", "Critical"] },
  clara: { health: ["Anaphylaxis"] },
  "doctor-a": { "": ["Alice Example", "A-100231"], inbox: ["Could that have played a part?"] },
  "doctor-b": { "": ["Ben Sample", "B-561930"] },
  "insurer-clerk": { "": ["Dr. Anna Exemplar", "208.00", "M-40117", "Example Bank, account 0000 1234"] },
  researcher: { "": STUDIES },
  ethics: { "": STUDIES },
  auditor: { "": ["Active"] },
  "officer-1": { office: ["Olga Primer", "Owen Placeholder"] },
  "officer-2": { office: ["Olga Primer", "Owen Placeholder"] },
  "registrar-b": {},
  "registrar-a": { "": ["Dr. Anna Exemplar"] },
  "Admin@HospitalA": { "": ["orderer1"] },
};

export async function demo(stage) {
  const visitor = await stage.visitor();
  await visitor.sees("Sign up", "Sign in");
  await visitor.shot("demo-welcome");
  await visitor.page.goto("about:blank");
  await visitor.page.goto(stage.net.address);
  await visitor.sees("Try it as Alice");
  await visitor.shot("demo-roles");
  const roles = await visitor.page
    .getByRole("link", { name: /^Try it as/ })
    .evaluateAll((links) => links.map((it) => it.hash.split("/")[2]));
  assert.deepEqual(roles.toSorted(), Object.keys(EXPECTED).toSorted());
  for (const user of roles) {
    await switchTo(visitor, user);
    for (const [address, texts] of Object.entries(EXPECTED[user])) {
      await visitor.go(`#/${address}`);
      await visitor.sees(...texts);
    }
  }
  await bookEachDoctor(stage.net);
  await bookAsGuardian(stage.net, visitor);
  const total = { pages: 0, buttons: 0 };
  for (const user of roles) {
    const { pages, buttons } = await explore(visitor, user, () => switchTo(visitor, user));
    total.pages += pages;
    total.buttons += buttons;
  }
  return `${roles.length} roles; ${total.pages} pages reloaded, and ${total.buttons} buttons pressed`;
}

/** One click, which ends with a reload. */
async function switchTo(visitor, user) {
  await Promise.all([
    visitor.page.waitForEvent("load"),
    visitor.page.locator(`main a[href="#/demo/${user}"]`).last().click(),
  ]);
  await visitor.page.locator("header nav").waitFor();
  await visitor.settled();
}

async function bookAsGuardian(net, visitor) {
  const evidence = `${net.dir}/demo/files/plan.json`;
  await net.run(
    "guardian",
    "propose",
    "ben",
    "--by",
    "alice",
    "--basis",
    "parent",
    "--days",
    "30",
    "--evidence",
    evidence,
    "--as",
    "registrar-a",
  );
  await net.run("guardian", "approve", "ben", "--by", "alice", "--as", "registrar-b");
  await net.run("guardian", "accept", "ben", "--as", "alice");
  await switchTo(visitor, "alice");
  await visitor.go(`#/family/${(await fromFolder(net.dir, "ben")).id}/visits/book`);
  assert.equal(await visitor.page.getByRole("link", { name: "See times" }).count(), 1);
  await visitor.click("See times");
  await visitor.page.locator(".entry a.button").first().click();
  await visitor.settled();
  await visitor.fill({ reason: "Potassium check" });
  await visitor.click("Book this visit");
  await visitor.sees("Your visit is booked.");
}

async function bookEachDoctor({ dir }) {
  const { appointments } = (await fromFolder(dir, "alice")).contracts;
  for (const [at, doctor] of ["doctor-a", "doctor-b", "doctor-c"].entries()) {
    const free = await all(appointments.listFreeSlots, (await fromFolder(dir, doctor)).id);
    const { id } = free.map((it) => it.slot).sort((a, b) => b.start - a.start)[at];
    assert.equal((await appointments.book(randomId(), id)).status, "confirmed");
  }
}
