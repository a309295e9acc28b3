// A passport as its holder shows it and as anybody verifies it. The trust list is kept with the pages, so this works without network.

import { h } from "./dom.js";
import { resourceRow } from "./fhir.js";
import { fileField, fileText, lines } from "./forms.js";
import { facts, faint, rows } from "./parts.js";
import { qrImage, scanned } from "./qr.js";
import { qrCodesOf, Trust, verifyPassports } from "./sdk/passports.js";
import { day, moment, t } from "./texts.js";
import { Mistake, told } from "./trouble.js";

/** @import { Child } from "./dom.js" */
/** @import { Typed } from "./forms.js" */
/** @import { Verified } from "./sdk/passports.js" */

/** Where this browser keeps a list that its user has added. */
export const OWN_LIST = "trust-list";

/** The consortium's issuers, and those of the user's own list. */
export async function trust() {
  const listed = await fetch("/trust-list.json").then(
    (it) => (it.ok ? it.text() : undefined),
    () => undefined,
  );
  const lists = [listed, localStorage.getItem(OWN_LIST)].flatMap((it) => it ?? []);
  if (!lists.length) throw new Mistake(t("The list of issuers cannot be had now. Open this page once with network."));
  return new Trust(...lists);
}

/** @param {string} written @returns {Promise<Child[]>} */
export async function verdictOn(written) {
  try {
    const trusted = await trust();
    const age = trusted.made && faint(t("Revocations are known as of {time}.", { time: moment(trusted.made) }));
    return [...(await verifyPassports(written, trusted)).flatMap(genuine), age || undefined];
  } catch (error) {
    return [h("p", { class: "notice bad" }, told(error))];
  }
}

/** @param {string} written @returns {Promise<Child>} */
export const passportOf = async (written) =>
  h(
    "div",
    { class: "stack" },
    qrCodesOf(written).map((it) =>
      it ? qrImage(it, t("QR code of the passport")) : faint(t("It is too long for a QR code. Hand over the file.")),
    ),
    ...(await verdictOn(written)),
  );

export const passportFields = () => [
  lines(t("What the scanner has read"), "code", { required: false, spellcheck: "false" }),
  fileField(t("Or the passport's file"), "passport", false),
];

/** What those fields were given. @param {Typed} typed */
export async function passportIn(typed) {
  const [file, code] = [typed.file("passport"), typed.text("code")];
  if (!file === !code) throw new Mistake(t("Choose a file or write a text: one of the two."));
  if (!file?.type.startsWith("image/")) return code || fileText(typed, "passport");
  const found = await scanned(file);
  if (!found)
    throw new Mistake(t("This browser finds no code in the picture. Scan it with the camera, and paste the text."));
  return found;
}

/** @param {Verified} passport */
const genuine = ({ issuer, holder, issued, expires, facts: said, remarks }) => [
  h(
    "p",
    { class: "notice" },
    t("Genuine: {issuer} has signed it. Compare name and date of birth with an identity card.", { issuer }),
  ),
  facts([
    [t("Name"), `${holder.given} ${holder.family}`.trim()],
    [
      t("Date of birth"),
      holder.birthDate.length === 10 && Date.parse(holder.birthDate) ? day(holder.birthDate) : holder.birthDate,
    ],
    [t("Issued"), day(new Date(1000 * issued).toISOString().slice(0, 10))],
    [t("Valid until"), expires ? day(expires) : undefined],
    [t("Remarks"), remarks.length > 0 && h("span", { lang: "en" }, remarks.join("; "))],
  ]),
  rows(said, resourceRow, t("It is empty.")),
];
