// The days of the guides in docs/guides, by clicks. Commands only make the cast and a circle, and stop a node.

import { family, money } from "./agreements.js";
import { claims } from "./claims.js";
import { endings } from "./endings.js";
import { link, passports } from "./passports.js";
import { numberOf, signUp } from "./patient.js";

export async function days(stage) {
  const { run } = stage.net;
  for (const name of ["alice", "insurer-clerk", "researcher"]) await run("identity", "register", name);
  await run("identity", "register", "ethics", "--organisation", "HospitalA", "--role", "regulator");
  await run("identity", "register", "auditor", "--organisation", "HospitalB", "--role", "auditor");
  const cast = { stage, run };
  const users = {
    alice: "alice",
    doctor: "doctor-a",
    clerk: "insurer-clerk",
    researcher: "researcher",
    registrar: "registrar-a",
    second: "registrar-b",
  };
  for (const [part, user] of Object.entries(users)) cast[part] = await stage.visitor(user);
  const all = [
    money,
    admission,
    visit,
    care,
    emergency,
    claims,
    study,
    passports,
    link,
    family,
    endings,
    audit,
    operating,
  ];
  for (const day of all) await day(cast);
  return all.length;
}

async function admission({ stage, registrar }) {
  const newcomer = await stage.visitor();
  await newcomer.click("I work here, and need an account");
  const words = await signUp(newcomer, "+447700900102", { name: "Trial Clinician", role: { label: "Clinician" } });
  await newcomer.sees("Read the check");
  await registrar.click("People");
  await registrar.go("#/");
  await registrar.shot("people");
  await registrar.click("Admit");
  await registrar.unfold("Vouch for a specialty");
  await registrar.fill({ who: { label: "doctor-a" } });
  await registrar.click("Vouch");
  await registrar.sees("Done.");
  await newcomer.fill({ words });
  await newcomer.click("Sign in");
  await newcomer.sees("No patient lets you read yet.");
  await registrar.click("Suspend", "Trial Clinician");
  await newcomer.go("#/");
  await newcomer.sees("Your account is not active.");
  await registrar.click("Permissions");
  await registrar.unfold("audit");
  await registrar.shot("permissions");
}

async function visit({ alice, doctor }) {
  await doctor.click("Visits");
  await doctor.fill({ rate: "0.60" });
  await doctor.click("Save");
  const arrange = async (start) => {
    await alice.go("#/visits");
    await alice.unfold("Ask for a visit");
    await alice.click("Ask");
    await doctor.go("#/visits");
    await doctor.unfold("Offer a time");
    if (start) await doctor.fill({ start });
    await doctor.shot("requests");
    await doctor.click("Offer this time");
    await alice.click("Confirm with a deposit of 18.00 CARE");
  };
  await arrange();
  await alice.click("I am here");
  await doctor.click("Begin the visit");
  await alice.sees(/0:0[2-9] · 0\.60\sCARE/);
  await alice.shot("meter");
  await doctor.click("End the visit");
  await doctor.click("Charge 0.60 CARE");
  await alice.click("Pay 0.60 CARE");
  await alice.sees(/paid 0\.60\sCARE, 17\.40\sCARE went back/);
  await arrange(new Date(Date.now() + 86_400_000).toLocaleString("sv").slice(0, 16).replace(" ", "T"));
  await doctor.go("#/visits");
  await doctor.click("Call it off");
  await doctor.click("Give the deposit back");
  await alice.sees(/18\.00\sCARE went back/);
  await alice.shot("visits");
  await alice.click("Money");
  await alice.sees(/99\.40\sCARE/, /\+100\.00\sCARE/, /−18\.00\sCARE/, /\+17\.40\sCARE/);
  await alice.shot("money");
}

async function care({ stage, alice, doctor }) {
  const id = await numberOf(alice);
  await doctor.click("Patients");
  await doctor.unfold("Another patient");
  await doctor.fill({ id });
  await doctor.click("Go to the patient");
  await doctor.click("Ask to read for a month");
  await alice.click("Overview");
  await alice.shot("request");
  await alice.click("Allow");
  await alice.click("Messages");
  const file = { name: "rash.txt", mimeType: "text/plain", buffer: Buffer.from(stage.secret("It itches at night.")) };
  await alice.fill({ text: stage.secret("May I take the tablets with grapefruit?"), file });
  await alice.click("Send");
  await doctor.go(`#/messages/${id}`);
  await doctor.fill({ text: stage.secret("Better not: it makes them stronger.") });
  await doctor.click("Send");
  await doctor.click("rash.txt");
  await doctor.shot("message");
  await doctor.click("Keep it as a record");
  await alice.go("#/messages");
  await alice.sees("Better not");
  await alice.shot("messages");

  await alice.click("Sharing");
  await alice.click("End it");
  await alice.click("Messages");
  await alice.sees("Nobody would read this");
  await alice.click("Sharing");
  await alice.fill({ search: "doctor-a", who: { label: "doctor-a (HospitalA)" }, refers: true });
  await alice.click("Let them read");
  await doctor.go(`#/patient/${id}`);
  await doctor.unfold("Refer to a colleague");
  await doctor.fill({ to: { label: "doctor-b" } });
  await doctor.click("Refer");
  const specialist = await stage.visitor("doctor-b");
  await specialist.click("Accept");
  await specialist.go(`#/patient/${id}`);
  await specialist.click("rash.txt");
  await specialist.sees("It itches at night.");
  await alice.click("End it", "doctor-a");
  await alice.click("Lift it");
}

async function emergency({ stage, alice, registrar, second }) {
  for (const one of [second, registrar]) {
    await one.go("#/together");
    await one.submit("Name a clinician for emergencies", { who: { label: "doctor-b (HospitalB)" } }, "Name them");
  }
  const doctor = await stage.visitor("doctor-b");
  await doctor.go(`#/patient/${await numberOf(alice)}`);
  await doctor.unfold("Declare an emergency");
  await doctor.fill({ reason: "found unconscious" });
  await doctor.shot("emergency");
  await doctor.click("Read without consent");
  await doctor.page.getByRole("link", { name: "Record of" }).first().click();
  await doctor.sees("Save as a file");
  await alice.click("Overview");
  await alice.sees("doctor-b declared an emergency", "in an emergency");
}

async function study({ stage, alice, doctor, researcher }) {
  await researcher.go("#/");
  await researcher.unfold("Publish a study");
  await researcher.fill({ protocol: "How long patients wait.", ethics: { label: "HospitalA" } });
  await researcher.shot("publishing");
  await researcher.click("Publish");
  await (await stage.visitor("ethics")).click("Approve");
  await doctor.go(`#/patient/${await numberOf(alice)}`);
  await doctor.unfold("Offer a place in a study");
  await doctor.click("Offer");
  await alice.click("Studies");
  await alice.shot("offer");
  await alice.click("Take part");
  await doctor.submit("Contribute to a study", { given: "Waited three days.", reviewed: true }, "Contribute");
  await researcher.go("#/");
  await researcher.shot("studies");
  await researcher.page.getByRole("link", { name: "Contribution" }).click();
  await researcher.sees("Waited three days.");
  await alice.click("Leave");
  await researcher.go("#/");
  await researcher.sees("Nothing was contributed yet.");
}

async function audit({ stage, alice }) {
  await alice.click("Sharing");
  await alice.unfold("Let an auditor see who looked");
  await alice.page.locator("details[open]").getByLabel("Search by name").fill("auditor");
  await alice.page.getByLabel("Auditor").selectOption({ index: 1 });
  await alice.click("Allow");
  const auditor = await stage.visitor("auditor");
  await auditor.shot("mandates");
  await auditor.page.getByRole("link", { name: "Person" }).click();
  await auditor.sees("doctor-b declared an emergency");
  await auditor.shot("trail");
  await alice.click("End it", "an auditor");
  await auditor.go("#/");
  await auditor.sees("Ended");
}

async function operating({ stage, run }) {
  const operator = await stage.visitor("Admin@HospitalA");
  await operator.sees("all nodes are healthy");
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
  await operator.sees("It follows on the block before");
  await operator.misses(/^No$/);
  await operator.shot("block");
  const id = (await operator.page.locator(".rows a").first().getAttribute("href")).split("/").at(-1);
  await operator.click("Ledger");
  await operator.fill({ what: id });
  await operator.click("Find");
  await operator.sees("It wrote", "VALID");
  await operator.shot("transaction");
  await operator.go("#/outbox");
  await operator.shot("outbox");
  await run("network", "up", "--detach");
}
