// Users and money for stories that have to run by themselves, and also after other stories.

import { fromFolder } from "../../../sdk/javascript/src/node/index.js";

/** Registers a user, and returns their SDK client. */
export async function newUser({ net }, name, role, organisation = "HospitalA") {
  await net.run("identity", "register", name, "--organisation", organisation, "--role", role);
  return fromFolder(net.dir, name);
}

/** Issues CARE, in minor units. */
export async function fund({ net }, person, amount) {
  const agreed = async (...args) => {
    const file = `${args[0]}-${person.id}.json`;
    await net.run("money", ...args, "--out", file, "--as", "registrar-a");
    await net.run("money", "agree", file, "--as", "registrar-b");
  };
  if (!(await person.contracts.token.settings().catch(() => undefined))) await agreed("begin");
  await agreed("issue", `${amount}`, "--to", person.id);
}

/** A file for a form's file field. */
export const upload = (content) => ({ name: "upload.txt", mimeType: "text/plain", buffer: Buffer.from(content) });

/** Waits for one table row that has all these texts. */
export const seesRow = (visitor, ...texts) =>
  texts
    .reduce((rows, hasText) => rows.filter({ hasText }), visitor.page.locator("tr"))
    .first()
    .waitFor();
