// What takes two organisations' registrars.

import { numberOf, signUp } from "./patient.js";

export async function money({ alice, clerk, researcher, registrar, second }) {
  const agreed = async (title, fields, sentence) => {
    await registrar.click("Agreements");
    const proposal = await registrar.submit(title, fields, "Propose", "saved");
    await second.click("Agreements");
    await second.submit("Agree to a proposal about money", { proposal }, "Read it");
    await second.sees(sentence);
    await second.shot("agreements");
    await second.click("Agree");
    await registrar.go("#/");
  };
  await agreed("Begin with money", {}, /At most 10,000,000\.00\sCARE/);
  for (const [who, amount] of [
    [alice, "100"],
    [researcher, "100"],
    [clerk, "10000"],
  ])
    await agreed("Issue money", { to: await numberOf(who), amount }, /0\.00\sCARE for/);
}

export async function family({ stage, alice, registrar, second }) {
  const [child, name] = [await stage.visitor(), stage.secret("Trial Child Zk4")];
  await child.click("Sign up");
  await signUp(child, "+447700900103", { name });
  const pair = { patient: await numberOf(child), guardian: await numberOf(alice) };
  const evidence = { name: "birth.txt", mimeType: "text/plain", buffer: Buffer.from("birth certificate") };
  const until = new Date(Date.now() + 3000 * 86_400_000).toISOString().slice(0, 10);
  await registrar.go("#/together");
  await registrar.submit("Propose a guardian", { ...pair, until, evidence }, "Propose the guardian");
  await second.go("#/together");
  await second.submit("Approve or end a guardianship", pair, "Save");
  await alice.click("Sharing");
  await alice.click("Family");
  await alice.submit("Act for somebody", { id: pair.patient }, "Accept");
  await child.click("Sharing");
  await child.click("Send the keys again");
  await child.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" } });
  await child.click("Let them read");
  await alice.shot("family");
  await alice.page.getByRole("link", { name: "Person" }).click();
  await alice.sees(`You are acting for ${name}`);
  await alice.submit("Add a record", { title: "Fever diary", text: "38.2 at noon" }, "Add the record");
  await alice.shot("ward");
  await alice.click("End it", "doctor-b");
  await alice.sees("doctor-b is shut out");
  await alice.click("Fever diary");
  await alice.sees("38.2 at noon");
  await second.submit("Approve or end a guardianship", { ...pair, step: { label: "End it" } }, "Save");
  await alice.go(new URL(alice.page.url()).hash);
  await alice.sees("You may not open this record.");
}
