// A document is renamed elsewhere, while a device has the chart stored.

import { Portal, secretsOf, utf8 } from "../../../sdk/javascript/src/index.js";
import { personOf } from "../../../sdk/javascript/test/network.js";
import { store } from "../people.js";
import { signIn, signUp } from "./sign-up.js";

const RECHECKS_MAX = 30;

export async function renaming(stage) {
  const [phone, laptop, portal] = [await stage.visitor(), await stage.visitor(), await Portal.at(stage.net.url)];
  const words = await signUp(phone, "+447700900778", { name: stage.secret("Renaming Sample"), stays: true });
  const secrets = await secretsOf(words.split(" "));
  const person = await personOf(portal, { secrets, member: await portal.member(secrets) });
  const { id } = await store(person, person, utf8("A letter"), { title: "First title" });
  const notes = () => phone.go("#/health/notes");
  await (await notes()).sees("First title");

  await signIn(laptop, words);
  const rename = async (title) => (await laptop.go(`#/record/${id}`)).submit("Rename", { title }, "Save");
  await rename("Second title");
  await (await notes()).sees("Second title");
  await rename("Third title");
  await phone.page.reload();
  await phone.sees("Third title");

  await person.records.setCard(id, { title: "From a program" }, "PATRQT");
  await phone.page.reload();
  for (let count = 0; count < RECHECKS_MAX && !(await phone.page.getByText("From a program").count()); count++) {
    await phone.page.waitForTimeout(1000);
    await notes();
  }
  await phone.sees("From a program");
}
