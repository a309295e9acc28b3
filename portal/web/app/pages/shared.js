// What somebody has shared by a link. Nothing is asked before a click: each opening counts.

import { shownOf } from "../content.js";
import { filled, h, landmark } from "../dom.js";
import { button, field, form, lines } from "../forms.js";
import { actions, card, download, faint } from "../parts.js";
import { portal } from "../portal.js";
import { openLink, readLink } from "../sdk/links.js";
import { jsonIn, list, object, text, textOf, unbase64 } from "../sdk.js";
import { moment, t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Bytes } from "../sdk.js" */

/** @param {string} [written] the link, unless the page was reloaded or opened without one */
export async function page(written) {
  if (!written) return { title: t("Open a shared link"), content: [h("div", { class: "card" }, pasting())] };
  const link = readLink(written);
  const { origin, pathname } = new URL(link.url);
  if (origin !== (await portal()).network.address)
    throw new Mistake(t("This link is of another portal: {address}", { address: origin }));
  const whole = h("div", { class: "stack" });
  const fields = [
    faint(t("It opens only a few times, and the patient sees each one.")),
    faint(
      t("Your browser's history may still hold the link. On a device that is not yours, delete it there afterwards."),
    ),
    link.exp ? faint(t("until {day}", { day: moment(link.exp) })) : undefined,
    link.flag?.includes("P") && field(t("Passcode"), "passcode"),
  ];
  const opening = form(fields, t("Open"), async (typed) => {
    const files = await openLink(
      { ...link, url: pathname },
      { recipient: "Carecord's page", passcode: typed.text("passcode") || undefined },
    );
    filled(
      whole,
      faint(t("The patient has chosen these, and can have written them. Save what you need: this page keeps nothing.")),
      await Promise.all(files.map((it) => fileCard(it.content))),
    );
  });
  return { title: link.label || t("Shared with you"), content: [filled(whole, h("div", { class: "card" }, opening))] };
}

/** A link that is pasted never is in the address, and so never in the browser's history. */
function pasting() {
  const fields = [lines(t("Paste the link"), "link", { spellcheck: "false" })];
  return form(fields, t("Continue"), async (typed) => {
    const { title, content } = await page(typed.text("link"));
    filled(landmark("main"), h("h1", { tabindex: -1, dir: "auto" }, title), ...content)
      .querySelector("h1")
      ?.focus();
  });
}

/** @param {Bytes} file */
async function fileCard(file) {
  const resource = object(jsonIn(textOf(file)));
  const [only, ...more] =
    resource.resourceType === "DocumentReference" && Object.keys(resource).length === 3 ? list(resource.content) : [];
  const attachment = object(more.length ? undefined : only?.attachment);
  const [title, content] = [
    text(attachment.title) || (resource.verifiableCredential ? t("Passport") : t("Record")),
    attachment.data ? unbase64(text(attachment.data)) : file,
  ];
  const { shown, ending } = await shownOf(content, title);
  return card(title, shown, actions(button(t("Save as a file"), () => download(`${title}.${ending}`, content))));
}
