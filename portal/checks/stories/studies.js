// Studies from the portal and from the command line, with and without an information sheet, and cohorts.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { all } from "../../../sdk/javascript/src/index.js";
import { newUser } from "../people.js";
import { fund, upload } from "./cast.js";

const PROTOCOL = "Synthetic protocol: how long patients wait.";
/** Larger than one value of the private store. */
const PADDED = PROTOCOL.padEnd(600_000);
const TITLE = "Synthetic study of sleep after knee surgery";
const PURPOSE = "We want to learn whether waiting for surgery affects sleep.";
const USERS = [
  ["patient", "patient"],
  ["doctor", "practitioner"],
  ["board", "regulator"],
  ["lead", "researcher", "Research"],
];

export async function studies(stage) {
  const cast = { stage, sdk: {}, as: (part, ...args) => stage.net.run(...args, "--as", `study-${part}`) };
  for (const [part, ...who] of USERS) cast.sdk[part] = await newUser(stage, `study-${part}`, ...who);
  await fund(stage, cast.sdk.lead, 10_000);
  for (const [part] of USERS) cast[part] = await stage.visitor(`study-${part}`);
  cast.sheet = await approve(cast);
  for (const step of [takePart, commands, untitled, cohorts]) await step(cast);
}

async function approve({ stage, lead, board }) {
  const description = `${stage.secret(PURPOSE)}\nQuestions? Ask <b>Dr. Müller</b>.`;
  const fields = {
    title: stage.secret(TITLE),
    description,
    protocol: upload(PADDED),
    ethics: { label: "HospitalA" },
  };
  const submission = await lead.submit("New study", fields, "Submit for approval", "saved");
  const sheet = await lead.saved("Download information sheet");
  await board.go("#/");
  await board.fill({ sheet: upload(`${sheet.buffer}`.replace("knee", "hip")) });
  await board.click("Import sheet");
  await board.sees("does not match any of these studies");
  await board.fill({
    sheet: upload(JSON.stringify({ ...JSON.parse(submission.buffer), protocolFile: btoa("Other") })),
  });
  await board.click("Import sheet");
  await board.sees("This is not the protocol");
  await board.misses(/^Approve$/);
  await board.fill({ sheet: submission });
  await board.click("Import sheet");
  const elsewhere = await stage.visitor("study-board");
  await elsewhere.unfold("Read the protocol");
  await elsewhere.sees(TITLE, PURPOSE, PROTOCOL, "This is the protocol");
  await elsewhere.shot("study-review");
  await elsewhere.page.context().close();
  await board.click("Approve");
  await board.submit("Read the protocol", { protocol: upload("Another protocol") }, "Open");
  await board.sees("This is not the protocol");
  await board.fill({ protocol: upload(PADDED) });
  await board.click("Open");
  await board.sees(PROTOCOL, "This is the protocol");
  return sheet;
}

async function takePart({ sdk, patient, doctor, lead, sheet }) {
  await doctor.go(`#/patient/${sdk.patient.id}`);
  await doctor.submit("Research studies", { sheet }, "Import sheet");
  await doctor.sees(PURPOSE);
  await doctor.shot("study-inviting");
  await doctor.click("Invite to study");
  await doctor.submit("Research studies", {}, "Invite to study");
  await doctor.sees("has already been invited");
  await patient.go("#/studies");
  await patient.sees(TITLE, PURPOSE, "<b>Dr. Müller</b>");
  await patient.shot("study-invitation");
  await patient.click("Join study");
  assert.equal((await sdk.patient.contracts.token.balanceOf(sdk.patient.id, "CARE")).amount, "500");
  await doctor.fill({ given: "Waited three days.", reviewed: true });
  await doctor.click("Send to study");
  await lead.go("#/");
  await lead.sees("Collected data");
  await lead.shot("studies");
  await lead.page.getByRole("link", { name: "Contribution" }).click();
  await lead.sees("Waited three days.");
  await patient.click("Leave study");
  await lead.go("#/");
  await lead.sees("No data from current participants.");
  await patient.unfold("Information sheets in your chart");
  await patient.click(TITLE);
  await patient.page.getByRole("button", { name: /^Hide/ }).first().waitFor();
  await patient.shot("study-sheet");
}

const publish = ({ stage, as }, ...more) =>
  as(
    "lead",
    "study",
    "publish",
    stage.net.file("protocol.txt", PROTOCOL),
    "--ethics",
    "HospitalA",
    "--reward",
    "1",
    ...more,
  );

async function commands(cast) {
  const { stage, as, patient, sheet } = cast;
  const about = ["--description", "Größe\nand weight", "--out", "sheet.json"];
  await assert.rejects(publish(cast, "--title", " ", ...about), saying(/one-line title/));
  const { study } = await publish(cast, "--title", "Synthetic growth study", ...about);
  const written = readFileSync(`${stage.net.root}/sheet.json`);
  await assert.rejects(publish(cast, "--title", "Another", ...about), saying(/sheet\.json/));
  assert.deepEqual(readFileSync(`${stage.net.root}/sheet.json`), written);
  const approve = (...more) => as("board", "study", "approve", study.id, ...more);
  await assert.rejects(approve(), saying(/needs the study's information sheet/));
  await assert.rejects(approve("--sheet", stage.net.file("other.json", sheet.buffer)), saying(/another study/));
  await approve("--sheet", "sheet.json");
  await as("doctor", "study", "offer", study.id, "--to", "study-patient", "--sheet", "sheet.json");
  await patient.go("#/studies");
  await patient.sees("Synthetic growth study", "Größe");
  await patient.click("Decline");
  await patient.sees("Invitation declined.");
}

const saying = (pattern) => (error) => pattern.test(error.stdout + error.stderr);

async function untitled(cast) {
  const { study } = await publish(cast);
  await cast.as("board", "study", "approve", study.id);
  await cast.as("doctor", "study", "offer", study.id, "--to", "study-patient");
  await cast.patient.go("#/studies");
  await cast.patient.sees("Study by Research", "published without a description");
  await cast.patient.click("Join study");
  await cast.patient.sees("You have joined the study.");
  await assert.rejects(cast.as("doctor", "study", "offer", study.id, "--to", "study-patient"), saying(/has, or had/));
}

async function cohorts({ stage, sdk, as, patient }) {
  const open = async (smallest) => {
    const hospitals = ["--hospital", "HospitalA", "--hospital", "HospitalB"];
    const { pool } = await as("lead", "question", "pool", ...hospitals, "--exact", "--smallest", smallest);
    await patient.go("#/studies");
    await patient.misses(`group size: ${smallest}`);
    await stage.net.run("question", "agree", pool.id, "--answerer", "study-doctor", "--as", "registrar-a");
    await patient.go("#/studies");
    await patient.click("Join cohort", `group size: ${smallest}`);
    return pool.id;
  };
  const members = (pool) => all(sdk.doctor.contracts.questions.members, pool);
  const first = await open("21");
  assert.deepEqual(await members(first), [sdk.patient.id]);
  await patient.shot("cohorts");
  await patient.click("Leave cohort");
  assert.deepEqual(await members(first), []);
  assert.deepEqual(await members(await open("22")), []);
  await patient.sees("already been in another cohort");
}
