// Every role's tasks from the guides in docs/guides, done in the browser.

import { IS_FULL_SIZE } from "../../../sdk/javascript/test/tier.js";
import { family, money } from "./agreements.js";
import { claims } from "./claims.js";
import { clinician } from "./clinician.js";
import { confirmation } from "./confirmation.js";
import { directLink } from "./direct-link.js";
import { doubts } from "./doubts.js";
import { emergency } from "./emergency.js";
import { endings } from "./endings.js";
import { caring } from "./family.js";
import { health } from "./health.js";
import { hidingAndLinks } from "./hiding.js";
import { hospital } from "./hospital.js";
import { largeText } from "./large-text.js";
import { messages } from "./messages.js";
import { monitoring } from "./monitoring.js";
import { notifications } from "./notifications.js";
import { link, passports } from "./passports.js";
import { approve } from "./queue.js";
import { recovery } from "./recovery.js";
import { renaming } from "./renaming.js";
import { requests } from "./requests.js";
import { search } from "./search.js";
import { numberOf, signIn, signUp } from "./sign-up.js";
import { studies } from "./studies.js";
import { visits } from "./visits.js";

/** These share one cast, in this order. They run first, because `money` needs a network without a token. */
const WITH_CAST = [money, admission, accessRequest, emergencyRole, passports, link, family, endings, audit, operating];
const STANDALONE = [
  health,
  doubts,
  renaming,
  clinician,
  emergency,
  visits,
  messages,
  claims,
  studies,
  monitoring,
  directLink,
  notifications,
  confirmation,
  hospital,
  recovery,
  caring,
  requests,
  hidingAndLinks,
  search,
  largeText,
];

const PARTS = 4;

/** Returns the number of stories. Five checks play them, so in a shortened run each plays only some `parts`. */
export async function days(stage, ...parts) {
  const stories = [withCast, ...STANDALONE].filter((_, at) => IS_FULL_SIZE || parts.includes(at % PARTS));
  // After this story, the links of HospitalB's staff lead to another portal.
  stories.sort((one, other) => Number(one === confirmation) - Number(other === confirmation));
  for (const story of stories) await closingBrowsers(stage, () => story(stage));
  return stories.flatMap((it) => (it === withCast ? WITH_CAST : [it])).length;
}

/** After a failure they stay open, for the screenshot. */
async function closingBrowsers(stage, story) {
  const before = stage.browser.contexts();
  await story();
  stage.last = undefined;
  for (const context of stage.browser.contexts()) if (!before.includes(context)) await context.close();
}

async function withCast(stage) {
  const { run } = stage.net;
  await run("identity", "register", "alice");
  await run("identity", "register", "auditor", "--organisation", "HospitalB", "--role", "auditor");
  const cast = { stage, run };
  const users = { alice: "alice", doctor: "doctor-a", registrar: "registrar-a", second: "registrar-b" };
  for (const [part, user] of Object.entries(users)) cast[part] = await stage.visitor(user);
  for (const story of WITH_CAST) await closingBrowsers(stage, () => story(cast));
}

async function admission({ stage, registrar }) {
  const newcomer = await stage.visitor();
  await newcomer.click("Request a staff account");
  const words = await signUp(newcomer, "+447700900102", { name: "Trial Clinician", role: { label: "Clinician" } });
  const [code] = /request code \w{8}/.exec(await newcomer.page.getByText("request code").textContent());
  await registrar.click("People");
  await registrar.go("#/");
  await registrar.shot("people");
  await registrar.click("Approve", code);
  await registrar.unfold("Certify a clinician's specialty");
  await registrar.fill({ who: { label: "doctor-a" } });
  await registrar.click("Certify");
  await registrar.sees("Specialty certified.");
  await signIn(newcomer, words);
  const id = await numberOf(newcomer);
  await newcomer.go("#/");
  await newcomer.sees("No patients yet");
  await registrar.click("Suspend", "Trial Clinician");
  await newcomer.go("#/");
  await newcomer.sees("Your account is not active.");
  await registrar.submit("Suspend or reactivate", { id, step: { label: "Reactivate" } }, "Update account");
  await newcomer.go("#/");
  await newcomer.sees("No patients yet");
  await registrar.click("Permissions");
  await registrar.unfold("audit");
  await registrar.shot("permissions");
}

async function accessRequest({ alice, doctor }) {
  await doctor.go(`#/patient/${await numberOf(alice)}`);
  await doctor.click("Request access for one month");
  await alice.click("Home");
  await alice.shot("request");
  await alice.click("Allow");
  await alice.click("Sharing");
  await alice.sees("doctor-a has access until");
  await alice.click("Revoke access", "doctor-a");
  await alice.click("Unblock");
  await alice.sees("You are not sharing your chart with anyone.");
}

async function emergencyRole({ stage, alice, registrar, second }) {
  const fields = { who: { label: "doctor-b" }, approver: { label: "HospitalA" } };
  await (await second.go("#/together")).submit("Authorise a clinician", fields, "Authorise");
  await approve(registrar, "Allow emergency or downtime access", "doctor-b");
  await alice.go("#/records");
  await alice.submit("Add a document", { title: "Blood group", text: "A positive" }, "Add document");
  const doctor = await stage.visitor("doctor-b");
  await doctor.go(`#/emergency/${await numberOf(alice)}`);
  await doctor.fill({ situation: { label: "Unconscious or unable to respond" } });
  await doctor.click("Open the emergency summary");
  await alice.click("Home");
  await alice.unfold("doctor-b");
  await alice.sees("doctor-b used emergency access", "in an emergency");
}

async function audit({ stage, alice }) {
  await alice.click("Sharing");
  await alice.unfold("Let an auditor see who looked");
  await alice.page.locator("details[open]").getByLabel("Search by name").fill("auditor");
  await alice.page.getByLabel("Auditor").selectOption({ index: 1 });
  await alice.click("Allow");
  const auditor = await stage.visitor("auditor");
  await auditor.shot("mandates");
  await auditor.page.getByRole("link", { name: /^Account \w{4} / }).click();
  await auditor.sees("doctor-b used emergency access");
  await auditor.shot("trail");
  await alice.click("Revoke", "an auditor");
  await auditor.go("#/");
  await auditor.sees("Revoked");
}

async function operating({ stage, run }) {
  const operator = await stage.visitor("Admin@HospitalA");
  await operator.sees("All nodes are healthy");
  await run("network", "down", "--node", "research");
  await operator.go("#/");
  await operator.sees("does not run");
  await operator.shot("nodes");
  await operator.click("Ledger");
  await operator.shot("blocks");
  await operator.page
    .getByRole("link", { name: /^Block \d/ })
    .first()
    .click();
  await operator.sees("Link to previous block");
  await operator.misses(/^(Mismatch|Not checked)$/);
  await operator.shot("block");
  const id = (await operator.page.locator("td a").first().getAttribute("href")).split("/").at(-1);
  await operator.click("Ledger");
  await operator.fill({ what: id });
  await operator.click("Search");
  await operator.sees("Write set", "VALID");
  await operator.shot("transaction");
  await operator.go("#/outbox");
  await operator.shot("outbox");
  await run("network", "up", "--detach");
}
