// A records office in the portal, on a consortium whose file gave HospitalA its first officers. Every second signature comes from a queue.

import assert from "node:assert/strict";
import { textOf, utf8 } from "../../../sdk/javascript/src/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { bundle, newUser, share, store } from "../people.js";
import { upload } from "./cast.js";
import { approve, opened, urgently } from "./queue.js";

const STORIES = [
  appointing,
  holding,
  retaining,
  linking,
  correcting,
  disclosing,
  reviewing,
  forbidding,
  blocking,
  disputing,
  recovering,
  dying,
  growingUp,
];
const ORDER = "a second order";
const evidence = upload(ORDER);
const WITNESS = "HospitalB";
const approver = { label: WITNESS };
const NAME = "Erin Example";

export async function officeDay(tools) {
  const { stage } = tools;
  const witness = stage.net.host(WITNESS);
  await witness.run("identity", "register", "doctor-b", "--role", "practitioner");
  const cast = {
    ...tools,
    run: (line) => stage.net.run(...line.split(" ")),
    reader: await fromFolder(witness.dir, "doctor-b"),
  };
  stage.net.file("second.txt", ORDER);
  for (const [name, role] of [
    ["erin"],
    ["twin"],
    ["mother"],
    ["former"],
    ["surgeon", "practitioner"],
    ["third", "auditor"],
  ])
    cast[name] = await newUser(stage, name, role);
  assert.match(await cast.erin.contracts.homes.channelOf(cast.erin.id), /-home-/);
  for (const [name, user] of Object.entries({
    one: "records-officer-1",
    two: "third",
    registrar: "registrar",
    witness: `registrar@${WITNESS}`,
    clinician: `doctor-b@${WITNESS}`,
  }))
    cast[name] = await stage.visitor(user);
  await share(cast.erin, cast.reader);
  cast.note = await store(cast.surgeon, cast.erin, utf8("left hip"), { title: "Hip note" });
  cast.misfiled = await store(cast.surgeon, cast.erin, utf8("somebody else"), { title: "Misfiled" });
  for (const story of STORIES) await story(cast);
  return STORIES.length;
}

const inFile = async (officer, patient, ...form) => (await officer.go(`#/file/${patient.id}`)).submit(...form);
const proposing = async (registrar, ...form) => (await registrar.go("#/together")).submit(...form);
const read = async (who, { id }, purpose = "TREAT") => textOf((await who.records.open(id, purpose)).content);

/** The first officer fills in a form, and the second approves `request` in their queue. */
async function byTwo({ one, two }, patient, [title, fields, verb], request, then = "click") {
  await inFile(one, patient, title, { ...fields, ...urgently(NAME) }, verb);
  await one.sees("A second records officer must now approve it");
  await (await opened(two, "#/office", request)).sees(NAME, "records-officer-1");
  return two[then]("Approve");
}

async function appointing({ one, two, registrar, witness, erin, mother }) {
  await two.click("Records office");
  await two.sees("You are not a records officer");
  await proposing(
    registrar,
    "Propose a records officer",
    { officer: { label: "third" }, approver },
    "Propose the officer",
  );
  await approve(witness, "Appoint a records officer", /^.?third/);
  await one.click("Records office");
  await one.sees("Lacks the records key");
  await one.click("Rotate the records key");
  await one.misses("Lacks the records key");
  await one.unfold("Records that are not in custody");
  await one.sees(/^0 of \d+ records/);
  await one.shot("office");
  await one.fill({ patient: "4711" });
  await one.click("Open");
  await one.sees("No account is linked to this record number");
  await (await registrar.go("#/desk")).fill({ patient: mother.id });
  await registrar.click("Find account");
  await registrar.fill({ name: "Test Mother", birthDate: "1970-02-03", number: "4711", again: "4711", checked: true });
  await registrar.click("Confirm account");
  await one.click("Open");
  await one.sees(mother.id, /^4711$/);
  await one.click("Records office");
  await one.fill({ patient: erin.id });
  await one.click("Open");
  await one.sees("In custody");
}

async function holding({ one, witness, erin, note, run }) {
  const fields = { patientName: NAME, evidence, approver };
  await inFile(one, erin, "legal hold", fields, "Save the hold");
  const { holds } = await run("office hold erin --evidence second.txt --as records-officer-1");
  const [, date, time] = /(\d{4}-\d\d-\d\d).(\d\d:\d\d)/.exec(holds[0].state);
  const lastDay = new Date(`${date}T${time}Z`).getDate();
  await one.sees("Unconfirmed hold", new RegExp(`It ends on .*\\b${lastDay}\\b`));
  await opened(witness, "#/together", "Confirm a legal hold");
  assert.equal(`${(await witness.saved("Download the document")).buffer}`, ORDER);
  await witness.shot("request");
  await approve(witness, "Confirm a legal hold", NAME, "Records that the patient cannot erase: 2.");
  await inFile(one, erin, "legal hold", { ...fields, step: { label: "Release the hold" } }, "Save the hold");
  await one.sees("until the other organisation releases them: 2.", "has released its part of the hold");
  await one.shot("office-file");
  await assert.rejects(erin.records.erase(note.id), { code: "CR-CC-053" });
  await approve(witness, "Release a legal hold", NAME);
  assert.deepEqual((await erin.contracts.records.kept(note.id)).holds, []);
}

async function retaining({ one, registrar, witness, erin, note }) {
  const kind = { label: "Imaging" };
  const policy = { org: { label: "HospitalA" }, jurisdiction: "DE", kind, years: "30", evidence, approver };
  await proposing(registrar, "Propose a retention policy", policy, "Sign the policy");
  await approve(witness, "Set a retention policy", "imaging", /^30$/);
  await inFile(one, erin, "Set a retention period", { [note.id]: true, kind }, "Save the period");
  await one.sees(new RegExp(`Retained until .*${new Date(Date.now() + 86_400_000).getUTCFullYear() + 30}`));
}

async function linking(cast) {
  const { one, two, witness, clinician, erin, twin, surgeon, reader } = cast;
  const allergy = bundle({
    resourceType: "AllergyIntolerance",
    code: { text: "Penicillin" },
    patient: { reference: `Patient/${twin.id}` },
  });
  const [known, diary] = [
    await store(surgeon, twin, new Uint8Array(Buffer.from(JSON.stringify(allergy), "utf16le")), { title: "Allergy" }),
    await twin.records.add(utf8("diary")),
  ];
  await share(twin, reader);
  await inFile(
    one,
    twin,
    "Link this duplicate",
    { kept: erin.id, evidence, ...urgently(NAME, WITNESS) },
    "Link the accounts",
  );
  const holder = await cast.stage.visitor("twin");
  await holder.sees("has made a request that concerns you", "Link a duplicate account");
  await approve(
    witness,
    "Link a duplicate account",
    NAME,
    "Records that change accounts: 2.",
    "Permissions that end: 1.",
  );
  await witness.misses("Link a duplicate account");
  await (await holder.go("#/activity")).sees("has moved the records of this account");
  await one.click("Withdraw the proposal");
  await one.sees("has changed in the meantime", "This account is a duplicate");
  await byTwo(cast, erin, ["Restore lost keys", { evidence }, "Sign the restoration"], "Restore lost keys");
  await two.sees("The keys were restored.");
  await clinician.go(`#/patient/${twin.id}`);
  await clinician.click("Open the other account");
  await clinician.sees("Penicillin");
  const keeper = await cast.stage.visitor("erin");
  await (await keeper.go(`#/record/${diary.id}`)).sees(/^diary$/);
  await keeper.page.close();
  await erin.records.mine();
  assert.equal(await read(reader, diary), "diary");
  await inFile(
    one,
    twin,
    "Undo a link",
    { patientName: "Twin Example", keptName: NAME, evidence, approver },
    "Undo the link",
  );
  await one.shot("office-duplicate");
  await approve(witness, "Undo a link between accounts", "Twin Example", NAME);
  await assert.rejects(read(reader, known), { code: "CR-VLT-031" });
  assert.equal(await read(twin, diary, "PATRQT"), "diary");
  await holder.go("#/activity");
  await holder.sees("The holder of a linked patient account");
  await holder.page.close();
  cast.allergy = known;
}

async function correcting(cast) {
  const { one, two, erin, twin, allergy, note, misfiled, reader, run } = cast;
  await run("identity suspend surgeon --as registrar");
  const correction = (record, content) => [
    "Correct a record",
    { [record.id]: true, evidence: content },
    "Sign the correction",
  ];
  await byTwo(cast, erin, correction(note, upload("right hip")), "Correct a record");
  assert.equal(await read(reader, note), "right hip");
  await byTwo(cast, twin, correction(allergy, evidence), "Correct a record");
  await two.sees("would disappear from the chart");
  await assert.rejects(
    run(`office correct twin --record ${allergy.id} --file second.txt --as third`),
    /would disappear/,
  );
  await inFile(one, erin, "Withdraw a misfiled record", { [misfiled.id]: true }, "Withdraw the record");
  await one.sees("must approve the request in their queue");
  await (await opened(two, "#/office", "Withdraw a misfiled record")).sees("is closed to the patient", misfiled.id);
  await two.click("Approve");
  await assert.rejects(read(erin, misfiled, "PATRQT"), { code: "CR-VLT-031" });
}

/** The portal's package verifies as the manual says, and equals the command's apart from its time and transactions. */
async function disclosing(cast) {
  const { stage, shell, verify, erin, run } = cast;
  const form = (ground) => ["Disclose records", { ground: { label: ground }, evidence }, "Sign the disclosure"];
  const unpack = ({ buffer }, to) =>
    shell(`python3 -m zipfile -e ${stage.net.file("portal.zip", buffer)} ${to}/package; cd ${to}; ${verify}`);
  await unpack(await byTwo(cast, erin, form("Court order"), "Disclose records to a court", "saved"), "portal");
  await run("office disclose erin --ground court-order --evidence second.txt --out command --as third");
  const lasting = (key, value) => (["made", "transaction"].includes(key) ? undefined : value);
  const described = async (dir) => [
    JSON.parse(await shell(`cat ${dir}/manifest.json`), lasting),
    await shell(`tail -n +2 ${dir}/index.txt; cat ${dir}/*-v?.txt`),
  ];
  const found = await described("portal/package");
  assert.deepEqual(found, await described("command"));
  assert.match(found[1], /left hipright hip$/);
  const copy = form("The patient's request for a copy");
  await unpack(await byTwo(cast, erin, copy, "Give the patient a copy of the records", "saved"), "copy");
  assert.match(await shell("cat copy/package/access-log.txt"), /\topen\t.*\tcourt-order\tpermit/);
  await assert.rejects(shell("grep -r 'somebody else' copy"));
}

async function reviewing({ one, registrar, witness, erin, reader }) {
  await proposing(
    witness,
    "Authorise a clinician",
    { who: { label: "doctor-b" }, approver: { label: "HospitalA" } },
    "Authorise",
  );
  await approve(registrar, "Allow emergency or downtime access", "doctor-b");
  const { grant } = await reader.consent.breakGlass(erin.id, "collapsed");
  await one.go("#/");
  await one.sees("Emergency accesses that await review");
  await one.shot("office-reviews");
  await one.click("Justified");
  assert.equal((await erin.contracts.consent.getEmergency(grant.id)).review.outcome, "justified");
}

async function forbidding({ stage, mother, reader }) {
  const record = await mother.records.add(utf8("her own note"));
  const patient = await (await stage.visitor("mother")).go("#/sharing");
  await patient.unfold("Emergency access");
  await patient.click("Forbid emergency access");
  await assert.rejects(async () => {
    await reader.consent.breakGlass(mother.id, "collapsed", true);
    await reader.records.open(record.id, "ETREAT");
  });
  await patient.unfold("Emergency access");
  await patient.click("Allow emergency access");
  await patient.sees("Emergency access is allowed.");
  await patient.page.close();
}

async function blocking({ erin, reader }) {
  await erin.consent.endAccess(reader.id);
  assert.equal((await share(erin, reader)).liftedBlock, true);
}

function proposeGuardian({ registrar }, ward, guardian, basis, urgent = true) {
  const until = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
  const fields = { patient: ward.id, guardian: guardian.id, basis: { label: basis }, until, evidence };
  const notice = { ...urgently(NAME, WITNESS), guardianName: "Gale Guardian", urgent };
  return proposing(registrar, "Propose a guardian", { ...fields, ...notice }, "Submit for approval");
}

async function accept(stage, user) {
  const guardian = await stage.visitor(user);
  return (await opened(guardian, "#/family", "Appoint a guardian")).click("Accept");
}

/** She has blocked her former husband, objects to his appointment, and then contests it. */
async function disputing(cast) {
  const { stage, witness, erin, former, note } = cast;
  await erin.consent.endAccess(former.id);
  await proposeGuardian(cast, erin, former, "Court order", false);
  await (await opened(witness, "#/together", "Appoint a guardian")).sees("The patient can object until");
  await witness.misses(/^Approve$/);
  const patient = await stage.visitor("erin");
  await patient.sees("Needs your attention");
  await (await patient.click("Appoint a guardian")).sees("Gale Guardian");
  await patient.misses("Download the document");
  await patient.click("Object");
  await proposeGuardian(cast, erin, former, "Court order");
  await approve(
    witness,
    "Appoint a guardian",
    "Gale Guardian",
    "has objected to this before",
    "has blocked this person",
  );
  const blocked = await accept(stage, "former");
  await blocked.sees("you cannot act under it now");
  await blocked.page.close();
  await assert.rejects(read(former, note, "PATRQT"), { code: "CR-VLT-031" });
  await (await patient.go("#/")).sees("Gale Guardian is your guardian until");
  await (await patient.go("#/family")).click("Contest");
  await (await opened(cast.registrar, "#/together", "End a contested guardianship")).sees("Gale Guardian");
  await approve(witness, "End a contested guardianship", "Guardianships that end: 1.");
  await (await patient.go("#/")).misses("is your guardian until");
  await patient.page.close();
}

async function recovering({ stage, erin, reader, run }) {
  await run(`key trust mother ${reader.id} --as erin`);
  await run("key recover erin --to erin-again --as registrar");
  const patient = await stage.visitor("erin");
  await patient.shot("recovery");
  await patient.click("Stop the recovery");
  await assert.rejects(erin.contracts.identity.getRecovery(erin.id), { code: "CR-CC-030" });
  await patient.go("#/activity");
  await patient.unfold("Changes to your account");
  await patient.sees(
    "started an account recovery",
    "lifted the block",
    "placed or confirmed a legal hold",
    "objected to a request",
  );
  await patient.page.close();
}

async function appointGuardian(cast, ward, basis) {
  await proposeGuardian(cast, ward, cast.mother, basis);
  await approve(cast.witness, "Appoint a guardian", basis);
  return accept(cast.stage, "mother");
}

async function dying(cast) {
  const { clinician, erin, mother, note, reader } = cast;
  await erin.contracts.records.startScreening();
  await byTwo(cast, erin, ["Record a death", { evidence }, "Sign the report"], "Record a death");
  await assert.rejects(read(reader, note), { code: "CR-VLT-031" });
  await assert.rejects(read(erin, note, "PATRQT"), { code: "CR-CC-022" });
  await clinician.go(`#/patient/${erin.id}`);
  await clinician.sees("has recorded this patient's death");
  await clinician.submit("Add a document", { title: "Final report", text: "autopsy" }, "Add document");
  const representative = await appointGuardian(cast, erin, "Court order");
  await (await representative.go(`#/family/${erin.id}`)).click("Stop checking new records");
  await representative.misses("New records wait for your check");
  await representative.click("Final report");
  await representative.sees("autopsy");
  assert.equal(await read(mother, note, "PATRQT"), "right hip");
}

async function growingUp(cast) {
  const { stage, twin, mother, run, passDays } = cast;
  await appointGuardian(cast, twin, "Parental responsibility");
  const contacts = async () => {
    const officer = await (await stage.visitor("records-officer-1")).go(`#/file/${twin.id}`);
    const shown = await officer.page.locator("dt:text('Recovery contacts') + dd").textContent();
    return [(await run("office account twin --as records-officer-1")).account.recoveryContacts, shown === "None"];
  };
  assert.deepEqual(await contacts(), [[mother.id], false]);
  await Promise.all(stage.browser.contexts().map((it) => it.close()));
  await passDays(3);
  assert.deepEqual(await contacts(), [[], true]);
  await assert.rejects(run("key recover twin --to twin-again --as registrar"), /comes of age/);
}
