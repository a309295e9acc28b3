// The viewer opens another site's link with the flag U, without a request to that site.

import { randomBytes } from "node:crypto";
import { utf8 } from "../../../sdk/javascript/src/index.js";
import { sealFile, writeLink } from "../../../sdk/javascript/src/link/link.js";
import { listening } from "../../test/provider.js";

export async function directLink(stage) {
  const [key, endings] = [randomBytes(32), []];
  const content = utf8(JSON.stringify({ resourceType: "Condition", code: { text: "Synthetic asthma" } }));
  const sealed = await sealFile(key, { type: "application/fhir+json", content });
  const origin = await listening({ after: (end) => endings.push(end) }, (request, response) =>
    response.end(request.url.includes("?recipient=") ? sealed : ""),
  );
  try {
    const reader = await stage.visitor();
    const open = async (text) => {
      await reader.fill({ file: { name: "file", mimeType: "application/jose", buffer: Buffer.from(text) } });
      await reader.click("Open");
    };
    await reader.go(`#${writeLink({ url: `${origin}/file`, key: key.toString("base64url"), flag: "U" })}`);
    await reader.shot("direct-link");
    await open("another file");
    await reader.sees("does not belong to this link");
    const source = await reader.page.getByRole("link", { name: "Get the encrypted file" }).getAttribute("href");
    await open(await (await fetch(source)).text());
    await reader.sees("Synthetic asthma");
    await reader.shot("direct-link-opened");
  } finally {
    for (const end of endings) end();
  }
}
