// Money, files and table rows for stories that have to run by themselves, and also after other stories.

/** Issues CARE, in minor units. */
export async function fund(stage, person, amount) {
  await setUpToken(stage, person);
  await agreed(stage, person, "issue", `${amount}`, "--to", person.id);
}

/** The pages show fees only once the person's channel has a token. */
export async function setUpToken(stage, person) {
  if (!(await person.contracts.token.settings().catch(() => undefined))) await agreed(stage, person, "begin");
}

async function agreed({ net }, person, ...args) {
  const file = `${args[0]}-${person.id}.json`;
  await net.run("money", ...args, "--out", file, "--as", "registrar-a");
  await net.run("money", "agree", file, "--as", "registrar-b");
}

/** A file for a form's file field. */
export const upload = (content) => ({ name: "upload.txt", mimeType: "text/plain", buffer: Buffer.from(content) });

/** Waits for one table row that has all these texts. */
export const seesRow = (visitor, ...texts) =>
  texts
    .reduce((rows, hasText) => rows.filter({ hasText }), visitor.page.locator("tr"))
    .first()
    .waitFor();
