// Records that were shared by a link. Nothing is requested before a click, because each opening counts.

import { directAddress, openDirectFile } from "../../../../sdk/javascript/src/link/link.js";
import { shownOf } from "../content.js";
import { filled, h, landmark } from "../dom.js";
import { saveFile } from "../files.js";
import { button, field, fileField, fileText, form, lines } from "../forms.js";
import { actions, callout, card, faint } from "../parts.js";
import { portal } from "../portal.js";
import { openLink, readLink } from "../sdk/links.js";
import { jsonIn, list, object, text, textOf, unbase64 } from "../sdk.js";
import { moment, t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Bytes } from "../sdk.js" */
/** @import { File, Link } from "../../../../sdk/javascript/src/link/link.js" */
/** @typedef {(files: File[]) => Promise<void>} ShowFiles */

const RECIPIENT = "Carecord viewer";

/** @param {string} [written] the link, unless the page was reloaded or opened without one */
export async function page(written) {
  if (!written) return { title: t("Open a shared link"), content: [h("div", { class: "card" }, pasting())] };
  const { link, url } = parsed(written);
  const isOwn = url.origin === (await portal()).network.address;
  if (!isOwn && !link.flag?.includes("U"))
    throw new Mistake(t("This link belongs to another portal. Open it at {address}.", { address: url.origin }));
  const whole = h("div", { class: "stack" });
  /** @type {ShowFiles} */
  const show = async (files) => {
    filled(
      whole,
      callout(
        "plain",
        t("The sender chose these records and may have written them. Download what you need: this page keeps no copy."),
      ),
      await Promise.all(files.map((file, index) => fileCard(file.content, files.length > 1 ? index + 1 : undefined))),
    );
  };
  filled(
    whole,
    h(
      "div",
      { class: "card" },
      isOwn ? ownForm({ ...link, url: url.pathname + url.search }, show) : foreignForm(link, url.host, show),
    ),
    link.exp ? faint(t("Available until {day}", { day: moment(link.exp) })) : undefined,
    faint(t("On a shared device, delete this link from the browser history when you are done.")),
  );
  return { title: link.label || t("Shared with you"), content: [whole] };
}

/** @param {string} written */
function parsed(written) {
  try {
    const link = readLink(written);
    return { link, url: new URL(link.url) };
  } catch {
    throw new Mistake(t("This link is incomplete, or is not a SMART Health Link. Copy the whole link and try again."));
  }
}

/** @param {Link} link @param {ShowFiles} show */
function ownForm(link, show) {
  const fields = [
    h("p", {}, t("This link can be opened a limited number of times. The patient sees each time it is opened.")),
    link.flag?.includes("P") && field(t("Passcode"), "passcode"),
  ];
  return form(fields, t("Open"), async (typed) =>
    show(await openLink(link, { recipient: RECIPIENT, passcode: typed.text("passcode") })),
  );
}

/** These pages send no request to another host, so the reader downloads the encrypted file. @param {Link} link @param {string} host @param {ShowFiles} show */
function foreignForm(link, host, show) {
  const source = { href: directAddress(link, RECIPIENT), target: "_blank", rel: "noreferrer" };
  const fields = [
    h(
      "p",
      {},
      t(
        "This record is stored on another website. If you trust the sender, save its encrypted file and choose it below. It is decrypted on your device.",
      ),
    ),
    h("p", {}, h("a", source, t("Get the encrypted file from {host}", { host }))),
    faint(
      t("If you see a page of random letters, save that page. Never enter your recovery phrase on another website."),
    ),
    fileField(t("Encrypted file"), "file"),
  ];
  return form(fields, t("Open"), async (typed) => {
    const file = await openDirectFile(link, await fileText(typed, "file")).catch(() => {
      throw new Mistake(t("This file is damaged or does not belong to this link. Download it again."));
    });
    await show([file]);
  });
}

/** A pasted link stays out of the address bar, and so out of the browser's history. */
function pasting() {
  const fields = [lines(t("Paste the link"), "link", { spellcheck: "false" })];
  return form(fields, t("Continue"), async (typed) => {
    const { title, content } = await page(typed.text("link"));
    filled(landmark("main"), h("h1", { tabindex: -1, dir: "auto" }, title), ...content)
      .querySelector("h1")
      ?.focus();
  });
}

/** @param {Bytes} file @param {number} [number] tells several files without a title apart */
async function fileCard(file, number) {
  const untitled = number ? t("Part {number}", { number }) : t("Health record");
  const resource = object(jsonIn(textOf(file)));
  const [only, ...more] =
    resource.resourceType === "DocumentReference" && Object.keys(resource).length === 3 ? list(resource.content) : [];
  const attachment = object(more.length ? undefined : only?.attachment);
  const [title, content] = [
    text(attachment.title) || (resource.verifiableCredential ? t("Health credential") : untitled),
    attachment.data ? unbase64(text(attachment.data)) : file,
  ];
  const { shown, ending } = await shownOf(content, title);
  return card(title, shown, actions(button(t("Download"), () => saveFile(content, `${title}.${ending}`))));
}
